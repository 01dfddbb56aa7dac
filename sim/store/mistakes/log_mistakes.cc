// The mistakes that need a leader that is elected: profile replicated_log.
#include <algorithm>
#include <tuple>

#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

// ---- votes

// The sound verdict, but for how logs are compared.
struct ComparesLogs : Rules {
  virtual bool is_older(const VoteCase& asked) const = 0;
  std::optional<VoteRefusal> judge_vote(const VoteCase& asked) const override {
    VoteCase believed = asked;
    believed.rule = ElectionRule::adopt;
    if (const auto refusal = Rules::judge_vote(believed)) return refusal;
    if (is_older(asked)) return VoteRefusal::older_log;
    return {};
  }
};
struct ComparesLsnOnly final : ComparesLogs {
  bool is_older(const VoteCase& c) const override { return c.request.last_lsn < c.last; }
};
struct ComparesGenerationOnly final : ComparesLogs {
  bool is_older(const VoteCase& c) const override {
    return c.request.last_generation < c.last_generation;
  }
};
struct RefusesOnlyIfBothAreOlder final : ComparesLogs {
  bool is_older(const VoteCase& c) const override {
    return c.request.last_lsn < c.last && c.request.last_generation < c.last_generation;
  }
};
struct ComparesLsnFirst final : ComparesLogs {
  bool is_older(const VoteCase& c) const override {
    return std::tie(c.request.last_lsn, c.request.last_generation) <
           std::tie(c.last, c.last_generation);
  }
};

struct VotesBeforeDurable final : Rules {
  bool waits_for_durable_vote() const override { return false; }
};
struct ElectedByHalf final : Rules {
  int votes_needed(int members) const override { return std::max(1, members / 2); }
};
struct ElectedByRoundedHalf final : Rules {
  int votes_needed(int members) const override { return (members + 1) / 2; }
};
struct ElectedByOwnVote final : Rules {
  int votes_needed(int) const override { return 1; }
};
struct CountsVoteTwice final : Rules {
  bool counts_repeated_vote() const override { return true; }
};
struct LeadsAMinority final : Rules {
  int must_hear(int members) const override { return std::min(members, 2); }
};
struct BelievesOlderGeneration final : Rules {
  bool refuses_older_generation() const override { return false; }
};
struct StandsUnasked final : Rules {
  bool asks_before_standing() const override { return false; }
};
struct LeadsAlone final : Rules {
  bool steps_down_without_majority() const override { return false; }
};
struct AdoptsNothing final : Rules {
  bool adopts_best_log() const override { return false; }
};

// ---- the high-water mark

struct CommitsOlderByCount final : Rules {
  bool commits_by_count(Generation, Generation) const override { return true; }
};
struct CountsOwnUnsyncedCopy final : Rules {
  Lsn counts_itself(Lsn, Lsn last) const override { return last; }
};
struct BelievesWholeMark final : Rules {
  Lsn follower_mark(Lsn said, Lsn, Lsn last) const override { return std::min(said, last); }
};
struct FollowerAppliesAtOnce final : Rules {
  Lsn follower_applies(Lsn, Lsn durable, Lsn) const override { return durable; }
};
struct FollowerAppliesUnsynced final : Rules {
  Lsn follower_applies(Lsn, Lsn, Lsn last) const override { return last; }
};
struct ReadsUnconfirmed final : Rules {
  bool confirms_reads() const override { return false; }
};
struct ReadsConfirmedByHalf final : Rules {
  int confirmations_needed(int members) const override { return members / 2; }
};
struct CountsLateConfirmation final : Rules {
  std::uint64_t confirmed_round(std::uint64_t, std::uint64_t newest) const override {
    return newest;
  }
};
struct ReadsOnALease final : Rules {
  Duration read_lease(Duration election_timeout) const override { return election_timeout; }
};
struct FollowerReadsAtOnce final : Rules {
  bool follower_may_read(bool, bool) const override { return true; }
};
struct FollowerReadsBehind final : Rules {
  bool follower_may_read(bool is_confirmed, bool) const override { return is_confirmed; }
};

// ---- copies

