// What does one event of a client's history look like in a file? The one writer of the lines that
// `quorate check` reads; sim/docs/reference/histories.md tells the format.
//
// Keys and values are bytes, and a line is UTF-8: what is not, and what begins with "bytes:", is
// written as "bytes:" and hexadecimal digits. So different bytes stay different.
//
// A client that pipelines has several requests open, so client n appears as the processes n - 1,
// n + 63, n + 127 and so on. The order among its open requests is not recorded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/operations.h"

namespace quorate::reports {

enum class HistoryType : std::uint8_t { invoke, ok, fail, info };

struct HistoryEvent {
  std::uint64_t process = 0;
  HistoryType type = HistoryType::invoke;
  OperationKind f = OperationKind::get;
  std::string_view key;
  std::optional<std::string_view> value;  // read, or to be written; none: null
  std::optional<std::string_view> from;   // of a cas; none: the key must be absent
  std::optional<bool> swapped;            // of an ok cas
  std::optional<bool> found;              // of an ok delete, a write of null
  std::int64_t time_us = 0;
  std::string result = {};  // of an ok incr or append: a number in decimal, or a word
  // Of a workload other than registers: its line. Then `result` is what follows `ok`.
  std::string_view request = {};
  std::uint32_t node = 0;  // that was asked last
  bool is_final = false;
};

// Appends the line, with its line feed.
void append_history_line(std::string& to, const HistoryEvent& event);

// Returns the bytes that a string of such a line encodes.
std::string bytes_of_history_text(std::string_view text);

}  // namespace quorate::reports
