// The reader of stored histories, in JSON, EDN or Jepsen's text, plain or compressed with gzip.
//
// sim/docs/reference/histories.md describes the formats. A history is read whole or not at all:
// whatever is misspelt, missing or without a meaning is an error that names file, line and cause.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/harness/history/input.h"
#include "sim/harness/linear/history.h"
#include "sim/harness/workload/history.h"
#include "sim/support/json/scenario_error.h"

namespace quorate::cli {

inline constexpr std::size_t kMostOperations = 10'000'000;

// An operation's process, lines and times, as the file gives them.
struct ToldOperation {
  std::uint64_t process = 0;
  std::uint64_t begin_line = 0;
  std::uint64_t end_line = 0;  // 0: the operation never ends
  std::optional<std::int64_t> begin_time, end_time;
  std::uint32_t begin_event = 0, end_event = 0;  // indexes into History::events
};

struct HistoryFile {
  std::string name;
  sim::linear::History history;
  std::vector<ToldOperation> told;  // one for each of the history's operations
  // Keys and values as JSON text (3, "abc", null), indexed by their numbers in `history`.
  std::vector<std::string> keys;
  std::vector<std::string> values;
  std::vector<std::string> notes;  // tell the user what was skipped or assumed

  // For workloads other than "registers", `history` holds only the event order and each Fate.
  std::string_view workload = "registers";
  sim::workload::History requests;  // `began` and `ended` are indexes into History::events
};

// Returns the requests of operation `id` of a HistoryFile. There is exactly one, except in Jepsen's
// Kafka tests.
auto requests_of(auto& file, sim::linear::OpId id) {
  const auto place_of = &sim::workload::Operation::began;
  const std::uint64_t place = file.told[id].begin_event;
  return std::span(std::ranges::lower_bound(file.requests, place, {}, place_of),
                   std::ranges::upper_bound(file.requests, place, {}, place_of));
}

// Both functions throw ScenarioError, with file, line and cause in one line. `name` identifies the
// file in messages. `initial` is the value that every register begins with, as JSON text. The
// default is null, or "" in a history that follows Porcupine's model of a key-value store.
HistoryFile read_history(std::istream& in, const std::string& name,
                         const std::optional<std::string>& initial = {});
// "-" is standard input.
HistoryFile read_history_file(const std::string& path,
                              const std::optional<std::string>& initial = {});

}  // namespace quorate::cli
