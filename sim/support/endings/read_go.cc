// Go: panics, dumps of goroutines, and `go test`.
#include <algorithm>
#include <map>
#include <set>

#include "sim/support/endings/formats.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/readers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

// "goroutine 1 [running]:", or with profile labels "goroutine 1 [running] {request: checkout}:"
bool is_goroutine(std::string_view line) {
  return line.starts_with("goroutine ") &&
         (line.ends_with("]:") || (line.ends_with("}:") && contains_any(line, {"] {"})));
}

// Each is a function, and then an indented line with its file.
std::vector<CodeAddress> go_frames(const Output& output, std::size_t at) {
  std::vector<CodeAddress> frames;
  for (; output[at + 1].starts_with('\t'); at += 2) {
    const std::string_view call = output[at];
    if (call.starts_with("panic(")) continue;
    frames.push_back(
        {.file = {},
         .function = std::string(call.substr(0, call.ends_with(')') ? call.rfind('(') : call.npos)),
         .place = between(output[at + 1], "\t", " +0x")});
  }
  return frames;
}

// Returns how many of go_frames() precede the first panic, which is the last to be printed. That
// holds in all versions of Go, while the marks after the message ("[recovered]") vary.
std::size_t handler_frames(const Output& output, std::size_t at) {
  std::size_t frames = 0, handlers = 0;
  for (; output[at + 1].starts_with('\t'); at += 2) {
    if (output[at].starts_with("panic("))
      handlers = frames;
    else
      ++frames;
  }
  return handlers;
}

// Returns whether each later panic repeats the message of the first, which is in line `at`. Any
// other panic is the handler's own bug.
bool is_only_repeated(const Output& output, std::size_t at, std::size_t end) {
  const std::string message = between(output[at], "panic: ", " [recovered");
  while (++at < end)
    if (output[at].starts_with("\tpanic: ") && !contains_any(output[at], {message})) return false;
  return true;
}

std::size_t end_of_dump(const Output& output, std::size_t at) {
  while (at < output.size() && (output[at].empty() || is_goroutine(output[at]) ||
                                output[at].starts_with('\t') || output[at + 1].starts_with('\t')))
    ++at;
  return at;
}

// Returns the line in which the stack of the report in line `at` begins, or `at` if it has none.
// Beyond a few lines, only the runtime's own layout shows that a stack belongs to the message.
std::size_t stack_of_panic(const Output& output, std::size_t at, bool begins_line) {
  constexpr std::size_t kNearLines = 40;  // room for the runtime's own stack
  const std::size_t end = begins_line ? output.size() : at + kNearLines;
  for (std::size_t next = at + 1; next < end && !output[next].starts_with("panic: "); ++next) {
    const bool is_near = next <= at + kNearLines;
    if (is_goroutine(output[next])) {
      const bool is_own = output[next - 1].empty() && contains_any(output[next], {" [running"});
      return is_near || is_own ? next : at;
    }
    if (!is_near && starts_with_any(output[next], {"fatal error: ", "SIGQUIT: "})) break;
  }
  return at;
}

// Returns the first line after the message in line `at`. Go 1.23 and later indent its further
// lines.
std::size_t end_of_message(const Output& output, std::size_t at) {
  do ++at;
  while (starts_with_any(output[at], {"\t", "[signal "}));
  return at;
}

// Go's runtime stops all goroutines before its own dump, so the log does not continue.
Certainty certainty_of_panic(const Output& output, const Cause& panic) {
  constexpr std::size_t kFollowingLines = 20;
  for (std::size_t at = panic.end; at < panic.end + kFollowingLines; ++at)
    if (is_routine(output[at])) return Certainty::possible;
  return panic.exit_code == kAnyExitCode ? Certainty::likely : Certainty::certain;
}

// What a test has printed through its `t`.
struct GoMessage {
  Cause check;
  bool is_from_testify = false;
};

