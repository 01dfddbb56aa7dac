// A line of a report that points to the cause of a violation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace quorate::reports {

struct Clue {
  std::string words;
  std::uint64_t event = 0;                 // to which the page links it; 0: none
  std::optional<std::int64_t> at_us = {};  // nothing: it tells how things stand at the violation
  std::vector<std::string> stack = {};
  std::uint32_t node = 0;  // for a step of a trail: the number of its node
};

}  // namespace quorate::reports
