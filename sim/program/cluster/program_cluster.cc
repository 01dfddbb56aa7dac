#include "sim/program/cluster/program_cluster.h"

#include "reports/model/result.h"
#include "sim/harness/check/eventually_serves.h"
#include "sim/program/cluster/idle_server.h"
#include "sim/program/output/command_kinds.h"
#include "sim/program/system/scenario_extras.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

constexpr const char* kIfWritesHaveLimits =
    "if it is full, or a value is too long, lower `max_writes` or `max_value_bytes`; if it can't "
    "overwrite a key, promise only `keeps_writes`";

class ProgramCluster::NodeStub final : public IdleServer {
 public:
  NodeStub(const ProgramCluster& cluster, NodeId node) : cluster_(cluster), node_(node) {}

  bool halted() const override { return cluster_.status_->state(node_) == NodeState::halted; }
  std::uint64_t leads() const override {
    const NodeStatus& status = *cluster_.status_;
    const Role& role = status.role(node_);
    if (status.leader(role) == node_) return status.term(role);
    const Claim& old = cluster_.leaders_[first_of(role.nodes)].deposed;
    const bool may_not_know = old.node == node_ && cluster_.run().world->now() < old.until;
    return may_not_know && !status.leader(role).is_none() ? old.term : 0;
  }

 private:
  const ProgramCluster& cluster_;
  NodeId node_;
};

ProgramCluster::ProgramCluster(const System& system)
    : BlackBoxCluster(workload::entry_named(system.workload).make(system.promises)),
      log_reader_(system),
      calm_roles_(system.roles) {}

Checker& ProgramCluster::begin(const RunContext& run) {
  BlackBoxCluster::begin(run);
  machines_ = &make_machines(*this);
  const System& system = machines_->system();
  if (!system.serves_without_minority) checker().need_all_nodes();
  checker().judge_early();
  if (system.has_client()) checker().count_evidence(system.promises);
  if (system.has_client()) checker().check_each_kind(other_writes_of(system));
  const bool has_overtime = is_waiting_free() && !drill_of(*run.scenario);
  plan_final_requests(system, *run.scenario, has_overtime);
  output_ = ObservedOutput(system.roles, system.all_secrets.values);
  observations_.clear();
  assertions_ = machines_->warm_up().assertions;
  // A scenario without faults has had no trial, so no run without them may depend on one.
  const ServingNodes serving = run.plan->faults.empty() ? ServingNodes() : serving_nodes(system);
  status_.emplace(system, *run.world, serving.nodes == 0 ? serving.asked : 0);
  for (const NodeId leader : machines_->warm_up().leaders) status_->leads(leader);
  const ProgramRun shared{system,    *run.scenario, *run.plan,          *run.world,
                          checker(), *machines_,    machines_->facts(), machines_->journal(),
                          *status_,  output_,       observations_,      has_overtime};
  clients_.emplace(shared);
  checker().await_each_node(std::bind_front(&ClientMachines::have_skipped_node, &*clients_));
  lives_.emplace(shared);
  operator_.emplace(shared, *lives_);
  drill_.emplace(shared, *lives_);
  own_checks_.emplace(shared, *lives_, *drill_, may_idle());
  replica_logs_.emplace(shared, checker());
  catch_up_.emplace(shared, calm_roles_);
  late_elections_.emplace(shared);
  final_actions_.emplace(shared, *operator_);
  exits_.clear();
  crashed_clients_.clear();
  for (const Role& role : system.roles)
    leaders_[first_of(role.nodes)] = {
        {status_->leader(role), status_->term(role)}, {}, status_->leader(role)};
  have_nodes_talked_ = has_node_answered_ = false;
  contacted_nodes_ = 0;
  held_until_ = {};
  partners_ = machines_->warm_up().partners;
  printed_terms_ = {};
  last_lines_ = {};
  for (const WarmUp::End& end : machines_->warm_up().exits)
    lives_->judge(end.machine, end.exit, end.output);
  if (const std::string& answer = machines_->warm_up().wrong_answer; !answer.empty())
    checker().verdict().violate(
        {.check = system.is_linearizable ? "always_linearizable" : "always_keeps_writes",
         .clause = system.is_linearizable ? "S15" : "",
         .sentence = "a value that nobody wrote: in the warm-up, " + answer,
         .at = Time(),
         .anomaly = "a value that nobody wrote"});
  if (machines_->warm_up().has_failed()) checker().verdict().is_final = true;
  if (!system.chosen.empty())
    machines_->journal().note(1, "the settings are " + words_of_choice(system.chosen));
  judge_assertions();  // of the set-up and the warm-up
  for (const LogFact& fact : machines_->warm_up().log_facts) {
    if (fact.aims_faults) printed_terms_[fact.node] = fact.number;
    replica_logs_->compare(fact);
    catch_up_->applied(fact, Time(-1));
  }
  return checker();
}

