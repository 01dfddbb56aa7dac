#include "sim/program/cluster/own_checks.h"

#include <algorithm>

#include "reports/model/warning.h"
#include "sim/harness/check/eventually_serves.h"
#include "sim/harness/check/final_reads.h"
#include "sim/program/cluster/client_machines.h"
#include "sim/program/output/command_kinds.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// An idle end costs at most as much as a few runs, so a sweep hardly notices it.
constexpr std::uint64_t kSeedsPerIdleRun = 16;
constexpr Duration kIdleTime = milliseconds(90'000);  // more than the usual timers of a minute
constexpr std::uint64_t kMostIdleEvents = 10'000;

}  // namespace

OwnChecks::OwnChecks(const ProgramRun& run, NodeLives& lives, Drill& drill, bool may_idle)
    : run_(run),
      system_(run.system),
      failover_(milliseconds(system_.failover_ms)),
      recover_within_(milliseconds(run.scenario.recover_within_ms)),
      lives_(lives),
      drill_(drill),
      may_idle_(may_idle),
      recovery_(run, lives),
      agreement_(run) {}

void OwnChecks::begin(std::uint32_t copies) {
  copies = std::min(std::max(copies, 2U), static_cast<std::uint32_t>(system_.max_clients));
  for (Party machine = kFirstClient; system_.has_test() && machine < kFirstClient + copies;
       ++machine)
    start_later(copies_[machine], 1000);
  wake();
}

std::uint64_t OwnChecks::draw(std::uint64_t bound) {
  return run_.world.choice().below(bound, Purpose::program_test, 0, draws_++);
}

void OwnChecks::enter(Stage stage) {
  stage_ = stage;
  stage_began_at_ = now();
  has_tried_again_ = false;
  late_try_at_ = Time::never();
  lives_.suspend_jobs(false);
}

// So that must_continue() is asked even while all programs sleep.
void OwnChecks::tick() {
  if (now() < ticks_at_) return;
  ticks_at_ = now() + microseconds(failover_.us() / 2);
  run_.world.set_alarm(ticks_at_, World::kBackendAlarm);
}

// In this stage, and since the faults.
bool OwnChecks::has_waited(Duration so_long) const {
  return now() >= std::max(stage_began_at_, aftermath_.faults_over_at) + so_long;
}

// ---- commands on clients' machines

void OwnChecks::start_later(Copy& copy, std::int64_t most_us) {
  copy = {now() + microseconds(most_us / 8 + static_cast<std::int64_t>(draw(most_us * 7 / 8)))};
  run_.world.set_alarm(copy.starts_at, World::kBackendAlarm);
}

void OwnChecks::wake() {
  if (is_ending() || (stage_ == Stage::faults && system_.has_own_checks())) tick();
  for (auto& [machine, copy] : copies_) {
    if ((stage_ != Stage::faults && stage_ != Stage::serving) || copy.starts_at > now()) continue;
    copy = {.id = ++last_id_};
    copy.command = draw_command();
    started_at_[copy.command] = now();
    if (started_at_.size() > 1) lives_.set_oldest_test(std::ranges::min(started_at_));
    start(machine, system_.tests[copy.command], id_of_test(copy.command), copy.id);
  }
}

// " (command 2)", or nothing if `test` is only one.
std::string OwnChecks::name_of(std::size_t command) const {
  return system_.tests.size() > 1 ? " (command " + std::to_string(command + 1) + ')' : "";
}

// The commands of `test` that a node has answered, but not since the faults.
std::vector<std::size_t> OwnChecks::unanswered() const {
  std::vector<std::size_t> commands;
  for (const auto& [command, at] : answered_at_)
    if (at < aftermath_.faults_over_at) commands.push_back(command);
  return commands;
}

// The first copies take the commands in turn, so that a few runs have evidence for each. So do
// those that load a node which has failed.
std::size_t OwnChecks::draw_command() {
  const std::size_t count = system_.tests.size();
  if (const auto open = unanswered(); stage_ == Stage::serving && !open.empty())
    return open[last_id_ % open.size()];
  if (recovery_.is_loading()) return std::ranges::min_element(started_at_) - started_at_.begin();
  return last_id_ <= count || count == 1 ? (run_.plan.world.seed + last_id_) % count : draw(count);
}

