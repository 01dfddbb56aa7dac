// The bugs that can be switched on, each modelled on a public report about another system.
//
// In the code a bug is one branch, `if (bug("its_name"))`. Without those branches it is plain Raft.
#pragma once

#include <string_view>

namespace raft {

struct Bug {
  std::string_view name;
  std::string_view about;
  std::string_view report;  // after https://github.com/
};

// sim/docs/figures.md speaks of odd and even rows, so new rows go at the end.
// clang-format off
inline constexpr Bug kBugs[] = {
  // elections
  {"votes_before_sync",
   "A vote is sent before it is durable, so a node that crashes may vote again in that term.",
   "robustmq/robustmq/pull/2039"},
  {"counts_vote_twice",
   "A candidate counts votes instead of voters, so a duplicated message counts twice.",
   "xnnyygn/xraft/issues/27"},
  {"counts_old_vote",
   "A candidate counts a vote that was given in an earlier term.",
   "andreev-io/little-raft/issues/44"},
  {"pre_vote_clears_vote",
   "A node forgets its vote of the current term when it begins a pre-vote.",
   "canonical/raft/commit/98d8f51"},
  {"needs_longer_log_too",
   "A voter refuses a candidate whose last term is newer but whose log is shorter.",
   "databendlabs/openraft/commit/a48a3282"},
  {"ignores_refused_pre_vote",
   "A node does not adopt the newer term with which its pre-vote is refused.",
   "databendlabs/openraft/commit/d6a6d562"},
  {"ignores_old_leader",
   "A node does not tell a leader of an older term about its own, and stays out for ever.",
   "etcd-io/raft/commit/3c7359d"},
  {"follows_old_leader",
   "A node that knows no leader of its term goes back to the term of an older one.",
   "vesoft-inc/nebula/issues/2405"},
  {"sole_voter_waits",
   "A candidate looks for a majority only when a vote arrives, so the only voter never wins.",
   "databendlabs/openraft/commit/86e2ccd0"},
  {"sole_voter_keeps_term",
   "A node that has become the only voter leads without beginning a new term.",
   "RedisLabs/raft/commit/004c63e"},
  // log repair
  {"truncates_matching_entries",
   "A follower removes all entries after an append's previous one, even those that match.",
   "RedisLabs/raft/commit/77fb611"},
  {"accepts_any_heartbeat",
   "A follower accepts an append without entries without checking its previous entry.",
   "databendlabs/openraft/commit/6202138f"},
  {"commits_unchecked_tail",
   "A follower commits up to the end of its log, beyond what the append has shown to match.",
   "scylladb/scylladb/issues/9965"},
  {"acks_unchecked_tail",
   "An ack names the end of the follower's log, beyond what the append has shown to match.",
   "cowsql/raft/commit/66ed6afd"},
  {"compacted_is_conflict",
   "A follower takes a previous entry that it has compacted for a conflict, and deletes its "
   "tail.",
   "databendlabs/openraft/commit/71a290cd"},
  {"truncates_only_memory",
   "A follower removes conflicting entries from its memory, but not from its disk.",
   "microsoft/CCF/issues/519"},
  {"repairs_only_short_tails",
   "A follower looks back only a few entries for a match, so a long stale tail is never "
   "repaired.",
   "databendlabs/openraft/commit/6d53aa12"},
  // commitment
  {"commits_old_term",
   "A leader commits an entry of an earlier term because a majority holds it.",
   "nats-io/nats-server/pull/7955"},
  {"commits_with_half",
   "With an even number of voters, half of them are enough to commit.",
   "hashicorp/raft/commit/163a55f"},
  {"counts_own_unsynced",
   "A leader counts its own copy of an entry before that is durable.",
   "deventlab/d-engine/issues/329"},
  {"acks_before_sync",
   "A follower acknowledges entries before they are durable.",
   "databendlabs/openraft/commit/ee460f37"},
  {"keeps_old_match",
   "A node that leads again still believes what followers acknowledged in its earlier term.",
   "atomix/copycat/issues/29"},
  {"match_begins_at_first_entry",
   "A new leader assumes that every follower holds the first entry of the log.",
   "apache/ratis/pull/805"},
  // snapshots
  {"installs_old_snapshot",
   "A follower loads a snapshot that is older than what it has applied.",
   "databendlabs/openraft/pull/543"},
  {"snapshot_drops_matching_tail",
   "A follower that holds a snapshot's last entry installs it anyway, and loses the entries "
   "after it.",
   "etcd-io/raft/commit/80615be"},
  {"snapshot_one_too_late",
   "A leader sends no snapshot to a follower that lacks just the snapshot's last entry.",
   "RedisLabs/raft/commit/d8799dd"},
  {"acks_snapshot_before_sync",
   "A follower acknowledges a snapshot before it is durable.",
   "sofastack/sofa-jraft/commit/c10e1113"},
  // reads
  {"reads_unconfirmed",
   "A leader answers reads without asking whether it still leads.",
   "etcd-io/etcd/issues/741"},
  {"reads_before_own_commit",
   "A new leader gives out a read index before it has committed an entry of its term.",
   "etcd-io/etcd/issues/7331"},
  {"read_quorum_one_short",
   "A read is confirmed by one voter less than a majority.",
   "databendlabs/openraft/commit/d60f1e85"},
  {"confirms_read_by_old_ack",
   "A read is confirmed by acks of heartbeats that were sent before it arrived.",
   "etcd-io/etcd/issues/20418"},
  {"tickets_restart",
   "Request numbers begin anew at each start, so a late answer is taken for that of a new "
   "request.",
   "tikv/tikv/issues/4764"},
  {"sole_voter_reads_at_once",
   "The only voter answers reads after a restart before it has applied its log.",
   "sofastack/sofa-jraft/commit/8cdde763"},
  // leases
  {"lease_from_ack",
   "A lease runs from the arrival of an ack, not from when the heartbeat was sent.",
   "deventlab/d-engine/pull/401"},
  {"lease_by_wall_clock",
   "A lease is measured with the wall clock, which may step back.",
   "vesoft-inc/nebula/issues/2723"},
  {"votes_during_lease",
   "A follower votes for another node while its leader's lease is still running.",
   "sofastack/sofa-jraft/issues/25"},
  {"restart_ends_promise",
   "A node that restarts votes at once, though a lease may rest on its last ack.",
   "tikv/tikv/issues/15035"},
  {"lease_until_step_down",
   "A leader takes its lease for valid until a timer makes it step down.",
   "tikv/tikv/issues/964"},
  // leadership transfer
  {"lease_during_transfer",
   "A leader keeps its lease after it has told another node to take over.",
   "tikv/tikv/issues/1593"},
  {"lease_after_failed_transfer",
   "A leader uses its lease again when a transfer times out, though the order may still arrive.",
   "tikv/raft-rs/issues/234"},
  {"transfer_never_ends",
   "A leader whose transfer fails refuses writes until another leader is elected.",
   "databendlabs/openraft/issues/2088"},
  // sessions
  {"sessions_end_with_leader",
   "Retries are recognised only under the leader that got the first attempt.",
   "CurvineIO/curvine/issues/676"},
  // membership
  {"changes_before_own_commit",
   "A new leader changes the voters before it has committed an entry of its term.",
   "atomix/copycat/issues/23"},
  {"removes_during_change",
   "A leader removes a voter while another change is not yet committed.",
   "RedisLabs/raft/commit/da936a9"},
  {"keeps_truncated_config",
   "A configuration stays in force after its entry has been truncated.",
   "camunda/camunda/issues/57393"},
  {"restart_skips_new_config",
   "A node that restarts ignores configurations that it does not know to be committed.",
   "andy-yx-chen/jraft/issues/1"},
  {"snapshot_has_newest_config",
   "A snapshot holds the newest configuration, which may be rolled back later.",
   "canonical/raft/issues/250"},
  {"snapshot_loses_config",
   "A snapshot loses the configuration if that was only in the snapshot before it.",
   "databendlabs/openraft/commit/dba24036"},
  {"install_keeps_config",
   "A follower that installs a snapshot keeps the configuration of its old log.",
   "databendlabs/openraft/commit/447dc11c"},
  {"removed_leader_counts_itself",
   "A leader that is no voter any more counts its own copy of an entry.",
   "RedisLabs/raft/pull/13"},
  {"removed_leader_never_stands",
   "A node whose removal is not yet committed does not stand, though no other can win.",
   "cowsql/raft/issues/150"},
  {"learner_stands",
   "A learner stands for election and counts its own vote.",
   "hashicorp/raft/commit/656e6c0"},
  {"learner_never_votes",
   "A node that has not yet heard of its promotion refuses to vote.",
   "tikv/raft-rs/issues/57"},
  {"learners_raise_quorum",
   "The size of a quorum is computed from voters and learners together.",
   "RedisLabs/raft/commit/c4de21e"},
  {"learners_extend_lease",
   "Acks of learners count towards the leader's lease.",
   "hashicorp/raft/pull/308"},
  // disk errors
  {"erases_failed_entry",
   "A leader whose disk refuses an entry erases it and goes on, though followers may hold it.",
   "canonical/raft/issues/320"},
};
// clang-format on

inline const Bug* switched_on = nullptr;

// A name that is not in kBugs fails to compile.
struct BugName {
  consteval BugName(const char* name) {
    while (row->name != name) ++row;
  }
  const Bug* row = kBugs;
};

inline bool bug(BugName name) { return name.row == switched_on; }

}  // namespace raft
