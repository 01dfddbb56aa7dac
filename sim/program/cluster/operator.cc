#include "sim/program/cluster/operator.h"

namespace quorate::sim::program {

Operator::Operator(RunSurroundings& around, NodeLives& lives, NodeSet founders)
    : around_(around), lives_(lives) {
  const System& system = around.testbed.system;
  if (system.has_action("add") || system.has_action("remove")) voters_ = founders;
}

void Operator::act(NodeId node, const Action& action) {
  const System& system = around_.testbed.system;
  const NodeId subject = action.node == 0 ? node : NodeId(action.node);  // "snapshot" has none
  if (action.name == "remove") around_.leaving |= bit(subject);
  if (action.name == "add") {
    if (system.rejoins && contains(removed_, subject)) lives_.wipe(subject);
    removed_ &= ~bit(subject);
    // The command may not end before its subject runs.
    lives_.invite(subject, milliseconds(system.failover_ms / 2));
  }
  const SystemCommand& command =
      system.nodes[node.value() - 1].actions.find(action.name)->second[subject.value() - 1];
  Open& open = open_.emplace_back(Open{std::string(action.name), subject});
  if (command.path.empty()) {
    open.request.node = node;
    open.request.words = command.words;
    open.transport = make_transport(around_, kMachine);
    open.transport->ask(open.request);
  } else {
    open.command = next_command_++;
    around_.testbed.start_own(around_.kernel(), node.value(), command, open.command);
  }
  around_.arm();
}

void Operator::look() {
  open_.remove_if([&](const Open& open) {
    const std::optional<Reply> reply = open.transport ? open.transport->reply() : std::nullopt;
    if (!reply) return false;
    around_.tell(open.request.node.value(), "the operator's " + open.request.words.front() +
                                                " gets " + reply->text.value_or("an answer"));
    open.transport->hang_up();
    settle(open, reply->kind == Reply::Kind::ok);
    return true;
  });
}

void Operator::has_ended(NodeId node, const Exit& exit) {
  around_.tell(node.value(), around_.observed.words_of(node.value(), exit));
  const auto open = std::ranges::find(open_, exit.command, &Open::command);
  if (open == open_.end()) return;  // of `init`
  settle(*open, exit.status == 0);
  open_.erase(open);
}

void Operator::settle(const Open& action, bool has_succeeded) {
  if (action.name == "add") lives_.invite(action.subject, {});
  if (!has_succeeded) return;
  succeeded_.insert(action.name);
  if (action.name == (around_.testbed.system.has_action("promote") ? "promote" : "add"))
    voters_ |= bit(action.subject);
  if (action.name != "remove") return;
  voters_ &= ~bit(action.subject);
  removed_ |= bit(action.subject);
}

}  // namespace quorate::sim::program
