// What the frameworks read, for versions and accidents that no installed program shows.
#include "sim/suite/frameworks/framework.h"

#include <doctest/doctest.h>

#include "sim/suite/frameworks/xml_elements.h"

namespace quorate::sim::program::framework_test {

const Framework& framework_with(std::string_view marks) {
  const Framework* const framework = framework_of({"./t", {"./t"}}, "\177ELF" + std::string(marks));
  REQUIRE(framework != nullptr);
  return *framework;
}

// "a passed; b skipped (why); complete"
std::string text_of(const TestResults& results) {
  constexpr const char* kWords[] = {"skipped", "passed", "running", "failed"};
  std::string text;
  for (const TestResult& test : results.tests) {
    const bool has_reason = test.state == TestResult::State::skipped;
    text += test.name + ' ' + kWords[static_cast<int>(test.state)] +
            (has_reason ? " (" + test.skip_reason + "); " : "; ");
  }
  return text + (results.is_complete ? "complete" : "cut short");
}

TEST_CASE("frameworks: XML has attributes, entities and data, and may end anywhere") {
  const std::string xml = R"(<?xml version="1.0"?><!-- <no> -->
    <a x="1 &lt; 2 > 0" y='&#x0A;&#233;'><b/>one<![CDATA[<two>]]><c>inner</c>&amp;</a>)";
  const std::vector<XmlElement> all = xml_elements(xml);
  REQUIRE(all.size() == 3);
  CHECK(all[0]["x"] == "1 < 2 > 0");
  CHECK(all[0]["y"] == "\n&#233;");
  CHECK(all[0].text == "one<two>&");
  CHECK(all[2].text == "inner");
  for (std::size_t size = 0; size < xml.size(); ++size)
    CHECK(xml_elements(xml.substr(0, size)).size() <= all.size());
}

TEST_CASE("frameworks: since Go 1.20 only marked lines count") {
  const Framework& go = framework_with("testing.(*M).Run testing.(*chattyFlag).Set");
  Launch launch{"./t", {"./t", "-test.v=true", "word"}};
  go.ask_for_results(launch);
  CHECK(launch.words == Arguments{"./t", "-test.v=test2json", "word"});
  const endings::Lines lines{"\026=== RUN   TestA",
                             "--- FAIL: TestA (0.00s)",
                             "half a line\026--- PASS: TestA (0.00s)",
                             "\026=== RUN   TestB",
                             "    b_test.go:7: no disk",
                             "\026--- SKIP: TestB (0.00s)",
                             "\026=== RUN   TestC",
                             "PASS"};
  CHECK(text_of(go.results({0, lines})) ==
        "TestA passed; TestB skipped (no disk); TestC running; cut short");
}

TEST_CASE("frameworks: another thread may print within the lines of Rust's summary") {
  const std::string counts = ". 1 passed; 0 failed; 0 ignored; 0 measured; 7 filtered out";
  for (const endings::Lines& lines :
       {endings::Lines{" test a ... ok", " test result: ok" + counts},
        endings::Lines{"test result: oklate", "later. 3" + counts + "last"}})
    CHECK(text_of(framework_with("RUST_TEST_THREADS").results({0, lines})) == " passed; complete");
}

TEST_CASE("frameworks: Catch2 3 says what it has skipped, and where it has crashed") {
  const std::string xml = R"(<Catch2TestRun>
    <TestCase name="a"><OverallResult success="true" skips="0"/></TestCase>
    <TestCase name="b"><Skip filename="t.cc" line="3">
        no disk
      </Skip><OverallResult success="true" skips="1"/></TestCase>
    <TestCase name="c"><OverallResult success="false" skips="0"/></TestCase>
    <TestCase name="d">)";
  CHECK(text_of(
            framework_with("--allow-running-no-tests").results({0, {}, {{"results.xml", xml}}})) ==
        "a passed; b skipped (no disk); c failed; d running; cut short");
}

TEST_CASE("frameworks: no word that selects a test comes after the user's --") {
  const auto selected = [](std::string_view marks) {
    Launch launch{"./t", {"./t", "--", "other"}};
    framework_with(marks).select(launch, {"a", "1"});
    return join(launch.words, " ");
  };
  CHECK(selected("RUST_TEST_THREADS") == "./t --exact --nocapture a");
  CHECK(selected("GTEST_SHARD_INDEX") == "./t --gtest_filter=a -- other");
  CHECK(selected("dt-list-test-cases") == "./t --dt-first=1 --dt-last=1 -- other");
  CHECK(selected("--allow-running-no-tests") == "./t a -- other");
}

TEST_CASE("frameworks: a single test of Node or JUnit runs without coverage") {
  const auto selected = [](Launch launch) {
    framework_of(launch, "")->select(launch, {"a"});
    return join(launch.words, " ") + (launch.variables.empty() ? "" : " with variables");
  };
  CHECK(selected({"node",
                  {"node", "--test", "--experimental-test-coverage", "--test-coverage-lines=90"},
                  {{"NODE_V8_COVERAGE", "out"}}}) == "node --test-name-pattern=^a$ --test");
  CHECK(selected({"java",
                  {"java", "-javaagent:lib/jacocoagent.jar=append=true",
                   "-javaagent:mocks.jar=skip=jacoco", "-jar", "junit-platform-console.jar"}}) ==
        "java -javaagent:mocks.jar=skip=jacoco -jar junit-platform-console.jar --select-method=a");
}

}  // namespace quorate::sim::program::framework_test
