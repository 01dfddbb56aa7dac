#include "sim/harness/search/recorded_failure.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <string_view>
#include <utility>

#include <fnmatch.h>
#include <sstream>
#include "sim/harness/check/final_reads.h"
#include "sim/harness/run/broken_checks.h"
#include "sim/harness/search/failure_place.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/rust_names.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

using Naming = RecordedFailure::Naming;

constexpr const char* kDecimalDigits = "0123456789";

// The colon in the first "name.ext:17", or npos.
std::size_t colon_before_line(const std::string& text) {
  for (std::size_t at = text.find(':'); at != text.npos; at = text.find(':', at + 1)) {
    std::size_t ending = at;
    while (ending > 0 && std::isalpha(static_cast<unsigned char>(text[ending - 1])) != 0) --ending;
    const bool follows_file = ending > 0 && ending < at && text[ending - 1] == '.';
    if (follows_file && std::isdigit(static_cast<unsigned char>(text[at + 1])) != 0) return at;
  }
  return text.npos;
}

std::int64_t line_number_in(const std::string& place) {
  const std::size_t colon = colon_before_line(place);
  return colon == place.npos ? 0 : std::strtoll(place.c_str() + colon + 1, nullptr, 10);
}

// A column goes with its line, as it follows the file's name once that has gone.
std::string without_line_numbers(std::string text) {
  for (std::size_t at = 0; (at = colon_before_line(text)) != text.npos;)
    text.erase(at, text.find_first_not_of(kDecimalDigits, at + 1) - at);
  return text;
}

// Leaves out what any edit changes: lines and addresses. Other numbers count, since they are all
// that tells assert(step == 1) from assert(step == 2).
std::string gist_of(const std::string& message) {
  constexpr std::size_t kLongest = 200;  // reports cut a message later, at a byte that may shift
  std::string gist = without_line_numbers(reports::printable(message));
  for (std::size_t at = 0; (at = gist.find("0x", at)) != gist.npos;) {
    at += 2;
    gist.erase(at, gist.find_first_not_of("0123456789abcdefABCDEF", at) - at);
  }
  return gist.substr(0, kLongest);
}

bool has_message(const RecordedFailure& record, const Violated& one) {
  return !record.message.empty() && gist_of(record.message) == gist_of(one.sentence);
}

// " log cc 17 ": each word between blanks, so that a search finds only whole words.
std::string bare_words(std::string_view text) {
  std::string words = " ";
  for (const char c : text) {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_')
      words += c;
    else if (!words.ends_with(' '))
      words += ' ';
  }
  return words.ends_with(' ') ? words : words + ' ';
}

// The phrases of a place end at its punctuation, and at each * that stands for data.
bool has_phrases_of(std::string place, const std::string& text) {
  if (const std::size_t colon = colon_before_line(place); colon != place.npos) place[colon] = ' ';
  place = endings::without_rust_escapes(place);  // which places had up to 0.4.0
  // Up to 0.4.0 places had these words, which no name or sentence has now.
  for (const std::string_view dropped : {" ends:", "SUMMARY:", "Thu Jan *", "Jan *"})
    if (const std::size_t at = place.find(dropped); at != place.npos)
      place.replace(at, dropped.size(), "*");
  const std::string words = bare_words(endings::without_rust_escapes(text));
  for (std::size_t begin = 0, end = 0; begin < place.size(); begin = end + 1) {
    end = std::min(place.find_first_of(":,*", begin), place.size());
    if (words.find(bare_words(place.substr(begin, end - begin))) == words.npos) return false;
  }
  return true;
}

