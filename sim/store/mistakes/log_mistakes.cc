// The mistakes that need a leader that is elected: profile replicated_log.
#include <algorithm>
#include <tuple>

#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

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

const Mistake kLogMistakes[] = {
    // ---- votes and leaders
    {"votes_twice", "votes for two candidates in one generation", "etcd #10000",
     wrong<RefusesNotFor<VoteRefusal::voted>>("judge_vote"), kElected},
    {"votes_for_older_log", "votes for a candidate with an older log than its own", "valkey #3887",
     wrong<RefusesNotFor<VoteRefusal::older_log>>("judge_vote"), kElected},
    {"votes_while_restoring", "votes although its log has lost records that it had acknowledged",
     "Protocol-Aware Recovery, FAST '18; KAFKA-12181",
     wrong<RefusesNotFor<VoteRefusal::restoring>>("judge_vote"), kElected},
    {"compares_lsn_only", "takes the longer log for the newer one",
     "MongoDB's first election protocol", wrong<ComparesLsnOnly>("judge_vote"), kElected},
    {"compares_generation_only", "compares only the last generation of two logs, not their length",
     "the family of liferaft #8", wrong<ComparesGenerationOnly>("judge_vote"), kElected},
    {"refuses_only_if_both_are_older",
     "refuses a log only if both its generation and its LSN are lower", "liferaft #8",
     wrong<RefusesOnlyIfBothAreOlder>("judge_vote"), kElected},
    {"compares_lsn_first", "compares logs by LSN first, then by generation",
     "the family of async-raft a48a3282", wrong<ComparesLsnFirst>("judge_vote"), kElected},
    {"votes_before_durable", "sends a vote before it is durable", "Raft, figure 2; cornerstone #65",
     plant<Bug::votes_before_durable>("waits_for_durable_vote"), kElected},
    {"elected_by_half", "needs only N / 2 votes", "akka-data-replication #44",
     QUORATE_WRONG(votes_needed, (int members), std::max(1, members / 2)), kElected},
    {"elected_by_rounded_half", "needs only (N + 1) / 2 votes", "Xline #635",
     QUORATE_WRONG(votes_needed, (int members), (members + 1) / 2), kElected},
    {"elected_by_own_vote", "leads as soon as it has voted for itself",
     "Redis Sentinel without a quorum", QUORATE_WRONG(votes_needed, (int), 1), kElected},
    {"counts_vote_twice", "counts a vote again when its voter repeats it", "xraft #27",
     plant<Bug::counts_vote_twice>("counts_repeated_vote"), kElected},
    {"leads_a_minority", "keeps leading as long as any follower answers",
     "the family of jgroups-raft #17",
     QUORATE_WRONG(must_hear, (int members), std::min(members, 2)), kElected},
    {"believes_older_generation", "accepts messages of older generations", "KIP-320, KAFKA-6880",
     plant<Bug::believes_older_generation>("refuses_older_generation"), kElected},
    {"stands_unasked",
     "starts a new generation whenever it hears no leader, without asking for support first",
     "etcd at Cloudflare, November 2020", plant<Bug::stands_unasked>("asks_before_standing"),
     kElected},
    {"leads_alone", "keeps leading when no majority answers any more", "openraft #2080",
     plant<Bug::leads_alone>("steps_down_without_majority"), kElected},
    {"leaves_them_waiting", "steps down without answering the clients that wait",
     "Tarantool #11709, libraft #5", plant<Bug::leaves_them_waiting>("answers_at_step_down"),
     kElected},
    {"adopts_nothing",
     "leads with its own log, without copying a more up-to-date one of its majority",
     "BookKeeper #2614", plant<Bug::adopts_nothing>("adopts_best_log"), kElected},
    // ---- the high-water mark
    {"commits_older_by_count", "commits an earlier leader's record by counting copies",
     "LogCabin #44, Raft's figure 8",
     QUORATE_WRONG(commits_by_count, (Generation, Generation), true), kElected},
    {"counts_own_unsynced_copy", "counts its own copy before it is durable",
     "d-engine #329, etcd #14370", QUORATE_WRONG(counts_itself, (Lsn, Lsn last), last), kElected},
    {"believes_whole_mark",
     "follows the high-water mark beyond the part of its log that the leader has verified",
     "Copycat #265, ScyllaDB #9965",
     QUORATE_WRONG(follower_mark, (Lsn said, Lsn, Lsn last), std::min(said, last)), kElected},
    {"follower_applies_at_once",
     "applies records on followers as soon as they are durable, committed or not", "ZOOKEEPER-2845",
     QUORATE_WRONG(follower_applies, (Lsn, Lsn durable, Lsn), durable), kElected},
    {"follower_applies_unsynced", "applies records on followers as soon as they are appended",
     "the family of ZOOKEEPER-4882", QUORATE_WRONG(follower_applies, (Lsn, Lsn, Lsn last), last),
     kElected},
    {"leader_applies_at_once", "shows a write to readers before a majority has it", "MySQL #62174",
     wrong<AppliesBeforeQuorum>("leader_applies"), kElected},
    {"reads_unconfirmed", "answers reads without confirming that it still leads",
     "Raft thesis 6.4; redisraft #19", plant<Bug::reads_unconfirmed>("confirms_reads"), kElected},
    {"reads_confirmed_by_half", "answers reads once N / 2 nodes have confirmed that it leads",
     "async-raft #143", QUORATE_WRONG(confirmations_needed, (int members), members / 2), kElected},
    {"counts_late_confirmation", "takes a late confirmation for the answer to its newest round",
     "antfly #599", QUORATE_WRONG(confirmed_round, (std::uint64_t, std::uint64_t newest), newest),
     kElected},
    {"reads_on_a_lease", "answers reads unconfirmed for an election timeout after a confirmation",
     "Consul #54", QUORATE_WRONG(read_lease, (Duration election_timeout), election_timeout),
     kElected},
    {"follower_reads_at_once", "answers reads on a follower without asking the leader",
     "moonlibs/config #18", QUORATE_WRONG(follower_may_read, (bool, bool), true), kElected},
    {"follower_reads_behind",
     "answers reads on a follower before it has applied what the leader confirmed", "etcd #3879",
     QUORATE_WRONG(follower_may_read, (bool is_confirmed, bool), is_confirmed), kElected},
    {"serves_before_own_entry", "serves clients before an entry of its own generation is committed",
     "redisraft #18", plant<Bug::serves_at_once>("waits_for_quorum_at_start"), kElected},
    // ---- copies
    {"majority_is_half", "commits with half of the nodes", "akka-data-replication #52",
     QUORATE_WRONG(acks_needed, (QuorumRule, int followers, int),
                   std::max(0, (followers + 1) / 2 - 1)),
     kElected},
    {"majority_of_connected",
     "commits with a majority of the nodes that are connected at the moment", "KAFKA-15583",
     QUORATE_WRONG(acks_needed, (QuorumRule, int, int connected), (connected + 1) / 2), kElected},
    {"new_leader_counts_shipped", "counts a record as acknowledged as soon as it is shipped",
     "Copycat #29", wrong<CountsShippedAsHeld>("counted"), kElected},
    {"follower_acks_unsynced", "acknowledges records before they are synced", "NATS #7564",
     QUORATE_WRONG(may_ack, (Lsn verified, Lsn, Lsn), verified), kElected},
    {"follower_acks_its_own_tail", "acknowledges its whole log, whoever wrote it", "RATIS-2605",
     wrong<AcksUnverified>("may_ack"), kElected},
    {"follower_skips_prev", "appends records without checking the one before them",
     "c5 #43, willemt #118", QUORATE_WRONG(prev_matches, (bool there, bool), there), kElected},
    {"follower_keeps_its_own", "keeps its own record where the leader has another one",
     "rafter #34", plant<Bug::keeps_conflicting>("cuts_conflict"), kElected},
    {"votes_with_lost_tail",
     "truncates a corrupted last record that is known to be synced, and votes",
     "quorate at commit e54e667", wrong<IgnoresLoss<TailLoss::certain>>("assumed_loss"), kElected},
    {"votes_without_doubt",
     "trusts its log although `durable` is gone, whichever nodes are missing",
     "quorate at commit e54e667",
     wrong<IgnoresLoss<TailLoss::unknown, Logs::with_records>>("assumed_loss"), kElected},
    {"empty_node_votes", "takes its empty folder for a first start, and votes for any log",
     "TigerBeetle #2767", wrong<IgnoresLoss<TailLoss::unknown, Logs::empty>>("assumed_loss"),
     kElected},
    {"first_start_times_out", "begins a new cluster without a member that does not answer in time",
     "quorate at commit 6817531", plant<Bug::first_start_times_out>("waits_for_all_members"),
     kElected},
    {"mark_omits_vote", "keeps its vote only in its log, where corruption can take it",
     "quorate at commit 6817531", plant<Bug::mark_omits_vote>("records_vote"), kElected},
    {"backs_leader_with_lost_tail",
     "acknowledges before it knows which generations it has forgotten",
     "the family of TigerBeetle #2767",
     plant<Bug::backs_leader_with_lost_tail>("waits_for_all_hellos"), kElected},
    {"forgets_refused_generation",
     "counts a hello as heard, although its full disk has refused that hello's generation",
     "quorate at commit 0acfa81", plant<Bug::forgets_refused_generation>("keeps_heard_generation"),
     kElected},
    {"counts_doubtful_vote",
     "wins by the vote of a node in doubt, although another node is missing",
     "the family of TigerBeetle #2767", QUORATE_WRONG(counts_conditional_votes, (int, int), true),
     kElected},
    {"follower_takes_damage_for_the_end",
     "truncates its log at a corrupted record and keeps voting", "BookKeeper #2908, NATS #7556",
     plant<Bug::takes_damage_for_the_end>("restores_after_damage"), kElected},
    {"cuts_to_its_mark_at_start", "truncates its log to its own high-water mark at each start",
     "KIP-101, first case", plant<Bug::cuts_to_its_mark_at_start>("keeps_beyond_mark_at_start"),
     kElected},
    {"cuts_to_its_mark_at_mismatch",
     "truncates its log to its own high-water mark when it differs from the leader's",
     "nebula #2483", plant<Bug::cuts_to_its_mark_at_mismatch>("keeps_at_mismatch"), kElected},
    {"cuts_to_its_mark_at_step_down",
     "truncates its log to its own high-water mark when it stops leading", "nebula #1303",
     plant<Bug::cuts_to_its_mark_at_step_down>("keeps_beyond_mark_at_step_down"), kElected},
    {"cuts_at_repeated_record", "truncates its log at a record that arrives a second time",
     "nebula #5905", plant<Bug::cuts_at_repeated_record>("cuts_at_repeated"), kElected},
    {"resumes_beyond_its_log",
     "resumes shipping at the end of a follower's log that is longer than its own",
     "the family of Copycat #176", QUORATE_WRONG(resumes_after_full_disk, (Lsn asked, Lsn), asked),
     kElected},
    {"sync_covers_what_came_later",
     "takes records for durable that were appended while the sync was running", "Redpanda #3114",
     wrong<SyncCoversLater>("durable_after_sync"), kElected},
    {"answers_timeout_with_ok", "answers OK at the deadline", "MongoDB 2.4's majority writes",
     wrong<OkAtDeadline>("answer_at_deadline"), kElected},
    {"answers_before_majority", "answers OK without waiting for a majority",
     "Redis' asynchronous replication", wrong<OkBeforeQuorum>("may_answer"), kElected},
    // ---- forwarded requests
    {"takes_late_answer_for_next",
     "gives the leader's answer to a request that has timed out to the next request", "jedis #230",
     QUORATE_WRONG(answers_ticket, (std::uint64_t, std::uint64_t), true), kElected},
    {"answers_an_earlier_life",
     "answers a forwarded request to a node that has restarted and reuses its ticket",
     "ferrosa #263, TiKV #4764", plant<Bug::answers_an_earlier_life>("answers_after_reconnect"),
     kElected},
    // ---- sessions
    {"repeats_take_effect", "applies a retry as a new write", "sofa-jraft #1014",
     QUORATE_WRONG(judge_once, (const OnceCase&), OnceVerdict::applies), kElected},
    {"begins_dropped_sessions_anew", "starts a dropped session again as if it were new",
     "Raft thesis 6.3",
     QUORATE_WRONG(judge_once, (const OnceCase& write),
                   write.is_known ? Rules::judge_once(write) : OnceVerdict::applies),
     kElected},
    {"judges_at_append", "looks for retries when a write arrives, not when it is applied",
     "redisraft #659", plant<Bug::judges_at_append>("judges_at_apply"), kElected},
    {"leader_alone_keeps_sessions", "keeps the table of sessions on the leader only",
     "Curvine #676", plant<Bug::leader_alone_keeps_sessions>("followers_keep_sessions"), kElected},
    {"answers_uncommitted_repeat", "answers a retry before the first write is committed",
     "the family of rabbitmq/ra #145",
     plant<Bug::answers_uncommitted_repeat>("answers_uncommitted_repeat"), kElected},
};

}  // namespace

std::span<const Mistake> log_mistakes() { return kLogMistakes; }

}  // namespace quorate::sim
