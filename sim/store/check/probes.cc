#include "sim/store/check/probes.h"

#include "core/protocol/rules.h"
#include "sim/world/per_node.h"

namespace quorate::sim {

namespace {

// Of which profiles is a probe?
constexpr unsigned kAcks = 1u << static_cast<unsigned>(Profile::ack_quorum);
constexpr unsigned kLog = 1u << static_cast<unsigned>(Profile::replicated_log);
constexpr unsigned kBoth = kAcks | kLog;

struct Entry {
  std::string_view name;
  unsigned profiles;
  std::string_view about;
};

// In the order of the enumerators. The schema of scenarios and sim/docs/probes.md are generated
// from it (probe_pages_test).
// clang-format off
constexpr Entry kTable[] = {
    {"sometimes_write_ok", kBoth,
     "A write was answered OK."},
    {"sometimes_write_timed_out", kAcks,
     "A write was answered TIMEOUT: nobody knows whether it took effect."},
    {"sometimes_write_ok_after_timeout", kAcks,
     "A write was answered OK after another one had timed out."},
    {"sometimes_request_refused_while_loading", kBoth,
     "A node refused a request because it had not recovered yet."},
    {"sometimes_read_answered", kBoth,
     "A read was answered with what it found."},
    {"sometimes_reship_after_crc_failure", kBoth,
     "A record arrived damaged and was sent again."},
    {"sometimes_frame_head_damaged", kAcks,
     "A follower closed a connection because the head of a frame was damaged."},
    {"sometimes_ack_damaged", kAcks,
     "The leader closed a connection because an ack arrived damaged."},
    {"sometimes_ack_duplicate_refused", kAcks,
     "The leader ignored an ack that it had counted before."},
    {"sometimes_ack_stale_generation_refused", kAcks,
     "The leader ignored an ack from an earlier generation."},
    {"sometimes_ack_foreign_refused", kAcks,
     "The leader ignored an ack that names another node than the one that sent it."},
    {"sometimes_ack_never_shipped_refused", kAcks,
     "The leader ignored an ack for a record that it had never sent."},
    {"sometimes_quorum_with_follower_down", kAcks,
     "A record reached its quorum while a follower was down."},
    {"sometimes_several_records_in_a_ship", kBoth,
     "Several records were sent in one frame."},
    {"sometimes_ship_repeated", kBoth,
     "A follower received a record that it had already."},
    {"sometimes_follower_tail_cut", kAcks,
     "A follower truncated entries that the leader did not have."},
    {"sometimes_state_rebuilt", kBoth,
     "A node rebuilt its state from its log."},
    {"sometimes_torn_tail_recovered", kBoth,
     "A node found a torn record at the end of its log when it started."},
    {"sometimes_follower_restored", kBoth,
     "A node got back the records that its damaged log had lost."},
    {"sometimes_leader_restored", kAcks,
     "The leader got back from followers what its damaged log had lost."},
    {"sometimes_leader_restarted_and_served", kAcks,
     "The leader restarted with records in its log and served again."},
    {"sometimes_peer_silent", kBoth,
     "A node closed a connection that had been silent for too long."},
    {"sometimes_follower_disk_full", kAcks,
     "The disk of a follower was full."},
    {"sometimes_leader_disk_full", kAcks,
     "The disk of the leader was full."},
    {"sometimes_sync_failed", kBoth,
     "A sync failed, and the node stopped."},
    {"sometimes_unsynced_bytes_survived", kBoth,
     "A crash left bytes on a disk that had not been synced."},
    {"sometimes_node_paused_over_deadline", kAcks,
     "A request passed its deadline while the leader was paused."},
    {"sometimes_ack_at_the_deadline", kAcks,
     "A write was answered OK in the very microsecond of its deadline."},
    {"sometimes_request_lost", kBoth,
     "A client never learned what became of a request: its connection broke."},
    {"sometimes_timeout_while_others_wait", kAcks,
     "A write timed out while later requests waited on its connection."},
    {"sometimes_write_ok_right_behind_a_timeout", kAcks,
     "On one connection, the write after one that timed out was answered OK."},
    {"sometimes_read_waited_for_its_turn", kAcks,
     "A read waited for earlier requests on its connection."},
    {"sometimes_answer_kept_for_an_earlier_one", kAcks,
     "An answer was ready and waited for an earlier one on its connection."},
    {"sometimes_several_requests_lost", kAcks,
     "A connection broke while several requests were waiting on it."},

    {"sometimes_several_elections", kLog,
     "There was more than one election."},
    {"sometimes_two_leaders_at_once", kLog,
     "A new leader was elected while the old one still believed that it led."},
    {"sometimes_entry_overwritten", kLog,
     "A node truncated entries that its leader did not have."},
    {"sometimes_vote_refused_for_older_log", kLog,
     "A node refused its vote because the log of the candidate was older than its own."},
    {"sometimes_vote_refused_as_given", kLog,
     "A node refused its vote because another candidate had it."},
    {"sometimes_vote_refused_while_leader_lives", kLog,
     "A node refused its vote because it had heard from a leader lately."},
    {"sometimes_vote_given_again", kLog,
     "A node was asked again by the candidate that has its vote, and repeated it."},
    {"sometimes_leader_without_majority", kLog,
     "A leader stepped down because it no longer heard from a majority."},
    {"sometimes_leader_deposed", kLog,
     "A leader stepped down because it heard of a newer generation."},
    {"sometimes_log_adopted", kLog,
     "A new leader took over the log of another node (election rule `adopt`)."},
    {"sometimes_adopted_log_committed", kLog,
     "A log that was taken over reached a majority."},
    {"sometimes_write_deposed", kLog,
     "A write was answered by a leader that had just been deposed: its outcome is unknown."},
    {"sometimes_read_confirmed", kLog,
     "A leader confirmed that it still led before it answered a read."},
    {"sometimes_stale_peer_told", kLog,
     "A node refused a message from an earlier generation."},
    {"sometimes_conflict_found", kLog,
     "A follower reported that its log does not match, and the leader stepped back."},
    {"sometimes_request_forwarded", kLog,
     "A follower passed a request on to the leader."},
    {"sometimes_repeat_had_no_effect", kLog,
     "A repeated write reached the log twice and took effect once."},
    {"sometimes_repeat_answered_from_table", kLog,
     "A repeated write was answered as the first time, without a new entry."},
    {"sometimes_dropped_session_refused", kLog,
     "A client came back after its session had been dropped, and was refused."},
    {"sometimes_snapshot_taken", kLog,
     "A node took a snapshot."},
    {"sometimes_snapshot_installed", kLog,
     "A node installed the snapshot of another one."},
    {"sometimes_snapshot_resumed", kLog,
     "A snapshot was sent on from where its transfer had been interrupted."},
    {"sometimes_log_dropped", kLog,
     "A node deleted the part of its log that a snapshot covers."},
    {"sometimes_snapshot_put_off", kLog,
     "A node postponed a snapshot because its disk had no room for it."},
};
// clang-format on
static_assert(std::size(kTable) == kProbes);

constexpr auto kNames = [] {
  std::array<std::string_view, kProbes> names;
  for (std::size_t i = 0; i < kProbes; ++i) names[i] = kTable[i].name;
  return names;
}();

}  // namespace

bool is_of(ProbeId probe, Profile profile) {
  const unsigned profiles = kTable[static_cast<std::size_t>(probe)].profiles;
  return ((profiles >> static_cast<unsigned>(profile)) & 1u) != 0;
}

std::string_view probe_name(ProbeId probe) { return kNames[static_cast<std::size_t>(probe)]; }

std::string_view probe_about(ProbeId probe) {
  return kTable[static_cast<std::size_t>(probe)].about;
}

std::span<const std::string_view> probe_names() { return kNames; }

void Probes::saw(ProbeId probe) {
  if (!profile_ || is_of(probe, *profile_)) ++counts_[static_cast<std::size_t>(probe)];
}

void Probes::refused(AckRefusal why) {
  switch (why) {
    case AckRefusal::duplicate: return saw(ProbeId::ack_duplicate_refused);
    case AckRefusal::stale_generation: return saw(ProbeId::ack_stale_generation_refused);
    case AckRefusal::foreign: return saw(ProbeId::ack_foreign_refused);
    case AckRefusal::never_shipped: return saw(ProbeId::ack_never_shipped_refused);
  }
}

void Probes::decided(NodeId node, const Fact& fact) {
  const bool is_leader = node == NodeConfig::leader();
  switch (fact.kind) {
    case FactKind::vote_refused:
      switch (static_cast<VoteRefusal>(fact.b)) {
        case VoteRefusal::older_log: return saw(ProbeId::vote_refused_for_older_log);
        case VoteRefusal::voted: return saw(ProbeId::vote_refused_as_given);
        case VoteRefusal::leader_lives: return saw(ProbeId::vote_refused_while_leader_lives);
        case VoteRefusal::restoring: return;
      }
      return;
    case FactKind::stepped_down:
      return saw(static_cast<StepDown>(fact.b) == StepDown::newer_generation
                     ? ProbeId::leader_deposed
                     : ProbeId::leader_without_majority);
    case FactKind::adopted: return saw(ProbeId::log_adopted);
    case FactKind::reads_confirmed: return saw(ProbeId::read_confirmed);
    case FactKind::stale_refused: return saw(ProbeId::stale_peer_told);
    case FactKind::forwarded: return saw(ProbeId::request_forwarded);
    case FactKind::had_no_effect:
      if (static_cast<OnceVerdict>(fact.a) == OnceVerdict::repeats)
        saw(ProbeId::repeat_had_no_effect);
      return;
    case FactKind::answered_again: return saw(ProbeId::repeat_answered_from_table);
    case FactKind::mismatch_heard: return saw(ProbeId::conflict_found);
    case FactKind::snapshot_resumed: return saw(ProbeId::snapshot_resumed);
    case FactKind::log_dropped: return saw(ProbeId::log_dropped);
    case FactKind::snapshot_put_off: return saw(ProbeId::snapshot_put_off);
    case FactKind::request_refused:
      if (static_cast<ReplyKind>(fact.a) == ReplyKind::deposed) saw(ProbeId::write_deposed);
      if (static_cast<ReplyKind>(fact.a) == ReplyKind::no_session)
        saw(ProbeId::dropped_session_refused);
      if (static_cast<ReplyKind>(fact.a) == ReplyKind::loading)
        saw(ProbeId::request_refused_while_loading);
      return;
    case FactKind::ack_refused: refused(static_cast<AckRefusal>(fact.a)); break;
    case FactKind::crc_failure_heard: damaged_at_ |= bit(fact.peer); break;
    case FactKind::reshipped:
      if ((damaged_at_ & bit(fact.peer)) != 0) saw(ProbeId::reship_after_crc_failure);
      damaged_at_ &= ~bit(fact.peer);
      break;
    case FactKind::frame_damaged:
      saw(is_leader ? ProbeId::ack_damaged : ProbeId::frame_head_damaged);
      break;
    case FactKind::shipped:
      if (fact.a > fact.lsn.value()) saw(ProbeId::several_records_in_a_ship);
      break;
    case FactKind::ship_repeated: saw(ProbeId::ship_repeated); break;
    case FactKind::log_cut:
      if (!is_leader && fact.a > fact.lsn.value()) saw(ProbeId::follower_tail_cut);
      break;
    case FactKind::state_rebuilt: saw(ProbeId::state_rebuilt); break;
    case FactKind::torn_tail_cut: saw(ProbeId::torn_tail_recovered); break;
    case FactKind::restored:
      if (is_leader) saw(ProbeId::leader_restored);
      break;
    case FactKind::serving:
      if (!fact.lsn.is_none()) saw(ProbeId::leader_restarted_and_served);
      break;
    case FactKind::peer_silent: saw(ProbeId::peer_silent); break;
    case FactKind::disk_refused:
      saw(is_leader ? ProbeId::leader_disk_full : ProbeId::follower_disk_full);
      break;
    case FactKind::sync_failed: saw(ProbeId::sync_failed); break;
    case FactKind::answer_kept: saw(ProbeId::answer_kept); break;
    default: break;
  }
}

}  // namespace quorate::sim
