#include "sim/store/check/probes.h"

#include "core/protocol/rules.h"
#include "sim/harness/world/per_node.h"

namespace quorate::sim {

using probe_table::kTable;

namespace {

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
    case AckRefusal::duplicate: return saw(sometimes("ack_duplicate_refused"));
    case AckRefusal::stale_generation: return saw(sometimes("ack_stale_generation_refused"));
    case AckRefusal::foreign: return saw(sometimes("ack_foreign_refused"));
    case AckRefusal::never_shipped: return saw(sometimes("ack_never_shipped_refused"));
  }
}

void Probes::refused(VoteRefusal why) {
  switch (why) {
    case VoteRefusal::older_log: return saw(sometimes("vote_refused_for_older_log"));
    case VoteRefusal::voted: return saw(sometimes("vote_refused_as_given"));
    case VoteRefusal::leader_lives: return saw(sometimes("vote_refused_while_leader_lives"));
    case VoteRefusal::restoring:
    case VoteRefusal::slow_sync: return;
  }
}

void Probes::decided(NodeId node, const Fact& fact) {
  const bool is_leader = node == NodeConfig::leader();
  switch (fact.kind) {
    case FactKind::vote_refused: return refused(static_cast<VoteRefusal>(fact.b));
    case FactKind::stepped_down:
      return saw(static_cast<StepDown>(fact.b) == StepDown::newer_generation
                     ? sometimes("leader_deposed")
                     : sometimes("leader_without_majority"));
    case FactKind::adopted: return saw(sometimes("log_adopted"));
    case FactKind::reads_confirmed: return saw(sometimes("read_confirmed"));
    case FactKind::stale_refused: return saw(sometimes("stale_peer_told"));
    case FactKind::forwarded: return saw(sometimes("request_forwarded"));
    case FactKind::had_no_effect:
      if (static_cast<OnceVerdict>(fact.a) == OnceVerdict::repeats)
        saw(sometimes("repeat_had_no_effect"));
      return;
    case FactKind::answered_again: return saw(sometimes("repeat_answered_from_table"));
    case FactKind::mismatch_heard: return saw(sometimes("conflict_found"));
    case FactKind::snapshot_resumed: return saw(sometimes("snapshot_resumed"));
    case FactKind::log_dropped: return saw(sometimes("log_dropped"));
    case FactKind::snapshot_put_off: return saw(sometimes("snapshot_put_off"));
    case FactKind::request_refused:
      if (static_cast<ReplyKind>(fact.a) == ReplyKind::deposed) saw(sometimes("write_deposed"));
      if (static_cast<ReplyKind>(fact.a) == ReplyKind::no_session)
        saw(sometimes("dropped_session_refused"));
      if (static_cast<ReplyKind>(fact.a) == ReplyKind::loading)
        saw(sometimes("request_refused_while_loading"));
      return;
    case FactKind::ack_refused: refused(static_cast<AckRefusal>(fact.a)); break;
    case FactKind::crc_failure_heard: damaged_at_ |= bit(fact.peer); break;
    case FactKind::reshipped:
      if ((damaged_at_ & bit(fact.peer)) != 0) saw(sometimes("reship_after_crc_failure"));
      damaged_at_ &= ~bit(fact.peer);
      break;
    case FactKind::frame_damaged:
      saw(is_leader ? sometimes("ack_damaged") : sometimes("frame_head_damaged"));
      break;
    case FactKind::shipped:
      if (fact.a > fact.lsn.value()) saw(sometimes("several_records_in_a_ship"));
      break;
    case FactKind::ship_repeated: saw(sometimes("ship_repeated")); break;
    case FactKind::log_cut:
      if (!is_leader && fact.a > fact.lsn.value()) saw(sometimes("follower_tail_cut"));
      break;
    case FactKind::state_rebuilt: saw(sometimes("state_rebuilt")); break;
    case FactKind::torn_tail_cut: saw(sometimes("torn_tail_recovered")); break;
    case FactKind::doubt_ended:
      if (static_cast<TailLoss>(fact.b) != TailLoss::certain) break;
      saw(sometimes("lost_tail_recovered"));
      saw(is_leader && profile_ != Profile::replicated_log ? sometimes("leader_restored")
                                                           : sometimes("follower_restored"));
      break;
    case FactKind::serving:
      if (!fact.lsn.is_none()) saw(sometimes("leader_restarted_and_served"));
      break;
    case FactKind::peer_silent: saw(sometimes("peer_silent")); break;
    case FactKind::disk_refused:
      saw(is_leader ? sometimes("leader_disk_full") : sometimes("follower_disk_full"));
      break;
    case FactKind::sync_failed: saw(sometimes("sync_failed")); break;
    case FactKind::answer_kept: saw(sometimes("answer_kept_for_an_earlier_one")); break;
    default: break;
  }
}

}  // namespace quorate::sim
