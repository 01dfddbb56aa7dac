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
      {"cargo_test",
       read_cargo_test,
       {"error: test failed, to rerun"},
       {"test result:"},
       // With --no-fail-fast, the last error may overtake the end of a piped output.
       R"((\A|^running \d)(?!.*^error: \d+ targets? failed).*^test result: ok\.)",
       R"(^test result: FAILED)"},
      {"catch2",
       read_catch2,
       {},
       {"test cases:", "assertions:"},
       R"(^All tests passed|^test cases:(?!\N*\d failed(?! as expected)))",
       R"(^assertions:\N*\d failed(?! as expected))"},
      {"doctest",
       read_doctest,
       {},
       {"[doctest]"},
       R"(^\[doctest\] Status: SUCCESS)",
       R"(^\[doctest\] Status: FAILURE)"},
      {"go_test",
       read_go_test,
       {"FAIL\t"},
       {"FAIL\n", "FAIL\t", "exit status", "ok "},
       R"(\A(?!.*^FAIL\t).*^PASS$|^FAIL\t(\S+).*^ok  \t\1\s)",
       R"(^FAIL\t\S+\t\d|^--- FAIL: )"},
      {"googletest",
       read_googletest,
       {},
       {"[ ", "[="},
       R"((\A *\d+ FAILED TEST|^\[=+\] \N* ran\.).*^\[=+\] \N* ran\.)",
       R"(^ *\d+ FAILED TESTS?$)"},
      {"junit",
       read_junit,
       {},
       {"Tests run:"},
       R"(^OK \(\d+ tests?\)|Tests run: \d+, Failures: 0, Errors: 0(?!.*Tests run:))",
       R"(^Tests run: \d+,  Failures: [1-9])"},
      {"junit_launcher",
       read_junit_launcher,
       {},
       {"[ "},
       R"(^\[ +0 containers failed.*?^\[ +0 tests failed)",
       R"(^\[ +[1-9]\d* tests failed)"},
      {"pytest",
       read_pytest,
       {},
       {"="},
       R"(\[100%\]$|^(=+ )?\d+ (passed|skipped)\N* in \d)",
       R"(^(=+ )?\d+ (failed|errors?)(, \d+ \w+)* in \d+\.\d+s)"},
      {"tap",
       read_tap,
       {},
       {"ok ", "not ok "},
       R"(^ok 1\b|^# fail 0\n# cancelled 0$)",  // the numbers begin again, or Node sums up
       R"(^# fail +[1-9])"},
      {"unittest",
       read_unittest,
       {},
       {"FAILED ("},
       R"(^Ran \d+ tests? in \S+\s+OK\b)",
       R"(^FAILED \((failures|errors)=)"},
  };
}

std::vector<Format> frameworks_of_node() {
  return {
      {"jest",
       read_jest,
       {},
       {"Tests: ", "Ran all test suites"},
       R"(^Tests: (?!\N*failed))",
       R"(^Tests: +\d+ failed)"},
      {"mocha", read_mocha, {}, {}, R"(^ +\d+ passing)", R"(^ +\d+ failing$)"},
      {"node_test",
       read_node_spec,
       {"ℹ tests ", "ℹ suites ", "ℹ pass ", "ℹ fail ", "ℹ cancelled ", "ℹ skipped ", "ℹ todo ",
        "ℹ duration_ms "},
       {},
       R"(^ℹ fail 0\nℹ cancelled 0$)",
       R"(^ℹ fail [1-9])"},
      {"vitest",
       read_vitest,
       {},
       {" Test Files "},
       R"(^ Test Files (?!\N*failed))",
       R"(^ +Tests +\d+ failed)"},
  };
}

// And servers with reports of their own.
std::vector<Format> loggers() {
  return {
      {"glog", read_glog, {}, {}, {}, {}, glog_level},
      {"mysql", read_mysql},
      {"redis", read_redis, {}, {}, {}, {}, redis_level},
      {"usage", read_usage},
  };
}

}  // namespace

std::span<const Format> formats() {
  static const std::vector<Format> kFormats = [] {
    std::vector<Format> all;
    for (const auto& part : {runtimes(), frameworks(), frameworks_of_node(), loggers()})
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
