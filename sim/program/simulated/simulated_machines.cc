#include "sim/program/simulated/simulated_machines.h"

#include "sim/program/kernel/signals.h"
#include "sim/program/simulated/channels.h"
#include "sim/program/simulated/file_damage.h"

namespace quorate::sim::program {

namespace {

bool runs_for_node(const Process& process) {
  return !process.status && process.command.is_of_node();
}

}  // namespace

void SimulatedMachines::start_node(NodeId node, const std::vector<SystemCommand>& commands) {
  hooks_.forget_connections(node);
  hooks_.record({RecordedRun::Change::Kind::start, now(), node.value()});
  bed_.start_node(kernel(), node.value(), commands);
}

std::unique_ptr<Channel> SimulatedMachines::start_client(Party client, NodeId node) {
  return pipe_channel(hooks_, client, bed_.start_client(kernel(), client, node.value()));
}

std::unique_ptr<Channel> SimulatedMachines::start(Party machine, const SystemCommand& command,
                                                  CommandId id) {
  hooks_.remember_files_of_tests(bed_, machine, id);
  const Started started = bed_.start_own(kernel(), machine, command, id);
  return started.output == 0 ? nullptr : pipe_channel(hooks_, machine, started);
}

void SimulatedMachines::ask_to_stop(NodeId node) {
  const Container* const container = bed_.system.container_of(node.value());
  const int number = container == nullptr ? SIGTERM : container->image->stop_signal;
  Machine& machine = at(node.value());
  for (auto& [pid, process] : machine.processes)
    if (runs_for_node(process) && (container == nullptr || process.is_main))
      send_signal(kernel(), machine, process, {number, SI_USER, Process::kInit});
  wake(node.value());
}

bool SimulatedMachines::is_running(NodeId node) const {
  return std::ranges::any_of(at(node.value()).processes,
                             [](const auto& entry) { return runs_for_node(entry.second); });
}

std::unique_ptr<Channel> SimulatedMachines::connect(Party client, const Endpoint& to) {
  return socket_channel(hooks_, client, to);
}

void SimulatedMachines::power_off(NodeId node, std::int64_t survives_percent, bool is_torn,
                                  std::uint64_t noise) {
  const auto sectors = static_cast<std::uint64_t>(world_.settings().disk.page_sectors);
  hooks_.record({RecordedRun::Change::Kind::power_loss, now(), node.value()});
  kernel().lose_power(at(node.value()), {survives_percent, is_torn, 512 * sectors, noise});
  hooks_.follow_value(node, "loses power", ValueTrail::Actor::power_loss);
}

void SimulatedMachines::power_on(NodeId node) {
  Machine& machine = at(node.value());
  machine.booted_at = machine.clock_at(kernel().now());
  kernel().network.power_on(node.value());
}

void SimulatedMachines::wipe(NodeId node) {
  FileSystem& disk = at(node.value()).disk;
  const bool is_strict = disk.is_strict;
  disk = bed_.blank_disk(node.value());
  disk.is_strict = is_strict;
  at(node.value()).segments.clear();  // they are files of the old disk
  hooks_.tell_of_damage(node, "has an empty disk now");
}

void SimulatedMachines::damage(NodeId node, Damage how, std::span<const std::string> values,
                               std::uint64_t noise) {
  const FileDamage damage = damage_file(at(node.value()).disk, how, values, noise, kernel().now());
  hooks_.tell_of_damage(node, damage.words);
  hooks_.record({RecordedRun::Change::Kind::damage, now(), node.value(), {}, damage});
}

void SimulatedMachines::note_try(Party client, const Request& request) {
  if (hooks_.trail()) hooks_.trail()->hear_of(client, request);
  if (RunRecorder* const run_recorder = hooks_.run_recorder())
    run_recorder->began(now(), client, request);
}

void SimulatedMachines::note_end(Party client, TryEnd end) {
  if (hooks_.trail() && end == TryEnd::succeeded) hooks_.trail()->hear_of_success(client);
  if (RunRecorder* const run_recorder = hooks_.run_recorder())
    run_recorder->ended(now(), client, end);
}

}  // namespace quorate::sim::program