void OwnChecks::start(Party machine, const SystemCommand& command, CommandId which,
                      std::uint64_t id) {
  const bool is_copy = which != kFinally, has_faults = stage_ == Stage::faults;
  const NodeSet asked = system_.asked_role().nodes;
  const NodeSet healthy = has_faults ? 0 : asked & run_.status.healthy_nodes();
  std::uint64_t nth = draw(count_of(asked));
  while (healthy != 0 && !contains(healthy, nth_of(asked, nth))) ++nth;
  const Party node = nth_of(asked, nth).value();
  const bool takes_side = has_faults && draw(2) == 0;
  run_.machines.place_client(machine, takes_side ? node : machine);
  run_.journal.note(machine, (is_copy ? "starts copy " + std::to_string(id) + " of the test"
                                      : std::string("starts `finally`")) +
                                 (takes_side ? ", on the side of " + system_.name_of(node) : ""));
  run_.output.forget(machine);
  run_.machines.start(machine,
                      filled_late(filled_late(command, "id", std::to_string(id)), "node",
                                  to_text(address_of(node))),
                      which);
  run_.machines.arm();
}

void OwnChecks::stop(Party machine, const std::string& remark) {
  run_.journal.note(machine, remark);
  run_.remark(remark);
  run_.machines.kill(machine);
  run_.machines.arm();
}

OwnChecks::CommandEnd OwnChecks::read_end(Party machine, const Exit& exit,
                                          const std::string& whose) {
  const std::string words = whose + end_of(machine, exit, system_.roles);
  run_.journal.note(machine, words);
  CommandEnd result{
      run_.output.process_end(machine, exit), {}, run_.output.summary_of(machine, exit)};
  if (exit.status != 0) result.failure = run_.output.failure_of(machine, exit, whose);
  return result;
}

// A pipe may have lost the exit code, or the script may expect that failure: only its author knows.
void OwnChecks::warn_of_ignored_failure(Party machine, const std::string& command) const {
  constexpr std::size_t kLongestLine = 200;
  std::optional<FailedFramework> failed = run_.facts.failed_framework(machine);
  if (!failed) return;
  const std::string program = without_folder(failed->words.front());
  failed->words.front().clear();
  const Secrets& secrets = system_.all_secrets.values;
  const std::string line =
      secrets.hidden_in(program) + with_numbers_masked(secrets.hidden_in(join(failed->words, " ")));
  run_.observations[{
      .kind = Observation::Kind::caveat,
      .text = command + " goes on after this has failed: " + reading::shown(line, kLongestLine),
      .warning = reports::WarningName::ignored_failure,
      .reason = "Let " + command + " exit with that error" +
                (failed->is_under_bash ? "; a pipe needs `set -o pipefail`." : ".") +
                R"( If it is expected, add "allow": "ignored_failure" to the system file.)"}] = 1;
}

// A copy that has tried the network in vain has only seen that the nodes are down.
void OwnChecks::count_copy(Party machine, bool has_ended) {
  const Copy& copy = copies_.at(machine);
  reports::PromiseEvidence& own = tested_by_command_[copy.command];
  if (copy.was_answered || (has_ended && !run_.facts.has_used_network(machine))) {
    run_.count(tested_);
    run_.count(own);
    count_survival();
  } else if (has_ended) {
    own.why_none = tested_.why_none =
        "no node has sent it a byte; is its port right, do they need a `warm_up_ms`, or does its "
        "request end them?";
  }
}

// One of the user's checks has passed now.
void OwnChecks::count_survival() {
  checks_after_loss_ += now() >= run_.checker.evidence().lost_from ? 1 : 0;
  checks_after_damage_ += now() >= run_.checker.evidence().damaged_from ? 1 : 0;
}

void OwnChecks::answered(Party machine) {
  const auto copy = copies_.find(machine);
  if (copy == copies_.end()) return;
  copy->second.was_answered = true;
  // Its tries so far show nothing about any other command.
  if (std::ranges::contains(unanswered(), copy->second.command)) late_try_at_ = Time::never();
  answered_at_[copy->second.command] = now();
}

bool OwnChecks::look(Party machine) {
  if (stage_ == Stage::serving && copies_.contains(machine)) watch_tries(machine);
  agreement_.look(machine);
  return copies_.contains(machine) || machine == run_.world.stranger();
}

bool OwnChecks::take(Party machine, const Exit& exit) {
  if (exit.command.kind != CommandKind::test)
    return recovery_.take(machine, exit) || agreement_.take(machine, exit);
  if (stage_ == Stage::finally) {
    audit_ = read_end(machine, exit, "");
    return true;
  }
  Copy& copy = copies_.at(machine);
  const auto [end, failure, summary] =
      read_end(machine, exit, "copy " + std::to_string(copy.id) + name_of(copy.command) + ": ");
  if (judge_end(end, {}) == Judgement::violation)
    run_.violate(kTestPasses, failure.after("the test fails: "));
  else
    warn_of_ignored_failure(machine, "`test`" + name_of(copy.command));
  count_copy(machine, true);
  const Duration pause = stage_ == Stage::serving ? run_.pause_of_wait(stage_began_at_)
                                                  : microseconds(failover_.us() / 2);
  start_later(copy, pause.us());
  return true;
}

