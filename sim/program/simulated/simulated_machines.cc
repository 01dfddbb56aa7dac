#include "sim/program/simulated/simulated_machines.h"

#include <csignal>

#include "sim/linux/scheduler/scheduler.h"
#include "sim/program/simulated/channels.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim::program {

namespace {

// Like step(). A run that ends at a limit throws from there, and is still examined.
Party step_kernel(KernelRun& run) {
  run.is_in_step = true;
  try {
    const Party turned = step(run.kernel);
    run.is_in_step = false;
    return turned;
  } catch (...) {
    run.is_in_step = false;
    throw;
  }
}

}  // namespace

SimulatedMachines::SimulatedMachines(Testbed& bed, const RunContext& context, MachineEvents& events,
                                     RunRecorder* recorder, bool shows_calls)
    : bed_(bed),
      run_{bed.system, *context.world, events, recorder, bed.begin_run()},
      trace_(run_, context, shows_calls),
      disks_(run_, trace_, context),
      observer_(run_, trace_, bed.gaps(), context.lists_sites) {
  run_.kernel.attach({&links_, &disks_, &processors_, &observer_, &trace_});
  run_.kernel.choice = run_.world.choice();
  processors_.draw_settings();
  if (!trace_.is_traced) return;
  for (const EarlyLine& line : bed.early_lines())
    trace_.tell_of_output(line.machine, line.command, line.process, line.text,
                          std::max(run_.origin - line.at, microseconds(1)));
}

// ---- time

void SimulatedMachines::arm() {
  const Time next = run_.kernel.agenda.next_at();
  if (next >= armed_for_) return;
  armed_for_ = next;
  run_.world.set_alarm(std::max(run_.world.now(), run_.in_world(next)), World::kBackendAlarm);
}

void SimulatedMachines::run_due() {
  const Time now = run_.in_kernel(run_.world.now());
  if (armed_for_ <= now) armed_for_ = Time::never();
  call_site->at_us = run_.world.now().us();
  observer_.forget_instants();
  processors_.resume_holds();
  if (now >= collects_stores_at_) {
    collects_stores_at_ = now + FileSystem::kWriteBackPeriod;
    for (auto& [party, machine] : run_.kernel.machines)
      machine.disk.collect_stores(std::min(now, machine.busy_until));
  }
  while (run_.kernel.agenda.next_at() <= now && run_.world.fired().empty()) {
    const std::uint64_t calls = run_.kernel.calls;
    const Party turned = step_kernel(run_);
    if (turned == 0) continue;
    if (!is_client(turned) && run_.kernel.calls > calls)
      processors_.keep_busy(NodeId(turned), calls);
    if (!run_.events.after_turn(turned)) break;
  }
  run_.world.digest_decision(run_.kernel.digest.value());
  arm();
}

// ---- processes

void SimulatedMachines::start_node(NodeId node, const std::vector<SystemCommand>& commands) {
  trace_.forget_connections(node);
  run_.sites.started(node);
  observer_.node_starts(node);
  Machine& machine = run_.machine_now(node.value());
  machine.earlier_serving = std::max(machine.earlier_serving, std::exchange(machine.serving, {}));
  run_.record({RecordedRun::Change::Kind::start, run_.world.now(), node.value()});
  bed_.start_node(kernel(), node.value(), commands);
}

std::unique_ptr<Channel> SimulatedMachines::start_client(Party client, NodeId node) {
  return pipe_channel(kernel_now_, client, bed_.start_client(kernel(), client, node.value()));
}

std::unique_ptr<Channel> SimulatedMachines::start(Party machine, const SystemCommand& command,
                                                  CommandId id) {
  observer_.remember_files_of_tests(bed_, machine, id);
  if (run_.recorder != nullptr) run_.recorder->started(run_.world.now(), machine, command, id);
  const Started started = bed_.start_own(kernel(), machine, command, id);
  observer_.frameworks.forget(machine);  // only now have the previous command's processes ended
  return started.output == 0 ? nullptr : pipe_channel(kernel_now_, machine, started);
}

void SimulatedMachines::restart_command(NodeId node, const SystemCommand& command, CommandId id) {
  kernel().kill_command(run_.machine_now(node.value()), id);
  bed_.start_own(kernel(), node.value(), command, id);
}

void SimulatedMachines::kill(Party machine) {
  if (run_.recorder != nullptr) run_.recorder->killed(run_.world.now(), machine);
  kernel().kill_all(run_.machine_now(machine));
}

// ---- network

std::unique_ptr<Channel> SimulatedMachines::connect(Party client, const Endpoint& to) {
  return socket_channel(kernel_now_, client, to);
}

bool SimulatedMachines::is_trying_network(Party machine) {
  return std::exchange(run_.machine_now(machine).has_new_socket, false) ||
         std::ranges::any_of(run_.machine_now(machine).files, [this](auto& entry) {
           const SocketEnd* const end = entry.second.template as<SocketEnd>();
           return end != nullptr && !kernel().network[end->socket].is_unix;
         });
}

}  // namespace quorate::sim::program
