// The mistakes that lose nothing and heal by themselves: the cluster only stands still for longer
// than it has to.
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

struct CommitWaitsForOwnDisk final : Rules {
  bool commits_without_own_copy() const override { return false; }
};
struct FullLeaderStays final : Rules {
  bool hands_over_when_full() const override { return false; }
};
struct FollowsStalledLeader final : Rules {
  bool leaves_stalled_leader() const override { return false; }
};
struct PreVoteResetsTimer final : Rules {
  bool waits_anew_after_request(bool /*has_voted*/) const override { return true; }
};
struct ShipsLateAfterReconnect final : Rules {
  bool probes_on_connect() const override { return false; }
};
struct ConfirmsLateAfterReconnect final : Rules {
  bool confirms_on_connect() const override { return false; }
};
struct ReadsWaitForLaterWrites final : Rules {
  bool reads_while_writing() const override { return false; }
};
struct HealedNodeNeverVotes final : Rules {
  std::optional<VoteRefusal> judge_vote(const VoteCase& asked) const override {
    return asked.started_damaged ? VoteRefusal::restoring : Rules::judge_vote(asked);
  }
};

const Mistake kLivenessMistakes[] = {
    {"commit_waits_for_own_disk", "commits_without_own_copy",
     "commits nothing while the leader's own disk hangs", "hashicorp/raft #503",
     wrong<CommitWaitsForOwnDisk>(), kElected},
    {"full_leader_stays", "hands_over_when_full",
     "goes on leading with a disk that takes no writes", "Tarantool #9399",
     wrong<FullLeaderStays>(), kElected},
    {"follows_stalled_leader", "leaves_stalled_leader",
     "stays with a leader that sends heartbeats but can't commit", "quorate at commit 9fb4745",
     wrong<FollowsStalledLeader>(), kElected},
    {"pre_vote_resets_timer", "waits_anew_after_request",
     "puts off its own candidacy whenever another node asks for its vote",
     "the family of hashicorp/raft #609", wrong<PreVoteResetsTimer>(), kElected},
    {"ships_late_after_reconnect", "probes_on_connect",
     "ships nothing on a new connection until a heartbeat makes the follower ask",
     "the family of camunda #61394", wrong<ShipsLateAfterReconnect>(), kElected},
    {"confirms_late_after_reconnect", "confirms_on_connect",
     "lets a read wait for the next heartbeat when the follower that it needs reconnects",
     "quorate at commit 9fb4745", wrong<ConfirmsLateAfterReconnect>(), kElected},
    {"reads_wait_for_later_writes", "reads_while_writing",
     "answers a read only at a moment when no write is under way", "no public report",
     wrong<ReadsWaitForLaterWrites>(), kElected},
    {"healed_node_never_votes", "judge_vote",
     "refuses its vote even after it has got its damaged records back", "no public report",
     wrong<HealedNodeNeverVotes>(), kElected},
    {"backs_rival_of_live_leader", "judge_vote", "grants a pre-vote although it hears its leader",
     "the family of nebula #5379", wrong<RefusesNotFor<VoteRefusal::leader_lives>>(), kElected},
};

}  // namespace

std::span<const Mistake> liveness_mistakes() { return kLivenessMistakes; }

}  // namespace quorate::sim
