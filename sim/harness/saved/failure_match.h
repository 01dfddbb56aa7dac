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
  // among `values`, or any words if it has none.
  FailureMatch(const std::string& pattern, std::string role, Secrets values);

  // Returns whether the failure is of that role, and the pattern is found in its message, its
  // group, its stack or the stack of a waiting thread. The pattern may span a message and a stack.
  bool fits(const Violated& failure, const Scenario& scenario) const;
  // Returns whether the failure also fits if a placeholder without a value matches only itself.
  bool fits_surely(const Violated& failure, const Scenario& scenario) const;

 private:
  bool fits(const LinePattern& pattern, const Violated& failure, const Scenario& scenario) const;

  LinePattern pattern_, sure_pattern_;
  std::string role_;
  Secrets values_;
};

// Returns a `match` for the words and the innermost function of the signature.
std::string match_for(const endings::Signature& signature);

}  // namespace quorate::sim
