#include "sim/program/simulated/run_disks.h"

#include "sim/linux/calls/table.h"

namespace quorate::sim::program {

namespace {

// The fault fail_read does not always strike the first read, which is often of a small file.
constexpr int kFailsReadOneIn = 3;

}  // namespace

RunDisks::RunDisks(KernelRun& run, RunTrace& trace, const RunContext& context)
    : run_(run), trace_(trace) {
  may_tear_writes = std::ranges::any_of(context.plan->faults, [](const PlannedFault& fault) {
    const bool is_power_loss = fault.kind == FaultKind::crash && !fault.kills;
    return fault.torn && !is_power_loss;
  });
  for (auto& [node, machine] : run.kernel.machines)
    machine.disk.is_strict = run.system.has_strict_disk(context.scenario->disk.is_strict);
}

Duration RunDisks::sync_time(Party machine) {
  if (is_client(machine)) return DiskModel::sync_time(machine);
  const SimDisk& disk = world_.disk(NodeId(machine));
  if (world_.now() < disk.slow_until) world_.note({FaultKind::slow_disk, machine});
  return microseconds(world_.choice().in(world_.settings().disk.sync, Purpose::sync_delay, machine,
                                         syncs_[NodeId(machine)]++) +
                      (world_.now() < disk.slow_until ? disk.slow_us : 0));
}

void RunDisks::tell_of_error(Party machine, DiskError error) {
  run_.events.disk_error(NodeId(machine), error);
  if (world_.triggers().has_moments()) world_.moment(NodeId(machine), Moment::error);
}

// Once the last checks have begun, a request that fails would be taken for a violation.
bool RunDisks::fails_call(const Call& call, CallError error) {
  if (!call.process.command.is_of_node() || run_.events.is_ending() ||
      !run_.sites.fails(call, error))
    return false;
  const Party machine = call.machine.party;
  tell_of_error(machine, error == CallError::eio ? DiskError::failed_call : DiskError::full);
  if (run_.recorder != nullptr) run_.recorder->fails(call.thread.id, error);
  if (!trace_.is_traced) return true;
  const auto number = static_cast<long>(call.thread.registers.rax);
  const CallClass what = class_of(call, number);
  trace_.note(
      machine,
      call.process.name + (error == CallError::eio ? " gets EIO for " : " gets ENOSPC for ") +
          (what.is_on_file()
               ? name_of_call(number) + "() of " +
                     with_relative_paths(what.pattern, path_pattern(call.disk.project_folder))
               : words_of_call(call)),
      Topic::trouble);
  return true;
}

bool RunDisks::fails_open(const Call& call) {
  return run_.system.fails_opens && fails_call(call, CallError::eio);
}

bool RunDisks::fails_sync(Party machine, bool is_doomed) {
  if (is_client(machine)) return false;
  SimDisk& disk = world_.disk(NodeId(machine));
  if (is_doomed) return disk.lost = true;
  if (!std::exchange(disk.fails_next_sync, false)) return false;
  world_.note({FaultKind::fail_sync, machine});
  tell_of_error(machine, DiskError::failed_sync);
  return disk.lost = true;
}

bool RunDisks::fails_read(Party machine) {
  if (is_client(machine)) return false;
  has_read_data_ = has_read_data_ || run_.kernel.machines.at(machine).starts > 1;
  bool& is_armed = world_.disk(NodeId(machine)).fails_next_read;
  return is_armed && run_.draw(machine, kFailsReadOneIn) == 0 &&
         fails_with_error(machine, is_armed, FaultKind::fail_read);
}

bool RunDisks::fails_write(Party machine) {
  return !is_client(machine) &&
         fails_with_error(machine, world_.disk(NodeId(machine)).fails_next_write,
                          FaultKind::fail_write);
}

bool RunDisks::fails_with_error(Party machine, bool& is_armed, FaultKind fault) {
  if (!std::exchange(is_armed, false)) return false;
  world_.note({fault, machine});
  tell_of_error(machine, DiskError::failed_transfer);
  const char* const verb = fault == FaultKind::fail_read ? "read" : "write";
  trace_.tell(machine, std::string("gets EIO for a ") + verb, Topic::trouble);
  return true;
}

std::optional<std::uint64_t> RunDisks::room(Party machine) {
  if (is_client(machine)) return {};
  const SimDisk& disk = world_.disk(NodeId(machine));
  if (world_.now() >= disk.full_until) return {};
  Room& left = rooms_[NodeId(machine)];
  const std::pair fault(disk.full_until, disk.full_at);
  if (left.fault != fault) left = {fault, disk.full_at.value()};
  return left.bytes;
}

// If the fault has left no room at all, freed space does not become available.
void RunDisks::gives_room(Party machine, std::uint64_t bytes) {
  if (room(machine) && !world_.disk(NodeId(machine)).full_at.is_none())
    rooms_[NodeId(machine)].bytes += bytes;
}

bool RunDisks::takes_room(Party machine, std::uint64_t bytes) {
  const std::optional<std::uint64_t> left = room(machine);
  if (!left) return true;
  if (bytes <= *left) {
    rooms_[NodeId(machine)].bytes -= bytes;
    return true;
  }
  world_.note({FaultKind::disk_full, machine});
  tell_of_error(machine, DiskError::full);
  if (run_.recorder != nullptr) run_.recorder->refuses();
  trace_.tell(machine, "finds its disk full", Topic::trouble);
  return false;
}

}  // namespace quorate::sim::program
