#include "sim/program/preflight/calm_cluster.h"

#include <fcntl.h>

#include "reports/text/differences_text.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"
#include "sim/linux/scheduler/scheduler.h"
#include "sim/program/simulated/differences.h"
#include "sim/program/simulated/leftovers.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

std::string with_hints(std::string problem, const System& system) {
  problem = system.all_secrets.values.hidden_in(problem);
  for (const std::string& hint : hints_for(system, problem))
    problem += (problem.ends_with('\n') ? "\n" : "\n\n") + hint;
  return problem;
}

}  // namespace

// The failover is not known yet, so a beat counts for longer than any usual heartbeat's interval.
CalmCluster::CalmCluster(Testbed& bed)
    : guess(count_of(bed.system.asked_role().founders), milliseconds(1500),
            [this](NodeId node) { return contains(killed_, node) ? 0 : kAllNodes & ~killed_; }),
      bed_(bed),
      kernel_(bed.begin_run()) {
  take_over(bed.gaps());
}

void CalmCluster::with(const System& system, const Listener& on_error,
                       const std::function<void(CalmCluster&)>& use) try {
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  Launcher launcher;
  Testbed bed(system, launcher, {});
  bed.prepare();
  if (!bed.warm_up().failure.empty()) throw FaultySystem(bed.warm_up().failure);
  for (std::map<std::uint64_t, Address> loops;;) {
    try {
      CalmCluster cluster(bed);
      cluster.on_error = on_error;
      for (const EarlyLine& line : bed.early_lines())
        cluster.printed(line.machine, line.command, line.process, line.text);
      cluster.kernel_.attach({.observer = &cluster});
      cluster.kernel_.counting_loops = loops;
      cluster.kernel_.add_machine(kFirstClient, {});
      for (Party node = 1; node <= system.nodes.size() && !system.starts_early; ++node)
        cluster.start(node);
      return use(cluster);
    } catch (const CountingLoop& loop) {
      loops[loop.slice] = loop.address;
    }
  }
} catch (const FaultySystem& why) {
  throw FaultySystem(with_hints(why.what(), system));
} catch (const CannotRun& why) {
  throw CannotRun(with_hints(why.what(), system));
}

void CalmCluster::wait(Duration longest, const std::function<bool()>& is_done) {
  for (const Time end = now() + longest; !is_done(); step(kernel_)) {
    if (kernel_.agenda.next_at() <= end) continue;
    kernel_.agenda.now = end;
    return;
  }
}

std::string CalmCluster::ask(const Endpoint& server, const std::string& request,
                             const std::function<bool(std::string_view)>& is_whole) {
  Network& network = kernel_.network;
  Socket& socket = network.open(kFirstClient, false, true);
  network.connect(socket, server);
  wait(timeout, [&] { return socket.state != Socket::State::connecting; });
  if (socket.state == Socket::State::open) network.send(socket, request);
  wait(timeout, [&] { return socket.is_read_shut || is_whole(as_text(socket.in.bytes())); });
  std::string answer(as_text(socket.in.bytes()));
  if (!answer.empty()) network.consume(socket, answer.size());  // else it may have no peer
  network.close(socket);
  return answer;
}

std::string CalmCluster::ask_client(Party node, const std::string& request) {
  const Started client =
      bed_.start_client(kernel_, kFirstClient, bed_.system.aims_clients() ? node : 0);
  Machine& machine = kernel_.machines.at(kFirstClient);
  machine.pipes.at(client.input).bytes.append(as_bytes(request + '\n'));
  ++machine.pipes.at(client.input).news;
  kernel_.agenda.stir(kFirstClient);
  const auto output = [&] { return as_text(machine.pipes.at(client.output).bytes.bytes()); };
  wait(timeout, [&] { return output().ends_with('\n'); });
  std::string line(output().substr(0, output().find('\n')));
  kernel_.kill_all(machine);
  machine.pipes.clear();
  return line;
}

