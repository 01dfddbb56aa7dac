#include "sim/program/system/known_frameworks.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <span>

namespace quorate::sim::program {

namespace {

bool calls_unittest_main(const std::string& script) {
  return std::ranges::any_of(split_lines(script), [](const std::string& line) {
    return line.find("unittest.main(") < line.find_first_of("#`");
  });
}

bool is_pytest_command(const std::string& path) {
  return starts_with_any(without_folder(path), {"pytest", "py.test"}) && !path.ends_with(".py");
}

}  // namespace

std::size_t first_positional(const Arguments& words, StringList valued) {
  std::size_t at = 1;
  while (at < words.size() && words[at].starts_with('-'))
    at += std::ranges::contains(valued, words[at]) ? 2 : 1;
  return std::min(at, words.size());
}

Arguments with_module_apart(Arguments words) {
  const std::size_t end = end_of_python_options(words);
  for (std::size_t at = 1; at < end; ++at) {
    const std::size_t letter = words[at].find_first_not_of("bBdEiIOPqsSuvx", 1);
    if (!words[at].starts_with('-') || letter == std::string::npos || words[at][letter] != 'm')
      continue;
    Arguments apart{words[at].substr(0, letter), "-m", words[at].substr(letter + 1)};
    std::erase_if(apart, [](const std::string& word) { return word.empty() || word == "-"; });
    words.insert_range(words.erase(words.begin() + static_cast<std::ptrdiff_t>(at)), apart);
    break;
  }
  return words;
}

std::size_t end_of_python_options(const Arguments& words) {
  const std::size_t end = first_positional(words, {"-W", "-X", "--check-hash-based-pycs"});
  return words[end - 1] == "-m" || words[end - 1] == "-c" ? end - 1 : end;
}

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

std::size_t start_of_launcher(const Arguments& words) {
  for (std::size_t at = 1; at < words.size(); ++at)
    if (words[at] == "org.junit.platform.console.ConsoleLauncher" ||
        (words[at - 1] == "-jar" && contains_any(words[at], {"junit-platform-console"})))
      return at + 1;
  return 0;
}

std::optional<KnownFramework> framework_in_command(
    const Arguments& words, const std::function<std::string(const std::string& word)>& script) {
  using enum KnownFramework;
  const auto word = [&words](std::size_t at) { return at < words.size() ? words[at] : ""; };
  const std::string program = without_folder(word(0));
  if (is_pytest_command(program)) return pytest;
  if (program == "java") return start_of_launcher(words) > 0 ? junit : none;
  if (program == "go") return word(first_positional(words, {"-C"})) == "test" ? go_tool : none;
  if (program == "node" || program == "nodejs") {
    const std::size_t file = first_file_of_node(words);
    const bool is_test = std::ranges::contains(std::span(words).first(file), "--test") ||
                         (file < words.size() &&
                          contains_any(script(word(file)), {"'node:test'", R"("node:test")"}));
    return is_test ? node : none;
  }
  if (!starts_with_any(program, {"python", "pypy"})) return {};
  if (const Arguments apart = with_module_apart(words); apart != words)
    return framework_in_command(apart, script);
  const std::size_t end = end_of_python_options(words);
  const bool is_module = word(end) == "-m";
  if (is_module ? word(end + 1) == "pytest" : is_pytest_command(word(end))) return pytest;
  if (is_module ? word(end + 1) == "unittest" : calls_unittest_main(script(word(end))))
    return unittest;
  return {};  // a compiled test may have such a name, too
}

bool is_other_test_runner(const Arguments& words) {
  static const std::set<std::string> runners{"ctest", "jest",    "mocha", "_mocha", "vitest", "ava",
                                             "tap",   "jasmine", "tape",  "bats",   "prove"};
  static const std::set<std::string> interpreters{"node", "nodejs", "bash", "perl"};
  if (words.empty()) return false;
  const std::string program = without_folder(words[0]);
  if (program == "java") return std::ranges::contains(words, "org.junit.runner.JUnitCore");
  const std::size_t at = interpreters.contains(program) ? first_file_of_node(words) : 0;
  return at < words.size() && runners.contains(std::filesystem::path(words[at]).stem());
}

KnownFramework framework_in_program(std::string_view contents) {
  using enum KnownFramework;
  if (!contents.starts_with("\177ELF")) return none;
  if (contains_any(contents, {"testing.(*M).Run", "testing.MainStart"})) return go;
  if (contains_any(contents, {"RUST_TEST_THREADS"})) return rust;
  if (contains_any(contents, {"GTEST_SHARD_INDEX", "_ZN7testing4TestC2Ev"})) return googletest;
  if (contains_any(contents, {"dt-list-test-cases"})) return doctest;
  if (contains_any(contents, {"--list-test-names-only"})) return catch2_version_2;
  if (contains_any(contents, {"--allow-running-no-tests", "libCatch2"})) return catch2_version_3;
  return none;
}

}  // namespace quorate::sim::program
