#include "sim/program/simulated/testbed.h"

#include <sys/syscall.h>

#include <algorithm>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"
#include "sim/linux/kernel/build_id.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/linux/kernel/loader.h"
#include "sim/linux/scheduler/scheduler.h"
#include "sim/program/clients/data_writer.h"
#include "sim/program/machines/first_start.h"
#include "sim/program/output/command_kinds.h"
#include "sim/program/simulated/channels.h"
#include "sim/program/simulated/differences.h"
#include "sim/support/text/strings.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim::program {

namespace {

// A prime, so that `getpid() % N` differs between the nodes, too.
constexpr int kPidsBetweenNodes = 103;

FileSystem disk_of(const System& system, Party machine) {
  const Container* const container = system.container_of(machine);
  if (container != nullptr) return fresh_disk(*container, system.files_of(machine));
  const bool of_client = is_client(machine);
  const std::string& hosts = of_client ? system.client_hosts : system.hosts;
  std::string name = system.own_name_of(machine);
  if (of_client && name != kSharedHostName) name = "client";  // all clients share one disk image
  FileSystem disk = system.project ? private_disk(name, hosts, system.folders, *system.project)
                                   : fresh_disk(name, hosts, system.folders);
  if (system.project) disk.project_folder = system.project->folder;
  // Otherwise glibc finds only the first machine of a role.
  if (system.has_roles) put_file(disk, "/etc/host.conf", "multi on\n");
  if (!of_client)
    for (const auto& [path, text] : system.nodes[machine - 1].files) put_file(disk, path, text);
  return disk;
}

Command command_on(const System& system, Party machine, const SystemCommand& command,
                   bool is_server = false) {
  return {command.path,
          command.words,
          command.environment,
          command.is_unique,
          system.container_of(machine),
          is_server && system.project_on(machine) != nullptr};
}

class SimulatedFirstStart final : public FirstStart, public GapCollector {
 public:
  SimulatedFirstStart(Testbed& bed, Kernel& kernel)
      : FirstStart(bed.system), bed_(bed), kernel_(kernel) {
    watches_logs = bed.system.has_log_lines();
    kernel.attach({.observer = this});
  }

  std::vector<EarlyLine> take_lines() {
    std::ranges::stable_sort(lines_, {}, &EarlyLine::at);  // a machine runs ahead in its turn
    return std::move(lines_);
  }

  // The bytes count, too, since some stores write all their data anew for each request.
  FirstData write_data() {
    constexpr std::uint64_t kMostWork = 250'000;  // a few seconds
    constexpr std::uint64_t kBytesPerCall = 1024;
    const std::uint64_t last =
        work_in(kernel_) + kMostWork / combinations_of(system().choices).size();
    watches_calls = system().first_data.keys > 0;
    return write_first_data(
        *this, [&] { return work_in(kernel_) + bytes_written_ / kBytesPerCall > last; });
  }

 private:
  static constexpr std::uint64_t kBytesBetweenCleanups = 8 << 20;

  void keep_line(Party machine, CommandId command, std::string_view process,
                 std::string_view line) {
    if (!line.empty() && !is_client(machine))
      lines_.push_back({now(), machine, command, std::string(process), std::string(line)});
  }

  void exited(Party machine, const Exit& exit) override { FirstStart::exited(machine, exit); }
  void child_failed(Party machine, const Exit& exit) override { FirstStart::exited(machine, exit); }
  void printed(Party machine, CommandId command, std::string_view process,
               std::string_view line) override {
    keep_line(machine, command, process, line);
    FirstStart::printed(machine, command, process, line);
  }
  using FirstStart::logged;
  void logged(Party machine, std::string_view file, const std::string& line) override {
    if (!file.empty()) keep_line(machine, CommandId(), file, line);
    logged(NodeId(machine), line);
  }
  bool is_log_file(Party machine, const std::string& path) const override {
    return bed_.system.is_log_file(machine, path);
  }
  void asserted(Party machine, const std::string& process, std::string_view line) override {
    FirstStart::asserted(machine, process, line);
  }
  void sent(Party from, Party to, std::size_t /*size*/) override { transmitted(from, to); }
  void called(const Call& /*call*/, long number, long result) override {
    for (const long one :
         {SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_sendto, SYS_sendmsg})
      if (number == one && result > 0) bytes_written_ += result;
  }

