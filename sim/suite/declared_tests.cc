#include "sim/suite/declared_tests.h"

#include <algorithm>
#include <cstring>
#include <iterator>
#include <tuple>

#include "core/base/bad_input.h"
#include "core/base/parse_number.h"
#include "sim/program/output/output_tail.h"
#include "sim/suite/frameworks/arguments.h"
#include "sim/suite/project_disk.h"
#include "sim/suite/tool_report.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/system/temp_folder.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using reading::JsonValue;

// ---- the tools' JSON, in which a missing value counts as an empty one

JsonValue parse_listing(std::string_view text) {
  return reading::parse_json(text, "the list of tests", text.size());
}

std::string string_of(const JsonValue* value) {
  if (value == nullptr) return "";
  return value->text() ? *value->text() : value->number() ? value->number()->digits : "";
}

// ---- either tool

// Moves `env NAME=VALUE` from the words to the variables.
Invocation without_env(Invocation tool) {
  if (tool.words.size() > 1 && tool.words.front() == "env") tool.words.erase(tool.words.begin());
  tool.words = without_assignments(tool.words, tool.variables);
  return tool;
}

bool is_ctest(const Invocation& tool) {
  return without_folder(without_env(tool).words.front()) == "ctest";
}

ToolResult ask_tool(Arguments words) {
  words.insert(words.begin(), "env");
  return run_tool(std::move(words));
}

[[noreturn]] void refuse_listing(const ToolResult& result) {
  OutputTail tail;
  for (const std::string& line : split_lines(result.output + result.errors)) tail.hear("", line);
  throw BadInput(
      "the command fails outside of the simulator, where it only builds and lists its tests" +
      tail.text());
}

// Returns the tool's own invocation, for the caller to change into that of the test.
Invocation new_declared_test(const Invocation& tool, const std::string& name) {
  Invocation test = without_env(tool);
  test.declared = DeclaredTest{reports::printable(name), project_of(tool.folder)};
  return test;
}

// ---- CTest

struct CtestEntry {
  Arguments command;
  JsonValue properties;

  const JsonValue* operator[](std::string_view name) const { return member_of(&properties, name); }
};
using CtestEntries = std::multimap<std::string, CtestEntry>;  // by name

CtestEntries entries_of_ctest(const Invocation& tool) {
  // A word of the user's before our option could take it as a value, and the tests would run.
  Arguments words = tool.words;
  words.insert(words.end() - std::ssize(without_env(tool).words) + 1, "--show-only=json-v1");
  // A listing would replace the user's last reports by empty ones.
  for (const char* const option : {"-output-junit", "-output-log", "-O"})
    take_option(words, option);
  const ToolResult result = ask_tool(words);
  const std::size_t begin = ('\n' + result.output).find("\n{");
  if (!result.has_succeeded || begin == std::string::npos) refuse_listing(result);
  CtestEntries entries;
  const JsonValue listing = parse_listing(result.output.substr(begin));
  for (const JsonValue& test : elements_of(member_of(&listing, "tests"))) {
    reading::JsonObject properties;
    for (const JsonValue& one : elements_of(member_of(&test, "properties")))
      if (const JsonValue* const value = member_of(&one, "value"))
        properties.push_back({text_member(&one, "name"), *value});
    entries.emplace(text_member(&test, "name"),
                    CtestEntry{texts_in(member_of(&test, "command")), properties});
  }
  return entries;
}

// clang-format off
constexpr std::string_view kKnownProperties[] = {
    // run_without_ctest() applies these.
    "ENVIRONMENT", "SKIP_REGULAR_EXPRESSION", "SKIP_RETURN_CODE", "TIMEOUT", "WORKING_DIRECTORY",
    // These only describe a test, or say when it runs among others.
    "COST", "DEF_SOURCE_LINE", "FIXTURES_SETUP", "LABELS", "PROCESSORS", "RESOURCE_LOCK",
    "RUN_SERIAL"};
// clang-format on

// Such a test is left to CTest, within the simulator. That is exact, but slower.
bool needs_ctest(const CtestEntry& entry, Arguments words) {
  if (!take_option(words, "-preset").empty()) return true;  // the list lacks what a preset adds
  for (const auto& [name, value] : members_of(&entry.properties))
    if (!std::ranges::contains(kKnownProperties, name)) return true;
  if (string_of(entry["SKIP_RETURN_CODE"]) == "0") return true;
  return std::ranges::any_of(
      texts_in(entry["SKIP_REGULAR_EXPRESSION"]), [](const std::string& pattern) {
        return contains_any(pattern, {"^", "$", "\n"}) || !LinePattern(pattern).problem().empty();
      });
}

std::string literal_pattern(const std::string& name) {
  return with_backslashes(name, R"(\^$.*+?()[]|)");
}