void ProgramCluster::plan_final_requests(const System& system, const Scenario& scenario,
                                         bool has_overtime) {
  const bool checks_each_node = extras_of(scenario).checks_each_node && system.has_client() &&
                                system.aims_clients() && count_of(system.asked_role().nodes) > 1 &&
                                !drill_of(scenario);
  const bool needs_reads = system.promises.contains("keeps_writes") ||
                           system.promises.contains("every_node_serves") || !system.has_registers();
  const bool needs_samples = (scenario.reads_at_end && system.is_linearizable) ||
                             (system.has_registers() && system.promises.contains("replicas_agree"));
  if (system.has_client())
    checker().read_back(scenario, {.reads_every_key = true, .aims_clients = system.aims_clients()});
  checker().read_finally(
      {.are_wanted = system.has_client() && (needs_reads || scenario.reads_at_end),
       .must_be_answered = needs_reads,
       .need_no_majority = system.promises.contains("keeps_writes") && system.has_registers(),
       .every_node_serves = system.promises.contains("every_node_serves"),
       .replicas_agree = system.promises.contains("replicas_agree"),
       .failover = milliseconds(system.failover_ms),
       .waits_for_writes = true,
       .has_overtime = has_overtime,
       .samples_each_node = checks_each_node && needs_samples,
       .precede_overwrites = system.is_linearizable});
  is_serving_unknown_ = false;
  if (checks_each_node) plan_final_writes(system);
}

// Returns what a trial has shown about this size of the cluster, and these settings.
ServingNodes ProgramCluster::serving_nodes(const System& system) const {
  const WorldSettings& world = run().plan->world;
  const auto& known = run().scenario->offers.serving_nodes;
  const auto found = known.find(name_of_cluster(world.nodes - world.spares, system.chosen));
  return found == known.end() ? ServingNodes() : found->second;
}

void ProgramCluster::plan_final_writes(const System& system) {
  const ServingNodes serving = serving_nodes(system);
  is_serving_unknown_ = serving.asked == 0 && count_of(system.asked_role().founders) > 1;
  if (is_serving_unknown_ && run().plan->faults.empty())
    return checker().survey_nodes({.nodes = system.asked_role().founders,
                                   .has_registers = system.has_registers(),
                                   .may_overwrite = system.is_linearizable,
                                   .most_writes = system.max_writes,
                                   .failover = milliseconds(system.failover_ms)});
  const NodeSet asked = system.asked_role().nodes;
  checker().write_finally(
      {.healthy_nodes = [this, asked] { return status_->healthy_nodes() & asked; },
       .serving = serving,
       .every_node_serves = system.promises.contains("every_node_serves"),
       .has_registers = system.has_registers(),
       .failover = milliseconds(system.failover_ms)});
}

void ProgramCluster::equip(ClientsSettings& clients) {
  clients_->equip(clients);
  own_checks_->begin(clients.clients);
  if (system().has_client()) return;
  clients.writes = 0;
  clients.manners.has_readers = false;
}

// ---- faults

HeldServer ProgramCluster::make(const ServerSettings& settings) {
  lives_->start(settings.id);
  return std::make_unique<NodeStub>(*this, settings.id);
}

