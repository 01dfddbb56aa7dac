#include "sim/program/cluster/own_checks.h"

#include <algorithm>

#include "sim/check/eventually_serves.h"
#include "sim/check/final_reads.h"
#include "sim/json/wording.h"
#include "sim/program/system/placeholders.h"

namespace quorate::sim::program {

namespace {

// Where two outputs first differ, other than by each node's own address or name. npos: nowhere.
std::size_t first_difference(std::string_view one, Party of_one, std::string_view other,
                             Party of_other, Roles roles) {
  const std::pair<std::string, std::string> own[] = {
      {to_text(address_of(of_one)), to_text(address_of(of_other))},
      {host_name_of(of_one, roles), host_name_of(of_other, roles)}};
  const auto begins_with = [](std::string_view text, const std::string& name) {
    return text.starts_with(name) && text.substr(name.size(), 1).find_first_of("0123456789") != 0;
  };
  for (std::string_view rest = one; !rest.empty() || !other.empty();) {
    if (rest.substr(0, 1) != other.substr(0, 1)) return one.size() - rest.size();
    const auto* const names = std::ranges::find_if(own, [&](const auto& both) {
      return begins_with(rest, both.first) && begins_with(other, both.second);
    });
    rest.remove_prefix(names == std::end(own) ? 1 : names->first.size());
    other.remove_prefix(names == std::end(own) ? 1 : names->second.size());
  }
  return std::string_view::npos;
}

// In quotes: the line in which that byte is, or the part of it around the byte.
std::string excerpt(std::string_view text, std::size_t at) {
  constexpr std::size_t kAround = 60;
  at = std::min(at, text.size());
  const std::size_t line = text.substr(0, at).rfind('\n') + 1;
  const std::size_t begin = std::max(line, at - std::min(at, kAround));
  return (begin > line ? "\"..." : "\"") +
         reading::shown(text.substr(begin, text.find('\n', at) - begin), 2 * kAround) + '"';
}

}  // namespace

OwnChecks::OwnChecks(const ProgramRun& run)
    : run_(run),
      system_(run.system),
      failover_(milliseconds(system_.failover_ms)),
      recover_within_(milliseconds(run.scenario.recover_within_ms)) {}

void OwnChecks::begin(std::uint32_t copies) {
  if (!system_.has_own_checks()) return;
  enter(Stage::faults);
  copies = std::min(std::max(copies, 2U), static_cast<std::uint32_t>(system_.max_clients));
  for (Party machine = kFirstClient; system_.test && machine < kFirstClient + copies; ++machine)
    start_later(copies_[machine], 1000);
  wake();
}

std::uint64_t OwnChecks::draw(std::uint64_t bound) {
  return run_.world.choice().below(bound, Purpose::program_test, 0, draws_++);
}

void OwnChecks::enter(Stage stage) {
  stage_ = stage;
  stage_began_at_ = now();
}

// ---- commands on clients' machines

void OwnChecks::start_later(Copy& copy, std::int64_t most_us) {
  copy = {now() + microseconds(most_us / 8 + static_cast<std::int64_t>(draw(most_us * 7 / 8)))};
  run_.world.set_alarm(copy.starts_at, World::kStrangerAlarm);
}

void OwnChecks::wake() {
  if (stage_ == Stage::done) return;
  if (now() >= ticks_at_) {  // so that goes_on() is asked even while all programs sleep
    ticks_at_ = now() + microseconds(failover_.us() / 2);
    run_.world.set_alarm(ticks_at_, World::kStrangerAlarm);
  }
  for (auto& [machine, copy] : copies_) {
    if ((stage_ != Stage::faults && stage_ != Stage::recovery) || copy.starts_at > now()) continue;
    copy = {.id = ++last_id_};
    start(machine, *system_.test, copy.id);
  }
}

void OwnChecks::start(Party machine, const SystemCommand& command, std::uint64_t id) {
  const bool is_copy = stage_ != Stage::finally, has_faults = stage_ == Stage::faults;
  const NodeSet asked = system_.asked_role().nodes;
  const NodeSet healthy = has_faults ? 0 : asked & run_.status.healthy_nodes();
  std::uint64_t nth = draw(count_of(asked));
  while (healthy != 0 && !contains(healthy, nth_of(asked, nth))) ++nth;
  const Party node = nth_of(asked, nth).value();
  const bool takes_side = has_faults && draw(2) == 0;
  run_.machines.place_client(machine, takes_side ? node : machine);
  run_.machines.note(machine, (is_copy ? "starts copy " + std::to_string(id) + " of the test"
                                       : std::string("starts `finally`")) +
                                  (takes_side ? ", on the side of " + system_.name_of(node) : ""));
  run_.output.forget(machine);
  run_.machines.start(machine,
                      filled_late(filled_late(command, "id", std::to_string(id)), "node",
                                  to_text(address_of(node))),
                      {CommandKind::test});
  run_.machines.arm();
}

void OwnChecks::stop(Party machine, const std::string& remark) {
  run_.machines.note(machine, remark);
  run_.remark(remark);
  run_.machines.kill(machine);
  run_.machines.arm();
}

// Without a sentence if it has succeeded.
OwnChecks::Failure OwnChecks::failure_of(Party machine, const Exit& exit,
                                         const std::string& whose) {
  run_.machines.note(machine, whose + end_of(machine, exit, system_.roles));
  if (exit.status == 0) return {};
  Failure failure = run_.output.failed_check(machine, exit, whose);
  failure.sentence += run_.machines.caveat();
  return failure;
}

// A copy that has tried the network in vain has only seen that the nodes are down.
void OwnChecks::count_copy(Party machine, bool has_ended) {
  if (copies_.at(machine).was_answered || (has_ended && !run_.machines.has_used_network(machine)))
    run_.count(tested_);
  else if (has_ended)
    tested_.why_none =
        "no node has sent it a byte; is its port right, or do they need a `warm_up_ms`?";
}

void OwnChecks::answered(Party machine) {
  const auto copy = copies_.find(machine);
  if (copy == copies_.end()) return;
  copy->second.was_answered = true;
  answered_at_ = now();
}

bool OwnChecks::look(Party machine) {
  if (stage_ == Stage::recovery && copies_.contains(machine) && copies_.at(machine).id != 0)
    has_tried_again_ = has_tried_again_ || run_.machines.has_used_network(machine);
  if (const auto statement = statements_.find(machine); statement != statements_.end()) {
    Channel& command = *statement->second.command;
    if (command.received().empty()) return false;
    statement->second.output += command.received();
    command.consume(command.received().size());
  }
  return copies_.contains(machine) || machine == run_.world.stranger();
}

bool OwnChecks::take(Party machine, const Exit& exit) {
  if (exit.command.kind != CommandKind::test) {
    if (exit.command.kind != CommandKind::agree) return false;
    if (exit.command.number != round_number_ || !statements_.contains(machine)) return true;
    Statement& statement = statements_.at(machine);
    run_.machines.note(machine,
                       "`agree` prints: " +
                           statement.output.substr(0, statement.output.find_last_not_of('\n') + 1));
    statement.error = failure_of(machine, exit, "").sentence;
  } else if (stage_ >= Stage::finally) {
    finally_error_ = failure_of(machine, exit, "");
  } else {
    Copy& copy = copies_.at(machine);
    const Failure failure = failure_of(machine, exit, "copy " + std::to_string(copy.id) + ": ");
    if (exit.status != 0)
      run_.violate(kTestPasses, {"the test fails: " + failure.sentence, failure.group});
    count_copy(machine, true);
    start_later(copy, failover_.us() / 2);
  }
  return true;
}

// ---- the end

bool OwnChecks::goes_on(bool can_recover) {
  const Time deadline = run_.checker.evidence().must_succeed_from;
  const Time faults_over_at(can_recover ? deadline.us() - recover_within_.us() : 0);
  const auto has_waited = [&](Duration so_long) {
    return now() >= std::max(stage_began_at_, faults_over_at) + so_long;
  };
  // The runner does not wait for faults that an event sets off.
  const auto is_past = [&](const PlannedFault& fault) { return now() >= fault.at + failover_; };
  if (stage_ == Stage::faults && now() >= Time() + failover_ &&
      std::ranges::all_of(run_.plan.faults, is_past))
    enter(Stage::last_copies);
  if (stage_ == Stage::recovery)
    judge_recovery(faults_over_at, can_recover, has_waited(recover_within_));
  if (stage_ == Stage::last_copies)
    end_copies(faults_over_at, can_recover, has_waited(recover_within_));
  if (stage_ >= Stage::quiet && stage_ != Stage::done && !can_recover) {
    run_.remark("too few nodes were left to recover, so nothing was checked at the end");
    enter(Stage::done);
  }
  if (stage_ == Stage::quiet &&
      has_waited(microseconds(FinalReads::kQuietFailovers * failover_.us()))) {
    enter(system_.finally ? Stage::finally : Stage::agree);
    if (system_.finally) start(run_.world.stranger(), *system_.finally, ++last_id_);
  }
  if (stage_ == Stage::finally)
    judge_finally(faults_over_at >= stage_began_at_, has_waited(recover_within_));
  if (stage_ == Stage::agree) compare_nodes(has_waited(recover_within_));
  return stage_ != Stage::done && run_.checker.verdict().sound();
}

void OwnChecks::end_copies(Time faults_over_at, bool can_recover, bool is_overdue) {
  for (auto& [machine, copy] : copies_) {
    if (copy.id != 0 && !is_overdue) return;
    if (std::exchange(copy.id, 0) == 0) continue;
    count_copy(machine, false);
    stop(machine,
         "a copy of the test still ran `recover_within_ms` after the faults, and was killed");
  }
  if (!can_recover || answered_at_.value_or(Time::never()) >= faults_over_at)
    return enter(system_.finally || system_.has_agree() ? Stage::quiet : Stage::done);
  enter(Stage::recovery);
  for (auto& [machine, copy] : copies_) start_later(copy, 1000);
}

// The nodes have answered the test before, but not since the last fault.
void OwnChecks::judge_recovery(Time faults_over_at, bool can_recover, bool is_overdue) {
  if (can_recover && answered_at_ < faults_over_at) {
    if (!is_overdue) return;
    if (has_tried_again_)
      run_.checker.violate(EventuallyServes::kAbout,
                           "no node answers the test for " +
                               std::to_string(run_.scenario.recover_within_ms) +
                               " ms after the last fault");
    answered_at_.reset();
  }
  enter(Stage::last_copies);
}

void OwnChecks::judge_finally(bool is_disturbed, bool is_overdue) {
  if (!finally_error_ && !is_overdue) return;
  const Party machine = run_.world.stranger();
  const auto last = run_.output.take(machine, {CommandKind::test});
  has_hung_ = !finally_error_ && !is_disturbed;
  if (finally_error_ && finally_error_->sentence.empty())
    run_.count(audited_);
  else if (is_disturbed)
    stop(machine, "a late fault struck while `finally` ran, so its failure was not counted");
  else if (!finally_error_)
    run_.checker.violate(kFinallyPasses,
                         "`finally` does not end within " +
                             std::to_string(run_.scenario.recover_within_ms) + " ms" +
                             (last ? "; it has said: " + reading::shown(*last, 300) : ""));
  else
    run_.violate(kFinallyPasses,
                 {"`finally` fails: " + finally_error_->sentence, finally_error_->group});
  enter(system_.has_agree() ? Stage::agree : Stage::done);
}

// In rounds, so that only outputs of the same moment are compared. Pauses grow with the wait.
void OwnChecks::compare_nodes(bool is_overdue) {
  if (statements_.empty() && now() >= round_at_) {
    round_at_ = now();
    ++round_number_;
    for (Party node = 1; node <= system_.nodes.size(); ++node)
      if (system_.nodes[node - 1].agree && contains(run_.status.healthy_nodes(), NodeId(node)))
        statements_[node].command = run_.machines.start(node, *system_.nodes[node - 1].agree,
                                                        {CommandKind::agree, round_number_});
    run_.machines.arm();
    if (statements_.empty() && is_overdue) return enter(Stage::done);
  }
  for (auto& [node, statement] : statements_)
    if (!statement.error && run_.status.started_at(NodeId(node)) > round_at_)
      statement.error = system_.name_of(node) + " was restarted meanwhile";
  const auto runs = [](const auto& entry) { return !entry.second.error; };
  if (statements_.empty() ||
      (std::ranges::any_of(statements_, runs) && now() < round_at_ + recover_within_))
    return;
  std::string problem;
  for (const Role& role : system_.roles)
    if (problem.empty()) problem = disagreement(role.nodes);
  if (!problem.empty() && is_overdue) {
    has_hung_ = std::ranges::any_of(statements_, runs);
    run_.checker.violate(kAgreesAtEnd, problem);
  }
  if (problem.empty()) count_agreement();
  round_at_ = now() + microseconds((now() - stage_began_at_).us() / 2);
  statements_.clear();
  if (problem.empty() || is_overdue) enter(Stage::done);
}

void OwnChecks::count_agreement() {
  compared_.why_none = "it has run on only one node";
  const Role* before = nullptr;
  for (const auto& [node, statement] : statements_) {
    const Role* const role = &run_.status.role(NodeId(node));
    if (std::exchange(before, role) != role) continue;
    if (statement.output.find_first_not_of(" \t\r\n") != std::string::npos)
      return run_.count(compared_);
    compared_.why_none = "it has printed nothing on its standard output";
  }
}

// Among the nodes of one role. Empty: there is none.
std::string OwnChecks::disagreement(NodeSet peers) const {
  const std::vector<std::pair<unsigned, const Statement&>> all(
      statements_.lower_bound(first_of(peers).value()),
      statements_.upper_bound(std::bit_width(peers)));
  if (all.empty()) return {};
  const std::string ms = std::to_string(run_.scenario.recover_within_ms) + " ms";
  const auto& [first, of_first] = all.front();
  std::size_t at = std::string::npos;
  for (const auto& [node, statement] : all) {
    if (!statement.error)
      return "`agree` does not end on " + system_.name_of(node) + " within " + ms;
    if (!statement.error->empty()) return "`agree` keeps failing: " + *statement.error;
    at = std::min(at,
                  first_difference(of_first.output, first, statement.output, node, system_.roles));
  }
  if (at == std::string::npos) return {};
  std::string text = "the nodes still disagree " + ms + " after the faults:";
  for (const auto& [node, statement] : all)
    text += (node == first ? " " : ", ") + system_.name_of(node) + " prints " +
            excerpt(statement.output, at);
  return text;
}

void OwnChecks::add_coverage(Coverage& to) const {
  if (system_.test) to.evidence["test"] = tested_;
  if (system_.finally) to.evidence["finally"] = audited_;
  if (system_.has_agree()) to.evidence["agree"] = compared_;
  if (system_.test && !answered_at_)
    to.not_looked_at.emplace_back("what the test asks: no node has sent it a byte");
}

}  // namespace quorate::sim::program
