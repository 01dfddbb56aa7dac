#include "sim/program/preflight/trial_run.h"

#include <algorithm>
#include <deque>

#include "core/base/bad_input.h"
#include "reports/model/result.h"
#include "reports/model/warning.h"
#include "reports/text/differences_text.h"
#include "reports/text/failure_screen.h"
#include "sim/harness/check/always_alive.h"
#include "sim/harness/check/always_applied_alike.h"
#include "sim/harness/check/always_one_leader.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/run/trace.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/cluster/end_rules.h"
#include "sim/program/output/assertions.h"
#include "sim/program/preflight/idle_nodes.h"
#include "sim/program/preflight/node_errors.h"
#include "sim/program/system/date.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/supervisor.h"

namespace quorate::sim::program {

namespace {

// In the words of OpenSSL, Go, Java, Node and rustls.
bool doubts_date(std::string_view text) {
  return std::ranges::any_of(
      reading::Words{"not yet valid", "NotYetValid", "NOT_YET_VALID", "NotValidYet",
                     "not valid yet", "certificate has expired", "CertificateExpired"},
      [&](std::string_view words) { return contains_ignoring_case(text, words); });
}

class TrialRun {
 public:
  TrialRun(const NodeKind& kind, const System& system, const Scenario& calm)
      : kind_(kind), system_(system), calm_(calm), idle_(system) {}

  void make(Prepared& prepared) {
    RunResult run;
    try {
      RunOptions options{.records_events = true,
                         .on_event = [this](const RunEvent& event) { see(event); },
                         .wants_failure_details = true};
      run = run_one(kind_, calm_, calm_.seed, options);
    } catch (const FaultySystem& why) {
      throw BadInput(why.what() + hints(why.what()));
    } catch (const CannotRun& why) {
      throw CannotRun(why.what() + hints(why.what()));  // in the set-up
    }
    remarks_ = texts_of(run.coverage.observations, Observation::Kind::remark);
    reports::Observations warnings = run.coverage.observations;
    std::erase_if(warnings, [](const auto& one) {
      return one.first.warning != reports::WarningName::leftover_data;
    });
    for (const auto& [warning, count] : warnings) remarks_.push_back("Note that " + warning.text);
    if (!never_stays_up(run))
      for (const std::string& end : run.coverage.excused_errors)
        remarks_.push_back("Meanwhile " + end);
    has_node_failed_ = never_stays_up(run) ||
                       (run.violated() && run.violated()->check == AlwaysAlive::kAbout.name);
    if (run.is_bad_input()) throw BadInput(explained(run.cannot_run(), run));
    if (Supervisor::calls_off()) return;
    const Observation* const ambiguous = reports::first_ambiguous_answer(run.coverage.observations);
    if (ambiguous != nullptr && !is_confirmed_ && !run.violated())
      throw CannotRun(ambiguous->text + ". " + ambiguous->reason);
    const reports::Differences& differences = run.failure_details.differences;
    const bool lacks_group_traffic = reports::lacks_group_traffic(differences);
    if (ambiguous != nullptr || works(run)) {
      if (lacks_group_traffic && fails_in_isolation(run))
        throw CannotRun(
            explained("even without faults the run fails, and no node has reached another", run));
      prepared.warnings.merge(warnings);
      if (run.has_failed() && !prepared.failed_trial)
        prepared.failed_trial = {calm_.file, calm_.seed};
      if (!has_node_failed_ && !run.is_given_up()) idle_.find(kind_, calm_, prepared);
      return;
    }
    if (!run.cannot_run().empty())
      throw CannotRun(reports::with_differences(
          run.cannot_run() + " (" + calm_.file + ", seed " + std::to_string(calm_.seed) + ')',
          differences));
    const std::string message = explained(
        never_stays_up(run)    ? "even without faults a machine does not stay up and ready"
        : system_.has_client() ? "even without faults no write is confirmed"
                               : "even without faults the run fails before a node has answered",
        run);
    const auto missing =
        texts_of(run.coverage.observations, Observation::Kind::missing_call, /*with_minor=*/false);
    if (lacks_group_traffic || !missing.empty()) throw CannotRun(message);
    throw BadInput(message);
  }

 private:
  static bool never_stays_up(const RunResult& run) {
    return run.violated() && run.violated()->check == kEventuallyUp.name;
  }

