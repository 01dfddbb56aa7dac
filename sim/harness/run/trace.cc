#include "sim/harness/run/trace.h"

#include <algorithm>

#include "sim/harness/world/node_names.h"

namespace quorate::sim {

namespace {

std::string_view kind_of(RunEvent::Type type) {
  using enum RunEvent::Type;
  switch (type) {
    case fault:
    case violation: return "faults";
    case up:
    case down:
    case lead: return "roles";
    case state: return "states";
    case note: return "notes";
    case request:
    case answer: return "requests";
    case store:
    case sync: return "disks";
    case delivery: return "deliveries";
    case send:
    case receive:
    case loss: break;
  }
  return "messages";
}

}  // namespace

std::string ms_text(std::int64_t time_us) {
  const std::string us = std::to_string(time_us % 1000);
  return std::to_string(time_us / 1000) + "." + std::string(3 - us.size(), '0') + us + " ms";
}

std::string name_of(Party party, const Scenario& scenario) {
  if (is_client(party)) return "client-" + std::to_string(party - kFirstClient + 1);
  return with_names(topology_of(scenario).name_of(NodeId(party)), scenario.cluster.names);
}

std::string event_words(const RunEvent& event, const Scenario& scenario) {
  const std::string who = event.type == RunEvent::Type::fault ? "FAULT"
                          : event.type == RunEvent::Type::violation
                              ? "BROKEN"
                              : name_of(event.party, scenario);
  return who + ": " + event.words();
}

std::string time_column(const RunEvent& event) {
  const std::string clock = event.before_start > Duration() ? '-' + ms_text(event.before_start.us())
                                                            : ms_text(event.at.us());
  const std::size_t pad = clock.size() < 14 ? 14 - clock.size() : 0;
  return std::string(pad, ' ') + clock + "  ";
}

std::string trace_line(const RunEvent& event, const Scenario& scenario) {
  return time_column(event) + event_words(event, scenario);
}

std::vector<std::string> TraceFilter::known_kinds() {
  return {"faults",     "roles",    "states", "notes", "requests",
          "deliveries", "messages", "disks",  "usual", "all"};
}

bool TraceFilter::lets_through(const RunEvent& event) const {
  if (event.party != 0 && !parties.empty() && !std::ranges::contains(parties, event.party))
    return false;
  const auto has = [this](std::string_view kind) { return std::ranges::contains(kinds, kind); };
  return has("all") || has(kind_of(event.type)) || (event.is_intervention() && has("faults")) ||
         (!event.text.empty() && (kinds.empty() || has("usual")));
}

}  // namespace quorate::sim
