package main

import (
	"context"
	"errors"
	"log"
	"math/rand"
	"sort"
	"sync"
	"time"
)

const (
	heartbeatEvery  = 100 * time.Millisecond
	electionTimeout = 600 * time.Millisecond // randomized up to twice this
	rpcTimeout      = 500 * time.Millisecond
	snapshotTimeout = 5 * time.Second
	snapshotEvery   = 200
	maxBatch        = 64
	minBatchBytes   = 1 << 14
	maxBatchBytes   = 1 << 20
)

var (
	errNotLeader = errors.New("not the leader")
	errUnknown   = errors.New("leadership lost, outcome unknown")
)

type PrepareReq struct {
	Ballot uint64
	Commit uint64 // the candidate has applied everything up to here
	Probe  bool   // only ask whether the prepare would be welcome
}

type PrepareResp struct {
	OK       bool
	Promised uint64
	Snapshot *Snapshot // if the candidate needs compacted slots
	Entries  []Entry
}

type AcceptReq struct {
	Ballot   uint64
	Commit   uint64
	Snapshot *Snapshot
	Entries  []Entry
}

type AcceptResp struct {
	OK       bool
	Promised uint64
	Have     uint64 // every slot up to here is chosen or accepted in this ballot
}

// follower is the leader's view of one peer.
type follower struct {
	next, have uint64
	round      uint64 // latest read round it confirmed
	heard      time.Time
	reachable  bool
	wake       chan struct{}
}

// reign is the state of one period of leadership.
type reign struct {
	ballot    uint64
	last      uint64 // highest slot proposed
	recovered uint64 // highest slot inherited from earlier ballots
	round     uint64
	followers map[int]*follower
	waiters   map[uint64]chan error
}

type Node struct {
	id    int
	addrs []string

	mu       sync.Mutex
	changed  chan struct{} // closed and replaced on any progress
	store    *Storage
	promised uint64 // ballots are round<<8 | node id
	seen     uint64 // highest ballot heard of
	entries  map[uint64]Entry
	snapSlot uint64
	commit   uint64
	kv       map[string][]byte
	leader   int
	heard    time.Time
	deadline time.Time
	reign    *reign
}

func newNode(id int, addrs []string, dir string) *Node {
	store, snap, records := openStorage(dir)
	n := &Node{id: id, addrs: addrs, store: store, entries: map[uint64]Entry{}, changed: make(chan struct{})}
	n.load(&snap)
	n.snapSlot = snap.Slot
	for _, r := range records {
		n.promised = r.Promised
		for _, e := range r.Entries {
			if e.Slot > snap.Slot {
				n.entries[e.Slot] = e
			}
		}
	}
	n.seen = n.promised
	n.resetDeadline()
	return n
}

func (n *Node) majority() int { return len(n.addrs)/2 + 1 }

