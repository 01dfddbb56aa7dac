// The `match` key of a known failure's file: a regular expression for the failures that it covers.
#pragma once

#include <string>

#include "sim/harness/check/verdict.h"
#include "sim/harness/spec/scenario.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/secrets.h"

namespace quorate::sim {

class FailureMatch {
 public:
  // An empty `role` matches any role. A {secret:NAME} in the pattern also matches its value
  // among `values`, or any one word if it has none.
  FailureMatch(const std::string& pattern, std::string role, Secrets values);

  // Returns whether the failure is of that role, and the pattern is found in its message, its
  // group, its stack or the stack of a waiting thread. The pattern may span a message and a stack.
  bool fits(const Violated& failure, const Scenario& scenario) const;

 private:
  LinePattern pattern_;
  std::string role_;
  Secrets values_;
};

}  // namespace quorate::sim
