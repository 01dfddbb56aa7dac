// The list of all checks. The checker, the tables in the manual and the tests read it.
//
// They hear each event in this order, and the first violation is the verdict: so a cause stands
// before its consequences, and a wrong answer before a late one.
#pragma once

#include <tuple>

#include "sim/check/always_ack_is_durable.h"
#include "sim/check/always_acts_for_cause.h"
#include "sim/check/always_alive.h"
#include "sim/check/always_answers_in_order.h"
#include "sim/check/always_answers_promptly.h"
#include "sim/check/always_applied_alike.h"
#include "sim/check/always_applied_in_order.h"
#include "sim/check/always_asks_first.h"
#include "sim/check/always_buffers_bounded.h"
#include "sim/check/always_committed_stays.h"
#include "sim/check/always_counts_what_was_sent.h"
#include "sim/check/always_crc_failure_is_reshipped.h"
#include "sim/check/always_gives_back.h"
#include "sim/check/always_handles_strangers.h"
#include "sim/check/always_has_majority.h"
#include "sim/check/always_hears_sound_peers.h"
#include "sim/check/always_invariant.h"
#include "sim/check/always_keeps_sound_leader.h"
#include "sim/check/always_leader_is_complete.h"
#include "sim/check/always_linearizable.h"
#include "sim/check/always_logs_agree.h"
#include "sim/check/always_mark_is_backed.h"
#include "sim/check/always_memory_matches_disk.h"
#include "sim/check/always_notices_damage.h"
#include "sim/check/always_ok_is_committed.h"
#include "sim/check/always_ok_is_on_quorum.h"
#include "sim/check/always_one_answer.h"
#include "sim/check/always_one_leader.h"
#include "sim/check/always_one_vote.h"
#include "sim/check/always_quorum_answers.h"
#include "sim/check/always_reads_committed.h"
#include "sim/check/always_reads_confirmed.h"
#include "sim/check/always_recovery_is_honest.h"
#include "sim/check/always_refusal_has_cause.h"
#include "sim/check/always_repeats.h"
#include "sim/check/always_snapshot_is_true.h"
#include "sim/check/always_takes_its_share.h"
#include "sim/check/always_takes_part.h"
#include "sim/check/always_timeout_keeps_record.h"
#include "sim/check/always_understood.h"
#include "sim/check/always_vote_is_earned.h"
#include "sim/check/always_wait_ends_in_time.h"
#include "sim/check/always_work_is_under_way.h"
#include "sim/check/eventually_agrees.h"
#include "sim/check/eventually_converges.h"
#include "sim/check/eventually_majority_commits.h"
#include "sim/check/eventually_serves.h"
#include "sim/check/eventually_writes_succeed.h"

namespace quorate::sim {

// clang-format off
using Checks = std::tuple<
    AlwaysAsksFirst,
    AlwaysOneVote,
    AlwaysOneLeader,
    AlwaysHasMajority,
    AlwaysAppliedInOrder,
    AlwaysMarkIsBacked,
    AlwaysAckIsDurable,
    AlwaysSnapshotIsTrue,
    AlwaysLogsAgree,
    AlwaysCommittedStays,
    AlwaysLeaderIsComplete,
    AlwaysRecoveryIsHonest,
    AlwaysMemoryMatchesDisk,
    AlwaysNoticesDamage,
    AlwaysVoteIsEarned,
    AlwaysCountsWhatWasSent,
    AlwaysReadsConfirmed,
    AlwaysGivesBack,
    AlwaysAnswersInOrder,
    AlwaysOneAnswer,
    AlwaysOkIsOnQuorum,
    AlwaysOkIsCommitted,
    AlwaysReadsCommitted,
    AlwaysTimeoutKeepsRecord,
    AlwaysQuorumAnswers,
    AlwaysWaitEndsInTime,
    AlwaysRefusalHasCause,
    AlwaysCrcFailureIsReshipped,
    AlwaysBuffersBounded,
    AlwaysHearsSoundPeers,
    AlwaysHandlesStrangers,
    AlwaysActsForCause,
    AlwaysTakesItsShare,
    AlwaysTakesPart,
    AlwaysKeepsSoundLeader,
    AlwaysWorkIsUnderWay,
    AlwaysAnswersPromptly,
    EventuallyMajorityCommits,
    EventuallyConverges,
    EventuallyWritesSucceed,
    AlwaysLinearizable,
    AlwaysAppliedAlike,
    AlwaysUnderstood,
    AlwaysInvariant,
    AlwaysAlive,
    AlwaysRepeats,
    EventuallyServes,
    EventuallyAgrees>;
// clang-format on

}  // namespace quorate::sim
