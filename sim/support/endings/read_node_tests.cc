// The test frameworks of Node: mocha, jest, vitest, and the two reporters of its own runner. One of
// these is the Test Anything Protocol, which others print as well.
#include <charconv>
#include <map>

#include "sim/support/endings/origins.h"
#include "sim/support/endings/readers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

// The suites and tests that are open at a line.
class OpenTests {
 public:
  void open(std::string_view line, const std::string& name) {
    std::string whole = whole_name(line, name);
    names_.erase(names_.lower_bound(indentation_of(line)), names_.end());
    names_[indentation_of(line)] = std::move(whole);
  }
  // "bank/closes"
  std::string whole_name(std::string_view line, const std::string& name) const {
    const auto inner = names_.lower_bound(indentation_of(line));
    return inner == names_.begin() ? name : std::prev(inner)->second + '/' + name;
  }

 private:
  std::map<std::size_t, std::string> names_;  // by indentation
};

// "/src/a.js:3" of "f (file:///src/a.js:3:28)". Empty in Node itself, and in packages.
std::string node_source(std::string call) {
  if (call.ends_with(" {")) call.resize(call.size() - 2);  // the fields of the error follow
  if (call.ends_with(')')) call = call.substr(call.find('(') + 1);
  if (call.starts_with("async ")) call = between(call, " ");
  if (call.starts_with("file://")) call = between(call, "//");
  if (origin_of("", call) != Origin::user || call.starts_with("node_modules/")) return {};
  const std::size_t column = call.rfind(':');
  return column != call.npos && call.find(':') < column ? call.substr(0, column) : "";
}

// Each line of a field in the block of YAML that follows a result, except for empty ones.
Lines tap_field(const Output& output, std::size_t result, const std::string& key) {
  if (output.text(result + 1) != "---") return {};
  const std::size_t depth = indentation_of(output[result + 1]);
  const std::string beginning = std::string(depth, ' ') + key + ": ";
  for (std::size_t at = result + 2; output.is_indented(at) && output.text(at) != "..."; ++at) {
    if (!output[at].starts_with(beginning)) continue;
    const std::string value = between(output[at], ": ");
    if (starts_with_any(value, {"'", "\"", "`"})) return {value.substr(1, value.size() - 2)};
    if (!value.starts_with('|')) return {value};
    Lines lines;
    while (indentation_of(output[++at]) > depth)
      if (!output.text(at).empty()) lines.push_back(output.text(at));
    return lines;
  }
  return {};
}

std::string tap_name(std::string_view escaped) {
  std::string name;
  for (std::size_t at = 0; at < escaped.size(); ++at)
    name += escaped[starts_with_any(escaped.substr(at), {"\\#", "\\\\"}) ? ++at : at];
  return name;
}

// `calls`: the stack of the error, and last the place where the test is defined.
Cause node_check(const std::string& test, const Lines& error, const Lines& calls, std::size_t at) {
  constexpr std::size_t kMostLines = 4;
  std::string source;
  for (const std::string& call : calls)
    if (source.empty()) source = node_source(call);
  Cause check = failed_check(test, source, error.empty() ? "" : error.front(), at);
  for (std::size_t nth = 1; nth < std::min(error.size(), kMostLines); ++nth)
    check.headline += ' ' + error[nth];
  return check;
}

// What is indented below "✖ NAME (1.5ms)": the error, its calls and its fields.
Cause spec_check(const Output& output, std::size_t result, const std::string& test) {
  Lines error, calls;
  for (std::size_t at = result + 1; indentation_of(output[at]) > indentation_of(output[result]);
       ++at) {
    const std::string text = output.text(at);
    if (text.starts_with("at "))
      calls.push_back(between(text, "at "));
    else if (!text.empty() && calls.empty())
      error.push_back(text);
  }
  if (output[result - 1].starts_with("test at "))
    calls.push_back(between(output[result - 1], " at "));
  return node_check(test, error, calls, result);
}

// Whether a plan such as "1..3" has announced more results than follow it.
bool has_unfinished_plan(const Output& output) {
  std::size_t planned = 0, results = 0;
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string_view line = output[at];
    if (line == "ok" || starts_with_any(line, {"ok ", "not ok"})) ++results;
    if (line.starts_with("1..") && results == 0)
      std::from_chars(line.data() + 3, line.data() + line.size(), planned);
  }
  return results < planned;
}

// Returns the number of a result such as "not ok 3 - sums", or 0 if the line is none.
std::size_t tap_number(std::string_view line) {
  if (line.starts_with("not ")) line.remove_prefix(std::string_view("not ").size());
  if (!line.starts_with("ok ")) return 0;
  std::size_t number = 0;
  const char* const end = line.data() + line.size();
  const char* const next = std::from_chars(line.data() + line.find(' ') + 1, end, number).ptr;
  return next == end || *next == ' ' ? number : 0;
}

// The error in the lines [at, end): its message, perhaps a diff or an excerpt of the code, and
// calls.
Cause check_in_section(const Output& output, const std::string& test, std::size_t at,
                       std::size_t end) {
  Lines error, calls;
  bool is_in_message = true;
  std::size_t last = at;
  for (std::size_t nth = at; nth < end; ++nth) {
    const std::string text = output.text(nth);
    const bool is_call = output.is_indented(nth) && starts_with_any(text, {"at ", "❯ "});
    const std::size_t bar = text.find('|');
    const bool is_code = bar != text.npos && text.find_first_not_of("> 0123456789") == bar;
    if (is_call) {
      calls.push_back(text.starts_with("at ") ? between(text, " ")
                                              : text.substr(text.rfind(' ') + 1));
      last = nth;
    }
    if (is_call || is_code || starts_with_any(text, {"+ expected", "- Expected", "⎯"}))
      is_in_message = false;
    if (is_in_message && !text.empty()) error.push_back(text);
  }
  Cause check = node_check(test, error, calls, at - 1);
  check.end = last + 1;
  return check;
}

