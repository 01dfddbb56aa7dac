// The decisions of the protocol, each as a small function whose default is the correct answer.
//
// A mistake, in sim, overrides one of them or plants a Bug (bug.h); production has neither. The
// functions are asked with all that the decision may rest on and change nothing. Each has its
// source; "lesson" is Ack & Quorum Lite, "book" is Patterns of Distributed Systems.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <optional>

#include "core/base/ids.h"
#include "core/log/record_codec.h"
#include "core/log/snapshot_format.h"
#include "core/log/sync_mark.h"
#include "core/protocol/bug.h"
#include "core/protocol/config.h"
#include "core/protocol/effects.h"
#include "core/protocol/progress.h"
#include "core/protocol/quorum.h"
#include "core/wire/message.h"

namespace quorate {

// An ack on its arrival at the leader.
struct AckCase {
  const Ack& ack;
  NodeId from;            // what its frame says
  Generation generation;  // likewise
  NodeId connection;      // whose connection it came by
  Generation our_generation;
  const Progress& progress;  // of the connection's follower
};

enum class AckVerdict : std::uint8_t {
  counts,
  crc_failure,
  mismatch,
  no_space,
  duplicate,
  stale_generation,
  foreign,
  never_shipped,  // as in AckRefusal, in its order
};

// A node asks for a vote, or whether it would be given one.
struct VoteCase {
  const VoteRequest& request;
  NodeId candidate;
  ElectionRule rule;
  NodeId voted_for;  // whom the voter has voted for in its generation
  Lsn last;          // of the voter's log, durable
  Generation last_generation;
  bool hears_leader;  // the voter has heard from a leader a moment ago, or leads
  bool restoring;     // the voter's log has lost records to damage
  Lsn base = {};      // up to there a snapshot has replaced the voter's log
  bool started_damaged = false;  // whether or not it has those records back by now
  bool awaits_slow_sync = false;  // for its generation or its vote (election.h)
};

// A follower's own log, as a snapshot is about to replace it.
struct InstallCase {
  SnapshotId snapshot;
  Generation own_generation;  // of its record at the snapshot's LSN; none: it has no record there
  NodeId vote;
};

// A write of a session, to be applied, or asked for.
struct OnceCase {
  const Once& write;
  bool is_known;           // its client has a session
  std::uint64_t last;      // and this took effect last there
  ClientId dropped_up_to;  // the greatest number of a session that was dropped
};

enum class OnceVerdict : std::uint8_t {
  applies,
  repeats,  // it has taken effect: the first answer is its answer
  older,    // its session has gone on
  unknown,  // its session was dropped, or may have been
};

class Rules {
 public:
  explicit Rules(Bug planted) : planted_(planted) {}
  Rules() = default;
  virtual ~Rules() = default;

  // Always false in a real node, which has no way to get other rules than sound_rules().
  bool planted(Bug bug) const { return __builtin_expect(planted_ == bug, false); }

  // ---- the quorum

  // How many followers must have acknowledged? Lesson: Q = F / 2 + 1 (quorum.h has both rules).
  virtual int acks_needed(QuorumRule rule, int followers, int /*connected*/) const {
    return quorate::acks_needed(rule, followers);
  }
  // Up to which LSN does this follower count? Up to what it acknowledged itself, in this generation
  // (a leader's guess is not a copy: Ratis-2605, Copycat #29). Its acknowledgment outlives its
  // connection: the records are durable there.
  virtual Lsn counted(const Progress& progress) const { return progress.match; }
  // May a write be OK'd that the leader itself could still lose? No (etcd #14370, d-engine #329).
  virtual Lsn limited_by_leader(Lsn on_quorum, Lsn leader_durable) const {
    return std::min(on_quorum, leader_durable);
  }

  // ---- acks

  // Does this ack count? Once per follower and LSN, from the follower itself, about this
  // generation's log, and for what was shipped to it (lesson; KIP-320 for the generation).
  virtual AckVerdict judge_ack(const AckCase& arrived) const;

  // ---- the wait