// A newer name adds to the older one. What it has dropped of a program's output is still in the
// sentence, but a line that only the sentence names may be that of any frame.
bool is_renamed(const RecordedFailure& record, const Violated& one, const Scenario& scenario) {
  const std::string place = failure_place(one, scenario);
  if (record.naming == Naming::present) return false;
  if (one.anomaly.empty()) return place.starts_with(record.place + " (");  // the cause of a loss
  if (record.naming == Naming::coarse) return true;
  const bool is_of_process = one.clause.empty() && one.check != reports::kAssertionCheck;
  if (record.naming == Naming::sentences) {
    if (failure_place({one.check, {}, one.sentence, {}}, scenario) == record.place) return true;
    if (is_of_process && !record.message.empty() &&
        without_digits(record.message) == without_digits(one.sentence))
      return true;
  }
  if (one.check == reports::kAssertionCheck) return false;
  if (!names_line(record.place))
    return has_phrases_of(record.place, is_of_process ? place + ' ' + one.sentence : place);
  if (line_number_in(place) != line_number_in(record.place) && !has_message(record, one))
    return false;
  return names_line(place) && has_phrases_of(without_line_numbers(record.place),
                                             without_line_numbers(place + ' ' + one.sentence));
}

// Returns "trim" for "void kv::Log<int>::trim", and for "example.org/kv.(*Log).trim".
std::string last_name_in(const std::string& function) {
  const std::string words = bare_words(endings::bare_function(function));
  return std::string(trimmed(words.substr(words.rfind(' ', words.size() - 2))));
}

// Up to grouping 3 a place named a crash's message, and then a function that might be a library's.
// It passed over inlined calls, names that begin with an underscore, and methods of Rust's traits.
bool was_crash_at(const std::string& place, const endings::Finding& finding, std::string text) {
  const std::size_t in = std::min(place.rfind(", in "), place.size());
  text += ' ' + finding.message;
  if (finding.frames.front().origin != endings::Origin::user)
    text += ' ' + finding.frames.front().label;
  if (!has_phrases_of(between(place.substr(0, in), "", "; then exit code"), text)) return false;
  if (in == place.size()) return true;
  std::string function = between(place.substr(in), ", in ");
  for (const char* const end : {", called by ", "; ", ": "}) function = between(function, "", end);
  for (const endings::Frame& frame : finding.frames) {
    const std::string name = last_name_in(frame.function);
    if (name == last_name_in(function)) return true;
    if (frame.origin == endings::Origin::user && !frame.is_inlined && !name.starts_with('_') &&
        !frame.function.starts_with('<') && !endings::own_functions({frame}).empty())
      return false;
  }
  return false;
}

// Up to grouping 3 the words of a message kept their folders, and had $NAME for a variable's value.
bool was_message_at(const std::string& place, const std::string& message, const std::string& now) {
  const auto has_path = [](const std::string& text) {
    return contains_any(' ' + text, {"$", " /", "'/", "\"/", "(/", "[/", "`/"});
  };
  if (!has_path(place + ' ' + message)) return false;
  std::istringstream words(place);
  std::string glob;
  for (std::string word; words >> word;) glob += ' ' + (has_path(word) ? "*" : word);
  std::ranges::replace(glob, '[', '?');
  return ::fnmatch(glob.c_str(), (' ' + between(now, "", "; id ")).c_str(), FNM_NOESCAPE) == 0;
}

// Up to grouping 3 the place of a test's assert() lacked its condition.
bool was_assertion_at(const std::string& place, const std::string& now) {
  return now.starts_with(place + ": Assertion ");
}

// Up to grouping 3 a disagreement of replicas was named by its sentence, which says which of two
// nodes has nothing. Replicas that agreed late had the same place.
bool was_disagreement_at(const std::string& place, const Violated& failure) {
  if (failure.check == FinalReads::kAgree.name) return place.find("answers ") != place.npos;
  return failure.anomaly.ends_with(Overtime::kLateAgreement) &&
         place.starts_with(failure.finding.role) && place.find(" disagree") != place.npos;
}

// Debug information has no scope for a static function or a lambda of C++ that is inlined.
bool is_same_function(const std::string& one, const std::string& other) {
  return one == other || one.ends_with("::" + other) || other.ends_with("::" + one);
}

