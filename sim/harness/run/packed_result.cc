#include "sim/harness/run/packed_result.h"

#include <utility>

#include "sim/harness/check/always_alive.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/run/sanitize.h"
#include "sim/harness/run/users_frames.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/output.h"

namespace quorate::reports {

void members(sim::Packing& each, CycleStep& of) {
  each.all_of(of, of.operation, of.name, of.origin, of.words, of.edge, of.reason);
}
void members(sim::Packing& each, Clue& of) {
  each.all_of(of, of.words, of.event, of.at_us, of.stack, of.node, of.waits_for_lock);
}
void members(sim::Packing& each, ShortStory::Node& of) {
  each.all_of(of, of.name, of.state, of.value, of.last_line, of.status);
}
void members(sim::Packing& each, Difference& of) {
  each.all_of(of, of.kind, of.subject, of.text, of.remedy, of.is_open);
}
void members(sim::Packing& each, Observation& of) {
  each.all_of(of, of.kind, of.text, of.last_words, of.took_ms, of.stated_ms, of.fault,
              of.is_unprovoked_abort, of.warning, of.abort_message, of.is_minor, of.reason);
}
void members(sim::Packing& each, SettingsEvidence& of) {
  each.all_of(of, of.runs, of.runs_with_any, of.why_none);
}
void members(sim::Packing& each, PromiseEvidence& of) {
  each.all_of(of, of.unit, of.judged, of.after_fault, of.why_none, of.is_needed, of.runs,
              of.faults_are_holds, of.by_settings);
}
void members(sim::Packing& each, RunTogether& of) {
  each.all_of(of, of.state, of.skip_reason, of.is_concurrent);
}
void members(sim::Packing& each, SourceLine& of) { each.all_of(of, of.file, of.line); }

}  // namespace quorate::reports

namespace quorate::sim::endings {

void members(Packing& each, Frame& of) {
  each.all_of(of, of.function, of.source, of.origin, of.is_inlined, of.label);
}
void members(Packing& each, Signature& of) {
  each.all_of(of, of.check, of.program, of.role, of.subtest, of.kind, of.message, of.origin,
              of.ending, of.cause_of_loss, of.file, of.line, of.functions, of.waiting,
              of.waits_for_lock, of.wording);
}
void members(Packing& each, Finding& of) {
  each.all_of(of, of.signature, of.message, of.source, of.frames, of.waiting_lines, of.termination,
              of.is_native_crash, of.secret_message);
}

}  // namespace quorate::sim::endings

