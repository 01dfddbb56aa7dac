#include "sim/program/output/last_words.h"

#include <algorithm>
#include <csignal>
#include <sstream>
#include <utility>

#include "reports/source_line.h"
#include "reports/words.h"
#include "sim/explain/crash_stack.h"
#include "sim/json/wording.h"
#include "sim/run/labels.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kLongestDump = 2000;  // lines after the cause of a crash
constexpr std::size_t kFarewell = 12;  // likewise, after an exception that may have been survived

bool begins_with_any(std::string_view line, const reading::Words& beginnings) {
  return std::ranges::any_of(beginnings, [&](auto one) { return line.starts_with(one); });
}
std::string_view trimmed(std::string_view line) {
  return line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
}
std::string without_folder(std::string_view path) {
  return std::string(path.substr(path.rfind('/') + 1));
}

// As glog and its ports write it: "F0131 23:59:59.000 file.go:12] no header".
bool is_fatal_log(std::string_view line) {
  return line.starts_with('F') && line.find_first_not_of("0123456789", 1) == line.find(' ') &&
         line.find(' ') > 4 && line.find(' ') != line.npos;
}

// Finds the causes among lines.
class CauseReader {
 public:
  struct Reported : Cause {
    std::size_t lasts_to = 0;  // a process that prints more lines than that has survived it
  };

  explicit CauseReader(const std::deque<std::string>& lines) : lines_(lines) {
    for (; at_ < lines.size(); ++at_) read();
  }

  std::vector<Reported> found;
  std::vector<Cause> goroutines;

 private:
  std::string_view line(std::size_t nth) const {
    return nth < lines_.size() ? lines_[nth] : std::string_view();
  }
  bool is_call(std::size_t nth) const { return begins_with_any(line(nth), {"\tat ", "    at "}); }
  void add(Cause cause, std::size_t more_lines = kFarewell) {
    cause.is_assertion = cause.is_assertion || has_any(cause.headline, {"AssertionError"});
    found.push_back({std::move(cause), at_ + 1 + more_lines});
  }

  void read() {
    const std::string text(line(at_)), next(trimmed(line(at_ + 1)));
    if (begins_with_any(text, {"panic: ", "fatal error: "})) return read_goroutine();
    if (text.starts_with("goroutine ") && text.ends_with("]:")) {
      const std::size_t state = text.find('[') + 1;
      goroutines.push_back({text.substr(state, text.size() - 2 - state)});
      return add_go_frames(at_ + 1, goroutines.back());
    }
    if (text.starts_with("Traceback (most recent call last)")) return read_traceback();
    if (is_call(at_)) return read_calls();
    if ((text.starts_with("SUMMARY: ") && has_any(text, {"Sanitizer: "})) ||
        text.starts_with("#  SIG"))  // the JVM
      return add({.headline = text, .is_accident = true}, kLongestDump);
    if (begins_with_any(
            text, {"double free", "free(): ", "malloc(): ", "corrupted ", "*** stack smashing"}))
      return add({.headline = text, .is_accident = true, .exit_code = 128 + SIGABRT}, 0);
    if (text.starts_with("thread '") && has_any(text, {" panicked at "}))
      return add({.headline = text.substr(text.find("panicked at ")) +
                              (text.ends_with(':') ? ' ' + next : ""),
                  .is_of_thread = !text.starts_with("thread 'main'"),
                  .is_assertion = true,
                  .exit_code = 101},
                 kRustBacktrace);
    if (text.starts_with("terminate called after throwing"))
      return add({"uncaught " + text.substr(text.rfind(" of ") + 4) +
                  (next.starts_with("what():") ? ": " + std::string(trimmed(next.substr(7))) : "")},
                 kLongestDump);
    if (is_fatal_log(text)) return add({log_label(text)}, kLongestDump);
    if (has_any(text, {": Assertion `"}) && text.ends_with(" failed."))
      return add({text}, kLongestDump);
    for (const char* const mark : {"# ==> ", "# Guru Meditation: "})  // Redis and its forks
      if (const std::size_t begin = text.find(mark); begin != text.npos)
        add({.headline = text.substr(begin + 2), .is_assertion = true}, kLongestDump);
    if (has_any(text, {"InnoDB"}) &&
        has_any(text, {"[FATAL]", "Assertion failure", "Failing assertion"}))
      add({.headline = text.substr(text.find("InnoDB")), .exit_code = 128 + SIGABRT}, kLongestDump);
  }

