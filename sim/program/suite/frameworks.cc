#include "sim/program/suite/frameworks.h"

#include <algorithm>

#include "sim/json/wording.h"

namespace quorate::sim::program {

namespace {

using TestNames = std::vector<std::string>;

// Removes the positional arguments that `is_filter` accepts. `valued`: the options that take a
// word.
void remove_filters(Arguments& words, const reading::Words& valued,
                    bool (*is_filter)(const std::string&)) {
  for (auto word = words.end(); --word != words.begin();)
    if (!word->starts_with('-') && std::ranges::count(valued, word[-1]) == 0 && is_filter(*word))
      word = words.erase(word);
}

// The first of those characters outside of brackets, or else the end.
std::size_t find_outermost(std::string_view pattern, char wanted) {
  int depth = 0;
  for (std::size_t at = 0; at < pattern.size(); at += pattern[at] == '\\' ? 2 : 1) {
    if (depth == 0 && pattern[at] == wanted) return at;
    depth +=
        (pattern[at] == '(' || pattern[at] == '[') - (pattern[at] == ')' || pattern[at] == ']');
  }
  return pattern.size();
}

// Go can't list subtests, so the part of a filter that selects them becomes a part of the name.
TestNames list_go(const Arguments& given, const Lister& run) {
  TestNames names;
  Arguments words = given;
  std::string rest = take_option(words, "-test.run");
  do {
    const std::string filter = rest.substr(0, find_outermost(rest, '|'));
    const std::size_t slash = find_outermost(filter, '/');
    for (const std::string& line : run({"-test.list=(" + filter.substr(0, slash) + ')'}))
      if ((line.starts_with("Test") || line.starts_with("Example") || line.starts_with("Fuzz")) &&
          line.find_first_of(" :.") == line.npos)
        names.push_back(line + filter.substr(slash));
    rest.erase(0, filter.size() + 1);
  } while (!rest.empty());
  return names;
}
void select_go(Arguments& words, const std::string& test) {
  take_option(words, "-test.run");
  words.insert(words.begin() + 1,
               "-test.run=^" + std::string(test).insert(find_outermost(test, '/'), "$"));
}

TestNames list_rust(const Arguments& /*given*/, const Lister& run) {
  TestNames names;
  for (const std::string& line : run({"--list"}))
    if (line.ends_with(": test")) names.push_back(line.substr(0, line.rfind(':')));
  return names;
}
void select_rust(Arguments& words, const std::string& test) {
  remove_filters(
      words,
      {"--skip", "--test-threads", "--color", "--format", "--logfile", "--shuffle-seed", "-Z"},
      [](const std::string&) { return true; });
  for (const std::string word : {"--exact", "--nocapture", test.c_str()})
    if (word == test || std::ranges::count(words, word) == 0) words.push_back(word);
}

TestNames list_gtest(const Arguments& /*given*/, const Lister& run) {
  TestNames names;
  std::string suite;
  for (const std::string& line : run({"--gtest_list_tests"})) {
    const std::string name = line.substr(0, line.find("  # "));
    if (!name.starts_with("  "))
      suite = name;
    else if (suite.ends_with('.'))
      names.push_back(suite + name.substr(2));
  }
  return names;
}
void select_gtest(Arguments& words, const std::string& test) {
  words.push_back("--gtest_filter=" + test);
}

TestNames list_doctest(const Arguments& /*given*/, const Lister& run) {
  TestNames names;
  int rules = 0;
  for (const std::string& line : run({"--dt-list-test-cases"}))
    if (line.starts_with("=========="))
      ++rules;
    else if (rules == 1)
      names.push_back(line);
  return names;
}
void select_doctest(Arguments& words, const std::string& test) {
  for (const char* const name : {"-tc", "-test-case", "-dt-tc", "-dt-test-case"})
    take_option(words, name);
  std::string& filter = words.emplace_back("--dt-test-case=");
  for (const char c : test)
    filter += c == ',' ? "\\," : c == '\\' || c == '*' ? "?" : std::string(1, c);
}

TestNames list_pytest(const Arguments& /*given*/, const Lister& run) {
  TestNames names;
  for (const std::string& line :
       run({"--collect-only", "--verbosity=-1", "--rootdir=.", "--disable-warnings"}))
    if (line.find("::") < line.find(' ')) names.push_back(line);
  return names;
}
void select_pytest(Arguments& words, const std::string& test) {
  remove_filters(words,
                 {"-k", "-m", "-p", "--ignore", "--deselect", "--rootdir", "--confcutdir",
                  "--basetemp", "--cov"},
                 [](const std::string& word) {
                   std::error_code none;
                   return word.ends_with(".py") || word.find(".py::") != word.npos ||
                          std::filesystem::is_directory(word, none);
                 });
  words.push_back(test);
}

}  // namespace

const Framework* framework_of(const Arguments& words, std::string_view contents) {
  static const Framework kFrameworks[] = {
      {{}, list_pytest, select_pytest, " 1 skipped in "},
      {{"testing.(*M).Run"}, list_go, select_go, "testing: warning: no tests to run", true},
      {{"RUST_TEST_THREADS"}, list_rust, select_rust, "test result: ok. 0 passed;", true},
      {{"GTEST_SHARD_INDEX", "_ZN7testing4TestC2Ev"},
       list_gtest,
       select_gtest,
       "[  PASSED  ] 0 tests."},
      {{"dt-list-test-cases"}, list_doctest, select_doctest, "[doctest] test cases: 0 |"}};
  const reading::Words as_module{"-m", "pytest"};
  const std::string name = std::filesystem::path(words.front()).filename();
  if (name.starts_with("pytest") || name.starts_with("py.test") ||
      (name.starts_with("py") &&
       std::search(words.begin(), words.end(), as_module.begin(), as_module.end()) != words.end()))
    return &kFrameworks[0];
  for (const Framework& one : kFrameworks)
    for (const std::string_view mark : one.marks)
      if (contents.starts_with("\177ELF") && contents.find(mark) != contents.npos) return &one;
  return nullptr;
}

std::string take_option(Arguments& words, const std::string& name) {
  std::string value;
  for (auto word = words.begin() + 1; word != words.end();) {
    const std::string option = word->substr(word->starts_with("--") ? 1 : 0);
    const int count = option.starts_with(name + '=')              ? 1
                      : option == name && word + 1 != words.end() ? 2
                                                                  : 0;
    if (count > 0) value = count == 1 ? option.substr(name.size() + 1) : word[1];
    word = count == 0 ? word + 1 : words.erase(word, word + count);
  }
  return value;
}

}  // namespace quorate::sim::program
