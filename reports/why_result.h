// When a failure became likely, and which faults it needs: the result of `why`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::reports {

// Of the runs that are the same up to an instant and have different dice after it.
struct Chance {
  std::int64_t at_us = 0;    // -1: they have nothing in common
  std::uint64_t failed = 0;  // in the same way, out of Why::runs
  std::uint64_t event = 0;   // the most telling one of that instant; 0: it has none
  std::string words = {};    // of that event
  // It is higher than at the last point of which this is true, by more than luck would explain.
  bool is_rise = false;
  bool is_sudden = false;  // and most of that has happened at this very instant
};

// What comes of the runs that part just before a fault, and keep all other faults.
struct FaultNeed {
  std::int64_t at_us = 0;
  std::uint64_t event = 0;
  std::string words;
  std::uint64_t failed_with = 0;  // out of `runs`
  std::uint64_t failed_without = 0;
  bool is_needed = false;
  std::uint64_t runs = 0;  // fewer than Why::runs, or none, if the search was cut short
};

struct Why {
  std::uint64_t runs = 0;       // from each point
  std::vector<Chance> chances;  // in the order of their times
  std::vector<FaultNeed> faults;
  bool is_cut_short = false;  // by the time limit or an interrupt: points or faults are missing
  std::uint64_t without_verdict = 0;  // runs
};

}  // namespace quorate::reports
