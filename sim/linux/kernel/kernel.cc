#include "sim/linux/kernel/kernel.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <algorithm>
#include <climits>
#include <csignal>

#include "core/base/check.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/invariants.h"
#include "sim/linux/kernel/limits.h"
#include "sim/linux/kernel/mappings.h"
#include "sim/linux/kernel/signals.h"
#include "sim/linux/kernel/watches.h"
#include "sim/support/text/labels.h"

namespace quorate::sim::program {

namespace {

constexpr unsigned kReadable = POLLIN | POLLRDNORM, kWritable = POLLOUT | POLLWRNORM;

unsigned poll_pipe(const Pipe& pipe, const PipeEnd& end, int access) {
  const bool hangs_up = pipe.writers == 0 && end.lonely_after != pipe.writers_ever;
  const unsigned for_reader = (pipe.bytes.empty() ? 0 : kReadable) | (hangs_up ? POLLHUP : 0);
  const unsigned for_writer = (pipe.is_full() ? 0 : kWritable) | (pipe.readers == 0 ? POLLERR : 0);
  return (access != O_WRONLY ? for_reader : 0) | (access != O_RDONLY ? for_writer : 0);
}

bool has_ended(const Machine& machine, const ProcessHandle& handle) {
  const auto found = machine.processes.find(handle.pid);
  return found == machine.processes.end() ? handle.pid != Process::kInit
                                          : found->second.status.has_value();
}

void tell_main_process(Machine& machine, const Process& ended) {
  if (ended.is_dismissed) return;
  for (auto& [pid, process] : machine.processes)
    if (process.is_main && process.command == ended.command)
      process.hidden = {*ended.status, ended.name};
}

// Returns the pid of the process that adopts the children of `ended`.
int reaper_above(const Machine& machine, const Process& ended) {
  const auto parent = machine.processes.find(ended.parent);
  if (parent == machine.processes.end()) return Process::kInit;
  const Process& above = parent->second;
  return above.is_subreaper && !above.status ? above.pid : reaper_above(machine, above);
}

void note_orphan(Machine& machine, const Process& orphan) {
  if (orphan.status.value_or(0) != 0) tell_main_process(machine, orphan);
}

// Not of a server's own workers, nor of one that a signal has stopped, which Java makes an exit.
void note_wrapped_server(Machine& machine, const Process& ended) {
  const auto parent = machine.processes.find(ended.parent);
  const int passed_on = WEXITSTATUS(*ended.status) - 128;
  if (ended.has_listened && parent != machine.processes.end() && !parent->second.has_listened &&
      WIFEXITED(*ended.status) && (passed_on <= 0 || passed_on > SIGTERM))
    tell_main_process(machine, ended);
}

Exit exit_of(const Process& ended) {
  Exit exit{ended.command, *ended.status, ended.name, ended.crash, !ended.is_main};
  if (ended.is_main) exit.hidden = ended.hidden;
  exit.own_words = ended.own_words;
  return exit;
}

// If a shell or make fails because its server has, it adds nothing. The server's words and stack
// tell one such failure from another.
void pass_on_failure(Machine& machine, Process& ended) {
  const bool has_failed = WEXITSTATUS(*ended.status) != 0;
  if (has_failed && ended.failed_child && ended.crash.signal == 0 && !ended.has_listened) {
    ended.own_words = ended.failed_child->own_words;
    ended.crash = ended.failed_child->crash;
  }
  const auto parent = machine.processes.find(ended.parent);
  if (parent == machine.processes.end()) return;
  const std::string& program = parent->second.program;
  const bool is_wrapped = program.ends_with("sh") || program.ends_with("/make");
  parent->second.failed_child.reset();
  if (has_failed && is_wrapped && !ended.own_words.empty())
    parent->second.failed_child = exit_of(ended);
}

void reuse_pids(Machine& machine) { machine.last_pid = kFirstPid + machine.pid_offset - 1; }

int likeness_to_server(const Process& process) {
  return process.has_listened ? 2 : process.session != Process::kInit ? 1 : 0;
}

// A start script may leave helpers behind, besides its daemon. Which is which shows only later.
void prefer_server_as_heir(Machine& machine, CommandId command) {
  Process* heir = nullptr;
  Process* server = nullptr;
  for (auto& [pid, process] : machine.processes) {
    if (process.status || process.command != command) continue;
    if (process.is_heir) heir = &process;
    if (process.parent == Process::kInit &&
        (server == nullptr || likeness_to_server(process) > likeness_to_server(*server)))
      server = &process;
  }
  if (heir == nullptr || server == nullptr ||
      likeness_to_server(*heir) >= likeness_to_server(*server))
    return;
  heir->is_main = heir->is_heir = false;
  server->is_main = server->is_heir = true;
}

}  // namespace

Limit limit_of(const Process& process, int resource) {
  if (const auto changed = process.limits.find(resource); changed != process.limits.end())
    return changed->second;
  switch (resource) {
    case RLIMIT_NOFILE: return {1024, 65536};
    case RLIMIT_STACK: return {Window::kStackSize, RLIM_INFINITY};
    case RLIMIT_CORE: return {0, RLIM_INFINITY};
    default: return {RLIM_INFINITY, RLIM_INFINITY};
  }
}

void Kernel::attach(const KernelHooks& hooks) {
  hooks_ = hooks;
  network.attach(agenda, hooks, choice);
}

Machine& Kernel::add_machine(Party party, FileSystem disk) {
  Machine& machine = machines[party] = {};
  machine.party = party;
  machine.name = machine.host_name = host_name_of(party, network.roles);
  machine.disk = std::move(disk);
  reuse_pids(machine);
  constexpr unsigned kOfClients = 24;
  const unsigned of_node = (Window::kCount - kOfClients) / std::max(network.nodes, kMaxPeers);
  machine.first_window = is_client(party) ? 1 : kOfClients + (party - 1) * of_node;
  machine.end_of_windows = is_client(party) ? kOfClients : machine.first_window + of_node;
  return machine;
}

void Kernel::fill_randomly(Machine& machine, std::span<char> bytes) const {
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i, bits >>= 8) {
    if (i % 8 == 0) bits = draw(machine);
    bytes[i] = static_cast<char>(bits);
  }
}

