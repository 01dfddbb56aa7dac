// Chooses the gaps that may explain a failure, orders them, and puts them into words.
//
// Runtimes probe for many calls and files that they do not need. So a gap of a kind that is often
// harmless is listed only with further evidence, such as the programs' own mention of it.
#pragma once

#include <functional>
#include <string_view>

#include "reports/model/difference.h"
#include "sim/program/simulated/gaps.h"

namespace quorate::sim::program {

// What is known about a failure besides the gaps.
struct FailureContext {
  bool has_system_file = false;  // false: it is a test, or a single command
  // Returns whether the programs have printed this text. Empty if their output is not kept.
  std::function<bool(std::string_view)> has_printed = {};
  // Returns whether the refused connections of a machine count. A node that ends before it listens
  // makes all others find its port closed, which is an effect and not a cause.
  std::function<bool(Party)> counts_connections_of = [](Party) { return true; };
};

reports::Differences differences_of(const Gaps& gaps, const FailureContext& failure);

}  // namespace quorate::sim::program
