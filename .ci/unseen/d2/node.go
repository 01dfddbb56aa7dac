package main

import (
	"context"
	"errors"
	"log"
	"math/rand"
	"sync"
	"time"
)

const (
	electionTimeout = 800 * time.Millisecond // plus up to as much again
	quorumTimeout   = 2 * time.Second
	fetchMaxWait    = 200 * time.Millisecond
	fetchTimeout    = 2 * time.Second
	rpcTimeout      = 500 * time.Millisecond
	announceEvery   = 300 * time.Millisecond
	retryBackoff    = 50 * time.Millisecond
	fetchMaxBytes   = 1 << 20
	compactEvery    = 128
)

var (
	errNotLeader = errors.New("not the leader")
	errUnknown   = errors.New("outcome unknown")
	errNoQuorum  = errors.New("no quorum")
)

// Header is the sender's view of the quorum, carried by every message.
type Header struct {
	From   int
	Epoch  int64
	Leader int // 0 if unknown
}

type VoteRequest struct {
	Header
	Pre       bool // only asks whether a vote in the next epoch would be granted
	LastEpoch int64
	End       int64
}

type VoteResponse struct {
	Header
	Granted bool
}

type FetchRequest struct {
	Header
	Offset    int64 // everything below is on the follower's disk
	LastEpoch int64
	Probe     int64 // the latest probe seen from this epoch's leader
}

type Divergence struct{ Epoch, End int64 }

type FetchResponse struct {
	Header
	OK        bool
	Probe     int64
	HighWater int64
	Records   []Record
	Diverging *Divergence
	Compacted *Compacted
}

type quorumState struct {
	Epoch    int64
	VotedFor int
}

// replica is what the leader knows about a follower in the current epoch.
type replica struct {
	end       int64
	probe     int64
	lastFetch time.Time
	announced time.Time
}

type Node struct {
	id    int
	addrs []string
	dir   string

	mu        sync.Mutex
	changed   chan struct{} // closed and replaced on every state change
	rng       *rand.Rand
	state     quorumState
	leader    int
	log       *Log
	highWater int64
	data      map[string][]byte // the state at highWater
	electAt   time.Time
	lastHeard time.Time
	seenProbe int64

	// Leader only.
	replicas   map[int]*replica
	epochStart int64
	probe      int64
}

func NewNode(id int, addrs []string, dir string) *Node {
	n := &Node{
		id: id, addrs: addrs, dir: dir,
		changed: make(chan struct{}),
		rng:     rand.New(rand.NewSource(time.Now().UnixNano() + int64(id))),
		log:     OpenLog(dir),
	}
	loadFile(dir, "quorum-state", &n.state)
	n.highWater, n.data = n.log.Start(), clone(n.log.base.Data)
	n.resetTimer()
	return n
}

// Lower-case methods expect n.mu to be held, except for the loops.

func (n *Node) header() Header           { return Header{n.id, n.state.Epoch, n.leader} }
func (n *Node) leading(epoch int64) bool { return n.leader == n.id && n.state.Epoch == epoch }
func (n *Node) saveState()               { replaceFile(n.dir, "quorum-state", frame(n.state)) }

func (n *Node) resetTimer() {
	n.electAt = time.Now().Add(electionTimeout + time.Duration(n.rng.Int63n(int64(electionTimeout))))
}

func (n *Node) notify() {
	close(n.changed)
	n.changed = make(chan struct{})
}

// wait releases the lock until cond holds or ctx ends.
func (n *Node) wait(ctx context.Context, cond func() bool) bool {
	for !cond() {
		if ctx.Err() != nil {
			return false
		}
		changed := n.changed
		n.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		n.mu.Lock()
	}
	return true
}

// majority reports whether the leader and the matching replicas make one.
func (n *Node) majority(match func(*replica) bool) bool {
	count := 1
	for _, r := range n.replicas {
		if match(r) {
			count++
		}
	}
	return count > len(n.addrs)/2
}

func (n *Node) enterEpoch(epoch int64, votedFor int) {
	if n.leader == n.id {
		n.resetTimer()
	}
	n.state = quorumState{epoch, votedFor}
	n.leader, n.seenProbe = 0, 0
	n.saveState()
	n.notify()
}

// observe learns of newer epochs from anyone, and of a leader from itself.
func (n *Node) observe(h Header) {
	if h.Epoch > n.state.Epoch {
		n.enterEpoch(h.Epoch, 0)
	}
	if h.Epoch == n.state.Epoch && h.Leader == h.From && n.leader == 0 && n.isPeer(h.From) {
		n.leader = h.From
		n.resetTimer()
		n.notify()
	}
}

func (n *Node) isPeer(id int) bool { return id >= 1 && id <= len(n.addrs) && id != n.id }