// ---- files

OpenFile& Kernel::open(Machine& machine, OpenFile::What what, int flags) {
  const FileNumber number = ++machine.numbers_given;
  return machine.files[number] = {std::move(what), flags, number};
}

int Kernel::install(Machine& machine, Process& process, OpenFile& file, bool closes_at_exec,
                    int least) {
  std::vector<Descriptor>& table = process.descriptors;
  std::size_t number = least;
  while (number < table.size() && table[number].file != 0) ++number;
  if (number >= limit_of(process, RLIMIT_NOFILE).soft) {
    if (file.descriptors == 0) close_file(machine, file);
    fail(EMFILE);
  }
  if (number >= table.size()) table.resize(number + 1);
  table[number] = {file.number, closes_at_exec};
  ++file.descriptors;
  return static_cast<int>(number);
}

void Kernel::close(Machine& machine, Process& process, int descriptor) {
  OpenFile& file = machine.files.at(std::exchange(process.descriptors[descriptor], {}).file);
  const bool is_last = --file.descriptors == 0;
  if (DiskFile* const on_disk = file.as<DiskFile>()) {
    if (on_disk->notice.pid == process.pid) on_disk->notice = {};
    const auto is_released = [&](const FileLock& lock) {
      return lock.file == on_disk->file &&
             (lock.owner == static_cast<std::uint64_t>(process.pid) ||
              (is_last && lock.owner == FileLock::kOfOpenFile + file.number));
    };
    if (std::erase_if(machine.locks, is_released) > 0) locks_changed(machine);
  }
  if (!is_last) return;
  if (Log* const log = file.as<Log>(); log != nullptr && !log->unfinished_line.empty())
    print(machine, process, *log, "\n");
  close_file(machine, file);
}

void Kernel::release(Machine& machine, FileNumber file) {
  const auto found = machine.files.find(file);  // kill_all() may have closed it
  if (found == machine.files.end() || --found->second.descriptors > 0) return;
  unlock(machine, FileLock::kOfOpenFile + file);
  close_file(machine, found->second);
}

