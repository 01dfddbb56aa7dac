// The result of checking a stored history, with the reasons why it fails.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/cycle.h"

namespace quorate::reports {

// An operation of a stored history that is part of a contradiction.
struct CheckedOperation {
  std::uint64_t process = 0;
  std::string f;        // read, write, cas, incr, append
  std::string value;    // the value that was read or written, as JSON text
  std::string from;     // the value that a cas expects, as JSON text
  std::string outcome;  // ok, swapped, not_swapped, found, not_found, unknown
  std::uint64_t begin_line = 0, end_line = 0;  // `end_line` is 0 if it never ends
  std::optional<std::int64_t> begin_time, end_time;
  // False if the contradiction stands whether or not this operation has happened.
  bool is_needed = true;
  std::uint32_t begin_event = 0, end_event = 0;  // these order the events within one line
  std::string result = {};  // the result of an incr or append, as JSON text; empty if unknown
};

// Why one key is not linearizable.
struct CheckedKey {
  std::string key;                           // as JSON text; null in a history without keys
  std::string sentence;                      // why the operations contradict each other
  bool is_minimal = true;                    // false if the search for fewer operations was stopped
  std::vector<CheckedOperation> operations;  // in the order in which they began
  std::uint64_t others = 0;                  // operations on this key that are not shown
  std::string hint = {};                     // advice on an option that may be missing
};

// The verdict on a history of transactions or of a log.
struct CheckedWorkload {
  std::string name;
  std::vector<std::string> promises;
  std::string check = {};     // the check that is violated, or empty
  std::string anomaly = {};   // "write skew"
  std::string sentence = {};  // what was found; without a `check`, why nothing is decided
  Cycle cycle = {};
  std::vector<std::uint32_t> requests = {};  // the requests that contradict each other
  std::vector<std::uint64_t> lines = {};     // the lines in which these requests begin
};

struct CheckResult {
  std::string file;
  std::uint64_t operations = 0;
  std::uint64_t unknown = 0;  // operations whose outcome is unknown
  std::uint64_t failed = 0;   // operations that certainly have not happened
  std::uint64_t keys = 0;
  std::vector<CheckedKey> contradictions;  // one for each key that is not linearizable
  std::vector<std::string> undecided;      // keys whose search ran out of memory
  std::uint64_t memory_mib = 0;            // the limit of memory
  std::vector<std::string> notes = {};     // remarks on input that the parser skipped
  // Keys whose search was stopped because another key is not linearizable.
  std::vector<std::string> unfinished = {};
  std::optional<CheckedWorkload> workload = {};  // nothing for registers
  // If there is no violation: a sentence on the kinds of request that are tried but never succeed.
  std::string missing_evidence = {};

  // Returns the number of operations that have succeeded. Without any, every history is
  // linearizable, so the check shows nothing.
  std::uint64_t answered() const { return operations - unknown - failed; }
  bool is_violated() const { return workload ? !workload->check.empty() : !contradictions.empty(); }
  bool is_decided() const {
    return is_violated() || (undecided.empty() && answered() > 0 && missing_evidence.empty() &&
                             (!workload || workload->sentence.empty()));
  }
  std::string verdict() const {
    if (!is_decided()) return "undecided";
    if (workload) return is_violated() ? "VIOLATED" : "passed";
    return is_violated() ? "NOT LINEARIZABLE" : "linearizable";
  }
};

}  // namespace quorate::reports
