#include "sim/program/preflight/leader_lines.h"

#include <algorithm>
#include <map>
#include <set>

#include "sim/program/system/log_pattern.h"
#include "sim/support/endings/groups.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

const LinePattern& claim_of_lead() {
  static const LinePattern pattern(
      R"((?i)\b(bec[ao]m(e|es|ing)|elected|now|am|entering)\b[a-z ]* (leader|primary|master))"
      R"(|\bwon\b|\bleads\b|\b(leader|primary|master) (of|for|in|at) (term|epoch|view))");
  return pattern;
}

// The nodes print a secret's value, so no pattern may have its placeholder.
constexpr std::string_view kSecret = "0secret0";

std::string with_secrets_as_words(std::string line) {
  static const LinePattern placeholder(R"(\{secret:[^}]*\})");
  for (std::string found; !(found = placeholder.match_in(line)).empty();)
    line.replace(line.find(found), found.size(), kSecret);
  return line;
}

// Returns an expression for `text`, in which each word with a digit may vary.
std::string with_varying_words(std::string_view text) {
  static const LinePattern varying(R"(\w*\d\w*)");
  std::string expression;
  while (true) {
    const std::string word = varying.match_in(std::string(text));
    const std::size_t at = word.empty() ? text.size() : text.find(word);
    expression += with_backslashes(text.substr(0, at), R"(\^$.|?*+()[{)");
    if (word.empty()) return expression;
    expression += word.contains(kSecret) ? ".+?" : R"(\w+)";
    text.remove_prefix(at + word.size());
  }
}