  // When does a wait end at the latest? At a fixed point; when the waiter was woken last is of no
  // account (lesson; capnproto #580).
  virtual Time wait_deadline(Time began, Duration timeout, Time /*woken_last*/) const {
    return began + timeout;
  }
  // What is a client told at the deadline? That the fate is unknown: neither OK (MongoDB 2.4's
  // majority writes) nor that it failed.
  virtual ReplyKind answer_at_deadline() const { return ReplyKind::timeout; }
  // May this write be answered now? Only when a quorum holds it (lesson: OK only after the quorum).
  virtual bool may_answer(Lsn lsn, Lsn high_water_mark) const { return lsn <= high_water_mark; }
  // Up to where may the leader apply? Only what is on a quorum, so that no reader sees what may be
  // lost again (MySQL #62174, semi-sync's phantom read).
  virtual Lsn leader_applies(Lsn high_water_mark, Lsn /*last*/) const { return high_water_mark; }

  // ---- several requests on one connection

  // A request had to wait for its turn: is that time a part of its own wait? Yes, which counts from
  // its arrival (XcodeMCPKit #202, envoy PR #1773).
  virtual Duration counts_as_waited(Duration for_its_turn) const { return for_its_turn; }

  // ---- clients and values

  // How many requests count against max_waits? Those that wait. One that has timed out gives up
  // its place, though its record stays.
  virtual std::size_t load(std::size_t waiting, Lsn /*high_water_mark*/, Lsn /*last*/) const {
    return waiting;
  }
  // What does a follower tell its client? What the leader has answered.
  virtual ReplyKind relayed(ReplyKind answer) const { return answer; }
  // What is the retry of a write told that has taken effect? All of the first answer.
  virtual WriteResult repeated_answer(const WriteResult& first) const { return first; }

  // ---- the follower

  // May this record be taken? Only with a sound CRC (lesson; kuduraft #110).
  virtual CrcCheck checks_record() const { return CrcCheck::yes; }
  // May records be appended behind our prev? Only if it is there, with the leader's generation
  // (log matching; adsharma/raft #11, c5 #43).
  virtual bool prev_matches(bool there, bool same_generation) const {
    return there && same_generation;
  }
  // Up to where may a follower acknowledge? What is durable here and equal to the leader's
  // (NATS #7564, ZOOKEEPER-4646: acknowledged before fsync).
  virtual Lsn may_ack(Lsn verified, Lsn durable, Lsn /*appended*/) const {
    return std::min(verified, durable);
  }

  // ---- catching up

  // From where on is a follower shipped to that connects? After what it says it holds and we hold
  // too (lesson: it says its last LSN; KIP-101: up to the end of that generation in our log).
  virtual Lsn ship_after(Lsn agreed, const Progress&, Lsn /*our_last*/) const { return agreed; }
  // Up to where do its earlier acks still count? Not beyond what it holds now: its disk may have
  // lost records (oxia #924, etcd-io/raft #197).
  virtual Lsn match_after_hello(Lsn match, Lsn its_last) const { return std::min(match, its_last); }
  // Its disk has refused records: where does shipping resume? Where it asks, but within our log;
  // its own may be longer (Copycat #176).
  virtual Lsn resumes_after_full_disk(Lsn asked, Lsn our_last) const {
    return std::min(asked, our_last.next());
  }

  // ---- start and recovery

  // The log may have lost records that were synced: does the node act on that? Yes (doubt.h).
  virtual Loss assumed_loss(const Loss& found, Lsn /*last*/) const { return found; }
  // Does a fixed leader without a loss ask its followers for their logs? Yes: its whole folder may
  // be an older copy.
  virtual bool asks_followers() const { return true; }
  // For how many followers does a fixed leader in doubt wait? For a member of every quorum, and for
  // as many more as can be in a corrupted minority with it, since they may not know of their loss.
  virtual int awaited_in_doubt(int followers, int acks) const {
    return followers - acks + 1 + std::max(followers / 2 - 1, 0);
  }
  // Does the vote of a node in doubt count? Only if no member is missing from the election.
  virtual bool counts_conditional_votes(int answers, int members) const {
    return answers >= members;
  }
  // Is a cut replayed whose LSN a snapshot covers? Yes: the records that it removed may reach
  // beyond the snapshot (etcd #22442).
  virtual CoveredCuts covered_cuts() const { return CoveredCuts::replay; }

  // ---- the generation and the election (profile replicated_log)

  // How many votes make a leader? A majority of all members (book: Majority Quorum).
  virtual int votes_needed(int members) const { return members / 2 + 1; }
  // May this vote be given? Once a generation (Raft 5.2); under most_up_to_date to no log that is
  // older than ours (Raft 5.4.1); never by one who doesn't know what its own log has lost
  // (Protocol-Aware Recovery). Would it be given? Not while a leader is heard (Raft thesis 9.6),
  // nor while the voter's slow disk holds up the present election.
  virtual std::optional<VoteRefusal> judge_vote(const VoteCase& asked) const;
  // How many members must it hear, itself included? A majority (jgroups-raft #17).
  virtual int must_hear(int members) const { return members / 2 + 1; }