func (n *Node) setHighWater(offset int64) {
	if offset <= n.highWater {
		return
	}
	for ; n.highWater < offset; n.highWater++ {
		if r := n.log.At(n.highWater); r.Key != "" {
			n.data[r.Key] = r.Value
		}
	}
	if n.highWater-n.log.Start() >= compactEvery {
		n.log.Compact(n.highWater, n.data)
	}
	n.notify()
}

// ---- elections

func (n *Node) tickLoop() {
	for range time.Tick(20 * time.Millisecond) {
		n.mu.Lock()
		if n.leader == n.id {
			n.leaderTick()
		} else if time.Now().After(n.electAt) {
			n.leader = 0
			n.resetTimer()
			n.notify()
			n.campaign()
		}
		n.mu.Unlock()
	}
}

func (n *Node) campaign() {
	if !n.poll(true) {
		return
	}
	n.enterEpoch(n.state.Epoch+1, n.id)
	n.resetTimer()
	if !n.poll(false) {
		return
	}
	log.Printf("leader in epoch %d", n.state.Epoch)
	n.leader, n.epochStart, n.probe = n.id, n.log.End(), 0
	n.replicas = map[int]*replica{}
	for id := 1; id <= len(n.addrs); id++ {
		if id != n.id {
			n.replicas[id] = &replica{}
		}
	}
	n.lastHeard = time.Now()
	n.produce("", nil)
	n.leaderTick()
}

// poll runs one round of voting, releasing the lock while it waits.
func (n *Node) poll(pre bool) bool {
	req := VoteRequest{n.header(), pre, n.log.LastEpoch(), n.log.End()}
	granted, pending := 1, len(n.addrs)-1
	ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
	defer cancel()
	for id := 1; id <= len(n.addrs); id++ {
		if id == n.id {
			continue
		}
		go func(id int) {
			var resp VoteResponse
			err := n.call(context.Background(), id, "vote", rpcTimeout, req, &resp)
			n.mu.Lock()
			defer n.mu.Unlock()
			pending--
			if err == nil {
				n.observe(resp.Header)
				if resp.Granted {
					granted++
				}
			}
			n.notify()
		}(id)
	}
	n.wait(ctx, func() bool { return granted > len(n.addrs)/2 || pending == 0 })
	return granted > len(n.addrs)/2 && n.state.Epoch == req.Epoch && n.leader == 0
}

func (n *Node) Vote(_ context.Context, req VoteRequest) VoteResponse {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observe(req.Header)
	last := n.log.LastEpoch()
	ok := req.Epoch == n.state.Epoch &&
		(req.LastEpoch > last || req.LastEpoch == last && req.End >= n.log.End())
	if req.Pre {
		ok = ok && n.leader != n.id && time.Since(n.lastHeard) >= electionTimeout
		return VoteResponse{n.header(), ok}
	}
	ok = ok && n.leader == 0 && (n.state.VotedFor == 0 || n.state.VotedFor == req.From)
	if ok {
		n.state.VotedFor = req.From
		n.saveState()
		n.resetTimer()
	}
	return VoteResponse{n.header(), ok}
}

func (n *Node) BeginEpoch(_ context.Context, h Header) Header {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observe(h)
	return n.header()
}

// ---- leader

// leaderTick resigns without a quorum, and announces the epoch to silent followers.
func (n *Node) leaderTick() {
	if n.majority(func(r *replica) bool { return time.Since(r.lastFetch) < 2*fetchMaxWait }) {
		n.lastHeard = time.Now()
	} else if time.Since(n.lastHeard) > quorumTimeout {
		log.Printf("resigning epoch %d: no quorum", n.state.Epoch)
		n.leader = 0
		n.resetTimer()
		n.notify()
		return
	}
	for id, r := range n.replicas {
		if time.Since(r.lastFetch) < announceEvery || time.Since(r.announced) < announceEvery {
			continue
		}
		r.announced = time.Now()
		go func(id int, h Header) {
			var resp Header
			if n.call(context.Background(), id, "begin", rpcTimeout, h, &resp) == nil {
				n.mu.Lock()
				n.observe(resp)
				n.mu.Unlock()
			}
		}(id, n.header())
	}
}

func (n *Node) produce(key string, value []byte) int64 {
	offset := n.log.End()
	n.log.Append(Record{offset, n.state.Epoch, key, value})
	n.updateHighWater()
	n.notify()
	return offset
}

// The mark only moves once a majority holds a record of the current epoch.
func (n *Node) updateHighWater() {
	for end := n.log.End(); end > n.highWater && end > n.epochStart; end-- {
		if n.majority(func(r *replica) bool { return r.end >= end }) {
			n.setHighWater(end)
			return
		}
	}
}

