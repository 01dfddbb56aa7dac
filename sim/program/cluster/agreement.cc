#include "sim/program/cluster/agreement.h"
#include "sim/support/endings/groups.h"

#include <algorithm>
#include <set>

#include "reports/model/warning.h"
#include "sim/program/output/agree_outputs.h"
#include "sim/program/output/command_kinds.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

// In quotes: the line in which that byte is, or the part of it around the byte.
std::string excerpt(std::string_view text, std::size_t at) {
  constexpr std::size_t kAround = 60;
  at = std::min(at, text.size());
  const std::size_t line = text.substr(0, at).rfind('\n') + 1;
  const std::size_t begin = std::max(line, at - std::min(at, kAround));
  return (begin > line ? "\"..." : "\"") +
         reading::shown(text.substr(begin, text.find('\n', at) - begin), 2 * kAround) + '"';
}

// Returns the lines of `text` that `other` lacks.
std::deque<std::string> lines_only_in(const std::string& text, const std::string& other) {
  const std::deque<std::string> others = split_lines(other);
  const std::set<std::string_view> known(others.begin(), others.end());
  std::deque<std::string> lines = split_lines(text);
  std::erase_if(lines, [&known](const std::string& line) { return known.contains(line); });
  return lines;
}

// One missing line shifts all later ones, so the first difference alone may pair unrelated lines.
std::string lacking_words(const std::string& node, const std::string& own,
                          const std::string& other_node, const std::string& other) {
  const std::deque<std::string> missing = lines_only_in(other, own);
  const std::size_t all = split_lines(other).size();
  if (missing.empty() || all < 2) return {};
  return "; " + node + " lacks " + reports::grouped(missing.size()) + " of the " +
         reports::grouped(all) + " lines of " + other_node + ", first " +
         excerpt(missing.front(), 0);
}

}  // namespace

void Agreement::begin() {
  if (std::exchange(overtime_, {})) report(overdue_);
  began_at_ = round_at_ = run_.world.now();
  statements_.clear();
}

void Agreement::begin_round() {
  round_at_ = run_.world.now();
  ++round_;
  for (const NodeId node : EachOf{run_.status.working_nodes()})
    if (const auto& agree = run_.system.nodes[node.value() - 1].agree)
      statements_[node.value()].command =
          run_.machines.start(node.value(), *agree, command_id(CommandKind::agree, round_));
  run_.machines.arm();
}

void Agreement::look(Party machine) {
  const auto statement = statements_.find(machine);
  if (statement == statements_.end()) return;
  Channel& command = *statement->second.command;
  if (command.received().empty()) return;
  statement->second.output += command.received();
  command.consume(command.received().size());
}

bool Agreement::take(Party machine, const Exit& exit) {
  if (exit.command.kind != CommandKind::agree) return false;
  if (exit.command.number != round_ || !statements_.contains(machine)) return true;
  look(machine);  // with real processes, its exit may come in the turn of another machine
  Statement& statement = statements_.at(machine);
  run_.journal.note(
      machine,
      "`agree` prints: " + statement.output.substr(0, statement.output.find_last_not_of('\n') + 1));
  run_.journal.note(machine, end_of(machine, exit, run_.system.roles));
  statement.error = exit.status == 0 ? "" : run_.output.failure_of(machine, exit, "").sentence;
  return true;
}

