// JUnit's console launcher. Before 1.10 it has no list. Its results are in XML, and a test is a
// method, with all its repetitions and parameters: "org.shop.CartTest#adds(int)".
#include <algorithm>
#include <span>

#include "sim/suite/frameworks/recognisers.h"
#include "sim/suite/frameworks/xml_elements.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// `id`: "[engine:junit-jupiter]/[class:A]/[nested-class:B]/[test-template:adds(int)]/[...]".
std::string junit_method_of(const XmlElement& test, const std::string& id) {
  std::string owner = between(id, "[class:", "]"), method;
  for (std::size_t at = 0; (at = id.find("[nested-class:", at)) != id.npos;)
    owner += '$' + between(id.substr(at++), ":", "]");
  for (const char* const kind : {"[method:", "[test-template:", "[test-factory:"})
    if (method.empty()) method = between(id, kind, "]");
  if (owner.empty() || method.empty())
    return test["classname"] + '#' + test["name"].substr(0, test["name"].find_first_of("(["));
  for (const auto& [code, character] : {std::pair("%5B", "["), {"%5D", "]"}})
    for (std::size_t at = 0; (at = method.find(code)) != method.npos;)
      method.replace(at, 3, character);
  return owner + '#' + method.substr(0, method.rfind("()"));
}

class JunitTests final : public Framework {
 public:
  JunitTests()
      : Framework({.was_one_test = true, .usage_exit_codes = {255}, .lists_by_running = true}) {}

  // Before 1.10 there is no dry run. But Jupiter fails to start with an unknown strategy, and its
  // report then has all its tests.
  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    launch.words.insert(launch.words.begin() + 1,
                        {"-Djunit.platform.launcher.dryRun.enabled=true",
                         "-Djunit.jupiter.execution.parallel.enabled=true",
                         "-Djunit.jupiter.execution.parallel.config.strategy=none"});
    return list_by_running(std::move(launch), run);
  }

  void ask_for_results(Launch& launch) const override {
    take_option(launch.words, "-reports-dir");
    take_option(launch.words, "-details");  // so that it prints its summary
    add_options(launch.words, {"--reports-dir=" + kExchangeFolder});
  }

  void select(Launch& launch, const ListedTest& test) const override {
    Arguments& words = launch.words;
    const auto is_option = [](const std::string& word) { return word.starts_with('-'); };
    for (auto word = words.begin() + static_cast<std::ptrdiff_t>(start_of_launcher(words));
         word != words.end();) {
      const bool selects = starts_with_any(
          *word + '=',
          {"--select", "--scan-", "-c=", "-m=", "-p=", "-u=", "-f=", "-d=", "-r=", "-o=", "-i="});
      word = selects ? words.erase(word, std::find_if(word + 1, words.end(), is_option)) : word + 1;
    }
    std::erase_if(words, [](const std::string& word) {
      return word.starts_with("-javaagent:") && contains_any(between(word, ":", "="), {"jacoco"});
    });
    add_options(words, {"--select-method=" + test.name});
  }

  TestResults results(const Outputs& outputs) const override {
    TestResults results;
    for (const auto& [name, xml] : outputs.files) {
      if (!name.starts_with("TEST-")) continue;
      const std::vector<XmlElement> all = xml_elements(xml);
      for (std::size_t nth = 0; nth < all.size(); ++nth)
        if (all[nth].name == "testcase") results.add_part(result_of(std::span(all).subspan(nth)));
    }
    results.is_complete = std::ranges::any_of(outputs.lines, [](const std::string& line) {
      return line.starts_with("Test run finished after ");
    });
    return results;
  }

 private:
  // The elements begin with those of one test case.
  static TestResult result_of(std::span<const XmlElement> elements) {
    TestResult result;
    std::string id;
    for (const XmlElement& one : elements.subspan(1)) {
      if (one.name == "testcase") break;
      if (one.name == "failure" || one.name == "error") result.state = TestResult::State::failed;
      if (one.name == "skipped")
        result = {{}, TestResult::State::skipped, one.text.substr(0, one.text.find('\n'))};
      if (one.name == "system-out" && id.empty()) id = between(one.text, "unique-id: ");
    }
    // Times are in whole milliseconds, so a test that only computes may have one.
    const std::string seconds = elements.front()["time"];
    result.has_waited = seconds.find_first_not_of("0.") != seconds.npos && seconds != "0.001";
    result.name = junit_method_of(elements.front(), id);
    return result;
  }
};

}  // namespace

const Framework* junit_tests() {
  static const JunitTests kJunit;
  return &kJunit;
}

}  // namespace quorate::sim::program
