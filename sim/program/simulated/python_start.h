// The readings of the clock and of random bytes that the image of a Python client may contain.
//
// Python makes such readings in each import, and `random` and `logging` keep theirs. An image
// that ended there would leave most imports to each start. So it goes on, provided that the
// readings have left nothing in memory but values that each start can renew.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/program/calls/call.h"

namespace quorate::sim::program {

// What each start renews, by its address in the image.
struct Renewables {
  void renew(Kernel& kernel, Machine& machine, const Space& space) const;

  std::vector<Address> generators;  // of the module `random`: seeded, but not yet used
  std::vector<Address> times;       // results of time.time()
};

// Follows one preparation of an image.
class PythonStart {
 public:
  // Changes each unit of time up to the hour.
  static constexpr Duration kLater = microseconds(3'661'234'567);

  explicit PythonStart(std::size_t most_readings) : most_readings_(most_readings) {}

  // Before each call: whether it is a reading that the image may contain.
  bool allows(const Call& call);
  void performed(const Call& call);  // before its result is in the thread's registers
  void finish(const Call& next);

  // These require finish().
  std::size_t readings() const { return readings_; }
  // Returns the number of readings before the first generator that has been used.
  std::size_t find_generators(Renewables& to) const;
  // `later`: the same preparation, with the clocks kLater. False: the time has left other traces.
  bool find_times(const PythonStart& later, Renewables& to) const;

 private:
  std::size_t most_readings_;
  std::size_t readings_ = 0;
  bool has_runtime_ = false;                       // so code in Python may have run
  std::map<std::size_t, std::string> generators_;  // as they were seeded, by reading
  std::map<Address, std::string> memory_;          // that is writable, without the stack
  bool is_reading_ = false, was_reading_ = false;  // the present call, and the one before it
  bool holds_reading_ = false;                     // in code in C, as a sleep holds its deadline
  std::uint64_t time_ = 0;                         // as a Python float
};

}  // namespace quorate::sim::program