// Pauses between rounds grow with the wait.
bool Agreement::compare(bool is_overdue) {
  const Time now = run_.world.now();
  if (statements_.empty() && now >= round_at_) {
    begin_round();
    if (statements_.empty() && overtime_) report(overdue_);
    if (statements_.empty() && is_overdue) return true;
  }
  for (auto& [node, statement] : statements_)
    if (!statement.error && run_.status.emptied_at(NodeId(node)) > round_at_)
      statement.error = run_.system.name_of(node) + " was restarted meanwhile";
  const bool is_running =
      std::ranges::any_of(statements_, [](const auto& entry) { return !entry.second.error; });
  if (statements_.empty() ||
      (is_running && now < round_at_ + milliseconds(run_.scenario.recover_within_ms)))
    return false;
  const ObservedOutput::Failure failure = disagreements();
  const bool is_cut = std::ranges::any_of(run_.system.roles,
                                          [this](const Role& role) { return is_cut_short(role); });
  const bool is_agreed = failure.sentence.empty() && !is_cut;
  rounds_cut_short_ += is_cut ? 1 : 0;
  const bool have_all_printed =
      std::ranges::all_of(statements_, [](const auto& entry) { return entry.second.error == ""; });
  if (is_overdue && !is_agreed && have_all_printed && run_.has_overtime && !overtime_) {
    overtime_.emplace(run_.world, began_at_, milliseconds(run_.scenario.recover_within_ms));
    overdue_ = failure;
  }
  const bool is_last_round = overtime_ ? overtime_->is_over(run_.world) : is_overdue;
  if (overtime_ && is_agreed) {
    report_late_agreement();
  } else if (overtime_) {
    if (is_last_round) report(overdue_);
  } else if (is_agreed) {
    count_agreement();
  } else if (is_overdue && failure.sentence.empty()) {
    of_any_role_.why_none = "a node ends each time before it is over, or is not there for it";
    run_.remark("`agree` was not judged: " + of_any_role_.why_none);
    warn(run_.observations, reports::WarningName::unfinished_agree,
         "`agree` could not finish in some runs");
  } else if (is_overdue) {
    report(failure);
  }
  round_at_ = now + microseconds((now - began_at_).us() / 2);
  if (overtime_) round_at_ = std::min(round_at_, overtime_->ends_at());
  statements_.clear();
  return is_agreed || is_last_round;
}

void Agreement::report(const ObservedOutput::Failure& failure) const {
  run_.violate(kAgreesAtEnd, failure, milliseconds(run_.scenario.recover_within_ms));
}

void Agreement::report_late_agreement() const {
  const std::string when = "the nodes agreed only after " +
                           std::to_string((round_at_ - began_at_).us() / 1'000'000) + " s; ";
  const auto make_late = [&when](auto& failure) {
    failure.sentence.insert(0, when);
    failure.finding = {
        .signature = {.role = failure.finding.signature.role, .kind = Overtime::kLateAgreement}};
  };
  ObservedOutput::Failure late = overdue_;
  make_late(late);
  for (FurtherFailure& further : late.also) make_late(further);
  report(late);
}

// A command has not succeeded on a node that has ended meanwhile, or that has yet to start again.
bool Agreement::is_cut_short(const Role& role) const {
  return std::ranges::any_of(statements_of(role), [this](const auto& entry) {
    const NodeId node(entry.first);
    return entry.second->error != "" && (run_.status.emptied_at(node) > round_at_ ||
                                         run_.status.state(node) == NodeState::resting);
  });
}

Agreement::Statements Agreement::statements_of(const Role& role) const {
  Statements all;
  for (const auto& [node, statement] : statements_)
    if (contains(role.nodes, NodeId(node))) all.emplace_back(node, &statement);
  return all;
}

// Each role's is a failure of its own, or a known one would hide the others.
ObservedOutput::Failure Agreement::disagreements() const {
  ObservedOutput::Failure all;
  for (const Role& role : run_.system.roles) {
    const std::string sentence = disagreement(role);
    if (sentence.empty() || is_cut_short(role)) continue;
    const NodeSet nodes = odd_nodes(role);
    const bool has_outputs = std::ranges::all_of(
        statements_of(role), [](const auto& one) { return one.second->error == ""; });
    if (!run_.system.has_roles)
      return {.sentence = sentence,
              .finding = {.signature = {.kind = has_outputs ? kDisagreement : ""}},
              .nodes = nodes,
              .detail = output_of_failed(role)};
    endings::Finding finding{.signature = {.role = role.name}};
    if (has_outputs)
      finding.signature.kind = kDisagreement;
    else
      finding.signature.message =
          endings::without_numbers(run_.system.all_secrets.values.hidden_in(sentence));
    if (all.sentence.empty())
      all = {sentence, finding, {}, nodes, output_of_failed(role)};
    else
      all.also.push_back({sentence, {}, finding});
  }
  return all;
}

