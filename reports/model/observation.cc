#include "reports/model/observation.h"

#include <algorithm>
#include <sstream>

#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

struct KindRow {
  std::string_view word;
  std::string_view probe_prefix;
};
constexpr KindRow kKindRows[] = {  // by Observation::Kind
    {"missing_call", "missing: "},
    {"known_limit", "limited: "},
    {"remark", "remark: "},
    {"client_failure", "a client has failed: "},
    {"assertion", "assertion: "},
    {"failover", "a failover of about "},
    {"excused_end", ""},
    {"site", ""},
    {"caveat", ""},
    {"log_pattern", ""},
    {"nearest_line", ""},
    {"first_data", ""},
    {"waiver", ""},
    {"asked_node", ""},
    {"log_path", ""},
    {"action", ""},
    {"ambiguous_answer", ""},
    {"longest_value", ""}};

std::string by_frequency(const Observations& all, Observation::Kind kind,
                         const std::string& title) {
  std::multimap<std::uint64_t, const Observation*, std::greater<>> by_count;
  for (const auto& [one, count] : all)
    if (one.kind == kind) by_count.emplace(count, &one);
  std::vector<std::string> lines;
  std::uint64_t total = 0;
  for (const auto& [count, one] : by_count) {
    total += count;
    lines.push_back(counted(count, "time") + ": " + one->text +
                    (one->last_words.empty() ? "" : ": " + one->last_words));
  }
  return listed(title + counted(total, "time") + ", which is no violation", lines);
}

}  // namespace

std::string_view to_text(Observation::Kind kind) {
  return kKindRows[static_cast<std::size_t>(kind)].word;
}

std::optional<Observation::Kind> observation_kind(std::string_view word) {
  const KindRow* const row = std::ranges::find(kKindRows, word, &KindRow::word);
  if (row == std::end(kKindRows)) return {};
  return static_cast<Observation::Kind>(row - kKindRows);
}

std::vector<std::string> texts_of(const Observations& all, Observation::Kind kind,
                                  bool with_minor) {
  std::vector<std::string> texts;
  for (const auto& [one, count] : all)
    if (one.kind == kind && (with_minor || !one.is_minor) &&
        (texts.empty() || texts.back() != one.text))
      texts.push_back(one.text);
  return texts;
}

void keep_nearest_lines(Observations& all) {
  using enum Observation::Kind;
  std::map<std::string, std::pair<std::uint64_t, std::string>> best;  // by pattern
  for (auto one = all.lower_bound({nearest_line});
       one != all.end() && one->first.kind == nearest_line; one = all.erase(one))
    best[one->first.text] = std::max(best[one->first.text], {one->second, one->first.last_words});
  for (const auto& [pattern, line] : best)
    if (const auto runs = all.find({log_pattern, pattern}); runs == all.end() || runs->second == 0)
      all[{nearest_line, pattern, line.second}] = line.first;
}

void keep_longest_value(Observations& all) {
  constexpr Observation::Kind kKind = Observation::Kind::longest_value;
  std::pair<std::size_t, std::string> longest;  // a greater number has as many digits, or more
  for (auto one = all.lower_bound({kKind}); one != all.end() && one->first.kind == kKind;
       one = all.erase(one))
    longest = std::max(longest, {one->first.text.size(), one->first.text});
  if (longest.first > 0) all[{kKind, longest.second}] = 1;
}

std::string unmatched_text(const Observations& all, const std::string& pattern) {
  std::string text = "nothing has matched " + pattern;
  for (const auto& [one, nearness] : all)
    if (one.kind == Observation::Kind::nearest_line && one.text == pattern)
      text += "; the nearest line is: " + one.last_words;
  return text;
}

const Observation* first_ambiguous_answer(const Observations& all) {
  constexpr Observation::Kind kKind = Observation::Kind::ambiguous_answer;
  const auto first = all.lower_bound({kKind});
  return first != all.end() && first->first.kind == kKind ? &first->first : nullptr;
}

std::string probe_name(const Observation& observation) {
  const std::string prefix(kKindRows[static_cast<std::size_t>(observation.kind)].probe_prefix);
  if (prefix.empty()) return {};
  if (observation.kind != Observation::Kind::failover) return prefix + observation.text;
  return prefix + std::to_string(observation.took_ms) + " ms, with failover_ms " +
         std::to_string(observation.stated_ms);
}

std::optional<Observation> observation_named(std::string_view probe) {
  for (const KindRow& row : kKindRows) {
    if (!probe.starts_with(row.probe_prefix)) continue;
    Observation one{static_cast<Observation::Kind>(&row - kKindRows)};
    const std::string rest(probe.substr(row.probe_prefix.size()));
    if (std::string word; one.kind == Observation::Kind::failover)
      std::istringstream(rest) >> one.took_ms >> word >> word >> word >> one.stated_ms;
    else
      one.text = rest;
    if (!probe.empty() && probe_name(one) == probe) return one;
  }
  return {};
}

std::string hit_sites_text(const Observations& all) {
  struct Count {
    std::uint64_t seen = 0, hit = 0;
  };
  std::map<std::string, Count> by_fault;
  for (const auto& [one, runs] : all) {
    if (one.kind != Observation::Kind::site) continue;
    ++by_fault[one.fault].seen;
    by_fault[one.fault].hit += runs > 0 ? 1 : 0;
  }
  std::string text;
  for (const auto& [fault, count] : by_fault)
    text += (text.empty() ? "" : ", ") + printable(fault) + ' ' + grouped(count.hit) + " of " +
            grouped(count.seen);
  return text;
}

std::vector<std::string> missed_sites(const Observations& all) {
  std::vector<std::string> lines;
  for (const auto& [one, runs] : all)
    if (one.kind == Observation::Kind::site && runs == 0)
      lines.push_back(one.fault + ": " + one.text);
  std::ranges::sort(lines);
  return lines;
}

std::string unasked_nodes(const Observations& all) {
  std::vector<std::string> names;
  bool is_any_asked = false;
  for (const auto& [one, runs] : all) {
    if (one.kind != Observation::Kind::asked_node) continue;
    is_any_asked = is_any_asked || runs > 0;
    if (runs == 0) names.push_back(one.text);
  }
  std::ranges::stable_sort(names, {}, &std::string::size);  // node-2 comes before node-10
  return is_any_asked ? sim::join(names, ", ") : "";
}

std::vector<std::string> excused_aborts(const Observations& all) {
  std::multimap<std::uint64_t, const Observation*> by_count;
  for (const auto& [one, count] : all)
    if (!one.abort_message.empty()) by_count.emplace(count, &one);
  std::vector<std::string> lines;
  for (const auto& [count, one] : by_count)
    lines.push_back(counted(count, "time") + ' ' + one->text + ": " + one->abort_message);
  return lines;
}

std::string ends_text(const Observations& all) {
  using enum Observation::Kind;
  return by_frequency(all, client_failure, "The client ended with an error ") +
         by_frequency(all, excused_end, "The end of a process was excused ");
}

}  // namespace quorate::reports
