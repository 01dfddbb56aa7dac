#include "sim/program/machines/first_start.h"

#include "reports/text/differences_text.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim::program {

namespace {

constexpr const char* kReadyKey = "`ready`";
constexpr const char* kOneTimeJob =
    R"(; a one-time job belongs in `init`, or in a role with "once": true)";
constexpr Duration kLeastForStep = milliseconds(60'000);
constexpr std::int64_t kFailoversForStep = 40;
constexpr Duration kLongestStepPause = milliseconds(2000);
constexpr std::size_t kMostAlarmsOfWarmUp = 200;
// An entry script may start a server only to fill its database, and a health check may take that
// for the real one. So a container must first be silent for a while.
constexpr Duration kSilenceOfContainer = milliseconds(2000), kLongestEntry = milliseconds(15'000);

Duration limit_of_step(const System& system) {
  return std::max(kLeastForStep, milliseconds(kFailoversForStep * system.failover_ms));
}

}  // namespace

FirstStart::FirstStart(const System& system) : system_(system), log_reader_(system) {
  for (Party node = 1; node <= system_.nodes.size(); ++node)
    nodes_[node].output = ObservedOutput(system_.roles, system_.all_secrets.values);
}

void FirstStart::finish_setup(Party node, const SystemCommand& command) {
  run_until(now() + kLongestSetup);
  if (ended_.empty())
    complain(node, "the set-up of " + system_.name_of(node) + " does not end: " + command.path);
  if (const Exit& exit = ended_.front().second; exit.status != 0)
    complain(node, "in the set-up, " + end_of(node, exit, system_.roles));
  ended_.clear();
}

void FirstStart::start_roles() {
  for (plan_stages(); !stages_.empty() && !has_failed();) {
    Time next = Time::never();
    for (Stage& stage : stages_) next = std::min(next, advance(stage));
    const auto is_over = [](const Stage& stage) { return stage.has_begun && stage.steps.empty(); };
    if (std::erase_if(stages_, is_over) == 0) pass_time(next);
  }
}

void FirstStart::wait(Duration longest, const std::function<bool()>& is_done) {
  const Time end = now() + longest;
  is_done_ = is_done;
  if (!has_failed()) pass_time(end);
  while (now() < end && !has_failed() && !is_done()) pass_time(end);
  is_done_ = nullptr;
}

void FirstStart::warm_up(const std::function<FirstData()>& write_data) {
  pause(milliseconds(system_.warm_up_ms));
  reported_.data = write_data();
  settle();
  for (const auto& [party, node] : nodes_)
    if (node.restarts_at != Time::never()) start(party);
  std::erase_if(reported_.failed_after, [this](const auto& failed) {
    return now() - nodes_[failed.first].started_at > failed.second + failed.second;
  });
}

// ---- stages

// `init` comes before `ready`, since it may form the cluster that `ready` asks about.
void FirstStart::plan_stages() {
  NodeSet founders = 0;
  for (const Role& role : system_.roles) {
    founders |= role.founders;
    stages_.push_back({role.founders, system_.role_settings.at(role.name).after});
    std::deque<Step>& steps = stages_.back().steps;
    for (const NodeId node : EachOf{role.founders}) {
      const System::Node& own = system_.nodes[node.value() - 1];
      for (std::size_t nth = 0; nth < own.init.size(); ++nth)
        steps.push_back(
            {node.value(), &own.init[nth], nth < own.one_time_runs ? "`run`" : "`init`"});
    }
    for (const NodeId node : EachOf{role.founders})
      if (const auto& ready = system_.nodes[node.value() - 1].ready)
        steps.push_back({node.value(), &*ready, kReadyKey});
    const System::Node& first = system_.nodes[first_of(role.nodes).value() - 1];
    if ((steps.empty() && system_.has_roles) || (first.container && !first.run.empty()))
      steps.push_front({first_of(role.nodes).value()});
    auto next = steps.begin();
    for (const NodeId node : EachOf{system_.start_apart_ms > 0 ? role.founders : 0})
      next = steps.insert(next, Step{.node = node.value(), .starts_node = true}) + 1;
  }
  stages_.push_back({0, founders});
  for (const SystemCommand& command : system_.last_init)
    stages_.back().steps.push_back(
        {first_of(system_.asked_role().nodes).value(), &command, "`init`"});
}

// Does what is due, and returns when it next has something to do.
Time FirstStart::advance(Stage& stage) {
  if ((stage.after & ~ready_) != 0) return Time::never();
  if (!std::exchange(stage.has_begun, true) && system_.start_apart_ms == 0)
    for (const NodeId node : EachOf{stage.nodes}) start(node.value());
  for (const Time now = this->now(); !stage.steps.empty(); stage.steps.pop_front()) {
    Step& step = stage.steps.front();
    if (step.starts_node && step.began_at == Time::never()) start(step.node);
    step.began_at = std::min(step.began_at, now);
    if (step.command == nullptr) {
      const Time end = step.starts_node ? step.began_at + milliseconds(system_.start_apart_ms)
                                        : end_of_wait(stage, step.began_at);
      if (now < end) return end;
      continue;
    }
    const Time limit = step.began_at + limit_of_step(system_);
    if (now >= limit)
      complain(step.node, "in " + step.key + ", " + step.command->path + " does not end");
    if (now >= step.tries_at) {
      step.tries_at = Time::never();
      nodes_[step.node].step_lines = {};
      start_step(step.node, *step.command);
    }
    return std::min(step.tries_at, limit);
  }
  ready_ |= stage.nodes;
  return Time::never();
}

Time FirstStart::end_of_wait(const Stage& stage, Time began_at) const {
  Time end = began_at + milliseconds(system_.failover_ms);
  for (const NodeId node : EachOf{stage.nodes})
    if (system_.container_of(node.value()) != nullptr)
      end = std::max(end, std::min(std::max(nodes_.at(node.value()).printed_at, began_at) +
                                       kSilenceOfContainer,
                                   began_at + kLongestEntry));
  return end;
}

// A try ends when its command exits, or when its node does.
void FirstStart::end_try(Stage& stage, const Exit& exit) {
  Step& step = stage.steps.front();
  // A periodic job that has done its work has shown what `ready` was to show.
  if (exit.command.is_of_node()
          ? step.key == kReadyKey && system_.settings_of(NodeId(step.node)).is_ok_exit(exit.status)
          : exit.status == 0) {
    call_site->set_obstacle("");
    return stage.steps.pop_front();
  }
  call_site->set_obstacle(reading::shown(step.key + " of " + system_.name_of(step.node) +
                                             " has failed " +
                                             reports::counted(++step.failures, "time") + ": " +
                                             nodes_[step.node].output.summary_of(step.node, exit),
                                         CallSite::kMostMessage - 10));
  step.tries_at = now() + step.pause;
  if (step.tries_at + step.pause > step.began_at + limit_of_step(system_))
    complain(step.node,
             step.key + " fails again and again: " + end_of(step.node, exit, system_.roles));
  step.pause = std::min(step.pause + step.pause, kLongestStepPause);
}

// ---- nodes

void FirstStart::start(Party node) {
  nodes_[node].restarts_at = Time::never();
  nodes_[node].started_at = now();
  nodes_[node].output.forget(node);
  start_node(node, system_.nodes[node - 1].run);
}

void FirstStart::pass_time(Time end) {
  for (const auto& [party, node] : nodes_) end = std::min(end, node.restarts_at);
  run_until(end);
  for (const auto& [node, exit] : std::exchange(ended_, {})) take_exit(node, exit);
  for (const auto& [party, node] : nodes_) {
    if (node.restarts_at > now()) continue;
    // A start needs an empty machine, so a step that has begun meanwhile must go.
    kill(party);
    for (Stage& stage : stages_)
      if (stage.runs_on(party)) stage.steps.front().tries_at = now();
    start(party);
  }
}

void FirstStart::take_exit(Party node, Exit exit) {
  if (has_failed()) return;
  if (exit.command.is_of_node()) {
    const RoleSettings& settings = system_.settings_of(NodeId(node));
    if (!settings.ok_exits) exit.uncover();
    if (!settings.restarts) return fail(node, exit);
    Node& own = nodes_[node];
    reported_.exits.push_back({node, exit, own.output});
    if (!settings.is_ok_exit(exit.status)) reported_.failed_after[node] = now() - own.started_at;
    std::erase(reported_.leaders, NodeId(node));
    kill(node);
    own.restarts_at = now() + milliseconds(system_.failover_ms / 2 << std::min(own.restarts++, 2));
  }
  // A later try may succeed, but no crash of this kind is a matter of waiting.
  if (const ObservedOutput& output = nodes_[node].output;
      !exit.command.is_of_node() && output.process_end(node, exit).ending == Ending::memory_fault)
    reported_.exits.push_back({node, exit, output});
  for (Stage& stage : stages_)
    if (stage.runs_on(node)) end_try(stage, exit);
}

void FirstStart::fail(Party node, const Exit& exit) {
  const bool is_in_init = !stages_.empty() && !system_.has_roles && system_.start_apart_ms == 0 &&
                          !system_.nodes[node - 1].ready && !system_.nodes[node - 1].container;
  const Ending ending = nodes_[node].output.process_end(node, exit).ending;
  reported_.exits.push_back({node, exit, nodes_[node].output});
  reported_.has_crashed = ending == Ending::failed_assertion || ending == Ending::memory_fault;
  reported_.failure =
      explained(node, (is_in_init ? "during `init`, " : "in the warm-up, ") +
                          end_of(node, exit, system_.roles) +
                          (exit.status == 0 && system_.has_roles ? kOneTimeJob : ""));
}

std::string FirstStart::explained(Party node, const std::string& problem) {
  std::string text = problem + '\n';
  for (const OutputTail* const lines : {&nodes_[node].own_lines, &nodes_[node].step_lines})
    if (!lines->text().empty()) text += lines->text() + '\n';
  text = reports::with_differences(text, differences(node, nodes_[node].output));
  const bool is_awaited =
      (system_.has_roles || system_.nodes[node - 1].ready) && !contains(ready_, NodeId(node));
  return is_awaited ? system_.name_of(node) + " is never ready: " + text : text;
}

void FirstStart::complain(Party node, const std::string& problem) {
  if (reports::lacks_group_traffic(differences(node, nodes_[node].output)))
    throw CannotRun(explained(node, problem));
  throw FaultySystem(explained(node, problem));
}

// ---- what the programs do

void FirstStart::exited(Party machine, const Exit& exit) {
  if (is_client(machine)) return;
  if (!exit.is_child) return void(ended_.emplace_back(machine, exit));
  const Ending ending = nodes_[machine].output.process_end(machine, exit).ending;
  if (exit.crash.signal != 0 || ending == Ending::memory_fault ||
      ending == Ending::failed_assertion)
    reported_.exits.push_back({machine, exit, nodes_[machine].output});
}

void FirstStart::printed(Party machine, CommandId command, std::string_view process,
                         std::string_view line) {
  if (is_client(machine)) return;
  if (log_reader_.is_leader_line(role_of(system_.roles, NodeId(machine)), line))
    reported_.leaders.emplace_back(machine);
  Node& node = nodes_[machine];
  (command.is_of_node() ? node.own_lines : node.step_lines).hear(process, line);
  if (command.is_of_node()) node.printed_at = now();
  if (reported_.alarms.size() < kMostAlarmsOfWarmUp && endings::is_alarming(line))
    reported_.alarms.emplace_back(line);
  node.output.hear(machine, command, process, line);
}

void FirstStart::logged(NodeId node, const std::string& line) {
  for (LogFact& fact :
       log_reader_.facts_in(role_of(system_.roles, node), node, line, reported_.nearest_lines)) {
    if (fact.aims_faults) reported_.leaders.push_back(node);
    reported_.log_facts.push_back(std::move(fact));
  }
}

void FirstStart::asserted(Party machine, const std::string& process, std::string_view line) {
  reported_.assertions.read(line, process, system_.name_of(machine));
}

}  // namespace quorate::sim::program
