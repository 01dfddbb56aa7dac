// The assertions that programs write as the JSON lines of Antithesis's SDKs, to a device that each
// machine has (kAssertionsFile).
//
// A failed "always" and a reached "unreachable" are violations. Each assertion that must be hit is
// also a probe (a situation that a sweep should reach), and a program may declare it in advance. An
// assertion is identified by its message.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "reports/model/result.h"
#include "sim/harness/check/check.h"
#include "sim/harness/check/coverage.h"
#include "sim/program/output/assertion_line.h"

namespace quorate::sim::program {

inline constexpr About kAssertionsHold{
    reports::kAssertionCheck, "", kAnyLeader,
    R"(no "always" of a program's own assertions fails, and no "unreachable" is reached)"};

class Assertions {
 public:
  // Takes a line that `process` has written, even a malformed one. Returns text for the trace, or
  // an empty string if the line says nothing new. Throws CannotRun if the run exceeds its limit of
  // lines or bytes.
  std::string read(std::string_view line, const std::string& process, const std::string& host);
  // Hands over the assertions that have failed since the last call. Throws CannotRun if a line
  // could not be read and there is no violation.
  void report(Verdict& to, Time now);

  Observations observations;

 private:
  std::string add(const Assertion& one, const std::string& writer);

  std::vector<Violated> failures_;
  std::set<std::string> failed_messages_;
  std::string unreadable_;  // a sentence on the first line that could not be read
  std::uint64_t lines_ = 0, bytes_ = 0;
};

}  // namespace quorate::sim::program
