#include "sim/program/cluster/replica_logs.h"

#include <algorithm>

namespace quorate::sim::program {

namespace {

std::string full_key_of(LogKind kind) { return std::string("log_lines.") + key_of(kind); }

}  // namespace

bool ReplicaLogs::is_outdated(const LogFact& fact) const {
  const auto terms = terms_.numbers.find(fact.log);
  return fact.kind == LogKind::leads && terms != terms_.numbers.end() &&
         fact.number < *terms->second.rbegin();
}

bool ReplicaLogs::compare(const LogFact& fact) {
  Seen& own = fact.kind == LogKind::leads ? terms_ : entries_;
  own.nodes |= bit(fact.node);
  const bool is_first = own.numbers[fact.log].insert(fact.number).second;
  const event::Source source{fact.log, fact.quote};
  if (fact.kind == LogKind::leads) {
    checker_.compare(event::Leads{fact.node, fact.number, source});
    if (is_first) run_.count(own.evidence);
  } else {
    checker_.compare(event::CarriedOut{fact.node, fact.number, fact.entry, source});
    if (!is_first && !fact.entry.empty()) run_.count(own.evidence);
  }
  return is_first;
}

void ReplicaLogs::add_coverage(NodeSet electors, Coverage& to) const {
  for (const LogKind kind : kLogKinds)
    if (run_.system.has_log_lines(kind)) to.evidence[full_key_of(kind)] = seen(kind).evidence;
  add_patterns(electors, to.observations);
  add_what_was_not_compared(to.not_looked_at);
}

// A pattern at the top of the file needs a match in only one of the roles that inherit it.
void ReplicaLogs::add_patterns(NodeSet electors, Observations& to) const {
  for (const Role& role : run_.system.roles) {
    const DeclaredLines& lines = run_.system.role_settings.at(role.name).log_lines;
    const std::string owner = lines.is_inherited ? "" : " of the role " + role.name;
    for (const auto& [kind, pattern] : lines.patterns) {
      const std::string name = full_key_of(kind) + owner + ": " + pattern;
      const bool has_matched = (seen(kind).nodes & role.nodes) != 0;
      const bool had_chance = kind == LogKind::leads
                                  ? (electors & role.nodes) != 0
                                  : !run_.system.has_client() || run_.status.has_confirmed_write();
      if (has_matched || had_chance)
        to[{Observation::Kind::log_pattern, name}] |= has_matched ? 1 : 0;
      const auto line = nearest_lines_.find({role.name, kind});
      if (line != nearest_lines_.end() && line->second.nearness > 0)
        to[{Observation::Kind::nearest_line, name, line->second.text}] = line->second.nearness;
    }
  }
  reports::keep_nearest_lines(to);
}

// The short report shows only the words before the colon, so those name the key.
void ReplicaLogs::add_what_was_not_compared(std::vector<std::string>& to) const {
  const System& system = run_.system;
  if (std::ranges::none_of(system.roles, [](const Role& role) { return count_of(role.nodes) > 1; }))
    return;
  if (!system.has_log_lines(LogKind::leads))
    to.emplace_back("terms (log_lines.leads): two leaders in one term may go unnoticed");
  if (!system.has_log_lines(LogKind::applied))
    to.emplace_back("entries (log_lines.applied): different entries at one index may go unnoticed");
  if (!system.has_agree() && !system.promises.contains("replicas_agree"))
    to.emplace_back(
        "equal replicas (agree): give the command `agree`, or promise `replicas_agree`");
}

}  // namespace quorate::sim::program
