#include "sim/program/cluster/program_cluster.h"

#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "reports/result.h"
#include "reports/words.h"
#include "sim/check/eventually_serves.h"
#include "sim/json/wording.h"
#include "sim/program/cpu/processor.h"
#include "sim/program/kernel/fresh_disk.h"
#include "sim/program/kernel/signals.h"
#include "sim/program/simulated/breakpoints.h"
#include "sim/program/simulated/file_damage.h"
#include "sim/program/simulated/scheduler.h"
#include "sim/program/simulated/waits.h"
#include "sim/program/trial_run.h"
#include "sim/run/cannot_run.h"
#include "sim/run/run_again.h"

namespace quorate::sim::program {

namespace {

// Only regular files and directories: a link could lead a later write out of the folder.
void write_out(const FileSystem& disk, InodeId id, const std::filesystem::path& to) {
  const Inode& inode = disk.at(id);
  std::error_code error;
  if (S_ISDIR(inode.mode) && !inode.is_in_memory) {
    std::filesystem::create_directories(to, error);
    for (const auto& [name, entry] : inode.entries) write_out(disk, entry, to / name);
  } else if (S_ISREG(inode.mode)) {
    std::ofstream file(to, std::ios::binary);
    for (const auto& [at, page] : inode.data.pages())
      file.seekp(static_cast<std::streamoff>(at)).write(page->data(), kPage);
    if (file.flush()) std::filesystem::resize_file(to, inode.data.size(), error);
    if (!file || error) throw CannotRun("--files: can't write " + to.string());
  }
}

}  // namespace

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
  bool halted() const override { return cluster_.lives_->is_halted(node_); }
  std::uint64_t leads() const override {
    const ObservedOutput& observed = cluster_.around_->observed;
    if (observed.leader == node_) return observed.term;
    const Claim& old = cluster_.deposed_;
    const bool may_not_know = old.node == node_ && cluster_.run().world->now() < old.until;
    return may_not_know && !observed.leader.is_none() ? old.term : 0;
  }

 private:
  const ProgramCluster& cluster_;
  NodeId node_;
};

Checker& ProgramCluster::begin(const RunContext& run) {
  BlackBoxCluster::begin(run);
  operator_.reset();
  around_.reset();
  around_.emplace(testbed_(run.plan->world), run, options_.traces_calls);
  if (run.attempt == 0) counting_loops_.clear();
  around_->kernel().counting_loops.insert(counting_loops_.begin(), counting_loops_.end());
  const System& system = around_->testbed.system;
  if (!system.serves_without_minority) checker().need_all_nodes();
  checker().judge_early();
  const bool needs_reads = system.promises.contains("keeps_writes") ||
                           system.promises.contains("every_node_serves") || !system.has_registers();
  checker().read_finally(
      {.are_wanted = needs_reads || run.scenario->reads_at_end,
       .must_be_answered = needs_reads,
       .need_no_majority = system.promises.contains("keeps_writes") && system.has_registers(),
       .every_node_serves = system.promises.contains("every_node_serves"),
       .replicas_agree = system.promises.contains("replicas_agree"),
       .failover = milliseconds(system.failover_ms)});
  clients_.begin(*around_, checker(), run);
  lives_.emplace(*around_, run, checker());
  operator_.emplace(*around_, *lives_, run.world->founders());
  told_ = {around_->observed.leader, around_->observed.term};
  deposed_ = {};
  first_leader_ = around_->observed.leader;
  has_leader_changed_ = false;
  own_checks_.emplace(*around_, run, checker());
  judge_assertions();  // of the set-up and the warm-up
  return checker();
}

void ProgramCluster::equip(ClientsSettings& clients) {
  clients_.equip(clients);
  own_checks_->begin(clients.clients);
  if (around_->testbed.system.has_client) return;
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
  const auto sectors = static_cast<std::uint64_t>(run().world->settings().disk.page_sectors);
  lives_->lose_power(node, {survives_percent, is_torn, 512 * sectors, noise});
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
    case FaultKind::stall: return around_->stall(node, fault.lasts, fault.by);
    case FaultKind::upgrade: lives_->upgrade(node); [[fallthrough]];
    case FaultKind::stop: return lives_->stop(node);
    case FaultKind::wipe_disk: around_->damaged |= bit(node); return lives_->wipe(node);
    case FaultKind::damage_disk: {
      around_->damaged |= bit(node);
      Kernel& kernel = around_->kernel();
      // Not keyed by the fault's place in the plan, so that `shrink` can drop other faults.
      const std::uint64_t noise =
          world.choice().draw(Purpose::damage_at, node.value(), fault.at.us());
      return around_->tell(node.value(),
                           damage_file(kernel.machines.at(node.value()).disk, fault.how,
                                       clients_.confirmed_values(), noise, kernel.now()),
                           Topic::trouble);
    }
    default:
      if (client != world.stranger() &&
          !(client == Operator::kMachine && around_->testbed.system.has_requests))
        around_->disturb(client, fault.kind, fault.lasts);
  }
}