void Kernel::unlock(Machine& machine, std::uint64_t owner) {
  if (std::erase_if(machine.locks, [&](const FileLock& lock) { return lock.owner == owner; }) > 0)
    locks_changed(machine);
}

void Kernel::locks_changed(const Machine& machine) {
  agenda.stir(machine.party);
  if (!machine.disk.has_shared_files()) return;
  for (const auto& [party, other] : machines)
    if (other.disk.has_shared_files()) agenda.stir(party);
}

void Kernel::close_file(Machine& machine, OpenFile& file) {
  if (const SocketEnd* const end = file.as<SocketEnd>()) network.close(network[end->socket]);
  if (const PipeEnd* const end = file.as<PipeEnd>()) {
    Pipe& pipe = machine.pipes.at(end->pipe);
    if ((file.flags & O_ACCMODE) != O_WRONLY) --pipe.readers;
    if ((file.flags & O_ACCMODE) != O_RDONLY) --pipe.writers;
    ++pipe.news;
    if (pipe.readers + pipe.writers == 0) machine.pipes.erase(end->pipe);
    agenda.stir(machine.party);
  }
  const InodeId inode = file.as<DiskFile>() == nullptr ? 0 : file.as<DiskFile>()->file.inode;
  notify_of_file(*this, machine, inode,
                 (file.flags & O_ACCMODE) == O_RDONLY ? IN_CLOSE_NOWRITE : IN_CLOSE_WRITE);
  machine.io_notices.erase(file.number);
  machine.files.erase(file.number);
  if (inode != 0) {
    machine.disk.close(inode, now());
    release_if_unused(machine, inode);
  }
  for (const FileNumber unreceived : network.take_unreceived()) release(machine, unreceived);
}

void Kernel::release_if_unused(Machine& machine, InodeId id) {
  const Inode& inode = machine.disk.at(id);
  const auto has_it_open = [id](auto& entry) { return entry.second.is_on(id); };
  if (inode.links > 0 || std::ranges::any_of(machine.files, has_it_open)) return;
  if (!inode.is_in_memory) disks().gives_room(machine.party, inode.extents.bytes_within());
  machine.disk.release(id, is_mapped(machine, id));
  notify(*this, machine, id, IN_DELETE_SELF);
}

unsigned Kernel::poll(Machine& machine, const Thread& asking, OpenFile& file) {
  if (const SocketEnd* const end = file.as<SocketEnd>()) return network.poll(network[end->socket]);
  if (const PipeEnd* const end = file.as<PipeEnd>())
    return poll_pipe(machine.pipes.at(end->pipe), *end, file.flags & O_ACCMODE);
  if (const EventCounter* const counter = file.as<EventCounter>())
    return (counter->count > 0 ? POLLIN : 0) | (counter->count < UINT64_MAX - 1 ? POLLOUT : 0);
  if (const Timer* const timer = file.as<Timer>()) return timer->expires_at <= now() ? POLLIN : 0;
  if (const SignalReader* const reader = file.as<SignalReader>())
    return (pending_signals(machine, asking) & reader->signals) != 0 ? POLLIN : 0;
  if (const Epoll* const epoll = file.as<Epoll>()) {
    const auto is_due = [&](const auto& entry) {
      const FileNumber watched = entry.first.second;
      return machine.files.contains(watched) &&
             due_events(machine, asking, watched, entry.second) != 0;
    };
    return std::ranges::any_of(epoll->interests, is_due) ? kReadable : 0;
  }
  if (const Watcher* const watcher = file.as<Watcher>())
    return watcher->events.empty() ? 0 : kReadable;
  if (const ProcessHandle* const handle = file.as<ProcessHandle>())
    return has_ended(machine, *handle) ? kReadable : 0;
  return file.as<Log>() != nullptr ? kWritable : kReadable | kWritable;
}

