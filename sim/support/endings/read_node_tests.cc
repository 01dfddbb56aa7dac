// The two reporters of Node's test runner: spec, and the Test Anything Protocol, which others
// print as well.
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
  if (origin_of("", call) != Origin::user) return {};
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

}  // namespace

void read_tap(const Output& output, Causes& found) {
  const std::size_t first = found.size();
  OpenTests tests;
  for (std::size_t at = 0; at < output.size(); ++at) {
    std::string_view name = trimmed(output[at]);
    if (name.starts_with("# Subtest: ")) tests.open(output[at], tap_name(between(name, ": ")));
    if (!name.starts_with("not ok ") || contains_any(name, {" # TODO"})) continue;
    name.remove_prefix(std::string_view("not ok ").size());
    const std::size_t number_end = std::min(name.find_first_not_of("0123456789"), name.size());
    if (number_end == 0 || tap_field(output, at, "failureType") == Lines{"subtestsFailed"})
      continue;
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

}  // namespace quorate::sim::endings