void ProgramCluster::cut(NodeId a, NodeId b) {
  around_->kernel().network.cut(a.value(), b.value());
  around_->arm();
}

// Half of the pauses are a SIGSTOP, the others a stall of the whole machine.
void ProgramCluster::paused(NodeId node) {
  Kernel& kernel = around_->kernel();
  Machine& machine = kernel.machines.at(node.value());
  if (kernel.draw(machine) % 2 == 0) return;
  for (auto& [id, thread] : machine.threads) interrupt_by_stop(thread);
  kernel.agenda.stir(node.value());
  around_->arm();
}

void ProgramCluster::clock_stepped(NodeId node, Duration by) {
  Kernel& kernel = around_->kernel();
  kernel.follow_wall_clock(kernel.machines.at(node.value()), by);
  around_->arm();
}

Servers::Copy ProgramCluster::holds(const World& /*world*/, NodeId node,
                                    std::string_view bytes) const {
  const FileSystem& disk = around_->kernel().machines.at(node.value()).disk;
  Copy best = Copy::none;
  for (InodeId id = disk.end(); id-- > FileSystem::kRoot;) {
    const Inode& file = disk.at(id);
    if (file.durable_data.has_in_a_page(bytes)) return Copy::durable;
    if (!file.unsynced.empty() && file.data.has_in_a_page(bytes)) best = Copy::unsynced;
  }
  return best;
}

void ProgramCluster::act(NodeId node, Server& /*server*/, Env& /*env*/, const Action& action) {
  operator_->act(node, action);
}

// ---- turns

void ProgramCluster::happened(const Happening& /*happening*/) {
  clients_.failovers.look(*run().world, around_->testbed.system, around_->observed);
  own_checks_->wake();
  lives_->look();
  try {
    around_->catch_up([this](Party machine) { return after_turn(machine); });
  } catch (const CountingLoop& loop) {
    counting_loops_[loop.slice] = loop.address;
    throw RunAgain();
  }
  for (Party n = 1; own_checks_->is_ending() && n <= run().world->node_count(); ++n)
    lives_->restart_after_error(
        NodeId(n), run().world->now(),
        "is stopped by an operator before the last checks: its disk has had an error");
}

void ProgramCluster::forked() {
  claim_processor();
  Mirror::unshare_all();
  for (auto& [party, machine] : around_->kernel().machines)
    for (auto& [pid, process] : machine.processes)
      if (process.space) process.space->map_shared_again();
}

// False: the runner must see this before anything else happens.
bool ProgramCluster::after_turn(Party machine) {
  if (machine == Operator::kMachine) operator_->look();
  judge_assertions();
  const bool is_of_test = own_checks_->look(machine);
  auto exits = std::exchange(around_->exits, {});
  std::erase_if(exits, [&](const auto& one) { return own_checks_->take(one.first, one.second); });
  for (const auto& [where, exit] : exits)
    if (is_client(where)) clients_.has_ended(where, exit);
  if (is_client(machine) && !is_of_test) {
    clients_.look(machine);
    restart_wedged_nodes();
  }
  for (const Party client : std::exchange(around_->doomed_clients, {})) clients_.kill(client);
  for (const auto& [where, exit] : exits)
    if (!is_client(where)) take_exit(NodeId(where), exit);
  if (!is_client(machine)) lives_->look();
  follow_leader();
  return checker().verdict().sound() && run().world->turned().empty();
}

// Nothing tells when a leader steps down, so the last one is taken to go on for a while.
void ProgramCluster::follow_leader() {
  constexpr std::int64_t kFailoversUnaware = 3;
  const ObservedOutput& observed = around_->observed;
  if (told_.term == observed.term) return;
  World& world = *run().world;
  deposed_ = std::exchange(told_, {observed.leader, observed.term});
  deposed_.until =
      world.now() + milliseconds(kFailoversUnaware * around_->testbed.system.failover_ms);
  if (observed.leader.is_none()) return;
  if (first_leader_.is_none()) first_leader_ = observed.leader;
  has_leader_changed_ = has_leader_changed_ || observed.leader != first_leader_;
  world.wake(observed.leader, checker());
}

void ProgramCluster::judge_assertions() {
  if (const auto failure = std::exchange(around_->observed.assertions.failure, {}))
    checker().violate(kAssertionsHold, *failure);
}

