#include "sim/store/real/node_log.h"

#include <algorithm>
#include <utility>

namespace quorate::cli {

namespace {

constexpr Duration kLasts = milliseconds(2000);
constexpr int kTooOften = 3;

bool is_silent(const Fact& fact) { return fact.kind == FactKind::peer_silent; }

}  // namespace

bool is_change_of_state(FactKind kind) {
  switch (kind) {
    case FactKind::started:
    case FactKind::torn_tail_cut:
    case FactKind::damage_found:
    case FactKind::covered_break:
    case FactKind::generation_entered:
    case FactKind::serving:
    case FactKind::peer_connected:
    case FactKind::peer_gone:
    case FactKind::peer_silent:
    case FactKind::foreign_cluster:
    case FactKind::misplaced:
    case FactKind::place_taken:
    case FactKind::other_addresses:
    case FactKind::commit_disputed:
    case FactKind::identity_settled:
    case FactKind::unknown_format:
    case FactKind::log_cut:
    case FactKind::state_rebuilt:
    case FactKind::sync_failed:
    case FactKind::doubt_begun:
    case FactKind::doubt_lasts:
    case FactKind::doubt_ended:
    case FactKind::fell_behind:
    case FactKind::elected:
    case FactKind::adopted:
    case FactKind::leader_found:
    case FactKind::snapshot_taken:
    case FactKind::snapshot_installed:
    case FactKind::stepped_down: return true;
    default: return false;
  }
}

bool NodeLog::is_said(const Fact& fact) {
  if (fact.kind == FactKind::unknown_format) return !newer_peers_.insert(fact.peer).second;
  if (fact.kind == FactKind::commit_disputed) return !disputing_peers_.insert(fact.peer).second;
  if (fact.kind == FactKind::peer_connected) turned_away_.erase(fact.peer);
  if (fact.kind != FactKind::foreign_cluster && fact.kind != FactKind::misplaced &&
      fact.kind != FactKind::place_taken && fact.kind != FactKind::other_addresses)
    return false;
  const std::pair why(fact.kind, fact.a);
  const auto [known, is_new] = turned_away_.emplace(fact.peer, why);
  return !is_new && std::exchange(known->second, why) == why;
}

std::string NodeLog::sentence_on(Link& link, const Fact& fact, Time now) {
  if (now < holds_until_) {
    if (is_silent(fact)) return "";
    link = {now, fact.kind == FactKind::peer_connected, false, 0, fact};
    return "";
  }
  const bool was_missed = std::exchange(link.is_missed, !link.is_up && is_silent(fact));
  if (link.is_missed)
    return was_missed ? ""
                      : node_name(fact.peer, profile_) +
                            " does not answer at its address: keeps trying to connect";
  const bool was_over = link.is_up && fact.kind == FactKind::peer_gone;
  if (fact.kind == FactKind::peer_connected) link.since = now;
  if (!is_silent(fact)) link.is_up = fact.kind == FactKind::peer_connected;
  if (was_over) link.brief = now - link.since < kLasts ? link.brief + 1 : 0;
  if (link.brief < kTooOften) return narrate(fact, profile_);
  is_unsteady_ = true;
  if (link.brief > kTooOften || !was_over) return "";
  const std::string connection = "the connection to " + node_name(fact.peer, profile_);
  if (!refused_.is_none())
    return connection + " keeps closing: the disk has no room to record the new generation";
  return connection +
         " keeps closing: check that no two processes have the same --id, and that all members "
         "have the same heartbeat_ms and peer_silence_ms. Further reconnections are not logged";
}

void NodeLog::note_wait(const Fact& fact, Time now) {
  const bool is_fixed_leader = profile_ == Profile::ack_quorum && self_ == NodeConfig::leader();
  if (fact.kind == FactKind::stood || (fact.kind == FactKind::started && is_fixed_leader))
    waiting_since_ = std::min(waiting_since_, now);
  if (fact.kind != FactKind::serving && fact.kind != FactKind::leader_found) return;
  waiting_since_ = Time::never();
  awaited_.clear();
}

// Speaks again only when other members are absent.
std::string NodeLog::waiting_sentence() {
  std::string absent;
  for (std::uint32_t n = 1; n <= members_; ++n)
    if (const auto link = links_.find(NodeId(n));
        NodeId(n) != self_ && (link == links_.end() || !link->second.is_up))
      absent += (absent.empty() ? "" : ", ") + node_name(NodeId(n), profile_);
  if (absent.empty() || std::exchange(awaited_, absent) == absent) return "";
  return profile_ == Profile::ack_quorum ? "does not serve yet, and has no connection to " + absent
                                         : "has no leader, and no connection to " + absent;
}

bool NodeLog::needs_time(const Fact& fact) const {
  if (fact.kind == FactKind::appended) return timed_.is_none();
  return fact.kind == FactKind::synced || fact.kind == FactKind::stood ||
         is_change_of_state(fact.kind);
}

std::string NodeLog::sentence_on_sync(const Fact& synced, Time now) {
  constexpr Duration kFastFor = milliseconds(10'000);
  if (timed_.is_none() || synced.lsn < timed_) return "";
  timed_ = Lsn();
  const std::int64_t took_ms = (now - timed_since_).us() / 1000;
  const std::int64_t timeout_ms = write_timeout_.us() / 1000;
  // A write may first have to wait for the sync that is under way.
  if (2 * took_ms > timeout_ms) {
    if (std::exchange(slow_at_, now)) return "";
    return "the disk took " + std::to_string(took_ms) +
           " ms to store a record, so writes may time out: check the disk, or raise "
           "write_timeout_ms from " +
           std::to_string(timeout_ms) + " to " + std::to_string((3 * took_ms / 100 + 1) * 100);
  }
  if (!slow_at_ || now < *slow_at_ + kFastFor) return "";
  slow_at_.reset();
  return "the disk is fast enough for write_timeout_ms again";
}

std::string NodeLog::lasting(Time now) {
  if (alone_since_ < now && now - alone_since_ >= kLasts) {
    alone_since_ = Time::never();
    return "no other member is connected yet: are they up, and are their addresses right?";
  }
  if (waiting_since_ < now && now - waiting_since_ >= kLasts) {
    waiting_since_ = now;
    if (std::string sentence = waiting_sentence(); !sentence.empty()) return sentence;
  }
  if (now >= holds_until_)
    for (auto& [peer, link] : links_)
      if (const auto held = std::exchange(link.held, std::nullopt)) return narrate(*held, profile_);
  if (!is_unsteady_) return "";
  is_unsteady_ = false;
  for (auto& [peer, link] : links_) {
    if (link.brief < kTooOften) continue;
    is_unsteady_ = true;
    if (!link.is_up || now - link.since < kLasts) continue;
    link.brief = 0;
    return "the connection to " + node_name(peer, profile_) + " is stable again";
  }
  return "";
}

std::string NodeLog::stood_still(Duration span, bool was_busy, Time now) {
  holds_until_ = now + kLasts;
  timed_ = Lsn();
  const std::string ms = std::to_string(span.us() / 1000) + " ms";
  if (was_busy) return "was unresponsive for " + ms + " because of a burst of work";
  return "did not run for " + ms +
         ": was its process stopped, or the machine asleep or overloaded?";
}

std::string NodeLog::sentence(const Fact& fact, Time now) {
  if (shows_ == Shows::every_fact) return narrate(fact, profile_);
  if (!fact.peer.is_none()) alone_since_ = Time::never();
  if (fact.kind == FactKind::started && members_ > 1) alone_since_ = now;
  note_wait(fact, now);
  if (fact.kind == FactKind::log_cut || fact.kind == FactKind::disk_refused) timed_ = Lsn();
  if (is_said(fact)) return "";
  if (fact.kind == FactKind::peer_connected || fact.kind == FactKind::peer_gone || is_silent(fact))
    return sentence_on(links_[fact.peer], fact, now);
  if (fact.kind == FactKind::leader_found && links_[fact.peer].brief >= kTooOften &&
      !refused_.is_none())
    return "";
  if (is_change_of_state(fact.kind)) return narrate(fact, profile_);
  switch (fact.kind) {
    case FactKind::disk_refused:
      return std::exchange(refused_, fact.lsn).is_none() ? narrate(fact, profile_) : "";
    case FactKind::appended:
      if (!timed_.is_none()) return "";
      timed_ = fact.lsn;
      timed_since_ = now;
      return "";
    case FactKind::synced:
      if (refused_.is_none() || fact.lsn < refused_) return sentence_on_sync(fact, now);
      refused_ = timed_ = Lsn();
      return "the disk has room again";
    case FactKind::no_space_heard:
      return full_peers_.insert(fact.peer).second ? narrate(fact, profile_) : "";
    case FactKind::ack_counted:
      if (full_peers_.erase(fact.peer) == 0) return "";
      return "the disk of " + node_name(fact.peer, profile_) + " has room again";
    case FactKind::frame_damaged: return fact.peer.is_none() ? "" : narrate(fact, profile_);
    default: return "";
  }
}

}  // namespace quorate::cli