  // ---- the high-water mark (profile replicated_log)

  // Is a record of that generation committed by counting copies? Only one of the leader's own;
  // earlier ones commit with it (Raft 5.4.2, figure 8; LogCabin #44).
  virtual bool commits_by_count(Generation of_record, Generation ours) const {
    return of_record == ours;
  }
  // Up to where is the leader itself one of the majority? What is durable here (etcd #14370,
  // d-engine #329).
  virtual Lsn counts_itself(Lsn durable, Lsn /*last*/) const { return durable; }
  // Up to where does a follower believe the leader's high-water mark? As far as this leader's
  // frames have verified its log (Copycat #265, ScyllaDB #9965).
  virtual Lsn follower_mark(Lsn said, Lsn verified, Lsn /*last*/) const {
    return std::min(said, verified);
  }
  // Up to where does a follower apply? What is committed, and durable here.
  virtual Lsn follower_applies(Lsn high_water_mark, Lsn durable, Lsn /*last*/) const {
    return std::min(high_water_mark, durable);
  }
  // How many members must confirm it, itself included? A majority (async-raft #143).
  virtual int confirmations_needed(int members) const { return members / 2 + 1; }
  // Which round does an answer confirm? The one that it names, and no later one that has begun
  // meanwhile (antfly #599).
  virtual std::uint64_t confirmed_round(std::uint64_t named, std::uint64_t newest) const {
    return std::min(named, newest);
  }
  // For how long does a confirmed round also cover reads that arrive after it? Not at all: clocks
  // drift (Consul #54).
  virtual Duration read_lease(Duration /*election_timeout*/) const { return {}; }
  // May a follower answer a read itself? If the leader has answered one that was sent to it after
  // this one had come, and all is applied here that clients may have been shown (Raft thesis 6.4).
  virtual bool follower_may_read(bool is_confirmed, bool has_all) const {
    return is_confirmed && has_all;
  }

  // ---- forwarded requests (profile replicated_log)

  // Is the leader's answer the one that this request waits for? Only if it has the request's
  // ticket: an earlier request may have timed out (jedis #230).
  virtual bool answers_ticket(std::uint64_t answered, std::uint64_t waiting) const {
    return answered == waiting;
  }

  // ---- sessions (profile replicated_log)

  // Does this write of a session take effect? Once, and in the order of the sequences (Raft thesis
  // 6.3; sofa-jraft #1014, rabbitmq/ra #145: a retry after a failover took effect twice).
  virtual OnceVerdict judge_once(const OnceCase& write) const;

  // ---- snapshots (profile replicated_log)

  // Up to where does a snapshot of the present state reach? What was applied, and nothing that was
  // only appended (dragonboat #156: an index that the state had not reached).
  virtual Lsn snapshot_up_to(Lsn applied, Lsn /*last*/) const { return applied; }
  // Which nodes compact their logs? All, each by itself (braft #337).
  virtual bool compacts_log(bool /*leads*/) const { return true; }
  // Is a snapshot taken over whose last record our log holds? No: it would throw away what follows
  // (Raft section 7). Another record at that LSN is no substitute (RedisLabs/raft #49).
  virtual bool needs_snapshot(bool there, bool same_generation) const {
    return !there || !same_generation;
  }
  // What does the log begin with once one is installed? The snapshot's generation (hashicorp/raft
  // #704) and the node's vote (CockroachDB #24854).
  virtual AfterInstall after_install(const InstallCase& log) const {
    return {log.snapshot.generation, log.vote};
  }

  // ---- the disk

  // A sync has succeeded: up to where is the file durable? Up to where it reached when the sync
  // began; what came later waits for the next one.
  virtual ByteCount durable_after_sync(ByteCount at_begin, ByteCount /*now*/) const {
    return at_begin;
  }

  // ---- progress (profile replicated_log)

  // Does a request for a vote put off the voter's own candidacy? Only if it has got the vote, or a
  // node that can't win keeps all others from standing (Raft 5.2; hashicorp/raft #609).
  virtual bool waits_anew_after_request(bool has_voted) const { return has_voted; }

 private:
  Bug planted_ = Bug::none;
};

// The sound rules: what production runs.
const Rules& sound_rules();

}  // namespace quorate
