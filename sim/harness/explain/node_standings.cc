#include "sim/harness/explain/node_standings.h"

#include <algorithm>

#include "sim/harness/explain/story_row.h"
#include "sim/harness/run/trace.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

std::string last_line_of(Party node, const DistinctLines& printed) {
  constexpr std::size_t kLongestQuote = 150;
  for (const DistinctLines::Line* const line : printed.latest_first()) {
    const RunEvent& event = line->event;
    if (event.party != node || event.type != RunEvent::Type::note ||
        event.salience != RunEvent::Salience::usual)
      continue;
    const std::string words = with_short_words(event.is_logged ? event.detail : event.text);
    return '"' + reading::both_ends(words, kLongestQuote) + '"' + line->count_text();
  }
  return {};
}

}  // namespace

void NodeStandings::add(const RunEvent& event) {
  using enum RunEvent::Type;
  if (!event.is_of_node()) return;
  Standing& node = nodes_[event.party];
  if (event.type == up) node = {.is_up = true, .status = node.status};
  if (event.is_status) node.status = event.value;
  if (event.type == down) node.is_up = false;
  if (event.type == lead) node.lead = event.term == 0 ? "" : event.words();
  if (event.type != state) return;
  node.state = event.words();
  node.state_event = event.number;
}

std::uint64_t NodeStandings::oldest_state() const {
  std::uint64_t oldest = UINT64_MAX;
  for (const auto& [party, node] : nodes_)
    if (node.is_up && node.state_event != 0) oldest = std::min(oldest, node.state_event);
  return oldest;
}

std::vector<reports::ShortStory::Node> NodeStandings::lines(const Scenario& scenario,
                                                            const DistinctLines& printed,
                                                            const ValueSightings& value,
                                                            const FailureDetails& disks) const {
  std::vector<reports::ShortStory::Node> all;
  for (const auto& [party, node] : nodes_) {
    std::string state = !node.is_up ? "down" : node.lead.empty() ? "up" : node.lead;
    if (!node.state.empty()) state = (node.is_up ? "" : "down; it was: ") + node.state;
    all.push_back({name_of(party, scenario), with_short_words(state),
                   value.at_node(NodeId(party), disks),
                   node.state.empty() ? last_line_of(party, printed) : "", node.status});
  }
  return all;
}

std::vector<std::string> NodeStandings::sentences(
    const std::vector<reports::ShortStory::Node>& lines) const {
  std::vector<std::string> all;
  for (const auto& [party, node] : nodes_) {
    const reports::ShortStory::Node& line = lines[all.size()];
    std::string& text = all.emplace_back(line.name);
    text += !node.is_up          ? " (down)"
            : !node.lead.empty() ? " (leads)"
            : node.state.empty() ? " (up)"
                                 : "";
    if (!line.status.empty()) text += ", " + line.status;
    if (!line.value.empty()) text += ", " + line.value;
    if (!node.state.empty()) text += ": " + node.state;
    if (!line.last_line.empty()) text += ", last line: " + line.last_line;
  }
  return all;
}

}  // namespace quorate::sim
