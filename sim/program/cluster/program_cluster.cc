#include "sim/program/cluster/program_cluster.h"

#include "reports/result.h"
#include "reports/words.h"
#include "sim/check/eventually_serves.h"
#include "sim/json/wording.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

class ProgramCluster::NodeStub final : public Server {
 public:
  NodeStub(const ProgramCluster& cluster, NodeId node) : cluster_(cluster), node_(node) {}

  void start(Env& /*env*/) override {}
  void accepted_peer(Env& /*env*/, SocketId /*socket*/) override {}
  void accepted_client(Env& /*env*/, SocketId /*socket*/) override {}
  void dialed(Env& /*env*/, SocketId /*socket*/, bool /*established*/) override {}
  void readable(Env& /*env*/, SocketId /*socket*/) override {}
  void writable(Env& /*env*/, SocketId /*socket*/) override {}
  void synced(Env& /*env*/, bool /*succeeded*/) override {}
  bool halted() const override { return cluster_.status_->state(node_) == NodeState::halted; }
  std::uint64_t leads() const override {
    const NodeStatus& status = *cluster_.status_;
    if (status.leader() == node_) return status.term();
    const Claim& old = cluster_.deposed_;
    const bool may_not_know = old.node == node_ && cluster_.run().world->now() < old.until;
    return may_not_know && !status.leader().is_none() ? old.term : 0;
  }

 private:
  const ProgramCluster& cluster_;
  NodeId node_;
};

ProgramCluster::ProgramCluster(const System& system)
    : BlackBoxCluster(workload::entry_named(system.workload).make(system.promises)),
      leader_pattern_(system.leader) {}

Checker& ProgramCluster::begin(const RunContext& run) {
  BlackBoxCluster::begin(run);
  machines_ = &make_machines(*this);
  const System& system = machines_->system();
  if (!system.serves_without_minority) checker().need_all_nodes();
  checker().judge_early();
  if (system.has_client) checker().count_evidence(system.promises);
  const bool needs_reads = system.promises.contains("keeps_writes") ||
                           system.promises.contains("every_node_serves") || !system.has_registers();
  checker().read_finally(
      {.are_wanted = needs_reads || run.scenario->reads_at_end,
       .must_be_answered = needs_reads,
       .need_no_majority = system.promises.contains("keeps_writes") && system.has_registers(),
       .every_node_serves = system.promises.contains("every_node_serves"),
       .replicas_agree = system.promises.contains("replicas_agree"),
       .failover = milliseconds(system.failover_ms)});
  output_ = {};
  observations_.clear();
  assertions_ = machines_->warm_up().assertions;
  status_.emplace(system, *run.world);
  for (const NodeId leader : machines_->warm_up().leaders) status_->leads(leader);
  const ProgramRun shared{system,     *run.scenario, *run.plan, *run.world,   checker(),
                          *machines_, *status_,      output_,   observations_};
  clients_.emplace(shared);
  lives_.emplace(shared);
  operator_.emplace(shared, *lives_);
  own_checks_.emplace(shared);
  exits_.clear();
  crashed_clients_.clear();
  told_ = {status_->leader(), status_->term()};
  deposed_ = {};
  first_leader_ = status_->leader();
  has_leader_changed_ = have_nodes_talked_ = has_node_answered_ = false;
  for (const auto& [machine, exit] : machines_->warm_up().exits) lives_->judge_exit(machine, exit);
  judge_assertions();  // of the set-up and the warm-up
  return checker();
}

void ProgramCluster::equip(ClientsSettings& clients) {
  clients_->equip(clients);
  own_checks_->begin(clients.clients);
  if (system().has_client) return;
  clients.writes = 0;
  clients.manners.has_readers = false;
}

// ---- faults

HeldServer ProgramCluster::make(const ServerSettings& settings) {
  lives_->start(settings.id);
  return std::make_unique<NodeStub>(*this, settings.id);
}

void ProgramCluster::loses_power(NodeId node, std::int64_t survives_percent, bool is_torn,
                                 std::uint64_t noise) {
  machines_->power_off(node, survives_percent, is_torn, noise);
  status_->enter(node, NodeState::unpowered);
}

void ProgramCluster::stops(NodeId node) {
  lives_->kill(node);
  if (told_.node == node) told_.node = {};
  if (deposed_.node == node) deposed_ = {};
}

