// Is this run still sound? The first property that was broken, if any.
//
// A run is over with its first violation: what comes after it may be its mere consequence.
// A near miss is a wrong step that has done no harm yet. The run goes on, since the harm makes the
// better report; if none comes, the first near miss is the violation.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reports/model/cycle.h"
#include "reports/model/liveness.h"
#include "sim/harness/spec/node_set.h"
#include "sim/support/endings/code_address.h"
#include "sim/support/endings/finding.h"

namespace quorate::sim {

// The check of a run that has broken an assertion in quorate's own code.
inline constexpr const char* kInvariant = "invariant";

// The subject of the waiver for all that is checked only if the cluster must serve again.
inline constexpr std::string_view kRecovery = "recovery";

// A further failure of the same run under the same check: another failed check or subtest, or the
// way in which the process has ended. The fields mean the same as in Violated.
struct FurtherFailure {
  std::string sentence;
  std::string test = {};
  endings::Finding finding = {};  // its signature is named
};

// An event of a node that a violation's sentence names.
struct NamedEvent {
  NodeId node;
  std::string line = {};   // a part of the line in which the node has reported it
  std::uint64_t term = 0;  // without a line: the event is the node's election in this term
};

struct Violated {
  std::string check;     // always_..., eventually_..., expect_..., or invariant
  std::string clause;    // of the fault model, on which that rests; empty for the last two
  std::string sentence;  // what was broken, for a person
  Time at;
  // The requests that contradict each other, numbered from 0 in the order in which they began.
  std::vector<std::uint32_t> requests = {};
  reports::Cycle cycle = {};      // if those requests are transactions that have no order
  std::string anomaly = {};       // "write skew"; sweeps group by it
  std::string missed_value = {};  // of the write that a read should have found
  bool is_passed_over = false;    // a known assertion, after which the run has passed all checks
  bool is_at_extreme_speed = false;  // it had a speed or a hold that tests need not stand
  std::vector<FurtherFailure> also = {};  // the run is known only if each of these is, too
  bool is_loss = false;                   // `missed_value` is or may be gone, so its fate is traced
  std::string cause_of_loss = {};         // "not synced"; sweeps group by it, too. Empty: not known
  std::string test = {};  // the user's test that has failed, which may have run among others
  Duration waited = {};   // for `missed_value`, an answer or a user's check, until it timed out
  endings::Finding finding = {};
  std::vector<std::vector<CodeAddress>> waiting_stacks = {};  // one for each thread of a hang
  std::string remedy = {};  // a clause that names the key which would allow it
  NodeSet nodes = 0;        // the nodes that the check names
  std::string subject = {};  // the disputed record or command, as the nodes' own lines have it
  std::string detail = {};   // a clause after the sentence, which does not affect the grouping
  // add_users_frames() turns these two into fields of `finding`.
  std::vector<std::vector<CodeAddress>> stuck_stacks = {};
  std::optional<std::vector<CodeAddress>> throw_stack = {};
  std::vector<NamedEvent> events = {};  // those that it names besides `requests`
  bool may_be_gone = false;             // no later read has found `missed_value`; see ValueFate
  Time deadline = Time::never();        // that the answer to `requests` has missed
  bool follows_crash_or_disk_fault = false;  // the run has injected one

  // Returns whether the check has waited for something that did not come.
  bool is_overdue() const { return waited > Duration() || reports::is_liveness_check(check); }

  // Code in the simulator's own process fails with nothing but a message, such as an exception's.
  // Its source is then the line that this message names.
  std::optional<reports::SourceLine> source() const {
    const bool is_named = !anomaly.empty() || finding.signature.is_named();
    return finding.source || is_named ? finding.source : reports::source_line_in(sentence);
  }
};

class Verdict {
 public:
  void violate(const char* check, const char* clause, std::string sentence, Time at) {
    if (!violated_) violated_ = Violated{check, clause, std::move(sentence), at};
  }
  void violate(Violated violated) {
    if (!violated_) violated_ = std::move(violated);
  }
  void near_miss(Violated step) {
    if (!near_miss_) near_miss_ = std::move(step);
  }
  // For a program's assertion: `failed.anomaly` is its message. A known one does not end the run.
  void assertion_fails(Violated failed) {
    const auto rank = [this](const Violated& one) {
      return std::ranges::find(known_assertions, one.anomaly);
    };
    if (rank(failed) == known_assertions.end()) return violate(std::move(failed));
    failed.is_passed_over = true;
    if (!near_miss_ || rank(failed) < rank(*near_miss_)) near_miss_ = std::move(failed);
  }
  // Records that `subject` goes unchecked in this run, for the report of a pass. `reason` is a
  // clause, and only the first for each subject counts. Both must be string literals.
  void waive(std::string_view subject, std::string_view reason) {
    waivers_.emplace(subject, reason);
  }
  const std::map<std::string_view, std::string_view>& waivers() const { return waivers_; }
  // The run is over, and all else is judged.
  void conclude() {
    if (!violated_) violated_ = near_miss_;
  }
  const std::optional<Violated>& near_miss() const { return near_miss_; }
  bool sound() const { return !violated_; }
  const std::optional<Violated>& violated() const { return violated_; }
  void clear() { violated_.reset(); }

  std::span<const std::string> known_assertions;  // of several that fail, the first listed counts
  Duration waited_for_writes;   // by the final reads, in vain
  std::string_view not_judged;  // the check that had too much to search; empty: none
  bool is_final = false;        // the run must not go on after this violation, even on request

 private:
  std::optional<Violated> violated_;
  std::optional<Violated> near_miss_;
  std::map<std::string_view, std::string_view> waivers_;
};

}  // namespace quorate::sim
