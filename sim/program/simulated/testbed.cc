#include "sim/program/simulated/testbed.h"

#include <algorithm>

#include "sim/program/cpu/processor.h"
#include "sim/program/kernel/build_id.h"
#include "sim/program/kernel/fresh_disk.h"
#include "sim/program/output/observed_output.h"
#include "sim/program/simulated/scheduler.h"
#include "sim/program/system/line_pattern.h"
#include "sim/program/system/placeholders.h"
#include "sim/run/cannot_run.h"
#include "sim/workers/call_site.h"

namespace quorate::sim::program {

namespace {

constexpr Duration kLongestSetup = milliseconds(600'000);  // of one command
constexpr Duration kLeastForInit = milliseconds(60'000);   // likewise

struct SetupListener : GapCollector {
  explicit SetupListener(const System& system) : leader(system.leader) {}

  void exited(Party machine, const Exit& exit) override {
    if (!ended || ended->second.command == Exit::kAction) ended.emplace(machine, exit);
  }
  void child_failed(Party machine, const Exit& exit) override {
    if (exit.crash.signal != 0) warm_up.exits.emplace_back(machine, exit);
  }
  void printed(Party machine, int /*command*/, std::string_view process,
               std::string_view line) override {
    if (leader.is_in(std::string(line))) warm_up.leaders.emplace_back(machine);
    output[machine].hear(process, line);
  }
  void asserted(Party machine, const std::string& process, std::string_view line) override {
    warm_up.assertions.read(line, process, host_name_of(machine));
  }

  // There is no trace of a set-up, so its complaint has the machine's last lines.
  CannotRun complaint(Party machine, const std::string& problem) {
    return CannotRun(problem + gaps().caveat() + '\n' + output[machine].text() + '\n');
  }
  CannotRun complaint_of_exit(const char* when) {
    return complaint(ended->first, when + end_of(ended->first, ended->second));
  }

  const LinePattern leader;
  WarmUp warm_up;
  std::optional<std::pair<Party, Exit>> ended;
  std::map<Party, OutputTail> output;
};

// Stops early when a command ends.
void run_until(Kernel& kernel, const SetupListener& listener, Time end) {
  while (!listener.ended && kernel.agenda.next_at() <= end) {
    step(kernel);
    call_site->at_us = kernel.now().us();
  }
}

// Tries it again and again, with growing pauses, until it succeeds.
void run_init(Testbed& bed, Kernel& kernel, SetupListener& listener, Party node,
              const SystemCommand& command) {
  const Time limit =
      kernel.now() + std::max(kLeastForInit, milliseconds(40 * bed.system.failover_ms));
  for (Duration pause = milliseconds(10);; pause = std::min(pause + pause, milliseconds(2000))) {
    bed.start_own(kernel, node, command, Exit::kAction);
    run_until(kernel, listener, limit);
    if (!listener.ended)
      throw listener.complaint(node, "in `init`, " + command.path + " does not end");
    if (listener.ended->second.command != Exit::kAction) break;
    const bool has_succeeded = listener.ended->second.status == 0;
    const Time next = kernel.now() + pause;
    if (!has_succeeded && next + pause > limit)
      throw listener.complaint_of_exit("`init` fails again and again: ");
    listener.ended.reset();
    if (has_succeeded) return;
    run_until(kernel, listener, next);
    if (listener.ended) break;
    kernel.agenda.now = next;
  }
  throw listener.complaint_of_exit("during `init`, ");
}

}  // namespace

Testbed::Testbed(const System& of, Mechanics mechanics)
    : system(of),
      mechanics_(mechanics),
      client_disk_(fresh_disk("client", static_cast<std::uint32_t>(of.nodes.size()), of.folders)) {
  claim_processor();
}

Kernel Testbed::begin_run() {
  if (warm_) return warm_->restore();
  Kernel kernel = make_warm_kernel();
  warm_ = Snapshot::of(kernel);
  return kernel;
}

Kernel Testbed::make_warm_kernel() {
  for (std::map<std::uint64_t, Address> loops;;) {
    try {
      Kernel kernel;
      kernel.counting_loops = loops;
      set_up(kernel);
      kernel.calls = kernel.counted_passes = 0;
      return kernel;
    } catch (const CountingLoop& loop) {
      loops[loop.slice] = loop.address;
    }
  }
}

void Testbed::set_up(Kernel& kernel) {
  SetupListener listener(system);
  const auto count = static_cast<Party>(system.nodes.size());
  kernel.attach(listener);
  kernel.mechanics = mechanics_;
  kernel.settings = {system.date_seconds, static_cast<std::uint64_t>(system.memory_mib) << 20,
                     system.max_calls};
  kernel.network.nodes = count;
  kernel.network.shares_localhost = system.shares_localhost;
  for (Party node = 1; node <= count; ++node) {
    Machine& machine =
        kernel.add_machine(node, fresh_disk(host_name_of(node), count, system.folders));
    for (const auto& [path, text] : system.nodes[node - 1].files)
      put_file(machine.disk, path, text);
    for (const SystemCommand& command : system.nodes[node - 1].setup) {
      launcher_.start(kernel, machine, {command.path, command.words, command.environment}, 0);
      run_until(kernel, listener, kernel.now() + kLongestSetup);
      if (!listener.ended)
        throw listener.complaint(
            node, "the set-up of " + host_name_of(node) + " does not end: " + command.path);
      if (listener.ended->second.status != 0) throw listener.complaint_of_exit("in the set-up, ");
      listener.ended.reset();
      kernel.kill_all(machine);
    }
    (blank_disks_[node] = machine.disk).sync_all(kernel.now());
  }
  if (system.starts_early) {
    for (Party node = 1; node <= system.founders(); ++node)
      start_node(kernel, node, system.nodes[node - 1].run);
    for (Party node = 1; node <= system.founders(); ++node)
      for (const SystemCommand& command : system.nodes[node - 1].init)
        run_init(*this, kernel, listener, node, command);
    Time end = kernel.now() + milliseconds(system.warm_up_ms);
    run_until(kernel, listener, end);
    for (const Time limit = end + kLongestSetup;
         !listener.ended && !Snapshot::is_possible(kernel);) {
      end = kernel.agenda.next_at();
      if (end > limit)
        throw CannotRun(
            "the warm-up can't be saved: two processes keep sharing their memory, as after "
            "vfork()");
      run_until(kernel, listener, end);
    }
    if (listener.ended) throw listener.complaint_of_exit("in the warm-up, ");
    kernel.agenda.now = end;
  }
  for (auto& [party, machine] : kernel.machines) machine.disk.sync_all(kernel.now());
  warm_up_ = listener.warm_up;
  gaps_ = listener.gaps();
}

void Testbed::start_node(Kernel& kernel, Party node, const std::vector<SystemCommand>& commands) {
  // Knot DNS takes its own pid in a stale pid file for another instance. Each pid costs an image,
  // so two take turns.
  constexpr int kPidsApart = 1000;
  Machine& machine = kernel.machines.at(node);
  machine.last_pid = Kernel::kFirstPid - 1 + machine.starts++ % 2 * kPidsApart;
  int number = 0;
  for (const SystemCommand& command : commands)
    launcher_.start(kernel, machine, {command.path, command.words, command.environment}, number++);
}

Machine& Testbed::fresh_client(Kernel& kernel, Party client) const {
  if (!kernel.machines.contains(client)) kernel.add_machine(client, {});
  Machine& machine = kernel.machines.at(client);
  kernel.kill_all(machine);
  machine.disk = client_disk_;
  machine.pipes.clear();
  machine.has_used_network = false;
  return machine;
}

Started Testbed::start_own(Kernel& kernel, Party party, const SystemCommand& command, int number) {
  Machine& machine = is_client(party) ? fresh_client(kernel, party) : kernel.machines.at(party);
  return launcher_.start(kernel, machine,
                         {command.path, command.words, command.environment, command.is_unique},
                         number);
}

Started Testbed::start_client(Kernel& kernel, Party client, Party node) {
  Machine& machine = fresh_client(kernel, client);
  const SystemCommand command = filled_late(system.client, "node", to_text(address_of(node)));
  return launcher_.start(kernel, machine, {command.path, command.words, command.environment}, 0,
                         node);
}

std::vector<std::string> Testbed::build_ids(const Kernel& kernel) const {
  std::set<std::string> paths;
  launcher_.list_code(paths);
  for (const auto& [party, machine] : kernel.machines)
    for (const auto& [pid, process] : machine.processes)
      if (process.space) list_code_in(process.space->regions(), paths);
  std::vector<std::string> ids;
  ids.reserve(paths.size());
  for (const std::string& path : paths)
    ids.push_back(build_id_of(*InstalledFile::at(path)) + ' ' + path);
  return ids;
}

}  // namespace quorate::sim::program