void ProgramCluster::strike(World& world, const PlannedFault& fault, std::uint32_t /*index*/,
                            Observer& /*observer*/) {
  const NodeId node = fault.node;
  const Party client = kFirstClient + fault.client - 1;
  switch (fault.kind) {
    case FaultKind::stall: return machines_->stall(node, fault.lasts, fault.by);
    case FaultKind::upgrade: lives_->upgrade(node); [[fallthrough]];
    case FaultKind::stop: return lives_->stop(node);
    case FaultKind::wipe_disk: status_->damaged(node); return lives_->wipe(node);
    case FaultKind::damage_disk: {
      status_->damaged(node);
      // Not keyed by the fault's place in the plan, so that `shrink` can drop other faults.
      const std::uint64_t noise =
          world.choice().draw(Purpose::damage_at, node.value(), fault.at.us());
      return machines_->damage(node, fault.how, clients_->confirmed_values(), noise);
    }
    default:
      if (client != world.stranger() && !(client == Operator::kMachine && system().has_requests))
        machines_->disturb(client, fault.kind, fault.lasts);
  }
}

void ProgramCluster::act(NodeId node, Server& /*server*/, Env& /*env*/, const Action& action) {
  operator_->act(node, action);
}

// ---- turns

void ProgramCluster::happened(const Happening& /*happening*/) {
  clients_->failovers.look(*run().world, system(), status_->leader());
  own_checks_->wake();
  lives_->look();
  machines_->run_due();
  for (Party n = 1; own_checks_->is_ending() && n <= run().world->node_count(); ++n)
    lives_->restart_after_error(
        NodeId(n), run().world->now(),
        "is stopped by an operator before the last checks: its disk has had an error");
}

// The fault `stop` is not over before its node has ended.
bool ProgramCluster::goes_on_at_end(bool can_recover) {
  for (Party node = 1; node <= run().world->node_count(); ++node)
    if (status_->state(NodeId(node)) == NodeState::stopping) return true;
  return own_checks_->goes_on(can_recover);
}

void ProgramCluster::printed(Party machine, int command, std::string_view process,
                             std::string_view line) {
  if (!is_client(machine) && leader_pattern_.is_in(std::string(line)))
    status_->leads(NodeId(machine));
  output_.hear(machine, command, process, line);
}

void ProgramCluster::asserted(Party machine, const std::string& process, std::string_view line) {
  const std::string news = assertions_.read(line, process, host_name_of(machine));
  if (!news.empty()) machines_->note(machine, process + ": " + news);
}

void ProgramCluster::transmitted(Party from, Party to) {
  if (is_client(from)) return;
  (is_client(to) ? has_node_answered_ : have_nodes_talked_) = true;
  if (!is_client(to)) return;
  own_checks_->answered(to);
  status_->answered_client(NodeId(from));
  clients_->heard_from(to, NodeId(from));
}

// False: the runner must see this before anything else happens.
bool ProgramCluster::after_turn(Party machine) {
  if (machine == Operator::kMachine) operator_->look();
  judge_assertions();
  const bool is_of_test = own_checks_->look(machine);
  for (const auto& [where, exit] : std::exchange(exits_, {})) take_exit(where, exit);
  if (is_client(machine) && !is_of_test) {
    clients_->look(machine);
    restart_wedged_nodes();
  }
  for (const Party client : std::exchange(crashed_clients_, {})) clients_->kill(client);
  if (!is_client(machine)) lives_->look();
  follow_leader();
  return checker().verdict().sound() && run().world->turned().empty();
}

// Nothing tells when a leader steps down, so the last one is taken to go on for a while.
void ProgramCluster::follow_leader() {
  constexpr std::int64_t kFailoversUnaware = 3;
  const NodeStatus& status = *status_;
  if (told_.term == status.term()) return;
  World& world = *run().world;
  deposed_ = std::exchange(told_, {status.leader(), status.term()});
  deposed_.until = world.now() + milliseconds(kFailoversUnaware * system().failover_ms);
  if (status.leader().is_none()) return;
  if (first_leader_.is_none()) first_leader_ = status.leader();
  has_leader_changed_ = has_leader_changed_ || (status.leader() != first_leader_ &&
                                                (have_nodes_talked_ || !system().leader.empty()));
  world.wake(status.leader(), checker());
}

void ProgramCluster::judge_assertions() {
  assertions_.report(checker().verdict(), run().world->now());
}