  std::unique_ptr<Channel> connect(Party client, const Endpoint& to) override {
    return socket_channel(kernel_now_, client, to);
  }
  std::unique_ptr<Channel> start_client(Party client, NodeId node) override {
    return pipe_channel(kernel_now_, client, bed_.start_client(kernel_, client, node.value()));
  }
  std::unique_ptr<Channel> start_agree(Party node) override {
    const SystemCommand& agree = *system().nodes[node - 1].agree;
    return pipe_channel(kernel_now_, node,
                        bed_.start_own(kernel_, node, agree, command_id(CommandKind::agree)));
  }

  Time now() const override { return kernel_.now(); }
  void start_node(Party node, const std::vector<SystemCommand>& commands) override {
    bed_.start_node(kernel_, node, commands);
  }
  void start_step(Party node, const SystemCommand& command) override {
    bed_.start_own(kernel_, node, command, command_id(CommandKind::step));
  }
  void kill(Party node) override { kernel_.kill_all(kernel_.machines.at(node)); }
  void run_until(Time end) override {
    while (!must_stop() && kernel_.agenda.next_at() <= end) {
      step(kernel_);
      call_site->at_us = now().us();
    }
    if (!must_stop()) kernel_.agenda.now = end;
    if (bytes_written_ >= next_cleanup_) clean_up_disks();
  }
  // A disk keeps its deleted files, since a power loss may bring them back. A warm-up has no power
  // loss, and a store that replaces one file for each write would leave a thousand versions of it.
  void clean_up_disks() {
    next_cleanup_ = bytes_written_ + kBytesBetweenCleanups;
    for (auto& [party, machine] : kernel_.machines) {
      machine.disk.sync_all(now());
      machine.disk.drop_released_contents();
    }
  }
  void settle() override {
    const Time end = now();
    while (!Snapshot::is_possible(kernel_)) {
      if (kernel_.agenda.next_at() > end + kLongestSetup)
        throw CannotRun(
            "the warm-up can't be saved: two processes keep sharing their memory, as after "
            "vfork()");
      pass_time(kernel_.agenda.next_at());
    }
  }
  reports::Differences differences(Party node, const ObservedOutput& output) const override {
    return differences_of(
        gaps(), {.has_system_file = true,
                 .has_printed = [&](std::string_view text) { return output.contains(text); },
                 .counts_connections_of = [node](Party machine) { return machine == node; }});
  }

  Testbed& bed_;
  Kernel& kernel_;
  const KernelNow kernel_now_ = [this]() -> Kernel& { return kernel_; };
  std::vector<EarlyLine> lines_;
  std::uint64_t bytes_written_ = 0, next_cleanup_ = kBytesBetweenCleanups;
};

void empty_folder(Kernel& kernel, Machine& machine, InodeId folder) {
  for (const auto& [name, id] : Inode::Entries(machine.disk.at(folder).entries)) {
    if (machine.disk.at(id).is_mount_point) continue;
    empty_folder(kernel, machine, id);
    machine.disk.unlink(folder, name, kernel.now());
    kernel.release_if_unused(machine, id);
  }
}

void empty_tmpfs(Kernel& kernel, Machine& machine, const std::string& path) try {
  const InodeId folder = find_path(machine.disk, {}, path, true).file.inode;
  if (folder != 0 && machine.disk.at(folder).is_in_memory) empty_folder(kernel, machine, folder);
} catch (const CallFails&) {  // a program has removed a folder above it
}

// An engine mounts each tmpfs anew for each start of a container.
void empty_memory(Kernel& kernel, Machine& machine, const Container& container) {
  empty_tmpfs(kernel, machine, "/dev/shm");
  for (const auto& [path, mount] : container.mounts)
    if (mount.kind == Mount::Kind::memory) empty_tmpfs(kernel, machine, path);
}

// Returns the ports of a shared 127.0.0.1 by which clients tell one node from the others.
std::set<std::uint16_t> distinguishing_ports(const System& system) {
  std::set<std::uint16_t> ports;
  for (const System::Node& node : system.nodes)
    if (system.shares_localhost && node.server.ip == Ip::localhost &&
        std::ranges::count(system.nodes, node.server, &System::Node::server) == 1)
      ports.insert(node.server.port);
  return ports;
}

}  // namespace

std::uint64_t work_in(const Kernel& kernel) {
  // To compile this many bytes of a script costs about as much as one call. It is fitted to runs of
  // Node.js, whose starts make few calls for their time.
  constexpr std::uint64_t kInstalledBytesPerCall = 800;
  return kernel.calls + kernel.installed_bytes_read / kInstalledBytesPerCall;
}