// Narrows the user's command to that test, and to those that must run before it.
void run_by_ctest(const std::string& name, const CtestEntries& entries, Invocation& test) {
  Arguments names{name}, &words = test.words;
  for (std::size_t nth = 0; nth < names.size(); ++nth) {
    const CtestEntry& entry = entries.find(names[nth])->second;
    const bool cleans_up = entry["FIXTURES_CLEANUP"] != nullptr;  // it depends on all users
    for (const std::string& earlier : texts_in(entry["DEPENDS"]))
      if (const auto found = entries.find(earlier);
          found != entries.end() && !std::ranges::contains(names, earlier) &&
          (!cleans_up || found->second["FIXTURES_SETUP"] != nullptr))
        names.push_back(earlier);
  }
  for (std::string& one : names) one = literal_pattern(one);
  for (const char* const option :
       {"-R", "-tests-regex", "-E", "-exclude-regex", "-L", "-label-regex", "-LE", "-label-exclude",
        "-I", "-tests-information", "-repeat", "-repeat-until-fail"})
    take_option(words, option);
  for (const char* const flag : {"-U", "--union", "--rerun-failed"}) {
    const auto end = end_of_options(words);
    words.erase(std::remove(words.begin(), end, flag), end);
  }
  add_options(words,
              {"-R", "^(" + join(names, "|") + ")$", "--output-on-failure", "--no-tests=error"});
  add_options(words, ctest_report_options());
  test.declared->skip_patterns = {" - " + names.front() + R"( \(Skipped\)$)"};
}

void run_without_ctest(const CtestEntry& entry, Invocation& test) {
  constexpr long kLongestTimeoutS = 1'000'000;
  const std::string timeout = entry["TIMEOUT"] == nullptr ? take_option(test.words, "-timeout")
                                                          : string_of(entry["TIMEOUT"]);
  test.words = entry.command;
  test.folder = fs::weakly_canonical(fs::path(test.folder) / string_of(entry["WORKING_DIRECTORY"]));
  for (const std::string& both : texts_in(entry["ENVIRONMENT"]))
    if (const std::size_t sign = both.find('='); sign != both.npos)
      test.variables[both.substr(0, sign)] = both.substr(sign + 1);
  DeclaredTest& declared = *test.declared;
  declared.skip_exit_code = parse_number<int>(string_of(entry["SKIP_RETURN_CODE"])).value_or(0);
  declared.skip_patterns = texts_in(entry["SKIP_REGULAR_EXPRESSION"]);
  if (const auto seconds = std::atof(timeout.c_str()); seconds > 0 && seconds < kLongestTimeoutS)
    declared.timeout_ms = static_cast<std::uint32_t>(seconds * 1000);
}

Built tests_of_ctest(const Invocation& tool) {
  const CtestEntries entries = entries_of_ctest(tool);
  Built built;
  for (const auto& [name, entry] : entries) {
    if (entry["DISABLED"] != nullptr) continue;
    if (entry.command.empty())
      throw BadInput("CTest can't find the program of the test " + reading::in_quotes(name) +
                     "; build it first");
    Invocation test = new_declared_test(tool, name);
    needs_ctest(entry, tool.words) ? run_by_ctest(name, entries, test)
                                   : run_without_ctest(entry, test);
    built.programs.push_back({"", std::move(test)});
  }
  if (const std::size_t disabled = entries.size() - built.programs.size(); disabled > 0)
    built.not_swept = reports::counted(disabled, "disabled test");
  return built;
}

// ---- Meson

// Meson's introspection knows neither the user's selection, nor setups, nor `should_fail`. So Meson
// runs this in place of each test, and its log tells the rest. It passes under every protocol.
constexpr const char* kMesonWrapper =
    R"sh(--wrapper=/bin/sh -c 'echo 1..1; echo ok; echo "# $(pwd -P)"' sh)sh";
constexpr std::ptrdiff_t kWordsOfMesonWrapper = 4;

JsonValue meson_info(Arguments words, const char* file) {
  fs::path build = take_option(words, "-C");
  for (const std::string& word : words)
    if (word.starts_with("-C")) build = word.substr(2);
  return parse_listing(contents_of(build / "meson-info" / file));
}

// Returns the test's entry in Meson's introspection, or null. Its name in the log has a prefix.
const JsonValue* declaration_of(const Invocation& test, const JsonValue& declarations) {
  const JsonValue* best = nullptr;
  for (const JsonValue& one : elements_of(&declarations)) {
    const std::string name = text_member(&one, "name");
    if (!test.declared->name.ends_with(reports::printable(name)) ||
        name.size() < text_member(best, "name").size())
      continue;
    const Arguments command = texts_in(member_of(&one, "cmd")), &words = test.words;
    if (std::search(words.begin(), words.end(), command.begin(), command.end()) != words.end())
      best = &one;
  }
  return best;
}

// Returns the argument that selects the test. Since Meson 1.2 that is a pattern.
std::string meson_selector(const JsonValue& declaration, const Arguments& words) {
  const JsonValue info = meson_info(words, "meson-info.json");
  const std::string version = text_member(member_of(&info, "meson_version"), "full");
  const bool is_pattern = ::strverscmp(version.c_str(), "1.2") >= 0;
  std::string selector = ":";
  for (const char c : text_member(&declaration, "name"))
    selector += is_pattern && std::strchr("*?[", c) ? std::string{'[', c, ']'} : std::string{c};
  return selector;
}