// ---- the end

// The runner does not wait for faults that an event sets off. Clients have had their final reads.
bool OwnChecks::are_faults_past() {
  const auto is_past = [&](const PlannedFault& fault) { return now() >= fault.at + failover_; };
  if (!system_.has_own_checks()) return true;
  if (now() < Time() + failover_ || !std::ranges::all_of(run_.plan.faults, is_past)) return false;
  return !drill_.needs_copies() && !(system_.has_test() && aftermath_.can_recover &&
                                     recovery_.nodes_needing_load(aftermath_.faults_over_at) != 0);
}

// Each node gets each kind of request; one that clients do not ask is reached through the others.
// A further write for any node shows that the system as a whole still serves. But after a start
// reads come first, or writes would replace the stored values that make the node fail.
void OwnChecks::plan_extra_requests(NodeSet nodes) {
  using enum ExtraLoad::Next;
  bool are_reads_first = false;
  for (const NodeId node : EachOf{nodes})
    are_reads_first =
        are_reads_first || (run_.status.role(node).is_asked && lives_.is_newly_loaded(node));
  const bool writes = !are_reads_first || now() >= writes_again_at_;
  if (writes) {
    writes_again_at_ = now() + microseconds(recover_within_.us() / 4);
    extra_requests_.push_back({write});
  }
  for (const NodeId node : EachOf{nodes}) {
    const NodeId aim = run_.status.role(node).is_asked ? node : NodeId();
    if (writes) extra_requests_.push_back({write, aim});
    extra_requests_.push_back({read, aim});
    for (const WriteKind& kind : writes ? other_writes_of(system_) : std::vector<WriteKind>())
      extra_requests_.push_back({write, aim, kind.wish});
  }
}

// A round of requests, twice in a failover.
ExtraLoad OwnChecks::extra_load(Time faults_over_at) {
  using enum ExtraLoad::Next;
  // Further writes could bring back what a drill has just taken. And a node that fails because of a
  // cut must not end the run before the client has had its turn to notice that.
  if (!system_.has_client() || drill_.was_injected_last() || drill_.has_cut_off()) return {};
  if (requests_after_idling_ > 0) return {--requests_after_idling_ > 0 ? read : write};
  const NodeSet nodes = recovery_.nodes_needing_load(faults_over_at);
  if (nodes == 0) return {};
  if (extra_requests_.empty()) {
    if (now() < loads_at_) return {wait};
    if (loads_at_ == Time()) writes_again_at_ = now() + microseconds(recover_within_.us() / 4);
    loads_at_ = now() + microseconds(failover_.us() / 2);
    run_.world.set_alarm(loads_at_, World::kBackendAlarm);
    plan_extra_requests(nodes);
  }
  const ExtraLoad next = extra_requests_.front();
  extra_requests_.pop_front();
  return next;
}

bool OwnChecks::must_continue(const Aftermath& aftermath) {
  aftermath_ = {std::max({aftermath.faults_over_at, drill_.injected_at(), idled_until_}),
                aftermath.can_recover};
  // `finally` is left to end first, so that it leaves nothing half done.
  const bool is_outdated = stage_ >= Stage::recovery && stage_ != Stage::finally &&
                           aftermath_.faults_over_at > judged_after_;
  if (is_outdated || (stage_ == Stage::faults && are_faults_past())) enter(Stage::last_copies);
  if (stage_ == Stage::serving) judge_serving();
  if (stage_ == Stage::last_copies) end_copies();
  if (stage_ == Stage::recovery) await_recovery();
  if (stage_ == Stage::finally) judge_finally();
  if (stage_ == Stage::agree) judge_agreement();
  if (stage_ == Stage::idle) idle();
  if (is_ending()) tick();
  return stage_ != Stage::done && run_.checker.verdict().sound();
}

