#include "sim/program/simulated/waits.h"

#include <poll.h>

#include <algorithm>
#include <cstring>

#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/program/simulated/wait_choice.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using endings::WaitKind;

// Something that a thread waits for.
struct Awaited {
  std::string words;
  bool is_suspect = false;  // it looks as if that will never come
  bool is_of_node = false;  // it is a connection with a node, and not a source of new work
};

// No swarm draws a longer sync without a fault.
constexpr Duration kOrdinarySync = milliseconds(100);

WaitKind kind_of_wait(long call, bool is_endless, Duration waited, const Awaited& what) {
  if (what.is_suspect && is_endless) return call == SYS_futex ? WaitKind::lock : WaitKind::hopeless;
  switch (call) {
    case SYS_flock:
    case SYS_fcntl: return WaitKind::lock;
    case SYS_write:
    case SYS_writev:
    case SYS_sendto:
    case SYS_sendmsg:
    case SYS_sendfile: return WaitKind::handover;
    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg: return what.is_of_node ? WaitKind::other : WaitKind::idle;
    case SYS_futex: return is_endless ? WaitKind::other : WaitKind::idle;
    case SYS_fsync:
    case SYS_fdatasync: return waited < kOrdinarySync ? WaitKind::idle : WaitKind::other;
    case SYS_accept:
    case SYS_accept4:
    case SYS_poll:
    case SYS_ppoll:
    case SYS_select:
    case SYS_pselect6:
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
    case SYS_recvmmsg:
    case SYS_io_getevents:
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
    case SYS_rt_sigsuspend:
    case SYS_rt_sigtimedwait:
    case SYS_wait4:
    case SYS_waitid: return WaitKind::idle;
    default: return WaitKind::other;
  }
}

// Clients come and go, so their numbers say little.
std::string peer_of(const Socket& socket, Roles roles) {
  return is_client(socket.remote_machine) ? "a client" : host_name_of(socket.remote_machine, roles);
}

class NodeWaits {
 public:
  // `start`: the kernel's time 0, by the world's clock.
  NodeWaits(Kernel& kernel, Machine& machine, Time start, std::vector<SeenWait>& to,
            std::uint64_t& focus)
      : kernel_(kernel), machine_(machine), start_(start), to_(to), focus_(focus) {}

  void add_processes() {
    for (auto& [pid, process] : machine_.processes) {
      if (process.status) continue;
      const std::ptrdiff_t first = std::ssize(to_);
      for (auto& [id, thread] : machine_.threads)
        if (thread.pid == pid && thread.state != Thread::State::ended) add_thread(process, thread);
      std::ranges::stable_sort(to_.begin() + first, to_.end(), {}, &SeenWait::kind);
      add_deaths(process);
    }
  }

  void add(const RunTrace& trace, const ObservedOutput& output, NodeSet named) {
    add_processes();
    add_sockets(trace, named);
    for (const endings::Cause& cause : output.causes_of_threads(machine_.party))
      say_death("a thread has died of " + reading::shown(cause.headline, 200), cause.frames);
  }

 private:
  void say(const std::string& words, std::uint64_t event = 0) {
    to_.push_back({machine_.party, {words, event}, WaitKind::remark, machine_.name + words});
  }
  void say_death(const std::string& words, const CodeStack& stack) {
    to_.push_back({machine_.party, {words, 0, stack}, WaitKind::hopeless, words});
  }
  std::string time_of(Time at) const {
    const std::int64_t us = start_.us() + at.us();
    return us < 0 ? "the warm-up" : reports::virtual_time(us);
  }

  // ---- what a call waits for

  Awaited awaited(const Socket& socket) const {
    if (socket.state == Socket::State::listening)
      return {"new connections to " +
              (socket.is_unix ? socket.local.path : "port " + std::to_string(socket.local.port))};
    if (socket.is_unix || !socket.is_stream)
      return {socket.is_unix ? "a Unix socket" : "UDP port " + std::to_string(socket.local.port)};
    const std::string words = "a connection with " + peer_of(socket, kernel_.network.roles);
    if (socket.state == Socket::State::connecting) return {words + " that is not answered", true};
    if (socket.state != Socket::State::open) return {words + " that is broken"};
    const Socket& peer = kernel_.network[socket.peer];
    if (peer.has_lost_power) return {words + " whose other end has lost power", true};
    if (peer.state == Socket::State::broken)
      return {words + " whose other end has given it up", true};
    if (peer.is_closed) return {words + " whose other end is closed"};
    if (peer.is_queued) return {words + " whose other end has not accepted it"};
    return {words + (peer.in.empty() ? ""
                                     : " whose other end has not read " +
                                           reports::counted(peer.in.size(), "byte"))};
  }