// Returns the part of the line from its claim to its term, or the reverse, as a pattern.
std::string leads_pattern_of(const std::string& line) {
  static const LinePattern numbered(R"((?i)(term|epoch|view|ballot|generation)[ =:"#(]*(\d+))");
  const auto claim = claim_of_lead().groups_in(line), term = numbered.groups_in(line);
  if (claim.empty() || term.empty()) return {};
  return with_varying_words({std::min(claim[0]->begin(), term[0]->begin()), term[2]->begin()}) +
         "{term}" + with_varying_words({term[2]->end(), std::max(claim[0]->end(), term[2]->end())});
}

// A line that a leader prints with each write would also come from one that was cut off.
bool follows_leaders(const std::string& pattern, std::span<const NodeLine> lines,
                     std::span<const SeenLeader> seen) {
  const LinePattern compiled(pattern);
  std::size_t next = 0, matches = 0;
  Party last = 0;
  for (const SeenLeader& leader : seen) {
    for (; next < leader.lines; ++next)
      if (compiled.is_in(lines[next].text)) {
        last = lines[next].node;
        ++matches;
      }
    if (last != leader.node) return false;
  }
  return matches <= seen.size();
}

bool has_one_node_per_term(const std::string& pattern, std::span<const NodeLine> lines) {
  const LogPattern compiled(LogKind::leads, pattern);
  std::map<std::uint64_t, Party> leaders;
  for (const auto& [node, text] : lines)
    if (const auto match = compiled.match(text);
        match && leaders.emplace(match->number, node).first->second != node)
      return false;
  return !leaders.empty();
}

// Returns the part of the line from its verb to its index, as a pattern.
std::string applied_pattern_of(const std::string& line) {
  static const LinePattern applies(R"((?i)(appl(y|ied|ying|ies)|committ(ed|ing)|execut(e|ed|ing)))"
                                   R"((.*(index|idx|slot|seq|lsn)| entry| log)?[] =:"#([]+(\d+))");
  const auto found = applies.groups_in(line);
  if (found.empty()) return {};
  return with_varying_words({found.front()->begin(), found.back()->begin()}) + "{index}";
}

// Returns how often a node prints the index of another, or 0 if their entries ever differ.
std::size_t shared_indexes(const std::string& pattern, std::span<const NodeLine> lines) {
  const LogPattern compiled(LogKind::applied, pattern);
  std::map<std::uint64_t, NodeLine> first;
  std::set<std::pair<std::uint64_t, Party>> shared;
  for (const auto& [node, text] : lines) {
    const auto match = compiled.match(text);
    if (!match) continue;
    const NodeLine& earlier =
        first.emplace(match->number, NodeLine{node, std::string(match->entry)}).first->second;
    if (earlier.text != match->entry) return 0;
    if (earlier.node != node) shared.emplace(match->number, node);
  }
  return first.size() < 2 ? 0 : shared.size();
}

}  // namespace

std::vector<NodeLine> telling_lines(std::span<const NodeLine> lines) {
  constexpr std::size_t kMostLines = 6;
  static const LinePattern election("(?i)lead|primary|master|elect|vote|term"), any(".");
  std::set<std::string> forms;
  std::vector<const NodeLine*> chosen;
  for (const LinePattern* const wanted : {&claim_of_lead(), &election, &any})
    for (const NodeLine& line : lines)
      if (chosen.size() < kMostLines && wanted->is_in(line.text) &&
          forms.insert(endings::without_numbers(line.text)).second)
        chosen.push_back(&line);
  std::vector<NodeLine> result;
  for (const NodeLine& line : lines)
    if (std::ranges::contains(chosen, &line)) result.push_back(line);
  return result;
}

std::string propose_leader(std::span<const NodeLine> lines, std::span<const SeenLeader> seen) {
  constexpr std::size_t kMostForms = 50;  // each costs a pass over all lines
  // The words without digits around one that means a leader.
  static const LinePattern part(
      R"((?i)(\b[a-z_]+\b\W+){0,3}\b(leader(ship)?|leads|leading|primary|master|won)\b)"
      R"((\W+[a-z_]+\b){0,2})");
  // Only the later winner may print that it misses a leader.
  static const LinePattern denial(
      R"((?i)\b(no|not|lost|dead|down|gone|silent|time[sd]? ?out|suspect\w*|fail\w*|try\w*)\b)");
  if (std::ranges::all_of(seen, [&](const SeenLeader& one) { return one.node == seen[0].node; }))
    return {};
  std::set<std::string> tried{""};
  std::string latest;
  for (const NodeLine& line : lines) {
    const std::string words = part.match_in(with_secrets_as_words(line.text));
    if (words.empty() || denial.is_in(line.text)) continue;
    const std::string claim = claim_of_lead().match_in(line.text);
    for (const std::string& text : {claim, words}) {
      if (tried.size() > kMostForms || !tried.insert(text).second) continue;
      std::string pattern = with_varying_words(text);
      if (!follows_leaders(pattern, lines, seen)) continue;
      if (!claim.empty()) return pattern;
      latest = std::move(pattern);
    }
  }
  return latest;
}

std::string propose_leads(std::span<const NodeLine> lines) {
  std::set<std::string> tried{""};
  for (const NodeLine& line : lines)
    if (std::string pattern = leads_pattern_of(with_secrets_as_words(line.text));
        tried.insert(pattern).second && has_one_node_per_term(pattern, lines))
      return pattern;
  return {};
}

std::string propose_applied(std::span<const NodeLine> lines) {
  constexpr std::size_t kMostForms = 50;  // each costs a pass over all lines
  std::set<std::string> tried{""};
  std::string best;
  std::size_t most_shared = 0;
  for (const NodeLine& line : lines) {
    const std::string start = applied_pattern_of(with_secrets_as_words(line.text));
    if (tried.size() > kMostForms || !tried.insert(start).second) continue;
    for (const std::string& pattern : {start + "[ :,]+{entry}", start})
      if (const std::size_t shared = shared_indexes(pattern, lines); shared > most_shared)
        std::tie(best, most_shared) = std::pair(pattern, shared);
  }
  return best;
}

}  // namespace quorate::sim::program
