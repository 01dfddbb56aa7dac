#include "sim/program/cluster/operator.h"

#include "sim/program/output/command_kinds.h"

namespace quorate::sim::program {

void Operator::act(NodeId node, const Action& action) {
  const System& system = run_.system;
  const Role& role = run_.status.role(node);
  const NodeId subject = action.node == 0 ? node : NodeId(action.node);  // "snapshot" has none
  if (action.name == "remove") run_.status.removal_asked(subject);
  if (action.name == "add") {
    const bool is_removal_open = std::ranges::any_of(
        open_, [&](const Open& one) { return one.name == "remove" && one.subject == subject; });
    if (run_.status.addition_asked(subject, is_removal_open) && role.offers.rejoins)
      lives_.wipe(subject);
    // The command may not end before its subject runs.
    lives_.invite(subject, milliseconds(system.failover_ms / 2));
  }
  const SystemCommand& command =
      system.nodes[node.value() - 1].actions.find(action.name)->second[role.number_of(subject) - 1];
  Open& open = open_.emplace_back(Open{std::string(action.name), subject});
  if (command.path.empty()) {
    open.request.node = node;
    open.request.words = command.words;
    open.transport = make_transport(run_.machines, kMachine);
    open.transport->ask(open.request);
  } else {
    open.command = ++last_command_;
    run_.machines.start(node.value(), command, command_id(CommandKind::action, open.command));
  }
  run_.machines.arm();
}

void Operator::look() {
  open_.remove_if([&](const Open& open) {
    const std::optional<Reply> reply = open.transport ? open.transport->reply() : std::nullopt;
    if (!reply) return false;
    run_.journal.note(open.request.node.value(), "the operator's " + open.request.words.front() +
                                                     " gets " + reply->text.value_or("an answer"));
    open.transport->hang_up();
    settle(open, reply->kind == Reply::Kind::ok);
    return true;
  });
}

void Operator::has_ended(NodeId node, const Exit& exit) {
  run_.journal.note(node.value(), run_.output.words_of(node.value(), exit));
  const auto open = std::ranges::find(open_, exit.command.number, &Open::command);
  if (open == open_.end()) return;
  settle(*open, exit.status == 0);
  open_.erase(open);
}

void Operator::settle(const Open& action, bool has_succeeded) {
  if (action.name == "add") lives_.invite(action.subject, {});
  if (!has_succeeded) return;
  const Role& role = run_.status.role(action.subject);
  succeeded_.emplace(role.name, action.name);
  if (action.name == (role.offers.has_action("promote") ? "promote" : "add"))
    run_.status.became_voter(action.subject);
  if (action.name == "remove") run_.status.removed(action.subject);
}

}  // namespace quorate::sim::program
