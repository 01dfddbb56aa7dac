#include "sim/program/cluster/catch_up.h"

#include "sim/harness/check/deadline_words.h"
#include "sim/program/system/scenario_extras.h"

namespace quorate::sim::program {

namespace {

std::string why_unchecked(const System& system, const Scenario& scenario) {
  if (!system.has_client()) return "(agree): give the command `agree`";
  if (!system.has_log_lines(LogKind::applied))
    return "(log_lines.applied): declare a line that each member prints for each entry";
  if (!extras_of(scenario).checks_each_node)
    return R"((checks_each_node): give the scenario "checks_each_node": true)";
  return "(they print no `applied` line, even without faults): they may be stuck from the start";
}

}  // namespace

CatchUp::CatchUp(const ProgramRun& run, const std::vector<Role>& calm_roles) : run_(run) {
  const NodeSet applying = run.scenario.offers.applying_nodes;
  for (const Role& role : calm_roles) {
    const std::uint32_t silent = count_of(role.founders & ~applying);
    // Nothing tells how many would be silent in a cluster of another size.
    const bool is_comparable =
        silent == 0 || role_of(run.system.roles, first_of(role.nodes)).nodes == role.founders;
    if (count_of(applying) > 1 && (role.founders & applying) != 0 && is_comparable)
      may_be_silent_[role.name] = silent;
  }
}

void CatchUp::applied(const LogFact& fact, Time at) {
  if (fact.kind != LogKind::applied) return;
  if (run_.status.has_confirmed_write()) first_new_at_ = std::min(first_new_at_, at);
  Log& log = logs_[fact.log];
  const Time first = log.first_printed_at.try_emplace(fact.number, at).first->second;
  if (Entry& own = log.newest[fact.node]; fact.number >= own.index)
    own = {fact.number, first, fact.quote, fact.number > own.index ? at : own.reached_at};
}

NodeSet CatchUp::applying_since(Time since) const {
  NodeSet nodes = 0;
  for (const auto& [name, log] : logs_)
    for (const auto& [node, entry] : log.newest)
      if (entry.first_printed_at >= since) nodes |= bit(node);
  return nodes;
}

NodeSet CatchUp::advancing_since(Time since) const {
  NodeSet nodes = 0;
  for (const auto& [name, log] : logs_)
    for (const auto& [node, entry] : log.newest)
      if (entry.reached_at >= since) nodes |= bit(node);
  return nodes;
}

NodeSet CatchUp::members_of(const Role& role) const {
  return may_be_silent_.contains(role.name) ? role.nodes & run_.status.healthy_nodes() : 0;
}

NodeSet CatchUp::stuck_nodes(NodeSet working) const {
  NodeSet stuck = 0;
  for (const Role& role : run_.system.roles)
    if (const NodeSet silent = members_of(role) & ~working;
        silent != 0 && count_of(silent) > may_be_silent_.at(role.name))
      stuck |= silent;
  return stuck;
}

bool CatchUp::must_continue(Time faults_over_at) {
  const Time now = run_.world.now();
  if (may_write_at_ != now || checked_after_ == faults_over_at) return false;
  caught_up_ = 0;
  for (const Role& role : run_.system.roles)
    caught_up_ += count_of(members_of(role) & applying_since(faults_over_at));
  if (stuck_nodes(applying_since(faults_over_at)) == 0) return false;
  waits_since_ = now;
  writes_at_ = now + run_.pause_of_wait(now);  // a heartbeat may be all that is missing
  run_.world.set_alarm(writes_at_, World::kBackendAlarm);
  return true;
}

ExtraLoad CatchUp::extra_load(Time faults_over_at) {
  const Time now = may_write_at_ = run_.world.now();
  if (waits_since_ == Time::never()) return {};
  const NodeSet caught_up = applying_since(faults_over_at);
  if (stuck_nodes(caught_up) == 0 || faults_over_at > waits_since_) {
    waits_since_ = Time::never();
    return {};
  }
  if (now < writes_at_) return {ExtraLoad::Next::wait};
  const Duration limit = milliseconds(run_.scenario.recover_within_ms);
  const Duration longest = microseconds(kMostLimits * limit.us());
  const bool is_overdue = now > waits_since_ + limit;
  const NodeSet halted = stuck_nodes(caught_up | advancing_since(Time(now.us() - limit.us())));
  if (is_overdue && (halted != 0 || now > waits_since_ + longest)) {
    if (halted != 0)
      report(halted, " stays at index ", limit);
    else
      report(stuck_nodes(caught_up), " gets no further than index ", longest);
    waits_since_ = Time::never();
    checked_after_ = faults_over_at;
    return {};
  }
  writes_at_ = now + run_.pause_of_wait(waits_since_);
  run_.world.set_alarm(writes_at_, World::kBackendAlarm);
  return {is_overdue ? ExtraLoad::Next::wait : ExtraLoad::Next::write};
}

// A node is behind only if its log has grown. With several logs, the writes may not have met it.
void CatchUp::report(NodeSet stuck, const char* verb, Duration waited) const {
  for (const auto& [name, log] : logs_) {
    const auto& [first, newest] =
        *std::ranges::max_element(log.newest, {}, [](const auto& one) { return one.second.index; });
    if (newest.first_printed_at < waits_since_) continue;
    NodeSet behind = 0;
    for (const NodeId node : EachOf{stuck})
      if (log.newest.contains(node)) behind |= bit(node);
    if (behind == 0 && logs_.size() == 1) behind = stuck;
    if (behind == 0) continue;
    const auto own = log.newest.find(first_of(behind));
    std::vector<NamedEvent> lines{{first, newest.line}};
    if (own != log.newest.end()) lines.push_back({own->first, own->second.line});
    return run_.checker.verdict().violate(
        {.check = kCatchesUp.name,
         .clause = kCatchesUp.clause,
         .sentence = run_.system.name_of(first_of(behind).value()) +
                     (own == log.newest.end() ? " applies no entry"
                                              : verb + std::to_string(own->second.index)) +
                     " for " + std::to_string(waited.us() / 1000) + " ms " +
                     kAfterFaults.in(run_.checker.evidence()) + ", while " +
                     run_.system.name_of(first.value()) + " reaches index " +
                     std::to_string(newest.index),
         .at = run_.world.now(),
         .anomaly = "a member does not catch up",
         .nodes = behind,
         .events = lines});
  }
}

void CatchUp::add_coverage(Coverage& to) const {
  const System& system = run_.system;
  to.applying_nodes = applying_since(first_new_at_);
  if (!may_be_silent_.empty()) {
    const bool had_fault = run_.checker.evidence().faults_from != Time::never();
    to.evidence[kCatchesUp.name] = {"member", caught_up_, had_fault ? caught_up_ : 0,
                                    "no run has ended with a cluster that must serve",
                                    /*is_needed=*/false};
    return;
  }
  if (count_of(system.asked_role().nodes) < 2 || system.has_agree() ||
      system.promises.contains("replicas_agree"))
    return;
  to.not_looked_at.push_back("stuck followers " + why_unchecked(system, run_.scenario));
}

}  // namespace quorate::sim::program
