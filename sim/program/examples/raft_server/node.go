// The loop that drives Raft. It owns all of the node; other goroutines post functions to it.

package main

import (
	"hash/crc32"
	"log"
	"os"
	"time"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const (
	tick            = 30 * time.Millisecond
	heartbeatTicks  = 2
	electionTicks   = 5
	snapshotEntries = 100
	batchBytes      = 1 << 16 // of the entries in a message
)

type node struct {
	address   string
	storage   *storage
	transport *transport
	raft      *raft.RawNode // nil without an id
	posted    chan func()
	ticks     int
	stopsAt   int // the tick at which a graceful stop gives up; 0 before SIGTERM
	leader    uint64
	isJoining bool
	requests  requests

	state   state
	config  pb.ConfState
	applied uint64

	wantsSnapshot bool
	written       chan pb.Snapshot // not nil while a snapshot is being written
}

func newNode(address string, s *storage) *node {
	n := &node{address: address, storage: s, requests: newRequests()}
	n.posted = make(chan func(), 256)
	n.transport = newTransport(address, s.format, func(from string, message pb.Message) {
		n.posted <- func() { n.step(from, message) }
	})
	if s.id != 0 {
		n.startRaft()
	}
	return n
}

func (n *node) startRaft() {
	n.restore(n.storage.snapshot())
	var err error
	n.raft, err = raft.NewRawNode(&raft.Config{
		ID: n.storage.id, Storage: n.storage, Applied: n.applied,
		ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		CheckQuorum: true, PreVote: true, MaxSizePerMsg: batchBytes, MaxInflightMsgs: 64,
		Logger: quietLogger{&raft.DefaultLogger{Logger: log.Default()}},
	})
	check(err)
	n.leader = raft.None
	n.advance()
	log.Printf("member %d has started, and applied %d", n.storage.id, n.applied)
}

type quietLogger struct{ *raft.DefaultLogger }

func (quietLogger) Infof(string, ...any) {}

// run returns after a signal, when the node has handed over and answered its clients.
func (n *node) run(signals <-chan os.Signal) {
	ticker := time.NewTicker(tick)
	for n.stopsAt == 0 || n.ticks < n.stopsAt && (n.leads() || n.requests.count() > 0) {
		select {
		case <-ticker.C:
			n.tick()
		case <-signals:
			n.stopsAt = n.ticks + electionTicks
		case snapshot := <-n.written:
			n.compact(snapshot)
		case function := <-n.posted:
			function()
			for more := len(n.posted); more > 0; more-- { // they share one sync
				(<-n.posted)()
			}
		}
		if n.raft != nil {
			n.askForReadIndex()
			n.advance()
			n.considerSnapshot()
		}
	}
	n.requests.abandon(n.ticks, "-ERR the server stops")
	time.Sleep(tick) // for the last replies and messages
}

func (n *node) leads() bool { return n.raft != nil && n.leader == n.storage.id }

func (n *node) tick() {
	n.ticks++
	n.requests.abandon(n.ticks-requestTicks, "-ERR timeout")
	if n.raft != nil {
		n.raft.Tick()
	}
	if n.leads() && (n.stopsAt != 0 || !n.isMember() && !bug("removed_leader_stays")) {
		n.handOver()
	}
}

func (n *node) step(from string, message pb.Message) {
	switch {
	case message.To > n.storage.id:
		n.join(from)
	case message.To < n.storage.id: // for an earlier member at this address
	case message.Type == pb.MsgReadIndex && !n.isMember():
		// A removed leader would answer without a quorum if only one voter is left.
	default:
		// After a transfer, this version of Raft campaigns even if its own removal is committed but
		// not yet applied. It would crash when it wins (etcd's issue 12133).
		if message.Type == pb.MsgTimeoutNow {
			n.advance()
		}
		n.transport.addresses[message.From] = from // it may be newer than our list of members
		_ = n.raft.Step(message)                   // Raft tolerates the loss of any message
	}
}

// advance does all that Raft asks for.
func (n *node) advance() {
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		installs := !raft.IsEmptySnap(ready.Snapshot)
		// Our own, older snapshot must not replace the leader's.
		if installs && n.written != nil && !bug("races_two_snapshots") {
			<-n.written
			n.written = nil
		}
		if bug("acks_before_sync") {
			n.send(ready.Messages)
			ready.Messages = nil
		}
		n.storage.save(ready)
		n.send(ready.Messages)
		if installs {
			log.Printf("installed a snapshot at %d", ready.Snapshot.Metadata.Index)
			if bug("keeps_old_voters") {
				ready.Snapshot.Metadata.ConfState = n.config
			}
			n.restore(ready.Snapshot)
		}
		if count := len(ready.CommittedEntries); count > 0 && bug("snapshots_before_applying") {
			n.applied = ready.CommittedEntries[count-1].Index
			n.considerSnapshot()
		}
		for _, entry := range ready.CommittedEntries {
			n.apply(entry)
		}
		n.answerReads(ready.ReadStates)
		n.raft.Advance(ready)
		if ready.SoftState != nil && ready.Lead != n.leader {
			n.follow(ready.Lead)
		}
	}
}