std::uint64_t Kernel::news_of(Machine& machine, const Thread& asking, OpenFile& file) {
  if (const SocketEnd* const end = file.as<SocketEnd>()) return network[end->socket].news;
  if (const PipeEnd* const end = file.as<PipeEnd>()) return machine.pipes.at(end->pipe).news;
  if (const EventCounter* const counter = file.as<EventCounter>()) return counter->news;
  if (const Timer* const timer = file.as<Timer>()) return timer->expires_at.us();
  if (file.as<SignalReader>() != nullptr) return machine.numbers_given;  // each signal takes one
  if (const Watcher* const watcher = file.as<Watcher>()) return watcher->news;
  if (const ProcessHandle* const handle = file.as<ProcessHandle>())
    return has_ended(machine, *handle) ? 1 : 0;
  std::uint64_t sum = 0;
  if (const Epoll* const epoll = file.as<Epoll>())
    for (const auto& [key, interest] : epoll->interests)
      if (const auto watched = machine.files.find(key.second); watched != machine.files.end())
        sum += news_of(machine, asking, watched->second);
  return sum;
}

unsigned Kernel::due_events(Machine& machine, const Thread& asking, FileNumber file,
                            const Epoll::Interest& interest) {
  OpenFile& watched = machine.files.at(file);
  if ((interest.events & EPOLLET) != 0 &&
      interest.news_told == news_of(machine, asking, watched) + 1)
    return 0;
  return poll(machine, asking, watched) & interest.events;
}

void Kernel::print(Machine& machine, const Process& process, Log& log,
                   std::string_view bytes) const {
  // A longer line ends with "...", by which the start of a secret that was cut is recognised.
  constexpr std::size_t kLongestLine = 1000;
  std::string& line = log.unfinished_line;
  machine.bytes_printed += bytes.size();
  for (;;) {
    const std::size_t end = bytes.find('\n');
    line += bytes.substr(0, std::min(end, kLongestLine + 1));
    if (line.size() > kLongestLine) line.replace(kLongestLine, line.npos, "...");
    if (end == bytes.npos) return;
    ++machine.lines_printed;
    check_output_and_files(machine);
    observer().printed(machine.party, process.command, process.name,
                       reports::without_colours(line));
    line.clear();
    bytes.remove_prefix(end + 1);
  }
}

void Kernel::write_assertions(Machine& machine, const Process& process,
                              std::string_view bytes) const {
  constexpr std::size_t kLongestLine = 1 << 20;
  std::string& line = machine.unfinished_assertions[process.pid];
  for (std::size_t end = 0;; bytes.remove_prefix(end + 1)) {
    end = bytes.find('\n');
    line += bytes.substr(0, end);
    if (line.size() > kLongestLine)
      throw CannotRun(process.name + " on " + machine.name +
                      " exceeds the limit of 1 MiB for a line of assertions");
    if (end == bytes.npos) return;
    observer().asserted(machine.party, process.name, std::exchange(line, {}));
  }
}

// ---- threads and processes

FutexKey Kernel::futex_key(const Process& process, Address at) const {
  const auto region = process.space->region_at(at);
  if (region == process.space->regions().end() || region->second.shared == 0)
    return {process.memory, at};
  return {region->second.shared, region->second.offset + (at - region->first)};
}

int Kernel::wake(Machine& machine, FutexKey key, std::uint32_t bits, int most) {
  int woken = 0;
  for (; woken < most; ++woken) {
    Thread* first = nullptr;
    for (Thread* const thread : machine.all_threads())
      if (thread->wait.futex == key && (thread->wait.futex_bits & bits) != 0 &&
          (first == nullptr || thread->wait.progress < first->wait.progress))
        first = thread;
    if (first == nullptr) break;
    first->wait.futex = {};
    first->state = Thread::State::calls;
  }
  return woken;
}

void Kernel::release_held_files(Machine& machine, Thread& thread) {
  for (const HeldFile& held : std::exchange(thread.wait.held, {}))
    if (held.file != 0) release(machine, held.file);
}

