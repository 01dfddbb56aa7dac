#include "sim/program/clients/replica_lag.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "sim/program/output/agree_outputs.h"

namespace quorate::sim::program {

void ReplicaLag::await_first_lines() {
  NodeSet silent = 0;
  for (const Role& role : system_.roles)
    if (system_.role_settings.at(role.name).log_lines.patterns.contains(LogKind::applied))
      silent |= role.founders;
  if (count_of(silent) < 2) return;
  machines_.wait(timeout_ + timeout_, [&] {
    for (const auto& [log, by_node] : applied_indexes())
      for (const auto& [node, index] : by_node) silent &= ~bit(node);
    return silent == 0;
  });
}

std::optional<Duration> ReplicaLag::await(const std::string& key, Duration limit) {
  // A linearizable read finds the value, however far behind its node is.
  const NodeSet founders = system_.asked_role().founders;
  const bool may_read =
      !system_.is_linearizable && system_.aims_clients() && count_of(founders) > 1;
  NodeSet lacking = may_read ? founders : 0;
  const Indexes wanted = applied_indexes();
  const Time began_at = machines_.now();
  for (Duration lag; lag <= limit && !machines_.has_failed(); lag = machines_.now() - began_at) {
    lacking = nodes_without(key, lacking);
    if (lacking == 0 && have_applied(wanted) &&
        std::ranges::all_of(system_.roles, [&](const Role& role) { return agree(role, limit); }))
      return lag;
    // The pauses grow, so that a long wait stays cheap.
    machines_.pause(microseconds(std::max(lag, milliseconds(system_.failover_ms)).us() / 4));
  }
  return {};
}

const ReplicaLag::Indexes& ReplicaLag::applied_indexes() {
  for (const auto& facts = machines_.reported().log_facts; facts_read_ < facts.size();) {
    const LogFact& fact = facts[facts_read_++];
    if (fact.kind != LogKind::applied) continue;
    std::uint64_t& index = applied_[fact.log][fact.node];
    index = std::max(index, fact.number);
  }
  return applied_;
}

bool ReplicaLag::have_applied(const Indexes& wanted) {
  for (const auto& [log, by_node] : wanted) {
    std::uint64_t newest = 0;
    for (const auto& [node, index] : by_node) newest = std::max(newest, index);
    for (const auto& [node, index] : applied_indexes().at(log))
      if (index < newest) return false;
  }
  return true;
}

NodeSet ReplicaLag::nodes_without(const std::string& key, NodeSet nodes) {
  NodeSet lacking = 0;
  for (const NodeId node : EachOf{nodes}) {
    client_.hang_up();
    const Reply reply = client_.read(node, key, timeout_);
    if (reply.kind == Reply::Kind::ok && reply.text.value_or("").empty()) lacking |= bit(node);
  }
  if (nodes != 0) client_.hang_up();
  return lacking;
}

bool ReplicaLag::agree(const Role& role, Duration limit) {
  struct Statement {
    Party node;
    std::unique_ptr<Channel> command;
    std::string output = {};
  };
  if (count_of(role.founders) < 2) return true;
  std::vector<Statement> all;
  for (const NodeId node : EachOf{role.founders})
    if (system_.nodes[node.value() - 1].agree)
      all.push_back({node.value(), machines_.start_agree(node.value())});
  if (all.empty()) return true;
  machines_.wait(limit, [&all] {
    bool have_ended = true;
    for (auto& [node, command, output] : all) {
      if (const std::string_view text = command->received(); !text.empty()) {
        output += text;
        command->consume(text.size());
      }
      have_ended = have_ended && command->state() != Channel::State::open;
    }
    return have_ended;
  });
  for (const Statement& one : all) one.command->close();
  return std::ranges::all_of(all, [&, &first = all.front()](const Statement& one) {
    return first_difference(system_, first.node, first.output, one.node, one.output) ==
           std::string_view::npos;
  });
}

}  // namespace quorate::sim::program
