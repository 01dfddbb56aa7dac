#include "sim/linux/scheduler/launcher.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstring>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/calls/python_folder.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/linux/kernel/limits.h"
#include "sim/linux/kernel/trapped_instructions.h"
#include "sim/linux/scheduler/runaways.h"
#include "sim/linux/scheduler/scheduler.h"
#include "sim/support/workers/call_site.h"
#include "sim/support/workers/late_set_up.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim::program {

namespace {

constexpr unsigned kImagesPerClient = 2;
constexpr int kMostPreparingCalls = 100'000;
constexpr std::uint64_t kTcgets2 = 0x802c'542a;  // for isatty(), since glibc 2.42

// clang-format off
constexpr long kOwnAffairs[] = {
    SYS_munmap, SYS_mprotect, SYS_brk, SYS_madvise, SYS_mremap, SYS_arch_prctl, SYS_rseq,
    SYS_prlimit64, SYS_set_tid_address, SYS_set_robust_list, SYS_gettid, SYS_getuid,
    SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getcwd, SYS_rt_sigaction, SYS_rt_sigprocmask,
    SYS_sigaltstack, SYS_sched_getaffinity, SYS_uname, SYS_getppid, SYS_getpgrp, SYS_getresuid,
    SYS_getresgid, SYS_getgroups, SYS_getrlimit, SYS_getcpu, SYS_capget, SYS_umask,
    SYS_clock_getres};
// clang-format on

// Returns nothing if the file, or a folder on the way to it, is missing.
FileRef file_at(const Machine& machine, std::string_view path) try {
  return find_path(machine.disk, {}, path, true).file;
} catch (const CallFails&) {
  return {};
}

Special special_of(const Call& call, FileRef file) {
  return file.inode == 0 ? Special::none : call.disk.at(file.inode).special;
}

// Such a file of /proc gets its text when it is opened, perhaps with the time or a random id.
bool is_generated(const Call& call, const std::string& path) {
  try {
    return special_of(call, find_path(call.disk, call.viewpoint(), path, true).file) ==
           Special::generated;
  } catch (const CallFails&) {
    return false;
  }
}

// Returns whether each start must look up this path for itself. The shared folder changes between
// starts, and an image would hide a missing file from KernelObserver::file_not_found().
bool needs_own_lookup(const Call& call, const std::string& path) try {
  if (path.contains(kSharedFolder)) return true;
  if (!call.process.command.traits.notes_missing_files) return false;
  const Found found = find_path(call.disk, call.viewpoint(), path, true);
  const std::string folder = path_of(call.disk, found.directory);
  return !found.file &&
         (folder == kDataFolder || folder == "/tmp" || folder == call.disk.project_folder);
} catch (const CallFails&) {
  return false;
}

bool may_change_its_programs(const Machine& machine, const Command& command) {
  return (command.container != nullptr || !machine.disk.project_folder.empty()) &&
         !is_client(machine.party);
}

FileRef working_folder_of(const Machine& machine, const Command& command) {
  const std::string& own =
      command.container != nullptr ? command.container->folder : machine.disk.project_folder;
  const FileRef folder = file_at(machine, own.empty() ? kDataFolder : own);
  return folder ? folder : FileRef{FileSystem::kRoot};  // a program may have removed it
}

// Whether a node finds the same at that path, whenever it looks. `lookups` is null if the node
// can't change its programs.
bool is_constant_on_node(const Call& call, int directory, std::string name, Lookups* lookups) {
  if (name.empty()) return true;
  if (directory != AT_FDCWD || !name.starts_with('/')) return false;
  if (lookups != nullptr && name != "/proc/self/exe" &&
      (name.starts_with("/proc/") || !lookups->add(call.disk, name)))
    return false;
  // /etc is the machine's own, but mostly lacks the files that the linker looks for.
  if (name == "/etc/ld.so.preload" || (lookups != nullptr && name.starts_with("/etc/ld")))
    return true;
  // Only the part of the path that exists counts: ld.so looks into many missing folders.
  for (; !name.empty(); name.erase(name.rfind('/'))) {
    try {
      const Found found = find_path(call.disk, call.viewpoint(), name, true);
      return found.file.installed != nullptr || found.directory.installed != nullptr;
    } catch (const CallFails&) {
    }
  }
  return false;
}

// How far one execution of a start-up may go, and what observes it.
struct Preparation {
  const Machine& original;  // the start-up runs on a copy
  bool with_sockets = true, with_getpid = true;
  PythonStart* python = nullptr;  // null: the first reading ends the image
  Lookups* lookups = nullptr;
  ImportView* imports = nullptr;
};

bool is_constant_path(const Call& call, int directory, const std::string& path,
                      const Preparation& how) {
  if (is_client(call.machine.party)) return !needs_own_lookup(call, path);
  if (how.imports == nullptr || path == "/proc/self/exe")
    return is_constant_on_node(call, directory, path, how.lookups);
  return path.empty() ||
         (directory == AT_FDCWD && how.imports->allows(call, how.original.disk, path));
}

bool is_constant_open(const Call& call, int directory, const std::string& path, std::uint64_t flags,
                      const Preparation& how) {
  if ((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0) return false;
  // Python 3.14 looks for the bounds of its stack.
  if (how.python != nullptr && path == "/proc/self/maps") return true;
  return is_constant_path(call, directory, path, how) && directory == AT_FDCWD &&
         !is_generated(call, path) && !path.starts_with("/dev/std") && !path.contains("/fd/");
}

// Whether the call finds the same, and changes only its own process, whenever the command starts.
bool is_preparation(Call& call, const Preparation& how) {
  const bool of_client = is_client(call.machine.party), of_python = how.python != nullptr;
  const auto argument = [&](std::size_t nth) { return argument_of(call.thread.registers, nth); };
  const auto path = [&](std::size_t nth) { return call.text(Path{argument(nth)}); };
  const auto number = static_cast<long>(call.thread.registers.rax);
  const auto first = static_cast<int>(argument(0));
  try {
    switch (number) {
      case SYS_mmap:
        return (argument(3) & MAP_SHARED) == 0 ||
               (argument(2) == PROT_READ && (argument(3) & MAP_ANONYMOUS) == 0);
      case SYS_getpid: return how.with_getpid;
      case SYS_futex: return (argument(1) & FUTEX_CMD_MASK) == FUTEX_WAKE;
      case SYS_open:  // by mimalloc, since Python 3.13
        return of_python && is_constant_open(call, AT_FDCWD, path(0), argument(1), how);
      case SYS_openat: return is_constant_open(call, first, path(1), argument(2), how);
      case SYS_statx:
      case SYS_readlinkat:
      case SYS_newfstatat: return is_constant_path(call, first, path(1), how);
      case SYS_access:
      case SYS_stat:
      case SYS_lstat:
      case SYS_readlink: return is_constant_path(call, AT_FDCWD, path(0), how);
      case SYS_read:
      case SYS_pread64:
        return first > STDERR_FILENO &&
               special_of(call, call.file_as<DiskFile>(first, EINVAL).file) != Special::random;
      case SYS_getdents64:
      case SYS_close: return first > STDERR_FILENO;
      case SYS_fstat:
      case SYS_lseek: return true;
      // Python's modules `selectors` and `urllib3` probe for these calls.
      case SYS_epoll_create1: return of_client || of_python;
      case SYS_socket: return (of_client || of_python) && first == AF_INET6 && how.with_sockets;
      case SYS_bind:
        return of_client || (of_python && call.get<sockaddr_in6>(argument(1)).sin6_port == 0);
      case SYS_fcntl: return argument(1) == F_GETFD || argument(1) == F_GETFL;
      case SYS_ioctl:
        return argument(1) == TCGETS || argument(1) == kTcgets2 ||
               (argument(1) == FIOCLEX && first > STDERR_FILENO);
      default: return std::ranges::contains(kOwnAffairs, number);
    }
  } catch (const CallFails&) {
    return false;
  }
}

bool is_in_linker(const Process& process, const Thread& thread) {
  const auto code = process.space->region_at(thread.registers.rip);
  return code != process.space->regions().end() && code->second.path.contains("/ld-");
}

// The dynamic linker measures itself with `rdtsc`, and takes the canary of the stack from
// AT_RANDOM. Any other look at those bytes ends the preparation, so they are kept unreadable.
// Returns whether the program has asked for its host name.
bool run_preparation(Kernel& kernel, Machine& machine, Process& process, Thread& thread,
                     const Preparation& how) {
  bool knows_host_name = false;
  Space& space = *process.space;
  const Address random = space.window().random();
  const auto show_random = [&](bool shows) {
    if (space.allows(random, kPage, PROT_READ) != shows)
      space.protect(random, kPage, shows ? PROT_READ | PROT_WRITE : PROT_NONE);
  };
  show_random(false);
  for (int calls = 0; calls < kMostPreparingCalls; ++calls) {
    ClockReadings none;
    const Stop stop = run_within_limit(kernel, machine, process, thread.registers, none);
    if (stop.kind == Stop::Kind::fault) {
      const bool is_linker = is_in_linker(process, thread);
      if (is_linker && page_down(stop.address) == random) {
        show_random(true);
        continue;
      }
      // A client or Python may use `cpuid`, but not `rdtsc`, nor `rdrand`, which draws.
      const Registers before = thread.registers;
      const std::uint64_t draws = machine.draws;
      const bool may_identify = is_client(machine.party) || how.python != nullptr;
      if ((is_linker || (may_identify && !replaced_opcode(space, before.rip).empty())) &&
          emulate_instruction(kernel, machine, thread, stop) && machine.draws == draws)
        continue;
      thread.registers = before;
      break;  // the run repeats the instruction
    }
    if (stop.kind != Stop::Kind::call) throw_spins(machine, process, thread);
    show_random(false);
    Call call(kernel, machine, process, thread);
    if ((how.python == nullptr || !how.python->allows(call)) && !is_preparation(call, how)) {
      thread.state = Thread::State::calls;
      break;
    }
    const long result = perform(call);
    if (how.python != nullptr) how.python->performed(call);
    if (how.imports != nullptr) how.imports->performed(call, result);
    if (thread.registers.rax == SYS_uname && result == 0)  // any client is the first one here
      knows_host_name = space.write(thread.registers.rdi + offsetof(utsname, nodename),
                                    how.original.host_name + '\0');
    thread.registers.rax = result;
  }
  show_random(true);
  return knows_host_name;
}

// A client has a window for each `nth` of `count`, which then keeps the memory of that image.
Window window_for(const Kernel& kernel, const Machine& machine, unsigned nth, unsigned count) {
  std::vector<unsigned> windows = free_windows(kernel, machine);
  if (!is_client(machine.party)) return {windows.front()};
  const unsigned own = machine.first_window + (machine.party - kFirstClient) * count + nth;
  return {std::ranges::max(windows, {}, [&](unsigned one) {
    return std::tuple(one == own, one % count == own % count, one);
  })};
}

Started open_standard_files(Kernel& kernel, Machine& machine, Process& process,
                            const Command& command, CommandId id) {
  const auto add = [&](OpenFile::What what, int flags) {
    kernel.install(machine, process, kernel.open(machine, std::move(what), flags), false);
  };
  const auto add_pipe = [&](int flags) {
    const std::uint64_t pipe = ++machine.numbers_given;
    machine.pipes[pipe].readers = machine.pipes[pipe].writers = 1;
    add(PipeEnd{pipe}, flags);
    return pipe;
  };
  Started started{process.pid};
  if (id.traits.has_input_channel || command.keeps_input_open)
    started.input = add_pipe(O_RDONLY);
  else
    add(DiskFile{file_at(machine, "/dev/null")}, O_RDONLY);
  if (id.traits.has_output_channel)
    started.output = add_pipe(O_WRONLY);
  else
    add(Log(), O_WRONLY);
  add(Log(), O_WRONLY);
  return started;
}

std::string why_not_executed(const Machine& machine, const std::string& path, int error) {
  if (error == ENOEXEC) return "it is neither a program for Linux on x86-64 nor a script with #!";
  if (error != ENOENT) return std::strerror(error);
  if (path.starts_with('/') && machine.disk.mounts().empty() && !file_at(machine, path) &&
      host::is_executable(path))
    return "a link on the way to it lies in a folder that nodes do not see; use its real path";
  return "it, or its interpreter, is not there";
}

Started start_without_image(Kernel& kernel, Machine& machine, const Command& command,
                            CommandId id) {
  const int pid = ++machine.last_pid;
  Process& process = machine.processes[pid];
  Thread& thread = machine.threads[pid];
  process.pid = process.group = thread.pid = thread.id = pid;
  process.session = Process::kInit;
  process.command = id;
  process.directory = working_folder_of(machine, command);
  if (command.container != nullptr) {
    const auto& [user, group] = command.container->user.ids;
    process.credentials = {
        {user, user, user}, {group, group, group}, command.container->user.further_groups};
  }
  try {
    load(kernel, machine, process, thread, command);
  } catch (const CallFails& failure) {
    const std::string why = command.path + " can't be executed: " +
                            why_not_executed(machine, command.path, failure.error);
    if (machine.starts > 1) throw CannotRun(why);  // a fault may have harmed the file
    throw FaultySystem(why);
  }
  return open_standard_files(kernel, machine, process, command, id);
}

}  // namespace

Launcher::Prepared Launcher::attempt(const Recipe& recipe, PythonStart& python, ImportView& imports,
                                     std::optional<ProcessContents>* contents) {
  const auto& [kernel, machine, command, id, window, seed, pid, with_sockets, with_getpid] = recipe;
  Kernel scratch;
  scratch.attach({});
  scratch.mechanics = kernel.mechanics;
  scratch.network.roles = kernel.network.roles;
  scratch.settings = kernel.settings;
  scratch.choice = Choice(seed);
  Machine& copy = scratch.add_machine(std::min(machine.party, kFirstClient), machine.disk);
  copy.first_window = window.number;
  copy.end_of_windows = window.number + 1;
  copy.last_pid = pid - 1;
  start_without_image(scratch, copy, command, id);
  Process& process = copy.processes.at(pid);
  Thread& thread = copy.threads.at(pid);
  Lookups lookups;
  Preparation how{machine, with_sockets, with_getpid};
  if (is_python(process) && (is_client(machine.party) || command.is_restart)) how.python = &python;
  if (is_python(process) && command.is_restart) {
    imports.begin(process, machine.disk);
    how.imports = &imports;
  } else if (may_change_its_programs(machine, command)) {
    how.lookups = &lookups;
  }
  const bool knows_host_name = run_preparation(scratch, copy, process, thread, how);
  // The warm-up's snapshot makes an image of each node in turn.
  Image image = python.is_later() ? Image() : process.space->image(is_client(machine.party));
  process.has_imports_in_image = python.has_imported();
  python.finish(Call(scratch, copy, process, thread));
  if (contents != nullptr) *contents = ProcessContents::of(*process.space, thread.registers);
  process.space.reset();
  return {std::move(process), std::move(thread), std::move(copy.files), std::move(image), {},
          knows_host_name,    std::move(lookups)};
}

std::optional<PidPlaces> Launcher::find_pid(Recipe recipe, std::size_t readings, ImportView imports,
                                            const ProcessContents& contents) {
  recipe.pid = kTrialPids[1];
  PythonStart python(readings, false);
  std::optional<ProcessContents> other;
  attempt(recipe, python, imports, &other);
  return other ? PidPlaces::between(contents, *other) : std::nullopt;
}

// Each attempt that has gone too far is followed by a shorter one.
Launcher::Prepared Launcher::prepare(Recipe recipe) {
  const auto is_socket = [](auto& entry) {
    return entry.second.template as<SocketEnd>() != nullptr;
  };
  bool knows_host_name = false;  // in any attempt, as each decides on the next
  ImportView imports;            // of all attempts, for the same reason
  for (std::size_t readings = SIZE_MAX, step = 1;;) {
    PythonStart python(readings, false), later(readings, true);
    std::optional<ProcessContents> contents;
    Prepared prepared =
        attempt(recipe, python, imports, recipe.is_for_any_pid() ? &contents : nullptr);
    const auto finish = [&, most_readings = readings] {
      if (contents) prepared.pid_places = find_pid(recipe, most_readings, imports, *contents);
      if (!contents || prepared.pid_places || !recipe.with_getpid) return std::move(prepared);
      // The program has computed with its pid, for example to print it.
      recipe.with_getpid = false;
      Prepared shorter = prepare(recipe);
      shorter.ends_at_getpid = true;
      shorter.knows_host_name = shorter.knows_host_name || knows_host_name;
      return shorter;
    };
    prepared.imports = imports;
    knows_host_name = knows_host_name || prepared.knows_host_name;
    prepared.knows_host_name = knows_host_name;
    if (std::ranges::any_of(prepared.files, is_socket)) {
      recipe.with_sockets = false;  // one that stays open belongs into the network of the run
      continue;
    }
    if (python.readings() == 0) return finish();
    readings = std::min(readings == SIZE_MAX ? python.readings_of_imports() : readings,
                        python.find_generators(prepared.renewables));
    if (readings < python.readings()) continue;
    if (!python.holds_reading()) {
      attempt(recipe, later, imports);
      prepared.imports = imports;
      if (python.find_draws(later, prepared.renewables) &&
          python.find_times(later, prepared.renewables))
        return finish();
    }
    readings -= std::min(readings, std::exchange(step, 2 * step));
  }
}

std::optional<Launcher::Origin> Launcher::origin_of(const Machine& machine, const Command& command,
                                                    CommandId id) try {
  if (command.is_unique || !id.traits.starts_from_image || !command.path.starts_with('/') ||
      file_at(machine, command.path).installed == nullptr)
    return {};
  if (!may_change_its_programs(machine, command)) return Origin();
  const FileRef folder = working_folder_of(machine, command);
  std::vector<const InstalledFile*> files;
  for (const FileRef file : files_to_load(machine, folder, command)) {
    if (file.installed == nullptr) return {};
    files.push_back(file.installed);
  }
  return Origin(command.container, path_of(machine.disk, folder), std::move(files));
} catch (const CallFails&) {
  return {};  // the start will say why
}

const Launcher::Prepared& Launcher::image_for(const Recipe& recipe, const Origin& origin) {
  const auto key = [&](bool knows_host_name) {
    return Key{recipe.command.words,
               recipe.command.environment,
               recipe.id,
               recipe.pid,
               recipe.window.number,
               recipe.seed,
               knows_host_name ? recipe.machine.party : 0,
               origin};
  };
  for (const bool knows_host_name : {false, true})
    if (const auto found = prepared_.find(key(knows_host_name)); found != prepared_.end())
      for (const Prepared& one : found->second)
        if (one.lookups.are_same_on(recipe.machine.disk) &&
            one.imports.is_same_on(recipe.machine.disk))
          return one;
  const std::int64_t before_us = cpu_us();
  Prepared made = prepare(recipe);
  if (!call_site->is_in_set_up) late_set_up_us() += cpu_us() - before_us;
  std::list<Prepared>& kept = prepared_[key(made.knows_host_name)];
  kept.push_back(std::move(made));
  return kept.back();
}

const Launcher::Prepared* Launcher::choose_image(Kernel& kernel, Machine& machine,
                                                 const Command& command, CommandId id, Party aim) {
  const std::optional<Origin> origin = origin_of(machine, command, id);
  if (!origin) return nullptr;
  const bool draws = is_client(machine.party) && aim == 0;
  const auto drawn = static_cast<unsigned>(draws ? kernel.draw(machine) % kImagesPerClient : 0);
  const Window window = aim == 0 ? window_for(kernel, machine, drawn, kImagesPerClient)
                                 : window_for(kernel, machine, aim - 1, kernel.network.nodes);
  std::uint64_t seed = window.number == 0 ? drawn : window.number;
  // Successive lives of a node differ in pid_before_start(), and so in the seed of hash().
  if (command.is_restart)
    seed += std::uint64_t{Window::kCount} * (machine.last_pid - machine.skipped_pids);
  const int pid = machine.starts > 1 ? kTrialPids[0] : machine.last_pid + 1;
  Recipe recipe{kernel, machine, command, id, window, seed, pid};
  const Prepared& prepared = image_for(recipe, *origin);
  // A first restart and a reboot have pids that recur, and so are worth a longer image.
  if (prepared.ends_at_getpid && machine.skipped_pids == 0) {
    recipe.pid = machine.last_pid + 1;
    return &image_for(recipe, *origin);
  }
  return recipe.is_for_any_pid() && !prepared.pid_places ? nullptr : &prepared;
}

Started Launcher::start(Kernel& kernel, Machine& machine, const Command& command, CommandId id,
                        Party aim) {
  Started started;
  if (const Prepared* const image = choose_image(kernel, machine, command, id, aim); !image) {
    started = start_without_image(kernel, machine, command, id);
  } else {
    const Prepared& prepared = *image;
    const int pid = ++machine.last_pid;
    Thread& thread = machine.threads[pid] = prepared.thread;
    Process& process = machine.processes[pid] = prepared.process;
    process.pid = process.group = thread.pid = thread.id = pid;
    process.space = std::make_shared<Space>(prepared.image, kernel.mechanics);
    process.memory = ++machine.numbers_given;
    process.directory = working_folder_of(machine, command);
    if (prepared.pid_places) prepared.pid_places->fill(pid, *process.space, thread.registers);
    draw_random_bytes(kernel, machine, *process.space);
    prepared.renewables.renew(kernel, machine, *process.space);
    const std::vector<Descriptor> were = std::exchange(process.descriptors, {});
    started = open_standard_files(kernel, machine, process, command, id);
    for (int one = STDERR_FILENO + 1; one < std::ssize(were); ++one)
      if (const auto file = prepared.files.find(were[one].file); file != prepared.files.end())
        kernel.install(machine, process,
                       kernel.open(machine, file->second.what, file->second.flags),
                       were[one].closes_at_exec, one);
  }
  Process& process = machine.processes.at(started.pid);
  process.command = id;
  process.is_main = true;
  charge_start(kernel, process);
  kernel.agenda.stir(machine.party);
  return started;
}

bool restarts_python_slowly(const Machine& machine) {
  bool runs_python = false;
  for (const auto& [pid, process] : machine.processes) {
    if (process.has_imports_in_image) return false;
    runs_python = runs_python || (process.command.is_of_node() && is_python(process));
  }
  return runs_python && machine.starts > 1;
}

void Launcher::list_code(std::set<std::string>& to) const {
  for (const auto& [key, all] : prepared_)
    for (const Prepared& one : all) list_code_in(one.image.regions, to);
}

}  // namespace quorate::sim::program