// An effect goes straight to the machines, unless it changes what is expected of a node.
void ProgramCluster::apply(const Effect& effect) {
  if (const auto* const off = std::get_if<effects::PowerOff>(&effect)) return lives_->apply(*off);
  if (const auto* const stop = std::get_if<effects::Terminate>(&effect))
    return lives_->apply(*stop);
  if (const auto* const kill = std::get_if<effects::KillProcess>(&effect))
    return lives_->apply(*kill);
  const auto* const disturbance = std::get_if<effects::DisturbClient>(&effect);
  if (disturbance == nullptr || may_be_disturbed(disturbance->client)) machines_->apply(effect);
}

bool ProgramCluster::may_be_disturbed(Party client) const {
  return client != run().world->stranger() &&
         !(client == Operator::kMachine && system().has_requests);
}

bool ProgramCluster::has_several_processes(NodeId node) const {
  const ProcessCounts all = machines_->facts().processes_of(node);
  return status_->state(node) == NodeState::up && !all.empty() &&
         (all.size() > 1 || all.begin()->second > 1);
}

void ProgramCluster::stops(NodeId node) {
  lives_->kill(node);
  Leaders& known = leaders_[first_of(status_->role(node).nodes)];
  if (known.told.node == node) known.told.node = {};
  if (known.deposed.node == node) known.deposed = {};
}

void ProgramCluster::strike(World& world, const PlannedFault& fault, std::uint32_t /*index*/,
                            Observer& /*observer*/) {
  if (fault.kind == FaultKind::wipe_disk) {
    lives_->wipe(fault.node);
    status_->lost_data(fault.node);
  } else {
    status_->damaged(fault.node);
    apply(effects::DamageFile{fault.node, fault.how, clients_->confirmed_values(),
                              noise_of(world, fault)});
  }
}

void ProgramCluster::act(NodeId node, Server& /*server*/, Env& /*env*/, const Action& action) {
  operator_->act(node, action);
}

// ---- turns

void ProgramCluster::happened(const Happening& /*happening*/) {
  for (FailoverClock& clock : clients_->failovers) clock.look();
  drill_->look(has_node_answered_);
  own_checks_->wake();
  lives_->look();
  machines_->run_due();
  restart_harmed_nodes();
}

// After a disk error or the loss of a process, a node may stop working until an operator restarts
// it. The operator does so before all final checks, or earlier if requests keep failing.
void ProgramCluster::restart_harmed_nodes() {
  constexpr std::int64_t kFailovers = 10;
  const Duration grace_period = std::min(milliseconds(kFailovers * system().failover_ms),
                                         milliseconds(run().scenario->recover_within_ms / 4));
  const Time now = run().world->now(), long_ago(now.us() - grace_period.us() - 1);
  const bool is_final = is_ending() || own_checks_->is_ending();
  if (!checker().verdict().sound() || (!is_final && clients_->failing_since() > long_ago)) return;
  for (const NodeId node : EachOf{run().world->nodes()})
    lives_->restart_if_harmed(node, is_final ? now : long_ago,
                              is_final ? "is stopped by an operator before the last checks: "
                                       : "is stopped by an operator: requests fail, and ");
}

// Each round of it has new connections, since a node may fail when one begins or ends.
ExtraLoad ProgramCluster::extra_load(Time faults_over_at) {
  const bool begins_round = !own_checks_->has_extra_requests();
  const ExtraLoad load = own_checks_->extra_load(faults_over_at);
  if (begins_round && load.next > ExtraLoad::Next::wait) clients_->hang_up_all();
  return load.next == ExtraLoad::Next::none ? catch_up_->extra_load(faults_over_at) : load;
}

// The fault `stop` is not over before its node has ended.
bool ProgramCluster::continues_at_end(const Aftermath& aftermath) {
  for (Party node = 1; node <= run().world->node_count(); ++node)
    if (status_->state(NodeId(node)) == NodeState::stopping) return true;
  if (own_checks_->must_continue(aftermath)) return true;
  if (!checker().verdict().sound() || !aftermath.can_recover || drill_of(*run().scenario))
    return false;
  // Repeated actions may cause elections.
  if (!final_actions_->has_acted() && late_elections_->must_continue(aftermath.faults_over_at))
    return true;
  if (!final_actions_->has_acted() && catch_up_->must_continue(aftermath.faults_over_at))
    return true;
  return final_actions_->must_continue(aftermath.faults_over_at);
}

