// Node's own node:test. It has no list. Its results come from quorate_reporter.js, where a test is
// named "FILE::NAME", or just "NAME" if its file is not one that `node --test` starts. "FILE::" is
// a whole file: one that has no tests of node:test, or that fails outside of them.
#include <algorithm>
#include <filesystem>

#include "sim/suite/frameworks/adapter_events.h"
#include "sim/suite/frameworks/adapters.h"
#include "sim/suite/frameworks/recognisers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Node reads no options after it.
std::size_t first_file_of_node(const Arguments& words) {
  return first_positional(words, {"-r",
                                  "--require",
                                  "--import",
                                  "--loader",
                                  "--experimental-loader",
                                  "-C",
                                  "--conditions",
                                  "--env-file",
                                  "--test-concurrency",
                                  "--test-name-pattern",
                                  "--test-skip-pattern",
                                  "--test-reporter",
                                  "--test-reporter-destination",
                                  "--test-shard",
                                  "--test-timeout",
                                  "--test-isolation",
                                  "--test-global-setup",
                                  "--test-coverage-include",
                                  "--test-coverage-exclude",
                                  "--disable-warning"});
}

// A single test would also miss the thresholds that are meant for all.
void remove_coverage(Launch& launch) {
  std::erase(launch.words, "--experimental-test-coverage");
  for (const std::string what : {"include", "exclude", "lines", "branches", "functions"})
    take_option(launch.words, "-test-coverage-" + what);
  launch.variables.erase("NODE_V8_COVERAGE");
}

class NodeTests final : public Framework {
 public:
  NodeTests() : Framework({.was_one_test = true, .usage_exit_codes = {kBadOptionExitCode}}) {}

  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    const bool names_files = std::ranges::contains(launch.words, "--test");
    std::vector<ListedTest> listed = list_by_running(launch, run);
    for (ListedTest& test : listed)
      if (const std::string file = test.name.substr(0, test.name.find("::"));
          names_files && file != test.name && !text_of_script(launch, file).empty())
        test.selector = file;
    return listed;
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
    take_option(words, "-test-name-pattern");
    remove_coverage(launch);
    std::string name = test.name;
    if (!test.selector.empty()) {
      take_option(words, "-test-shard");
      words.resize(first_file_of_node(words));
      words.push_back(test.selector);
      name.erase(0, test.selector.size() + 2);
      if (name.empty()) return;
    }
    words.insert(words.begin() + 1,
                 "--test-name-pattern=^" + with_backslashes(name, R"(\^$.*+?()[]{}|/)") + '$');
  }

  TestResults results(const Outputs& outputs) const override {
    return AdapterEvents(outputs).results;
  }

 private:
  static constexpr int kBadOptionExitCode = 9;
  static constexpr const char* kReporter = "quorate_reporter.js";
};

}  // namespace

const Framework* as_node(const Launch& launch) {
  static const NodeTests kNode;
  const Arguments& words = launch.words;
  const std::string program = std::filesystem::path(words.front()).filename();
  if (program != "node" && program != "nodejs") return nullptr;
  const auto file = words.begin() + static_cast<std::ptrdiff_t>(first_file_of_node(words));
  const bool is_test = std::find(words.begin(), file, "--test") != file ||
                       (file != words.end() && contains_any(text_of_script(launch, *file),
                                                            {"'node:test'", R"("node:test")"}));
  return is_test ? &kNode : nullptr;
}

}  // namespace quorate::sim::program
