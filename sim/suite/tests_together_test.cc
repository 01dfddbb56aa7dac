#include "sim/suite/tests_together.h"

#include <doctest/doctest.h>

namespace quorate::sim::program::tests_together_test {

using Names = std::set<std::string>;

const Framework& framework_with(std::string_view marks) {
  return *framework_of({"./t", {"./t"}}, "\177ELF" + std::string(marks));
}

// Each ^ in `progress` is a mark.
Names concurrent_in(const Framework& framework, std::string progress) {
  std::vector<std::size_t> marks;
  for (std::size_t at = 0; (at = progress.find('^')) != progress.npos; progress.erase(at, 1))
    marks.push_back(at);
  return concurrent_tests(framework, progress, marks);
}

// A letter for each of the tests a, b, c and old: unknown, skipped or passed.
std::string states_after(const TestResults& results, const Names& failed = {}) {
  const std::vector<ListedTest> listed{{"a"}, {"b"}, {"c"}, {"old", "", "disabled"}};
  std::string letters;
  for (const reports::RunTogether& test : tests_together(listed, results, failed, {}))
    letters += "usp"[static_cast<int>(test.state)];
  return letters;
}

TEST_CASE("together: a call belongs to the test that has begun, or to the next one that ends") {
  CHECK(concurrent_in(framework_with("GTEST_SHARD_INDEX"),
                      "^[ RUN      ] S.a\n[       OK ] S.a (0 ms)\n[ RUN      ] S.b\n^text\n^"
                      "[       OK ] S.b (9 ms)\n^[ RUN      ] S.c\n[       OK ] S.c (0 ms)\n") ==
        Names{"S.b"});
  CHECK(concurrent_in(framework_with("--allow-running-no-tests"),
                      "<TestCase name=\"a\">\n<OverallResult success=\"true\"/>\n</TestCase>\n"
                      "<TestCase name=\"b\">^\n<OverallResult success=\"true\"/>\n") == Names{"b"});
  CHECK(concurrent_in(framework_with("RUST_TEST_THREADS"),
                      "test a ... ok\ntest b ... ^ok\ntest c ... ok\n") == Names{"b"});
}

TEST_CASE("together: counts without names pass tests only if they leave no doubt") {
  const Framework& doctest = framework_with("dt-list-test-cases");
  const auto counted = [&doctest](const std::string& counts) {
    return doctest.results({0, {"[doctest] test cases: " + counts + " | 1 skipped"}});
  };
  CHECK(states_after(counted("3 | 3 passed | 0 failed")) == "ppps");
  CHECK(states_after(counted("2 | 2 passed | 0 failed")) == "uuus");
  CHECK(states_after(counted("3 | 2 passed | 1 failed"), {"b"}) == "pups");
  CHECK(states_after(counted("4 | 3 passed | 1 failed")) == "uuus");
  CHECK(states_after(doctest.results({})) == "uuus");
}

TEST_CASE("together: JUnit says which tests have waited") {
  const std::string xml = R"xml(<testcase name="a()" classname="T" time="0.001"/>
      <testcase name="b()[1]" classname="T" time="0"/>
      <testcase name="b()[2]" classname="T" time="0.05"/>)xml";
  const Launch launch{"java", {"java", "org.junit.platform.console.ConsoleLauncher"}};
  const std::vector<ListedTest> listed{{"T#a"}, {"T#b"}};
  const auto tests = tests_together(
      listed, framework_of(launch, "")->results({0, {}, {{"TEST-jupiter.xml", xml}}}), {}, {});
  CHECK(tests.at(0).state == reports::RunTogether::State::passed);
  CHECK_FALSE(tests.at(0).is_concurrent);
  CHECK(tests.at(1).is_concurrent);
}

}  // namespace quorate::sim::program::tests_together_test