bool ProgramCluster::is_ending() const {
  return system().has_client() ? checker().evidence().first_settling != Time::never()
                               : own_checks_->is_ending();
}

void ProgramCluster::printed(Party machine, CommandId command, std::string_view process,
                             std::string_view line) {
  output_.hear(machine, command, process, line);
  const NodeId node(machine);
  if (!is_client(machine) && command.is_of_node()) last_lines_[node].add(line);
  if (is_client(machine) || !log_reader_.is_leader_line(status_->role(node), line)) return;
  status_->leads(node);
  // Terms tell better than this line whether there was a new election.
  if (!system().settings_of(node).log_lines.patterns.contains(LogKind::leads))
    late_elections_->elected(node, status_->role(node).name);
}

void ProgramCluster::logged(NodeId node, const std::string& line) {
  // Nodes that a drill has emptied count their terms and indexes anew. To report that would hide
  // whether the user's checks notice the loss.
  const bool is_drilled = drill_->fate() != DrillFate::pending;
  for (const LogFact& fact :
       log_reader_.facts_in(status_->role(node), node, line, replica_logs_->nearest_lines())) {
    if (fact.aims_faults && (is_drilled || !replica_logs_->is_outdated(fact))) status_->leads(node);
    if (fact.aims_faults) printed_terms_[node] = fact.number;
    if (is_drilled) continue;
    catch_up_->applied(fact, run().world->now());
    const bool is_first = replica_logs_->compare(fact);
    if (is_first && fact.kind == LogKind::leads) late_elections_->elected(node, fact.log);
  }
}

// The world's term of a program only counts the changes of leader. Nobody sees a program step
// down, so these words do not claim that it still leads.
std::string ProgramCluster::lead_words(NodeId node, Generation /*term*/) const {
  if (status_->leader(status_->role(node)) != node) return {};
  return printed_terms_[node] ? "became leader in term " + std::to_string(*printed_terms_[node])
                              : "became leader";
}

void ProgramCluster::asserted(Party machine, const std::string& process, std::string_view line) {
  const std::string news = assertions_.read(line, process, system().name_of(machine));
  if (!news.empty()) machines_->journal().note(machine, process + ": " + news);
}

void ProgramCluster::transmitted(Party from, Party to) {
  if (is_client(from) && !is_client(to)) {
    status_->asked_by_client(NodeId(to));
    contacted_nodes_ |= bit(NodeId(to));
    clients_->sent_to(from, NodeId(to));
  }
  if (is_client(from)) return;
  (is_client(to) ? has_node_answered_ : have_nodes_talked_) = true;
  if (!is_client(to)) {
    status_->sent(NodeId(from), NodeId(to));
    return partners_.add(from, to);
  }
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
  if (is_client(machine) && !is_of_test) clients_->look(machine);
  for (const Party client : std::exchange(crashed_clients_, {})) clients_->kill(client);
  if (!is_client(machine)) lives_->look();
  for (const Role& role : system().roles) follow_leader(role);
  return checker().verdict().sound() && run().world->turned().empty();
}

// Nothing tells when a leader steps down, so the last one is taken to go on for a while.
void ProgramCluster::follow_leader(const Role& role) {
  constexpr std::int64_t kFailoversUnaware = 3;
  const NodeStatus& status = *status_;
  Leaders& known = leaders_[first_of(role.nodes)];
  if (known.told.term == status.term(role)) return;
  World& world = *run().world;
  known.deposed = std::exchange(known.told, {status.leader(role), status.term(role)});
  known.deposed.until = world.now() + milliseconds(kFailoversUnaware * system().failover_ms);
  if (status.leader(role).is_none()) return;
  if (known.first.is_none()) known.first = status.leader(role);
  known.has_changed =
      known.has_changed || (status.leader(role) != known.first &&
                            (have_nodes_talked_ || status.announces_lead(known.first)));
  world.wake(status.leader(role), checker());
}

