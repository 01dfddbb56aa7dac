package main

import (
	"bytes"
	"encoding/json"
	"log"
	"math/rand"
	"net/http"
	"sync"
	"time"
)

const (
	follower = iota
	candidate
	leader
)
const heartbeat = 50 * time.Millisecond
const snapEvery = 20

type result struct {
	ok, found bool
	value     string
}
type waiter struct {
	term int
	ch   chan result
}

type Raft struct {
	mu         sync.Mutex
	id, addr   string
	st         *Storage
	meta       Meta
	snap       Snapshot
	log        []Entry
	data       map[string]string
	role       int
	leaderAddr string
	commit     int
	applied    int
	deadline   time.Time
	heard      time.Time
	next       map[string]int
	match      map[string]int
	busy       map[string]bool
	answered   map[string]time.Time
	waiters    map[int]waiter
}

type VoteReq struct {
	Term                int
	From                string
	LastIndex, LastTerm int
}
type AppendReq struct {
	Term                        int
	Addr                        string
	PrevIndex, PrevTerm, Commit int
	Entries                     []Entry
	Snap                        *Snapshot
}
type Reply struct {
	Term  int
	OK    bool
	Index int
}

var rpcClient = &http.Client{Timeout: 300 * time.Millisecond}

func call(addr, path string, req any, rep *Reply) bool {
	b, _ := json.Marshal(req)
	resp, err := rpcClient.Post("http://"+addr+path, "application/json", bytes.NewReader(b))
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return json.NewDecoder(resp.Body).Decode(rep) == nil
}

func clone(m map[string]string) map[string]string {
	c := map[string]string{}
	for k, v := range m {
		c[k] = v
	}
	return c
}

func (r *Raft) last() int      { return r.snap.Index + len(r.log) }
func (r *Raft) at(i int) Entry { return r.log[i-r.snap.Index-1] }
func (r *Raft) termAt(i int) int {
	if i == r.snap.Index {
		return r.snap.Term
	}
	return r.at(i).Term
}

// configAt returns the members in force at index i, and the index that set them.
func (r *Raft) configAt(i int) (map[string]string, int) {
	for ; i > r.snap.Index; i-- {
		if e := r.at(i); e.Op == "config" {
			return e.Members, i
		}
	}
	return r.snap.Members, r.snap.Index
}

func (r *Raft) members() map[string]string {
	m, _ := r.configAt(r.last())
	return m
}

func (r *Raft) resetTimer() {
	r.deadline = time.Now().Add(time.Duration(300+rand.Intn(200)) * time.Millisecond)
}

func (r *Raft) stepDown(term int) {
	if term > r.meta.Term {
		r.meta = Meta{Term: term}
		r.st.save("meta", r.meta)
		r.leaderAddr = ""
	}
	if r.role == leader {
		log.Printf("stepping down in term %d", term)
		r.leaderAddr = ""
		r.resetTimer()
	}
	r.role = follower
}

func (r *Raft) run() {
	var beat time.Time
	for range time.Tick(10 * time.Millisecond) {
		r.mu.Lock()
		if r.role == leader {
			if time.Since(beat) >= heartbeat {
				beat = time.Now()
				r.broadcast()
			}
		} else if time.Now().After(r.deadline) {
			r.resetTimer()
			if r.members()[r.id] != "" || !undo("removed_no_campaign") && r.leaving() {
				r.campaign()
			}
		}
		r.mu.Unlock()
	}
}

// leaving: our removal is in our log but not known to be committed, so we may still be
// needed to lead.
func (r *Raft) leaving() bool {
	_, ci := r.configAt(r.last())
	if ci <= r.commit {
		return false
	}
	before, _ := r.configAt(ci - 1)
	return before[r.id] != ""
}