// Narrows the user's command to that test.
void run_by_meson(const JsonValue& declaration, Invocation& test) {
  Arguments& words = test.words;
  take_option(words, "-slice");
  words.erase(end_of_options(words), words.end());  // further names of tests
  remove_positionals(words, {"-C", "-j", "-k", "-t", "--exclude", "--logbase", "--max-lines",
                             "--maxfail", "--no-suite", "--num-processes", "--repeat", "--setup",
                             "--suite", "--test-args", "--timeout-multiplier"});
  words.insert(words.begin() + 1, {"test", meson_selector(declaration, words)});
  add_options(words, {"--no-rebuild", "--repeat=1", "--timeout-multiplier=0", "--print-errorlogs"});
  add_options(words, meson_report_options());
  test.declared->skip_patterns = {"^Skipped: +[1-9]"};
}

Invocation test_in_meson_log(const JsonValue& entry, const JsonValue& declarations,
                             const Invocation& tool) {
  constexpr int kSkipExitCode = 77;
  Invocation test = new_declared_test(tool, text_member(&entry, "name"));
  const Arguments wrapped = texts_in(member_of(&entry, "command"));
  test.folder = between(text_member(&entry, "stdout"), "\n# ");
  if (std::ssize(wrapped) <= kWordsOfMesonWrapper || test.folder.empty())
    throw BadInput("Meson can't start the test " + reading::in_quotes(test.declared->name));
  test.words.assign(wrapped.begin() + kWordsOfMesonWrapper, wrapped.end());
  const JsonValue* const declaration = declaration_of(test, declarations);
  const std::string result = text_member(&entry, "result"),
                    protocol = text_member(declaration, "protocol");
  // Any other result of the wrapper comes from a keyword that is not known here.
  const bool is_known = starts_with_any(result, {"OK", "UNEXPECTEDPASS"}) &&
                        starts_with_any(protocol, {"exitcode", "gtest", "tap"});
  if (!is_known && declaration != nullptr) {
    test = new_declared_test(tool, test.declared->name);
    run_by_meson(*declaration, test);
    return test;
  }
  for (const auto& [name, value] : members_of(member_of(&entry, "env")))
    if (name == "MALLOC_PERTURB_" || !is_unsteady_variable(name))
      test.variables[name] = string_of(&value);
  test.declared->should_fail = result == "UNEXPECTEDPASS";
  test.declared->speaks_tap = protocol == "tap";
  test.declared->skip_exit_code = kSkipExitCode;
  return test;
}

Built tests_of_meson(const Invocation& tool) {
  const TempFolder logs("quorate");  // private, as the log has the values of variables
  Arguments words = tool.words;
  take_option(words, "-maxfail");
  words.insert(words.begin(), "MALLOC_PERTURB_=165");  // or Meson would draw one at random
  add_options(words, {kMesonWrapper, "--repeat=1", "--timeout-multiplier=0", "--logbase",
                      fs::path(logs.path()) / "log"});
  const ToolResult result = ask_tool(words);
  std::string entries;
  for (const fs::directory_entry& log : fs::directory_iterator(logs.path()))
    if (log.path().extension() == ".json") entries += contents_of(log);
  if (entries.empty() && !result.has_succeeded) refuse_listing(result);
  const bool has_benchmarks = std::ranges::contains(words, "--benchmark");
  const JsonValue declarations =
      meson_info(words, has_benchmarks ? "intro-benchmarks.json" : "intro-tests.json");
  Built built;
  for (const std::string& line : split_lines(entries))
    built.programs.push_back({"", test_in_meson_log(parse_listing(line), declarations, tool)});
  return built;
}

}  // namespace

bool declares_tests(const Arguments& words) {
  Arguments own = without_env({words, {}}).words;
  const auto has_any = [&own](StringList options) {
    return std::any_of(own.begin(), end_of_options(own),
                       [&](const std::string& word) { return starts_with_any(word, options); });
  };
  const std::string program = without_folder(own.front());
  if (program == "ctest")
    return !has_any(
        {"-S", "--script", "-D", "--dashboard", "-T", "--test-action", "--build-and-test"});
  return program == "meson" && own.size() > 1 && own[1] == "test" &&
         !has_any({"--wrap", "--gdb", "--list"});
}

Invocation without_building(Invocation tool) {
  if (!is_ctest(tool)) add_options(tool.words, {"--no-rebuild"});
  return tool;
}

Built list_declared_tests(const Invocation& tool) {
  Built built = is_ctest(tool) ? tests_of_ctest(tool) : tests_of_meson(tool);
  if (built.programs.empty()) throw BadInput("the command selects no test");
  std::ranges::sort(built.programs, {}, [](const BuiltProgram& one) {
    const Invocation& test = one.invocation;
    return std::tie(test.declared->name, test.words, test.folder, test.variables);
  });
  std::map<std::string, int> uses;
  for (auto& [prefix, test] : built.programs)
    if (const int use = ++uses[test.declared->name]; use > 1)
      test.declared->name += " #" + std::to_string(use);
  return built;
}

}  // namespace quorate::sim::program