void ProgramCluster::take_exit(NodeId node, const Exit& exit) {
  if (exit.command >= Exit::kAction) return operator_->has_ended(node, exit);
  // Some programs try io_uring, and do without it.
  if (const ObservedOutput& observed = around_->observed;
      observed.missing.contains("io_uring_setup") && !clients_.has_confirmed_write())
    throw CannotRun(observed.words_of(node.value(), exit) + observed.caveat());
  lives_->judge_exit(node, exit);
}

// After an error of its disk a node may refuse all work until an operator has seen to it.
void ProgramCluster::restart_wedged_nodes() {
  constexpr std::int64_t kFailovers = 10;
  const Duration patience = std::min(milliseconds(kFailovers * around_->testbed.system.failover_ms),
                                     milliseconds(run().scenario->recover_within_ms / 4));
  const Time before(run().world->now().us() - patience.us() - 1);
  for (Party node = 1; clients_.failing_since() <= before && node <= run().world->node_count();
       ++node)
    lives_->restart_after_error(
        NodeId(node), before,
        "is stopped by an operator: requests fail, and its disk has had an error");
}

// ---- reports

// A sweep names what none of its runs has had.
void ProgramCluster::add_what_was_left_out(std::vector<std::string>& to) const {
  const System& system = around_->testbed.system;
  const auto add = [&to](bool is_left_out, std::string what) {
    if (is_left_out) to.push_back(std::move(what));
  };
  add(!has_leader_changed_ && system.nodes.size() > 1,
      !system.has_client && system.leader.empty()
          ? "a change of leader: without `client` it takes the key `leader`"
          : "a change of leader: none was seen; is failover_ms long enough?");
  add(!around_->has_shortened_file,
      "snapshots and compaction: no file was renamed, removed or shortened; lower their "
      "thresholds, or raise max_writes");
  const auto has_mapped_data = [](const auto& entry) {
    return entry.second.starts > 1 && entry.second.disk.has_mirrors();
  };
  add(!around_->has_read_data && std::ranges::none_of(around_->kernel().machines, has_mapped_data),
      "recovery: no node has read its files after a restart");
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
  InstalledFile::require_unchanged(options_.loaded_at_ns);
  BlackBoxCluster::add_coverage(to);
  to.not_looked_at.clear();
  add_what_was_left_out(to.not_looked_at);
  if (has_leader_changed_) to.reached["a new leader"] = 1;
  for (const std::string& call : around_->observed.missing)
    to.reached[std::string(reports::kMissingCall) + call] = 1;
  for (const std::string& limit : around_->observed.limits())
    to.reached[std::string(reports::kKnownLimit) + limit] = 1;
  for (const auto& [words, count] : clients_.failures())
    to.reached[std::string(reports::kClientEnded) + words] = count;
  to.reached.insert(around_->observed.assertions.probes.begin(),
                    around_->observed.assertions.probes.end());
  to.reached.insert(clients_.failovers.probes.begin(), clients_.failovers.probes.end());
  own_checks_->add_coverage(to);
  if (!checker().verdict().sound()) to.build_ids = around_->testbed.build_ids(around_->kernel());
  if (options_.files_to.empty() || run().scenario->file == kTrialOfValues) return;
  for (const auto& [party, machine] : around_->kernel().machines) {
    if (is_client(party)) continue;
    FileSystem disk = machine.disk;
    disk.collect_stores({});
    write_out(disk, find_path(disk, {}, kDataFolder, true).file.inode,
              std::filesystem::path(options_.files_to) / host_name_of(party));
  }
}

Autopsy ProgramCluster::autopsy() const {
  Autopsy found;
  found.crash_stack = lives_->crash_stack();
  if (around_->trail) found.trail = around_->trail->clues();
  const std::optional<Violated>& last = checker().verdict().violated();
  const bool hangs = last && (last->check == EventuallyServes::kAbout.name ||
                              last->check == FinalReads::kEveryNode.name ||
                              last->check == kAnswersInTime.name || own_checks_->has_hung());
  if (hangs) add_waits(*around_, found);
  return found;
}

std::string ProgramCluster::breakpoints(NodeId node) const {
  return breakpoints_in(around_->kernel().machines.at(node.value()));
}

std::string ProgramCluster::asked_words(const Request& request, bool is_try) const {
  if (!is_try) return {};
  const System& system = around_->testbed.system;
  const Party node = request.node.value();
  const std::string whom =
      system.client_takes_node ? host_name_of(node) : to_text(system.nodes[node - 1].server);
  return (whom.empty() ? "asks" : "asks " + whom) + ": " + shown(text_of(request));
}

}  // namespace quorate::sim::program
