#include "sim/program/cluster/node_lives.h"

#include <sys/wait.h>

#include "sim/check/always_alive.h"

namespace quorate::sim::program {

namespace {

constexpr std::int64_t kFailoversToStop = 10;

}  // namespace

NodeLives::NodeLives(const ProgramRun& run)
    : run_(run), failover_(milliseconds(run.system.failover_ms)) {
  for (Party spare = run.system.founders() + 1; spare <= run.world.node_count(); ++spare)
    all_[NodeId(spare)].is_invited = false;
}

void NodeLives::start(NodeId node) {
  if (is(node, NodeState::unpowered)) run_.machines.power_on(node);
  if (!all_[node].is_invited)
    run_.status.enter(node, NodeState::resting);
  else if (!is(node, NodeState::up))
    launch(node);
  run_.machines.arm();
}

void NodeLives::launch(NodeId node) {
  Life& life = all_[node];
  const System::Node& own = run_.system.nodes[node.value() - 1];
  const bool joins = run_.status.joins(node) && !own.join.empty();
  const std::vector<SystemCommand>& upgraded = joins ? own.upgraded_join : own.upgraded_run;
  const bool is_upgraded = life.is_upgraded && !upgraded.empty();
  run_.status.enter(node, NodeState::up);
  life.due = Time::never();
  run_.machines.note(node.value(), std::string("starts") + (joins ? " with `join`" : "") +
                                       (is_upgraded ? ", upgraded" : ""));
  run_.output.forget(node.value());
  run_.machines.start_node(node, is_upgraded ? upgraded : joins ? own.join : own.run);
  run_.machines.arm();
}

void NodeLives::kill(NodeId node) {
  end_processes(node);
  if (!is(node, NodeState::unpowered)) run_.status.enter(node, NodeState::down);
}

void NodeLives::end_processes(NodeId node) {
  run_.machines.kill(node.value());
  all_[node].due = Time::never();
  run_.status.lost_processes(node);
  run_.machines.arm();
}

void NodeLives::enter(NodeId node, NodeState state, Duration lasts) {
  run_.status.enter(node, state);
  all_[node].due = run_.world.now() + lasts;
  run_.status.delayed(node, all_[node].due);
  run_.world.set_alarm(all_[node].due, World::kStrangerAlarm);
}

void NodeLives::halt(NodeId node, const std::string& why) {
  run_.machines.note(node.value(), why);
  run_.status.enter(node, NodeState::halted);
  all_[node].due = Time::never();
  run_.world.wake(node, run_.checker);
}

// ---- faults and actions

// To all its processes, as systemd does.
void NodeLives::stop(NodeId node) {
  if (!is(node, NodeState::up) && !is(node, NodeState::resting)) return;
  enter(node, NodeState::stopping, microseconds(kFailoversToStop * failover_.us()));
  run_.machines.signal(node, SIGTERM);
  run_.machines.arm();
}

void NodeLives::wipe(NodeId node) {
  end_processes(node);
  run_.machines.wipe(node);
  run_.status.wiped(node);
  if (is(node, NodeState::up)) run_.status.enter(node, NodeState::resting);
}

void NodeLives::invite(NodeId node, Duration within) {
  Life& life = all_[node];
  life.is_invited = true;
  if (is(node, NodeState::resting) && run_.world.now() + within < life.due)
    enter(node, NodeState::resting, within);
}

void NodeLives::restart_after_error(NodeId node, Time before, const std::string& why) {
  if (is(node, NodeState::up) && run_.status.disk_error_at(node) <= before) halt(node, why);
}

// ---- events

void NodeLives::look() {
  for (Party n = 1; n <= run_.world.node_count(); ++n) {
    const NodeId node(n);
    const Life& life = all_[node];
    if (life.due == Time::never()) continue;
    const bool is_due = run_.world.now() >= life.due;
    if (is(node, NodeState::resting) && is_due) {
      end_processes(node);  // an operator's
      launch(node);
    } else if (is(node, NodeState::stopping) && run_.world.now() >= run_.world.paused_until(node)) {
      const bool runs = run_.machines.is_running(node);
      if (is_due || !runs)
        halt(node, runs ? "is killed, as it has not ended after SIGTERM" : "has ended");
    }
  }
}

// A newcomer may give up because nobody knows it yet, but it must not panic. Once it is a voter and
// has answered a client, it is a node like the others.
void NodeLives::judge_exit(NodeId node, const Exit& exit) {
  Life& life = all_[node];
  if (is(node, NodeState::resting)) return;
  const std::string words = run_.output.words_of(node.value(), exit);
  const bool is_deliberate = run_.output.is_deliberate(node.value(), exit);
  const bool gives_up =
      run_.status.is_newcomer(node) && WIFEXITED(exit.status) && WEXITSTATUS(exit.status) <= 1;
  const bool is_damaged = run_.status.is_damaged(node);
  if (is(node, NodeState::stopping) && (is_deliberate || is_damaged))
    return run_.machines.note(node.value(), words);
  if (is_damaged || (is_deliberate && (run_.status.may_be_removed(node) || gives_up))) {
    run_.machines.note(node.value(), words);
    end_processes(node);
    return enter(node, NodeState::resting,
                 microseconds(failover_.us() / 2 << std::min(life.rests++, 4)));
  }
  // After an error of its disk, to stop on purpose is the right thing for a program to do.
  if (!run_.system.restarts &&
      !(run_.status.disk_error_at(node) != Time::never() && is_deliberate)) {
    const ObservedOutput::Crash crash = run_.output.crash_of(node.value(), exit);
    if (run_.checker.verdict().sound() && crash_stack_.empty()) crash_stack_ = crash.stack;
    const About& check = AlwaysAlive::kAbout;
    run_.checker.verdict().violate({.check = check.name,
                                    .clause = check.clause,
                                    .sentence = crash.sentence,
                                    .at = run_.world.now(),
                                    .anomaly = crash.group});
  }
  halt(node, words);
}

}  // namespace quorate::sim::program
