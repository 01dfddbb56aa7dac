// The options and the result of one run, for any kind of node.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <span>
#include <variant>
#include "reports/model/aimed_faults.h"
#include "reports/model/result.h"
#include "sim/harness/check/coverage.h"
#include "sim/harness/check/evidence.h"
#include "sim/harness/check/verdict.h"
#include "sim/harness/fault/no_effect.h"
#include "sim/harness/run/failure_details.h"
#include "sim/harness/run/run_event.h"

namespace quorate::sim {

// A moment at which a fault can be injected (sim/harness/search/openings.h).
struct Opening {
  Time at;
  // If set, the opening is a crash right after this event, within a turn. Otherwise it is a fault
  // of any kind at `at`.
  std::optional<After> after;
};

// The outcome of one planned fault. The struct must have no padding, since Valgrind would report
// the uninitialised bytes when a worker sends it.
struct FaultFate {
  enum class Injection { never, late, in_time };  // late: the clients were done

  FaultKind kind = FaultKind::crash;
  Injection injection = Injection::never;
  NoEffect no_effect =
      NoEffect::none;  // only for a listed fault, in a run that has reached its end
};

// Makes a run diverge from the one that its seed gives. Without `later_seed` and `spared` it
// changes nothing, and only marks the time at which subsequent runs may diverge (brancher.h).
struct Branch {
  Time after;                               // the last shared instant; negative: none
  std::optional<std::uint64_t> later_seed;  // the seed of all later draws
  std::vector<std::size_t> spared;          // the faults of the plan that are not injected
};

struct RunOptions {
  // The run goes on after a violation, until the nodes give up or nothing happens any more.
  bool goes_on = false;
  bool records_events = false;
  bool explains_messages = false;  // each send has a caption
  EventSink on_event = {};         // gets the events as they happen; then the result keeps none
  bool records_history = false;
  bool lists_openings = false;
  bool records_bytes = false;  // sends have their bytes, and there are events of the type `store`
  bool checks_repeats = true;  // see run_one()
  std::optional<Branch> branch = {};
  std::uint64_t most_happenings = UINT64_MAX;  // soon after this many steps, the run is TooLong
  // The run is also given up soon after this flag is set.
  const std::atomic<bool>* is_abandoned = nullptr;
  bool measures_cpu = false;
  std::uint32_t avoids_worker = 0;     // the warm worker that must not make the run
  bool wants_failure_details = false;  // requires `records_events`
  std::string followed_value = {};     // a value to follow on the disks, for the failure details
  bool lists_build_ids = false;
  bool lists_holds = false;
  // A run that loses a value is made again, to follow that value and set Violated::cause_of_loss.
  // Never with `goes_on` or `records_events`.
  bool finds_cause_of_loss = true;
  bool lists_sites = false;
  // At this time of wall_us(), a run of a whole test suite ends without a verdict. Its coverage has
  // the tests that have ended by then.
  std::int64_t suite_ends_at_us = INT64_MAX;
};

struct RunResult {
  struct Passed {};
  struct Failed {
    Violated first;
    // With RunOptions::goes_on: the later violations, without repeats that differ only in numbers.
    std::vector<Violated> further = {};
    int signal = 0;  // the signal that has ended the run's process
  };
  // The run has reached the simulator's limit of events or processor time.
  struct TooLong {};
  // The run ended without a verdict or statistics.
  struct Aborted {
    enum class Blame : std::uint8_t { limit_of_simulator, bad_input, own_bug };

    std::string reason;
    Blame blame = Blame::limit_of_simulator;
    bool spoils_all_runs = false;
  };
  // A check that could not be made in a run that has come to its end.
  struct OpenCheck {
    std::string name;
    std::string reason = {};  // empty: the check exceeded its search budget
  };

  std::variant<Passed, Failed, TooLong, Aborted> outcome;
  std::optional<OpenCheck> open_check;

  std::uint64_t digest = 0;
  std::uint64_t happenings = 0;  // steps of the world
  Time ended_at;
  Time workload_ended_at;    // excludes the requests that checks add
  std::int64_t took_us = 0;  // on this machine; only run_all() measures it
  std::int64_t cpu_us = 0;   // processor time, with RunOptions::measures_cpu
  std::uint32_t nodes = 0;
  std::uint64_t faults = 0;            // the number of injected faults
  std::vector<FaultFate> fault_fates;  // one for each of the scenario's `faults`, then drawn ones
  reports::AimedFaults aimed_faults;   // empty unless the run has reached its end
  std::uint64_t committed = 0;         // the number of committed records or commands
  AnswerCounts answers;                // the answers to the workload's requests
  AnswerCounts added_answers;          // the answers to requests that checks added
  Coverage coverage;

  // These are filled only if RunOptions asks for them.
  std::vector<RunEvent> events;
  std::string history;  // for `quorate check`
  std::vector<Opening> openings;
  FailureDetails failure_details;
  std::vector<MadeHold> holds;

  // These are set only by warm workers.
  std::uint32_t worker = 0;     // the worker that made the run, from 1
  std::int64_t warm_up_us = 0;  // processor time before the worker's first run; not in `cpu_us`
  bool is_of_copy = false;      // true if a fork of the worker made the run

  std::uint64_t cost() const { return happenings + coverage.work; }
  bool has_failed() const { return std::holds_alternative<Failed>(outcome); }
  // Returns the first violation, or null. A temporary returns it by value.
  const Violated* violated() const& { return has_failed() ? &failed().first : nullptr; }
  Violated* violated() & { return has_failed() ? &std::get<Failed>(outcome).first : nullptr; }
  std::optional<Violated> violated() const&& {
    return has_failed() ? std::optional(failed().first) : std::nullopt;
  }
  std::span<const Violated> further_violations() const {
    return has_failed() ? failed().further : std::span<const Violated>();
  }
  int died_of_signal() const { return has_failed() ? failed().signal : 0; }
  bool has_ended_by_failure() const { return has_failed() && !failed().first.is_passed_over; }
  void add_violation(Violated violation) {
    if (has_failed())
      std::get<Failed>(outcome).further.push_back(std::move(violation));
    else
      outcome = Failed{std::move(violation)};
  }

  // Whether the run has no verdict, for whatever reason.
  bool is_given_up() const { return std::holds_alternative<TooLong>(outcome) || aborted(); }
  const Aborted* aborted() const { return std::get_if<Aborted>(&outcome); }
  bool is_bad_input() const { return aborted() && aborted()->blame == Aborted::Blame::bad_input; }
  // Returns why the run was aborted, or why a check is open; empty if there is no such reason.
  std::string cannot_run() const {
    return aborted() ? aborted()->reason : open_check ? open_check->reason : "";
  }

 private:
  const Failed& failed() const { return std::get<Failed>(outcome); }
};

// Returns an Aborted result or, if `reason` is empty, a TooLong one.
inline RunResult without_verdict(std::string reason, RunResult::Aborted::Blame blame = {},
                                 bool spoils_all_runs = false) {
  RunResult result;
  if (reason.empty())
    result.outcome = RunResult::TooLong();
  else
    result.outcome = RunResult::Aborted{std::move(reason), blame, spoils_all_runs};
  return result;
}

}  // namespace quorate::sim
