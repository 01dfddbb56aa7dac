// The assertions that programs write as the JSON lines of Antithesis's SDKs, to a device that each
// machine has (kAssertionsFile).
//
// A failed "always" and a reached "unreachable" are violations. Each assertion that must be hit is
// also a probe, which a program may declare before it meets it. Other objects are ignored.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/check.h"
#include "sim/check/coverage.h"

namespace quorate::sim::program {

inline constexpr About kAssertionsHold{
    kAssertionCheck, "", kAnyLeader,
    R"(no "always" of a program's own assertions fails, and no "unreachable" is reached)"};

class Assertions {
 public:
  // Takes any line. Returns words for the trace, which are empty unless the line has news.
  std::string read(std::string_view line, const std::string& process, const std::string& host);
  // Hands over the assertions that have failed since the last call.
  void report(Verdict& to, Time now);

  Observations observations;

 private:
  std::vector<Violated> failures_;
  std::set<std::string> failed_messages_;
};

}  // namespace quorate::sim::program