func (r *Raft) campaign() {
	r.role = candidate
	r.leaderAddr = ""
	r.meta = Meta{r.meta.Term + 1, r.id}
	r.st.save("meta", r.meta)
	log.Printf("candidate in term %d", r.meta.Term)
	req := VoteReq{r.meta.Term, r.id, r.last(), r.termAt(r.last())}
	members := r.members()
	votes := 1
	if members[r.id] == "" {
		votes = 0
	}
	if votes > len(members)/2 {
		r.becomeLeader()
		return
	}
	for id, addr := range members {
		if id == r.id {
			continue
		}
		go func(addr string) {
			var rep Reply
			if !call(addr, "/raft/vote", req, &rep) {
				return
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			if rep.Term > r.meta.Term {
				r.stepDown(rep.Term)
			} else if rep.OK && r.role == candidate && r.meta.Term == req.Term {
				if votes++; votes > len(members)/2 {
					r.becomeLeader()
				}
			}
		}(addr)
	}
}

func (r *Raft) becomeLeader() {
	log.Printf("leader in term %d", r.meta.Term)
	r.role = leader
	r.leaderAddr = r.addr
	r.next = map[string]int{}
	r.match = map[string]int{}
	r.answered = map[string]time.Time{}
	for id := range r.members() {
		r.answered[id] = time.Now()
	}
	r.propose(Entry{Op: "noop"})
}

func (r *Raft) propose(e Entry) chan result {
	e.Index, e.Term = r.last()+1, r.meta.Term
	r.log = append(r.log, e)
	r.st.appendLog([]Entry{e})
	ch := make(chan result, 1)
	r.waiters[e.Index] = waiter{e.Term, ch}
	r.broadcast()
	r.advance()
	return ch
}

func (r *Raft) broadcast() {
	for id, addr := range r.members() {
		if id != r.id {
			r.replicate(id, addr)
		}
	}
}

func (r *Raft) replicate(id, addr string) {
	if r.busy[id] {
		return
	}
	r.busy[id] = true
	if r.next[id] == 0 {
		r.next[id] = r.last()
	}
	req := AppendReq{Term: r.meta.Term, Addr: r.addr, Commit: r.commit}
	if r.next[id] <= r.snap.Index {
		s := r.snap
		req.Snap = &s
	} else {
		req.PrevIndex = r.next[id] - 1
		req.PrevTerm = r.termAt(req.PrevIndex)
		req.Entries = append([]Entry(nil), r.log[req.PrevIndex-r.snap.Index:]...)
	}
	go func() {
		var rep Reply
		ok := call(addr, "/raft/append", req, &rep)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.busy[id] = false
		if !ok {
			return
		}
		if rep.Term > r.meta.Term {
			r.stepDown(rep.Term)
			return
		}
		if r.role != leader || r.meta.Term != req.Term {
			return
		}
		r.answered[id] = time.Now()
		r.next[id] = rep.Index + 1
		if rep.OK {
			r.match[id] = rep.Index
			r.advance()
		}
		if r.role == leader && r.next[id] <= r.last() && r.members()[id] != "" {
			r.replicate(id, addr)
		}
	}()
}

func (r *Raft) advance() {
	members, ci := r.configAt(r.last())
	for n := r.last(); n > r.commit && r.termAt(n) == r.meta.Term; n-- {
		count := 0
		for id := range members {
			if id == r.id || r.match[id] >= n {
				count++
			}
		}
		if count > len(members)/2 {
			r.commit = n
			r.apply()
			break
		}
	}
	if members[r.id] == "" && r.commit >= ci {
		r.stepDown(r.meta.Term)
	}
}

func (r *Raft) apply() {
	for r.applied < r.commit {
		r.applied++
		e := r.at(r.applied)
		var res result
		switch e.Op {
		case "put":
			r.data[e.Key] = e.Value
		case "get":
			res.value, res.found = r.data[e.Key]
		}
		if w, ok := r.waiters[e.Index]; ok {
			res.ok = w.term == e.Term
			w.ch <- res
			delete(r.waiters, e.Index)
		}
	}
	if r.applied-r.snap.Index >= snapEvery {
		m, _ := r.configAt(r.applied)
		s := Snapshot{r.applied, r.termAt(r.applied), m, clone(r.data)}
		r.log = append([]Entry(nil), r.log[s.Index-r.snap.Index:]...)
		r.snap = s
		r.st.save("snapshot", s)
		r.st.rewriteLog(r.log)
		log.Printf("snapshot at %d", s.Index)
	}
}

// inTouch reports whether a majority has answered this leader lately.
func (r *Raft) inTouch() bool {
	members, n := r.members(), 0
	for id := range members {
		if id == r.id || time.Since(r.answered[id]) < 500*time.Millisecond {
			n++
		}
	}
	return n > len(members)/2
}

func (r *Raft) onVote(req VoteReq) Reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Removed servers must not disturb a live leader.
	if r.role == leader && (undo("deaf_leader") || r.inTouch()) ||
		time.Since(r.heard) < 250*time.Millisecond {
		return Reply{Term: r.meta.Term}
	}
	if req.Term > r.meta.Term {
		r.stepDown(req.Term)
	}
	lt := r.termAt(r.last())
	fresh := req.LastTerm > lt || req.LastTerm == lt && req.LastIndex >= r.last()
	if req.Term == r.meta.Term && fresh && (r.meta.VotedFor == "" || r.meta.VotedFor == req.From) {
		r.meta.VotedFor = req.From
		r.st.save("meta", r.meta)
		r.resetTimer()
		return Reply{Term: r.meta.Term, OK: true}
	}
	return Reply{Term: r.meta.Term}
}

func (r *Raft) onAppend(req AppendReq) Reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	if req.Term < r.meta.Term {
		return Reply{Term: r.meta.Term}
	}
	r.stepDown(req.Term)
	r.leaderAddr = req.Addr
	r.heard = time.Now()
	r.resetTimer()
	if s := req.Snap; s != nil {
		if s.Index > r.commit {
			if s.Index <= r.last() && r.termAt(s.Index) == s.Term {
				r.log = append([]Entry(nil), r.log[s.Index-r.snap.Index:]...)
			} else {
				r.log = nil
			}
			r.snap = *s
			r.data = clone(s.Data)
			r.commit, r.applied = s.Index, s.Index
			r.st.save("snapshot", s)
			r.st.rewriteLog(r.log)
			log.Printf("installed snapshot at %d", s.Index)
		}
		return Reply{r.meta.Term, true, s.Index}
	}
	if req.PrevIndex > r.last() {
		return Reply{r.meta.Term, false, r.last()}
	}
	if req.PrevIndex >= r.snap.Index && r.termAt(req.PrevIndex) != req.PrevTerm {
		return Reply{r.meta.Term, false, r.commit}
	}
	for i, e := range req.Entries {
		if e.Index <= r.snap.Index {
			continue
		}
		if e.Index <= r.last() {
			if r.termAt(e.Index) == e.Term {
				continue
			}
			r.log = r.log[:e.Index-r.snap.Index-1]
			r.st.rewriteLog(r.log)
		}
		r.log = append(r.log, req.Entries[i:]...)
		r.st.appendLog(req.Entries[i:])
		break
	}
	end := req.PrevIndex + len(req.Entries)
	c := req.Commit
	if c > end {
		c = end
	}
	if c > r.commit {
		r.commit = c
		r.apply()
	}
	return Reply{r.meta.Term, true, end}
}
