#include "sim/store/mistakes/mistakes.h"

#include <algorithm>
#include <vector>

#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

// ---- the quorum

struct QuorumIsHalf final : Rules {
  int acks_needed(QuorumRule, int followers, int) const override { return followers / 2; }
};
struct QuorumRoundsUpHalf final : Rules {
  int acks_needed(QuorumRule, int followers, int) const override { return (followers + 1) / 2; }
};
struct QuorumIsOne final : Rules {
  int acks_needed(QuorumRule, int followers, int) const override { return followers > 0 ? 1 : 0; }
};
struct QuorumIsAll final : Rules {
  int acks_needed(QuorumRule, int followers, int) const override { return followers; }
};
struct QuorumOfConnected final : Rules {
  int acks_needed(QuorumRule rule, int, int connected) const override {
    return quorate::acks_needed(rule, connected);
  }
};
struct CountsWhatHelloSays final : Rules {
  Lsn counted(const Progress& progress) const override {
    return std::max(progress.match, progress.hello_last);
  }
};
struct LeaderCopyNotDurable final : Rules {
  Lsn limited_by_leader(Lsn on_quorum, Lsn) const override { return on_quorum; }
};

// ---- acks

// The sound verdict, but for one thing.
struct CountsCrcFailure final : Rules {
  AckVerdict judge_ack(const AckCase& arrived) const override {
    const AckVerdict verdict = Rules::judge_ack(arrived);
    return verdict == AckVerdict::crc_failure ? AckVerdict::counts : verdict;
  }
};
struct CountsStaleGeneration final : Rules {
  AckVerdict judge_ack(const AckCase& arrived) const override {
    AckCase believed = arrived;
    believed.our_generation = arrived.generation;
    return Rules::judge_ack(believed);
  }
};
struct CountsForeignAck final : Rules {
  AckVerdict judge_ack(const AckCase& arrived) const override {
    AckCase believed = arrived;
    believed.from = arrived.connection;
    return Rules::judge_ack(believed);
  }
};
struct CountsNeverShipped final : Rules {
  AckVerdict judge_ack(const AckCase& arrived) const override {
    const AckVerdict verdict = Rules::judge_ack(arrived);
    return verdict == AckVerdict::never_shipped ? AckVerdict::counts : verdict;
  }
};
struct IgnoresCrcFailure final : Rules {
  bool reships_after_crc_failure() const override { return false; }
};

// ---- the wait

struct RestartsTimeout final : Rules {
  Time wait_deadline(Time began, Duration timeout, Time woken_last) const override {
    return std::max(began, woken_last) + timeout;
  }
};
struct WaitsForEver final : Rules {
  Time wait_deadline(Time, Duration, Time) const override { return Time::never(); }
};
struct TimesOutLate final : Rules {
  Time wait_deadline(Time began, Duration timeout, Time) const override {
    return began + timeout + microseconds(1);
  }
};
struct FailedAtDeadline final : Rules {
  ReplyKind answer_at_deadline() const override { return ReplyKind::busy; }
};
struct ForgetsAfterTimeout final : Rules {
  bool keeps_after_timeout() const override { return false; }
};

// ---- the follower

struct SkipsCrc final : Rules {
  CrcCheck checks_record() const override { return CrcCheck::no; }
};
struct KeepsOlderTail final : Rules {
  bool cuts_older_tail() const override { return false; }
};
struct KeepsStateAfterCut final : Rules {
  bool rebuilds_after_cut() const override { return false; }
};
struct AcksBeforeSync final : Rules {
  Lsn may_ack(Lsn verified, Lsn, Lsn appended) const override {
    return std::min(verified, appended);
  }
};
struct AppliesRepeated final : Rules {
  bool applies_repeated() const override { return true; }
};

// ---- catching up, start, recovery