void ProgramCluster::judge_assertions() {
  assertions_.report(checker().verdict(), run().world->now());
}

void ProgramCluster::take_exit(Party machine, const Exit& exit) {
  if (exit.is_child) return lives_->judge_exit(machine, exit);
  if (!own_checks_->take(machine, exit)) {
    if (is_client(machine))
      clients_->has_ended(machine, exit);
    else if (exit.command.kind == CommandKind::action)
      operator_->has_ended(NodeId(machine), exit);
  }
  lives_->judge_exit(machine, exit);
  if (is_client(machine)) output_.forget(machine);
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
  for (const Role& role : system.roles)
    if (!system.role_settings.at(role.name).is_once) add_what_was_left_out(role, to);
  add(is_serving_unknown_ && !run().plan->faults.empty(),
      "whether each node takes writes again: the trial `each_node` has not passed");
  add(system.starts_early,
      "the first start: " +
          (system.may_skip_warm_up() ? "no run has skipped the warm-up" : system.why_always_warm));
  const std::string why_no_data = system.why_no_data();
  add(system.has_client() && system.first_data.keys == 0,
      "much data: " + (why_no_data.empty()
                           ? R"(no run has begun with any, as with "cluster": {"warm_up": 4})"
                           : why_no_data + "; `init` can load some"));
  const std::int64_t longest = run().scenario->offers.most_value_bytes;
  add(longest < system.longest_value(),
      "values of more than " + reports::counted(longest, "byte") +
          ": longer ones fail even without faults (see max_value_bytes), or are slow, and left to "
          "the swarm `long_values`");
  for (const TextsByName& other : combinations_of(system.choices))
    add(other != system.chosen, "the settings " + words_of_choice(other));
  add(count_combinations(system.choices) > kMostCombinations,
      "some combinations of `choose`: the seeds draw only " + std::to_string(kMostCombinations) +
          " of " + reports::grouped(count_combinations(system.choices)));
  add(!system.fails_opens && run().scenario->offers.has_fault(FaultKind::fail_sync),
      R"(files that can't be opened: "fails_opens": true)");
  add(!system.has_strict_disk(run().scenario->disk.is_strict),
      R"(a disk that is stricter than ext4: "fsync_keeps_name": false)");
}

void ProgramCluster::add_what_was_left_out(const Role& role, std::vector<std::string>& to) const {
  const System& system = machines_->system();
  const auto add = [&](bool is_left_out, const std::string& what, const std::string& why) {
    if (is_left_out)
      to.push_back(what + (system.has_roles ? " (" + role.name + "): " : ": ") + why);
  };
  const std::uint32_t size = count_of(role.nodes);
  bool has_spare_run = false, has_lost_node = false;
  for (const NodeId node : EachOf{role.nodes}) {
    has_spare_run =
        has_spare_run || (!contains(role.founders, node) && status_->has_stayed_up(node));
    has_lost_node = has_lost_node || !run().world->is_up(node);
  }
  add((system.most_spares > 0 || role.nodes != role.founders) && !has_spare_run, "new members",
      "no spare has ever stayed up");
  add(!leaders_[first_of(role.nodes)].has_changed && size > 1 && role.has_leader,
      status_->announces_lead(first_of(role.nodes)) ? "a change of leader"
                                                    : "another node taking over the writes",
      "none was seen; is failover_ms long enough?");
  for (const std::string& name : role.offers.actions)
    add(!operator_->has_carried_out(role, name), "the action " + reading::in_quotes(name),
        "it has never succeeded");
  const std::string loss = "the permanent loss of a node";
  if (system.has_roles)
    add(role.may_lose > 0 ? !has_lost_node : size > 1, loss,
        role.may_lose > 0 ? "none was lost" : "the role has no `may_lose`");
  else
    add(!system.survives_minority && size > 2, loss,
        "the system does not promise `survives_minority`");
  add(!system.survives_damage && size > 2, "corrupted disks",
      "the system does not promise `survives_damage`");
  reading::Words without;
  if (!role.offers.has_power_losses) without.emplace_back("power_loss");
  if (!role.offers.may_keep_cache) without.emplace_back("kept_cache");
  for (const FaultRow& row : kFaultRows)
    if ((row.needs("client") ? system.offers : role.offers).without.contains(row.kind))
      without.push_back(row.word);
  add(!without.empty(), "the faults that `without` disables", reading::joined(without));
}

