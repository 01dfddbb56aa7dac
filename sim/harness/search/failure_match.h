// The `match` key of a known failure's file: a regular expression for the failures that it covers.
#pragma once

#include <memory>
#include <string>

#include "sim/harness/check/verdict.h"
#include "sim/harness/spec/scenario.h"
#include "sim/support/json/line_pattern.h"

namespace quorate::sim {

class FailureMatch {
 public:
  // An empty `role` stands for any.
  FailureMatch(const std::string& pattern, std::string role);

  // Returns whether the failure is of that role, and the pattern is found in its message, its
  // group, its stack or the stack of a waiting thread. The pattern may span a message and a stack.
  bool fits(const Violated& failure, const Scenario& scenario) const;

 private:
  std::shared_ptr<const LinePattern> pattern_;
  std::string role_;
};

}  // namespace quorate::sim
