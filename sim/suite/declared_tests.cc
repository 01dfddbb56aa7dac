#include "sim/suite/declared_tests.h"

#include <algorithm>
#include <tuple>

#include "core/base/bad_input.h"
#include "sim/program/output/output_tail.h"
#include "sim/suite/project_disk.h"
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

ToolResult ask_tool(Arguments words, const Arguments& options) {
  words.insert(words.begin(), "env");
  words.insert(words.end(), options.begin(), options.end());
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
  const ToolResult result = ask_tool(tool.words, {"--show-only=json-v1"});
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

// Such a test is left to CTest, within the simulator. That is exact, but slower.
bool needs_ctest(const CtestEntry& entry) {
  for (const char* const property :
       {"DEPENDS", "ENVIRONMENT_MODIFICATION", "FAIL_REGULAR_EXPRESSION", "FIXTURES_REQUIRED",
        "PASS_REGULAR_EXPRESSION", "REQUIRED_FILES", "RESOURCE_GROUPS", "TIMEOUT_AFTER_MATCH",
        "WILL_FAIL"})
    if (entry[property] != nullptr) return true;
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
          found != entries.end() && std::ranges::count(names, earlier) == 0 &&
          (!cleans_up || found->second["FIXTURES_SETUP"] != nullptr))
        names.push_back(earlier);
  }
  for (std::string& one : names) one = literal_pattern(one);
  for (const char* const option :
       {"-R", "-tests-regex", "-E", "-exclude-regex", "-L", "-label-regex", "-LE", "-label-exclude",
        "-I", "-tests-information"})
    take_option(words, option);
  for (const char* const flag : {"-U", "--union", "--rerun-failed"}) std::erase(words, flag);
  words.insert(words.end(),
               {"-R", "^(" + join(names, "|") + ")$", "--output-on-failure", "--no-tests=error"});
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
  declared.skip_exit_code = std::atoi(string_of(entry["SKIP_RETURN_CODE"]).c_str());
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
    needs_ctest(entry) ? run_by_ctest(name, entries, test) : run_without_ctest(entry, test);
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

std::vector<Arguments> commands_that_speak_tap(Arguments words) {
  fs::path build = take_option(words, "-C");
  for (const std::string& word : words)
    if (word.starts_with("-C")) build = word.substr(2);
  std::vector<Arguments> commands;
  const JsonValue listing = parse_listing(contents_of(build / "meson-info/intro-tests.json"));
  for (const JsonValue& test : elements_of(&listing))
    if (text_member(&test, "protocol") == "tap")
      commands.push_back(texts_in(member_of(&test, "cmd")));
  return commands;
}

Invocation test_in_meson_log(const JsonValue& entry, const Invocation& tool) {
  constexpr int kSkipExitCode = 77;
  Invocation test = new_declared_test(tool, text_member(&entry, "name"));
  const Arguments wrapped = texts_in(member_of(&entry, "command"));
  test.folder = between(text_member(&entry, "stdout"), "\n# ");
  if (std::ssize(wrapped) <= kWordsOfMesonWrapper || test.folder.empty())
    throw BadInput("Meson can't start the test " + reading::in_quotes(test.declared->name));
  test.words.assign(wrapped.begin() + kWordsOfMesonWrapper, wrapped.end());
  for (const auto& [name, value] : members_of(member_of(&entry, "env")))
    if (name == "MALLOC_PERTURB_" || !is_unsteady_variable(name))
      test.variables[name] = string_of(&value);
  test.declared->should_fail = text_member(&entry, "result") == "UNEXPECTEDPASS";
  test.declared->skip_exit_code = kSkipExitCode;
  return test;
}

Built tests_of_meson(const Invocation& tool) {
  const TempFolder logs("quorate");  // private, as the log has the values of variables
  Arguments words = tool.words;
  take_option(words, "-maxfail");
  words.insert(words.begin(), "MALLOC_PERTURB_=165");  // or Meson would draw one at random
  const ToolResult result = ask_tool(words, {kMesonWrapper, "--repeat=1", "--timeout-multiplier=0",
                                             "--logbase", fs::path(logs.path()) / "log"});
  Built built;
  for (const fs::directory_entry& log : fs::directory_iterator(logs.path()))
    if (log.path().extension() == ".json")
      for (const std::string& line : split_lines(contents_of(log)))
        built.programs.push_back({"", test_in_meson_log(parse_listing(line), tool)});
  if (built.programs.empty() && !result.has_succeeded) refuse_listing(result);
  for (const Arguments& command : commands_that_speak_tap(tool.words))
    for (auto& [prefix, test] : built.programs)
      if (std::search(test.words.begin(), test.words.end(), command.begin(), command.end()) !=
          test.words.end())
        test.declared->speaks_tap = true;
  return built;
}

}  // namespace

bool declares_tests(const Arguments& words) {
  const Arguments own = without_env({words, {}}).words;
  const auto has_any = [&own](StringList options) {
    return std::ranges::any_of(
        own, [&](const std::string& word) { return starts_with_any(word, options); });
  };
  const std::string program = without_folder(own.front());
  if (program == "ctest")
    return !has_any(
        {"-S", "--script", "-D", "--dashboard", "-T", "--test-action", "--build-and-test"});
  return program == "meson" && own.size() > 1 && own[1] == "test" &&
         !has_any({"--wrap", "--gdb", "--list"});
}

Built list_declared_tests(const Invocation& tool) {
  const bool is_ctest = without_folder(without_env(tool).words.front()) == "ctest";
  Built built = is_ctest ? tests_of_ctest(tool) : tests_of_meson(tool);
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