void Kernel::abandon(Machine& machine, const Process& process, Thread& thread) {
  release_held_files(machine, thread);
  thread.wait = {};
  const auto get = [&](Address from, auto& to) {
    return process.space->read(from, {reinterpret_cast<char*>(&to), sizeof to});
  };
  struct {
    Address next, to_futex, pending;  // the lowest bit of a link marks priority inheritance
  } list{};
  const Address head = std::exchange(thread.robust_mutexes, 0);
  if (head == 0 || !get(head, list)) return;
  const auto give_up = [&](Address link) {
    const Address at = (link & ~1ULL) + list.to_futex;
    std::uint32_t word = 0;
    if (link == 0 || !get(at, word)) return;
    if (std::cmp_equal(word & FUTEX_TID_MASK, thread.id)) {
      word = (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
      process.space->write(at, {reinterpret_cast<char*>(&word), sizeof word});
    }
    wake(machine, futex_key(process, at), UINT32_MAX, INT_MAX);  // the first may be about to end
  };
  for (int left = ROBUST_LIST_LIMIT; list.next != head && left > 0; --left) {
    give_up(list.next);
    if (!get(list.next & ~1ULL, list.next)) break;
  }
  give_up(list.pending);
}

void Kernel::end_thread(Machine& machine, Thread& thread, int status) {
  Process& process = machine.processes.at(thread.pid);
  abandon(machine, process, thread);
  thread.state = Thread::State::ended;
  if (trace().is_traced) process.ended_threads.emplace_back(thread.id, now());
  constexpr std::array<char, sizeof(int)> kZero{};
  if (thread.cleared_at_exit != 0 && process.space->write(thread.cleared_at_exit, kZero))
    wake(machine, futex_key(process, thread.cleared_at_exit), UINT32_MAX, 1);
  const auto is_alive = [&](const auto& entry) {
    return entry.second.pid == process.pid && entry.second.state != Thread::State::ended;
  };
  if (std::ranges::none_of(machine.threads, is_alive)) end_process(machine, process, status);
}

void Kernel::end_process(Machine& machine, Process& process, int status) {
  if (process.status) return;
  if (process.parent == Process::kInit) prefer_server_as_heir(machine, process.command);
  process.status = status;
  if (const int signal = process.crash_of_child.signal;
      signal != 0 && status == W_EXITCODE(128 + signal, 0))
    process.crash = process.crash_of_child;
  if (const auto rest = machine.unfinished_assertions.extract(process.pid);
      rest && WIFEXITED(status))
    observer().asserted(machine.party, process.name, rest.mapped());
  for (auto& [id, thread] : machine.threads) {
    if (thread.pid != process.pid) continue;
    // Linux finishes a write with O_DSYNC. An fsync(), whose result is 0, may not have begun.
    if (thread.wait.mark.file != 0 && thread.wait.progress > 0) machine.disk.sync(thread.wait.mark);
    thread.state = Thread::State::ended;
    abandon(machine, process, thread);
  }
  unlock(machine, process.pid);  // a call may have got a lock after the close of its descriptor
  for (int descriptor = 0; descriptor < std::ssize(process.descriptors); ++descriptor)
    if (process.descriptors[descriptor].file != 0) close(machine, process, descriptor);
  if (code_of_ended && process.space) list_code_in(process.space->regions(), *code_of_ended);
  process.space.reset();
  process.timers.clear();
  for (const auto& [id, context] : std::exchange(process.aio, {}))
    for (const AioContext::Request& request : context.requests) {
      if (request.mark.file != 0 && !request.has_ended) machine.disk.sync(request.mark);
      if (request.direct && !request.has_ended)
        machine.disk.complete_direct(*request.direct, now());
    }
  process.holds_parent = false;
  for (auto& [pid, child] : machine.processes) {
    if (child.parent != process.pid) continue;
    child.parent = reaper_above(machine, process);
    note_orphan(machine, child);
    if (child.status) tell_parent(machine, child);
    if (child.parent_death_signal != 0)
      send_signal(*this, machine, child, {child.parent_death_signal, SI_USER, process.pid});
  }
  if (process.parent == Process::kInit && !process.is_main) note_orphan(machine, process);
  note_wrapped_server(machine, process);
  if (!machine.disk.project_folder.empty()) pass_on_failure(machine, process);
  if (const auto parent = machine.processes.find(process.parent);
      parent != machine.processes.end() && parent->second.is_main)
    observer().direct_child_ended(exit_of(process));
  observer().ended(machine, process);
  tell_parent(machine, process);
  if (process.is_main)
    end_command(machine, process);
  else if (process.crash.signal != 0 || WEXITSTATUS(status) != 0)
    observer().child_failed(machine.party, exit_of(process));
  agenda.stir(machine.party);
}

void Kernel::tell_parent(Machine& machine, Process& process) {
  const auto parent = machine.processes.find(process.parent);
  if (parent == machine.processes.end()) return;
  if (process.crash.signal != 0) parent->second.crash_of_child = process.crash;
  const SignalAction& action = parent->second.actions[SIGCHLD];
  if (action.handler == kIgnored || (action.flags & SA_NOCLDWAIT) != 0)
    process.parent = Process::kInit;
  if (process.exit_signal != 0)
    send_signal(*this, machine, parent->second,
                signal_of_child(process.pid, *process.status, process.exit_signal));
}

void Kernel::end_command(Machine& machine, const Process& process) const {
  for (auto& [pid, other] : machine.processes) {
    if (!settings.follows_daemons || !process.command.traits.may_be_daemon ||
        *process.status != 0 || process.crash.signal != 0 || other.status || other.is_dismissed ||
        other.command != process.command)
      continue;
    other.is_main = other.is_heir = true;
    return;
  }
  observer().exited(machine.party, exit_of(process));
}

void Kernel::bury(Machine& machine) {
  if (std::ranges::contains(machine.all_threads(), Thread::State::ended, &Thread::state)) {
    std::erase_if(machine.threads,
                  [](const auto& entry) { return entry.second.state == Thread::State::ended; });
    machine.thread_list.forget();
  }
  std::erase_if(machine.processes, [](const auto& entry) {
    return entry.second.status && entry.second.parent == Process::kInit;
  });
}

void Kernel::kill_command(Machine& machine, CommandId command) {
  for (auto& [pid, process] : machine.processes) {
    if (process.command != command) continue;
    process.is_main = process.is_heir = false;
    end_process(machine, process, SIGKILL);
  }
  bury(machine);
}

void Kernel::kill_all(Machine& machine) {
  assert_references(machine);
  for (auto& [pid, process] : machine.processes) {
    process.is_main = process.is_heir = false;
    process.parent = Process::kInit;
  }
  for (auto& [pid, process] : machine.processes) end_process(machine, process, SIGKILL);
  bury(machine);
  QUORATE_CHECK(machine.threads.empty() && machine.processes.empty(), "nothing survives a kill");
  QUORATE_CHECK(machine.has_loose_references || (machine.files.empty() && machine.locks.empty()),
                "files and locks end with their processes");
  // Sockets that were passed through each other keep each other open.
  while (!machine.files.empty()) close_file(machine, machine.files.begin()->second);
  if (!machine.keeps_pids) reuse_pids(machine);
  machine.disk.drop_mirrors(std::min(now(), machine.busy_until));
}

void Kernel::follow_wall_clock(Machine& machine, Duration step) {
  const auto move = [&](Time& deadline) {
    if (deadline <= now() || deadline == Time::never()) return;
    deadline = std::max(now(), machine.when(Time(machine.clock_at(deadline).us() - step.us())));
    agenda.add(deadline, Due::Kind::news, machine.party);
  };
  for (auto& [id, thread] : machine.threads)
    if (thread.wait.follows_wall_clock) move(thread.wait.deadline);
  for (auto& [number, file] : machine.files)
    if (Timer* const timer = file.as<Timer>(); timer != nullptr && timer->follows_wall_clock)
      move(timer->expires_at);
  for (auto& [pid, process] : machine.processes)
    for (auto& [id, timer] : process.timers) {
      if (timer.follows_wall_clock) move(timer.expires_at);
      machine.next_timer_at = std::min(machine.next_timer_at, timer.expires_at);
    }
}

void Kernel::lose_power(Machine& machine, const PowerLoss& loss) {
  for (auto& [id, thread] : machine.threads) thread.robust_mutexes = 0;
  network.lose_power(machine.party);
  for (auto& [id, thread] : machine.threads) thread.wait.mark = {};
  for (auto& [pid, process] : machine.processes) process.aio.clear();
  kill_all(machine);
  reuse_pids(machine);
  machine.segments.clear();
  for (const Loss& one : machine.disk.lose_power(loss, now()))
    if (trace().is_traced) trace().note_loss(machine.party, one, false);
}

}  // namespace quorate::sim::program