struct MajorityIsHalf final : Rules {
  int acks_needed(QuorumRule, int followers, int) const override {
    return std::max(0, (followers + 1) / 2 - 1);
  }
};
struct MajorityOfConnected final : Rules {
  int acks_needed(QuorumRule, int, int connected) const override { return (connected + 1) / 2; }
};
struct FollowerAcksUnsynced final : Rules {
  Lsn may_ack(Lsn verified, Lsn, Lsn) const override { return verified; }
};
struct FollowerSkipsPrev final : Rules {
  bool prev_matches(bool there, bool) const override { return there; }
};
struct CutsToItsMarkAtStart final : Rules {
  bool keeps_beyond_mark_at_start() const override { return false; }
};
struct CutsToItsMarkAtMismatch final : Rules {
  Lsn keeps_at_mismatch(Lsn, Lsn high_water_mark) const override { return high_water_mark; }
};
struct CutsToItsMarkAtStepDown final : Rules {
  bool keeps_beyond_mark_at_step_down() const override { return false; }
};
struct CutsAtRepeatedRecord final : Rules {
  bool cuts_at_repeated() const override { return true; }
};
struct ResumesBeyondItsLog final : Rules {
  Lsn resumes_after_full_disk(Lsn asked, Lsn) const override { return asked; }
};

// ---- forwarded requests

struct TakesLateAnswerForNext final : Rules {
  bool answers_ticket(std::uint64_t, std::uint64_t) const override { return true; }
};
struct AnswersAnEarlierLife final : Rules {
  bool answers_after_reconnect() const override { return true; }
};

// ---- sessions

struct RepeatsTakeEffect final : Rules {
  OnceVerdict judge_once(const OnceCase&) const override { return OnceVerdict::applies; }
};
struct BeginsDroppedSessions final : Rules {
  OnceVerdict judge_once(const OnceCase& write) const override {
    return write.is_known ? Rules::judge_once(write) : OnceVerdict::applies;
  }
};
struct JudgesAtAppend final : Rules {
  bool judges_at_apply() const override { return false; }
};
struct LeaderAloneKeepsSessions final : Rules {
  bool followers_keep_sessions() const override { return false; }
};
struct AnswersUncommittedRepeat final : Rules {
  bool answers_uncommitted_repeat() const override { return true; }
};

struct LeavesThemWaiting final : Rules {
  bool answers_at_step_down() const override { return false; }
};

