#include "sim/program/simulated/users_command.h"

#include <sys/wait.h>

#include <algorithm>
#include <cstring>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/paths.h"
#include "sim/program/output/command_kinds.h"
#include "sim/program/simulated/epilogue.h"

namespace quorate::sim::program {

namespace {

// The operator numbers its actions from 1.
constexpr CommandId kUsersCommand = command_id(CommandKind::action, 0);
// Longer than the timeouts of most tools, whose own message says more than ours.
constexpr std::int64_t kSecondsForCommand = 60;

struct RunningCommand {
  bool is_over() const { return status || output->is_full(); }

  std::string problem() const {
    if (output->is_full())
      return "the command was stopped after " + std::to_string(Epilogue::kMostOutputBytes >> 20) +
             " MiB of output";
    if (!status)
      return "the command has not ended after " + std::to_string(kSecondsForCommand) +
             " s of simulated time";
    if (WIFSIGNALED(*status))
      return std::string("the command has died: ") + ::strsignal(WTERMSIG(*status));
    return *status == 0
               ? ""
               : "the command has exited with code " + std::to_string(WEXITSTATUS(*status));
  }

  const Pipe* output = nullptr;
  std::optional<int> status = {};  // as wait() gives it
};

struct RunningCommands final : GapCollector {
  void exited(Party machine, const Exit& exit) override {
    if (exit.command == kUsersCommand) by_node.at(machine).status = exit.status;
  }
  bool are_over() const {
    return std::ranges::all_of(by_node, [](const auto& entry) { return entry.second.is_over(); });
  }

  std::map<Party, RunningCommand> by_node;
};

// The folders that a machine sees are a part of the run, so the command can't add its own.
void require_visible(const Machine& machine, const std::string& path) {
  try {
    if (!path.starts_with('/') || find_path(machine.disk, {}, path, true).file) return;
  } catch (const CallFails&) {  // a folder above it is missing
  }
  throw FaultySystem("--exec: " + machine.name + " does not see " + path +
                     "; put it beside the system file");
}

}  // namespace

std::vector<CommandOutcome> run_users_command(SimulatedMachines& machines, Testbed& bed,
                                              const std::map<Party, SystemCommand>& commands,
                                              Time at) {
  const World& world = machines.run().world;
  Kernel& kernel = machines.kernel();
  kernel.agenda.now = machines.run().in_kernel(at);
  RunningCommands running;
  Epilogue epilogue(kernel, running);
  for (const NodeId node : EachOf{world.nodes()})
    if (world.paused_until(node) > at) Epilogue::freeze(kernel.machines.at(node.value()));
  for (const auto& [node, command] : commands) {
    if (!world.is_up(NodeId(node))) continue;
    Machine& machine = kernel.machines.at(node);
    require_visible(machine, command.path);
    const int pid = bed.start_own(kernel, node, command, kUsersCommand).pid;
    running.by_node[node] = {&epilogue.capture_output(machine, machine.processes.at(pid))};
  }
  epilogue.run(milliseconds(1000 * kSecondsForCommand), [&] { return running.are_over(); });

  std::vector<CommandOutcome> outcomes;
  for (const auto& [node, command] : commands) {
    CommandOutcome& outcome = outcomes.emplace_back(CommandOutcome{NodeId(node)});
    const auto found = running.by_node.find(node);
    if (found == running.by_node.end()) {
      outcome.problem = "the node is down at this time; --files with --to copies its files";
      continue;
    }
    outcome.output = as_text(found->second.output->bytes.bytes());
    outcome.problem = found->second.problem();
    if (outcome.problem.empty()) continue;
    if (world.paused_until(outcome.node) > at) outcome.problem += "; the node is paused";
    outcome.problem += running.gaps().caveat();
  }
  return outcomes;
}

}  // namespace quorate::sim::program