void OwnChecks::end_copies() {
  for (auto& [machine, copy] : copies_) {
    if (copy.id != 0 && !has_waited(recover_within_)) return;
    if (std::exchange(copy.id, 0) == 0) continue;
    count_copy(machine, false);
    // If the nodes are gone for good, a script may rightly still be waiting for its retry to pass.
    if (aftermath_.can_recover) warn_of_ignored_failure(machine, "`test`" + name_of(copy.command));
    stop(machine,
         "a copy of the test still ran `recover_within_ms` after the faults, and was killed");
  }
  const auto start_more = [this](Stage stage) {
    enter(stage);
    for (auto& [machine, copy] : copies_) start_later(copy, 1000);
  };
  // Further copies could write again what a drill has just taken.
  if (system_.has_test() && aftermath_.can_recover && !drill_.was_injected_last()) {
    if (recovery_.nodes_needing_load(aftermath_.faults_over_at) != 0)
      return start_more(Stage::faults);
    if (!unanswered().empty()) return start_more(Stage::serving);
  }
  drill_.inject_at_last();
  judged_after_ = aftermath_.faults_over_at =
      std::max(aftermath_.faults_over_at, drill_.injected_at());
  recovery_.begin();
  enter(Stage::recovery);
}

void OwnChecks::watch_tries(Party machine) {
  const Copy& copy = copies_.at(machine);
  if (copy.id == 0 || !run_.machines.is_trying_network(machine) ||
      !std::ranges::contains(unanswered(), copy.command))
    return;
  has_tried_again_ = true;
  if (has_waited(microseconds(recover_within_.us() / 2)))
    late_try_at_ = std::min(late_try_at_, now());
}

// The nodes have answered the test before, but not since the last fault. An early try shows
// nothing, as they were still recovering. So a test that pauses after it gets more time for
// another.
void OwnChecks::judge_serving() {
  constexpr std::int64_t kMostPeriods = 4;
  if (aftermath_.faults_over_at > stage_began_at_)
    return enter(Stage::last_copies);  // a late fault
  if (aftermath_.can_recover && !unanswered().empty()) {
    for (const auto& [machine, copy] : copies_) watch_tries(machine);
    if (!has_waited(recover_within_)) return;
    const std::string since = kAfterFaults.in(run_.checker.evidence());
    if (late_try_at_ == Time::never()) {
      if (has_tried_again_ && !has_waited(microseconds(kMostPeriods * recover_within_.us())))
        return;
      if (has_tried_again_)
        run_.remark("no node has answered the test " + since + ", but it has hardly tried");
    } else {
      if (now() < late_try_at_ + microseconds(recover_within_.us() / 4)) return;
      run_.checker.violate(EventuallyServes::kAbout,
                           "no node answers the test" + name_of(unanswered().front()) + " for " +
                               std::to_string(run_.scenario.recover_within_ms) + " ms " + since);
    }
    for (const std::size_t command : unanswered()) answered_at_.erase(command);
  }
  enter(Stage::last_copies);
}

void OwnChecks::waive(std::string_view check) const {
  run_.checker.verdict().waive(check, "too few nodes were left to recover");
}

// A system that has lost nodes and need not serve without them need not be ready either. But
// `survives_minority` says that its data is still there, and that is for `finally` to check.
void OwnChecks::await_recovery() {
  const bool has_last_checks = system_.finally || system_.has_agree();
  if (aftermath_.can_recover) {
    if (!recovery_.is_complete(aftermath_.faults_over_at, has_waited(recover_within_))) return;
  } else if (!system_.finally || !system_.survives_minority ||
             !run_.status.has_healthy_majorities()) {
    if (system_.finally) waive("`finally`");
    if (system_.has_agree()) waive("`agree`");
    return enter(Stage::done);
  }
  if (!has_last_checks) return end_checks();
  if (!has_waited(microseconds(FinalReads::kQuietFailovers * failover_.us()))) return;
  begin_last_checks();
}

// They are repeated while nodes fail under them, which have `recover_within_ms` to stop that. Each
// node may fail once, since the checks may not have reached it before.
void OwnChecks::begin_last_checks() {
  first_last_check_at_ = std::min(first_last_check_at_, now());
  const Time since = std::max(first_last_check_at_, aftermath_.faults_over_at);
  if (now() >= since + recover_within_)
    for (const NodeId node : EachOf{run_.status.healthy_nodes()})
      if (lives_.has_failed_since(node, since)) run_.status.set_overdue(node, true);
  if (!system_.finally) {
    agreement_.begin();
    return enter(Stage::agree);
  }
  audit_.reset();
  enter(Stage::finally);
  start(run_.world.stranger(), *system_.finally, kFinally, ++last_id_);
}

bool OwnChecks::has_failure_spoiled(const char* check) {
  if (!aftermath_.can_recover || !lives_.has_failed_since(stage_began_at_)) return false;
  run_.journal.note(run_.world.stranger(),
                    std::string("a node has failed while ") + check + " ran, so it is run again");
  return true;
}