const Mistake kLogMistakes[] = {
    {"votes_twice", "judge_vote", "votes for two candidates in one generation", "etcd #10000",
     wrong<RefusesNotFor<VoteRefusal::voted>>(), kElected},
    {"votes_for_older_log", "judge_vote", "votes for a candidate with an older log than its own",
     "valkey #3887", wrong<RefusesNotFor<VoteRefusal::older_log>>(), kElected},
    {"votes_while_restoring", "judge_vote",
     "votes although its log has lost records that it had acknowledged",
     "Protocol-Aware Recovery, FAST '18; KAFKA-12181",
     wrong<RefusesNotFor<VoteRefusal::restoring>>(), kElected},
    {"compares_lsn_only", "judge_vote", "takes the longer log for the newer one",
     "MongoDB's first election protocol", wrong<ComparesLsnOnly>(), kElected},
    {"compares_generation_only", "judge_vote",
     "compares only the last generation of two logs, not their length", "the family of liferaft #8",
     wrong<ComparesGenerationOnly>(), kElected},
    {"refuses_only_if_both_are_older", "judge_vote",
     "refuses a log only if both its generation and its LSN are lower", "liferaft #8",
     wrong<RefusesOnlyIfBothAreOlder>(), kElected},
    {"compares_lsn_first", "judge_vote", "compares logs by LSN first, then by generation",
     "the family of async-raft a48a3282", wrong<ComparesLsnFirst>(), kElected},
    {"votes_before_durable", "waits_for_durable_vote", "sends a vote before it is durable",
     "Raft, figure 2; cornerstone #65", wrong<VotesBeforeDurable>(), kElected},
    {"elected_by_half", "votes_needed", "needs only N / 2 votes", "akka-data-replication #44",
     wrong<ElectedByHalf>(), kElected},
    {"elected_by_rounded_half", "votes_needed", "needs only (N + 1) / 2 votes", "Xline #635",
     wrong<ElectedByRoundedHalf>(), kElected},
    {"elected_by_own_vote", "votes_needed", "leads as soon as it has voted for itself",
     "Redis Sentinel without a quorum", wrong<ElectedByOwnVote>(), kElected},
    {"counts_vote_twice", "counts_repeated_vote", "counts a vote again when its voter repeats it",
     "xraft #27", wrong<CountsVoteTwice>(), kElected},
    {"leads_a_minority", "must_hear", "keeps leading as long as any follower answers",
     "the family of jgroups-raft #17", wrong<LeadsAMinority>(), kElected},
    {"believes_older_generation", "refuses_older_generation",
     "accepts messages of older generations", "KIP-320, KAFKA-6880",
     wrong<BelievesOlderGeneration>(), kElected},
    {"stands_unasked", "asks_before_standing",
     "starts a new generation whenever it hears no leader, without asking for support first",
     "etcd at Cloudflare, November 2020", wrong<StandsUnasked>(), kElected},
    {"leads_alone", "steps_down_without_majority",
     "keeps leading when no majority answers any more", "openraft #2080", wrong<LeadsAlone>(),
     kElected},
    {"leaves_them_waiting", "answers_at_step_down",
     "steps down without answering the clients that wait", "Tarantool #11709, libraft #5",
     wrong<LeavesThemWaiting>(), kElected},
    {"adopts_nothing", "adopts_best_log",
     "leads with its own log, without copying a more up-to-date one of its majority",
     "BookKeeper #2614", wrong<AdoptsNothing>(), kElected},
    {"commits_older_by_count", "commits_by_count",
     "commits an earlier leader's record by counting copies", "LogCabin #44, Raft's figure 8",
     wrong<CommitsOlderByCount>(), kElected},
    {"counts_own_unsynced_copy", "counts_itself", "counts its own copy before it is durable",
     "d-engine #329, etcd #14370", wrong<CountsOwnUnsyncedCopy>(), kElected},
    {"believes_whole_mark", "follower_mark",
     "follows the high-water mark beyond the part of its log that the leader has verified",
     "Copycat #265, ScyllaDB #9965", wrong<BelievesWholeMark>(), kElected},
    {"follower_applies_at_once", "follower_applies",
     "applies records on followers as soon as they are durable, committed or not", "ZOOKEEPER-2845",
     wrong<FollowerAppliesAtOnce>(), kElected},
    {"follower_applies_unsynced", "follower_applies",
     "applies records on followers as soon as they are appended", "the family of ZOOKEEPER-4882",
     wrong<FollowerAppliesUnsynced>(), kElected},
    {"leader_applies_at_once", "leader_applies",
     "shows a write to readers before a majority has it", "MySQL #62174",
     wrong<AppliesBeforeQuorum>(), kElected},
    {"reads_unconfirmed", "confirms_reads", "answers reads without confirming that it still leads",
     "Raft thesis 6.4; redisraft #19", wrong<ReadsUnconfirmed>(), kElected},
    {"reads_confirmed_by_half", "confirmations_needed",
     "answers reads once N / 2 nodes have confirmed that it leads", "async-raft #143",
     wrong<ReadsConfirmedByHalf>(), kElected},
    {"counts_late_confirmation", "confirmed_round",
     "takes a late confirmation for the answer to its newest round", "antfly #599",
     wrong<CountsLateConfirmation>(), kElected},
    {"reads_on_a_lease", "read_lease",
     "answers reads unconfirmed for an election timeout after a confirmation", "Consul #54",
     wrong<ReadsOnALease>(), kElected},
    {"follower_reads_at_once", "follower_may_read",
     "answers reads on a follower without asking the leader", "moonlibs/config #18",
     wrong<FollowerReadsAtOnce>(), kElected},
    {"follower_reads_behind", "follower_may_read",
     "answers reads on a follower before it has applied what the leader confirmed", "etcd #3879",
     wrong<FollowerReadsBehind>(), kElected},
    {"serves_before_own_entry", "waits_for_quorum_at_start",
     "serves clients before an entry of its own generation is committed", "redisraft #18",
     wrong<ServesAtOnce>(), kElected},
    {"majority_is_half", "acks_needed", "commits with half of the nodes",
     "akka-data-replication #52", wrong<MajorityIsHalf>(), kElected},
    {"majority_of_connected", "acks_needed",
     "commits with a majority of the nodes that are connected at the moment", "KAFKA-15583",
     wrong<MajorityOfConnected>(), kElected},
    {"new_leader_counts_shipped", "counted",
     "counts a record as acknowledged as soon as it is shipped", "Copycat #29",
     wrong<CountsShippedAsHeld>(), kElected},
    {"follower_acks_unsynced", "may_ack", "acknowledges records before they are synced",
     "NATS #7564", wrong<FollowerAcksUnsynced>(), kElected},
    {"follower_acks_its_own_tail", "may_ack", "acknowledges its whole log, whoever wrote it",
     "RATIS-2605", wrong<AcksUnverified>(), kElected},
    {"follower_skips_prev", "prev_matches", "appends records without checking the one before them",
     "c5 #43, willemt #118", wrong<FollowerSkipsPrev>(), kElected},
    {"follower_keeps_its_own", "cuts_conflict",
     "keeps its own record where the leader has another one", "rafter #34",
     wrong<KeepsConflicting>(), kElected},
    {"follower_takes_damage_for_the_end", "restores_after_damage",
     "truncates its log at a damaged record and keeps voting", "BookKeeper #2908, NATS #7556",
     wrong<TakesDamageForTheEnd>(), kElected},
    {"cuts_to_its_mark_at_start", "keeps_beyond_mark_at_start",
     "truncates its log to its own high-water mark at each start", "KIP-101, first case",
     wrong<CutsToItsMarkAtStart>(), kElected},
    {"cuts_to_its_mark_at_mismatch", "keeps_at_mismatch",
     "truncates its log to its own high-water mark when it differs from the leader's",
     "nebula #2483", wrong<CutsToItsMarkAtMismatch>(), kElected},
    {"cuts_to_its_mark_at_step_down", "keeps_beyond_mark_at_step_down",
     "truncates its log to its own high-water mark when it stops leading", "nebula #1303",
     wrong<CutsToItsMarkAtStepDown>(), kElected},
    {"cuts_at_repeated_record", "cuts_at_repeated",
     "truncates its log at a record that arrives a second time", "nebula #5905",
     wrong<CutsAtRepeatedRecord>(), kElected},
    {"resumes_beyond_its_log", "resumes_after_full_disk",
     "resumes shipping at the end of a follower's log that is longer than its own",
     "the family of Copycat #176", wrong<ResumesBeyondItsLog>(), kElected},
    {"sync_covers_what_came_later", "durable_after_sync",
     "takes records for durable that were appended while the sync was running", "Redpanda #3114",
     wrong<SyncCoversLater>(), kElected},
    {"answers_timeout_with_ok", "answer_at_deadline", "answers OK at the deadline",
     "MongoDB 2.4's majority writes", wrong<OkAtDeadline>(), kElected},
    {"answers_before_majority", "may_answer", "answers OK without waiting for a majority",
     "Redis' asynchronous replication", wrong<OkBeforeQuorum>(), kElected},
    {"takes_late_answer_for_next", "answers_ticket",
     "gives the leader's answer to a request that has timed out to the next request", "jedis #230",
     wrong<TakesLateAnswerForNext>(), kElected},
    {"answers_an_earlier_life", "answers_after_reconnect",
     "answers a forwarded request to a node that has restarted and reuses its ticket",
     "ferrosa #263, TiKV #4764", wrong<AnswersAnEarlierLife>(), kElected},
    {"repeats_take_effect", "judge_once", "applies a retry as a new write", "sofa-jraft #1014",
     wrong<RepeatsTakeEffect>(), kElected},
    {"begins_dropped_sessions_anew", "judge_once",
     "starts a dropped session again as if it were new", "Raft thesis 6.3",
     wrong<BeginsDroppedSessions>(), kElected},
    {"judges_at_append", "judges_at_apply",
     "looks for retries when a write arrives, not when it is applied", "redisraft #659",
     wrong<JudgesAtAppend>(), kElected},
    {"leader_alone_keeps_sessions", "followers_keep_sessions",
     "keeps the table of sessions on the leader only", "Curvine #676",
     wrong<LeaderAloneKeepsSessions>(), kElected},
    {"answers_uncommitted_repeat", "answers_uncommitted_repeat",
     "answers a retry before the first write is committed", "the family of rabbitmq/ra #145",
     wrong<AnswersUncommittedRepeat>(), kElected},
};

}  // namespace

std::span<const Mistake> log_mistakes() { return kLogMistakes; }

}  // namespace quorate::sim
