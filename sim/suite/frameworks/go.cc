// Go's package `testing`. Its results are the lines that test2json reads.
#include <algorithm>
#include <set>
#include <sstream>

#include "sim/suite/frameworks/recognisers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Since Go 1.20 it begins each line that is the framework's own. Later releases add two marks
// around errors.
constexpr char kGoMark = '\x16';
constexpr std::string_view kGoMarks = "\x16\x0e\x0f";

// The first of those characters outside of brackets, or else the end.
std::size_t find_outermost(std::string_view pattern, char wanted) {
  int depth = 0;
  for (std::size_t at = 0; at < pattern.size(); at += pattern[at] == '\\' ? 2 : 1) {
    if (depth == 0 && pattern[at] == wanted) return at;
    if (pattern[at] == '(' || pattern[at] == '[') ++depth;
    if (pattern[at] == ')' || pattern[at] == ']') --depth;
  }
  return pattern.size();
}

// The tests and subtests of a verbose run.
class GoLog {
 public:
  // `own`: the line from where the framework has begun it. Empty: it is a test's.
  void read(std::string_view line, std::string_view own) {
    using enum TestResult::State;
    std::string dashes, word, name;  // "--- PASS: TestSum (0.00s)"
    std::istringstream(std::string(own)) >> dashes >> word >> name;
    if (dashes == "===") {
      current_ = name;
      if (word == "RUN" || word == "CONT") all_[name] = {name, running};
      if (word == "PAUSE") all_.erase(name);
    } else if (dashes == "---" && all_.contains(name) && all_[name].state == running) {
      all_[name].state = word == "PASS:" ? passed : word == "SKIP:" ? skipped : failed;
    } else if (all_.contains(current_) && line.contains(".go:")) {
      all_[current_].skip_reason = between(line.substr(line.find(".go:")), ": ");
    }
  }

  // A test that has passed is skipped if all of its subtests are.
  TestResults results() const {
    TestResults results;
    for (const auto& [name, test] : all_) {
      const auto below = all_.lower_bound(name + '/');
      const bool has_subtests = below != all_.end() && below->first.starts_with(name + '/');
      const std::string top = name.substr(0, name.find('/'));
      if (has_subtests && test.state == TestResult::State::passed) continue;
      if (top == name || test.state < TestResult::State::running)
        results.add_part({top, test.state, test.skip_reason});
    }
    return results;
  }

 private:
  std::map<std::string, TestResult> all_;
  std::string current_;
};

class GoTests final : public Framework {
 public:
  explicit GoTests(bool has_marks)
      : Framework({.may_be_empty = true,
                   .hidden_bytes = has_marks ? kGoMarks : "",
                   .progress = FrameworkTraits::Progress::starts}),
        has_marks_(has_marks) {}

  // Go can't list subtests, so the part of a filter that selects them becomes a part of the name.
  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    std::vector<ListedTest> listed;
    std::set<std::string> names;
    std::string rest = take_option(launch.words, "-test.run");
    launch.words.insert(launch.words.begin() + 1, "");  // Go reads no options after another word
    do {
      const std::string filter = rest.substr(0, find_outermost(rest, '|'));
      const std::size_t slash = find_outermost(filter, '/');
      launch.words[1] = "-test.list=(" + filter.substr(0, slash) + ')';
      for (const std::string& line : run(launch, false).lines) {
        const std::string name = line + filter.substr(slash);
        if (starts_with_any(line, {"Test", "Example", "Fuzz"}) &&
            line.find_first_of(" :.") == line.npos && names.insert(name).second)
          listed.push_back({name});
      }
      rest.erase(0, filter.size() + 1);
    } while (!rest.empty());
    return listed;
  }

  void ask_for_results(Launch& launch) const override {
    std::erase_if(launch.words, [](const std::string& word) {
      return word == "-test.v" || word.starts_with("-test.v=");
    });
    launch.words.insert(launch.words.begin() + 1, has_marks_ ? "-test.v=test2json" : "-test.v");
  }

  void select(Launch& launch, const ListedTest& test) const override {
    take_option(launch.words, "-test.run");
    take_option(launch.words, "-test.bench");  // the whole command runs those
    launch.words.insert(
        launch.words.begin() + 1,
        "-test.run=^" + std::string(test.name).insert(find_outermost(test.name, '/'), "$"));
  }

  TestResults results(const Outputs& outputs) const override {
    GoLog log;
    std::string_view summary;
    bool has_run_none = false;
    for (const std::string& line : outputs.lines) {
      const std::string_view own = own_part(line);
      log.read(line, own);
      if (own == "PASS" || own == "FAIL") summary = own;
      has_run_none = has_run_none || line == "testing: warning: no tests to run";
    }
    TestResults results = log.results();
    results.is_complete = !summary.empty();
    // What contradicts the summary was printed by a child of a test.
    if (results.is_complete) results.set_count(TestResult::State::running, 0);
    for (TestResult& test : results.tests) {
      if (summary == "PASS") test.state = std::min(test.state, TestResult::State::passed);
      if (has_run_none && test.state == TestResult::State::passed)
        test = {test.name, TestResult::State::skipped, "the filter selects none of its subtests"};
    }
    return results;
  }

  bool only_lists(const Arguments& words) const override {
    Arguments rest = words;
    return !take_option(rest, "-test.list").empty();
  }

 private:
  // A test may have left its last line unfinished.
  std::string_view own_part(std::string_view line) const {
    if (has_marks_) {
      const std::size_t mark = line.rfind(kGoMark);
      return mark == line.npos ? "" : trimmed(line.substr(mark + 1));
    }
    for (const char* const start :
         {"=== RUN ", "=== PAUSE ", "=== CONT ", "--- PASS: ", "--- SKIP: ", "--- FAIL: "})
      if (const std::size_t at = line.rfind(start); at != line.npos) return line.substr(at);
    return line == "PASS" || line == "FAIL" ? line : "";
  }

  bool has_marks_;
};

}  // namespace

const Framework* go_tests(std::string_view contents) {
  static const GoTests kPlain(false), kMarked(true);
  return contains_any(contents, {"testing.(*chattyFlag).Set"}) ? &kMarked : &kPlain;
}

}  // namespace quorate::sim::program