func (n *Node) resetDeadline() {
	n.deadline = time.Now().Add(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}

func (n *Node) notify() {
	close(n.changed)
	n.changed = make(chan struct{})
}

func (n *Node) load(s *Snapshot) {
	n.kv = make(map[string][]byte, len(s.Pairs))
	for _, p := range s.Pairs {
		n.kv[string(p.Key)] = p.Value
	}
	n.commit = s.Slot
}

func (n *Node) snapshot() *Snapshot {
	s := &Snapshot{Slot: n.commit}
	for k, v := range n.kv {
		s.Pairs = append(s.Pairs, Command{[]byte(k), v})
	}
	return s
}

func (n *Node) compact() {
	rest := Record{Promised: n.promised}
	for slot, e := range n.entries {
		if slot <= n.commit {
			delete(n.entries, slot)
		} else {
			rest.Entries = append(rest.Entries, e)
		}
	}
	n.store.compact(n.snapshot(), rest)
	n.snapSlot = n.commit
}

func (n *Node) install(s *Snapshot) {
	if s != nil && s.Slot > n.commit {
		log.Printf("installing snapshot at slot %d", s.Slot)
		n.load(s)
		n.compact()
	}
}

// persist durably promises ballot and accepts entries.
func (n *Node) persist(ballot uint64, entries []Entry) {
	if ballot == n.promised && len(entries) == 0 {
		return
	}
	n.store.append(Record{ballot, entries})
	n.promised = ballot
	for _, e := range entries {
		n.entries[e.Slot] = e
	}
}

func (n *Node) applyUpTo(slot uint64) {
	for n.commit < slot {
		n.commit++
		if c := n.entries[n.commit].Cmd; len(c.Key) > 0 {
			n.kv[string(c.Key)] = c.Value
		}
		if r := n.reign; r != nil && r.waiters[n.commit] != nil {
			r.waiters[n.commit] <- nil
			delete(r.waiters, n.commit)
		}
	}
	if n.commit-n.snapSlot >= snapshotEvery {
		n.compact()
	}
	n.notify()
}

func (n *Node) observe(ballot uint64) {
	if ballot > n.seen {
		n.seen = ballot
	}
	if n.reign != nil && ballot > n.reign.ballot {
		n.stepDown()
	}
}

func (n *Node) stepDown() {
	log.Printf("giving up ballot %d", n.reign.ballot)
	for _, w := range n.reign.waiters {
		w <- errUnknown
	}
	n.reign, n.leader = nil, 0
	n.resetDeadline()
	n.notify()
}

func (n *Node) onPrepare(req PrepareReq) PrepareResp {
	n.mu.Lock()
	defer n.mu.Unlock()
	if req.Probe {
		return PrepareResp{OK: n.reign == nil && time.Since(n.heard) >= electionTimeout, Promised: n.promised}
	}
	if req.Ballot <= n.promised {
		return PrepareResp{Promised: n.promised}
	}
	n.observe(req.Ballot)
	n.persist(req.Ballot, nil)
	n.leader = 0
	n.resetDeadline()
	resp := PrepareResp{OK: true, Promised: n.promised}
	if req.Commit < n.snapSlot {
		resp.Snapshot = n.snapshot()
	}
	for slot, e := range n.entries {
		if slot > req.Commit {
			resp.Entries = append(resp.Entries, e)
		}
	}
	return resp
}

func (n *Node) onAccept(req AcceptReq) AcceptResp {
	n.mu.Lock()
	defer n.mu.Unlock()
	if req.Ballot < n.promised {
		return AcceptResp{Promised: n.promised}
	}
	n.observe(req.Ballot)
	var fresh []Entry
	for _, e := range req.Entries {
		if e.Slot > n.commit && n.entries[e.Slot].Ballot != req.Ballot {
			fresh = append(fresh, e)
		}
	}
	n.persist(req.Ballot, fresh)
	n.install(req.Snapshot)
	n.leader = int(req.Ballot & 0xff)

	have := n.commit
	for n.entries[have+1].Ballot == req.Ballot {
		have++
	}
	if req.Commit < have {
		n.applyUpTo(req.Commit)
	} else {
		n.applyUpTo(have)
	}
	n.heard = time.Now()
	n.resetDeadline()
	return AcceptResp{OK: true, Promised: n.promised, Have: have}
}

// run drives elections and makes an isolated leader step down.
func (n *Node) run() {
	for range time.Tick(20 * time.Millisecond) {
		n.mu.Lock()
		if r := n.reign; r != nil {
			alive := 1
			for _, f := range r.followers {
				if time.Since(f.heard) < 2*electionTimeout {
					alive++
				}
			}
			if alive < n.majority() {
				n.stepDown()
			}
		}
		due := n.reign == nil && time.Now().After(n.deadline)
		if due {
			n.leader = 0
			n.resetDeadline()
		}
		n.mu.Unlock()
		if due {
			n.campaign()
		}
	}
}

// gather sends req to the other nodes until, with this one, a majority agrees.
func (n *Node) gather(req PrepareReq, timeout time.Duration) ([]PrepareResp, bool) {
	replies := make(chan PrepareResp, len(n.addrs))
	for id := 1; id <= len(n.addrs); id++ {
		if id == n.id {
			continue
		}
		go func(id int) {
			var resp PrepareResp
			if n.call(id, "prepare", timeout, req, &resp) != nil {
				resp = PrepareResp{}
			}
			replies <- resp
		}(id)
	}
	var granted []PrepareResp
	for i := 1; i < len(n.addrs) && len(granted)+1 < n.majority(); i++ {
		resp := <-replies
		n.mu.Lock()
		n.observe(resp.Promised)
		n.mu.Unlock()
		if resp.OK {
			granted = append(granted, resp)
		}
	}
	return granted, len(granted)+1 >= n.majority()
}

func (n *Node) campaign() {
	if _, ok := n.gather(PrepareReq{Probe: true}, rpcTimeout); !ok {
		return
	}
	n.mu.Lock()
	if n.leader != 0 {
		n.mu.Unlock()
		return
	}
	ballot := (n.seen>>8+1)<<8 | uint64(n.id)
	n.observe(ballot)
	n.persist(ballot, nil)
	req := PrepareReq{Ballot: ballot, Commit: n.commit}
	n.mu.Unlock()

	promises, ok := n.gather(req, 4*rpcTimeout)

	n.mu.Lock()
	defer n.mu.Unlock()
	if !ok || n.promised != ballot {
		n.resetDeadline()
		return
	}
	for _, p := range promises {
		n.install(p.Snapshot)
	}
	best := map[uint64]Entry{}
	last := n.commit
	consider := func(e Entry) {
		if e.Ballot > best[e.Slot].Ballot {
			best[e.Slot] = e
		}
		if e.Slot > last {
			last = e.Slot
		}
	}
	for _, e := range n.entries {
		consider(e)
	}
	for _, p := range promises {
		for _, e := range p.Entries {
			consider(e)
		}
	}
	var again []Entry // gaps become no-ops
	for slot := n.commit + 1; slot <= last; slot++ {
		again = append(again, Entry{slot, ballot, best[slot].Cmd})
	}
	n.persist(ballot, again)

	r := &reign{ballot: ballot, last: last, recovered: last,
		followers: map[int]*follower{}, waiters: map[uint64]chan error{}}
	n.reign, n.leader = r, n.id
	for id := 1; id <= len(n.addrs); id++ {
		if id != n.id {
			f := &follower{next: n.commit + 1, heard: time.Now(), wake: make(chan struct{}, 1)}
			r.followers[id] = f
			go n.replicate(r, id, f)
		}
	}
	log.Printf("leading with ballot %d, recovering %d slots", ballot, len(again))
	n.advance(r)
}

// replicate keeps one follower up to date for as long as r lasts.
func (n *Node) replicate(r *reign, id int, f *follower) {
	batchBytes := maxBatchBytes
	if !bugBatchTimeout {
		batchBytes = minBatchBytes
	}
	for {
		n.mu.Lock()
		if n.reign != r {
			n.mu.Unlock()
			return
		}
		req := AcceptReq{Ballot: r.ballot, Commit: n.commit}
		round, timeout := r.round, rpcTimeout
		switch {
		case !f.reachable: // a bare heartbeat finds out where it is
		case f.next <= n.snapSlot:
			req.Snapshot, timeout = n.snapshot(), snapshotTimeout
		default:
			size := 0
			for slot := f.next; slot <= r.last && len(req.Entries) < maxBatch && size < batchBytes; slot++ {
				cmd := n.entries[slot].Cmd
				req.Entries = append(req.Entries, Entry{slot, r.ballot, cmd})
				size += len(cmd.Value)
			}
		}
		n.mu.Unlock()

		var resp AcceptResp
		began := time.Now()
		err := n.call(id, "accept", timeout, req, &resp)
		if !bugBatchTimeout && len(req.Entries) > 0 {
			// Send only as much as the link carries within the timeout.
			if err != nil {
				batchBytes = minBatchBytes
			} else if time.Since(began) < rpcTimeout/4 && batchBytes < maxBatchBytes {
				batchBytes *= 2
			}
		}

		n.mu.Lock()
		f.reachable = err == nil && resp.OK
		if err == nil {
			n.observe(resp.Promised)
		}
		if f.reachable && n.reign == r {
			f.have, f.next = resp.Have, resp.Have+1
			f.round, f.heard = round, time.Now()
			n.advance(r)
		}
		reachable, behind := f.reachable, f.next <= r.last
		n.mu.Unlock()

		if !reachable {
			time.Sleep(heartbeatEvery)
		} else if !behind {
			select {
			case <-f.wake:
			case <-time.After(heartbeatEvery):
			}
		}
	}
}

// advance applies every slot that a majority has accepted.
func (n *Node) advance(r *reign) {
	have := []uint64{r.last}
	for _, f := range r.followers {
		have = append(have, f.have)
	}
	sort.Slice(have, func(i, j int) bool { return have[i] > have[j] })
	n.applyUpTo(have[n.majority()-1])
}

func (r *reign) wakeAll() {
	for _, f := range r.followers {
		select {
		case f.wake <- struct{}{}:
		default:
		}
	}
}

func (n *Node) put(ctx context.Context, key string, value []byte) error {
	n.mu.Lock()
	r := n.reign
	if r == nil {
		n.mu.Unlock()
		return errNotLeader
	}
	r.last++
	n.persist(r.ballot, []Entry{{r.last, r.ballot, Command{[]byte(key), value}}})
	done := make(chan error, 1)
	r.waiters[r.last] = done
	r.wakeAll()
	n.advance(r)
	n.mu.Unlock()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// get reads locally once a majority has confirmed that this node still leads.
func (n *Node) get(ctx context.Context, key string) ([]byte, bool, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	r := n.reign
	if r == nil {
		return nil, false, errNotLeader
	}
	r.round++
	round := r.round
	r.wakeAll()
	for n.reign == r {
		confirmed := 1
		for _, f := range r.followers {
			if f.round >= round {
				confirmed++
			}
		}
		if confirmed >= n.majority() && n.commit >= r.recovered {
			value, ok := n.kv[key]
			return value, ok, nil
		}
		changed := n.changed
		n.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		n.mu.Lock()
		if ctx.Err() != nil {
			return nil, false, ctx.Err()
		}
	}
	return nil, false, errNotLeader
}