  Awaited awaited(OpenFile& file) const {
    if (const SocketEnd* const end = file.as<SocketEnd>()) {
      const Socket& socket = kernel_.network[end->socket];
      Awaited one = awaited(socket);
      one.is_of_node = socket.is_stream && !socket.is_unix && !is_client(socket.remote_machine);
      return one;
    }
    if (const DiskFile* const on_disk = file.as<DiskFile>())
      return {path_of(machine_.disk, on_disk->file)};
    return {file.as<PipeEnd>() != nullptr ? "a pipe"
            : file.as<Timer>() != nullptr ? "a timer"
                                          : "an event"};
  }

  // Throws CallFails.
  std::vector<OpenFile*> awaited_files(const Call& call) const {
    const Registers& registers = call.thread.registers;
    const auto number = static_cast<long>(registers.rax);
    std::vector<OpenFile*> files;
    if (number == SYS_poll || number == SYS_ppoll)
      for (const pollfd& one :
           call.get<pollfd>(registers.rdi, static_cast<unsigned>(registers.rsi)))
        if (one.events != 0) files.push_back(call.find_file(one.fd));
    const int count = std::min(static_cast<int>(registers.rdi),
                               static_cast<int>(call.process.descriptors.size()));
    if (number == SYS_select || number == SYS_pselect6)
      for (const Address set : {registers.rsi, registers.rdx})
        for (int one = 0; set != 0 && one < count; ++one)
          if ((call.get<std::uint8_t>(set + one / 8) >> one % 8 & 1) != 0)
            files.push_back(call.find_file(one));
    const auto file_of = [this](FileNumber one) {
      return machine_.files.contains(one) ? &machine_.files.at(one) : nullptr;
    };
    for (const HeldFile& held : call.thread.wait.held) {
      OpenFile* const file = file_of(held.file);
      const Epoll* const epoll = file == nullptr ? nullptr : file->as<Epoll>();
      if (epoll == nullptr) files.push_back(file);
      if (epoll != nullptr)
        for (const auto& [key, interest] : epoll->interests) files.push_back(file_of(key.second));
    }
    std::erase(files, nullptr);
    return files;
  }

  // glibc's pthread_mutex_t has the id of its owner behind the futex.
  Awaited awaited_mutex(const Call& call) const {
    const auto [state, count, owner] = call.get<std::array<int, 3>>(call.thread.registers.rdi);
    const std::string words = "a mutex that thread " + std::to_string(owner);
    if (state != 2) return {};
    if (machine_.threads.contains(owner)) return {words + " holds", true};
    if (std::ranges::contains(call.process.ended_threads, owner, &std::pair<int, Time>::first))
      return {words + " held when it ended", true};
    return {};
  }

  Awaited awaited(const Call& call) const {
    constexpr std::size_t kMostNamed = 4;
    std::map<std::pair<bool, std::string>, std::size_t> counts;  // suspects first
    bool is_of_node = false;
    try {
      if (call.thread.registers.rax == SYS_futex) return awaited_mutex(call);
      for (OpenFile* const file : awaited_files(call)) {
        const Awaited one = awaited(*file);
        ++counts[{!one.is_suspect, one.words}];
        is_of_node = is_of_node || one.is_of_node;
      }
    } catch (const CallFails&) {  // its arguments are no longer there
    }
    Awaited all{{}, !counts.empty() && !counts.begin()->first.first, is_of_node};
    for (std::size_t nth = 0; const auto& [what, count] : counts)
      if (nth++ < kMostNamed)
        all.words += (nth == 1 ? "" : "; ") + what.second +
                     (count > 1 ? " (" + std::to_string(count) + " times)" : "");
    if (counts.size() > kMostNamed) all.words += "; and more";
    return all;
  }

  // ---- lines

