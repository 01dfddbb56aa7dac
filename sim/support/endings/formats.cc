#include "sim/support/endings/formats.h"

#include <algorithm>

#include "sim/support/endings/readers.h"

namespace quorate::sim::endings {

namespace {

std::vector<Format> runtimes() {
  return {
      {"c", read_libc, {"make: *** ", "make["}},
      {"cpp", read_cpp_exceptions},
      {"go", read_go_panics, {"exit status "}},
      {"jvm", read_jvm, {"Unexpected exception, exiting abnormally"}},
      {"node", read_node},
      {"python", read_tracebacks},
      {"rust", read_rust_panics},
      {"sanitizers", read_sanitizers},
  };
}

std::vector<Format> frameworks() {
  return {
      {"cargo_test", read_cargo_test, {"error: test failed, to rerun"}, {"test result:"}},
      {"catch2", read_catch2, {}, {"test cases:", "assertions:"}},
      {"doctest", read_doctest, {}, {"[doctest]"}},
      {"go_test", read_go_test, {"FAIL\t"}, {"FAIL\n", "FAIL\t", "exit status", "ok "}},
      {"googletest", read_googletest, {}, {"[ ", "[="}},
      {"junit", read_junit, {}, {"Tests run:"}},
      {"junit_launcher", read_junit_launcher, {}, {"[ "}},
      {"pytest", read_pytest, {}, {"="}},
      {"tap", read_tap, {}, {"ok ", "not ok "}},
      {"unittest", read_unittest, {}, {"FAILED ("}},
      {"jest", read_jest, {}, {"Tests: ", "Ran all test suites"}},
      {"mocha", read_mocha},
      {"node_test",
       read_node_spec,
       {"ℹ tests ", "ℹ suites ", "ℹ pass ", "ℹ fail ", "ℹ cancelled ", "ℹ skipped ", "ℹ todo ",
        "ℹ duration_ms "}},
      {"vitest", read_vitest, {}, {" Test Files "}},
  };
}

// And servers with reports of their own.
std::vector<Format> loggers() {
  return {
      {"glog", read_glog, {}, {}, glog_level},
      {"mysql", read_mysql},
      {"redis", read_redis, {}, {}, redis_level},
      {"usage", read_usage},
  };
}

}  // namespace

std::span<const Format> formats() {
  static const std::vector<Format> kFormats = [] {
    std::vector<Format> all;
    for (const auto& part : {runtimes(), frameworks(), loggers()})
      all.insert(all.end(), part.begin(), part.end());
    return all;
  }();
  return kFormats;
}

Causes causes_in(const Output& output) {
  Causes found;
  for (const Format& format : formats()) format.read(output, found);
  std::ranges::stable_sort(found, {}, &Cause::line);
  return found;
}

}  // namespace quorate::sim::endings
