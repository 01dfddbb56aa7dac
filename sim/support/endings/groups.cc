#include "sim/support/endings/groups.h"

#include <algorithm>
#include <utility>

#include <cstring>
#include <functional>
#include "sim/support/endings/origins.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

// The names that Python and Node give to the code of a file outside of its functions.
bool is_top_level(const std::string& function) {
  return function.ends_with("<module>") || function.ends_with(".Object.<anonymous>");
}

bool is_entry_point(const Frame& frame) {
  return is_top_level(frame.function) || frame.function == "main" ||
         frame.function.ends_with(".main") || frame.function.ends_with("::main");
}

// If the user's code is only an entry point, the program under test is itself an installed package.
Frames own_frames(Frames frames) {
  const bool has_users = std::ranges::any_of(frames, [](const Frame& frame) {
    return frame.origin == Origin::user && !is_entry_point(frame);
  });
  std::erase_if(frames, [&](const Frame& frame) {
    return frame.origin > (has_users ? Origin::user : Origin::package) ||
           contains_any(frame.function, {"Panic", "panic", "Fatal"});
  });
  return frames;
}

std::optional<reports::SourceLine> innermost_source(const Frames& frames) {
  const Frames users = users_frames(frames);
  return users.empty() ? std::nullopt : users.front().source;
}

// Returns "'log':" for "'/home/ann/kv/log':".
std::string without_absolute_folder(std::string word) {
  const std::size_t first = word.find_first_not_of("\"'`([");
  if (first != word.npos && word[first] == '/' && word.rfind('/') > first)
    word.erase(first, word.rfind('/') + 1 - first);
  return word;
}

// Returns the signature that the frames give a crash. It has no functions if they tell nothing.
Signature signature_of_crash(std::string kind, const Frames& frames) {
  Signature signature = signature_of_stack(std::move(kind), frames);
  if (!std::ranges::all_of(signature.functions, is_top_level)) return signature;
  return {.kind = signature.kind};
}

bool is_named_by_callers(const Cause& cause, const Frames& frames) {
  // In a stripped program the callers are addresses, which change with each build.
  return !cause.source.empty() && !has_users_line(cause, frames) &&
         std::ranges::any_of(own_frames(frames), has_name);
}

Signature signature_of_cause(const Cause& cause, const Frames& frames) {
  Signature signature = signature_of_crash(without_numbers(cause.type), frames);
  signature.origin = cause.origin;
  if (!cause.type.empty() && !signature.functions.empty()) return signature;
  // The source alone may be that of a wrapper, which all assertions share.
  const std::string text = without_numbers(cause.source.empty() ? cause.headline : cause.message);
  signature =
      is_named_by_callers(cause, frames)
          ? signature_of_stack("", frames)
          : signature_of_line(cause.source.empty() ? source_in(cause.headline) : cause.source);
  signature.message = text;
  if (!signature.file.empty() || !signature.functions.empty()) return signature;
  signature.origin = cause.origin;
  const Frames own = own_frames(frames);
  if (own.empty()) return signature;
  // An `assert` of Python or Java without words has only its line to tell it from the next one.
  if (text.ends_with("AssertionError") || text.ends_with("AssertionError: *")) {
    const Signature line = signature_of_line(place_of(own.front()));
    signature.file = line.file;
    signature.line = line.line;
  }
  signature.functions = {own.front().function};
  return signature;
}

// Many bugs share one handler, so the stack begins at the place that the headline is about.
void set_printed_frames(const Cause& cause, Finding& finding) {
  finding.frames = symbolize(cause.frames);
  if (cause.handler_frames == 0) return;
  Frames first =
      symbolize({cause.frames.begin() + static_cast<std::ptrdiff_t>(cause.handler_frames),
                 cause.frames.end()});
  if (!own_frames(first).empty()) finding.frames = std::move(first);
}

std::string way_of(Termination end) {
  return end.signal != 0 ? ::strsignal(end.signal) : "exit code " + std::to_string(end.exit_code);
}

}  // namespace

std::string without_numbers(std::string_view text) {
  constexpr std::size_t kHead = 120, kTail = 80;  // a chain of errors has its cause at the end
  std::string group;
  while (!(text = trimmed(text)).empty()) {
    std::string word(text.substr(0, text.find_first_of(" \t\r")));
    text.remove_prefix(word.size());
    word = without_absolute_folder(word);
    if (word.find_first_of("0123456789") != word.npos || reports::is_part_of_date(word)) word = "*";
    if (word != "*" || !group.ends_with('*')) group.append(group.empty() ? "" : " ").append(word);
  }
  if (group.size() <= kHead + kTail) return group;
  const std::size_t head_end = group.find(' ', kHead),
                    tail = group.rfind(' ', group.size() - kTail);
  return head_end < tail && tail != group.npos
             ? group.erase(head_end, tail - head_end).insert(head_end, " *")
             : group;
}

