// Python: tracebacks, unittest and pytest.
#include "sim/endings/log_lines.h"
#include "sim/endings/readers.h"

namespace quorate::sim::endings {

namespace {

bool is_traceback(std::string_view line) {
  return line.starts_with("Traceback (most recent call last)");
}

// `File "a.py", line 3, in f`, the outermost first, and then the exception.
Cause traceback(const Output& output, std::size_t at) {
  Cause raised{.certainty = is_warning(output[at - 1]) ? Certainty::possible : Certainty::likely,
               .is_of_thread = output[at - 1].starts_with("Exception in thread ")};
  while (output.is_indented(++at)) {
    const std::string_view call = output[at];
    if (!call.starts_with("  File \"") || !has_any(call, {", in "})) continue;
    raised.frames.insert(raised.frames.begin(),
                         {.file = {},
                          .function = between(call, ", in "),
                          .place = without_folder(between(call, "\"", "\"")) + ':' +
                                   between(call, "\", line ", ",")});
  }
  raised.headline = output.text(at);
  if (raised.headline.starts_with("AssertionError")) raised.kind = Cause::Kind::assertion;
  raised.line = at;
  raised.end = at + 1;
  return raised;
}

// "____ test_sum ____", but not the "_ _ _ _" between two frames.
bool is_pytest_heading(std::string_view line) {
  return line.starts_with('_') && line.ends_with('_') && !line.starts_with("_ _") &&
         has_any(line, {"_ "});
}

// The exception that was raised last, and its innermost frame.
Cause pytest_failure(const Output& output, std::size_t heading) {
  std::string source, raised;
  std::size_t line = heading;
  for (std::size_t at = heading + 1; at < output.size() && !is_pytest_heading(output[at]) &&
                                     !begins_with_any(output[at], {"-----", "====="});
       ++at) {
    if (output[at].starts_with("E  ") && !output[at - 1].starts_with("E "))
      raised = between(output[line = at], "E");
    if (const std::string named = source_in(output[at]);
        !named.empty() && output[at].starts_with(named))
      source = named;
  }
  return failed_check(between(output[heading], "_ ", " _"), source, raised, line);
}

}  // namespace

void read_tracebacks(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at)
    if (is_traceback(output[at]))
      if (Cause raised = traceback(output, at); !raised.headline.empty())
        found.push_back(std::move(raised));
}

// A rule of "=", "FAIL: test_sum (a.B.test_sum) (i=1)", a rule of "-", and tracebacks.
void read_unittest(const Output& output, Causes& found) {
  for (std::size_t at = 1; at < output.size(); ++at) {
    if (!begins_with_any(output[at], {"FAIL: ", "ERROR: "}) || !output[at - 1].starts_with("====="))
      continue;
    Cause raised;
    for (std::size_t more = at; more < output.size() && !output[more].starts_with("====="); ++more)
      if (is_traceback(output[more])) raised = traceback(output, more);
    const std::string subtest = between(output[at], ") ");
    found.push_back(failed_check(
        between(output[at], ": ", " (") + (subtest.empty() ? "" : '/' + subtest),
        raised.frames.empty() ? "" : raised.frames.front().place, raised.headline, at));
    found.back().summary = output.find(at, {"FAILED ("});
  }
}

void read_pytest(const Output& output, Causes& found) {
  const std::size_t first = found.size();
  for (std::size_t at = output.find(0, {"= FAILURES =", "= ERRORS ="}).value_or(output.size());
       at < output.size(); ++at)
    if (is_pytest_heading(output[at])) found.push_back(pytest_failure(output, at));
  if (found.size() == first)  // with --tb=no there is only the short summary
    for (std::size_t at = 0; at < output.size(); ++at)
      if (begins_with_any(output[at], {"FAILED ", "ERROR "}) && has_any(output[at], {".py::"}))
        found.push_back(
            failed_check(between(output[at], "::", " - "), "", between(output[at], " - "), at));
  // It prints its failures only after the last test.
  for (std::size_t nth = first; nth < found.size(); ++nth) found[nth].summary = output.size() - 1;
}

}  // namespace quorate::sim::endings
