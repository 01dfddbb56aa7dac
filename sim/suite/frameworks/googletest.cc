// GoogleTest. Its results are in XML, which it writes at its end.
#include <algorithm>
#include <cstdlib>

#include "sim/suite/frameworks/recognisers.h"
#include "sim/suite/frameworks/xml_elements.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

class GoogleTests final : public Framework {
 public:
  GoogleTests() : Framework({.progress = FrameworkTraits::Progress::starts}) {}

  // Its list ignores shards. It deals the tests out in turn, except the disabled ones.
  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    const std::uint64_t shards = std::max<std::uint64_t>(take_number(launch, kShards), 1),
                        shard = take_number(launch, kShard);
    launch.words.insert(launch.words.begin() + 1, "--gtest_list_tests");
    std::vector<ListedTest> listed;
    std::string suite;
    std::uint64_t enabled = 0;
    for (const std::string& line : run(launch, false).lines) {
      const std::string text = line.substr(0, line.find("  # "));
      if (!text.starts_with("  ")) suite = text;
      if (!text.starts_with("  ") || !suite.ends_with('.')) continue;
      const std::string name = suite + text.substr(2);
      const bool is_disabled =
          name.starts_with("DISABLED_") || contains_any(name, {".DISABLED_", "/DISABLED_"});
      if (is_disabled || enabled++ % shards == shard) listed.push_back({name});
    }
    return listed;
  }

  void ask_for_results(Launch& launch) const override {
    add_options(launch.words, {"--gtest_output=xml:" + exchange_path(kFile)});
  }

  void select(Launch& launch, const ListedTest& test) const override {
    for (const char* const name : {kShards, kShard}) launch.variables.erase(name);
    add_options(launch.words, {"--gtest_filter=" + test.name});
  }

  TestResults results(const Outputs& outputs) const override {
    using enum TestResult::State;
    if (outputs.file(kFile).empty()) return results_so_far(outputs);
    TestResults results;
    results.is_complete = true;
    std::string name;
    for (const XmlElement& one : xml_elements(outputs.file(kFile))) {
      if (one.name == "testcase") {
        name = one["classname"] + '.' + one["name"];
        if (one["name"].empty()) name.clear();  // a failure outside of the tests
        if (one["status"] == "notrun") results[name] = {name, skipped, "disabled"};
        if (one["status"] == "run")
          results[name].state = one["result"] == "skipped" ? skipped : passed;
      }
      // It calls such a test completed, but it has never begun.
      if (one.name == "testcase" && one["status"] == "run" && one["timestamp"].starts_with("19"))
        results[name] = {name, skipped, "a global set-up has skipped it"};
      if (one.name == "failure") results[name].state = failed;
      // The first line of a message is its place.
      if (one.name == "skipped") results[name].skip_reason = between(one["message"], "\n");
    }
    return results;
  }

  bool only_lists(const Arguments& words) const override {
    return std::ranges::contains(words, "--gtest_list_tests");
  }

 private:
  static constexpr const char* kFile = "results.xml";
  static constexpr const char* kShards = "GTEST_TOTAL_SHARDS";
  static constexpr const char* kShard = "GTEST_SHARD_INDEX";

  static std::uint64_t take_number(Launch& launch, const char* variable) {
    const auto entry = launch.variables.extract(variable);
    return entry ? std::strtoull(entry.mapped().c_str(), nullptr, 10) : 0;
  }

  // Of a program that has not come to its end.
  static TestResults results_so_far(const Outputs& outputs) {
    using enum TestResult::State;
    constexpr std::pair<const char*, TestResult::State> kWords[] = {{"[ RUN      ] ", running},
                                                                    {"[       OK ] ", passed},
                                                                    {"[  SKIPPED ] ", skipped},
                                                                    {"[  FAILED  ] ", failed}};
    TestResults results;
    for (const std::string& line : outputs.lines)
      for (const auto& [word, state] : kWords)
        if (const std::string rest = between(line, word); rest.find('.') < rest.find(' '))
          results[rest.substr(0, rest.find_first_of(", "))].state = state;
    return results;
  }
};

}  // namespace

const Framework* googletest_tests() {
  static const GoogleTests kGoogleTest;
  return &kGoogleTest;
}

}  // namespace quorate::sim::program
