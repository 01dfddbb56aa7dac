// Catch2. Version 3 writes XML beside the output for people. Version 2 can't, so its results are
// the counts of its summary.
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>

#include "sim/suite/frameworks/recognisers.h"
#include "sim/suite/frameworks/xml_elements.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

std::string without_line_breaks(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  return std::string(trimmed(text));
}

class CatchTests : public Framework {
 public:
  explicit CatchTests(FrameworkTraits its_traits) : Framework(std::move(its_traits)) {}

  void select(Launch& launch, const ListedTest& test) const override {
    for (const char* const option : {"-f", "-input-file", "-shard-count", "-shard-index"})
      take_option(launch.words, option);
    remove_positionals(launch.words, {"-x",
                                      "--abortx",
                                      "-w",
                                      "--warn",
                                      "-d",
                                      "--durations",
                                      "-D",
                                      "--min-duration",
                                      "-n",
                                      "--name",
                                      "-c",
                                      "--section",
                                      "-v",
                                      "--verbosity",
                                      "--order",
                                      "--rng-seed",
                                      "--use-colour",
                                      "--colour-mode",
                                      "--wait-for-keypress",
                                      "--benchmark-samples",
                                      "--benchmark-resamples",
                                      "--benchmark-confidence-interval",
                                      "--benchmark-warmup-time"});
    std::string pattern = with_backslashes(test.name, R"(\,[]"~)");
    if (starts_with_any(pattern, {"-", "/"})) pattern.insert(0, "\\");
    if (pattern.starts_with("exclude:")) pattern.front() = '*';  // no escape hides that word
    add_options(launch.words, {pattern});
  }

 protected:
  static void remove_reporters(Launch& launch) {
    for (const char* const option : {"-r", "-reporter", "-o", "-out"})
      take_option(launch.words, option);
  }
};

class Catch2Version2 final : public CatchTests {
 public:
  Catch2Version2()
      : CatchTests({.was_one_test = true, .failure_exit_code = 0, .selects_by_pattern = true}) {}

  // The exit code is the number of tests. Any lines before the last that many are the program's.
  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    constexpr int kHighestExitCode = 255;
    remove_reporters(launch);
    add_options(launch.words, {"--list-test-names-only"});
    const Outputs outputs = run(launch, /*may_fail=*/true);
    std::vector<ListedTest> listed;
    for (const std::string& line : outputs.lines)
      listed.push_back({line.starts_with("\"#") ? line.substr(1, line.size() - 2) : line});
    const int count = WEXITSTATUS(outputs.status);
    if (!WIFEXITED(outputs.status) || count > std::ssize(listed))
      run(launch, false);
    else if (std::ssize(listed) < kHighestExitCode)
      listed.erase(listed.begin(), listed.end() - count);
    return listed;
  }

  void ask_for_results(Launch& launch) const override { remove_reporters(launch); }

  // "All tests passed (5 assertions in 2 test cases)", or "test cases: 3 | 2 passed | 1 failed".
  TestResults results(const Outputs& outputs) const override {
    std::string summary;
    for (const std::string& line : outputs.lines)
      if (starts_with_any(line, {"All tests passed (", "test cases: ", "No tests ran"}))
        summary = line;
    TestResults results;
    results.is_complete = !summary.empty();
    const bool has_all_passed = summary.starts_with("All");
    const std::uint64_t count =
        std::strtoull(between(summary, has_all_passed ? " in " : ":").c_str(), nullptr, 10);
    std::uint64_t failed = 0;
    for (std::size_t at = 0; (at = summary.find('|', at)) != summary.npos;) {
      const std::string part = between(summary.substr(at++), "|", "|");
      if (trimmed(part).ends_with("failed")) failed = std::strtoull(part.c_str(), nullptr, 10);
    }
    results.set_count(TestResult::State::failed, failed);
    results.set_count(TestResult::State::passed, count - std::min(failed, count));
    return results;
  }
};

class Catch2Version3 final : public CatchTests {
 public:
  Catch2Version3()
      : CatchTests({.was_one_test = true,
                    .failure_exit_code = 0,
                    .selects_by_pattern = true,
                    .usage_exit_codes = {2, 3},
                    .nothing_ran_exit_code = 4,
                    .progress = FrameworkTraits::Progress::starts,
                    .progress_file = kFile}) {}

  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    remove_reporters(launch);
    add_options(launch.words, {"--list-tests", xml_reporter()});
    std::vector<ListedTest> listed;
    for (const XmlElement& one : xml_elements(run(launch, false).file(kFile)))
      if (one.name == "Name") listed.push_back({one.text});
    return listed;
  }

  void ask_for_results(Launch& launch) const override {
    remove_reporters(launch);
    add_options(launch.words, {"--reporter=console", xml_reporter()});
  }

  TestResults results(const Outputs& outputs) const override {
    using enum TestResult::State;
    TestResults results;
    std::string name;
    for (const XmlElement& one : xml_elements(outputs.file(kFile))) {
      if (one.name == "TestCase") results[name = one["name"]].state = running;
      if (one.name == "Skip") results[name].skip_reason = without_line_breaks(one.text);
      if (one.name == "OverallResult")
        results[name].state = one["success"] != "true"                      ? failed
                              : one["skips"].empty() || one["skips"] == "0" ? passed
                                                                            : skipped;
      results.is_complete = results.is_complete || one.name == "OverallResultsCases";
    }
    return results;
  }

 private:
  static constexpr const char* kFile = "results.xml";

  static std::string xml_reporter() { return "--reporter=xml::out=" + exchange_path(kFile); }
};

}  // namespace

const Framework* catch2_tests(bool is_version_3) {
  static const Catch2Version2 kSecond;
  static const Catch2Version3 kThird;
  if (is_version_3) return &kThird;
  return &kSecond;
}

}  // namespace quorate::sim::program
