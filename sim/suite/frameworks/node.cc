// Node's own node:test. It has no list. Its results come from quorate_reporter.js, where a test is
// named "FILE::NAME", or just "NAME" if its file is not one that `node --test` starts. "FILE::" is
// a whole file: one that has no tests of node:test, or that fails outside of them.
#include <algorithm>

#include "sim/suite/frameworks/adapter_events.h"
#include "sim/suite/frameworks/adapters.h"
#include "sim/suite/frameworks/recognisers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// A single test would also miss the thresholds that are meant for all.
void remove_coverage(Launch& launch) {
  std::erase(launch.words, "--experimental-test-coverage");
  for (const std::string what : {"include", "exclude", "lines", "branches", "functions"})
    take_option(launch.words, "-test-coverage-" + what);
  launch.variables.erase("NODE_V8_COVERAGE");
}

class NodeTests final : public Framework {
 public:
  NodeTests()
      : Framework({.was_one_test = true,
                   .usage_exit_codes = {kBadOptionExitCode},
                   .lists_by_running = true}) {}

  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    launch.files[kPreload] = kFailEachTest;
    launch.words.insert(launch.words.begin() + 1,
                        {"--require", exchange_path(kPreload), "--test-force-exit"});
    return list_by_running(std::move(launch), run);
  }

  void ask_for_results(Launch& launch) const override {
    take_option(launch.words, "-test-reporter");
    take_option(launch.words, "-test-reporter-destination");
    launch.files[kReporter] = kNodeAdapter;
    launch.words.insert(
        launch.words.begin() + 1,
        {"--test-reporter=spec", "--test-reporter-destination=stdout",
         "--test-reporter=" + exchange_path(kReporter), "--test-reporter-destination=stderr"});
  }

  void select(Launch& launch, const ListedTest& test) const override {
    Arguments& words = launch.words;
    const bool has_pattern = !take_option(words, kPattern).empty();
    remove_coverage(launch);
    std::string name = test.name;
    if (const std::string file = name.substr(0, name.find("::"));
        std::ranges::contains(words, "--test") && file != name &&
        !text_of_script(launch, file).empty()) {
      take_option(words, "-test-shard");
      words.resize(first_file_of_node(words));
      words.push_back(file);
      name.erase(0, file.size() + 2);
      if (name.empty()) return;
    }
    const bool needs_suites = has_pattern && !test.selector.empty();
    words.insert(words.begin() + 1,
                 "--test-name-pattern=" +
                     (needs_suites ? test.selector
                                   : '^' + with_backslashes(name, R"(\^$.*+?()[]{}|/)") + '$'));
  }

  // The user's pattern may choose one of several suites whose tests have the same names.
  bool needs_selector(const Arguments& words) const override {
    Arguments copy = words;
    return !take_option(copy, kPattern).empty();
  }

  TestResults results(const Outputs& outputs) const override {
    return AdapterEvents(outputs).results;
  }

 private:
  static constexpr int kBadOptionExitCode = 9;
  static constexpr const char* kPattern = "-test-name-pattern";
  static constexpr const char* kReporter = "quorate_reporter.js";
  static constexpr const char* kPreload = "quorate_list.js";
  // Fails each test before it begins, except in a process that only starts those of the files.
  static constexpr const char* kFailEachTest = R"(
      if (process.env.NODE_TEST_CONTEXT || !process.execArgv.includes('--test') ||
          /isolation[= ]none/.test(process.execArgv.join(' ')))
        require('node:test').beforeEach(() => { throw new Error('only listed'); });)";
};

}  // namespace

const Framework* node_tests() {
  static const NodeTests kNode;
  return &kNode;
}

}  // namespace quorate::sim::program