// Returns the first line from there on that has one of those beginnings, or else output.size().
std::size_t next_heading(const Output& output, std::size_t at, StringList beginnings) {
  while (at < output.size() && !starts_with_any(output[at], beginnings)) ++at;
  return std::min(at, output.size());
}

}  // namespace

void read_tap(const Output& output, Causes& found) {
  const std::size_t first = found.size();
  OpenTests tests;
  for (std::size_t at = 0; at < output.size(); ++at) {
    std::string_view name = trimmed(output[at]);
    if (name.starts_with("# Subtest: ")) tests.open(output[at], tap_name(between(name, ": ")));
    if (!name.starts_with("not ok ") || tap_number(name) == 0 || contains_any(name, {" # TODO"}) ||
        tap_field(output, at, "failureType") == Lines{"subtestsFailed"})
      continue;
    name.remove_prefix(std::string_view("not ok ").size());
    const std::size_t number_end = name.find(' ');
    // The number changes with each new test, so it names only a test without words.
    if (const std::size_t words = name.find_first_not_of(" -", number_end); words != name.npos)
      name.remove_prefix(words);
    Lines calls = tap_field(output, at, "stack");
    for (const std::string& location : tap_field(output, at, "location")) calls.push_back(location);
    const Lines error = output.text(at + 1).starts_with("# ") ? Lines{between(output[at + 1], "# ")}
                                                              : tap_field(output, at, "error");
    found.push_back(node_check(tests.whole_name(output[at], tap_name(name)), error, calls, at));
    found.back().summary = at;
  }
  // Without a summary the exit is a failure of its own.
  if (found.size() > first && has_unfinished_plan(output))
    for (std::size_t nth = first; nth < found.size(); ++nth) found[nth].summary.reset();
}

// It shows each result within its suite. At its end it lists the failures again, without their
// suites but with their places. Later versions of Node show the errors only there.
void read_node_spec(const Output& output, Causes& found) {
  OpenTests tests;
  std::multimap<std::string, Cause> unlisted;  // by the line of the result
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string_view text = trimmed(output[at]);
    if (text.starts_with("▶ ")) tests.open(output[at], between(text, " "));
    if (!text.starts_with("✖ ") || !text.ends_with("ms)")) continue;
    const std::string result(text), name = between(text.substr(0, text.rfind(" (")), " ");
    Cause check = spec_check(output, at, tests.whole_name(output[at], name));
    if (!output[at - 1].starts_with("test at ")) {
      unlisted.emplace(result, std::move(check));
      continue;
    }
    if (const auto [shown, end] = unlisted.equal_range(result); shown != end)
      check.test = unlisted.extract(shown).mapped().test;
    check.summary = at;
    found.push_back(std::move(check));
  }
  // Of a run that was cut short. A suite that only has failed tests has no error.
  for (auto& [result, check] : unlisted)
    if (!check.source.empty()) found.push_back(std::move(check));
}

// "2 failing" is followed by numbered sections. A title has a line for each suite, and ends with
// ':'.
void read_mocha(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (!output[at].ends_with(" failing") ||
        !contains_any(output[at - 1], {" passing (", " pending"}))
      continue;
    const int count = std::atoi(output.text(at).c_str());
    const auto section = [&](int number) {
      return next_heading(output, at, {"  " + std::to_string(number) + ") "});
    };
    for (int number = 1; number <= count && (at = section(number)) < output.size(); ++number) {
      std::string test = between(output[at], ") ");
      while (indentation_of(output[++at]) > 6) test += '/' + output.text(at);  // errors have 5 or 6
      if (test.ends_with(':')) test.pop_back();
      std::size_t end = next_heading(output, at, {"      at "});
      while (output[end].starts_with("      at ")) ++end;
      found.push_back(check_in_section(output, test, at, std::min(end, section(number + 1))));
      found.back().summary = found.back().end;
    }
  }
}

void read_jest(const Output& output, Causes& found) {
  bool has_failed_file = false;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (starts_with_any(trimmed(output[at]), {"FAIL ", "PASS "}))
      has_failed_file = trimmed(output[at]).starts_with('F');
    if (!has_failed_file || !output[at].starts_with("  ● ") || output[at] == "  ● Console")
      continue;
    std::size_t end = at + 1;
    while (end < output.size() && (output[end].empty() || output[end].starts_with("    "))) ++end;
    found.push_back(check_in_section(output, between(output[at], "● "), at + 1, end));
    found.back().summary = output.find(end, {"Test Suites: "});
  }
}

// Tests with the same error have their headings one below the other, and share a section.
void read_vitest(const Output& output, Causes& found) {
  constexpr std::string_view kHeading = " FAIL  ";
  const std::optional<std::size_t> list = output.find(0, {"⎯ Failed Tests ", "⎯ Failed Suites "});
  for (std::size_t at = list.value_or(output.size()); at < output.size(); ++at) {
    if (!output[at].starts_with(kHeading)) continue;
    std::size_t error = at;
    while (output[error].starts_with(kHeading)) ++error;
    found.push_back(check_in_section(output, between(output[at], kHeading), error,
                                     next_heading(output, error, {"⎯"})));
    found.back().summary = output.find(error, {" Test Files "});
  }
}

}  // namespace quorate::sim::endings