  // Go: the function, and then an indented line with its file.
  void read_goroutine() {
    Cause cause{.headline = std::string(line(at_)), .is_assertion = true, .exit_code = 2};
    cause.is_accident = begins_with_any(
        cause.headline,
        {"panic: runtime error", "fatal error: fault", "fatal error: unexpected signal"});
    std::size_t nth = at_;
    while (nth < at_ + kLongestDump && !line(nth++).starts_with("goroutine ")) {
    }
    add_go_frames(nth, cause);
    add(std::move(cause), kLongestDump);
  }

  void add_go_frames(std::size_t nth, Cause& cause) const {
    for (; line(nth + 1).starts_with("\t"); nth += 2) {
      const std::string_view call = line(nth), place = line(nth + 1);
      if (!call.starts_with("panic("))
        cause.frames.push_back(
            {.file = {},
             .function =
                 std::string(call.substr(0, call.ends_with(')') ? call.rfind('(') : call.npos)),
             .place = without_folder(trimmed(place.substr(0, place.find(" +0x"))))});
    }
  }

  // Python: `File "a.py", line 3, in f`, the outermost first, and then the exception.
  void read_traceback() {
    Cause cause{.headline = {}, .is_of_thread = line(at_ - 1).starts_with("Exception in thread ")};
    while (line(++at_).starts_with(' ')) {
      const std::string_view call = line(at_);
      const std::size_t number = call.find("\", line "), name = call.rfind(", in ");
      if (!call.starts_with("  File \"") || number == call.npos || name == call.npos ||
          name < number)
        continue;
      cause.frames.insert(cause.frames.begin(),
                          {.file = {},
                           .function = std::string(call.substr(name + 5)),
                           .place = without_folder(call.substr(8, number - 8)) + ':' +
                                    std::string(call.substr(number + 8, name - number - 8))});
    }
    cause.headline = line(at_);
    if (!cause.headline.empty()) add(std::move(cause));
  }

  // Java and Node: the exception, and then `at f(A.java:3)`. Java's root cause comes last.
  void read_calls() {
    std::size_t first = at_ - 1;  // a message may have several lines
    while (at_ - first < kFarewell && !has_any(line(first), {"Exception", "Error"})) --first;
    std::string_view headline = line(at_ - first < kFarewell ? first : at_ - 1);
    const bool is_of_thread = headline.starts_with("Exception in thread \"");
    if (is_of_thread) headline.remove_prefix(std::min(headline.find("\" ") + 2, headline.size()));
    if (headline.starts_with("Caused by: "))
      headline = trimmed(headline.substr(headline.find(':') + 1));
    Cause cause{.headline = std::string(headline), .is_of_thread = is_of_thread};
    for (; is_call(at_); ++at_) {
      const std::string_view call = trimmed(line(at_)).substr(3);
      const std::size_t open = call.find('(');
      const std::string_view place = call.substr(open + 1, call.find(')') - open - 1);
      if (!place.starts_with("node:"))
        cause.frames.push_back({.file = {},
                                .function = open == call.npos
                                                ? "(anonymous)"
                                                : std::string(call.substr(
                                                      0, call.find_last_not_of(' ', open - 1) + 1)),
                                .place = without_folder(place)});
    }
    --at_;
    if (!cause.headline.empty()) add(std::move(cause));
  }

  static constexpr std::size_t kRustBacktrace = 100;  // lines

  const std::deque<std::string>& lines_;
  std::size_t at_ = 0;
};

// Otherwise it only reports the crash.
bool is_own(const CodeAddress& frame) {
  return !(frame.file + frame.place).empty() && !is_in_runtime(frame) &&
         !begins_with_any(frame.function, {"_", "abort", "raise", "gsignal", "pthread_kill",
                                           "std::", "core::", "log.", "go.uber.org/zap", "java.",
                                           "jdk.", "sun."}) &&
         !has_any(frame.function, {"Panic", "panic", "Fatal"});
}

