// Runs the samples of each format through the whole table.
//
// A sample in samples/NAME.txt is a title after "#### ", a line after "=> " for each cause that the
// table must find, and then the output of the program.
#include "sim/support/endings/formats.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "sim/support/endings/last_words.h"
#include "sim/support/endings/script_verdicts.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings::formats_test {

struct Sample {
  std::string title;
  std::string expected = {};
  Lines lines = {};
};

const std::string kFolder = QUORATE_SOURCE_ROOT "/sim/support/endings/samples/";

std::vector<Sample> samples_of(std::string_view name) {
  std::ifstream file(kFolder + std::string(name) + ".txt");
  std::vector<Sample> samples;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("#### "))
      samples.push_back({line});
    else if (line.starts_with("=> "))
      samples.back().expected += line + '\n';
    else
      samples.back().lines.push_back(reports::without_colours(line));
  }
  return samples;
}

std::string described(const Causes& causes) {
  constexpr const char* kCertainties[] = {"possible", "likely", "certain"};
  constexpr const char* kKinds[] = {"error", "assertion", "memory fault", "failed check"};
  std::string text;
  for (const Cause& cause : causes) {
    text += std::string("=> ") + kCertainties[static_cast<int>(cause.certainty)] + ' ' +
            kKinds[static_cast<int>(cause.kind)] + (cause.test.empty() ? "" : " of " + cause.test) +
            " | " + cause.headline;
    if (!cause.frames.empty())
      text += " | " + cause.frames.front().function + " at " +
              without_folder(cause.frames.front().place);
    text += '\n';
  }
  return text;
}

TEST_CASE("formats: the table finds in each sample what it must, and nothing else") {
  for (const Format& format : formats()) {
    INFO(std::string(format.name));
    Causes of_its_reader;
    for (const Sample& sample : samples_of(format.name)) {
      const Output output(sample.lines, kFolder);
      CHECK_MESSAGE(described(causes_in(output)) == sample.expected, sample.title);
      format.read(output, of_its_reader);
    }
    CHECK_FALSE(of_its_reader.empty());
  }
}

TEST_CASE("formats: the end of a framework's report is no further error") {
  for (const Format& format : formats())
    for (const Sample& sample : samples_of(format.name))
      CHECK_MESSAGE(
          last_words(Output(sample.lines), {.exit_code = 1}, Speaker::test).later_error == "",
          sample.title);
}

TEST_CASE("formats: a sample may be cut off anywhere, at either end") {
  for (const Format& format : formats())
    for (const Sample& sample : samples_of(format.name))
      for (auto cut = sample.lines.begin(); cut != sample.lines.end(); ++cut)
        for (const Lines& part : {Lines(sample.lines.begin(), cut), Lines(cut, sample.lines.end())})
          for (const Cause& cause : causes_in(Output(part)))
            REQUIRE_MESSAGE(cause.line < part.size(), sample.title);
}

bool has_failure(const Output& output) { return !failures_of_frameworks(output).empty(); }

TEST_CASE("formats: the last lines of a framework's report show that it has failed") {
  for (const std::string line : {"FAILED (failures=1)", "1 failed, 2 passed in 0.01s",
                                 "FAIL\tlog\t0.002s", "test result: FAILED. 0 passed; 1 failed",
                                 " 1 FAILED TEST", "Tests:       1 failed, 1 total"})
    CHECK_MESSAGE(has_failure(Output({line})), line);
  for (const std::string line :
       {"FAILED to connect, try 1", "3 failed writes in 20 ms", "FAIL", "2 errors so far in 3 s",
        "not ok 503, retrying", "not ok 503 retrying", "not ok 000 yet"})
    CHECK_FALSE_MESSAGE(has_failure(Output({line})), line);
  CHECK_FALSE(has_failure(Output({"not ok 502 retrying", "not ok 503 retrying", "ok 200"})));
  CHECK_FALSE(has_failure(Output({"not ok 503 - retrying"})));
  for (const std::string before : {"1..600", "ok 502 sums"})
    CHECK_MESSAGE(has_failure(Output({before, "not ok 503 orders"})), before);
  CHECK_FALSE(has_failure(Output({"not ok 2 - orders", "# fail 0", "# cancelled 0"})));
}

