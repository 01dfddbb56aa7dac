#include "sim/program/simulated/run_processors.h"

#include "sim/harness/spec/program_skew.h"
#include "sim/linux/scheduler/holds.h"

namespace quorate::sim::program {

namespace {

// In this share of the runs, threads are chosen by priority instead of at random.
constexpr int kPrioritiesPercent = 33;

}  // namespace

void RunProcessors::draw_settings() {
  for (auto& [node, machine] : run_.kernel.machines) {
    machine.has_priorities =
        world_.choice().percent(kPrioritiesPercent, Purpose::program_faults, 0, 0);
    if (run_.system.answers_within_ms == 0)
      machine.call_time = microseconds(world_.settings().clock.call_us.min);
    machine.drifts_from = run_.origin;
    machine.drift = SimClock(0, world_.choice().in(world_.settings().clock.drift_ppm,
                                                   Purpose::clock_drift, node - 1, 0));
  }
  set_clocks_apart();
}

// Programs that the warm-up has started see a step of the wall clock, and none of the other clocks.
void RunProcessors::set_clocks_apart() {
  const Range range{0, skew_us_of_programs(world_.settings().clock) - 1};
  for (auto& [node, machine] : run_.kernel.machines) {
    const Duration skew = skews_[NodeId(node)] =
        microseconds(world_.choice().in(range, Purpose::clock_offset, node - 1, 0));
    if (machine.processes.empty()) machine.booted_at = Time(machine.booted_at.us() - skew.us());
    run_.kernel.follow_wall_clock(machine, skew);
  }
}

void RunProcessors::hold_threads(const PlannedFault& fault) {
  Machine& machine = run_.machine_now(fault.node.value());
  if (const Holding& earlier = holding_for(machine, fault.kind);
      earlier.until > run_.kernel.now() + fault.lasts)
    interrupted_.push_back(earlier);
  holding_faults_[fault.index] = fault;
  begin_holds(run_.kernel, machine, fault);
  run_.events.delayed(fault.node, world_.now() + fault.lasts + fault.by);
}

void RunProcessors::resume_holds() {
  for (auto earlier = interrupted_.end(); earlier != interrupted_.begin();) {
    const PlannedFault& fault = holding_faults_.at((--earlier)->fault);
    Holding& present = holding_for(run_.kernel.machines.at(fault.node.value()), fault.kind);
    if (present.until > run_.in_kernel(world_.now())) continue;
    present = std::move(*earlier);
    for (auto& [from, listed] : present.listed) listed.points.clear();  // they were removed
    run_.sites.watch(fault);
    earlier = interrupted_.erase(earlier);
  }
}

void RunProcessors::keep_busy(NodeId node, std::uint64_t nth) {
  const Duration busy = world_.draw_turn(node, nth);
  if (busy == Duration()) return;
  world_.note({FaultKind::slow_node, node.value()});
  held_until_[node.value()] = world_.now() + busy;
  run_.events.delayed(node, world_.now() + busy);
}

Time RunProcessors::held_until(Party machine) const {
  const auto found = held_until_.find(machine);
  return found == held_until_.end() ? Time() : found->second;
}

Time RunProcessors::paused_until(Party machine) const {
  const Time of_node = is_client(machine) ? Time() : world_.paused_until(NodeId(machine));
  return run_.in_kernel(std::max(of_node, held_until(machine)));
}

Duration RunProcessors::wall_step(Party machine) const {
  const NodeId node(machine);
  return is_client(machine) ? Duration() : skews_[node] + world_.clock(node).wall_step();
}

bool RunProcessors::interrupts(Time at) const {
  return !world_.fired().empty() || run_.in_world(at) >= world_.next_at();
}

}  // namespace quorate::sim::program