// With other flags, a compiler leaves out callers that end with their call, or brings them back.
bool is_rebuilt(const RecordedFailure& record, std::vector<std::string> now, std::string place) {
  std::vector<std::string> before = record.functions;
  const std::size_t at = place.rfind(endings::in_functions(now));
  if (before.empty() || now.empty() || at == place.npos) return false;
  place.replace(at, endings::in_functions(now).size(), endings::in_functions(before));
  if (place != record.place) return false;
  for (std::vector<std::string>* const functions : {&before, &now})
    if (functions->size() > 1) std::erase(*functions, "operator()");
  const auto has_caller_of = [](const auto& functions, const auto& others) {
    return others.size() < 2 || std::ranges::any_of(functions, [&](const std::string& one) {
             return is_same_function(one, others[1]);
           });
  };
  return !before.empty() && is_same_function(before.front(), now.front()) &&
         (has_caller_of(before, now) || has_caller_of(now, before));
}

enum class Likeness : std::uint8_t { same, shifted, same_place, renamed, none };  // the best first

Likeness likeness_of(const RecordedFailure& record, const Violated& one, const Scenario& scenario) {
  const std::string place = failure_place(one, scenario);
  if (record.match) return record.match->fits(one, place) ? Likeness::same : Likeness::none;
  if (reports::failure_id({}, place) == reports::failure_id({}, record.place) ||
      reports::shown_place(place) == reports::shown_place(record.place))
    return has_message(record, one) ? Likeness::same : Likeness::same_place;
  if (std::ranges::count(record.places_of_twins, place) > 0) return Likeness::none;
  const std::string before = without_line_numbers(record.place), now = without_line_numbers(place);
  if ((now == before || was_assertion_at(before, now)) && has_message(record, one))
    return Likeness::shifted;
  if (is_rebuilt(record, one.finding.functions, place)) return Likeness::shifted;
  return record.has_formerly_covered(one, place) || is_renamed(record, one, scenario)
             ? Likeness::renamed
             : Likeness::none;
}

}  // namespace

std::optional<Violated> RecordedFailure::find_in(const Violated& violated,
                                                 const Scenario& scenario) const {
  if (violated.check != check) return {};
  std::optional<Violated> best;
  std::pair<Likeness, std::int64_t> best_rank{Likeness::none, 0};  // and the distance of the lines
  for (Violated& one : failures_in(violated)) {
    const std::int64_t line = line_number_in(failure_place(one, scenario));
    Likeness likeness = likeness_of(*this, one, scenario);
    if (const std::optional<Violated> former = as_formerly_kept(one))
      likeness = std::min(likeness, likeness_of(*this, *former, scenario));
    const std::pair rank{likeness, std::abs(line - line_number_in(place))};
    if (rank >= best_rank) continue;
    best_rank = rank;
    best = std::move(one);
  }
  return best;
}

bool RecordedFailure::has_formerly_covered(const Violated& failure,
                                           const std::string& new_place) const {
  const endings::Finding& finding = failure.finding;
  if (was_disagreement_at(former_place, failure)) return true;
  if (former_place.empty() || finding.message.empty() || check == reports::kAssertionCheck)
    return false;
  if (!functions.empty() && (finding.functions.empty() || finding.functions[0] != functions[0]))
    return false;
  return was_assertion_at(former_place, new_place) ||
         was_message_at(former_place, finding.message, new_place) ||
         (!finding.frames.empty() && was_crash_at(former_place, finding, new_place));
}

bool RecordedFailure::is_twin_of(const RecordedFailure& other) const {
  if (!functions.empty())
    return check == other.check && !other.functions.empty() && functions[0] == other.functions[0];
  return names_line(place) && check == other.check &&
         without_line_numbers(place) == without_line_numbers(other.place) &&
         gist_of(message) == gist_of(other.message);
}

bool names_line(const std::string& text) { return colon_before_line(text) != text.npos; }

}  // namespace quorate::sim
