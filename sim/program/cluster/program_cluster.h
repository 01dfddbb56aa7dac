// The test of a system of programs during a run, on any Machines.
//
// In the World, each node is a Server that does nothing. The node's faults go to its machine, which
// runs at each World::kBackendAlarm. A backend derives from this class, and supplies the machines.
#pragma once

#include <optional>

#include "sim/harness/fault/fault.h"
#include "sim/harness/run/black_box_cluster.h"
#include "sim/program/cluster/catch_up.h"
#include "sim/program/cluster/client_machines.h"
#include "sim/program/cluster/final_actions.h"
#include "sim/program/cluster/late_elections.h"
#include "sim/program/cluster/operator.h"
#include "sim/program/cluster/own_checks.h"
#include "sim/program/cluster/replica_logs.h"
#include "sim/program/output/last_line.h"

namespace quorate::sim::program {

class ProgramCluster : public BlackBoxCluster, FormatFaults, protected MachineEvents {
 public:
  // `system` has the nodes of the scenario `calm`. A run may have others.
  explicit ProgramCluster(const System& system);

  Checker& begin(const RunContext& run) override;
  void equip(ClientsSettings& clients) override;
  FormatFaults* format_faults() override { return this; }
  void happened(const Happening& happening) override;
  ExtraLoad extra_load(Time faults_over_at) override;
  bool continues_at_end(const Aftermath& aftermath) override;
  Time connections_resume_at() const override { return machines_->facts().connections_resume_at(); }
  Time disturbed_until() const override {
    return std::max(final_actions_->disturbed_until(), held_until_);
  }
  NodeSet never_removed() const override { return status_->never_removed(); }
  void add_coverage(Coverage& to) const override;
  std::string asked_words(const Request& request, bool is_try) const override;
  std::string ended_words(const Request& request, const Answer& answer,
                          Duration took) const override;
  bool aims_clients() const override { return machines_->system().aims_clients(); }
  bool names_leader(NodeId node) const override { return status_->announces_lead(node); }
  std::string lead_words(NodeId node, Generation term) const override;
  std::string harm_to(NodeId node) const override { return status_->harm_words(node); }
  std::string last_line_of(NodeId node) const override;
  std::string remedy_for(const Violated& violated) const override;

  HeldServer make(const ServerSettings& settings) override;
  void apply(const Effect& effect) override;
  void stops(NodeId node) override;
  void act(NodeId node, Server& server, Env& env, const Action& action) override;
  NodeSet voters(NodeId node) override { return status_->voters(node); }
  bool has_written(NodeId node) const override { return machines_->facts().has_written(node); }
  bool has_several_processes(NodeId node) const override;
  NodeSet partners(NodeId node) const override { return partners_.of(node); }

 protected:
  // Returns the machines for run(). They must stay valid until the next call.
  virtual Machines& make_machines(MachineEvents& events) = 0;
  // Returns false if time passes at its real speed.
  virtual bool is_waiting_free() const { return true; }
  // Returns whether the run may end with a quiet period, in which late timers fire.
  virtual bool may_idle() const { return true; }

  const System& system() const { return machines_->system(); }
  const ObservedOutput& output() const { return output_; }
  bool has_node_answered() const { return has_node_answered_; }
  // Returns whether a check has timed out, unless all nodes that it blames have exited.
  bool has_stuck_nodes() const;

 private:
  class NodeStub;
  struct Claim {
    NodeId node;
    std::uint64_t term = 0;
    Time until = {};
  };
  struct Leaders {
    Claim told, deposed;  // the leader last reported to the World, and the one before it
    NodeId first;
    bool has_changed = false;
  };

  Cost cost_of(FaultKind /*damage*/) const override { return Cost::node; }
  void strike(World& world, const PlannedFault& fault, std::uint32_t index,
              Observer& observer) override;

  void printed(Party machine, CommandId command, std::string_view process,
               std::string_view line) override;
  void logged(NodeId node, const std::string& line) override;
  void asserted(Party machine, const std::string& process, std::string_view line) override;
  void exited(Party machine, const Exit& exit) override { exits_.emplace_back(machine, exit); }
  void transmitted(Party from, Party to) override;
  void held_message(Time until) override { held_until_ = std::max(held_until_, until); }
  void disk_error(NodeId node, DiskError error) override { status_->disk_error(node, error); }
  void delayed(NodeId node, Time until) override { status_->delayed(node, until); }
  void lost_process(NodeId node, CommandId command) override {
    lives_->lost_process(node, command);
  }
  void client_crashed(Party client) override { crashed_clients_.push_back(client); }
  bool after_turn(Party machine) override;
  bool is_timed() const override { return clients_->is_timed(); }
  bool is_ending() const override;

  bool may_be_disturbed(Party client) const;
  void judge_assertions();
  void take_exit(Party machine, const Exit& exit);
  void plan_final_requests(const System& system, const Scenario& scenario, bool has_overtime);
  ServingNodes serving_nodes(const System& system) const;
  void plan_final_writes(const System& system);
  void restart_harmed_nodes();
  void follow_leader(const Role& role);
  void add_what_was_left_out(const Role& role, std::vector<std::string>& to) const;
  void add_asked_nodes(Observations& to) const;
  void add_what_was_left_out(std::vector<std::string>& to) const;

  const LogReader log_reader_;
  const std::vector<Role> calm_roles_;
  Machines* machines_ = nullptr;
  ObservedOutput output_;
  Assertions assertions_;
  Observations observations_;
  std::optional<NodeStatus> status_;
  std::optional<ClientMachines> clients_;
  std::optional<NodeLives> lives_;
  std::optional<Operator> operator_;
  std::optional<Drill> drill_;
  std::optional<OwnChecks> own_checks_;
  std::optional<ReplicaLogs> replica_logs_;
  std::optional<CatchUp> catch_up_;
  std::optional<LateElections> late_elections_;
  std::optional<FinalActions> final_actions_;
  // These two queue events until after_turn().
  std::vector<std::pair<Party, Exit>> exits_;
  std::vector<Party> crashed_clients_;
  PerNode<Leaders> leaders_{};                             // by the first node of each role
  PerNode<std::optional<std::uint64_t>> printed_terms_{};  // from each node's last line `leads`
  PerNode<LastLine> last_lines_;
  Partners partners_;
  Time held_until_;  // when the last held message arrives
  bool have_nodes_talked_ = false, has_node_answered_ = false;
  bool is_serving_unknown_ = false;  // no trial has shown which of several nodes take writes
  NodeSet contacted_nodes_ = 0;      // by any machine that is not a node
};

}  // namespace quorate::sim::program
