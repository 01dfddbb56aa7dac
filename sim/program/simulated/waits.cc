#include "sim/program/simulated/waits.h"

#include <poll.h>

#include <algorithm>
#include <cstring>

#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

// Something that a thread waits for.
struct Awaited {
  std::string words;
  bool is_suspect = false;  // it looks as if that will never come
};

// Threads that wait for the same thing.
struct Waiters {
  const Thread* first = nullptr;
  std::string call;  // empty: they run
  Awaited awaited = {};
  std::vector<CodeAddress> stack;
  std::size_t count = 1;
};

// Clients come and go, so their numbers say little.
std::string peer_of(const Socket& socket, Roles roles) {
  return is_client(socket.remote_machine) ? "a client" : host_name_of(socket.remote_machine, roles);
}

class NodeWaits {
 public:
  // `start`: the kernel's time 0, by the world's clock.
  NodeWaits(Kernel& kernel, Machine& machine, Time start, std::string prefix, FailureDetails& to)
      : kernel_(kernel), machine_(machine), start_(start), prefix_(std::move(prefix)), to_(to) {}

  void add_processes(std::size_t most_lines_each) {
    for (auto& [pid, process] : machine_.processes) {
      if (process.status) continue;
      add_threads(process, most_lines_each);
      add_deaths(process);
    }
  }

  void add(const RunTrace& trace, const ObservedOutput& output) {
    constexpr std::size_t kMostLines = 6;
    add_processes(kMostLines);
    add_sockets(trace);
    for (const endings::Cause& cause : output.causes_of_threads(machine_.party))
      say("a thread has died of " + reading::shown(cause.headline, 200), 0, cause.frames);
  }

 private:
  void say(const std::string& words, std::uint64_t event = 0, std::vector<CodeAddress> stack = {}) {
    const std::string line = prefix_ + words;
    if (std::ranges::none_of(to_.waits, [&](const auto& wait) { return wait.words == line; }))
      to_.waits.push_back({line, event, std::move(stack)});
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
    if (const SocketEnd* const end = file.as<SocketEnd>())
      return awaited(kernel_.network[end->socket]);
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
    if (std::ranges::count(call.process.ended_threads, owner, &std::pair<int, Time>::first) > 0)
      return {words + " held when it ended", true};
    return {};
  }

  Awaited awaited(const Call& call) const {
    constexpr std::size_t kMostNamed = 4;
    std::map<std::pair<bool, std::string>, std::size_t> counts;  // suspects first
    try {
      if (call.thread.registers.rax == SYS_futex) return awaited_mutex(call);
      for (OpenFile* const file : awaited_files(call)) {
        const Awaited one = awaited(*file);
        ++counts[{!one.is_suspect, one.words}];
      }
    } catch (const CallFails&) {  // its arguments are no longer there
    }
    Awaited all{{}, !counts.empty() && !counts.begin()->first.first};
    for (std::size_t nth = 0; const auto& [what, count] : counts)
      if (nth++ < kMostNamed)
        all.words += (nth == 1 ? "" : "; ") + what.second +
                     (count > 1 ? " (" + std::to_string(count) + " times)" : "");
    if (counts.size() > kMostNamed) all.words += "; and more";
    return all;
  }

  // ---- lines

  Waiters waiter(Process& process, Thread& thread) const {
    Waiters one{.first = &thread, .call = {}, .stack = stack_of(process, thread).frames};
    std::erase_if(one.stack, is_in_runtime);
    if (thread.state != Thread::State::waits) return one;
    const bool is_endless = thread.wait.deadline == Time::never();
    one.call = name_of_call(static_cast<long>(thread.registers.rax)) +
               (is_endless ? "()" : "(), with a timeout,");
    one.awaited = awaited(Call(kernel_, machine_, process, thread));
    one.awaited.is_suspect = one.awaited.is_suspect && is_endless;
    return one;
  }