TEST_CASE("formats: the filtered failures of a long TAP suite are tests once it has exited") {
  for (const std::string dash : {"", "- "}) {
    const Lines lines{"not ok 150 " + dash + "orders", "not ok 470 " + dash + "stock"};
    CHECK(causes_in(Output(lines)).size() == 2);
    CHECK_FALSE(has_failure(Output(lines)));
  }
  CHECK(failures_of_frameworks(Output({"not ok 503 retrying", "not ok 7 orders"})).size() == 1);
}

TEST_CASE("formats: CTest's verdict counts for the frameworks that it has repeated") {
  const std::string failure = "FAILED (errors=1)",
                    pass = "100% tests passed, 0 tests failed out of 1";
  CHECK_FALSE(has_failure(Output({failure, pass})));
  CHECK_FALSE(has_failure(Output({"Test project /b", failure, pass})));
  CHECK(has_failure(Output({failure, "Test project /b", pass})));
  CHECK(has_failure(Output({pass, failure})));
  CHECK_FALSE(has_failure(Output({failure, "100% tests passed out of 1"})));
  CHECK(has_failure(Output({failure, "Test project /other", pass})));
  const std::string some = "50% tests passed, 1 tests failed out of 2", ran = "Ran 1 test in 0.1s";
  CHECK(has_failure(Output({failure, ran, "OK", some})));
  CHECK(has_failure(Output({failure, ran, "OK", "Test project /same", some})));
  CHECK_FALSE(has_failure(Output({failure, some, ran, "OK"})));
  CHECK_FALSE(has_failure(Output({failure, some, "Test project /same", pass})));
  CHECK_FALSE(has_failure(Output({failure, ran, "OK", "Test project /other", some, pass})));
}

TEST_CASE("formats: the pass of Cargo's next target is no retry, even if a pipe delays it") {
  const std::string failure = "test result: FAILED. 0 passed; 1 failed", start = "running 1 test",
                    pass = "test result: ok. 1 passed", error = "error: 1 target failed:";
  CHECK(has_failure(Output({failure, start, pass, error})));
  CHECK(has_failure(Output({failure, start, error, pass})));
  CHECK_FALSE(has_failure(Output({failure, start, error, pass, start, pass})));
}

TEST_CASE("formats: a framework's failure stands until the same framework has passed") {
  const std::map<std::string_view, std::string> passes{
      {"cargo_test", "test result: ok. 1 passed; 0 failed; 0 ignored"},
      {"catch2", "All tests passed (1 assertion in 1 test case)"},
      {"doctest", "[doctest] Status: SUCCESS!"},
      {"go_test", "PASS\nok  \tanother/package\t0.002s"},
      {"googletest",
       "[==========] 1 test from 1 test suite ran. (0 ms total)\n[  PASSED  ] 1 test."},
      {"jest", "Tests:       1 passed, 1 total"},
      {"junit", "OK (1 test)"},
      {"junit_launcher",
       "[         0 containers failed     ]\n[         0 tests failed          ]"},
      {"mocha", "  1 passing (4ms)"},
      {"node_test", "ℹ fail 0\nℹ cancelled 0"},
      {"pytest", "============ 1 passed, 1 warning in 0.01s ============"},
      {"tap", "1..1\nok 1 - keeps"},
      {"unittest", "Ran 1 test in 0.000s\n\nOK"},
      {"vitest", " Test Files  1 passed (1)"}};
  for (const Format& format : formats()) {
    CAPTURE(format.name);
    REQUIRE(passes.contains(format.name) == !format.pass.empty());
    for (Sample& sample : samples_of(format.name)) {
      CAPTURE(sample.title);
      const bool has_failed =
          contains_any(sample.expected, {"failed check"}) && !format.pass.empty();
      CHECK((has_failure(Output(sample.lines)) || !has_failed));
      if (!has_failed) continue;
      for (const std::string& line : split_lines(passes.at(format.name)))
        sample.lines.push_back(line);
      const Output again(sample.lines);
      if (const auto at = again.find(0, {"FAIL\t"})) {  // Go names the package, which must pass
        CHECK(has_failure(again));
        sample.lines.push_back("ok  " + std::string(again[*at].substr(again[*at].find('\t'))));
      }
      CHECK_FALSE(has_failure(again));
    }
  }
}

}  // namespace quorate::sim::endings::formats_test
