// The test frameworks of C++: GoogleTest, doctest and Catch2.
#include "sim/endings/readers.h"

namespace quorate::sim::endings {

namespace {

// The lines after that one explain the check. A log may have added some, so they name no group.
void add_details(const Output& output, std::size_t after, Cause& check) {
  constexpr std::size_t kMostLines = 4;
  for (check.end = after + 1; check.end <= after + kMostLines; ++check.end) {
    const std::string text = output.text(check.end);
    if (text.empty() || text.starts_with('[') || text.ends_with(": Failure")) break;
    check.headline += ' ' + text;
  }
}

// The source with which the line begins, if `mark` follows it.
std::string source_before(std::string_view line, std::string_view mark) {
  const std::string source = has_any(line, {mark}) ? source_in(line) : "";
  return !source.empty() && has_any(line, {source + std::string(mark)}) ? source : "";
}

// A REQUIRE throws, which ends a process that has no framework above it, such as a worker.
void add_if_uncaught(const Output& output, Cause check, Causes& found) {
  if (!has_any(output[check.end + 1], {"::TestFailureException"})) return;
  check.kind = Cause::Kind::assertion;
  check.may_abort = true;
  found.push_back(std::move(check));
}

}  // namespace

void read_googletest(const Output& output, Causes& found) {
  const std::optional<std::size_t> summary = output.find(0, {" FAILED TEST"});
  std::string test;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (output[at].starts_with("[ RUN      ] ")) test = between(output[at], "] ");
    if (!output[at].ends_with(": Failure")) continue;
    const std::string source = source_before(output[at], ": Failure");
    if (source.empty() && output[at] != "unknown file: Failure") continue;
    const std::size_t message = output[at + 1] == "Failed" ? at + 2 : at + 1;  // of FAIL()
    const std::string text = output[message].starts_with('[') ? "" : output.text(message);
    Cause& check = found.emplace_back(failed_check(test, source, text, at));
    if (!text.empty()) add_details(output, message, check);
    if (summary > at) check.summary = summary;
  }
}

void read_doctest(const Output& output, Causes& found) {
  const std::optional<std::size_t> summary = output.find(0, {"[doctest] Status: FAILURE!"});
  std::string test;
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string_view line = output[at];
    if (line.starts_with("TEST CASE:  ")) {
      test = between(line, ":");
      while (output.is_indented(at + 1)) test += '/' + output.text(++at);
    }
    const std::string source =
        source_before(line, ": ERROR: ") + source_before(line, ": FATAL ERROR: ");
    if (source.empty() || has_any(line, {"test case CRASHED: "})) continue;
    // A log line may look just like the text of FAIL(), but no empty line follows it.
    std::size_t end = at + 1;
    while (output.is_indented(end)) ++end;
    if (!has_any(line, {" is NOT correct!", " THREW ", " did NOT throw", " threw a DIFFERENT "}) &&
        (test.empty() || end == output.size() || !output[end].empty()))
      continue;
    Cause& check = found.emplace_back(failed_check(test, source, between(line, "ERROR: "), at));
    add_details(output, at, check);
    if (summary > at) check.summary = summary;
    add_if_uncaught(output, check, found);
  }
}

void read_catch2(const Output& output, Causes& found) {
  std::string test;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (output[at].starts_with("-----") && output[at + 2].starts_with("-----"))
      test = output.text(at + 1);
    const std::string source = source_before(output[at], ": FAILED:");
    if (source.empty() || !output[at].ends_with(": FAILED:")) continue;
    Cause& check = found.emplace_back(failed_check(test, source, output.text(at + 1), at));
    add_details(output, at + 1, check);
    check.summary = output.find(at, {"test cases: "});
    add_if_uncaught(output, check, found);
  }
}

}  // namespace quorate::sim::endings
