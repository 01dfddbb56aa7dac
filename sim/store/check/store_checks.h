// The list of the store's checks. The checker, the tables in the manual and the tests read it.
//
// The checks get each event in this order, and the first violation is the verdict. So a cause is
// listed before its consequences, and a wrong answer before a late one.
#pragma once

#include <tuple>

#include "sim/store/check/always_ack_is_durable.h"
#include "sim/store/check/always_acts_for_cause.h"
#include "sim/store/check/always_announces_its_log.h"
#include "sim/store/check/always_answers_in_order.h"
#include "sim/store/check/always_answers_promptly.h"
#include "sim/store/check/always_applied_in_order.h"
#include "sim/store/check/always_asks_first.h"
#include "sim/store/check/always_buffers_bounded.h"
#include "sim/store/check/always_committed_stays.h"
#include "sim/store/check/always_counts_what_was_sent.h"
#include "sim/store/check/always_crc_failure_is_reshipped.h"
#include "sim/store/check/always_doubts_lost_tail.h"
#include "sim/store/check/always_gives_back.h"
#include "sim/store/check/always_handles_strangers.h"
#include "sim/store/check/always_has_majority.h"
#include "sim/store/check/always_hears_sound_peers.h"
#include "sim/store/check/always_keeps_only_copy.h"
#include "sim/store/check/always_keeps_promises.h"
#include "sim/store/check/always_keeps_sound_leader.h"
#include "sim/store/check/always_knows_its_fragment.h"
#include "sim/store/check/always_leader_is_complete.h"
#include "sim/store/check/always_linearizable.h"
#include "sim/store/check/always_logs_agree.h"
#include "sim/store/check/always_mark_is_backed.h"
#include "sim/store/check/always_memory_matches_disk.h"
#include "sim/store/check/always_ok_is_committed.h"
#include "sim/store/check/always_ok_is_on_quorum.h"
#include "sim/store/check/always_one_answer.h"
#include "sim/store/check/always_one_leader.h"
#include "sim/store/check/always_one_vote.h"
#include "sim/store/check/always_quorum_answers.h"
#include "sim/store/check/always_reads_committed.h"
#include "sim/store/check/always_reads_confirmed.h"
#include "sim/store/check/always_ready_has_data.h"
#include "sim/store/check/always_recovery_is_honest.h"
#include "sim/store/check/always_refusal_has_cause.h"
#include "sim/store/check/always_refuses_foreign_log.h"
#include "sim/store/check/always_snapshot_is_true.h"
#include "sim/store/check/always_sync_is_recorded.h"
#include "sim/store/check/always_takes_its_share.h"
#include "sim/store/check/always_takes_part.h"
#include "sim/store/check/always_timeout_keeps_record.h"
#include "sim/store/check/always_vote_is_earned.h"
#include "sim/store/check/always_wait_ends_in_time.h"
#include "sim/store/check/always_work_is_under_way.h"
#include "sim/store/check/eventually_converges.h"
#include "sim/store/check/eventually_majority_commits.h"
#include "sim/store/check/eventually_writes_succeed.h"

namespace quorate::sim {

// clang-format off
using StoreChecks = std::tuple<
    AlwaysAsksFirst,
    AlwaysOneVote,
    AlwaysOneLeaderByVotes,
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
    AlwaysSyncIsRecorded,
    AlwaysVoteIsEarned,
    AlwaysKeepsPromises,
    AlwaysDoubtsLostTail,
    AlwaysReadyHasData,
    AlwaysKnowsItsFragment,
    AlwaysAnnouncesItsLog,
    AlwaysKeepsOnlyCopy,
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
    AlwaysRefusesForeignLog,
    AlwaysActsForCause,
    AlwaysTakesItsShare,
    AlwaysTakesPart,
    AlwaysKeepsSoundLeader,
    AlwaysWorkIsUnderWay,
    AlwaysAnswersPromptly,
    EventuallyMajorityCommits,
    EventuallyConverges,
    EventuallyWritesSucceed,
    AlwaysLinearizableIfElected>;
// clang-format on

}  // namespace quorate::sim