func (n *Node) Fetch(ctx context.Context, req FetchRequest) FetchResponse {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observe(req.Header)
	if !n.leading(req.Epoch) || !n.isPeer(req.From) {
		return FetchResponse{Header: n.header()}
	}
	r := n.replicas[req.From]
	r.lastFetch = time.Now()
	if req.Probe > r.probe {
		r.probe = req.Probe
		n.notify()
	}

	epoch, end, known := n.log.EndOfEpoch(req.LastEpoch)
	known = known && req.Offset >= n.log.Start()
	matches := known && epoch == req.LastEpoch && req.Offset <= end
	if matches {
		if req.Offset > r.end {
			r.end = req.Offset
			n.updateHighWater()
		}
		ctx, cancel := context.WithTimeout(ctx, fetchMaxWait)
		defer cancel()
		n.wait(ctx, func() bool {
			return !n.leading(req.Epoch) || n.log.End() > req.Offset || n.probe > req.Probe
		})
		if !n.leading(req.Epoch) {
			return FetchResponse{Header: n.header()}
		}
	}

	resp := FetchResponse{Header: n.header(), OK: true, Probe: n.probe, HighWater: n.highWater}
	switch {
	case !known || req.Offset < n.log.Start():
		resp.Compacted = n.log.base
	case !matches:
		resp.Diverging = &Divergence{epoch, end}
	default:
		resp.Records = n.log.Read(req.Offset, fetchMaxBytes)
	}
	return resp
}

func (n *Node) Put(ctx context.Context, key string, value []byte) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	epoch := n.state.Epoch
	if !n.leading(epoch) {
		return errNotLeader
	}
	offset := n.produce(key, value)
	n.wait(ctx, func() bool { return !n.leading(epoch) || n.highWater > offset })
	if n.state.Epoch == epoch && n.highWater > offset {
		return nil
	}
	return errUnknown
}

// Get answers once a majority has echoed a probe issued after the read
// arrived, which shows that no newer leader existed at that time.
func (n *Node) Get(ctx context.Context, key string) ([]byte, bool, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	epoch := n.state.Epoch
	if !n.leading(epoch) {
		return nil, false, errNotLeader
	}
	n.probe++
	probe := n.probe
	n.notify()
	done := n.wait(ctx, func() bool {
		return !n.leading(epoch) ||
			n.highWater > n.epochStart && n.majority(func(r *replica) bool { return r.probe >= probe })
	})
	if !n.leading(epoch) {
		return nil, false, errNotLeader
	}
	if !done {
		return nil, false, errNoQuorum
	}
	value, found := n.data[key]
	return value, found, nil
}

// ---- follower

func (n *Node) fetchLoop() {
	for {
		n.mu.Lock()
		n.wait(context.Background(), func() bool { return n.isPeer(n.leader) })
		req := FetchRequest{n.header(), n.log.End(), n.log.LastEpoch(), n.seenProbe}
		n.mu.Unlock()

		// Give up on the fetch as soon as the epoch changes.
		ctx, cancel := context.WithCancel(context.Background())
		go func() {
			n.mu.Lock()
			n.wait(ctx, func() bool { return n.state.Epoch != req.Epoch })
			n.mu.Unlock()
			cancel()
		}()
		var resp FetchResponse
		err := n.call(ctx, req.Leader, "fetch", fetchTimeout, req, &resp)
		cancel()

		ok := false
		if err == nil {
			n.mu.Lock()
			n.observe(resp.Header)
			if ok = resp.OK && n.header() == req.Header; ok {
				n.applyFetch(resp)
			}
			n.mu.Unlock()
		}
		if !ok {
			time.Sleep(retryBackoff)
		}
	}
}

// stillFetching notes that a long answer is arriving. It must be used without n.mu.
func (n *Node) stillFetching(h Header) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.header() == h {
		n.lastHeard = time.Now()
		n.resetTimer()
	}
}

func (n *Node) applyFetch(resp FetchResponse) {
	switch {
	case resp.Compacted != nil:
		if c := resp.Compacted; c.End > n.highWater {
			log.Printf("restarting from the leader's compacted log at offset %d", c.End)
			n.log.Reset(c, nil)
			n.highWater, n.data = c.End, clone(c.Data)
		}
	case resp.Diverging != nil:
		_, end, _ := n.log.EndOfEpoch(resp.Diverging.Epoch)
		if resp.Diverging.End < end {
			end = resp.Diverging.End
		}
		if end < n.highWater {
			end = n.highWater
		}
		log.Printf("truncating from offset %d to %d", n.log.End(), end)
		n.log.Truncate(end)
	default:
		n.log.Append(resp.Records...)
		mark := resp.HighWater
		if mark > n.log.End() {
			mark = n.log.End()
		}
		n.setHighWater(mark)
	}
	n.seenProbe = resp.Probe
	n.lastHeard = time.Now()
	n.resetTimer()
}

func (n *Node) Leader() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.leader
}