void ProgramCluster::take_exit(Party machine, const Exit& exit) {
  if (exit.is_child) return lives_->judge_exit(machine, exit);
  if (!own_checks_->take(machine, exit)) {
    if (is_client(machine))
      clients_->has_ended(machine, exit);
    else if (exit.command >= Exit::kAction)
      operator_->has_ended(NodeId(machine), exit);
    else if (machines_->may_be_unfit() && !clients_->has_confirmed_write())
      throw CannotRun(output_.words_of(machine, exit) + machines_->caveat());
  }
  lives_->judge_exit(machine, exit);
  if (is_client(machine)) output_.forget(machine);
}

// After an error of its disk a node may refuse all work until an operator has seen to it.
void ProgramCluster::restart_wedged_nodes() {
  constexpr std::int64_t kFailovers = 10;
  const Duration patience = std::min(milliseconds(kFailovers * system().failover_ms),
                                     milliseconds(run().scenario->recover_within_ms / 4));
  const Time before(run().world->now().us() - patience.us() - 1);
  for (Party node = 1; clients_->failing_since() <= before && node <= run().world->node_count();
       ++node)
    lives_->restart_after_error(
        NodeId(node), before,
        "is stopped by an operator: requests fail, and its disk has had an error");
}

// ---- reports

// A sweep names what none of its runs has had.
void ProgramCluster::add_what_was_left_out(std::vector<std::string>& to) const {
  const System& system = machines_->system();
  const auto add = [&to](bool is_left_out, std::string what) {
    if (is_left_out) to.push_back(std::move(what));
  };
  add(!have_nodes_talked_ && system.nodes.size() > 1,
      "replication: no node has sent a byte to another");
  bool has_spare_run = false;
  for (Party spare = system.founders() + 1; spare <= system.nodes.size(); ++spare)
    has_spare_run = has_spare_run || status_->has_stayed_up(NodeId(spare));
  add(system.most_spares > 0 && !has_spare_run, "new members: no spare has ever stayed up");
  add(!has_leader_changed_ && system.nodes.size() > 1,
      !system.has_client && system.leader.empty()
          ? "a change of leader: without `client` it takes the key `leader`"
          : "a change of leader: none was seen; is failover_ms long enough?");
  for (const auto& [name, commands] : system.nodes.front().actions)
    add(!operator_->has_carried_out(name),
        "the action " + reading::in_quotes(name) + ": it has never succeeded");
  const std::int64_t longest = run().scenario->offers.most_value_bytes;
  add(longest < kLargeValueBytes,
      "values of more than " + reports::counted(longest, "byte") +
          ": much longer ones fail even without faults; see max_value_bytes");
  add(!system.survives_minority && system.nodes.size() > 2,
      "the permanent loss of a node: the system does not promise `survives_minority`");
  add(!system.survives_damage && system.nodes.size() > 2,
      "damaged disks: the system does not promise `survives_damage`");
  add(!system.has_strict_disk(run().scenario->disk.is_strict),
      R"(a disk that is stricter than ext4: "fsync_keeps_name": false)");
  reading::Words without;
  if (!system.has_power_losses) without.emplace_back("power_loss");
  for (const FaultKind kind : system.without) without.push_back(row_of(kind).word);
  add(!without.empty(), "the faults that `without` leaves out: " + reading::joined(without));
}

void ProgramCluster::add_coverage(Coverage& to) const {
  BlackBoxCluster::add_coverage(to);
  to.not_looked_at.clear();
  add_what_was_left_out(to.not_looked_at);
  if (has_leader_changed_) to.reached["a new leader"] = 1;
  to.observations.merge(Observations(observations_));
  to.observations.merge(Observations(assertions_.observations));
  clients_->add_coverage(to);
  own_checks_->add_coverage(to);
}

Autopsy ProgramCluster::autopsy() const {
  Autopsy found;
  found.crash_stack = lives_->crash_stack();
  return found;
}

bool ProgramCluster::has_hung() const {
  const std::optional<Violated>& last = checker().verdict().violated();
  return last && (last->check == EventuallyServes::kAbout.name ||
                  last->check == FinalReads::kEveryNode.name ||
                  last->check == kAnswersInTime.name || own_checks_->has_hung());
}

std::string ProgramCluster::asked_words(const Request& request, bool is_try) const {
  if (!is_try) return {};
  const System& system = machines_->system();
  const Party node = request.node.value();
  const std::string whom =
      system.client_takes_node ? host_name_of(node) : to_text(system.nodes[node - 1].server);
  return (whom.empty() ? "asks" : "asks " + whom) + ": " + shown(text_of(request));
}

}  // namespace quorate::sim::program
