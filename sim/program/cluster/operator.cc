#include "sim/program/cluster/operator.h"

#include <algorithm>

#include "core/base/add_once.h"
#include "sim/program/output/command_kinds.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

void Operator::act(NodeId node, const Action& action) {
  const System& system = run_.system;
  const Role& role = run_.status.role(node);
  const NodeId subject = action.node == 0 ? node : NodeId(action.node);  // "snapshot" has none
  if (action.name == "remove") run_.status.removal_asked(subject);
  if (action.name == "add") {
    const std::int64_t open_removals = std::ranges::count_if(
        open_, [&](const Open& one) { return one.name == "remove" && one.subject == subject; });
    if (run_.status.addition_asked(subject, open_removals) && role.offers.rejoins)
      lives_.wipe(subject);
    // The command may not end before its subject runs.
    lives_.invite(subject, milliseconds(system.failover_ms / 2));
  }
  const SystemCommand& command =
      system.nodes[node.value() - 1].actions.find(action.name)->second[role.number_of(subject) - 1];
  Open& open = open_.emplace_back(Open{std::string(action.name), subject, ++latest_number_});
  latest_answer_.reset();
  add_unfinished({open.name, subject});
  if (command.path.empty()) {
    open.request.node = node;
    open.request.words = command.words;
    open.transport = make_transport(run_.machines, kMachine);
    open.transport->ask(open.request);
  } else {
    run_.machines.start(node.value(), command, command_id(CommandKind::action, open.number));
  }
  run_.machines.arm();
}

// A removal replaces an addition or promotion of the same node, and vice versa. Any other action
// replaces the earlier one of its name and role.
void Operator::add_unfinished(const Unfinished& action) {
  std::erase_if(unfinished_, [&](const Unfinished& old) {
    if (action.changes_members() && old.changes_members())
      return old.subject == action.subject && (old.name == "remove") != (action.name == "remove");
    return old != action && old.name == action.name &&
           contains(run_.status.role(action.subject).nodes, old.subject);
  });
  add_once(unfinished_, action);
}

void Operator::look() {
  constexpr std::size_t kLongestQuote = 200;
  open_.remove_if([&](const Open& open) {
    const std::optional<Reply> reply = open.transport ? open.transport->reply() : std::nullopt;
    if (!reply) return false;
    run_.journal.note_result(open.request.node.value(),
                             "the operator's " + open.request.words.front() + " gets " +
                                 reply->text.value_or("an answer"),
                             reply->kind == Reply::Kind::ok);
    open.transport->hang_up();
    const std::string text = reply->text.value_or("");
    const Result result = reply->kind == Reply::Kind::ok          ? Result::succeeded
                          : refusals_of(open.subject).is_in(text) ? Result::refused
                          : reply->kind == Reply::Kind::fail      ? Result::not_done
                                                                  : Result::unknown;
    const std::string quote = run_.system.all_secrets.values.hidden_in(text);
    settle(open, result, reading::shown(quote, kLongestQuote));
    return true;
  });
}

void Operator::has_ended(NodeId node, const Exit& exit) {
  run_.journal.note_result(node.value(),
                           "the operator's command: " + run_.output.words_of(node.value(), exit),
                           exit.status == 0);
  const auto open = std::ranges::find(open_, exit.command.number, &Open::number);
  if (open == open_.end()) return;
  Result result = Result::succeeded;
  if (exit.status != 0)
    result = run_.output.has_printed(node.value(), exit.command, refusals_of(node))
                 ? Result::refused
                 : Result::unknown;
  settle(*open, result, run_.output.answer_of(node.value(), exit));
  open_.erase(open);
}

std::string Operator::full_name_of(const std::string& name, NodeId subject) const {
  return run_.system.has_roles ? name + " (" + run_.status.role(subject).name + ')' : name;
}

void Operator::settle(const Open& action, Result result, std::string answer) {
  if (action.number == latest_number_) latest_answer_ = std::move(answer);
  if (action.name == "add") lives_.invite(action.subject, {});
  if (result == Result::succeeded || result == Result::refused) {
    std::erase(unfinished_, Unfinished{action.name, action.subject});
    run_.observations[{Observation::Kind::action, full_name_of(action.name, action.subject)}] = 1;
  }
  if (action.name == "remove" && (result == Result::refused || result == Result::not_done))
    run_.status.removal_refused(action.subject);
  if (result != Result::succeeded) return;
  ++successes_;
  if (action.name == "promote") {
    std::erase(unfinished_, Unfinished{"add", action.subject});
    lives_.invite(action.subject, {});  // some systems promote a node that was never added
  }
  const Role& role = run_.status.role(action.subject);
  succeeded_.emplace(role.name, action.name);
  if (action.name == (role.offers.has_action("promote") ? "promote" : "add"))
    run_.status.became_voter(action.subject);
  if (action.name == "remove") run_.status.removed(action.subject);
}

}  // namespace quorate::sim::program
