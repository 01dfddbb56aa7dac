#include "sim/program/reproduce/real_run.h"

#include "sim/harness/run/packed_result.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/run/sanitize.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/cluster/program_cluster.h"
#include "sim/program/real/real_machines.h"
#include "sim/program/real/sandbox.h"
#include "sim/program/reproduce/real_steps.h"

namespace quorate::sim::program {

void members(auto& each, RealRun& of) {
  each.all_of(of, of.result, of.course, of.logs, of.recorded, of.has_started);
}

namespace {

class RealCluster final : public ProgramCluster {
 public:
  RealCluster(const ProgramKind& kind, const System& system, const RealPlan& plan)
      : ProgramCluster(kind.system()), system_(system), plan_(plan) {}

  std::optional<real::RealMachines> machines;

 private:
  bool is_waiting_free() const override { return false; }
  // A failure that came before the quiet period does not need it.
  bool may_idle() const override { return plan_.recorded->has_idled; }
  Machines& make_machines(MachineEvents& events) override {
    const auto note_call = [this](Party node, const CallClass& call, int error) {
      run().recorder->note_routine(NodeId(node),
                                   words_of(call) + (error == 0     ? ""
                                                     : error == EIO ? " gets EIO"
                                                                    : " gets ENOSPC"));
    };
    return machines.emplace(system_, plan_, *run().world, events, note_call);
  }

  const System& system_;
  const RealPlan& plan_;
};

// Returns a packed RealRun, or nothing if another node leads than in the simulated run.
std::string run_here(const ProgramKind& kind, const RealPlan& plan, bool needs_same_leader) {
  System system = system_of(kind.system(), plan.scenario, *plan.recorded);
  if (system.project) system.project->changed = plan.recorded->changed_paths;
  auto cluster = std::make_unique<RealCluster>(kind, system, plan);
  const std::optional<real::RealMachines>& machines = cluster->machines;
  Runner runner(kind, std::move(cluster));
  runner.begin(plan.scenario, plan.scenario.seed, {.records_events = true});
  const std::vector<NodeId>&leaders = machines->warm_up().leaders,
        &wanted = plan.recorded->first_leaders;
  if (needs_same_leader && !leaders.empty() && !wanted.empty() && leaders.back() != wanted.back())
    return {};
  return packed(
      RealRun{runner.finish(), machines->course(), machines->logs(), machines->recorded()});
}

}  // namespace

RealRun make_real_run(const ProgramKind& kind, RealPlan plan, Duration limit,
                      const std::atomic<bool>* interrupted) try {
  // A warm-up that elects another leader than the simulated one is repeated: once in any case,
  // and then for this long.
  constexpr Duration kTimeForWarmUps = milliseconds(12'000);
  const Time begin = real::real_now(), end = begin + limit;
  for (;;) {
    const bool needs_same_leader =
        (plan.favourite.is_none() || real::real_now() < begin + kTimeForWarmUps) &&
        !plan.scenario.faults.empty();
    const std::optional<std::string> answer =
        real::run_in_sandbox([&] { return run_here(kind, plan, needs_same_leader); },
                             end - real::real_now(), interrupted, kind.system().has_containers());
    if (!answer) return {without_verdict("it has not ended in time")};
    if (!answer->empty()) return unpacked<RealRun>(*answer);
    plan.favourite = plan.recorded->first_leaders.back();
  }
} catch (const CannotRun& why) {
  return {.result = sanitized(without_verdict(why.what()), kind.traits().secrets),
          .has_started = false};
}

}  // namespace quorate::sim::program
