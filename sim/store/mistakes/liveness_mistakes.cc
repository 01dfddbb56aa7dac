// The mistakes that lose nothing and heal by themselves: the cluster only stands still for longer
// than it has to.
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

const Mistake kLivenessMistakes[] = {
    {"commit_waits_for_own_disk", "commits nothing while the leader's own disk hangs",
     "hashicorp/raft #503", plant<Bug::commit_waits_for_own_disk>("commits_without_own_copy"),
     kElected},
    {"full_leader_stays", "goes on leading with a disk that takes no writes", "Tarantool #9399",
     plant<Bug::full_leader_stays>("hands_over_when_full"), kElected},
    {"follows_stalled_leader", "stays with a leader that sends heartbeats but can't commit",
     "quorate at commit 9fb4745", plant<Bug::follows_stalled_leader>("leaves_stalled_leader"),
     kElected},
    {"ignores_slow_sync", "begins the next election while its slow disk still stores its vote",
     "quorate at commit 927650c", plant<Bug::ignores_slow_sync>("awaits_slow_sync"), kElected,
     "slow_disks_swarm"},
    {"remembers_slow_sync", "keeps allowing for a slow sync after its disk is fast again",
     "no public report", plant<Bug::remembers_slow_sync>("allow_for_sync"), kElected},
    {"drops_late_votes", "ignores the votes that slow disks send after its election timeout",
     "quorate at commit 927650c", plant<Bug::drops_late_votes>("counts_late_votes"), kElected,
     "slow_disks_swarm"},
    {"pre_vote_resets_timer", "puts off its own candidacy whenever another node asks for its vote",
     "the family of hashicorp/raft #609", QUORATE_WRONG(waits_anew_after_request, (bool), true),
     kElected},
    {"ships_late_after_reconnect",
     "ships nothing on a new connection until a heartbeat makes the follower ask",
     "the family of camunda #61394", plant<Bug::ships_late_after_reconnect>("probes_on_connect"),
     kElected},
    {"confirms_late_after_reconnect",
     "lets a read wait for the next heartbeat when the follower that it needs reconnects",
     "quorate at commit 9fb4745", plant<Bug::confirms_late_after_reconnect>("confirms_on_connect"),
     kElected},
    {"reads_wait_for_later_writes", "answers a read only at a moment when no write is under way",
     "no public report", plant<Bug::reads_wait_for_later_writes>("reads_while_writing"), kElected},
    {"healed_node_never_votes", "refuses its vote even after it has got its corrupted records back",
     "no public report",
     QUORATE_WRONG(judge_vote, (const VoteCase& asked),
                   asked.started_damaged ? VoteRefusal::restoring : Rules::judge_vote(asked)),
     kElected},
    {"backs_rival_of_live_leader", "grants a pre-vote although it hears its leader",
     "the family of nebula #5379", wrong<RefusesNotFor<VoteRefusal::leader_lives>>("judge_vote"),
     kElected},
};

}  // namespace

std::span<const Mistake> liveness_mistakes() { return kLivenessMistakes; }

}  // namespace quorate::sim