void OwnChecks::judge_finally() {
  if (!audit_ && !has_waited(recover_within_)) return;
  const Party machine = run_.world.stranger();
  const bool is_disturbed = aftermath_.faults_over_at > judged_after_;
  const bool has_node_failed = aftermath_.can_recover && lives_.has_failed_since(stage_began_at_);
  const Judgement judgement =
      audit_ ? judge_end(audit_->end, {.is_disturbed = is_disturbed || has_node_failed})
             : Judgement::ordinary;
  if (judgement == Judgement::violation) {
    run_.violate(kFinallyPasses, audit_->failure.after("`finally` fails: "));
  } else if (is_disturbed) {
    if (judgement != Judgement::ordinary) run_.count_excuse(judgement, audit_->summary);
    stop(machine, "a late fault struck while `finally` ran, so it was run again");
    return enter(Stage::last_copies);
  } else if (has_failure_spoiled("`finally`")) {
    if (judgement != Judgement::ordinary) run_.count_excuse(judgement, audit_->summary);
    if (!audit_) stop(machine, "`finally` did not end, but a node had failed meanwhile");
    return enter(Stage::last_copies);
  } else if (audit_) {
    warn_of_ignored_failure(machine, "`finally`");
    run_.count(audited_);
    count_survival();
  } else {
    run_.violate(kFinallyPasses,
                 run_.output.hang_of(machine, kFinally,
                                     "`finally` does not end within " +
                                         std::to_string(run_.scenario.recover_within_ms) + " ms"),
                 recover_within_);
  }
  if (system_.has_agree() && !aftermath_.can_recover) waive("`agree`");
  if (!system_.has_agree() || !aftermath_.can_recover) return end_checks();
  agreement_.begin();
  enter(Stage::agree);
}

void OwnChecks::judge_agreement() {
  // Only if need be: a server that ends with 0 now and then looks like a periodic job, too.
  lives_.suspend_jobs(agreement_.needs_quiet());
  if (!agreement_.compare(has_waited(recover_within_))) return;
  if (has_failure_spoiled("`agree`")) return enter(Stage::last_copies);
  if (agreement_.has_evidence()) count_survival();
  end_checks();
}

// Most runs are over within seconds, but a node may fail when a timer runs out much later.
void OwnChecks::end_checks() {
  const bool idles = may_idle_ && idled_until_ == Time() && aftermath_.can_recover &&
                     run_.plan.world.seed % kSeedsPerIdleRun == kSeedsPerIdleRun - 1;
  enter(idles ? Stage::idle : Stage::done);
  idle_from_event_ = run_.world.happenings();
  if (!idles) return;
  run_.journal.note_idling();
  run_.world.set_alarm(now() + kIdleTime, World::kBackendAlarm);
}

// A node may also hang by then. So a client reads and writes once more, and all checks are
// repeated.
void OwnChecks::idle() {
  if (now() < stage_began_at_ + kIdleTime &&
      run_.world.happenings() <= idle_from_event_ + kMostIdleEvents)
    return;
  aftermath_.faults_over_at = idled_until_ = now();
  requests_after_idling_ = 2;
  enter(Stage::last_copies);
}

void OwnChecks::add_coverage(Coverage& to) const {
  if (system_.has_test()) to.evidence["test"] = tested_;
  for (std::size_t nth = 0; system_.tests.size() > 1 && nth < system_.tests.size(); ++nth)
    to.evidence["test" + name_of(nth)] = tested_by_command_[nth];
  if (system_.finally) to.evidence["finally"] = audited_;
  if (system_.has_agree()) agreement_.add_evidence(to.evidence);
  if (system_.has_test() && answered_at_.empty())
    to.not_looked_at.emplace_back("what the test asks: no node has sent it a byte");
  if (system_.has_test() && !system_.finally)
    to.not_looked_at.emplace_back(
        "that the system serves again: even an error counts as an answer to `test`; add a "
        "`finally` that must succeed");
  if (idled_until_ == Time())
    to.not_looked_at.emplace_back("late timers: only one seed in 16 ends with 90 s of quiet");
  if (system_.has_client()) return;  // then its answers are the evidence for these
  const auto add = [&](const char* promise, std::uint64_t checks, Time from,
                       const std::string& fault) {
    const bool had_fault = from != Time::never();
    if (system_.promises.contains(promise))
      to.evidence[promise] = {"check", checks, checks,
                              (had_fault ? "no check has run after " : "no run had ") + fault,
                              had_fault};
  };
  const Evidence& evidence = run_.checker.evidence();
  for (const char* promise : {"survives_minority", "serves_without_minority"})
    add(promise, checks_after_loss_, evidence.lost_from, "the permanent loss of a node");
  add("survives_damage", checks_after_damage_, evidence.damaged_from, "disk corruption");
}

}  // namespace quorate::sim::program
