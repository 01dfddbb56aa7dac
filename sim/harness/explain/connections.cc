#include "sim/harness/explain/connections.h"

#include <algorithm>
#include <vector>

#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

std::string dials_text(std::uint64_t dials) {
  if (dials == 0) return "; no dial follows";
  return "; " + reports::counted(dials, "dial") + (dials == 1 ? " follows" : " follow");
}

}  // namespace

Connections::End* Connections::find(Party node, Party peer) {
  const auto found = ends_.find({node, peer});
  return found == ends_.end() ? nullptr : &found->second;
}

bool Connections::are_up(const Ends& ends) const {
  return !down_.contains(ends.first) && !down_.contains(ends.second);
}

void Connections::add(const RunEvent& event) {
  using enum RunEvent::Type;
  using Change = RunEvent::LinkChange;
  if (event.type == up) down_.erase(event.party);
  if (event.type == down) down_.insert(event.party);
  if (event.link_change == Change::connected) ends_[{event.party, event.link_peer}] = {};
  // The first event gives the reason. A dial that times out is reported as a close, too.
  if (event.link_change == Change::closed)
    if (End& end = ends_[{event.party, event.link_peer}]; !end.closed) end.closed = event;
  const Party peer = event.link_change == Change::none ? event.peer : event.link_peer;
  End* const own = find(event.party, peer);
  for (End* const end : {own, find(peer, event.party)}) {
    if (end == nullptr) continue;
    if (event.link_change == Change::dialed && end->closed) ++end->dials;
    if (event.type == send && !event.is_routine) end->unanswered.reset();
  }
  if (event.type != receive || own == nullptr || own->closed) return;
  own->heard = event;
  if (!event.is_routine) own->unanswered = event;
}

EventRows Connections::closed(NodeSet among) const {
  std::vector<const End*> lost;
  for (const auto& [ends, end] : ends_) {
    if (!end.closed || !are_up(ends)) continue;
    if (!contains(among, NodeId(ends.first)) || !contains(among, NodeId(ends.second))) continue;
    // If both have noticed, only the first one to do so is shown.
    const auto other = ends_.find({ends.second, ends.first});
    if (other == ends_.end() || !other->second.closed ||
        other->second.closed->number > end.closed->number)
      lost.push_back(&end);
  }
  std::ranges::sort(lost, std::greater(), [](const End* end) { return end->closed->number; });
  EventRows rows;
  for (const End* const end : lost) {
    rows.push_back({*end->closed, dials_text(end->dials)});
    if (end->heard) rows.push_back({*end->heard});
  }
  return rows;
}

EventRows Connections::last_messages() const {
  EventRows rows;
  for (const auto& [ends, end] : ends_)
    if (end.unanswered && !end.closed && are_up(ends))
      rows.push_back({*end.unanswered, " (then only heartbeats)"});
  std::ranges::sort(rows, std::greater(), [](const EventRow& row) { return row.event.number; });
  return rows;
}

}  // namespace quorate::sim
