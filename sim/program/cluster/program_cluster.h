// The nodes of a system of programs during a run.
//
// For the world each node is a Server that does nothing: its faults go to the node's machine in the
// kernel, which runs by the stranger's alarm (run_surroundings.h).
#pragma once

#include <functional>
#include <optional>

#include "sim/fault/fault.h"
#include "sim/program/cluster/client_machines.h"
#include "sim/program/cluster/operator.h"
#include "sim/program/cluster/own_checks.h"
#include "sim/program/program_kind.h"
#include "sim/run/black_box_cluster.h"

namespace quorate::sim::program {

class ProgramCluster final : public BlackBoxCluster, FormatFaults {
 public:
  using Testbeds = std::function<Testbed&(const WorldSettings&)>;  // for that many nodes

  // The options must outlive it.
  ProgramCluster(const ProgramOptions& options, std::unique_ptr<workload::Workload> workload,
                 Testbeds testbed)
      : BlackBoxCluster(std::move(workload)), options_(options), testbed_(std::move(testbed)) {}

  // As the last run has left it.
  const Kernel& last_kernel() const { return around_->kernel(); }

  Checker& begin(const RunContext& run) override;
  void equip(ClientsSettings& clients) override;
  FormatFaults* format_faults() override { return this; }
  void dice_changed() override { around_->kernel().choice = run().world->choice(); }
  void happened(const Happening& happening) override;
  bool goes_on_at_end(bool can_recover) override { return own_checks_->goes_on(can_recover); }
  bool can_be_forked() const override { return !RealMemory::has_helpers(); }
  void forked() override;
  std::span<const Time> instants() const override { return around_->instants; }
  void add_coverage(Coverage& to) const override;
  std::string asked_words(const Request& request, bool is_try) const override;
  std::string lead_words(Generation /*term*/) const override { return "seems to lead now"; }
  Autopsy autopsy() const override;
  std::string breakpoints(NodeId node) const override;

  HeldServer make(const ServerSettings& settings) override;
  void loses_power(NodeId node, std::int64_t survives_percent, bool is_torn,
                   std::uint64_t noise) override;
  void stops(NodeId node) override;
  void cut(NodeId a, NodeId b) override;
  void paused(NodeId node) override;
  void clock_stepped(NodeId node, Duration by) override;
  Copy holds(const World& world, NodeId node, std::string_view bytes) const override;
  void act(NodeId node, Server& server, Env& env, const Action& action) override;
  NodeSet voters(NodeId /*node*/) override { return operator_->voters(); }

 private:
  class NodeStub;
  struct Claim {
    NodeId node;
    std::uint64_t term = 0;
    Time until = {};
  };

  Cost cost_of(FaultKind /*damage*/) const override { return Cost::node; }
  void strike(World& world, const PlannedFault& fault, std::uint32_t index,
              Observer& observer) override;
  bool after_turn(Party machine);
  void judge_assertions();
  void take_exit(NodeId node, const Exit& exit);
  void restart_wedged_nodes();
  void follow_leader();
  void add_what_was_left_out(std::vector<std::string>& to) const;

  const ProgramOptions& options_;
  Testbeds testbed_;
  mutable std::optional<RunSurroundings> around_;
  ClientMachines clients_;
  std::optional<NodeLives> lives_;
  std::optional<Operator> operator_;
  std::optional<OwnChecks> own_checks_;
  Claim told_, deposed_;  // the leader of which the world knows, and the one before it
  NodeId first_leader_;
  bool has_leader_changed_ = false;
  std::map<std::uint64_t, Address> counting_loops_;  // that earlier attempts at this run have met
};

}  // namespace quorate::sim::program
