// The mistakes in how a log is cut, and in what a node is given that lacks what was cut: snapshots
// of the profile replicated_log.
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

// ---- what outlasts an install

struct InstallKeepsOwnGeneration final : Rules {
  AfterInstall after_install(const InstallCase& log) const override {
    AfterInstall after = Rules::after_install(log);
    if (!log.own_generation.is_none()) after.last_generation = log.own_generation;
    return after;
  }
};
struct InstallForgetsVote final : Rules {
  AfterInstall after_install(const InstallCase& log) const override {
    AfterInstall after = Rules::after_install(log);
    after.vote = NodeId();
    return after;
  }
};

// ---- votes beside a snapshot

struct VotesAsIfLogWereEmpty final : Rules {
  std::optional<VoteRefusal> judge_vote(const VoteCase& asked) const override {
    VoteCase believed = asked;
    if (asked.last == asked.base) believed.last_generation = Generation();
    return Rules::judge_vote(believed);
  }
};

const Mistake kSnapshotMistakes[] = {
    {"snapshot_reaches_to_the_end",
     "labels a snapshot with the end of the log instead of the last applied record",
     "etcd #8091, dragonboat #156", QUORATE_WRONG(snapshot_up_to, (Lsn, Lsn last), last), kElected},
    {"snapshot_forgets_sessions", "leaves the sessions out of a snapshot", "redisraft before #568",
     plant<Bug::snapshot_forgets_sessions>("snapshots_sessions"), kElected},
    {"drops_log_before_snapshot_is_durable",
     "drops the log before the snapshot that replaces it is durable", "NATS #8425",
     plant<Bug::drops_log_before_snapshot_is_durable>("keeps_log_until_durable"), kElected},
    {"ships_what_is_left",
     "ships the rest of its log to a follower that needs records from before it",
     "async-raft #111, akka-entity-replication #105",
     plant<Bug::ships_what_is_left>("offers_snapshot"), kElected},
    {"installs_an_older_snapshot", "installs a snapshot although its log already has more",
     "camunda #6092, NuRaft #407", QUORATE_WRONG(needs_snapshot, (bool, bool), true), kElected},
    {"acks_snapshot_before_sync", "acknowledges an installed snapshot before it is durable",
     "the family of sofa-jraft #804",
     plant<Bug::acks_snapshot_before_sync>("waits_for_durable_snapshot"), kElected},
    {"refuses_snapshot_within_its_log",
     "refuses a snapshot because its own, different log is as long", "RedisLabs/raft #49",
     QUORATE_WRONG(needs_snapshot, (bool there, bool), !there), kElected},
    {"leader_alone_compacts", "lets the logs of followers grow for ever",
     "the family of braft #337", QUORATE_WRONG(compacts_log, (bool leads), leads), kElected},
    {"skips_cuts_under_snapshot",
     "ignores truncations below its snapshot at a start, so that the truncated tail is back",
     "etcd #22442", QUORATE_WRONG(covered_cuts, (), CoveredCuts::skip), kElected},
    {"mark_omits_snapshot", "loses its whole log to a break in records that a snapshot covers",
     "quorate at commit fd3b019", plant<Bug::mark_omits_snapshot>("records_snapshot"), kElected},
    {"hides_covered_break", "drops corrupted records that a snapshot covers, and tells nobody",
     "quorate at commit 927650c", plant<Bug::hides_covered_break>("reports_covered_break"),
     kElected},
    {"install_keeps_own_generation",
     "keeps the generation of its own, conflicting record at the end of an installed snapshot",
     "hashicorp/raft #704", wrong<InstallKeepsOwnGeneration>("after_install"), kElected},
    {"install_forgets_vote", "loses its vote when it installs a snapshot", "CockroachDB #24854",
     wrong<InstallForgetsVote>("after_install"), kElected},
    {"votes_as_if_log_were_empty",
     "takes the generation of its log for 0 when a snapshot has replaced all records",
     "NuRaft #668, RedisLabs/raft #14", wrong<VotesAsIfLogWereEmpty>("judge_vote"), kElected},
};

}  // namespace

std::span<const Mistake> snapshot_mistakes() { return kSnapshotMistakes; }

}  // namespace quorate::sim
