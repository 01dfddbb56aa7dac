#include "sim/support/endings/last_words.h"

#include <algorithm>
#include <csignal>
#include <map>
#include <set>

#include "sim/support/endings/final_lines.h"
#include "sim/support/endings/formats.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/script_verdicts.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

// A process that has printed more lines than that after a report has survived it.
constexpr std::size_t kLongestShutdown = 12;

Causes distinct_checks(const Causes& causes) {
  // A loop may fail a check a million times, each time with other words.
  constexpr std::size_t kMostWordings = 3;
  Causes checks;
  std::map<std::pair<std::string, std::string>, std::set<std::string>> seen;  // by test and source
  for (const Cause& cause : causes) {
    if (cause.kind != Cause::Kind::failed_check) continue;
    std::set<std::string>& messages = seen[{cause.test, cause.source}];
    if (messages.size() < kMostWordings && messages.insert(without_numbers(cause.message)).second)
      checks.push_back(cause);
  }
  return checks;
}

// A handler may log an exception, and then give up with one line that is the same for all of them.
// A test may print anything after it but another error.
bool leads_to_message(const Cause& cause, const Output& output, Speaker speaker) {
  if (cause.is_logged() || cause.frames.empty() || cause.exit_code) return false;
  return cause.end + 1 == output.size() ||
         (speaker == Speaker::test &&
          FinalLines(output, cause.end, Speaker::server).message().empty());
}

// A report that comes again and again, each time with ordinary lines after it, is of a handler that
// logs and recovers.
void drop_recovered(const Output& output, Causes& crashes) {
  if (crashes.size() < 2) return;
  std::size_t last_routine = output.size() - 1;
  while (last_routine > 0 && !is_routine(output[last_routine])) --last_routine;
  std::map<std::string, int> counts;
  for (const Cause& crash : crashes) ++counts[without_numbers(crash.headline)];
  std::erase_if(crashes, [&](const Cause& crash) {
    return crash.end <= last_routine && counts[without_numbers(crash.headline)] > 1;
  });
}

// A signal admits only a report that explains this very signal.
bool is_admitted(const Cause& cause, Termination end) {
  if (is_wild(end.signal))
    return end.signal != SIGPIPE && cause.kind == Cause::Kind::memory_fault &&
           cause.certainty == Certainty::certain;
  return end.signal == 0 ? end.exit_code != 0 : fits(cause, end);
}

void find_cause(const Causes& crashes, const Output& output, const FinalLines& final_lines,
                Termination end, LastWords& words) {
  for (auto cause = crashes.rbegin(); cause != crashes.rend(); ++cause) {
    if (!is_admitted(*cause, end)) continue;
    const bool is_near = cause->end + kLongestShutdown >= output.size();
    const bool is_last = is_near && final_lines.message(cause->end).empty();
    const bool is_fit = fits(*cause, end);
    switch (cause->certainty) {
      case Certainty::certain: words.is_certain = is_fit || is_last; break;
      case Certainty::likely: words.is_certain = is_last; break;
      case Certainty::possible: words.is_certain = is_fit && is_last; break;
    }
    if (words.is_certain || (is_near && !words.cause)) words.cause = *cause;
    if (words.is_certain) return;
  }
}

}  // namespace

bool is_wild(int signal) {
  return signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGPIPE;
}

bool is_abort(int signal) { return signal == SIGABRT || signal == SIGILL || signal == SIGTRAP; }

bool fits(const Cause& cause, Termination end) {
  if (is_abort(end.signal) || (is_wild(end.signal) && end.exit_code == 0)) return cause.may_abort;
  return end.exit_code != 0 && (end.signal == 0 || is_wild(end.signal)) &&
         (cause.exit_code == end.exit_code || cause.exit_code == kAnyExitCode);
}

Causes failed_checks_in(const Output& output) { return distinct_checks(causes_in(output)); }

LastWords last_words(const Output& output, Termination end, Speaker speaker) {
  Causes crashes = causes_in(output);
  LastWords words{.failed_checks = distinct_checks(crashes)};
  std::optional<std::size_t> summary;  // of the last failed check
  for (const Cause& cause : crashes)
    if (cause.kind == Cause::Kind::failed_check) summary = cause.summary;
  // A framework that has summed up its tests has caught their panics and exceptions.
  std::erase_if(crashes, [&](const Cause& cause) {
    const bool is_check = std::ranges::contains(words.failed_checks, cause.line, &Cause::line);
    return cause.kind == Cause::Kind::failed_check ||
           (summary > cause.line && (is_check || cause.certainty != Certainty::certain));
  });
  std::size_t outlived = 0;  // the end of the last exception that was logged as a warning
  for (const Cause& crash : crashes)
    if (crash.is_logged()) outlived = crash.end;
  drop_recovered(output, crashes);
  const FinalLines final_lines(output, outlived, speaker);
  find_cause(crashes, output, final_lines, end, words);
  words.are_checks_all = summary && end.signal == 0 && end.exit_code != 0 && !words.is_certain;
  if (words.are_checks_all)
    words.later_error = error_after_tests(output, words.failed_checks.back());
  if (speaker == Speaker::test)
    words.earlier_errors = verdicts_of_script(output, !words.failed_checks.empty());
  if (words.is_certain) {
    words.quote = words.cause->headline;
    return words;
  }
  words.quote =
      final_lines.message(words.failed_checks.empty() ? 0 : words.failed_checks.back().end);
  if (words.quote.empty() && words.failed_checks.empty() && !words.earlier_errors.empty())
    words.quote = words.earlier_errors.back();
  if (end.signal == 0 ? end.exit_code != 0 : is_abort(end.signal)) words.message = words.quote;
  const std::string told =
      without_numbers(words.are_checks_all ? words.later_error : words.message);
  std::erase_if(words.earlier_errors, [&](const std::string& error) {
    return end.signal == 0 && contains_any(told, {without_numbers(error)});
  });
  words.shares_group =
      words.cause && words.failed_checks.empty() && leads_to_message(*words.cause, output, speaker);
  if (words.cause && !contains_any(words.quote, {words.cause->headline}))
    words.quote += (words.quote.empty() ? "" : "; before that: ") + words.cause->headline;
  if (words.quote.empty()) words.quote = final_lines.last_line();
  return words;
}

}  // namespace quorate::sim::endings