Testbed::Testbed(const System& of, Launcher& launcher, Mechanics mechanics, bool has_distinct_pids,
                 std::uint64_t warm_up)
    : system(of),
      mechanics_(mechanics),
      has_distinct_pids_(has_distinct_pids),
      choice_(warm_up == 0 ? Choice() : Choice(warm_up)),
      client_disk_(disk_of(of, kFirstClient)),
      launcher_(launcher) {
  claim_processor();
}

std::uint64_t Testbed::prepare() {
  if (!is_prepared_) begin_run();
  return work_;
}

Kernel Testbed::begin_run() {
  shared_files_ = std::make_shared<FileSystem::SharedFiles>();
  if (const Snapshot* const warm = warm_.use()) return warm->restore();
  Kernel kernel = make_warm_kernel();
  warm_.keep(Snapshot::of(kernel));
  is_prepared_ = true;
  return kernel;
}

void Testbed::check_room_for_run() {
  for (std::map<std::uint64_t, Address> loops;;) {
    try {
      Kernel kernel = begin_run();
      kernel.counting_loops.insert(loops.begin(), loops.end());
      SimulatedFirstStart machines(*this, kernel);
      machines.watches_calls = true;  // to count the bytes that are written
      std::string wrong_answer = program::check_room_for_run(machines, warm_up_.data);
      const WarmUp& trial = machines.reported();
      WarmUp& all = checked_warm_up_.emplace(warm_up_);
      all.exits.insert(all.exits.end(), trial.exits.begin(), trial.exits.end());
      all.failure = trial.failure;
      all.wrong_answer = std::move(wrong_answer);
      return;
    } catch (const CountingLoop& loop) {
      loops[loop.slice] = loop.address;
    }
  }
}

Kernel Testbed::make_warm_kernel() {
  for (std::map<std::uint64_t, Address> loops;;) {
    try {
      Kernel kernel;
      kernel.counting_loops = loops;
      kernel.choice = choice_;
      set_up(kernel);
      work_ = work_in(kernel);
      kernel.calls = kernel.installed_bytes_read = kernel.counted_passes = 0;
      kernel.work_of_starts = 0;
      for (auto& [party, machine] : kernel.machines) machine.computed_us = 0;
      return kernel;
    } catch (const CountingLoop& loop) {
      loops[loop.slice] = loop.address;
    }
  }
}

void Testbed::set_up(Kernel& kernel) {
  SimulatedFirstStart first(*this, kernel);
  const auto count = static_cast<Party>(system.nodes.size());
  kernel.mechanics = mechanics_;
  kernel.settings = {system.date_seconds, static_cast<std::uint64_t>(system.memory_mib) << 20,
                     system.max_calls};
  kernel.settings.backdates_files = system.project.has_value();
  kernel.settings.most_busy_ms = system.max_busy_ms;
  kernel.settings.busy_limit = "its limit (max_busy_ms)";
  kernel.network.nodes = count;
  kernel.network.roles = system.roles;
  kernel.network.shares_localhost = system.shares_localhost;
  kernel.network.exclusive_ports = distinguishing_ports(system);
  for (Party node = 1; node <= count; ++node) {
    Machine& machine = kernel.add_machine(node, disk_of(system, node));
    machine.host_name = system.own_name_of(node);
    if (has_distinct_pids_) machine.pid_offset = static_cast<int>(node - 1) * kPidsBetweenNodes;
    machine.keeps_pids = system.container_of(node) == nullptr;
    machine.last_pid = machine.pid_offset + (machine.keeps_pids ? Process::kInit : kFirstPid - 1);
    first_new_files_[node] = machine.disk.end();
    for (const SystemCommand& command : system.nodes[node - 1].setup) {
      launcher_.start(kernel, machine, command_on(system, node, command), {});
      first.finish_setup(node, command);
      kernel.kill_all(machine);
    }
    kernel.network.free_ports(node);
    machine.has_written = machine.has_data = false;
    (blank_disks_[node] = machine.disk).sync_all(kernel.now());
  }
  if (system.starts_early) {
    first.start_roles();
    first.warm_up([&first] { return first.write_data(); });
  }
  for (auto& [party, machine] : kernel.machines) {
    machine.disk.sync_all(kernel.now());
    machine.disk.drop_released_contents();
  }
  warm_up_ = first.reported();
  gaps_ = first.gaps();
  early_lines_ = first.take_lines();
}