  void add_thread(Process& process, Thread& thread) {
    SeenWait seen{.node = machine_.party,
                  .wait = {"is running", thread.waits_after, stack_of(process, thread).frames},
                  .kind = WaitKind::other,
                  .pid = process.pid,
                  .thread = thread.id,
                  .pthread = thread.registers.fs};
    std::erase_if(seen.wait.stack, is_in_runtime);
    if (process.is_stopped) {
      seen.state = seen.wait.words = "is stopped";
      seen.kind = WaitKind::hopeless;
    } else if (thread.state == Thread::State::waits) {
      const auto number = static_cast<long>(thread.registers.rax);
      const bool is_endless = thread.wait.deadline == Time::never();
      const Awaited what = awaited(Call(kernel_, machine_, process, thread));
      const std::string call = name_of_call(number) + (is_endless ? "()" : "(), with a timeout,");
      seen.wait.words = "has waited in " + call + " since " + time_of(thread.wait.began_at) +
                        (what.words.empty() ? "" : ", for " + what.words);
      seen.kind = kind_of_wait(number, is_endless, kernel_.now() - thread.wait.began_at, what);
      seen.state = call + what.words;
      seen.is_in_futex = number == SYS_futex;
      if (what.is_suspect && is_endless) focus_ = std::max(focus_, thread.waits_after);
    }
    seen.wait.words.insert(
        0, thread.name.value_or(process.name) + " [" + std::to_string(thread.id) + "] ");
    to_.push_back(std::move(seen));
  }

  void add_deaths(const Process& process) {
    constexpr std::size_t kMostEnded = 3;  // with more, its threads come and go by design
    if (process.ended_threads.size() <= kMostEnded && !is_jvm(process))
      for (const auto& [id, at] : process.ended_threads)
        say("thread " + std::to_string(id) + " of " + process.name + " ended at " + time_of(at));
    if (const Stack& crash = process.crash_of_child; crash.signal != 0)
      say_death("a child of " + process.name + " has died: " + ::strsignal(crash.signal),
                crash.frames);
  }

  void add_sockets(const RunTrace& trace, NodeSet named) {
    std::set<Party> connected;
    for (auto& [number, file] : machine_.files) {
      const SocketEnd* const end = file.as<SocketEnd>();
      if (end == nullptr) continue;
      const Socket& socket = kernel_.network[end->socket];
      if (socket.state == Socket::State::open) connected.insert(socket.remote_machine);
      for (const SocketNumber waiting : socket.backlog) {
        connected.insert(kernel_.network[waiting].remote_machine);
        say("a connection from " + peer_of(kernel_.network[waiting], kernel_.network.roles) +
            " waits in the backlog of port " + std::to_string(socket.local.port) +
            ", and is not accepted");
      }
      if (!socket.in.empty() && !socket.is_unix && !is_client(socket.remote_machine))
        say("has not read " + reports::counted(socket.in.size(), "byte") + " from " +
            host_name_of(socket.remote_machine, kernel_.network.roles));
    }
    for (const auto& [ends, last] : trace.last_connections()) {
      if (ends.first != machine_.party || connected.contains(ends.second)) continue;
      if (named != 0 && !contains(named, NodeId(ends.first)) &&
          !contains(named, NodeId(ends.second)))
        continue;
      say("has no connection with " + host_name_of(ends.second, kernel_.network.roles) +
              "; the last one, at " + reports::virtual_time(last.clue.at_us.value_or(0)) + ": " +
              last.clue.words,
          last.clue.event);
      if (focus_ == 0 && last.is_reset) focus_ = last.clue.event;
    }
  }

  Kernel& kernel_;
  Machine& machine_;
  const Time start_;
  std::vector<SeenWait>& to_;
  std::uint64_t& focus_;
};

}  // namespace

void add_waits(SimulatedMachines& machines, const ObservedOutput& output, NodeSet named,
               FailureDetails& to) {
  Kernel& kernel = machines.kernel();
  std::vector<SeenWait> seen;
  for (const bool wants_named : {true, false})
    for (auto& [party, machine] : kernel.machines)
      if (!is_client(party) && contains(named, NodeId(party)) == wants_named &&
          !machine.processes.empty())
        NodeWaits(kernel, machine, machines.run().in_world({}), seen, to.focus)
            .add(machines.trace(), output, named);
  for (const RuntimeDump& dump : ask_runtimes(kernel)) add_dump(dump, seen);
  choose_waits(std::move(seen), named, kernel.network.roles, to);
}

std::vector<SeenWait> waits_on(Kernel& kernel, Machine& machine, FailureDetails& to) {
  std::vector<SeenWait> seen;
  NodeWaits(kernel, machine, {}, seen, to.focus).add_processes();
  return seen;
}

void add_waits(std::vector<SeenWait> seen, FailureDetails& to) {
  while (!seen.empty()) {
    const SeenWait first = seen.front();
    const std::size_t count = std::erase_if(
        seen, [&](const SeenWait& one) { return one.pid == first.pid && are_alike(one, first); });
    to.waits.emplace_back(first.wait).kind = first.kind;
    if (count > 1)
      to.waits.back().words += " (and " + reports::counted(count - 1, "thread") + " like it)";
  }
}

}  // namespace quorate::sim::program