func (n *node) send(messages []pb.Message) {
	for _, message := range messages {
		n.transport.send(message)
		// Raft sends a follower nothing more until its snapshot is reported. The probe that follows
		// is queued behind the snapshot, and so finds out whether that has arrived.
		if message.Type == pb.MsgSnap && !bug("never_reports_snapshot") {
			n.raft.ReportSnapshot(message.To, raft.SnapshotFinish)
		}
	}
}

func (n *node) follow(leader uint64) {
	if bug("proposes_again") {
		for id, r := range n.requests.proposals {
			if leader != raft.None {
				delete(n.requests.proposals, id)
				defer n.handle(r)
			}
		}
	} else if n.leader != raft.None && bug("denies_pending_writes") {
		n.requests.abandon(n.ticks, n.notLeader())
	} else if n.leader != raft.None {
		n.requests.abandon(n.ticks, "-ERR the leader has changed")
	}
	if n.leader = leader; n.leads() {
		log.Printf("leading in term %d", n.storage.hard.Term)
	}
}

// An entry has the id of its request and the command's words, or nothing.
func (n *node) apply(entry pb.Entry) {
	n.applied = entry.Index
	log.Printf("applied %d: term %d, crc %08x", entry.Index, entry.Term,
		crc32.ChecksumIEEE(entry.Data))
	if entry.Type == pb.EntryConfChange {
		var change pb.ConfChange
		check(change.Unmarshal(entry.Data))
		fields := unpack(change.Context)
		n.requests.finish(fields[0], n.changeMembers(fields[1], fields[2]))
	} else if fields := unpack(entry.Data); len(fields) > 0 {
		n.requests.finish(fields[0], n.state.execute(fields[1:]))
	}
}

func (n *node) restore(snapshot pb.Snapshot) {
	n.state = decodeState(snapshot.Data)
	n.config, n.applied = snapshot.Metadata.ConfState, snapshot.Metadata.Index
	for address, id := range n.state.members {
		n.transport.addresses[id] = address
	}
}

// considerSnapshot starts to write one in the background, if one is due.
func (n *node) considerSnapshot() {
	news := n.applied - n.storage.snapshot().Metadata.Index
	if n.written != nil || news == 0 || news < snapshotEntries && !n.wantsSnapshot {
		return
	}
	term, err := n.storage.Term(n.applied)
	check(err)
	snapshot := pb.Snapshot{Data: n.state.encode(),
		Metadata: pb.SnapshotMetadata{Index: n.applied, Term: term, ConfState: n.config}}
	written := make(chan pb.Snapshot, 1)
	n.written, n.wantsSnapshot = written, false
	go func() {
		writeSnapshot(n.storage.format, snapshot)
		written <- snapshot
	}()
}

func (n *node) compact(snapshot pb.Snapshot) {
	n.written = nil
	n.storage.compact(snapshot)
	log.Printf("took a snapshot at %d", snapshot.Metadata.Index)
}
