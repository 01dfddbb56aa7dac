#include "reports/model/match.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <sstream>

#include "sim/support/endings/groups.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/secrets.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace quorate::reports {

namespace {

using sim::endings::Finding;

// Returns null if no run of the sweep has shown the file's failure.
const Violation* own_violation(const KeptFailure& kept, const SweepResult& sweep) {
  if (kept.story && !kept.shows_another) return first_violation(kept.story);
  const Failure* const failure = failure_of(kept, sweep);
  return failure == nullptr ? nullptr : first_violation(failure->first);
}

// Messages of one shape count as the same.
std::string shape_of(const std::string& message) {
  return sim::without_digits(sim::endings::wording_of(printable(message)));
}

std::string literal_pattern(const std::string& text) {
  return sim::with_backslashes(text, R"(\^$.|?*+()[]{})");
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
      if (sim::contains_any(one, {text}) && sim::contains_any(other, {text})) return text;
    }
  }
  return {};
}

std::string shared_pattern(const Finding& one, const Finding& other) {
  if (one.signature.role != other.signature.role) return {};
  if (one.signature.functions.empty() || other.signature.functions.empty()) {
    // The failed checks of a framework share their words, whatever they are about.
    if (one.source && other.source && one.source->line != other.source->line) return {};
    return literal_pattern(shared_words(one.message, other.message));
  }
  if (one.signature.functions.front() != other.signature.functions.front()) return {};
  return "in " + literal_pattern(one.signature.functions.front()) + "([,;]|$)";
}

// If the file's run now fails in another way, only its stored fields describe its failure.
std::optional<Finding> own_finding(const KeptFailure& kept, const SweepResult& sweep) {
  if (const Violation* const own = own_violation(kept, sweep)) return own->finding;
  if (!kept.shows_another) return {};
  if (!kept.signature)  // it is a released file
    return Finding{.signature = {.role = kept.role, .functions = kept.functions},
                   .message = kept.place,
                   .source = source_line_in(kept.place)};
  Finding finding{.signature = *kept.signature, .message = kept.signature->wording};
  if (kept.signature->line != 0) finding.source = {kept.signature->file, kept.signature->line};
  return finding;
}

std::optional<ProposedMatch> proposal_for(const Violation* seen, const SweepResult& sweep) {
  if (seen == nullptr) return {};
  for (const KeptFailure& kept : sweep.kept) {
    if (!kept.is_known || kept.check != seen->check || !kept.match.empty()) continue;
    const std::optional<Finding> known = own_finding(kept, sweep);
    if (!known) continue;
    if (std::string match = shared_pattern(*known, seen->finding); !match.empty())
      return ProposedMatch{kept.file, std::move(match)};
  }
  return {};
}

std::string advice_for(const std::optional<ProposedMatch>& proposal) {
  if (!proposal) return {};
  return "If this is the known bug of " + printable(proposal->file) + ", add to that file:\n" +
         "  \"match\": " + sim::reading::json_line(printable(proposal->match)) + ",\n";
}

}  // namespace

std::vector<std::string> other_messages(const KeptFailure& kept, const SweepResult& sweep) {
  const Failure* const failure = failure_of(kept, sweep);
  if (!kept.is_known || failure == nullptr) return {};
  std::set<std::string> expected{shape_of(kept.place)};
  for (const std::string& text : kept.listed_messages) expected.insert(shape_of(text));
  if (kept.signature && kept.match.empty())
    expected.insert(shape_of(kept.signature->wording));
  else if (const Violation* const own = own_violation(kept, sweep))
    expected.insert(shape_of(own->finding.message));
  if (kept.signature) expected.insert(shape_of(place_text(*kept.signature)));
  expected.erase("");
  std::vector<std::string> others;
  for (const SeenMessage& one : failure->messages) {
    // A file may list a line without the exit code that precedes it in the message.
    const std::string shape = shape_of(one.text);
    const auto is_expected = [&](const std::string& text) {
      // A secret may be hidden in only one of them.
      return sim::reveals(text, shape) || sim::reveals(shape, text) ||
             sim::endings::compare({.message = text}, {.message = shape}) <=
                 sim::endings::Likeness::moved;
    };
    if (std::ranges::none_of(expected, is_expected) &&
        !expected.contains(sim::between(shape, "exit code : ")))
      others.push_back(one.text);
  }
  return others;
}

std::vector<std::string> other_sources(const KeptFailure& kept, const SweepResult& sweep) {
  const Failure* const failure = failure_of(kept, sweep);
  const Violation* const own = own_violation(kept, sweep);
  if (!kept.is_known || failure == nullptr || own == nullptr) return {};
  const std::set<std::string> expected = lines_of(own->finding);
  std::vector<std::string> others;
  for (const std::set<std::string>& lines : failure->sources) {
    // In a hang, further threads may get stuck behind the same ones.
    if (!expected.empty() && std::ranges::includes(lines, expected)) continue;
    std::vector<std::string> further;
    std::ranges::set_difference(lines, expected, std::back_inserter(further));
    if (!further.empty()) others.push_back(sim::join(further, " and "));
  }
  return others;
}

std::optional<ProposedMatch> proposed_match(const Failure& failure, const SweepResult& sweep) {
  const KeptFailure* const own_file = kept_of(failure, sweep);
  if (own_file != nullptr && own_file->is_known) return {};
  return proposal_for(first_violation(failure.first), sweep);
}

std::optional<ProposedMatch> proposed_match(const KeptFailure& kept, const SweepResult& sweep) {
  return kept.fails_sweep() ? proposal_for(first_violation(kept.story), sweep) : std::nullopt;
}

std::string match_advice(const Failure& failure, const SweepResult& sweep) {
  return advice_for(proposed_match(failure, sweep));
}

std::string match_advice(const KeptFailure& kept, const SweepResult& sweep) {
  return advice_for(proposed_match(kept, sweep));
}

}  // namespace quorate::reports
