// What each Effect does to the simulated Linux.
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/signals.h"
#include "sim/program/simulated/file_damage.h"
#include "sim/program/simulated/simulated_machines.h"
#include "sim/program/simulated/torn_write.h"

namespace quorate::sim::program {

namespace {

using SyncedSizes = std::map<InodeId, std::uint64_t>;

SyncedSizes synced_sizes_of(const FileSystem& disk) {
  SyncedSizes sizes;
  for (InodeId id = FileSystem::kRoot; id < disk.end(); ++id)
    if (!disk.at(id).unsynced.empty()) sizes[id] = disk.at(id).durable_data.size();
  return sizes;
}

// Notes which part of its unsynced end each of the `harmed` files has kept in a power loss.
void note_growth(const SyncedSizes& before, const FileSystem& after, HarmedFiles& harmed) {
  for (const auto& [id, synced] : before) {
    const Contents& kept = after.at(id).data;
    if (kept.size() <= synced || after.at(id).links == 0) continue;
    const auto file = std::ranges::find(harmed, after.path_of(id), &HarmedFile::path);
    if (file == harmed.end()) continue;
    file->grown_to = kept.size();
    for (const auto& [offset, page] : kept.pages())
      if (offset >= page_down(synced)) file->appended_pages.push_back(offset);
  }
}

}  // namespace

struct SimulatedMachines::Injector {
  void operator()(const effects::PowerOff& off) const {
    const auto sectors = static_cast<std::uint64_t>(run.world.settings().disk.page_sectors);
    run.record({RecordedRun::Change::Kind::power_loss, run.world.now(), off.node.value()});
    Machine& machine = run.machine_now(off.node.value());
    const SyncedSizes before =
        run.recorder != nullptr ? synced_sizes_of(machine.disk) : SyncedSizes();
    run.kernel_now().lose_power(machine,
                                {off.survives_percent, off.is_torn, 512 * sectors, off.noise});
    if (run.recorder != nullptr)
      note_growth(before, machine.disk, run.recorder->recorded.changes.back().harmed);
    trace.follow_value(off.node, "loses power", ValueTrail::Actor::power_loss);
  }

  void operator()(const effects::PowerOn& on) const {
    Machine& machine = run.machine_now(on.node.value());
    machine.booted_at = machine.clock_at(run.kernel_now().now());
    run.kernel_now().network.power_on(on.node.value());
  }

  void operator()(const effects::WipeDisk& wipe) const {
    FileSystem& disk = run.machine_now(wipe.node.value()).disk;
    const bool is_strict = disk.is_strict;
    disk = machines.bed_.blank_disk(wipe.node.value());
    disk.is_strict = is_strict;
    run.machine_now(wipe.node.value()).segments.clear();  // they are files of the old disk
    trace.tell_of_damage(wipe.node, "has an empty disk now");
  }

  void operator()(const effects::DamageFile& aim) const {
    const FileDamage damage = damage_file(run.machine_now(aim.node.value()).disk, aim.how,
                                          aim.values, aim.noise, run.kernel_now().now());
    if (!damage.path.empty()) run.world.note({FaultKind::damage_disk, aim.node.value()});
    trace.tell_of_damage(aim.node, damage.words);
    run.record({RecordedRun::Change::Kind::damage, run.world.now(), aim.node.value(), {}, damage});
  }

  void operator()(const effects::TearWrite& tear) const {
    const std::string words =
        tear_last_write(run.kernel_now(), run.machine_now(tear.node.value()), tear.noise);
    if (words.empty()) return;
    trace.tell(tear.node.value(), words, Topic::trouble);
    run.record({RecordedRun::Change::Kind::torn_write, run.world.now(), tear.node.value()});
  }

  void operator()(const effects::Disconnect& cut) const {
    if (run.kernel_now().network.cut(cut.node.value(), cut.peer.value()))
      run.world.note({FaultKind::cut, cut.node.value(), cut.peer.value()});
    machines.arm();
  }

  void operator()(const effects::Isolate& cut) const { machines.links_.cut_off(cut.node); }

  void operator()(const effects::Freeze& /*freeze*/) const {
    throw CannotRun("the fault `freeze` is not for programs, since TCP repeats no message");
  }

  void operator()(const effects::DisturbClient& disturbance) const {
    machines.links_.disturb(disturbance.client, disturbance.how, disturbance.lasts);
  }

  // Half of the pauses are a SIGSTOP, the others a stall of the whole machine.
  void operator()(const effects::Pause& pause) const {
    Kernel& kernel = run.kernel_now();
    Machine& machine = kernel.machines.at(pause.node.value());
    if (kernel.draw(machine) % 2 == 0) return;
    for (auto& [id, thread] : machine.threads) interrupt_by_stop(thread);
    kernel.agenda.stir(pause.node.value());
    machines.arm();
  }

  void operator()(const effects::StepClock& change) const {
    Kernel& kernel = run.kernel_now();
    kernel.follow_wall_clock(kernel.machines.at(change.node.value()), change.by);
    machines.arm();
  }

  void operator()(const effects::Terminate& stop) const {
    const Container* const container = run.system.container_of(stop.node.value());
    const int number = container == nullptr ? SIGTERM : container->image->stop_signal;
    Machine& machine = run.machine_now(stop.node.value());
    for (auto& [pid, process] : machine.processes) {
      process.own_words.clear();  // it has outlived all that it has reported
      if (runs_for_node(process) && (container == nullptr || process.is_main))
        send_signal(run.kernel_now(), machine, process, {number, SI_USER, Process::kInit});
    }
    machines.observer_.node_stops(stop.node);
    machines.wake(stop.node.value());
    if (run.recorder != nullptr) run.recorder->asked_to_stop(stop.node.value());
  }

  void operator()(const effects::KillProcess& loss) const {
    Machine& machine = run.machine_now(loss.node.value());
    std::vector<Process*> own;
    for (auto& [pid, process] : machine.processes)
      if (runs_for_node(process)) own.push_back(&process);
    const auto caller = std::ranges::find(own, run.sites.last_caller(), &Process::pid);
    Process& victim =
        !loss.is_at_site || caller == own.end() ? *own[loss.noise % own.size()] : **caller;
    if (loss.tears_write && machine.last_write && machine.last_write->pid == victim.pid)
      (*this)(effects::TearWrite{loss.node, loss.noise});
    trace.tell(machine.party, victim.name + " [" + std::to_string(victim.pid) + "] gets SIGKILL",
               Topic::trouble);
    run.record({.kind = RecordedRun::Change::Kind::lost_process,
                .at = run.world.now(),
                .machine = machine.party,
                .process = victim.name});
    run.kernel_now().end_process(machine, victim, SIGKILL);
    run.events.lost_process(loss.node, victim.command);
  }

  void operator()(const effects::HoldThreads& hold) const {
    machines.processors_.hold_threads(hold.fault);
    machines.observer_.watch_site(hold.fault);
  }

  void operator()(const effects::FailCall& failure) const {
    machines.observer_.watch_site(failure.fault);
  }

  void operator()(const effects::WatchSite& watch) const {
    machines.observer_.watch_site(watch.fault);
  }

  SimulatedMachines& machines;
  KernelRun& run;
  RunTrace& trace;
};

void SimulatedMachines::apply(const Effect& effect) {
  std::visit(Injector{*this, run_, trace_}, effect);
}

}  // namespace quorate::sim::program
