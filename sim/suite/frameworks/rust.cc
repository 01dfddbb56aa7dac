// Rust's libtest. Its output for machines is not stable, so this reads the one for people.
#include <algorithm>
#include <cstdlib>

#include "sim/suite/frameworks/recognisers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

class RustTests final : public Framework {
 public:
  RustTests()
      : Framework({.may_be_empty = true,
                   .failure_exit_code = 101,
                   .progress = FrameworkTraits::Progress::ends}) {}

  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    ask_for_results(launch);
    launch.words.insert(launch.words.begin() + 1, "--list");
    std::vector<ListedTest> listed;
    // Merged doctests take no arguments: they run, and may fail.
    const Outputs outputs = run(launch, /*may_fail=*/true);
    if (outputs.status != 0 && !results(outputs).is_complete) run(launch, false);
    for (const std::string& line : outputs.lines)
      if (line.ends_with(": test") || line.ends_with(": benchmark"))
        listed.push_back({line.substr(0, line.rfind(':'))});
    return listed;
  }

  void ask_for_results(Launch& launch) const override {
    take_option(launch.words, "-format");
    take_option(launch.words, "-color");
    std::erase_if(launch.words, [](auto& word) { return word == "-q" || word == "--quiet"; });
  }

  void select(Launch& launch, const ListedTest& test) const override {
    Arguments& words = launch.words;
    words.erase(end_of_options(words), words.end());  // further filters
    remove_positionals(words, {"--skip", "--test-threads", "--logfile", "--shuffle-seed", "-Z"});
    for (const char* const flag : {"--exact", "--nocapture"})
      if (!std::ranges::contains(words, flag)) words.emplace_back(flag);
    words.push_back(test.name);
  }

  TestResults results(const Outputs& outputs) const override {
    using enum TestResult::State;
    TestResults results;
    std::string summary;  // ". 2 passed; 0 failed; 1 ignored; ..."
    for (const std::string& line : outputs.lines) {
      // Only the counts are written in one piece. Other threads may print before and after them.
      const std::size_t counts = line.rfind(". ", line.find(" passed; "));
      if (counts != line.npos && contains_any(between(line, " ignored; "), {" measured; "}))
        summary = line.substr(counts);
      const std::size_t dots = line.find(kDots);
      if (!line.starts_with("test ") || dots == line.npos) continue;
      std::string name = between(line, "test ", kDots);
      for (const std::string_view mode : {" - should panic", " - compile fail", " - compile"})
        if (name.ends_with(mode)) name.resize(name.size() - mode.size());
      const std::string word = line.substr(dots + kDots.size());
      if (word == "ok") results[name].state = passed;
      if (word == "FAILED") results[name].state = failed;
      if (word == "ignored" || word.starts_with("ignored, ")) results[name] = {name, skipped, word};
    }
    results.is_complete = !summary.empty();
    if (!results.is_complete) return results;
    // What a test prints itself comes between its name and its result, and may look like one.
    const auto count = [&summary](std::string_view after) {
      return std::strtoull(between(summary, after).c_str(), nullptr, 10);
    };
    for (const auto& [state, after] :
         {std::pair(passed, ". "), {failed, "passed; "}, {skipped, "failed; "}})
      results.set_count(state, count(after));
    return results;
  }

  bool only_lists(const Arguments& words) const override {
    return std::ranges::contains(words, "--list");
  }

 private:
  static constexpr std::string_view kDots = " ... ";
};

}  // namespace

const Framework* rust_tests() {
  static const RustTests kRust;
  return &kRust;
}

}  // namespace quorate::sim::program
