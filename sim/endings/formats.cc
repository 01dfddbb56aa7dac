#include "sim/endings/formats.h"

#include <algorithm>

#include "sim/endings/readers.h"

namespace quorate::sim::endings {

std::span<const Format> formats() {
  static const Format kFormats[] = {
      // Languages and their runtimes.
      {"c", read_libc, {"_", "abort", "raise", "gsignal", "pthread_kill"}, {"make: *** ", "make["}},
      {"cpp", read_cpp_exceptions, {"std::"}},
      {"go", read_go_panics, {"log.", "os.Exit", "go.uber.org/zap"}, {"exit status "}},
      {"jvm", read_jvm, {"java.", "jdk.", "sun."}, {"Unexpected exception, exiting abnormally"}},
      {"node", read_node},
      {"python", read_tracebacks},
      {"rust", read_rust_panics, {"core::"}},
      {"sanitizers", read_sanitizers},
      // Test frameworks.
      {"cargo_test", read_cargo_test, {}, {"error: test failed, to rerun"}},
      {"catch2", read_catch2, {"Catch::"}},
      {"doctest", read_doctest, {"doctest::"}},
      {"go_test", read_go_test, {"testing."}, {"FAIL\t"}},
      {"googletest", read_googletest, {"testing::", "void testing::", "bool testing::"}},
      {"junit", read_junit, {"org.junit."}},
      {"pytest", read_pytest},
      {"tap", read_tap},
      {"unittest", read_unittest},
      // Loggers, and servers with reports of their own.
      {"glog", read_glog, {"google::Log"}, {}, glog_level},
      {"mysql", read_mysql},
      {"redis", read_redis, {}, {}, redis_level},
      {"usage", read_usage},
  };
  return kFormats;
}

Causes causes_in(const Output& output) {
  Causes found;
  for (const Format& format : formats()) format.read(output, found);
  std::ranges::stable_sort(found, {}, &Cause::line);
  return found;
}

}  // namespace quorate::sim::endings