struct ForgetsMissedRecords final : Rules {
  Lsn ship_after(Lsn, const Progress&, Lsn our_last) const override { return our_last; }
  bool prev_matches(bool, bool) const override { return true; }
};
struct ResumesWhereItStopped final : Rules {
  Lsn ship_after(Lsn agreed, const Progress& progress, Lsn our_last) const override {
    return std::min(std::max(agreed, progress.next.prev()), our_last);
  }
  bool prev_matches(bool, bool) const override { return true; }
};
struct ResumesByLsnOnly final : Rules {
  Lsn ship_after(Lsn, const Progress& progress, Lsn our_last) const override {
    return std::min(progress.hello_last, our_last);
  }
  bool prev_matches(bool there, bool) const override { return there; }
};
struct KeepsGeneration final : Rules {
  bool takes_new_generation() const override { return false; }
};
struct SpeaksBeforeGenerationIsDurable final : Rules {
  bool waits_for_durable_generation() const override { return false; }
};
struct TakesLostPageForDamage final : Rules {
  bool expects_lost_pages() const override { return false; }
};
struct TakesUnreadableForEmpty final : Rules {
  bool stops_after_failed_read() const override { return false; }
};
struct IgnoresFailedWrite final : Rules {
  bool stops_after_failed_write() const override { return false; }
};
struct KeepsTornTail final : Rules {
  bool cuts_torn_tail() const override { return false; }
};
struct TrustsPageCache final : Rules {
  bool syncs_at_start() const override { return false; }
};
struct KeepsAcksOfLostRecords final : Rules {
  Lsn match_after_hello(Lsn match, Lsn) const override { return match; }
};

// ---- the disk and the stream

struct RetriesFailedSync final : Rules {
  bool stops_after_failed_sync() const override { return false; }
};
struct ReadsOnAfterDamagedHead final : Rules {
  bool closes_on_damaged_head() const override { return false; }
};
struct DropsUnsentBytes final : Rules {
  bool keeps_unsent_bytes() const override { return false; }
};

// ---- several requests on one connection

struct AnswersWhenReady final : Rules {
  bool answers_in_order() const override { return false; }
  bool reads_wait_for_writes() const override { return false; }
};
struct ReadsAheadOfWrites final : Rules {
  bool reads_wait_for_writes() const override { return false; }
};
struct WaitsFromItsTurn final : Rules {
  Duration counts_as_waited(Duration) const override { return Duration(); }
};
struct TimesOutThoseBehind final : Rules {
  bool times_out_alone() const override { return false; }
};
struct DropsRequestsBehind final : Rules {
  bool keeps_requests_behind() const override { return false; }
};