// Returns the nodes whose command has failed, or has printed something else than most have.
NodeSet Agreement::odd_nodes(const Role& role) const {
  const Statements all = statements_of(role);
  NodeSet odd = 0;
  for (const auto& [node, statement] : all) {
    const auto equal = std::ranges::count(all, statement->output,
                                          [](const auto& one) { return one.second->output; });
    if (statement->error != "" || 2 * equal <= std::ssize(all)) odd |= bit(NodeId(node));
  }
  return odd;
}

// Empty: there is none.
std::string Agreement::disagreement(const Role& role) const {
  const System& system = run_.system;
  const Statements all = statements_of(role);
  if (all.empty()) return {};
  const std::string ms = std::to_string(run_.scenario.recover_within_ms) + " ms";
  const auto& [first, of_first] = all.front();
  std::size_t at = std::string::npos;
  for (const auto& [node, statement] : all) {
    if (!statement->error)
      return "`agree` does not end on " + system.name_of(node) + " within " + ms;
    if (!statement->error->empty()) return "`agree` keeps failing: " + *statement->error;
    at = std::min(at, first_difference(system, first, of_first->output, node, statement->output));
  }
  if (at == std::string::npos) return {};
  std::string text = "the nodes still disagree " + ms + " after the faults:";
  for (const auto& [node, statement] : all)
    text += (node == first ? " " : ", ") + system.name_of(node) + " prints " +
            excerpt(statement->output, at);
  const auto is_odd = [odd = odd_nodes(role)](const auto& one) {
    return contains(odd, NodeId(one.first));
  };
  const auto odd = std::ranges::find_if(all, is_odd), usual = std::ranges::find_if_not(all, is_odd);
  if (odd == all.end() || usual == all.end()) return text;
  return text + lacking_words(system.name_of(odd->first), odd->second->output,
                              system.name_of(usual->first), usual->second->output);
}

// Quotes the standard output of the command that disagreement() reports as failed, if any.
std::string Agreement::output_of_failed(const Role& role) const {
  constexpr std::size_t kLongest = 200;
  for (const auto& [node, statement] : statements_of(role)) {
    if (statement->error == "") continue;
    std::string output = run_.system.all_secrets.values.hidden_in(statement->output);
    std::ranges::replace(output, '\n', ' ');
    const std::string_view line = trimmed(output);
    if (line.empty()) return {};
    return "on " + run_.system.name_of(node) + " it prints \"" +
           reading::both_ends(line, kLongest) + '"';
  }
  return {};
}

void Agreement::count_agreement() {
  bool has_compared = false;
  for (const Role& role : run_.system.roles) {
    const Statements all = statements_of(role);
    if (all.empty()) continue;
    const std::string& output = all.front().second->output;
    reports::PromiseEvidence& evidence =
        by_role_.try_emplace(role.name, reports::PromiseEvidence{"comparison"}).first->second;
    if (all.size() > 1 && output.find_first_not_of(" \t\r\n") != std::string::npos) {
      run_.count(evidence);
      has_compared = true;
    } else {
      evidence.why_none = all.size() == 1 ? "it has run on only one node"
                                          : "it has printed nothing on its standard output";
      if (all.size() > 1 || of_any_role_.why_none.empty())
        of_any_role_.why_none = evidence.why_none;
    }
    if (std::ranges::any_of(all, [&](const auto& one) { return one.second->output != output; }))
      run_.remark(
          "the outputs of `agree`" + (run_.system.has_roles ? " on " + role.name : "") +
          " differed in each node's own address or name, which is forgiven; if they say which "
          R"(node leads, set "agree_exactly": true)");
  }
  if (has_compared) run_.count(of_any_role_);
}

// If several roles compare their nodes, one is no evidence for another.
void Agreement::add_evidence(reports::EvidenceByPromise& to) const {
  const System& system = run_.system;
  to["agree"] = of_any_role_;
  const auto compares = [&](const Role& role) {
    return count_of(role.founders) > 1 && system.nodes[first_of(role.nodes).value() - 1].agree;
  };
  if (std::ranges::count_if(system.roles, compares) < 2) return;
  for (const Role& role : system.roles) {
    if (!compares(role)) continue;
    const auto own = by_role_.find(role.name);
    to["agree on " + role.name] =
        own == by_role_.end() ? reports::PromiseEvidence{"comparison"} : own->second;
  }
}

}  // namespace quorate::sim::program
