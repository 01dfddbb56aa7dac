// The trace of a run: a line for each event, with its time and its node or client.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/run/run_event.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// Formats a time as "12.345 ms".
std::string ms_text(std::int64_t time_us);
// "client-1", "node-2", or the name that the scenario gives the node.
std::string name_of(Party party, const Scenario& scenario);
// Describes an event, as in "node-2: has voted".
std::string event_words(const RunEvent& event, const Scenario& scenario);
// Returns the event's time, padded as a column. It is negative for a line of the warm-up.
std::string time_column(const RunEvent& event);
// Returns time_column(), followed by event_words().
std::string trace_line(const RunEvent& event, const Scenario& scenario);

// An interval of a run, including both ends.
struct TimeWindow {
  Time from;
  Time to = Time::never();

  bool has(Time at) const { return at >= from && at <= to; }
};

// Which events a trace shows. By default those that have a text.
struct TraceFilter {
  // What `kinds` may hold: "faults", "disks", ..., "usual" and "all".
  static std::vector<std::string> known_kinds();

  std::vector<std::string> kinds = {};
  std::vector<Party> parties = {};  // empty: all; faults and violations ignore this filter
  bool has_numbers = false;         // each line begins with the number of its event

  bool lets_through(const RunEvent& event) const;
};

}  // namespace quorate::sim
