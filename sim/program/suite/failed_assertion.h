// Finds the assertion by which a test has failed, in the output of Go, Rust, GoogleTest, doctest,
// pytest and C's assert().
#pragma once

#include <optional>

#include "sim/program/suite/frameworks.h"

namespace quorate::sim::program {

struct FailedAssertion {
  std::string place;  // "log_test.go:12"
  std::string message;
  std::size_t line = 0;  // of the output
};

// `folder`: where the sources of a Go test may be.
std::optional<FailedAssertion> failed_assertion_in(const Lines& lines, const std::string& folder);

}  // namespace quorate::sim::program
