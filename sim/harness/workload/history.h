// The clients' requests and answers as text, and the result of checking them.
//
// A run and a stored file give the same history, so one checker serves both.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <string>
#include <vector>

#include "reports/model/cycle.h"
#include "sim/harness/linear/history.h"

namespace quorate::sim::workload {

using linear::Fate;

struct Operation {
  static constexpr std::uint64_t kOpen = UINT64_MAX;

  std::uint64_t client = 0;  // the number that reports show
  std::uint32_t node = 0;    // the node that was asked last; 0: unknown
  std::string request = {};  // "txn read k1 append k2 7"
  std::string answer = {};   // what follows `ok`
  Fate fate = Fate::unknown;
  bool is_final = false;  // it was asked when the faults and all other requests were over

  // Positions in the total order of all beginnings and ends. Only these decide what came first.
  std::uint64_t began = 0;
  std::uint64_t ended = kOpen;
  std::int64_t began_us = 0;  // set only in a run
  std::uint64_t line = 0;     // the line in a stored history, from 1; 0 in a run

  // "client 2, at 12.345 ms", or "process 2, line 17".
  std::string origin() const;
};

using History = std::vector<Operation>;  // in the order of their beginnings

// Two values of Finding::name.
inline constexpr const char *kStaleRead = "a stale read", *kLostWrite = "a lost write";

struct Finding {
  std::string check = {};     // the violated check, such as "always_isolated"; empty: none
  std::string name = {};      // the anomaly in plain words: "write skew"
  std::string sentence = {};  // begins with the name, and can be understood without the cycle
  std::vector<std::uint32_t> operations = {};  // the operations that contradict each other
  reports::Cycle cycle = {};
  Time at = {};                   // in a run: when the last of `operations` ended
  std::string missed_value = {};  // the written value that a read should have found
  bool is_undecided = false;      // nothing was found, but a search was given up
  bool is_loss = false;           // `missed_value` is or may be gone, so its fate is worth tracing
  bool may_be_gone = false;       // no later read has found `missed_value`

  bool is_violation() const { return !check.empty(); }
};

}  // namespace quorate::sim::workload
