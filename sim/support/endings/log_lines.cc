#include "sim/support/endings/log_lines.h"

#include <algorithm>
#include <cctype>
#include <vector>

#include "sim/support/endings/formats.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

struct LogWord {
  std::string text;     // in small letters
  bool is_set_off;      // it is in capitals, or stands where a level stands
  bool begins_message;  // no other word comes directly before it
};

std::vector<LogWord> log_words(std::string_view line) {
  const std::string label = reports::log_label(line);
  const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0 || c == '\''; };
  std::vector<LogWord> words;
  bool is_after_level = true;
  for (auto at = label.begin(); (at = std::find_if(at, label.end(), is_letter)) != label.end();) {
    const std::string_view before(label.begin(), at), prefix = trimmed(before);
    const auto end = std::find_if_not(at, label.end(), is_letter);
    const bool is_capitals = std::none_of(at, end, [](char c) { return c >= 'a'; });
    const bool follows_word =
        !prefix.empty() &&
        (is_letter(static_cast<unsigned char>(prefix.back())) || prefix.back() == ',');
    LogWord& word = words.emplace_back(LogWord{
        {at, end},
        is_capitals || before.empty() || before.ends_with('[') || before.ends_with("level="),
        is_after_level || !follows_word});
    word.text = ascii_lower(word.text);
    is_after_level = word.is_set_off && (is_capitals || line.starts_with('{'));
    at = end;
  }
  return words;
}

bool is_one_of(const LogWord& word, StringList marks) {
  return std::ranges::contains(marks, word.text);
}

LogLevel log_level(std::string_view line, const std::vector<LogWord>& words) {
  constexpr std::size_t kLongestPrefix = 6;  // words, such as a month, a zone and a thread
  for (const Format& format : formats())
    if (format.level_of != nullptr && format.level_of(line) != LogLevel::none)
      return format.level_of(line);
  for (std::size_t nth = 0; nth < std::min(words.size(), kLongestPrefix); ++nth) {
    const LogWord& word = words[nth];
    if (!word.is_set_off) continue;
    if (is_one_of(word, {"trace", "debug", "dbg", "info", "inf", "notice", "note"}))
      return LogLevel::routine;
    if (is_one_of(word, {"warn", "warning", "wrn"})) return LogLevel::warning;
    if (is_one_of(word, {"error", "err", "severe", "critical", "crit", "fatal", "ftl", "panic"}))
      return LogLevel::error;
  }
  return LogLevel::none;
}

bool implies_survival(LogLevel level, const std::vector<LogWord>& words) {
  return level == LogLevel::routine || level == LogLevel::warning ||
         std::ranges::any_of(words, [](const LogWord& word) {
           return is_one_of(word, {"retrying", "reconnecting", "ignoring", "continuing"});
         });
}

bool is_word_of_failure(const LogWord& word) {
  return contains_any(word.text, {"error", "exception"}) ||
         starts_with_any(word.text, {"assert", "corrupt", "mismatch", "panic", "violat"}) ||
         is_one_of(word, {"bad",     "broken",  "bug",    "can't",      "cannot",  "couldn't",
                          "denied",  "fail",    "failed", "fails",      "failure", "fatal",
                          "illegal", "invalid", "lost",   "missing",    "no",      "not",
                          "refused", "timed",   "unable", "unexpected", "unknown", "wrong"});
}

}  // namespace

bool is_warning(std::string_view line) {
  return log_level(line, log_words(line)) == LogLevel::warning;
}

bool is_routine(std::string_view line) {
  const std::vector<LogWord> words = log_words(line);
  return implies_survival(log_level(line, words), words);
}

bool tells_of_error(std::string_view line) {
  const std::vector<LogWord> words = log_words(line);
  const LogLevel level = log_level(line, words);
  // Perl's `die` adds "at a.pl line 3."
  const std::string line_of_perl = between(between(line, " at "), " line ");
  const bool has_died = line_of_perl.ends_with('.') &&
                        line_of_perl.find_first_not_of("0123456789") == line_of_perl.size() - 1;
  return !implies_survival(level, words) &&
         (level == LogLevel::error || has_died || std::ranges::any_of(words, is_word_of_failure));
}

bool is_vague(std::string_view line) {
  const std::vector<LogWord> words = log_words(line);
  const auto is_general = [](const LogWord& word) {
    return is_one_of(word, {"cannot", "could", "error", "failed", "fatal", "init", "initialization",
                            "not", "server", "start", "startup", "the", "to", "unable", "up"});
  };
  if (std::ranges::all_of(words, is_general)) return true;
  return log_level(line, words) != LogLevel::error &&
         std::ranges::all_of(words, [](const LogWord& word) {
           return !is_word_of_failure(word) || is_one_of(word, {"no", "not"});
         });
}

bool is_farewell(std::string_view line) {
  constexpr std::size_t kLongestFarewell = 4;  // words
  for (const Format& format : formats())
    for (const std::string_view farewell : format.farewells)
      if (line.starts_with(farewell)) return true;
  const std::vector<LogWord> words = log_words(line);
  if (words.size() == 1 && is_one_of(words.front(), {"fail", "failed", "done"})) return true;
  // After a message, as in "no log: exiting", the word makes no farewell.
  for (std::size_t nth = 0; nth < words.size(); ++nth) {
    const LogWord& word = words[nth];
    if (word.begins_message && words.size() - nth <= kLongestFarewell &&
        is_one_of(word, {"aborting", "bye", "exiting", "goodbye", "shutting", "terminating"}))
      return true;
    if (!word.is_set_off && !word.begins_message) return false;
  }
  return false;
}

bool is_alarming(std::string_view line) {
  return std::ranges::any_of(
      StringList{"error", "fatal", "panic", "exception", "warn"},
      [&](std::string_view word) { return contains_ignoring_case(line, word); });
}

std::string without_timestamp(std::string line) {
  constexpr std::size_t kLongestPrefix = 24;  // such as a level, or a process's id
  static const LinePattern stamp(R"((^\[?|(\[|(ts|time)="?)?()"
                                 R"(\d{4}[-/]?\d\d[-/]?\d\d[ T] ?|)"        // 2026-01-31
                                 R"(\d\d?[ /][A-Z][a-z]{2}[ /]\d{4}[ :]|)"  // 31 Jan 2026
                                 R"([A-Z][a-z]{2} +\d\d? |[01]\d{3} )))"    // Jan 31, 0131
                                 R"(\d\d?:\d\d:\d\d([.,]\d+)?(Z| ?[-+]\d\d:?\d\d| UTC)?[\]"]?:?)");
  const std::string head = line.substr(0, std::min<std::size_t>(line.find('\0'), 80));
  const std::string found = stamp.match_in(head);
  const std::size_t begin = head.find(found);
  const std::size_t rest = line.find_first_not_of(" \t", begin + found.size());
  if (found.empty() || begin > kLongestPrefix || rest == line.npos) return line;
  return line.replace(begin, rest - begin, begin == 0 || line[begin - 1] == ' ' ? "" : " ");
}

}  // namespace quorate::sim::endings
