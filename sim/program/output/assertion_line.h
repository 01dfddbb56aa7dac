// Reads a line that one of Antithesis's SDKs has written.
//
// Those lines are not strict JSON: details may hold NaN, inf, raw bytes and any depth of nesting,
// and two threads may write their objects before either ends its line. So only quotes and brackets
// are followed, and only the keys that decide the verdict are decoded.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

struct Assertion {
  std::string type, message;
  std::string place;         // "main.go:17", or empty
  std::string_view details;  // a part of the line, or empty
  bool condition = false;
  bool is_hit = true;  // false if the assertion is only declared
  bool must_hit = true;
};

// Returns the assertions in the line, and skips its other objects. Throws BadInput with the cause
// if the line can't be read.
std::vector<Assertion> assertions_in(std::string_view line);

}  // namespace quorate::sim::program
