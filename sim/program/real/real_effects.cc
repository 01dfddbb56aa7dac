// What each Effect does to real processes.
#include <csignal>

#include "core/base/mix.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/real/real_machines.h"

namespace quorate::sim::program::real {

struct RealMachines::Injector {
  // The real ext4 decides which unsynced data survives.
  void operator()(const effects::PowerOff& off) const {
    machines.recorder_.changed(
        {RecordedRun::Change::Kind::power_loss, machines.now(), off.node.value()});
    machines.recorder_.killed(machines.now(), off.node.value());
    machines.rack_.power_off(off.node.value(),
                             machines.plan_.unwritten_files(off.node, machines.now()));
    machines.calls_.forget(off.node.value());
  }

  // A machine gets its link with its first command.
  void operator()(const effects::PowerOn& /*on*/) const {}

  void operator()(const effects::WipeDisk& wipe) const {
    machines.rack_.at(wipe.node.value()).disk.restore();
  }

  // Repeats the damage of the simulated run.
  void operator()(const effects::DamageFile& damage) const {
    std::size_t nth = 0;
    for (const RecordedRun::Change& change : machines.plan_.recorded->changes)
      if (change.kind == RecordedRun::Change::Kind::damage && nth++ == machines.damages_)
        machines.rack_.at(damage.node.value()).disk.damage(damage.how, change.damage);
    ++machines.damages_;
  }

  // The real kernel decides where the write of a killed process ends.
  void operator()(const effects::TearWrite& /*tear*/) const {}

  void operator()(const effects::Disconnect& cut) const {
    machines.rack_.cut(cut.node.value(), cut.peer.value());
  }

  void operator()(const effects::Isolate& cut) const {
    machines.states_[cut.node.value()].cut_off_until = Time::never();
  }

  // Takes effect at once, since the plan has the time at which the simulated fault set in.
  void operator()(const effects::DisturbClient& disturbance) const {
    const auto [client, how, lasts] = disturbance;
    State& state = machines.states_[client];
    Time& end = how == FaultKind::client_pause ? state.paused_until : state.cut_off_until;
    end = std::max(end, machines.now() + lasts);
    if (how != FaultKind::client_crash) return;
    machines.events_.client_crashed(client);
    machines.wake(client);
  }

  // follow_pauses() sends the signals.
  void operator()(const effects::Pause& /*pause*/) const {}

  void operator()(const effects::Terminate& stop) const {
    machines.recorder_.asked_to_stop(stop.node.value());
    machines.rack_.at(stop.node.value()).ask_to_stop();
  }

  // Kills a process with the name of the simulated victim: if possible, the last to make a call.
  void operator()(const effects::KillProcess& loss) const {
    std::string name;
    for (const RecordedRun::Change& change : machines.plan_.recorded->changes)
      if (change.kind == RecordedRun::Change::Kind::lost_process && change.at < machines.now())
        name = change.process;
    const Machine& machine = machines.rack_.at(loss.node.value());
    const auto rank = [&](pid_t pid) {
      return std::tuple(text_of_file(proc_of(pid) / "comm") == name + '\n',
                        pid == machines.calls_.last_caller(loss.node), mix(loss.noise + pid));
    };
    const std::vector<pid_t> all = machine.processes(/*only_own=*/true);
    const auto victim = std::ranges::max_element(all, {}, rank);
    const Machine::Command* const command =
        victim == all.end() ? nullptr : machine.command_of(*victim);
    if (command == nullptr) return;
    ::kill(*victim, SIGKILL);
    machines.events_.lost_process(loss.node, command->exit.command);
  }

  void operator()(const effects::HoldThreads& hold) const {
    if (hold.fault.kind == FaultKind::preemption) refuse("hold a thread between two instructions");
    machines.calls_.stall(hold.fault.node, machines.now() + hold.fault.lasts);
  }

  void operator()(const effects::FailCall& failure) const {
    machines.calls_.fail_next(failure.fault);
  }

  void operator()(const effects::Freeze& /*freeze*/) const { refuse("repeat messages"); }
  void operator()(const effects::StepClock& /*step*/) const {
    refuse("set the clock of one machine");
  }
  void operator()(const effects::WatchSite& /*watch*/) const { refuse("see the site of a call"); }

  // plan_real_run() leaves out or replaces the faults that have such an effect.
  [[noreturn]] static void refuse(const std::string& what) {
    throw CannotRun("a real run can't " + what);
  }

  RealMachines& machines;
};

void RealMachines::apply(const Effect& effect) { std::visit(Injector{*this}, effect); }

}  // namespace quorate::sim::program::real