  // False: a sweep would only show that the system file or a command is wrong.
  bool works(const RunResult& run) const {
    if (never_stays_up(run)) return false;
    if (is_confirmed_) return true;
    // The nodes' own words show a bug, whether or not the client works.
    for (const About& check :
         {kAssertionsHold, AlwaysOneLeader::kAbout, AlwaysAppliedAlike::kAbout})
      if (run.violated() && run.violated()->check == check.name) return true;
    // WarmUps has already told a crash in the warm-up from a command that can't start.
    if (has_node_failed_ && system_.starts_early && run.violated()->at == Time()) return true;
    // A signal has struck machine code: unlike an exception, that rarely comes of a wrong command.
    if (has_node_failed_ && run.violated()->finding.is_native_crash) return true;
    if (system_.has_client() || !run.cannot_run().empty()) return false;
    return !run.violated() || is_answered_ || run.violated()->check != AlwaysAlive::kAbout.name;
  }

  // Nodes that talk to each other have evidently found their peers without multicast. And a crash
  // is a bug, whatever the network does.
  bool fails_in_isolation(const RunResult& run) const {
    return run.violated() && !has_node_failed_ && system_.nodes.size() > 1 && !have_nodes_talked_;
  }

  void see(const RunEvent& event) {
    constexpr std::size_t kLines = 4;
    has_begun_ = true;
    idle_.see(event);
    errors_.see(event);
    is_confirmed_ = is_confirmed_ || (event.type == RunEvent::Type::answer && event.is_write &&
                                      event.outcome == Outcome::ok);
    if (event.type == RunEvent::Type::send) {
      is_answered_ = is_answered_ || is_client(event.peer);
      have_nodes_talked_ =
          have_nodes_talked_ ||
          (!is_client(event.party) && !is_client(event.peer) && event.party != event.peer);
    }
    if (event.text.empty()) return;
    doubts_date_ = doubts_date_ || (!is_confirmed_ && doubts_date(event.text));
    if (!is_client(event.party) || event.is_routine || event.salience == RunEvent::Salience::low)
      return;
    last_lines_.push_back(trace_line(event, calm_));
    if (last_lines_.size() > kLines) last_lines_.pop_front();
  }

  std::string hints(const std::string& problem) const {
    std::string text;
    if (const TextsByName& chosen = extras_of(calm_).chosen; !chosen.empty())
      text += "\n\nThis is with " + words_of_choice(chosen) + '.';
    if (doubts_date_ || doubts_date(problem))
      text += "\n\nA certificate is not valid on the simulated date, " + system_.date +
              ". The system file can set another, such as the day after it was made: "
              R"("date": "YYYY-MM-DD".)";
    else if (has_node_failed_ || !has_begun_)
      text += hint_on_date(system_);
    for (const std::string& remark : remarks_) text += "\n\n" + remark + '.';
    if (system_.has_test() && !is_answered_ && has_begun_ && !has_node_failed_)
      text += "\n\nA test must expect nodes that are down or still starting, and then exit with 0.";
    for (const std::string& hint : hints_for(system_, problem + errors_.text(system_)))
      text += "\n\n" + hint;
    if (is_confirmed_ && !has_node_failed_ && remarks_.empty() && !system_.hint_on_reads.empty())
      text += "\n\n" + system_.hint_on_reads;
    return text;
  }

  // A faulty client ends the run without a violation, so its last requests replace the story.
  std::string explained(const std::string& problem, const RunResult& run) const {
    std::string text = problem + "\n\n";
    reports::Screen next(reports::kScreenColumns, reports::kLabelColumns);
    if (const auto told = run.violated() ? retell(kind_, calm_, calm_.seed, run) : std::nullopt) {
      text += reports::failure_screen(*told, reports::kScreenLines, {});
      next.wrap("advice", run.violated()->remedy);
    } else {
      if (run.violated()) text += run.violated()->sentence + '\n';
      for (const std::string& line : last_lines_) text += line + '\n';
      text = reports::with_differences(text, run.failure_details.differences) + '\n';
    }
    next.verbatim("replay", reports::shown_command(kind_.repro(calm_.file, calm_.seed)));
    text += errors_.text(system_) + next.text();
    text.pop_back();
    return text + hints(text);
  }

  const NodeKind& kind_;
  const System& system_;
  const Scenario& calm_;
  IdleNodes idle_;
  NodeErrors errors_;
  std::deque<std::string> last_lines_;  // about the clients
  bool has_begun_ = false, have_nodes_talked_ = false;
  std::vector<std::string> remarks_;
  bool is_confirmed_ = false, is_answered_ = false, doubts_date_ = false, has_node_failed_ = false;
};

}  // namespace

void make_trial_run(const NodeKind& kind, const System& system, const Scenario& calm,
                    Prepared& prepared) {
  TrialRun(kind, system, calm).make(prepared);
}

}  // namespace quorate::sim::program