struct GoTest {
  std::vector<GoMessage> messages;
  std::optional<std::size_t> failed_at;
  bool is_explained = false;  // by a subtest that has failed, or by a panic
};

// "    a_test.go:7: text". testify leaves that text empty, and has its own lines.
std::optional<GoMessage> go_message(const Output& output, std::size_t at, const std::string& test) {
  const std::string text = output.text(at), source = source_in(text);
  if (!text.starts_with(source + ':') || !contains_any(source, {".go:"})) return {};
  const bool is_from_testify = output.text(at + 1).starts_with("Error Trace:");
  std::string message = between(text, source + ':');
  for (std::size_t more = at + 2; is_from_testify && message.empty() && output.is_indented(more);)
    message = between(output[more++], "\tError: ");
  return GoMessage{failed_check(test, source, message, at), is_from_testify};
}

// "=== RUN NAME" may follow what a test has printed without a newline. With -test.v=test2json each
// line of the framework begins with a mark.
std::string_view go_framework_line(std::string_view line) {
  if (const std::size_t mark = line.rfind('\x16'); mark != line.npos) return line.substr(mark + 1);
  for (const std::string_view word : {"=== RUN ", "=== CONT ", "=== NAME "})
    if (contains_any(line, {word})) return line.substr(line.find(word));
  return line;
}

// Messages follow "--- FAIL: NAME", indented by one more level; with -v they follow "=== RUN NAME".
std::map<std::string, GoTest> go_tests(const Output& output) {
  constexpr std::size_t kIndentation = 4;
  std::map<std::string, GoTest> tests;
  std::vector<std::string> open;  // by level
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string_view line = go_framework_line(output[at]), text = trimmed(line);
    const std::size_t level = indentation_of(line) / kIndentation;
    if (starts_with_any(line, {"=== RUN ", "=== CONT ", "=== NAME "})) {
      open = {std::string(line.substr(line.rfind(' ') + 1))};
    } else if (starts_with_any(text, {"--- FAIL: ", "--- PASS: ", "--- SKIP: "})) {
      open.resize(level);
      const std::string name = open.emplace_back(between(text, ": ", " ("));
      if (!text.starts_with("--- FAIL")) continue;
      tests[name].failed_at = at;
      if (output[at + 1].starts_with("panic: ")) tests[name].is_explained = true;
      for (std::size_t slash = 0; (slash = name.find('/', slash + 1)) != name.npos;)
        tests[name.substr(0, slash)].is_explained = true;
    } else if (level >= 1 && level <= open.size()) {
      if (std::optional<GoMessage> message = go_message(output, at, open[level - 1]))
        tests[open[level - 1]].messages.push_back(std::move(*message));
    }
  }
  return tests;
}

// Go prints t.Log() just like t.Error(), so the source has to tell them apart. Nothing: a log line.
std::optional<Certainty> certainty_of(const GoMessage& printed, const std::string& code) {
  const std::string& message = printed.check.message;
  if (printed.is_from_testify || message.starts_with("race detected during"))
    return Certainty::certain;
  const bool fails = contains_any(code, {".Fatal", "t.Error", "assert.", "require."});
  if (contains_any(code, {".Log(", ".Logf("}))
    return fails ? std::optional(Certainty::possible) : std::nullopt;
  if (fails) return Certainty::certain;
  if (is_routine(message)) return {};
  // A helper that was given the `t`, or the usual words of a comparison.
  const bool is_check =
      contains_any(code, {"(t,", "(t)"}) || contains_any(message, {" want ", "expected "});
  return is_check ? Certainty::likely : Certainty::possible;
}

// Any of those messages may be a failure, so each is part of the group. It follows the surer ones.
Cause for_all_of(Cause last, const std::vector<std::string>& messages, const Cause& very_last) {
  std::set<std::string> seen;
  last.message.clear();
  for (const std::string& message : messages)
    if (seen.insert(without_numbers(message)).second)
      last.message += (last.message.empty() ? "" : "; ") + message;
  last.headline = last.source + ": " + last.message;
  last.line = very_last.line;
  last.end = very_last.end;
  return last;
}

}  // namespace