const Mistake kMistakes[] = {
    {"quorum_is_half", "acks_needed", "takes half of the followers for a quorum",
     "akka-data-replication #44, Xline #635", wrong<QuorumIsHalf>()},
    {"quorum_rounds_up_half", "acks_needed", "takes half of the followers for a quorum, rounded up",
     "Foundry mesos/kafka cluster #2", wrong<QuorumRoundsUpHalf>()},
    {"quorum_is_one", "acks_needed", "needs only one ack", "Redis WAIT 1; the lesson",
     wrong<QuorumIsOne>()},
    {"quorum_is_all", "acks_needed",
     "waits for every follower, so that one that is down stops all writes", "the lesson",
     wrong<QuorumIsAll>()},
    {"quorum_of_connected", "acks_needed",
     "needs a majority of the followers that are connected at the moment", "KAFKA-15583 / KIP-966",
     wrong<QuorumOfConnected>()},
    {"counts_shipped_as_held", "counted",
     "counts a record as acknowledged as soon as it is shipped", "Truxify #10682",
     wrong<CountsShippedAsHeld>()},
    {"counts_what_hello_says", "counted",
     "counts the last LSN that a follower reports on connecting as an ack", "Ratis-2605",
     wrong<CountsWhatHelloSays>()},
    {"leader_copy_not_durable", "limited_by_leader", "answers OK before its own copy is durable",
     "etcd #14370, d-engine #329", wrong<LeaderCopyNotDurable>()},
    {"counts_crc_failure", "judge_ack", "counts a reported CRC failure as an ack", "the lesson",
     wrong<CountsCrcFailure>()},
    {"counts_stale_generation", "judge_ack", "counts acks of an earlier generation",
     "KIP-320 / KAFKA-6880", wrong<CountsStaleGeneration>()},
    {"counts_foreign_ack", "judge_ack", "counts an ack whoever sent it", "MariaDB PR #4037",
     wrong<CountsForeignAck>()},
    {"counts_never_shipped", "judge_ack", "counts acks for records that it has never shipped",
     "adsharma/raft #11", wrong<CountsNeverShipped>()},
    {"ignores_crc_failure", "reships_after_crc_failure",
     "does not ship a record again after a CRC failure", "the lesson; etcd #13951",
     wrong<IgnoresCrcFailure>()},
    {"restarts_timeout", "wait_deadline", "restarts the timeout at each wake-up",
     "capnproto #580, ClickHouse #109602", wrong<RestartsTimeout>()},
    {"waits_for_ever", "wait_deadline", "has no deadline", "Tarantool #11709",
     wrong<WaitsForEver>()},
    {"times_out_late", "wait_deadline", "times out a microsecond late",
     "poll timeouts that are rounded down: poco #55", wrong<TimesOutLate>()},
    {"ok_at_deadline", "answer_at_deadline", "answers OK at the deadline",
     "MongoDB 2.4 majority writes; MySQL semi-sync (tarantool #2796)", wrong<OkAtDeadline>()},
    {"failed_at_deadline", "answer_at_deadline", "answers at the deadline that nothing was written",
     "the lesson", wrong<FailedAtDeadline>()},
    {"forgets_after_timeout", "keeps_after_timeout",
     "removes a record from its log when the write times out", "the lesson",
     wrong<ForgetsAfterTimeout>()},
    {"ok_before_quorum", "may_answer", "answers OK without waiting for a quorum", "the lesson",
     wrong<OkBeforeQuorum>()},
    {"applies_before_quorum", "leader_applies", "shows a write to readers before it is on a quorum",
     "MySQL #62174", wrong<AppliesBeforeQuorum>()},
    {"skips_crc", "checks_record", "accepts records without checking their CRC", "kuduraft #110",
     wrong<SkipsCrc>()},
    {"keeps_conflicting", "cuts_conflict", "keeps its own record where the leader has another one",
     "rafter #34", wrong<KeepsConflicting>()},
    {"keeps_older_tail", "cuts_older_tail", "keeps records that the leader has lost in a crash",
     "KIP-101, Redis #2694", wrong<KeepsOlderTail>()},
    {"keeps_state_after_cut", "rebuilds_after_cut",
     "truncates its log without rebuilding its state", "ZOOKEEPER-2845",
     wrong<KeepsStateAfterCut>()},
    {"acks_before_sync", "may_ack", "acknowledges records before they are synced",
     "NATS #7564, ZOOKEEPER-4646", wrong<AcksBeforeSync>()},
    {"acks_unverified", "may_ack", "acknowledges its whole log, whoever wrote it",
     "Ratis-2605, c5 #263", wrong<AcksUnverified>()},
    {"applies_repeated", "applies_repeated", "applies a record again when it arrives again",
     "sofa-jraft #1014", wrong<AppliesRepeated>()},
    {"forgets_missed_records", "ship_after, prev_matches",
     "ships only new records to a follower that was away, which accepts the gap",
     "the lesson; ZOOKEEPER-4925", wrong<ForgetsMissedRecords>()},
    {"resumes_where_it_stopped", "ship_after, prev_matches",
     "continues after the last record that it sent, whatever the follower has",
     "andrewjstone/rafter #34 and its family", wrong<ResumesWhereItStopped>()},
    {"resumes_by_lsn_only", "ship_after, prev_matches",
     "continues at the follower's last LSN without comparing the records before it", "Redis #2694",
     wrong<ResumesByLsnOnly>()},
    {"keeps_generation", "takes_new_generation", "restarts in its old generation", "etcd #10000",
     wrong<KeepsGeneration>()},
    {"speaks_before_generation_is_durable", "waits_for_durable_generation",
     "ships in a new generation before that is durable", "valkey #3887",
     wrong<SpeaksBeforeGenerationIsDurable>()},
    {"serves_at_once", "waits_for_quorum_at_start",
     "serves clients after a restart before its log is on a quorum again", "redisraft #18",
     wrong<ServesAtOnce>()},
    {"takes_damage_for_the_end", "restores_after_damage",
     "truncates its log at a damaged record and continues as if nothing were lost",
     "FAST '18, NATS #7556, pebble #453", wrong<TakesDamageForTheEnd>()},
    {"takes_unreadable_for_empty", "stops_after_failed_read",
     "starts with an empty log when it can't read its own", "the family of BookKeeper #2908",
     wrong<TakesUnreadableForEmpty>()},
    {"ignores_failed_write", "stops_after_failed_write",
     "continues after an append has failed, and leaves a hole in its log", "canonical/raft PR #466",
     wrong<IgnoresFailedWrite>()},
    {"keeps_torn_tail", "cuts_torn_tail", "appends records after a torn tail", "amelie #17",
     wrong<KeepsTornTail>()},
    {"takes_lost_page_for_damage", "expects_lost_pages",
     "waits to be given back unsynced pages that a power cut kept from the disk",
     "quorate at commit 9fb4745", wrong<TakesLostPageForDamage>()},
    {"trusts_page_cache", "syncs_at_start", "takes all that it reads at a start for durable",
     "surrealkv #191, commonware #3940", wrong<TrustsPageCache>()},
    {"keeps_acks_of_lost_records", "match_after_hello",
     "still counts a follower's acks for records that its disk has lost",
     "oxia #924, etcd-io/raft #197", wrong<KeepsAcksOfLostRecords>()},
    {"sync_covers_later", "durable_after_sync",
     "takes records for durable that were appended while the sync was running", "Redpanda #3114",
     wrong<SyncCoversLater>()},
    {"retries_failed_sync", "stops_after_failed_sync",
     "repeats a failed sync and trusts the second one", "PostgreSQL fsyncgate",
     wrong<RetriesFailedSync>()},
    {"reads_on_after_damaged_head", "closes_on_damaged_head",
     "looks for the next frame inside a damaged one", "auto-mobile #4194, opensomeip #251",
     wrong<ReadsOnAfterDamagedHead>()},
    {"drops_unsent_bytes", "keeps_unsent_bytes", "drops the bytes that a short write did not send",
     "OpenVPN #1094", wrong<DropsUnsentBytes>()},
    {"answers_when_ready", "answers_in_order, reads_wait_for_writes",
     "sends each answer as soon as it is ready, out of order", "redis-node #8, envoy PR #1351",
     wrong<AnswersWhenReady>()},
    {"reads_ahead_of_writes", "reads_wait_for_writes",
     "answers a read before the earlier writes on its connection are done",
     "memcached PR #1011, StackExchange.Redis #1440", wrong<ReadsAheadOfWrites>()},
    {"waits_from_its_turn", "counts_as_waited",
     "starts a request's timeout only when the one before is answered",
     "XcodeMCPKit #202, envoy PR #1773", wrong<WaitsFromItsTurn>()},
    {"times_out_those_behind", "times_out_alone",
     "times out all later requests of a connection together with the first",
     "StackExchange.Redis #1418", wrong<TimesOutThoseBehind>()},
    {"drops_requests_behind", "keeps_requests_behind",
     "drops all but the first of several requests that arrive together",
     "cpp-httplib #1271, libwebsockets #638", wrong<DropsRequestsBehind>()},
};

}  // namespace

std::span<const Mistake> mistakes() {
  static const std::vector<Mistake> all = [] {
    std::vector<Mistake> found(std::begin(kMistakes), std::end(kMistakes));
    for (const auto more :
         {log_mistakes(), snapshot_mistakes(), workload_mistakes(), liveness_mistakes()})
      found.insert(found.end(), more.begin(), more.end());
    return found;
  }();
  return all;
}

const Mistake* find_mistake(std::string_view name) {
  const auto at = std::find_if(mistakes().begin(), mistakes().end(),
                               [name](const Mistake& mistake) { return mistake.name == name; });
  return at == mistakes().end() ? nullptr : &*at;
}

}  // namespace quorate::sim
