// The parsers for the table in formats.cc. Each appends to `found` all failures that `output`
// reports in its format.
#pragma once

#include <algorithm>

#include "sim/support/endings/cause.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

// read_go.cc
void read_go_panics(const Output& output, Causes& found);
void read_go_test(const Output& output, Causes& found);
// read_rust.cc
void read_rust_panics(const Output& output, Causes& found);
void read_cargo_test(const Output& output, Causes& found);
// read_virtual_machines.cc
void read_jvm(const Output& output, Causes& found);
void read_node(const Output& output, Causes& found);
// read_junit.cc
void read_junit(const Output& output, Causes& found);
void read_junit_launcher(const Output& output, Causes& found);
// read_python.cc
void read_tracebacks(const Output& output, Causes& found);
void read_unittest(const Output& output, Causes& found);
void read_pytest(const Output& output, Causes& found);
// read_native.cc
void read_libc(const Output& output, Causes& found);
void read_cpp_exceptions(const Output& output, Causes& found);
void read_sanitizers(const Output& output, Causes& found);
// read_cpp_tests.cc
void read_googletest(const Output& output, Causes& found);
void read_doctest(const Output& output, Causes& found);
void read_catch2(const Output& output, Causes& found);
// read_node_tests.cc
void read_tap(const Output& output, Causes& found);
void read_node_spec(const Output& output, Causes& found);
void read_mocha(const Output& output, Causes& found);
void read_jest(const Output& output, Causes& found);
void read_vitest(const Output& output, Causes& found);
// read_loggers.cc
void read_glog(const Output& output, Causes& found);
LogLevel glog_level(std::string_view line);
LogLevel redis_level(std::string_view line);
void read_redis(const Output& output, Causes& found);
void read_mysql(const Output& output, Causes& found);
void read_usage(const Output& output, Causes& found);

inline std::size_t indentation_of(std::string_view line) {
  return std::min(line.find_first_not_of(' '), line.size());
}

// Builds the Cause for a test framework's failed check. Any of the three strings may be empty.
inline Cause failed_check(std::string test, std::string source, std::string message,
                          std::size_t line) {
  if (message.empty()) message = "no message";
  return {.kind = Cause::Kind::failed_check,
          .certainty = Certainty::certain,
          .headline = source.empty() ? message : source + ": " + message,
          .source = std::move(source),
          .message = std::move(message),
          .test = std::move(test),
          .line = line,
          .end = line + 1};
}

}  // namespace quorate::sim::endings
