// The mistakes in how a log is cut, and in what a node is given that lacks what was cut: snapshots
// of the profile replicated_log.
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

struct SnapshotReachesToTheEnd final : Rules {
  Lsn snapshot_up_to(Lsn, Lsn last) const override { return last; }
};
struct SnapshotForgetsSessions final : Rules {
  bool snapshots_sessions() const override { return false; }
};
struct DropsLogBeforeSnapshotIsDurable final : Rules {
  bool keeps_log_until_durable() const override { return false; }
};
struct ShipsWhatIsLeft final : Rules {
  bool offers_snapshot() const override { return false; }
};
struct InstallsAnOlderSnapshot final : Rules {
  bool needs_snapshot(bool, bool) const override { return true; }
};
struct AcksSnapshotBeforeSync final : Rules {
  bool waits_for_durable_snapshot() const override { return false; }
};
struct RefusesSnapshotWithinItsLog final : Rules {
  bool needs_snapshot(bool there, bool) const override { return !there; }
};
struct LeaderAloneCompacts final : Rules {
  bool compacts_log(bool leads) const override { return leads; }
};
struct SkipsCutsUnderSnapshot final : Rules {
  CoveredCuts covered_cuts() const override { return CoveredCuts::skip; }
};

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
struct InstallForgetsDamage final : Rules {
  AfterInstall after_install(const InstallCase& log) const override {
    AfterInstall after = Rules::after_install(log);
    after.restore_until = Lsn();
    return after;
  }
};
struct InstallStaysDamaged final : Rules {
  AfterInstall after_install(const InstallCase& log) const override {
    AfterInstall after = Rules::after_install(log);
    after.restore_until = log.restore_until;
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
    {"snapshot_reaches_to_the_end", "snapshot_up_to",
     "labels a snapshot with the end of the log instead of the last applied record",
     "etcd #8091, dragonboat #156", wrong<SnapshotReachesToTheEnd>(), kElected},
    {"snapshot_forgets_sessions", "snapshots_sessions", "leaves the sessions out of a snapshot",
     "redisraft before #568", wrong<SnapshotForgetsSessions>(), kElected},
    {"drops_log_before_snapshot_is_durable", "keeps_log_until_durable",
     "drops the log before the snapshot that replaces it is durable", "NATS #8425",
     wrong<DropsLogBeforeSnapshotIsDurable>(), kElected},
    {"ships_what_is_left", "offers_snapshot",
     "ships the rest of its log to a follower that needs records from before it",
     "async-raft #111, akka-entity-replication #105", wrong<ShipsWhatIsLeft>(), kElected},
    {"installs_an_older_snapshot", "needs_snapshot",
     "installs a snapshot although its log already has more", "camunda #6092, NuRaft #407",
     wrong<InstallsAnOlderSnapshot>(), kElected},
    {"acks_snapshot_before_sync", "waits_for_durable_snapshot",
     "acknowledges an installed snapshot before it is durable", "the family of sofa-jraft #804",
     wrong<AcksSnapshotBeforeSync>(), kElected},
    {"refuses_snapshot_within_its_log", "needs_snapshot",
     "refuses a snapshot because its own, different log is as long", "RedisLabs/raft #49",
     wrong<RefusesSnapshotWithinItsLog>(), kElected},
    {"leader_alone_compacts", "compacts_log", "lets the logs of followers grow for ever",
     "the family of braft #337", wrong<LeaderAloneCompacts>(), kElected},
    {"skips_cuts_under_snapshot", "covered_cuts",
     "ignores truncations below its snapshot at a start, so that the truncated tail is back",
     "etcd #22442", wrong<SkipsCutsUnderSnapshot>(), kElected},
    {"install_keeps_own_generation", "after_install",
     "keeps the generation of its own, conflicting record at the end of an installed snapshot",
     "hashicorp/raft #704", wrong<InstallKeepsOwnGeneration>(), kElected},
    {"install_forgets_vote", "after_install", "loses its vote when it installs a snapshot",
     "CockroachDB #24854", wrong<InstallForgetsVote>(), kElected},
    {"install_forgets_damage", "after_install",
     "forgets at an install that it has lost records beyond the snapshot",
     "the family of CockroachDB #24854", wrong<InstallForgetsDamage>(), kElected},
    {"install_stays_damaged", "after_install",
     "still abstains after a snapshot has replaced all that it had lost", "oxia #924",
     wrong<InstallStaysDamaged>(), kElected},
    {"votes_as_if_log_were_empty", "judge_vote",
     "takes the generation of its log for 0 when a snapshot has replaced all records",
     "NuRaft #668, RedisLabs/raft #14", wrong<VotesAsIfLogWereEmpty>(), kElected},
};

}  // namespace

std::span<const Mistake> snapshot_mistakes() { return kSnapshotMistakes; }

}  // namespace quorate::sim