std::vector<std::string> own_functions(const Frames& frames) {
  constexpr std::size_t kMostFunctions = 6;  // enough to recognise a stack after its tail calls
  std::vector<std::string> functions;
  for (const Frame& frame : own_frames(frames))
    if (functions.size() < kMostFunctions && !std::ranges::contains(functions, frame.function))
      functions.push_back(frame.function);
  return functions;
}

std::string in_functions(const std::vector<std::string>& functions) {
  if (functions.empty()) return {};
  return ", in " + functions[0] + (functions.size() > 1 ? ", called by " + functions[1] : "");
}

std::set<std::string> lines_of(const Frames& frames) {
  const Frames users = users_frames(frames);
  std::set<std::string> lines;
  for (std::size_t nth = 0; nth < std::min<std::size_t>(users.size(), 2); ++nth)
    if (users[nth].source) lines.insert(place_of(users[nth]));
  return lines;
}

std::set<std::string> lines_of(const Finding& finding) {
  if (!finding.waiting_lines.empty()) return finding.waiting_lines;
  std::set<std::string> lines = lines_of(finding.frames);
  if (finding.source) lines.insert(line_text(*finding.source));
  return lines;
}

bool has_users_line(const Cause& cause, const Frames& frames) {
  const std::optional<reports::SourceLine> source = reports::source_at(cause.source);
  if (cause.source.empty() || cause.is_precondition || (source && !is_users_file(source->file)))
    return false;
  // The assert() of an installed library prints a relative path, so only the stack shows whose it
  // is.
  const auto asserting = std::ranges::find_if(
      frames, [](const Frame& frame) { return frame.origin <= Origin::package; });
  return !cause.quotes_code || users_frames(frames).empty() || asserting->origin == Origin::user;
}

Finding finding_of(const Cause& check) {
  return {.message = check.place() + check.headline.substr(check.source.size()),
          .source = reports::source_at(check.source),
          .frames = symbolize(check.frames)};
}

Finding finding_of_end(const LastWords& words, Termination end,
                       const std::vector<CodeAddress>& stack, FileMemo memo) {
  const Cause* const cause =
      words.is_certain || (words.shares_group && !words.message.empty()) ? &*words.cause : nullptr;
  Finding finding{.message = words.is_certain ? words.quote : way_of(end),
                  .termination = way_of(end)};
  if (!words.is_certain && !words.quote.empty() && !is_wild(end.signal))
    finding.message += ": " + words.quote;

  if (cause != nullptr && !cause->frames.empty()) {
    set_printed_frames(*cause, finding);
  } else if (end.signal != 0) {
    finding.frames = symbolize(stack, memo);
    finding.is_native_crash = !stack.empty();
  } else if (cause == nullptr && words.message.empty()) {
    finding.frames = symbolize(stack, memo);
    std::erase_if(finding.frames, std::not_fn(has_name));  // an address changes with each build
  }

  if (cause != nullptr && !is_named_by_callers(*cause, finding.frames))
    finding.source = reports::source_at(cause->source);
  if (!finding.source) finding.source = innermost_source(finding.frames);
  if (!finding.source)
    finding.source = reports::source_line_in(cause != nullptr ? cause->headline : words.message);
  return finding;
}

Signature signature_of_end(const LastWords& words, Termination end, const Finding& finding) {
  if (words.is_certain) return signature_of_cause(*words.cause, finding.frames);
  const bool follows_cause = words.shares_group && !words.message.empty();
  if (end.signal != 0 || words.message.empty())
    return signature_of_crash(
        way_of(end), follows_cause && words.cause->type.empty() ? Frames() : finding.frames);
  if (!follows_cause) return {.kind = way_of(end), .message = without_numbers(words.message)};
  Signature signature = signature_of_cause(*words.cause, finding.frames);
  signature.ending = way_of(end) + ": " + without_numbers(words.message);
  return signature;
}

Signature signature_of_stack(std::string kind, const Frames& frames) {
  const Frames own = own_frames(frames);
  return {.kind = std::move(kind),
          .file = !own.empty() && own.front().source ? own.front().source->file : "",
          .functions = own_functions(frames)};
}

Signature signature_of_line(const std::string& place) {
  const std::optional<reports::SourceLine> source = reports::source_at(place);
  if (!source) return {.file = without_folder(place)};
  return {.file = without_folder(source->file), .line = source->line};
}

}  // namespace quorate::sim::endings
