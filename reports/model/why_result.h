// When a failure became likely, and which faults it needs: the result of `why`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::reports {

// The failure rate of runs that repeat the failed run up to an instant, and then make new random
// choices.
struct Chance {
  std::int64_t at_us = 0;    // the instant; -1 if the runs share nothing with the failed one
  std::uint64_t failed = 0;  // how many of Why::runs fail in the same way
  std::uint64_t event = 0;   // the most significant event at that instant, or 0
  std::string words = {};    // describes that event
  // The failure rate is significantly higher than at the previous rise.
  bool is_rise = false;
  bool is_sudden = false;  // most of that rise has happened at this very instant
};

// How many runs fail with some faults and without them. The runs branch off just before the first
// of these faults, and keep all others.
struct FailureCounts {
  std::uint64_t runs = 0;  // fewer than Why::runs, or none, if the search was cut short
  std::uint64_t with = 0;
  std::uint64_t without = 0;
};

// A fault that was injected before the failure, and whether the failure needs it.
struct FaultNeed {
  std::int64_t at_us = 0;
  std::uint64_t event = 0;
  std::string words;
  std::string kind;  // its name in scenarios, except that a crash is "kill" or "power_loss"
  FailureCounts failed = {};
  bool is_needed = false;
  std::size_t group = 0;  // its position in Why::groups, from 1; 0 if it is in no group
  // The failed run passes without it, but too few similar runs fail to show a difference.
  bool is_unclear = false;
};

// Faults that can replace each other: the failure needs at least one, but no particular one.
struct FaultGroup {
  std::vector<std::string> kinds;
  std::uint64_t struck = 0;  // how many were injected before the failure
  std::uint64_t later = 0;   // how many were planned, but not injected by then
  FailureCounts failed = {};
};

struct Why {
  std::uint64_t runs = 0;       // how many runs are made from each instant
  std::vector<Chance> chances;  // in the order of their times
  std::vector<FaultNeed> faults;
  std::vector<FaultGroup> groups = {};
  bool fails_without_faults = false;  // known from a run that had none of them
  // The time limit or an interrupt has stopped the search, so instants or faults are missing.
  bool is_cut_short = false;
  std::uint64_t without_verdict = 0;  // the number of runs that had no verdict
};

}  // namespace quorate::reports
