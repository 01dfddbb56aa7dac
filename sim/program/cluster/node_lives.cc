#include "sim/program/cluster/node_lives.h"

#include <sys/wait.h>

#include "sim/harness/check/always_alive.h"
#include "sim/harness/world/cannot_run.h"

namespace quorate::sim::program {

namespace {

constexpr std::int64_t kFailoversToStop = 10;

// Returns a clause that names the key under which this end would be no violation, if there is one.
// `restarts` would excuse a failed assertion, too, but that would only hide the bug.
std::string key_that_allows(const ProcessEnd& end, const Exit& exit, Circumstances now,
                            const RoleSettings& role) {
  if (end.ending == Ending::failed_assertion) return {};
  std::string key = R"("restarts": true)";
  now.restarts = true;
  if (role.restarts) {
    if (!WIFEXITED(exit.status)) return {};
    now.is_ok_exit = true;
    key = R"("ok_exits": [)";
    for (const std::int64_t code : role.ok_exits.value_or(std::vector<std::int64_t>{0}))
      if (code != WEXITSTATUS(exit.status)) key += std::to_string(code) + ", ";
    key += std::to_string(WEXITSTATUS(exit.status)) + ']';
  }
  if (judge_end(end, now) != Judgement::restarts) return {};
  return "only if the program is meant to end like this, add " + key + " to its settings";
}

}  // namespace

NodeLives::NodeLives(const ProgramRun& run)
    : run_(run), failover_(milliseconds(run.system.failover_ms)) {
  for (const NodeId spare : EachOf{run.world.nodes() & ~run.world.founders()})
    all_[spare].is_invited = false;
  for (const NodeId node : EachOf{run.world.nodes()})
    all_[node].steadiness = {failover_, milliseconds(run.scenario.recover_within_ms / 2)};
  for (const NodeId node : EachOf{run.world.nodes()})
    all_[node].commands = &run.system.nodes[node.value() - 1].run;
  for (const auto& [node, interval] : run.machines.warm_up().failed_after)
    all_[NodeId(node)].steadiness.failed_after(interval);
}

void NodeLives::start(NodeId node) {
  if (is(node, NodeState::unpowered)) run_.machines.apply(effects::PowerOn{node});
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
  run_.journal.note(node.value(), std::string("starts") + (joins ? " with `join`" : "") +
                                      (is_upgraded ? ", upgraded" : ""));
  run_.output.forget(node.value());
  life.commands = &(is_upgraded ? upgraded : joins ? own.join : own.run);
  life.killed_command.reset();
  life.processes.clear();
  life.was_starting = false;
  life.replaced_by = Time::never();
  run_.machines.start_node(node, *life.commands);
  run_.machines.arm();
}

void NodeLives::kill(NodeId node) {
  end_processes(node);
  if (!is(node, NodeState::unpowered)) run_.status.enter(node, NodeState::down);
}

void NodeLives::end_processes(NodeId node) {
  run_.machines.kill(node.value());
  all_[node].due = Time::never();
  all_[node].runs_ready = false;
  run_.status.lost_processes(node);
  run_.machines.arm();
}

// `ready` may need longer than a periodic job, and must get to give its verdict.
void NodeLives::clear_for_next_life(NodeId node) {
  if (!all_[node].runs_ready || !is_periodic_job(node) || run_.facts.is_running(node))
    end_processes(node);
}

void NodeLives::enter(NodeId node, NodeState state, Duration lasts) {
  run_.status.enter(node, state);
  all_[node].due = run_.world.now() + lasts;
  run_.status.delayed(node, all_[node].due);
  run_.world.set_alarm(all_[node].due, World::kBackendAlarm);
}

// `why` is empty if the node has only obeyed a SIGTERM.
void NodeLives::halt(NodeId node, const std::string& why) {
  run_.journal.note_result(node.value(), why.empty() ? "has ended" : why, why.empty());
  halt(node);
}

void NodeLives::stop_by_operator(NodeId node, const std::string& why) {
  run_.journal.note_intervention(node, why);
  halt(node);
}

void NodeLives::halt(NodeId node) {
  run_.status.enter(node, NodeState::halted);
  all_[node].due = Time::never();
  run_.world.wake(node, run_.checker);
}

// ---- faults and actions

void NodeLives::apply(const effects::PowerOff& off) {
  run_.machines.apply(off);
  run_.status.enter(off.node, NodeState::unpowered);
}

void NodeLives::apply(const effects::Terminate& stop) {
  const NodeId node = stop.node;
  if (stop.upgrades) all_[node].is_upgraded = true;
  if (!is(node, NodeState::up) && !is(node, NodeState::resting)) return;
  enter(node, NodeState::stopping, microseconds(kFailoversToStop * failover_.us()));
  run_.output.forget_node(node.value());  // it has outlived all that it has reported
  run_.machines.apply(stop);
  run_.machines.arm();
}

void NodeLives::apply(const effects::KillProcess& loss) {
  Life& life = all_[loss.node];
  for (const auto& [command, count] : run_.facts.processes_of(loss.node))
    life.processes[command] = std::max(life.processes[command], count);
  life.was_starting =
      life.was_starting || run_.world.now() < run_.status.started_at(loss.node) + failover_;
  life.replaced_by = run_.world.now() + loss.replace_within;
  run_.world.set_alarm(life.replaced_by, World::kBackendAlarm);
  run_.status.lost_process(loss.node);
  run_.machines.apply(loss);
  run_.machines.arm();
}

// No system promises to replace its processes. A start script with `a & b` does not, for one.
void NodeLives::await_replacement(NodeId node) {
  Life& life = all_[node];
  if (run_.world.now() < life.replaced_by) return;
  life.replaced_by = Time::never();
  if (!is(node, NodeState::up)) return;
  // Then it has had no set of processes to come back to.
  if (life.was_starting)
    return stop_by_operator(node, "is stopped by an operator: it has lost a process as it started");
  ProcessCounts now = run_.facts.processes_of(node);
  if (std::ranges::any_of(life.processes,
                          [&](const auto& one) { return now[one.first] < one.second; }))
    stop_by_operator(node,
                     "is stopped by an operator: it lacks a process that it had before the kill");
}

void NodeLives::wipe(NodeId node) {
  end_processes(node);
  run_.machines.apply(effects::WipeDisk{node});
  if (is(node, NodeState::up)) run_.status.enter(node, NodeState::resting);
  run_.status.wiped(node);
}

void NodeLives::reset(NodeId node) {
  if (!is(node, NodeState::up) && !is(node, NodeState::resting)) return;
  end_processes(node);
  run_.machines.apply(effects::WipeDisk{node});
  launch(node);
}

void NodeLives::invite(NodeId node, Duration within) {
  Life& life = all_[node];
  life.is_invited = true;
  if (is(node, NodeState::resting) && run_.world.now() + within < life.due)
    enter(node, NodeState::resting, within);
}

void NodeLives::restart_if_harmed(NodeId node, Time before, const char* why) {
  if (is(node, NodeState::up) && run_.status.disk_error_at(node) <= before)
    stop_by_operator(node, std::string(why) + "its disk has had an error");
  if (is(node, NodeState::up) && run_.status.lost_process_at(node) <= before)
    stop_by_operator(node, std::string(why) + "it has lost a process");
}

// ---- events

void NodeLives::look() {
  for (Party n = 1; n <= run_.world.node_count(); ++n) {
    const NodeId node(n);
    const Life& life = all_[node];
    await_replacement(node);
    if (life.due == Time::never()) continue;
    const bool is_due = run_.world.now() >= life.due;
    if (is(node, NodeState::resting) && is_due) {
      if (are_jobs_suspended_ && is_periodic_job(node)) continue;
      clear_for_next_life(node);  // kills what is left of actions and of `ready`
      launch(node);
    } else if (is(node, NodeState::stopping) && run_.world.now() >= run_.world.paused_until(node)) {
      const bool runs = run_.facts.is_running(node);
      if (is_due && runs)
        run_.remark("a node still ran ten failovers after SIGTERM, and was killed");
      if (is_due || !runs) halt(node, runs ? "is killed, as it has not ended after SIGTERM" : "");
    }
  }
}

// Without `ok_exits`, an exit with 0 is an error if the node used to serve on a socket, and has not
// in this life. Existing system files rely on that guess: do not refine it, the key replaces it.
bool NodeLives::is_ok_exit(NodeId node, const Exit& exit) const {
  const RoleSettings& settings = run_.system.settings_of(node);
  if (settings.ok_exits || exit.status != 0) return settings.is_ok_exit(exit.status);
  // A server may end because nobody has asked it for a while.
  constexpr Duration kShortestIdleTimeout = milliseconds(100);
  return !run_.facts.has_given_up_serving(
      node, run_.world.now() >= run_.status.started_at(node) + kShortestIdleTimeout);
}

Circumstances NodeLives::circumstances_of(Party machine, const Exit& exit) const {
  Circumstances now = run_.status.circumstances(machine);
  // A fault that waited for an event may have restarted the time limit since the last check.
  now.is_overdue = now.is_overdue && run_.world.now() >= run_.checker.evidence().must_succeed_from;
  // A warm-up spares the nodes a first start without their peers, so they may give up on one. It
  // lasts at most half of the time to recover.
  const Evidence& evidence = run_.checker.evidence();
  if (run_.system.skips_warm_up && run_.system.nodes.size() > 1 && !is_client(machine) &&
      !run_.status.has_answered(NodeId(machine)) &&
      run_.world.now() + microseconds(evidence.recover_within.us() / 2) <
          evidence.must_succeed_from)
    now.is_newcomer = true;
  now.may_need_more = run_.facts.may_need_more(machine);
  if (owner_of(exit) == Owner::node) now.is_ok_exit = is_ok_exit(NodeId(machine), exit);
  return now;
}

Judgement NodeLives::judge(Party machine, const Exit& exit, const ObservedOutput& output) {
  const ProcessEnd end = output.process_end(machine, exit);
  // The failure of a test has a check of its own.
  if (end.owner == Owner::test && end.ending != Ending::memory_fault) return Judgement::ordinary;
  const Circumstances now = circumstances_of(machine, exit);
  const Judgement judgement = judge_end(end, now);
  if (judgement == Judgement::no_verdict)
    throw CannotRun(output.words_of(machine, exit) + run_.facts.caveat());
  if (judgement == Judgement::violation || judgement == Judgement::keeps_ending) {
    ObservedOutput::Failure crash = output.failure_of(machine, exit);
    if (judgement == Judgement::keeps_ending)
      crash.sentence = run_.system.name_of(machine) +
                       " keeps ending, and has not stayed up within " +
                       std::to_string(run_.scenario.recover_within_ms) + " ms: " + crash.sentence;
    if (judgement == Judgement::keeps_ending && end.ending == Ending::success &&
        is_error(end.ending, now) && !run_.system.settings_of(NodeId(machine)).ok_exits)
      crash.sentence += " (that is an error, as it used to serve on a socket and has not now)";
    if (!is_client(machine)) crash.nodes = bit(NodeId(machine));
    run_.violate(judgement == Judgement::violation ? AlwaysAlive::kAbout : kEventuallyUp, crash, {},
                 is_client(machine)
                     ? ""
                     : key_that_allows(end, exit, now, run_.system.settings_of(NodeId(machine))));
  } else if (judgement != Judgement::ordinary) {
    const bool has_crashed =
        end.ending == Ending::failed_assertion || end.ending == Ending::memory_fault;
    run_.count_excuse(judgement, output.summary_of(machine, exit),
                      has_crashed ? output.message_of(machine, exit) : "");
    if (end.ending != Ending::success && is_error(end.ending, now))
      excused_errors_.insert(output.summary_of(machine, exit));
  }
  return judgement;
}

void NodeLives::judge_exit(Party machine, Exit exit) {
  if (owner_of(exit) == Owner::node && is(NodeId(machine), NodeState::up) &&
      !run_.system.settings_of(NodeId(machine)).ok_exits)
    exit.uncover();
  const Judgement judgement = judge(machine, exit, run_.output);
  const NodeId node(machine);
  if (owner_of(exit) == Owner::node) return end_life(node, judgement, exit);
  if (exit.is_child && judgement != Judgement::ordinary)
    run_.journal.note_outcome(machine, "a child: " + run_.output.words_of(machine, exit));
  if (judgement != Judgement::restarts) return;
  all_[node].steadiness.child_failed(run_.status.started_at(node), run_.world.now());
  all_[node].failed_at = failed_at_ = run_.world.now();
}

bool NodeLives::is_steady(NodeId node, Time faults_over_at) const {
  const Steadiness& own = all_[node].steadiness;
  return (own.is_job_since(faults_over_at) && !own.has_failed()) ||
         (is(node, NodeState::up) &&
          own.has_run_long_enough(run_.status.started_at(node), run_.world.now()));
}

// A test may sleep between its requests, so time counts only from the first that the node gets. But
// clients that choose their node themselves may never come back to this one.
bool NodeLives::needs_load(NodeId node, Time load_began_at, Time faults_over_at) {
  // Several requests, even if each starts a program. A client only reads in the first failover.
  const std::int64_t failovers = run_.system.has_client() ? 3 : 2;
  Life& life = all_[node];
  if (!life.steadiness.has_failed()) return false;
  if (!is(node, NodeState::up)) return true;
  const Time since =
      std::max(load_began_at, life.steadiness.calm_since(run_.status.started_at(node)));
  const std::optional<Time> asked_at = run_.status.asked_at(node);
  if (life.loaded_at <= since && asked_at > since) life.loaded_at = *asked_at;
  const Duration wait_for_request =
      milliseconds(asked_at ? run_.scenario.recover_within_ms / 4 : 0);
  const Time from = life.loaded_at > since ? life.loaded_at : since + wait_for_request;
  // Any command of `test` may be the one that makes it fail. But copies need not end.
  const bool lacks_command =
      oldest_test_ < from + failover_ &&
      run_.world.now() < from + milliseconds(run_.scenario.recover_within_ms / 4);
  return run_.world.now() < from + microseconds(failovers * failover_.us()) || lacks_command ||
         (life.steadiness.has_failed_repeatedly() && !is_steady(node, faults_over_at));
}

bool NodeLives::is_newly_loaded(NodeId node) const {
  const Life& life = all_[node];
  return !is(node, NodeState::up) ||
         life.loaded_at <= life.steadiness.calm_since(run_.status.started_at(node)) ||
         run_.world.now() < life.loaded_at + failover_;
}

// A halt counts as a fault, and so puts off the time by which the cluster must serve again. A rest
// does not, or a node that ends at each start would never be found.
void NodeLives::end_life(NodeId node, Judgement judgement, const Exit& exit) {
  constexpr int kRestartsAsFaults = 5;
  Life& life = all_[node];
  const std::string words = run_.output.words_of(node.value(), exit);
  if (!is(node, NodeState::up)) return run_.journal.note(node.value(), words);
  if (judgement == Judgement::lost_process && life.commands->size() > 1 &&
      !run_.world.disk(node).lost && std::exchange(life.killed_command, {}) == exit.command) {
    run_.journal.note_outcome(node.value(), words + "; that command is started again");
    run_.machines.restart_command(node, life.commands->at(exit.command.number), exit.command);
    return run_.machines.arm();
  }
  const bool has_succeeded = !is_error(run_.output.process_end(node.value(), exit).ending,
                                       circumstances_of(node.value(), exit));
  if (judgement == Judgement::restarts && !has_succeeded)
    life.failed_at = failed_at_ = run_.world.now();
  if (judgement == Judgement::restarts || judgement == Judgement::newcomer)
    life.steadiness.ended(run_.status.started_at(node), run_.world.now(),
                          judgement == Judgement::restarts && has_succeeded);
  else
    life.steadiness.forget();
  if (judgement == Judgement::violation || judgement == Judgement::keeps_ending ||
      judgement == Judgement::disk_error || judgement == Judgement::lost_process ||
      (judgement == Judgement::restarts && ++life.restarts <= kRestartsAsFaults))
    return halt(node, words);
  run_.journal.note_outcome(node.value(), words);
  clear_for_next_life(node);
  Duration pause = microseconds(failover_.us() / 2 << std::min(life.rests++, 4));
  if (judgement == Judgement::restarts)
    pause = std::min({pause, failover_, microseconds(run_.scenario.recover_within_ms * 100)});
  enter(node, NodeState::resting, pause);
}

}  // namespace quorate::sim::program