  void add_threads(Process& process, std::size_t most_lines) {
    std::vector<Waiters> all;
    for (auto& [id, thread] : machine_.threads) {
      if (thread.pid != process.pid || thread.state == Thread::State::ended) continue;
      Waiters one = waiter(process, thread);
      const auto alike = std::ranges::find_if(all, [&](const Waiters& other) {
        return other.call == one.call && other.awaited.words == one.awaited.words &&
               std::ranges::equal(other.stack, one.stack, {}, &CodeAddress::address,
                                  &CodeAddress::address);
      });
      if (alike == all.end())
        all.push_back(std::move(one));
      else
        ++alike->count;
    }
    // Threads whose wait has no name come last: they are mostly the runtime's own.
    std::ranges::stable_sort(all, std::greater(), [](const Waiters& one) {
      return std::pair(one.awaited.is_suspect, !one.awaited.words.empty());
    });
    std::size_t unnamed = 0;
    for (std::size_t nth = 0; nth < all.size(); ++nth) {
      if (nth < most_lines)
        add_line(process, all[nth]);
      else
        unnamed += all[nth].count;
    }
    if (unnamed > 0) say(process.name + " has " + reports::counted(unnamed, "other thread"));
  }

  void add_deaths(const Process& process) {
    constexpr std::size_t kMostEnded = 3;
    const auto& ended = process.ended_threads;
    for (std::size_t nth = ended.size() - std::min(ended.size(), kMostEnded); nth < ended.size();
         ++nth)
      say(process.name + " [" + std::to_string(ended[nth].first) + "] has ended at " +
          time_of(ended[nth].second) +
          (nth == ended.size() - kMostEnded && nth > 0
               ? ", after " + reports::counted(nth, "other thread")
               : ""));
    if (const Stack& crash = process.crash_of_child; crash.signal != 0)
      say("a child of " + process.name + " has died: " + ::strsignal(crash.signal), 0,
          crash.frames);
  }

  void add_line(const Process& process, const Waiters& waiters) {
    const Thread& thread = *waiters.first;
    std::string words =
        thread.name.value_or(process.name) + " [" + std::to_string(thread.id) + "] ";
    words += process.is_stopped ? "is stopped"
             : waiters.call.empty()
                 ? "is running"
                 : "has waited in " + waiters.call + " since " + time_of(thread.wait.began_at);
    if (!waiters.awaited.words.empty()) words += ", for " + waiters.awaited.words;
    if (waiters.count > 1)
      words += " (and " + reports::counted(waiters.count - 1, "thread") + " like it)";
    say(words, thread.waits_after, waiters.stack);
    if (waiters.awaited.is_suspect) to_.focus = std::max(to_.focus, thread.waits_after);
  }

  void add_sockets(const RunTrace& trace) {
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
      say("has no connection with " + host_name_of(ends.second, kernel_.network.roles) +
              "; the last one, at " + reports::virtual_time(last.clue.at_us.value_or(0)) + ": " +
              last.clue.words,
          last.clue.event);
      if (to_.focus == 0 && last.is_reset) to_.focus = last.clue.event;
    }
  }

  Kernel& kernel_;
  Machine& machine_;
  const Time start_;
  const std::string prefix_;
  FailureDetails& to_;
};

}  // namespace

void add_waits(SimulatedMachines& machines, const ObservedOutput& output, NodeId stuck,
               FailureDetails& to) {
  for (const bool wants_stuck : {true, false})
    for (auto& [party, machine] : machines.kernel().machines)
      if ((party == stuck.value()) == wants_stuck && !is_client(party) &&
          !machine.processes.empty())
        NodeWaits(machines.kernel(), machine, machines.run().in_world({}), machine.name + ": ", to)
            .add(machines.trace(), output);
}

void add_waits(Kernel& kernel, Machine& machine, FailureDetails& to) {
  NodeWaits(kernel, machine, {}, {}, to).add_processes(SIZE_MAX);
}

}  // namespace quorate::sim::program