void Testbed::start_node(Kernel& kernel, Party node, const std::vector<SystemCommand>& commands) {
  Machine& machine = kernel.machines.at(node);
  const bool is_empty = std::ranges::all_of(
      machine.processes, [](const auto& entry) { return entry.second.status.has_value(); });
  if (is_empty) {
    const int least = machine.pid_offset + pid_before_start(machine.starts++);
    machine.last_pid = machine.keeps_pids ? std::max(machine.last_pid, least) : least;
    machine.skipped_pids = machine.last_pid - least;
  }
  if (is_empty && system.container_of(node) != nullptr)
    empty_memory(kernel, machine, *system.container_of(node));
  int number = 0;
  for (const SystemCommand& command : commands) {
    Command started = command_on(system, node, command, /*is_server=*/true);
    started.is_unique = started.is_unique || !is_empty;
    started.is_restart = machine.starts > 1;
    launcher_.start(kernel, machine, started, command_id(CommandKind::node, number++));
  }
}

Machine& Testbed::fresh_client(Kernel& kernel, Party client) const {
  if (!kernel.machines.contains(client)) kernel.add_machine(client, {});
  Machine& machine = kernel.machines.at(client);
  kernel.kill_all(machine);
  kernel.network.free_ports(client);
  machine.disk = client_disk_;
  machine.host_name = system.own_name_of(client);
  machine.pipes.clear();
  machine.segments.clear();
  machine.has_used_network = machine.has_new_socket = false;
  return machine;
}

Started Testbed::start_own(Kernel& kernel, Party party, const SystemCommand& command,
                           CommandId id) {
  Machine& machine = is_client(party) ? fresh_client(kernel, party) : kernel.machines.at(party);
  if (id.kind == CommandKind::test && system.has_shared_folder) {
    const std::filesystem::path place = kSharedFolder;
    machine.disk.share(shared_files_, make_folder(machine.disk, place.parent_path().string()),
                       place.filename());
  }
  return launcher_.start(kernel, machine, command_on(system, party, command, id.is_of_node()), id);
}

// A process image depends on its pid, so the program for each node always gets the same one.
Started Testbed::start_client(Kernel& kernel, Party client, Party node) {
  const bool has_others =
      kernel.machines.contains(client) && !kernel.machines.at(client).pipes.empty();
  Machine& machine = has_others ? kernel.machines.at(client) : fresh_client(kernel, client);
  const int nth = node == 0 ? 0 : static_cast<int>(node) - 1;
  const int last_reserved = kFirstPid + (node == 0 ? 0 : static_cast<int>(system.nodes.size()) - 1);
  const int last_pid = std::exchange(machine.last_pid, kFirstPid + nth - 1);
  const SystemCommand command = system.client_command(node);
  const Started started = launcher_.start(kernel, machine, command_on(system, client, command),
                                          command_id(CommandKind::client, nth), node);
  machine.last_pid = std::max(last_pid, last_reserved);
  return started;
}

// A client may count on an empty machine, for a lock file or for the port of its replies.
bool Testbed::has_room_for_client(Kernel& kernel, Party client) const {
  constexpr std::size_t kSpareWindows = 4;  // without one, a process is much slower
  constexpr std::uint16_t kFirstEphemeralPort = 32'768;
  Machine& machine = kernel.machines.at(client);
  for (InodeId id = client_disk_.end(); id < machine.disk.end(); ++id)
    if (const Inode& file = machine.disk.at(id);
        file.links > 0 && file.under == nullptr &&
        !contains_any(machine.disk.path_of(id), {"/__pycache__", "/tmp/hsperfdata_"}))
      return false;
  for (auto& [number, file] : machine.files) {
    const auto* const end = file.as<SocketEnd>();
    if (end == nullptr) continue;
    const Socket& socket = kernel.network[end->socket];
    if (socket.state == Socket::State::listening ||
        (socket.local.port != 0 && (!socket.is_stream || socket.local.port < kFirstEphemeralPort)))
      return false;
  }
  return machine.locks.empty() && free_windows(kernel, machine).size() > kSpareWindows;
}

std::vector<std::string> Testbed::build_ids(const Kernel& kernel) const {
  std::set<std::string> paths;
  launcher_.list_code(paths);
  return build_ids_in(kernel, std::move(paths));
}

}  // namespace quorate::sim::program
