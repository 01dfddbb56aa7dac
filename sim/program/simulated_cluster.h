// A ProgramCluster on the simulated machines, with what only a simulator can do: to copy a run, and
// to look into disks and threads.
#pragma once

#include <functional>

#include "sim/harness/run/machine_access.h"
#include "sim/program/cluster/program_cluster.h"
#include "sim/program/program_kind.h"
#include "sim/program/simulated/simulated_machines.h"
#include "sim/program/simulated/value_copies.h"
#include "sim/program/simulated/warm_ups.h"

namespace quorate::sim::program {

class SimulatedCluster final : public ProgramCluster, MachineAccess {
 public:
  // Returns the warm-ups for a run's nodes and settings.
  using FindWarmUps = std::function<WarmUps&(const RunContext&)>;

  // `options` and `run_recorder` must outlive this object. `run_recorder` may be null.
  SimulatedCluster(const System& system, const ProgramOptions& options, FindWarmUps warm_ups,
                   RunRecorder* run_recorder = nullptr)
      : ProgramCluster(system),
        options_(options),
        warm_ups_(std::move(warm_ups)),
        run_recorder_(run_recorder) {}

  // Returns the kernel as the last run has left it.
  const Kernel& last_kernel() const { return simulated_->kernel(); }

  void reseeded() override { simulated_->kernel().choice = run().world->choice(); }
  void happened(const Happening& happening) override;
  bool can_be_forked() const override { return RealMemory::helpers() == 0; }
  void forked() override;
  std::span<const Time> instants() const override { return simulated_->observer().instants(); }
  void add_coverage(Coverage& to) const override;
  std::vector<MadeHold> made_holds() const override { return simulated_->kernel().holds; }
  FailureDetails failure_details() const override;
  reports::Differences differences() const override;
  bool follows_values() const override { return true; }
  ValueFate fate_of_value() const override { return simulated_->trace().trail()->fate(); }
  std::string breakpoints(NodeId node) const override;
  const MachineAccess* machine_access() const override { return this; }

  Copy holds(const World& world, NodeId node, std::string_view bytes) const override;

 private:
  Machines& make_machines(MachineEvents& events) override;
  void check_command(const std::string& line, NodeSet nodes) const override;
  std::vector<CommandOutcome> run_command(const std::string& line, NodeSet nodes,
                                          Time at) const override;
  void copy_files(const std::string& folder) const override;
  void add_sites(Coverage& to) const;
  void add_unused_parts_of_disks(std::vector<std::string>& to) const;

  const ProgramOptions& options_;
  FindWarmUps warm_ups_;
  RunRecorder* run_recorder_;
  Testbed* bed_ = nullptr;
  std::string remark_on_warm_up_;
  std::unique_ptr<SimulatedMachines> simulated_;
  // The CountingLoops that earlier attempts at this run have thrown.
  std::map<std::uint64_t, Address> counting_loops_;
  mutable ValueCopies copies_;
};

}  // namespace quorate::sim::program
