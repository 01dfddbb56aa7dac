#include "sim/program/real/real_machines.h"

#include <sys/syscall.h>

#include <csignal>

#include "sim/harness/world/cannot_run.h"
#include "sim/program/clients/data_writer.h"
#include "sim/program/machines/first_start.h"
#include "sim/program/output/command_kinds.h"
#include "sim/program/system/drill_keys.h"
#include "sim/program/system/placeholders.h"

namespace quorate::sim::program::real {

namespace {

class RealFirstStart final : public FirstStart {
 public:
  RealFirstStart(const System& system, Rack& rack, NodeId favourite)
      : FirstStart(system),
        rack_(rack),
        head_start_(milliseconds(std::min(system.failover_ms / 2, system.warm_up_ms / 4))) {
    if (!favourite.is_none() && head_start_ > Duration() && system.start_apart_ms == 0)
      rivals_ = role_of(system.roles, favourite).founders & ~bit(favourite);
  }

 private:
  Time now() const override { return rack_.now(); }
  void start_node(Party node, const std::vector<SystemCommand>& commands) override {
    rack_.start_node(node, commands);
    if (!contains(rivals_, NodeId(node))) return;
    rack_.at(node).signal(SIGSTOP);
    rivals_start_at_ = now() + head_start_;
  }
  void start_step(Party node, const SystemCommand& command) override {
    rack_.start(node, command, command_id(CommandKind::step));
  }
  void kill(Party node) override { rack_.kill(node); }
  std::unique_ptr<Channel> connect(Party client, const Endpoint& to) override {
    return channel_of(rack_.connect(client, to), [] {});
  }
  std::unique_ptr<Channel> start_client(Party client, NodeId node) override {
    return channel_of(
        rack_.start(client, system().client_command(node.value()), command_id(CommandKind::client)),
        [this, client] { kill(client); });
  }
  std::unique_ptr<Channel> start_agree(Party node) override {
    return channel_of(
        rack_.start(node, *system().nodes[node - 1].agree, command_id(CommandKind::agree)), [] {});
  }
  void run_until(Time end) override {
    while (!must_stop() && now() < end) {
      rack_.wait(end);
      rack_.report(*this);
      if (now() < rivals_start_at_) continue;
      for (const NodeId node : EachOf{std::exchange(rivals_, 0)})
        rack_.at(node.value()).signal(SIGCONT);
    }
  }

