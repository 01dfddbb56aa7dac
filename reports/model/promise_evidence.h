// The evidence for one promise or user-defined check: how often it was put to the test.
//
// A promise without evidence leaves a sweep undecided. In four cases it is only mentioned: the
// promise is about a fault that never happened; it is `eventually_serves`; no run sent that kind of
// request; or a test of replicas names no promise, and its clients sent no read.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace quorate::reports {

// The evidence from the runs that drew one combination of the settings in the key `choose`.
struct SettingsEvidence {
  std::uint64_t runs = 0;  // the runs that needed evidence
  std::uint64_t runs_with_any = 0;
  std::string why_none = {};
  friend bool operator==(const SettingsEvidence&, const SettingsEvidence&) = default;
};

struct PromiseEvidence {
  std::string unit;               // what is counted, such as "answer"; its plural takes an s
  std::uint64_t judged = 0;       // counts only the units that could have shown a violation
  std::uint64_t after_fault = 0;  // how many of these were judged after a fault
  std::string why_none = {};      // if none was judged: "no read has succeeded"
  // If true, a sweep that has judged nothing is undecided. It is false if the run lacks the fault
  // that the promise is about.
  bool is_needed = true;
  std::uint64_t runs = 0;         // the number of runs with `judged` > 0; the runner sets it
  bool faults_are_holds = false;  // the only faults that the runs can have are holds of threads
  // The key describes the settings in words. Most systems have no entry.
  std::map<std::string, SettingsEvidence> by_settings = {};

  static std::string reason_for(const std::string& why_none) {
    return why_none.empty() ? "no run that could show it has come to its end" : why_none;
  }
  std::string reason() const { return reason_for(why_none); }
  friend bool operator==(const PromiseEvidence&, const PromiseEvidence&) = default;
};

// By the name of the promise, or the key of the check.
using EvidenceByPromise = std::map<std::string, PromiseEvidence>;

}  // namespace quorate::reports
