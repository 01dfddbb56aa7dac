#include "sim/run/trace.h"

#include "sim/world/node_names.h"

namespace quorate::sim {

std::string ms_text(std::int64_t time_us) {
  const std::string us = std::to_string(time_us % 1000);
  return std::to_string(time_us / 1000) + "." + std::string(3 - us.size(), '0') + us + " ms";
}

std::string name_of(Party party, const Scenario& scenario) {
  if (is_client(party)) return "client-" + std::to_string(party - kFirstClient + 1);
  return with_names(topology_of(scenario).name_of(NodeId(party)), scenario.cluster.names);
}

std::string trace_line(const RunEvent& event, const Scenario& scenario) {
  const std::string clock = ms_text(event.at.us());
  const std::size_t pad = clock.size() < 14 ? 14 - clock.size() : 0;
  const std::string who = event.type == RunEvent::Type::fault ? "FAULT"
                          : event.type == RunEvent::Type::violation
                              ? "BROKEN"
                              : name_of(event.party, scenario);
  return std::string(pad, ' ') + clock + "  " + who + ": " + event.text;
}

}  // namespace quorate::sim
