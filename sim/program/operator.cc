#include "sim/program/operator.h"

namespace quorate::sim::program {

void Operator::act(RunSurroundings& around, NodeId node, const Action& action) {
  const System::Node& own = around.testbed.system.nodes[node.value() - 1];
  // "snapshot" has no subject.
  const Party subject = action.node == 0 ? node.value() : action.node;
  const SystemCommand& command = own.actions.find(action.name)->second[subject - 1];
  if (command.path.empty()) {
    Open& open = open_.emplace_back();
    open.request.node = node;
    open.request.words = command.words;
    open.asker = make_asker(around, kMachine);
    open.asker->ask(open.request);
  } else {
    around.testbed.start_action(around.kernel(), node.value(), command);
  }
  around.arm();
}

void Operator::look(RunSurroundings& around) {
  open_.remove_if([&](const Open& open) {
    const std::optional<Reply> reply = open.asker->reply();
    if (!reply) return false;
    around.tell(open.request.node.value(), "the operator's " + open.request.words.front() +
                                               " gets " + reply->text.value_or("an answer"));
    open.asker->hang_up();
    return true;
  });
}

}  // namespace quorate::sim::program
