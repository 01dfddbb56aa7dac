// The JVM and Node. Both print an exception, and then lines such as `at f(A.java:3)`.
#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/readers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

constexpr std::string_view kJavaCall = "\tat ", kNodeCall = "    at ";

// Returns "java.io.IOException" for "12:00 ERROR java.io.IOException: no log".
std::string exception_type_in(const std::string& headline) {
  const std::size_t mark = std::min(headline.find("Exception"), headline.find("Error"));
  if (mark == headline.npos) return {};
  const std::size_t begin = headline.rfind(' ', mark) + 1;
  return headline.substr(begin, headline.find_first_of(": ", mark) - begin);
}

// The exception whose first call is in that line.
Cause exception_above(const Output& output, std::size_t at, std::string_view call_mark) {
  constexpr std::size_t kLongestMessage = 12;  // lines
  Cause thrown{.line = at - 1};
  for (std::size_t above = 1;
       above <= kLongestMessage && !output[at - above].starts_with(call_mark); ++above) {
    if (!contains_any(output[at - above], {"Exception", "Error"})) continue;
    thrown.line = at - above;
    break;
  }
  thrown.headline = output.text(thrown.line);
  thrown.is_of_thread = thrown.headline.starts_with("Exception in thread \"");
  if (thrown.is_of_thread) thrown.headline = between(thrown.headline, "\" ");
  if (thrown.headline.starts_with("Caused by: ")) thrown.headline = between(thrown.headline, ": ");
  if (contains_any(thrown.headline, {"AssertionError"}))
    thrown.kind = Cause::Kind::assertion;
  else
    thrown.type = exception_type_in(thrown.headline);
  for (; output[at].starts_with(call_mark); ++at) {
    const std::string call = between(output[at], call_mark);
    const bool has_name = contains_any(call, {"("});
    const std::string place = has_name ? between(call, "(", ")") : call;
    if (place.starts_with("node:")) continue;
    thrown.frames.push_back({.file = {},
                             .function = has_name ? between(call, "", "(") : "(anonymous)",
                             .place = place.starts_with("file://") ? between(place, "//") : place});
  }
  // Its fields, what it has suppressed, and where Node has emitted it as an event without a
  // handler.
  while (output.is_indented(at) || output[at] == "}" ||
         output[at].starts_with("Emitted 'error' event"))
    ++at;
  thrown.end = at;
  return thrown;
}

// Of a chain of exceptions the root cause counts, which comes last.
void read_exceptions(const Output& output, std::string_view call_mark, Causes& found) {
  const std::size_t first = found.size();
  for (std::size_t at = 1; at < output.size(); ++at) {
    // The name of a test may begin with "at", too.
    if (!output[at].starts_with(call_mark) || !contains_any(output[at], {":", "(", "<"})) continue;
    Cause thrown = exception_above(output, at, call_mark);
    at = thrown.end;
    if (found.size() > first && output[thrown.line].starts_with("Caused by: ")) {
      thrown.is_of_thread = found.back().is_of_thread;
      thrown.certainty = found.back().certainty;
      found.pop_back();
    } else if (!thrown.is_of_thread && is_warning(output[thrown.line - 1])) {
      thrown.certainty = Certainty::possible;
    }
    if (!thrown.headline.empty()) found.push_back(std::move(thrown));
  }
}

}  // namespace

void read_jvm(const Output& output, Causes& found) {
  read_exceptions(output, kJavaCall, found);
  for (std::size_t at = 0; at < output.size(); ++at)
    if (output[at].starts_with("#  SIG"))
      found.push_back({.kind = Cause::Kind::memory_fault,
                       .certainty = Certainty::certain,
                       .headline = output.text(at),
                       .may_abort = true,
                       .line = at,
                       .end = at + 1});
}

void read_node(const Output& output, Causes& found) {
  const std::size_t first = found.size();
  read_exceptions(output, kNodeCall, found);
  for (std::size_t nth = first; nth < found.size(); ++nth) {
    Cause& thrown = found[nth];
    if (!output[thrown.end + 1].starts_with("Node.js v")) continue;  // only an uncaught one has it
    thrown.certainty = Certainty::certain;
    thrown.exit_code = 1;
    thrown.end += 2;
  }
}

}  // namespace quorate::sim::endings