std::vector<const Socket*> CalmCluster::sockets_of(Party node) {
  std::vector<const Socket*> all;
  for (auto& [number, file] : kernel_.machines.at(node).files)
    if (const auto* const end = file.as<SocketEnd>()) all.push_back(&kernel_.network[end->socket]);
  return all;
}

std::string CalmCluster::leftovers() const {
  return bed_.system.all_secrets.values.hidden_in(words_on_leftovers(bed_, kernel_));
}

std::string CalmCluster::open_data_file() const {
  for (const auto& [party, machine] : kernel_.machines)
    for (InodeId id = FileSystem::kRoot; id < machine.disk.end() && !is_client(party); ++id) {
      const Inode& inode = machine.disk.at(id);
      if (!S_ISREG(inode.mode) || inode.is_in_memory || inode.links == 0 ||
          inode.special != Special::none)
        continue;
      const auto writes = [id](const auto& file) {
        return file.second.is_on(id) && (file.second.flags & O_ACCMODE) != O_RDONLY;
      };
      if (!inode.mirror && std::ranges::none_of(machine.files, writes)) continue;
      // Every JVM maps a file with its statistics.
      std::string path = machine.disk.path_of(id);
      if (!path.ends_with(".pid") && !path.starts_with("/tmp/hsperfdata_"))
        return with_relative_paths(path, machine.disk.project_folder);
    }
  return {};
}

void CalmCluster::start(Party node) {
  killed_ &= ~bit(NodeId(node));
  bed_.start_node(kernel_, node, bed_.system.nodes[node - 1].run);
}

void CalmCluster::kill(Party node) {
  killed_ |= bit(NodeId(node));
  guess.lost_processes(NodeId(node));
  kernel_.kill_all(kernel_.machines.at(node));
}

bool CalmCluster::revive() {
  for (const auto& [node, words] : exits) {
    kill(node);
    start(node);
  }
  return !std::exchange(exits, {}).empty();
}

reports::Differences CalmCluster::differences(Party node) const {
  const auto has_printed = [this](std::string_view text) {
    return std::ranges::any_of(
        lines, [text](const NodeLine& one) { return contains_any(one.text, {text}); });
  };
  const auto counts = [node](Party machine) {
    return !is_client(machine) && (is_client(node) || machine == node);
  };
  return differences_of(
      gaps(),
      {.has_system_file = true, .has_printed = has_printed, .counts_connections_of = counts});
}

std::string CalmCluster::explained(Party node, const std::string& problem) {
  std::string output = output_[node].text();
  if (const std::string note = leftovers(); !note.empty()) output += "\n\nNote that " + note + '.';
  return with_hints(
      reports::with_differences(problem + (output.empty() ? "" : "\n") + output, differences(node)),
      bed_.system);
}

void CalmCluster::sent(Party from, Party to, std::size_t /*size*/) {
  const auto is_asked = [this](Party machine) {
    return !is_client(machine) && contains(bed_.system.asked_role().nodes, NodeId(machine));
  };
  if (from == to || !is_asked(to)) return;
  if (is_asked(from))
    guess.sent(NodeId(from), NodeId(to), now());
  else
    guess.asked_by_client(NodeId(to), now());
}

void CalmCluster::exited(Party machine, const Exit& exit) {
  if (is_client(machine)) return;
  exits.emplace(machine, end_of(machine, exit, bed_.system.roles) +
                             (exit.status == 0 ? "; a one-time command belongs in `setup`" : ""));
}

void CalmCluster::printed(Party machine, CommandId /*command*/, std::string_view process,
                          std::string_view line) {
  constexpr std::size_t kMostLines = 100'000;  // bounds the memory
  const std::string text = bed_.system.all_secrets.values.hidden_in(std::string(line));
  output_[machine].hear(process, text);
  if (!is_client(machine) && lines.size() < kMostLines) lines.push_back({machine, text});
  if (on_error && !is_client(machine) && endings::is_alarming(text))
    on_error(bed_.system.name_of(machine) + "  " + text);
}

}  // namespace quorate::sim::program
