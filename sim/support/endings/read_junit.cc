// JUnit: the runner of version 4, and the console launcher of version 5.
#include "sim/support/endings/origins.h"
#include "sim/support/endings/readers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

// "bank.BankTest#odd(int)/[2] 2": what --select-method takes, and which of its invocations it is.
// `shown`: "JUnit Jupiter:BankTest:odd(int):[2] 2". `origin`: the line that follows it.
std::string junit_test(const std::string& shown, std::string_view origin) {
  std::string test = between(origin, "className = '", "'");
  if (test.empty()) return shown;
  const std::string method = between(origin, "methodName = '", "'");
  const std::string types = between(origin, "methodParameterTypes = '", "'");
  if (!method.empty()) test += '#' + method + (types.empty() ? "" : '(' + types + ')');
  const std::size_t invocation = shown.find(":[");
  return invocation == shown.npos ? test : test + '/' + shown.substr(invocation + 1);
}

// Of the calls in those lines: the innermost of the test's own class. The launcher may have cut
// that off, or the test is inherited; then the innermost outside of Java and JUnit.
std::string junit_source(const Output& output, std::size_t from, std::size_t to,
                         const std::string& test_class) {
  std::string other;
  for (std::size_t at = from; at < to; ++at) {
    const std::string call = output.text(at), source = source_in(between(call, "(", ")"));
    if (source.empty()) continue;
    const std::string function = without_folder(between(call, "", "("));  // nor its module
    if (starts_with_any(function, {test_class + '.', test_class + '$'})) return source;
    if (other.empty() && origin_of(function, "") <= Origin::package) other = source;
  }
  return other;
}

}  // namespace

// "1) money(Bank)", the exception, and its calls.
void read_junit(const Output& output, Causes& found) {
  const std::optional<std::size_t> summary = output.find(0, {"FAILURES!!!"});
  for (std::size_t at = 0, count = 0; at < summary.value_or(0); ++at) {
    if (!output[at].starts_with(std::to_string(count + 1) + ") ") || !output[at].ends_with(')'))
      continue;
    ++count;
    found.push_back(failed_check(between(output[at], ") ", "("), "", output.text(at + 1), at));
    found.back().summary = summary;
  }
}

// After "Failures (2):" each test has its name, its origin, "=> " and the exception, and its calls.
void read_junit_launcher(const Output& output, Causes& found) {
  constexpr std::size_t kNameIndentation = 2;
  std::size_t first = found.size();  // of this run of the launcher
  bool is_in_list = false;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (output[at].starts_with("Failures (") && output[at].ends_with("):")) is_in_list = true;
    if (output[at].starts_with("Test run finished after ")) {
      for (; first < found.size(); ++first) found[first].summary = at;
      is_in_list = false;
    }
    if (!is_in_list || !output[at].starts_with("    => ")) continue;
    const bool has_origin = indentation_of(output[at - 1]) != kNameIndentation;
    const std::string_view origin = has_origin ? output[at - 1] : "";
    std::size_t end = at + 1;
    while (end < output.size() && !starts_with_any(output[end], {"    => ", "Test run finished"}))
      ++end;
    found.push_back(
        failed_check(junit_test(output.text(at - (has_origin ? 2 : 1)), origin),
                     junit_source(output, at + 1, end, between(origin, "className = '", "'")),
                     between(output[at], "=> "), at));
  }
}

}  // namespace quorate::sim::endings