void read_go_panics(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::size_t column =
        std::min(output[at].find("panic: "), output[at].find("fatal error: "));
    if (column == std::string_view::npos || output.is_indented(at)) continue;
    const std::string_view line = output[at].substr(column);
    const bool is_fault = starts_with_any(
        line, {"panic: runtime error", "fatal error: fault", "fatal error: unexpected signal"});
    Cause panic{
        .kind = is_fault ? Cause::Kind::memory_fault : Cause::Kind::assertion,
        .certainty = Certainty::possible,
        .headline = std::string(trimmed(line)),
        .type = line.starts_with("panic: ") && !is_fault ? "panic" : between(line, "", " ["),
        .is_hang = starts_with_any(
            line, {"fatal error: all goroutines are asleep", "panic: test timed out after "}),
        .exit_code = 2,
        .line = at,
        .end = at + 1};
    const std::size_t after = end_of_message(output, at);
    const bool is_plain = output[after].empty() && is_goroutine(output[after + 1]);
    const std::size_t stack = is_plain ? after + 1 : stack_of_panic(output, at, column == 0);
    // A handler that has recovered prints a stack which it has taken itself, and may exit as it
    // likes.
    const bool is_of_handler = output[stack + 1].starts_with("runtime/debug.Stack(");
    if (is_of_handler) panic.exit_code = kAnyExitCode;
    // It may follow an unfinished line. But only the runtime's own layout tells that from a log.
    if (column > 0 && !is_of_handler && !is_plain) continue;
    if (stack != at) {
      panic.frames = go_frames(output, stack + 1);
      if (line.starts_with("panic: ") && is_only_repeated(output, at, stack))
        panic.handler_frames = handler_frames(output, stack + 1);
      panic.end = end_of_dump(output, stack);
      panic.certainty = std::min(certainty_of_panic(output, panic),
                                 column > 0 ? Certainty::likely : Certainty::certain);
      panic.may_abort = panic.certainty == Certainty::certain;  // with GOTRACEBACK=crash
    }
    found.push_back(std::move(panic));
  }
}

Causes goroutines_in(const Output& output) {
  Causes goroutines;
  for (std::size_t at = 0; at < output.size(); ++at)
    if (is_goroutine(output[at]))
      goroutines.push_back(
          {.headline = between(output[at], "[", "]"), .frames = go_frames(output, at + 1)});
  return goroutines;
}

void read_go_test(const Output& output, Causes& found) {
  std::map<std::string, std::string> code;  // by source, as a loop may log a million lines
  for (auto& [name, test] : go_tests(output)) {
    if (!test.failed_at) continue;
    const std::size_t first = found.size();
    std::optional<Cause> last_possible;
    std::vector<std::string> unread;  // the possible ones whose source is not at hand
    for (GoMessage& message : test.messages) {
      const auto [known, is_new] = code.try_emplace(message.check.source);
      if (is_new) known->second = output.code_at(message.check.source);
      const std::optional<Certainty> certainty = certainty_of(message, known->second);
      if (!certainty) continue;
      message.check.certainty = *certainty;
      if (certainty != Certainty::possible) {
        found.push_back(message.check);
        continue;
      }
      last_possible = message.check;
      if (known->second.empty()) unread.push_back(message.check.message);
    }
    if (!unread.empty() && !test.is_explained)
      found.push_back(for_all_of(*last_possible, unread, test.messages.back().check));
    if (found.size() == first && !test.is_explained)
      found.push_back(last_possible.value_or(failed_check(name, "", "", *test.failed_at)));
    for (std::size_t nth = first; nth < found.size(); ++nth) found[nth].summary = test.failed_at;
  }
}

}  // namespace quorate::sim::endings