// If the system has a `client`, only its requests are evidence for the promises.
void ProgramCluster::add_asked_nodes(Observations& to) const {
  const NodeSet founders = system().asked_role().founders;
  if (count_of(founders) < 2) return;
  const NodeSet asked = system().has_client() ? clients_->reached_nodes() : contacted_nodes_;
  for (const NodeId node : EachOf{founders})
    to[{Observation::Kind::asked_node, system().name_of(node.value())}] =
        contains(asked, node) ? 1 : 0;
}

void ProgramCluster::add_coverage(Coverage& to) const {
  BlackBoxCluster::add_coverage(to);
  to.not_looked_at.clear();
  add_what_was_left_out(to.not_looked_at);
  if (std::ranges::any_of(leaders_, &Leaders::has_changed)) to.reached["a new leader"] = 1;
  to.observations.merge(Observations(observations_));
  to.observations.merge(Observations(assertions_.observations));
  to.excused_errors.assign(lives_->excused_errors().begin(), lives_->excused_errors().end());
  clients_->add_coverage(to);
  own_checks_->add_coverage(to);
  NodeSet electors = 0;
  for (const FailoverClock& clock : clients_->failovers) electors |= clock.electors();
  replica_logs_->add_coverage(electors, to);
  catch_up_->add_coverage(to);
  if (const FirstData& data = machines_->warm_up().data; data.keys > 0)
    to.observations[{Observation::Kind::first_data, data.words()}] = 1;
  add_asked_nodes(to.observations);
  to.drill = drill_->fate();
  to.settings = words_of_choice(system().chosen);
}

bool ProgramCluster::has_stuck_nodes() const {
  const std::optional<Violated>& last = checker().verdict().violated();
  if (!last || !last->is_overdue()) return false;
  for (const NodeId node : EachOf{last->nodes})
    if (status_->state(node) == NodeState::up) return true;
  return last->nodes == 0;
}

std::string ProgramCluster::remedy_for(const Violated& violated) const {
  const WarmUp& warm_up = machines_->warm_up();
  if (warm_up.data.keys == 0 || violated.at > Time()) {
    std::string advice = clients_->guessed_bodies().advice_on(violated);
    const bool may_be_limit = violated.check == EventuallyServes::kAbout.name &&
                              system().has_client() && system().has_registers() &&
                              clients_->are_writes_refused() && run().plan->faults.empty();
    return advice.empty() && may_be_limit ? kIfWritesHaveLimits : advice;
  }
  const std::int64_t writes = warm_up.data.keys - 1;  // the last may be the one that has failed
  return "the system has confirmed " + reports::counted(writes, "write") +
         R"( before that; if it is not meant for more, set "max_writes": )" +
         std::to_string(std::max<std::int64_t>(writes, 1));
}

std::string ProgramCluster::last_line_of(NodeId node) const { return last_lines_[node].text(); }

std::string ProgramCluster::asked_words(const Request& request, bool is_try) const {
  if (!is_try) return {};
  const System& system = machines_->system();
  const Party node = request.node.value();
  const std::string whom =
      system.client_takes_node() ? system.name_of(node) : to_text(system.nodes[node - 1].server);
  return (whom.empty() ? "asks" : "asks " + whom) + ": " + shown(text_of(request));
}

std::string ProgramCluster::ended_words(const Request& request, const Answer& answer,
                                        Duration took) const {
  return BlackBoxCluster::ended_words(request, answer, took) +
         (answer.outcome == Outcome::ok ? clients_->words_on_answer(request.client) : "");
}

}  // namespace quorate::sim::program