// A real run has another date than a simulated one, and so has a clock that was set back. If `text`
// ends with a month, it gets that of the default date, which kept failures have.
void unify_date(std::string& text) {
  const auto unify = [&text](std::size_t from_end, std::string_view names) {
    if (text.size() < from_end) return false;
    const std::size_t at = text.size() - from_end;
    const bool is_one = names.find(text.substr(at, 3) + ' ') != names.npos;
    if (is_one) text.replace(at, 3, names, 0, 3);
    return is_one;
  };
  if (unify(3, "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec "))
    unify(7, "Thu Fri Sat Sun Mon Tue Wed ");
}

}  // namespace

bool has_any(std::string_view line, const reading::Words& parts) {
  return std::ranges::any_of(parts, [&](auto one) { return line.find(one) != line.npos; });
}

void LastWords::hear(std::string_view process, std::string_view line) {
  speaker_ = process;
  if (lines_.size() > kLongestDump) lines_.pop_front();
  lines_.emplace_back(line);
}

std::optional<Cause> LastWords::cause() const {
  const std::vector<CauseReader::Reported> found = CauseReader(lines_).found;
  for (auto one = found.rbegin(); one != found.rend(); ++one)
    if (one->lasts_to >= lines_.size()) return *one;
  return {};
}

std::vector<Cause> LastWords::causes_of_threads() const {
  std::vector<Cause> causes;
  for (const CauseReader reader(lines_); const Cause& one : reader.found)
    if (one.is_of_thread) causes.push_back(one);
  return causes;
}

std::vector<Cause> goroutines_in(const std::deque<std::string>& lines) {
  return CauseReader(lines).goroutines;
}

std::string LastWords::text() const {
  constexpr std::ptrdiff_t kFewLines = 5;
  if (const std::optional<Cause> found = cause()) return found->headline;
  const auto tells_of_error = [](const std::string& line) {
    return std::ranges::any_of(
        reading::Words{"error", "exception", "fatal", "panic", "fail", "can't", "cannot", "unable",
                       "bad "},
        [&](std::string_view word) { return reading::has_part(line, word); });
  };
  // Many programs print their options after any error.
  const auto usage = std::find(lines_.rbegin(), lines_.rend(), "Usage:");
  const auto begin = usage == lines_.rend() ? lines_.rbegin() : usage;
  const auto end = begin + std::min(kFewLines, lines_.rend() - begin);
  const auto telling = std::find_if(begin, end, tells_of_error);
  if (telling == end) return log_label(lines_.back());
  // MySQL and MariaDB end each chain of errors with this one.
  const auto is_error = [](const std::string& line) { return has_any(line, {"[ERROR]"}); };
  if (is_error(*telling) && telling->ends_with("Aborting"))
    return *std::ranges::find_if(lines_, is_error);
  return log_label(*telling);
}

void OutputTail::hear(std::string_view process, std::string_view line) {
  constexpr std::size_t kLines = 12, kLongest = 200;
  lines_.push_back(reading::shown(std::string(process) + "| " + std::string(line), kLongest));
  if (lines_.size() > kLines) lines_.pop_front();
}

std::string OutputTail::text() const {
  std::string text;
  for (const std::string& line : lines_) text += "\n  " + line;
  return text;
}

std::string without_numbers(std::string_view text) {
  constexpr std::size_t kLongest = 120;
  std::istringstream words{std::string(text)};
  std::string group;
  for (std::string word; group.size() < kLongest && words >> word;) {
    if (word.find_first_of("0123456789") != word.npos) word = "*";
    if (word == "*") unify_date(group);
    if (word != "*" || !group.ends_with('*')) group += (group.empty() ? "" : " ") + word;
  }
  return group;
}

std::string crash_group(std::string_view text, const std::vector<CodeAddress>& frames,
                        std::size_t functions) {
  const std::optional<reports::SourceLine> source = reports::source_line_in(text);
  if (source && has_any(text, {": Assertion `"})) return {};
  std::string group = without_numbers(text);
  // The line alone may be that of a wrapper, which all assertions share.
  if (source)
    return without_folder(source->file) + ':' + std::to_string(source->line) + ": " + group;
  const char* joint = ", in ";
  for (const CodeAddress& frame : frames) {
    if (!is_own(frame)) continue;
    if (functions-- == 0) break;
    group += std::exchange(joint, ", called by ") +
             (frame.function.empty()
                  ? without_folder(frame.file) + '+' + reports::hex_offset(frame.address)
                  : frame.function);
  }
  return group;
}

}  // namespace quorate::sim::program
