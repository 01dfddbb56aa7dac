#include "sim/program/real/rack.h"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <csignal>

#include "sim/program/output/command_kinds.h"
#include "sim/support/text/labels.h"

namespace quorate::sim::program::real {

namespace {

// The run's clock waits while a program that has just started is busy, up to these limits.
constexpr Duration kLongestStart = milliseconds(30'000);       // in real time
constexpr Duration kLongestStartOnClock = milliseconds(1000);  // by the run's clock
constexpr Duration kTimeToStop = milliseconds(1000);  // for SIGSTOP to take effect, in real time

}  // namespace

Rack::Rack(const System& system, Owner& owner, std::set<long> trapped, bool can_lose_power,
           bool has_links)
    : system_(system),
      owner_(owner),
      trapped_(std::move(trapped)),
      can_lose_power_(can_lose_power),
      router_(system, owner, has_links) {
  for (Party node = 1; node <= system.nodes.size(); ++node) router_.namespace_of(at(node).party);
}

Machine& Rack::at(Party machine) {
  const bool has_image = can_lose_power_ && !is_client(machine);
  return machines_.try_emplace(machine, system_, machine, has_image).first->second;
}

// ---- processes

std::shared_ptr<Stream> Rack::start(Party machine, const SystemCommand& command, CommandId id) {
  if (is_client(machine)) {
    kill(machine);
    at(machine).root.empty();
  }
  const Machine::Command& started =
      at(machine).start(command, id, router_.namespace_of(machine),
                        id.is_of_node() ? trapped_ : std::set<long>{SYS_ftruncate});
  starts_[machine] = {now_ + kLongestStartOnClock, real_now() + kLongestStart};
  if (started.channel) streams_.push_back(started.channel);
  return started.channel;
}

void Rack::start_node(Party node, const std::vector<SystemCommand>& commands) {
  logs_[at(node).name].emplace_back();
  std::vector<fs::path> log_files;
  for (const std::string& path : system_.nodes[node - 1].log_files)
    log_files.push_back(at(node).root.written_outside(path));
  at(node).log_files = LogFiles(std::move(log_files));
  int number = 0;
  for (const SystemCommand& command : commands)
    start(node, command, command_id(CommandKind::node, number++));
}

bool Rack::is_running(Party node) const {
  return std::ranges::any_of(machines_.at(node).commands, [](const Machine::Command& command) {
    return command.exit.command.is_of_node() && (command.listener || !command.is_reported);
  });
}

void Rack::kill(Party party) {
  if (!machines_.contains(party) || at(party).init == 0) return;
  Machine& machine = at(party);
  machine.signal(SIGKILL);
  ::kill(machine.init, SIGKILL);
  while (machine.init != 0) reap(0);
  for (Machine::Command& command : machine.commands) take_log(machine, command);
  machine.commands.clear();
  machine.log_files = LogFiles();
  for (const std::shared_ptr<Stream>& stream : streams_)
    if (stream->server == party) stream->state_at_end = Channel::State::broken;
}

// The processes die last, as ext4 writes some files out when they are closed.
void Rack::power_off(Party node, const HarmedFiles* harmed) {
  Machine& machine = at(node);
  machine.signal(SIGSTOP);
  for (const Time end = real_now() + kTimeToStop; is_busy(node) && real_now() < end;)
    Poller().wait(milliseconds(1));
  if (harmed != nullptr) machine.disk.write_back(*harmed);
  machine.disk.lose_power(harmed != nullptr ? *harmed : HarmedFiles());
  router_.unplug(node);
  kill(node);
  machine.root.empty_memory();
  machine.reuse_pids();
}

// Held threads are traced, so their stops and ends show here, too.
bool Rack::reap(int options) {
  siginfo_t child{};
  if (::waitid(P_ALL, 0, &child, WEXITED | WNOWAIT | __WALL | options) < 0 || child.si_pid == 0)
    return false;
  const std::string name = text_of_file(proc_of(child.si_pid) / "comm");
  int status = 0;
  if (::waitpid(child.si_pid, &status, __WALL | WNOHANG) <= 0 || WIFSTOPPED(status)) return true;
  for (auto& [party, machine] : machines_) {
    if (machine.init == child.si_pid) machine.init = 0;
    const auto command = std::ranges::find(machine.commands, child.si_pid, &Machine::Command::pid);
    if (command == machine.commands.end()) continue;
    const int signal = WTERMSIG(status);
    command->pid = 0;
    command->exit.name = name.substr(0, name.find('\n'));
    command->exit.status = signal != 0 ? signal : status;
    if (endings::is_wild(signal) || endings::is_abort(signal)) command->exit.crash.signal = signal;
  }
  return true;
}

bool Rack::is_busy(Party machine) const {
  const std::set<pid_t> held = owner_.held_threads();
  return std::ranges::any_of(machines_, [&](const auto& one) {
    return (machine == 0 || one.first == machine) && one.second.is_busy(held);
  });
}

std::vector<std::string> Rack::take_log(const Machine& machine, Machine::Command& command) {
  if (command.pid == 0) command.log.receive(), command.log.receive();  // the rest, and the end
  std::vector<std::string> lines = command.log.take_lines();
  StartLogs& logs = logs_[machine.name];
  if (logs.empty()) logs.emplace_back();
  for (std::string& line : lines) {
    line = reports::without_colours(line);
    add_line(logs.back(), line);
  }
  return lines;
}

// An unfinished line stays in its stream, so a new LineAssembler sees all of it next time.
bool Rack::report_log_lines(Machine& node, ProgramEvents& to) {
  std::vector<std::string> lines = node.log_files.take_lines();
  for (Machine::Command& command : node.commands) {
    if (!command.exit.command.is_of_node()) continue;
    if (command.pid == 0) command.log.receive();
    for (std::string& line : LineAssembler().add(command.log.received))
      lines.push_back(std::move(line));
  }
  for (const std::string& line : lines) to.logged(NodeId(node.party), line);
  return !lines.empty();
}

// A command that has put itself into the background lasts until its last process ends.
std::set<Party> Rack::report(ProgramEvents& to) {
  std::set<Party> heard;
  for (auto& [party, machine] : machines_) {
    if (machine.commands.empty()) continue;
    if (system_.has_log_lines() && report_log_lines(machine, to)) heard.insert(party);
    machine.assertions.receive();
    for (const std::string& line : machine.assertions.take_lines()) {
      to.asserted(party, machine.commands.front().exit.name, line);
      heard.insert(party);
    }
    for (Machine::Command& command : machine.commands) {
      for (const std::string& line : take_log(machine, command)) {
        to.printed(party, command.exit.command, command.exit.name, line);
        heard.insert(party);
      }
      const bool has_ended = command.pid == 0 && (command.exit.status != 0 || !command.listener ||
                                                  !command.exit.command.traits.may_be_daemon);
      if (!has_ended || std::exchange(command.is_reported, true)) continue;
      if (command.channel) command.channel->receive();
      command.exit.sees_crashes = false;
      to.exited(party, command.exit);
      heard.insert(party);
    }
  }
  return heard;
}

// ---- connections

std::shared_ptr<Stream> Rack::connect(Party client, const Endpoint& to) {
  Fd socket = router_.connect(client, to), copy(::dup(socket.get()));
  return streams_.emplace_back(std::make_shared<Stream>(
      Stream{client, std::move(socket), std::move(copy), true, machine_at(to.ip, kMaxNodes)}));
}

void Rack::cut(Party node, Party peer) {
  for (const pid_t process : at(node).processes())
    for (const int number : numbers_in(proc_of(process) / "fd")) {
      const Fd socket = descriptor_of(process, number);
      int type = 0;
      socklen_t size = sizeof type;
      ::getsockopt(socket.get(), SOL_SOCKET, SO_TYPE, &type, &size);
      const sockaddr nobody{AF_UNSPEC, {}};
      if (type == SOCK_STREAM && router_.peer_of(socket, node) == peer)
        std::ignore = ::connect(socket.get(), &nobody, sizeof nobody);
    }
}

// ---- time

void Rack::reset_clock() {
  router_.forward(now_ + kLongestStart);
  starts_.clear();
  now_ = Time();
}

void Rack::watch(Poller& poller, Stream& stream) {
  if (stream.is_connecting || !stream.unsent.empty())
    poller.add(stream.out, POLLOUT, [this, &stream](short events) {
      if (events == POLLOUT && std::exchange(stream.is_connecting, false))
        owner_.channel_changed(stream.machine, false);
      stream.flush();
    });
  poller.add(stream.in, POLLIN, [this, &stream](short) {
    if (stream.receive()) owner_.channel_changed(stream.machine, true);
  });
}

void Rack::wait(Time limit, Duration longest) {
  const Time before = real_now();
  longest = std::min(longest, router_.forward(now_));
  if (limit > now_) longest = std::min(longest, limit - now_);
  if (awaits_start_) longest = kLongestPoll;
  awaits_start_ = false;
  Poller poller;
  router_.watch(poller);
  std::erase_if(streams_, [](const std::shared_ptr<Stream>& stream) { return !stream->in; });
  for (const std::shared_ptr<Stream>& stream : streams_) watch(poller, *stream);
  for (auto& [party, machine] : machines_)
    for (Machine::Command& command : machine.commands) {
      poller.add(command.log.in, POLLIN, [&command](short) { command.log.receive(); });
      poller.add(command.listener, POLLIN, [this, &command, node = party](short events) {
        if ((events & POLLIN) == 0) return command.listener.close();
        awaits_start_ = awaits_start_ || starts_.contains(node);
        if (const auto call = TrappedCall::take(command.listener, node))
          is_client(node) ? call->resume() : owner_.trapped(*call);
      });
    }
  poller.wait(longest);
  while (reap(WNOHANG)) continue;
  std::erase_if(starts_, [&](const auto& one) {
    return now_ > one.second.until || before > one.second.real_until;
  });
  awaits_start_ = awaits_start_ ||
                  std::ranges::any_of(starts_, [this](auto& one) { return is_busy(one.first); });
  if (!awaits_start_) now_ = std::clamp(limit, now_, now_ + (real_now() - before));
}

}  // namespace quorate::sim::program::real
