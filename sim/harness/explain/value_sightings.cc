#include "sim/harness/explain/value_sightings.h"

#include <algorithm>

#include "sim/harness/run/trace.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kVisibleBytes = 120;  // a row has room for this much of an event's words

}  // namespace

std::optional<std::string> ValueSightings::add(const RunEvent& event) {
  using enum RunEvent::Type;
  if (sought_.text().empty()) return {};
  if (event.type == request && !event.value.empty()) last_written_ = event.value;
  is_written_ = is_written_ || is_written_by(event);
  if (event.type == send) return add_send(event);
  if (event.type == receive || event.type == loss) {
    const auto message = under_way_.extract(event.cause);
    if (message && event.type == receive && event.is_of_node())
      (message.mapped() ? have_received_ : may_have_received_) |= bit(NodeId(event.party));
  }
  if (event.type != note && event.type != delivery) return {};
  const std::optional<std::size_t> at = sought_.find_in(event.text);
  if (!at) return {};
  return *at < kVisibleBytes ? event.text : sought_.excerpt(event.text, *at);
}

// A socket may take a message in two parts, so the search includes the tail of the send before.
// That tail is too short to contain the text itself.
std::optional<std::string> ValueSightings::add_send(const RunEvent& send) {
  std::string& tail = tails_[{send.party, send.peer}];
  const std::string bytes = tail + send.bytes;
  tail = bytes.substr(bytes.size() - std::min(bytes.size(), sought_.text().size() - 1));
  const std::optional<std::size_t> at = sought_.find_in(bytes);
  if (send.is_of_node() && !is_client(send.peer) && !last_written_.empty())
    peers_show_values_ = peers_show_values_ || bytes.contains(last_written_);
  if (at || bytes.contains(sought_.text())) under_way_[send.number] = at.has_value();
  if (!at) return {};
  if (sought_.find_in(send.words().substr(0, kVisibleBytes))) return send.words();
  return "sends to " + name_of(send.peer, scenario_) + ": " + sought_.excerpt(bytes, *at);
}

bool ValueSightings::is_written_by(const RunEvent& request) const {
  return !request.value.empty() && request.value == sought_.text();
}

std::string ValueSightings::at_node(NodeId node, const FailureDetails& disks) const {
  const std::string& value = sought_.text();
  if (!is_written_) return {};
  const std::string name = value.substr(0, value.find(".."));  // without its padding
  if (contains(disks.have_value, node)) return "has " + name + " on disk";
  if (contains(disks.had_value, node)) return "had " + name + " on disk";
  if (peers_show_values_ && contains(have_received_, node)) return "received " + name;
  // It may have come or been stored in an encoding.
  if (peers_show_values_ && !contains(may_have_received_, node))
    return name + " not seen in its traffic";
  return disks.had_value == 0 ? "" : name + " not seen on its disk";
}

}  // namespace quorate::sim