namespace quorate::sim {

void members(Packing& each, FurtherFailure& of) {
  each.all_of(of, of.sentence, of.test, of.finding);
}
void members(Packing& each, NamedEvent& of) { each.all_of(of, of.node, of.line, of.term); }
void members(Packing& each, Violated& of) {
  each.all_of(of, of.check, of.clause, of.sentence, of.at, of.requests, of.cycle, of.anomaly,
              of.missed_value, of.is_passed_over, of.is_at_extreme_speed, of.also, of.is_loss,
              of.cause_of_loss, of.test, of.waited, of.finding, of.waiting_stacks, of.remedy,
              of.nodes, of.subject, of.detail, of.stuck_stacks, of.throw_stack, of.events,
              of.may_be_gone, of.deadline, of.follows_crash_or_disk_fault);
}
void members(Packing& each, After& of) {
  each.all_of(of, of.node, of.did, of.lsn, of.from_ms, of.wait_us, of.since, of.nth);
}
void members(Packing& each, Opening& of) { each.all_of(of, of.at, of.after); }
void members(Packing& each, CodeAddress& of) {
  each.all_of(of, of.file, of.address, of.function, of.place);
}
void members(Packing& each, ThreadWait& of) {
  each.all_of(of, of.words, of.event, of.stack, of.kind);
}
void members(Packing& each, SeenThread& of) {
  each.all_of(of, of.process, of.name, of.id, of.is_main, of.is_of_runtime, of.has_ended, of.stacks,
              of.slept, of.stack_of_sleep);
}
void members(Packing& each, LateGoroutine& of) {
  each.all_of(of, of.stack, of.was_running, of.list, of.looks, of.runnable_since, of.longest_wait);
}
void members(Packing& each, HeldThread& of) {
  each.all_of(of, of.words, of.event, of.stack, of.fault, of.nth, of.machine, of.until,
              of.calls_of_others, of.thread, of.was_woken, of.others, of.goroutine);
}
void members(Packing& each, Hold& of) {
  each.all_of(of, of.wait_us, of.thread, of.call, of.code, of.for_us, of.count, of.is_whole,
              of.function);
}
void members(Packing& each, MadeHold& of) { each.all_of(of, of.fault, of.hold); }
void members(Packing& each, FailureDetails& of) {
  each.all_of(of, of.holds, of.waits, of.trail, of.output, of.focus, of.have_value, of.had_value,
              of.all_stacks, of.is_deadlock, of.has_lossy_datagrams, of.nodes, of.first_data,
              of.differences);
}

void members(Packing& each, Coverage& of) {
  each.all_of(of, of.probe_counts, of.reached, of.requests, of.observations, of.evidence,
              of.settings, of.not_looked_at, of.excused_errors, of.build_ids, of.costs, of.work,
              of.skip_reason, of.repeats_imports, of.drill, of.sites, of.applying_nodes,
              of.harmless_signs, of.serving_nodes, of.tests);
}
void members(Packing& each, RunEvent& of) {
  each.all_of(of, of.type, of.at, of.party, of.peer, of.text, of.caption, of.is_damaged,
              of.is_routine, of.detail, of.lesson, of.number, of.cause, of.step, of.bytes, of.fault,
              of.lasts, of.affected, of.term, of.request, of.is_write, of.value, of.outcome,
              of.salience, of.is_logged, of.is_alarming, of.printed, of.before_start,
              of.changes_members, of.is_status, of.stage, of.staged_request, of.link_change,
              of.link_peer, of.is_detail);
}
void members(Packing& each, RunResult::Failed& of) {
  each.all_of(of, of.first, of.further, of.signal);
}
void members(Packing& each, RunResult::Aborted& of) {
  each.all_of(of, of.reason, of.blame, of.spoils_all_runs);
}
void members(Packing& each, RunResult::OpenCheck& of) { each.all_of(of, of.name, of.reason); }
void members(Packing& each, RunResult& of) {
  each.all_of(of, of.outcome, of.open_check, of.digest, of.happenings, of.ended_at,
              of.workload_ended_at, of.took_us, of.cpu_us, of.nodes, of.faults, of.fault_fates,
              of.aimed_faults, of.committed, of.answers, of.added_answers, of.coverage, of.events,
              of.history, of.openings, of.failure_details, of.holds, of.worker, of.warm_up_us,
              of.is_of_copy);
}
void members(Packing& each, Branch& of) { each.all_of(of, of.after, of.later_seed, of.spared); }
void members(Packing&, EventSink&) {}
void members(Packing& each, RunOptions& of) {
  each.all_of(of, of.goes_on, of.records_events, of.explains_messages, of.on_event,
              of.records_history, of.lists_openings, of.records_bytes, of.checks_repeats, of.branch,
              of.most_happenings, of.is_abandoned, of.measures_cpu, of.avoids_worker,
              of.wants_failure_details, of.followed_value, of.lists_build_ids, of.lists_holds,
              of.finds_cause_of_loss, of.lists_sites, of.suite_ends_at_us);
}

RunResult result_of(const JobResult& job) {
  RunResult result;
  std::string sentence;
  if (job.death) {
    if (job.death->cause == Death::Cause::slow)
      result.outcome = RunResult::TooLong();
    else
      sentence = words(*job.death) + (job.died_after_others ? kNotAlone : "");
    result.ended_at = Time(job.death->place.at_us);
  } else {
    result = unpacked<RunResult>(job.answer);
    if (result.violated()) add_users_frames(*result.violated());
  }
  const endings::Causes checks = complaints(job.output);
  if (!job.death && !checks.empty()) sentence = checks.front().headline;
  const About& alive = AlwaysAlive::kAbout;
  if (sentence.empty() || result.violated()) return result;
  const int signal = job.death && job.death->cause == Death::Cause::signal ? job.death->code : 0;
  result.outcome =
      RunResult::Failed{{alive.name, alive.clause, sentence, result.ended_at}, {}, signal};
  Violated& violated = *result.violated();
  const auto finding_of_check = [](const endings::Cause& check) {
    endings::Finding finding = finding_of(check);
    finding.signature = endings::signature_of_line(check.source);
    if (!has_users_line(check)) finding.signature.message = endings::without_numbers(check.message);
    return finding;
  };
  violated.finding =
      job.death ? finding_of(*job.death, job.output) : finding_of_check(checks.front());
  for (const endings::Cause& check : checks)
    if (check.source != endings::source_in(sentence))
      violated.also.push_back({check.headline, {}, finding_of_check(check)});
  return sanitized(std::move(result), {});  // code in the worker's own process has no secrets
}

RunResult result_or_no_verdict(const JobResult& job) {
  RunResult result = result_of(job);
  if (!job.death || !result.violated()) return result;
  return without_verdict(
      "the simulator has failed, perhaps by a node's wild write: " + result.violated()->sentence,
      {}, /*spoils_all_runs=*/job.death->place.is_in_set_up);
}

}  // namespace quorate::sim
