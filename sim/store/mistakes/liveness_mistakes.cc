// The mistakes that lose nothing and heal by themselves: the cluster only stands still for longer
// than it has to.
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

const Mistake kLivenessMistakes[] = {
    {"commit_waits_for_own_disk", "commits nothing while the leader's own disk hangs",
     "hashicorp/raft #503", QUORATE_WRONG(commits_without_own_copy, (), false), kElected},
    {"full_leader_stays", "goes on leading with a disk that takes no writes", "Tarantool #9399",
     QUORATE_WRONG(hands_over_when_full, (), false), kElected},
    {"follows_stalled_leader", "stays with a leader that sends heartbeats but can't commit",
     "quorate at commit 9fb4745", QUORATE_WRONG(leaves_stalled_leader, (), false), kElected},
    {"pre_vote_resets_timer", "puts off its own candidacy whenever another node asks for its vote",
     "the family of hashicorp/raft #609", QUORATE_WRONG(waits_anew_after_request, (bool), true),
     kElected},
    {"ships_late_after_reconnect",
     "ships nothing on a new connection until a heartbeat makes the follower ask",
     "the family of camunda #61394", QUORATE_WRONG(probes_on_connect, (), false), kElected},
    {"confirms_late_after_reconnect",
     "lets a read wait for the next heartbeat when the follower that it needs reconnects",
     "quorate at commit 9fb4745", QUORATE_WRONG(confirms_on_connect, (), false), kElected},
    {"reads_wait_for_later_writes", "answers a read only at a moment when no write is under way",
     "no public report", QUORATE_WRONG(reads_while_writing, (), false), kElected},
    {"healed_node_never_votes", "refuses its vote even after it has got its damaged records back",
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
