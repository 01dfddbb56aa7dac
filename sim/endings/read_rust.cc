// Rust: panics, and the tests of `cargo test`.
#include <algorithm>

#include "sim/endings/readers.h"

namespace quorate::sim::endings {

namespace {

// "thread 'main' panicked at a.rs:1:2:" and the message in the next line; before Rust 1.73
// "thread 'main' panicked at 'message', a.rs:1:2".
std::optional<Cause> rust_panic(const Output& output, std::size_t at) {
  constexpr std::size_t kLongestMessage = 12;  // lines
  const std::string_view line = output[at];
  if (!line.starts_with("thread '") || !has_any(line, {" panicked at "})) return {};
  const bool has_own_line = line.ends_with(':'), is_main = line.starts_with("thread 'main'");
  Cause panic{.kind = Cause::Kind::assertion,
              .certainty = is_main ? Certainty::certain : Certainty::likely,
              .headline = "panicked at " + between(line, " panicked at "),
              .source = source_in(line.substr(line.rfind(' ') + 1)),
              .message = has_own_line ? output.text(at + 1) : between(line, " at '", "', "),
              .exit_code = 101,
              .may_abort = true,  // with panic=abort
              .is_of_thread = !is_main,
              .line = at,
              .end = at + (has_own_line ? 2 : 1)};
  if (has_own_line) panic.headline += ' ' + panic.message;
  for (std::size_t more = panic.end; more < at + kLongestMessage; ++more) {
    if (output[more].starts_with("thread '")) break;
    if (begins_with_any(output[more], {"stack backtrace:", "note: run with"})) panic.end = more + 1;
  }
  while (output.is_indented(panic.end) || output[panic.end].starts_with("note: ")) ++panic.end;
  return panic;
}

// Of a failed test whose output is in those lines: each panic, or else the error that it returned.
void read_rust_test(const Output& output, const std::string& test, std::size_t from, std::size_t to,
                    Causes& found) {
  const std::size_t first = found.size();
  Cause other = failed_check(test, "", "", from);
  for (std::size_t at = from; at < to; ++at) {
    if (const std::optional<Cause> panic = rust_panic(output, at))
      found.push_back(failed_check(test, panic->source, panic->message, at));
    if (begins_with_any(output[at], {"Error: ", "note: test did not panic"}))
      other = failed_check(test, "", output.text(at), at);
  }
  if (found.size() == first) found.push_back(other);
}

// The lines from `begin` to `list` are those of one program, whose failed tests follow by name.
void read_rust_tests(const Output& output, std::size_t begin, std::size_t list, Causes& found) {
  const bool is_alone = !output.is_indented(list + 2);
  for (std::size_t nth = list + 1; output.is_indented(nth); ++nth) {
    const std::string test = output.text(nth), heading = "---- " + test + " stdout ----";
    std::size_t from = begin, to = list;
    if (const auto section = output.find(begin, {heading}); section && *section < list) {
      from = *section;
      to = std::min(output.find(from + 1, {" stdout ----"}).value_or(list), list);
    } else if (!is_alone) {  // with --nocapture only the name of its thread tells
      from = output.find(begin, {"thread '" + test + '\''}).value_or(list);
      to = std::min(from + 1, list);
    }
    read_rust_test(output, test, from, to, found);
  }
}

}  // namespace

void read_rust_panics(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at)
    if (std::optional<Cause> panic = rust_panic(output, at)) found.push_back(std::move(*panic));
}

void read_cargo_test(const Output& output, Causes& found) {
  std::size_t begin = 0;
  std::optional<std::size_t> list;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (output[at] == "failures:") list = at;
    if (!output[at].starts_with("test result: ")) continue;
    const std::size_t first = found.size();
    if (list) read_rust_tests(output, begin, *list, found);
    for (std::size_t nth = first; nth < found.size(); ++nth) found[nth].summary = at;
    begin = at;
    list.reset();
  }
}

}  // namespace quorate::sim::endings
