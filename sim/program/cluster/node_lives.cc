#include "sim/program/cluster/node_lives.h"

#include <sys/wait.h>

#include "sim/check/always_alive.h"
#include "sim/program/kernel/signals.h"
#include "sim/world/voters.h"

namespace quorate::sim::program {

namespace {

constexpr std::int64_t kFailoversToStop = 10;

// Unlike those of an operator's commands.
bool is_of_node(const Process& process) {
  return !process.status && process.command >= 0 && process.command < Exit::kAction;
}

}  // namespace

NodeLives::NodeLives(RunSurroundings& around, const RunContext& run, Checker& checker)
    : around_(around),
      world_(*run.world),
      checker_(checker),
      failover_(milliseconds(around.testbed.system.failover_ms)) {
  const System& system = around.testbed.system;
  for (Party node = 1; node <= world_.node_count(); ++node)
    all_[NodeId(node)] = node > system.founders() ? Life{.is_invited = false, .joins = true}
                         : system.starts_early    ? Life{.state = State::up}
                                                  : Life();
}

void NodeLives::start(NodeId node) {
  Life& life = all_[node];
  if (life.state == State::unpowered) {
    machine(node).booted_at = machine(node).clock_at(around_.kernel().now());
    around_.kernel().network.power_on(node.value());
  }
  if (!life.is_invited)
    life.state = State::resting;
  else if (life.state != State::up)
    launch(node);
  if (life.joins) around_.unwell_until[node] = Time::never();
  around_.arm();
}

void NodeLives::launch(NodeId node) {
  Life& life = all_[node];
  const System::Node& own = around_.testbed.system.nodes[node.value() - 1];
  const bool joins = life.joins && !own.join.empty();
  const std::vector<SystemCommand>& upgraded = joins ? own.upgraded_join : own.upgraded_run;
  const bool is_upgraded = life.is_upgraded && !upgraded.empty();
  life.state = State::up;
  life.due = Time::never();
  around_.tell(node.value(), std::string("starts") + (joins ? " with `join`" : "") +
                                 (is_upgraded ? ", upgraded" : ""));
  std::erase_if(around_.last_connections,
                [&](const auto& entry) { return entry.first.first == node.value(); });
  around_.disk_error_at[node].reset();
  around_.started_at[node] = world_.now();
  std::erase_if(around_.observed.last_lines,
                [&](const auto& entry) { return entry.first.first == node.value(); });
  around_.testbed.start_node(around_.kernel(), node.value(),
                             is_upgraded ? upgraded
                             : joins     ? own.join
                                         : own.run);
  around_.arm();
}

void NodeLives::lose_power(NodeId node, const PowerLoss& loss) {
  around_.kernel().lose_power(machine(node), loss);
  around_.follow_value(node, ValueTrail::kPowerLoss);
  all_[node].state = State::unpowered;
}

void NodeLives::kill(NodeId node) {
  end_processes(node);
  if (all_[node].state != State::unpowered) all_[node].state = State::down;
}

void NodeLives::end_processes(NodeId node) {
  around_.kernel().kill_all(machine(node));
  all_[node].due = Time::never();
  if (around_.observed.leader == node) around_.observed.leader = {};
  if (around_.last_to_answer == node) around_.last_to_answer = {};
  around_.arm();
}

void NodeLives::enter(NodeId node, State state, Duration lasts) {
  all_[node].state = state;
  all_[node].due = world_.now() + lasts;
  around_.unwell_until[node] = std::max(around_.unwell_until[node], all_[node].due);
  world_.set_alarm(all_[node].due, World::kStrangerAlarm);
}

void NodeLives::halt(NodeId node, const std::string& why) {
  around_.tell(node.value(), why);
  all_[node].state = State::halted;
  all_[node].due = Time::never();
  world_.wake(node, checker_);
}

// ---- faults and actions

// To all its processes, as systemd does.
void NodeLives::stop(NodeId node) {
  if (all_[node].state != State::up && all_[node].state != State::resting) return;
  enter(node, State::stopping, microseconds(kFailoversToStop * failover_.us()));
  for (auto& [pid, process] : machine(node).processes)
    if (is_of_node(process))
      send_signal(around_.kernel(), machine(node), process, {SIGTERM, SI_USER, Process::kInit});
  around_.kernel().agenda.stir(node.value());
  around_.arm();
}

void NodeLives::wipe(NodeId node) {
  Life& life = all_[node];
  end_processes(node);
  FileSystem& disk = machine(node).disk;
  const bool is_strict = disk.is_strict;
  disk = around_.testbed.blank_disk(node.value());
  disk.is_strict = is_strict;
  around_.tell(node.value(), "has an empty disk now", Topic::trouble);
  around_.have_answered &= ~bit(node);
  life.joins = true;
  if (life.state == State::up) life.state = State::resting;
}

void NodeLives::invite(NodeId node, Duration within) {
  Life& life = all_[node];
  life.is_invited = true;
  if (life.state == State::resting && world_.now() + within < life.due)
    enter(node, State::resting, within);
}

void NodeLives::restart_after_error(NodeId node, Time before, const std::string& why) {
  if (all_[node].state == State::up &&
      around_.disk_error_at[node].value_or(Time::never()) <= before)
    halt(node, why);
}

// ---- events

void NodeLives::look() {
  for (Party n = 1; n <= world_.node_count(); ++n) {
    const NodeId node(n);
    const Life& life = all_[node];
    if (life.due == Time::never()) continue;
    const bool is_due = world_.now() >= life.due;
    if (life.state == State::resting && is_due) {
      end_processes(node);  // an operator's
      launch(node);
    } else if (life.state == State::stopping && world_.now() >= world_.paused_until(node)) {
      const bool runs = std::ranges::any_of(
          machine(node).processes, [](const auto& entry) { return is_of_node(entry.second); });
      if (is_due || !runs)
        halt(node, runs ? "is killed, as it has not ended after SIGTERM" : "has ended");
    }
  }
}

// A newcomer may give up because nobody knows it yet, but it must not panic. Once it is a voter and
// has answered a client, it is a node like the others.
void NodeLives::judge_exit(NodeId node, const Exit& exit) {
  Life& life = all_[node];
  if (life.state == State::resting) return;
  const std::string words = around_.observed.words_of(node.value(), exit);
  const bool is_deliberate = around_.observed.is_deliberate(node.value(), exit);
  const bool is_new =
      life.joins && !contains(Voters(world_).current() & around_.have_answered, node);
  const bool gives_up = is_new && WIFEXITED(exit.status) && WEXITSTATUS(exit.status) <= 1;
  const bool is_damaged = contains(around_.damaged, node);
  if (life.state == State::stopping && (is_deliberate || is_damaged))
    return around_.tell(node.value(), words);
  if (is_damaged || (is_deliberate && (contains(around_.leaving, node) || gives_up))) {
    around_.tell(node.value(), words);
    end_processes(node);
    return enter(node, State::resting,
                 microseconds(failover_.us() / 2 << std::min(life.rests++, 4)));
  }
  // After an error of its disk, to stop on purpose is the right thing for a program to do.
  if (!around_.testbed.system.restarts && !(around_.disk_error_at[node] && is_deliberate)) {
    const ObservedOutput::Crash crash = around_.observed.crash_of(node.value(), exit);
    if (checker_.verdict().sound() && crash_stack_.empty()) crash_stack_ = crash.stack;
    const About& check = AlwaysAlive::kAbout;
    checker_.verdict().violate({.check = check.name,
                                .clause = check.clause,
                                .sentence = crash.sentence,
                                .at = world_.now(),
                                .anomaly = crash.group});
  }
  halt(node, words);
}

}  // namespace quorate::sim::program