  Rack& rack_;
  const Duration head_start_;
  NodeSet rivals_ = 0;  // the nodes that are stopped during the favourite's head start
  Time rivals_start_at_ = Time::never();
};

std::set<long> calls_to_trap(const RealPlan& plan) {
  std::set<long> calls = calls_with_objects();
  for (const RecordedRun::HeldCall& hold : plan.holds) calls.insert(hold.what.number);
  if (std::ranges::contains(plan.scenario.faults, FaultKind::slow_disk, &FaultEntry::fault))
    calls.insert(SYS_io_submit);
  return calls;
}

}  // namespace

RealMachines::RealMachines(const System& system, const RealPlan& plan, World& world,
                           MachineEvents& events, CallListener listener)
    : system_(system),
      plan_(plan),
      world_(world),
      events_(events),
      rack_(system, *this, calls_to_trap(plan), plan.has_power_loss(), plan.has_links),
      clients_(system, plan),
      calls_(plan, longest_wait_for(system), world, rack_, events, std::move(listener)) {
  RealFirstStart first(system, rack_, plan.favourite);
  for (Party node = 1; node <= system.nodes.size(); ++node) {
    for (const SystemCommand& command : system.nodes[node - 1].setup) {
      rack_.start(node, command, command_id(CommandKind::step));
      first.finish_setup(node, command);
      rack_.kill(node);
    }
    if (std::ranges::contains(plan.scenario.faults, FaultKind::wipe_disk, &FaultEntry::fault) ||
        drill_of(plan.scenario) == DrillKind::data_loss)
      rack_.at(node).disk.save();
    states_[node] = {};
  }
  if (system.starts_early) {
    first.start_roles();
    first.warm_up([&first] { return write_first_data(first, [] { return false; }); });
  }
  if (!first.reported().failure.empty() && !plan.recorded->has_failed_warm_up)
    throw CannotRun(first.reported().failure);
  for (Party node = 1; node <= system.nodes.size(); ++node) rack_.at(node).disk.sync();
  const Partners partners = warm_up_.partners;
  warm_up_ = first.reported();
  warm_up_.partners = partners;
  recorder_.warmed_up(warm_up_, system);
  rack_.reset_clock();
  moved_at_ = real_now();
  is_warm_ = true;
}

// ---- time

// The world follows the rack's clock, and always has an alarm at its reading.
void RealMachines::arm() { world_.set_alarm(rack_.now(), World::kBackendAlarm); }

void RealMachines::run_due() {
  if (now() < rack_.now() || world_.is_alarm_next(World::kBackendAlarm)) return;
  follow_pauses();
  if (world_.turned().empty() && !deliver_news() && world_.next_at() > now()) pass_time();
  arm();
}

void RealMachines::follow_pauses() {
  for (auto& [machine, state] : states_)
    if (const bool is_paused = now() < paused_until(machine);
        std::exchange(state.is_stopped, is_paused) != is_paused)
      rack_.at(machine).signal(is_paused ? SIGSTOP : SIGCONT);
}

bool RealMachines::deliver_news() {
  woken_.merge(rack_.report(events_));
  std::erase_if(answered_, [this](Party client) {
    woken_.insert(client);
    return now() >= clients_.answer_due(client);
  });
  const auto machine = std::ranges::find_if(
      woken_, [this](Party one) { return !answered_.contains(one) && !state_of(one).is_stopped; });
  if (machine == woken_.end()) return false;
  events_.after_turn(woken_.extract(machine).value());
  return true;
}

void RealMachines::pass_time() {
  const Duration stood = real_now() - moved_at_;
  Time limit = calls_.limit(clients_.need(now(), stood), stood);
  limit = std::min(limit, world_.next_at());
  for (const Party client : answered_) limit = std::min(limit, clients_.answer_due(client));
  rack_.wait(limit, calls_.release());
  if (limit > now() || rack_.awaits_start()) moved_at_ = real_now();
}

// ---- processes

void RealMachines::start_node(NodeId node, const std::vector<SystemCommand>& commands) {
  recorder_.changed({RecordedRun::Change::Kind::start, now(), node.value()});
  rack_.start_node(node.value(), commands);
}

std::unique_ptr<Channel> RealMachines::start_client(Party client, NodeId node) {
  return start(client, system_.client_command(node.value()), command_id(CommandKind::client));
}

std::unique_ptr<Channel> RealMachines::start(Party machine, const SystemCommand& command,
                                             CommandId id) {
  if (is_client(machine)) states_[machine].has_sent = states_[machine].is_stopped = false;
  const std::shared_ptr<Stream> stream = rack_.start(machine, command, id);
  return stream ? channel_of(stream, [this, machine] { kill(machine); }) : nullptr;
}

void RealMachines::kill(Party machine) {
  const auto has_exited = [](const Machine::Command& command) {
    return command.is_reported && command.exit.command.is_of_node();
  };
  if (!is_client(machine) && std::ranges::any_of(rack_.at(machine).commands, has_exited))
    recorder_.exited(now(), machine, {command_id(CommandKind::node), 0, {}, {}});
  recorder_.killed(now(), machine);
  rack_.kill(machine);
  calls_.forget(machine);
}

// By name, since a program may write its state into its command line.
ProcessCounts RealMachines::processes_of(NodeId node) const {
  ProcessCounts all;
  for (const pid_t pid : rack_.processes_of(node.value()))
    ++all[text_of_file(proc_of(pid) / "comm")];
  return all;
}

void RealMachines::restart_command(NodeId node, const SystemCommand& command, CommandId id) {
  const Machine& machine = rack_.at(node.value());
  for (const pid_t pid : machine.processes(/*only_own=*/true))
    if (const auto* const own = machine.command_of(pid); own != nullptr && own->exit.command == id)
      ::kill(pid, SIGKILL);
  rack_.start(node.value(), command, id);
}

void RealMachines::note_try(Party client, const Request& request) {
  answered_.erase(client);
  clients_.began(now(), client, request);
  recorder_.began(now(), client, request);
  // Without links no message is seen, so each try counts as one that has reached a node.
  if (!plan_.has_links) recorder_.sent(now(), client, request.node.value());
}

// Gives the client a turn when its try is ended, as a simulated client has one then.
void RealMachines::note_end(Party client, TryEnd end) {
  clients_.ended(client, end);
  recorder_.ended(now(), client, end);
  if (end == TryEnd::abandoned) wake(client);
}

void RealMachines::channel_changed(Party machine, bool is_input) {
  if (!is_warm_ && is_client(machine)) return;
  if (!is_input || !is_client(machine)) return wake(machine);
  clients_.on_answer(machine);
  answered_.insert(machine);
}

// ---- network

std::unique_ptr<Channel> RealMachines::connect(Party client, const Endpoint& to) {
  return channel_of(rack_.connect(client, to), [] {});
}

std::optional<Deadline> RealMachines::admit(Party from, Party to, bool has_data, bool is_udp) {
  states_[from].has_sent = true;
  if (!is_warm_ && has_data) warm_up_.partners.add(from, to);
  if (const Time until = blocked_until(from, to); is_warm_ && now() < until) {
    // The pauses of TCP double, from 0.2 s, or from 1 s for a new connection.
    constexpr Duration kFirstPause = milliseconds(1000);
    if (!is_udp && until != Time::never())
      resume_at_ = std::max(resume_at_, until + (until - now()) + kFirstPause);
    return {};
  }
  if (!is_warm_ || !has_data) return Deadline(rack_.now(), {});
  events_.transmitted(from, to);
  recorder_.sent(now(), from, to);
  if (is_client(from) || is_client(to)) rack_.has_started(from);
  Link& link = world_.link(from, to);
  const auto draw = [&](const auto& range) {
    return world_.choice().in(range, Purpose::delay, link.whom, link.messages++);
  };
  if (is_udp && now() < link.lossy_until && draw(Range{0, 2}) == 0) return {};
  if (link.hold_us > 0 && events_.is_ending()) link.hold_us = 0;
  if (link.hold_us > 0) events_.held_message(now() + microseconds(link.hold_us));
  const std::int64_t us = draw(world_.settings().network.delay) + std::exchange(link.hold_us, 0) +
                          (now() < link.slow_until ? link.slow_us : 0);
  return Deadline(clients_.sent(now(), from, to), microseconds(us));
}

Time RealMachines::blocked_until(Party from, Party to) const {
  const State sender = state_of(from), receiver = state_of(to);
  const Link& link =
      world_.link(sender.side == 0 ? from : sender.side, receiver.side == 0 ? to : receiver.side);
  return std::max({link.blocked_until, sender.cut_off_until, receiver.cut_off_until});
}

// ---- faults

RealMachines::State RealMachines::state_of(Party machine) const {
  const auto found = states_.find(machine);
  return found == states_.end() ? State() : found->second;
}

Time RealMachines::paused_until(Party machine) const {
  return is_client(machine) ? state_of(machine).paused_until : world_.paused_until(NodeId(machine));
}

}  // namespace quorate::sim::program::real
