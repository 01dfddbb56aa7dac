#include "sim/harness/saved/resemblance.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <sstream>

#include "sim/support/endings/groups.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/secrets.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

// Returns null if no run of the sweep has shown the file's failure.
const reports::Violation* own_violation(const reports::KeptFailure& kept,
                                        const reports::SweepResult& sweep) {
  if (kept.story && !kept.shows_another) return first_violation(kept.story);
  const reports::Failure* const failure = failure_of(kept, sweep);
  return failure == nullptr ? nullptr : first_violation(failure->first);
}

// Messages of one shape count as the same.
std::string shape_of(const std::string& message) {
  return without_digits(endings::wording_of(reports::printable(message)));
}

// Returns whether `text` is `hidden` with any text in place of each {secret:NAME}, if it has some.
bool reveals(std::string_view text, std::string_view hidden) {
  constexpr std::string_view kPlaceholder = "{secret:";
  std::size_t open = hidden.find(kPlaceholder);
  if (open == hidden.npos || !text.starts_with(hidden.substr(0, open))) return false;
  for (std::size_t end = open;;) {
    text.remove_prefix(end);
    hidden.remove_prefix(std::min(hidden.find('}', open), hidden.size() - 1) + 1);
    open = hidden.find(kPlaceholder);
    if (open == hidden.npos) return text.ends_with(hidden);
    end = text.find(hidden.substr(0, open));
    if (end == text.npos) return false;
    end += open;
  }
}

std::vector<std::string> words_of_message(const std::string& message) {
  std::istringstream text(message);
  return {std::istream_iterator<std::string>(text), {}};
}

// Returns the first run of words that both have. Words with digits vary, and so end a run.
std::string shared_words(const std::string& one, const std::string& other) {
  constexpr std::size_t kFewestWords = 3;
  const auto is_same = [](const std::string& word, const std::string& other_word) {
    return word == other_word && word.find_first_of("0123456789$\\") == word.npos;
  };
  const std::vector<std::string> left = words_of_message(one), right = words_of_message(other);
  for (auto from = left.begin(); from != left.end(); ++from) {
    for (auto also = right.begin(); also != right.end(); ++also) {
      const std::span run(from, std::mismatch(from, left.end(), also, right.end(), is_same).first);
      if (run.size() < kFewestWords) continue;
      std::string text;
      for (const std::string& word : run) text += (text.empty() ? "" : " ") + word;
      if (contains_any(one, {text}) && contains_any(other, {text})) return text;
    }
  }
  return {};
}

std::string shared_pattern(const endings::Finding& one, const endings::Finding& other) {
  if (one.signature.role != other.signature.role) return {};
  if (one.signature.functions.empty() || other.signature.functions.empty()) {
    // The failed checks of a framework share their words, whatever they are about.
    if (one.source && other.source && one.source->line != other.source->line) return {};
    return LinePattern::literal(shared_words(one.message, other.message));
  }
  if (one.signature.functions.front() != other.signature.functions.front()) return {};
  return "in " + LinePattern::literal(one.signature.functions.front()) + "([,;]|$)";
}

// If the file's run now fails in another way, only its stored fields describe its failure.
std::optional<endings::Finding> own_finding(const reports::KeptFailure& kept,
                                            const reports::SweepResult& sweep) {
  if (const reports::Violation* const own = own_violation(kept, sweep)) return own->finding;
  if (!kept.shows_another || !kept.signature) return {};
  endings::Finding finding{.signature = *kept.signature, .message = kept.signature->wording};
  if (kept.signature->line != 0) finding.source = {kept.signature->file, kept.signature->line};
  return finding;
}

std::optional<reports::ProposedMatch> proposal_for(const reports::Violation* seen,
                                                   const reports::SweepResult& sweep) {
  if (seen == nullptr) return {};
  for (const reports::KeptFailure& kept : sweep.kept) {
    if (!kept.is_known || kept.check != seen->check || !kept.match.empty()) continue;
    const std::optional<endings::Finding> known = own_finding(kept, sweep);
    if (!known) continue;
    if (std::string match = shared_pattern(*known, seen->finding); !match.empty())
      return reports::ProposedMatch{kept.file, std::move(match)};
  }
  return {};
}

// Returns the messages of the covered runs, except the file's own and those that it lists.
std::vector<std::string> other_messages(const reports::KeptFailure& kept,
                                        const reports::SweepResult& sweep) {
  const reports::Failure* const failure = failure_of(kept, sweep);
  if (!kept.is_known || failure == nullptr) return {};
  std::set<std::string> expected{shape_of(kept.place)};
  for (const std::string& text : kept.listed_messages) expected.insert(shape_of(text));
  if (kept.signature && kept.match.empty())
    expected.insert(shape_of(kept.signature->wording));
  else if (const reports::Violation* const own = own_violation(kept, sweep))
    expected.insert(shape_of(own->finding.message));
  if (kept.signature) expected.insert(shape_of(place_text(*kept.signature)));
  expected.erase("");
  std::vector<std::string> others;
  for (const reports::SeenMessage& one : failure->messages) {
    // A file may list a line without the exit code that precedes it in the message.
    const std::string shape = shape_of(one.text);
    const auto is_expected = [&](const std::string& text) {
      // A secret may be hidden in only one of them.
      const Secrets unset;
      const auto may_hide = [&unset](const std::string& hidden, const std::string& shown) {
        return reveals(shown, hidden) || endings::compare({.message = hidden}, {.message = shown},
                                                          &unset) <= endings::Likeness::guessed;
      };
      return may_hide(text, shape) || may_hide(shape, text);
    };
    if (std::ranges::none_of(expected, is_expected) &&
        !expected.contains(between(shape, "exit code : ")))
      others.push_back(one.text);
  }
  return others;
}

// Returns the source lines at which the covered runs failed, except those of the file's own run.
std::vector<std::string> other_sources(const reports::KeptFailure& kept,
                                       const reports::SweepResult& sweep) {
  const reports::Failure* const failure = failure_of(kept, sweep);
  const reports::Violation* const own = own_violation(kept, sweep);
  if (!kept.is_known || failure == nullptr || own == nullptr) return {};
  const std::set<std::string> expected = lines_of(own->finding);
  std::vector<std::string> others;
  for (const std::set<std::string>& lines : failure->sources) {
    // In a hang, further threads may get stuck behind the same ones.
    if (!expected.empty() && std::ranges::includes(lines, expected)) continue;
    std::vector<std::string> further;
    std::ranges::set_difference(lines, expected, std::back_inserter(further));
    if (!further.empty()) others.push_back(join(further, " and "));
  }
  return others;
}

}  // namespace

void note_resemblances(reports::SweepResult& sweep) {
  for (reports::KeptFailure& kept : sweep.kept) {
    kept.new_messages = other_messages(kept, sweep);
    kept.new_sources = other_sources(kept, sweep);
    kept.proposed_match =
        kept.fails_sweep() ? proposal_for(first_violation(kept.story), sweep) : std::nullopt;
  }
  for (reports::Failure& failure : sweep.failures) {
    const reports::KeptFailure* const file = kept_of(failure, sweep);
    failure.proposed_match = file != nullptr && file->is_known
                                 ? std::nullopt
                                 : proposal_for(first_violation(failure.first), sweep);
  }
}

}  // namespace quorate::sim
