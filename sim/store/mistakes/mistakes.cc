#include "sim/store/mistakes/mistakes.h"

#include <algorithm>
#include <vector>

#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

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
const Mistake kMistakes[] = {
    // ---- the quorum
    {"quorum_is_half", "takes half of the followers for a quorum",
     "akka-data-replication #44, Xline #635",
     QUORATE_WRONG(acks_needed, (QuorumRule, int followers, int), followers / 2)},
    {"quorum_rounds_up_half", "takes half of the followers for a quorum, rounded up",
     "Foundry mesos/kafka cluster #2",
     QUORATE_WRONG(acks_needed, (QuorumRule, int followers, int), (followers + 1) / 2)},
    {"quorum_is_one", "needs only one ack", "Redis WAIT 1; the lesson",
     QUORATE_WRONG(acks_needed, (QuorumRule, int followers, int), followers > 0 ? 1 : 0)},
    {"quorum_is_all", "waits for every follower, so that one that is down stops all writes",
     "the lesson", QUORATE_WRONG(acks_needed, (QuorumRule, int followers, int), followers)},
    {"quorum_of_connected", "needs a majority of the followers that are connected at the moment",
     "KAFKA-15583 / KIP-966",
     QUORATE_WRONG(acks_needed, (QuorumRule rule, int, int connected),
                   quorate::acks_needed(rule, connected))},
    {"counts_shipped_as_held", "counts a record as acknowledged as soon as it is shipped",
     "Truxify #10682", wrong<CountsShippedAsHeld>("counted")},
    {"counts_what_hello_says",
     "counts the last LSN that a follower reports on connecting as an ack", "Ratis-2605",
     QUORATE_WRONG(counted, (const Progress& progress),
                   std::max(progress.match, progress.hello_last))},
    {"leader_copy_not_durable", "answers OK before its own copy is durable",
     "etcd #14370, d-engine #329",
     QUORATE_WRONG(limited_by_leader, (Lsn on_quorum, Lsn), on_quorum)},
    // ---- acks
    {"counts_crc_failure", "counts a reported CRC failure as an ack", "the lesson",
     wrong<CountsCrcFailure>("judge_ack")},
    {"counts_stale_generation", "counts acks of an earlier generation", "KIP-320 / KAFKA-6880",
     wrong<CountsStaleGeneration>("judge_ack")},
    {"counts_foreign_ack", "counts an ack whoever sent it", "MariaDB PR #4037",
     wrong<CountsForeignAck>("judge_ack")},
    {"counts_never_shipped", "counts acks for records that it has never shipped",
     "adsharma/raft #11", wrong<CountsNeverShipped>("judge_ack")},
    {"ignores_crc_failure", "does not ship a record again after a CRC failure",
     "the lesson; etcd #13951", plant<Bug::ignores_crc_failure>("reships_after_crc_failure")},
    // ---- the wait
    {"restarts_timeout", "restarts the timeout at each wake-up",
     "the lesson; capnproto #580, ClickHouse #109602",
     QUORATE_WRONG(wait_deadline, (Time began, Duration timeout, Time woken_last),
                   std::max(began, woken_last) + timeout)},
    {"waits_for_ever", "has no deadline", "Tarantool #11709",
     QUORATE_WRONG(wait_deadline, (Time, Duration, Time), Time::never())},
    {"times_out_late", "times out a microsecond late",
     "poll timeouts that are rounded down: poco #55",
     QUORATE_WRONG(wait_deadline, (Time began, Duration timeout, Time),
                   began + timeout + microseconds(1))},
    {"ok_at_deadline", "answers OK at the deadline",
     "MongoDB 2.4 majority writes; MySQL semi-sync (tarantool #2796)",
     wrong<OkAtDeadline>("answer_at_deadline")},
    {"failed_at_deadline", "answers at the deadline that nothing was written", "the lesson",
     QUORATE_WRONG(answer_at_deadline, (), ReplyKind::busy)},
    {"forgets_after_timeout", "removes a record from its log when the write times out",
     "the lesson", plant<Bug::forgets_after_timeout>("keeps_after_timeout")},
    {"ok_before_quorum", "answers OK without waiting for a quorum", "the lesson",
     wrong<OkBeforeQuorum>("may_answer")},
    {"applies_before_quorum", "shows a write to readers before it is on a quorum", "MySQL #62174",
     wrong<AppliesBeforeQuorum>("leader_applies")},
    // ---- the follower
    {"skips_crc", "accepts records without checking their CRC", "kuduraft #110",
     QUORATE_WRONG(checks_record, (), CrcCheck::no)},
    {"keeps_conflicting", "keeps its own record where the leader has another one", "rafter #34",
     plant<Bug::keeps_conflicting>("cuts_conflict")},
    {"keeps_older_tail", "keeps records that the leader has lost in a crash",
     "KIP-101, Redis #2694", plant<Bug::keeps_older_tail>("cuts_older_tail")},
    {"keeps_state_after_cut", "truncates its log without rebuilding its state", "ZOOKEEPER-2845",
     plant<Bug::keeps_state_after_cut>("rebuilds_after_cut")},
    {"acks_before_sync", "acknowledges records before they are synced",
     "NATS #7564, ZOOKEEPER-4646",
     QUORATE_WRONG(may_ack, (Lsn verified, Lsn, Lsn appended), std::min(verified, appended))},
    {"acks_unverified", "acknowledges its whole log, whoever wrote it", "Ratis-2605, c5 #263",
     wrong<AcksUnverified>("may_ack")},
    {"applies_repeated", "applies a record again when it arrives again", "sofa-jraft #1014",
     plant<Bug::applies_repeated>("applies_repeated")},
    // ---- catching up, start, recovery
    {"forgets_missed_records",
     "ships only new records to a follower that was away, which accepts the gap",
     "the lesson; ZOOKEEPER-4925", wrong<ForgetsMissedRecords>("ship_after, prev_matches")},
    {"resumes_where_it_stopped",
     "continues after the last record that it sent, whatever the follower has",
     "andrewjstone/rafter #34 and its family",
     wrong<ResumesWhereItStopped>("ship_after, prev_matches")},
    {"resumes_by_lsn_only",
     "continues at the follower's last LSN without comparing the records before it", "Redis #2694",
     wrong<ResumesByLsnOnly>("ship_after, prev_matches")},
    {"keeps_generation", "restarts in its old generation", "etcd #10000",
     plant<Bug::keeps_generation>("takes_new_generation")},
    {"speaks_before_generation_is_durable", "ships in a new generation before that is durable",
     "valkey #3887",
     plant<Bug::speaks_before_generation_is_durable>("waits_for_durable_generation")},
    {"serves_at_once", "serves clients after a restart before its log is on a quorum again",
     "redisraft #18", plant<Bug::serves_at_once>("waits_for_quorum_at_start")},
    {"writes_while_overtaking",
     "goes beyond a follower's generation, and writes before a quorum knows of that",
     "quorate at commit 0acfa81", plant<Bug::writes_while_overtaking>("waits_for_acceptance"),
     Profile::ack_quorum, "write_while_the_leader_overtakes"},
    {"serves_without_noop",
     "recovers an unconfirmed write, and shows it before a newer record has secured it",
     "quorate at commit 8467fa1", plant<Bug::serves_without_noop>("secures_recovered_log"),
     Profile::ack_quorum, "recovered_write_stays_once_read"},
    {"mark_lags_behind", "records only the previous sync in its file `durable`",
     "quorate at commit 6817531", plant<Bug::mark_lags_behind>("records_each_sync")},
    {"trusts_promised_generation",
     "takes the generation in its file `durable` for that of its corrupted log", "no public report",
     plant<Bug::trusts_promised_generation>("compares_last_records")},
    {"leader_awaits_a_quorum", "begins a cluster as soon as a quorum of empty followers is there",
     "quorate at commit 6817531", QUORATE_WRONG(awaited_in_doubt, (int, int acks), acks)},
    {"takes_damage_for_the_end",
     "truncates its log at a corrupted record and continues as if nothing were lost",
     "FAST '18, NATS #7556, pebble #453",
     plant<Bug::takes_damage_for_the_end>("restores_after_damage")},
    {"takes_lost_tail_for_torn",
     "truncates a corrupted last record, although it is known to be synced",
     "quorate at commit e54e667", wrong<IgnoresLoss<TailLoss::certain>>("assumed_loss")},
    {"leads_without_asking",
     "trusts its log although `durable` is gone, and has its followers cut theirs",
     "quorate at commit e54e667",
     wrong<IgnoresLoss<TailLoss::unknown, Logs::with_records>>("assumed_loss, asks_followers")},
    {"empty_leader_serves", "takes its empty folder for a new cluster", "quorate at commit e54e667",
     wrong<IgnoresLoss<TailLoss::unknown, Logs::empty>>("assumed_loss")},
    {"ready_while_empty", "shows loading:0 with a new disk, before it has its records back",
     "quorate at commit 927650c", plant<Bug::ready_while_empty>("loads_until_caught_up")},
    {"fragment_passes_for_whole", "vouches for the part of its leader's log that it has copied",
     "quorate at commit 927650c", plant<Bug::fragment_passes_for_whole>("knows_its_fragment")},
    {"copies_before_its_mark", "copies records before its file `durable` says that it lacks some",
     "no public report", plant<Bug::copies_before_its_mark>("marks_before_it_copies")},
    {"forgets_its_fragment", "no longer knows after a restart that it was catching up",
     "no public report",
     QUORATE_WRONG(assumed_loss, (const Loss& found, Lsn), (Loss{found.records, found.promises}))},
    {"takes_unreadable_for_empty", "starts with an empty log when it can't read its own",
     "the family of BookKeeper #2908",
     plant<Bug::takes_unreadable_for_empty>("stops_after_failed_read")},
    {"ignores_failed_write", "continues after an append has failed, and leaves a hole in its log",
     "canonical/raft PR #466", plant<Bug::ignores_failed_write>("stops_after_failed_write")},
    {"announces_refused_record", "tells a follower of a record that its own disk has refused",
     "quorate at commit 0acfa81", plant<Bug::announces_refused_record>("corrects_ships")},
    {"removes_only_copy",
     "removes what it has saved of a corrupted log before a leader replaces it", "no public report",
     plant<Bug::removes_only_copy>("replaces_lost_records")},
    {"keeps_torn_tail", "appends records after a torn tail", "amelie #17",
     plant<Bug::keeps_torn_tail>("cuts_torn_tail")},
    {"takes_lost_page_for_damage",
     "waits to be given back unsynced pages that a power cut kept from the disk",
     "quorate at commit 9fb4745", plant<Bug::takes_lost_page_for_damage>("expects_lost_pages")},
    {"trusts_page_cache", "takes all that it reads at a start for durable",
     "surrealkv #191, commonware #3940", plant<Bug::trusts_page_cache>("syncs_at_start")},
    {"keeps_acks_of_lost_records",
     "still counts a follower's acks for records that its disk has lost",
     "oxia #924, etcd-io/raft #197", QUORATE_WRONG(match_after_hello, (Lsn match, Lsn), match)},
    // ---- the disk and the stream
    {"sync_covers_later", "takes records for durable that were appended while the sync was running",
     "Redpanda #3114", wrong<SyncCoversLater>("durable_after_sync")},
    {"retries_failed_sync", "repeats a failed sync and trusts the second one",
     "PostgreSQL fsyncgate", plant<Bug::retries_failed_sync>("stops_after_failed_sync")},
    {"reads_on_after_damaged_head", "looks for the next frame inside a corrupted one",
     "auto-mobile #4194, opensomeip #251",
     plant<Bug::reads_on_after_damaged_head>("closes_on_damaged_head")},
    {"drops_unsent_bytes", "drops the bytes that a short write did not send", "OpenVPN #1094",
     plant<Bug::drops_unsent_bytes>("keeps_unsent_bytes")},
    // ---- several requests on one connection
    {"answers_when_ready", "sends each answer as soon as it is ready, out of order",
     "redis-node #8, envoy PR #1351",
     plant<Bug::answers_when_ready>("answers_in_order, reads_wait_for_writes")},
    {"reads_ahead_of_writes", "answers a read before the earlier writes on its connection are done",
     "memcached PR #1011, StackExchange.Redis #1440",
     plant<Bug::reads_ahead_of_writes>("reads_wait_for_writes")},
    {"waits_from_its_turn", "starts a request's timeout only when the one before is answered",
     "XcodeMCPKit #202, envoy PR #1773", QUORATE_WRONG(counts_as_waited, (Duration), Duration())},
    {"times_out_those_behind",
     "times out all later requests of a connection together with the first",
     "StackExchange.Redis #1418", plant<Bug::times_out_those_behind>("times_out_alone")},
    {"drops_requests_behind", "drops all but the first of several requests that arrive together",
     "cpp-httplib #1271, libwebsockets #638",
     plant<Bug::drops_requests_behind>("keeps_requests_behind")},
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
