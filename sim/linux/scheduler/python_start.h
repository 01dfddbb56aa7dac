// Decides which *readings* (of the clock, or of random bytes) may precede the image of a Python
// process, which is the snapshot from which launcher.h starts it.
//
// Python makes readings in each import, and `random` and `logging` store theirs. With an image
// taken at the first reading, each start would repeat most imports. So the image is taken later,
// provided that the readings left only values in memory that each start can replace by fresh ones.
//
// To find those values, the imports are run twice, with clocks that are kLater apart, and the
// memory of both runs is compared.
//
// One time is stale: before the image, the script's folder has its original modification time, even
// if the node keeps its data there. A node's first start draws its own seed of hash(), and its
// restarts alternate between two fixed ones. No two nodes have the same.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

// The addresses of the values in an image that each start replaces by fresh ones.
struct Renewables {
  struct Bytes {
    std::size_t size = 0;
    std::vector<Address> copies = {};
  };

  void renew(Kernel& kernel, Machine& machine, const Space& space) const;

  std::vector<Address> generators;  // generators of the module `random`: seeded, but not yet used
  std::vector<Address> times;       // results of time.time()
  std::vector<Address> times_ns;    // results of time.time_ns()
  std::vector<Bytes> draws;         // results of os.urandom()
};

// Observes one execution of the start-up from which an image is prepared.
class PythonStart {
 public:
  // The clock offset of the second preparation. It changes each unit of time up to the hour.
  static constexpr Duration kLater = microseconds(3'661'234'567);

  // With `is_later`, the clocks are ahead by kLater once the interpreter is up, and the bits that
  // os.urandom() returns are inverted.
  PythonStart(std::size_t most_readings, bool is_later)
      : most_readings_(most_readings), is_later_(is_later) {}

  bool is_later() const { return is_later_; }
  // Returns whether the interpreter has come beyond its own start, which loads only `encodings`.
  bool has_imported() const { return has_imported_; }

  // Called before each system call. Returns whether it is a reading that the image may contain.
  bool allows(const Call& call);
  void performed(const Call& call);  // called before the result is in the thread's registers
  void finish(const Call& next);

  // These require finish().
  std::size_t readings() const { return readings_; }
  // Returns whether C code may still hold a reading, as a sleep holds its deadline.
  bool holds_reading() const { return holds_reading_; }
  // Returns how many readings belong to the imports. They end at the first reading of random bytes
  // or of the wall clock that follows the last import.
  std::size_t readings_of_imports() const { return std::min(readings_of_imports_, readings_); }
  // Returns the number of readings before the first generator that has been used.
  std::size_t find_generators(Renewables& to) const;
  // Adds the results of os.urandom() to `to`. `later` is the same preparation with flipped bits and
  // the clocks ahead by kLater; the differences that are found are erased from it. Returns false if
  // a draw is not in memory unchanged.
  bool find_draws(PythonStart& later, Renewables& to) const;
  // Adds the results of time.time() and time_ns() to `to`. Returns false if the clock or the random
  // bytes have left any other trace.
  bool find_times(const PythonStart& later, Renewables& to) const;

 private:
  bool find_value(PythonStart& later, const std::string& value, const std::string& flipped,
                  std::size_t header, Renewables& to) const;

  std::size_t most_readings_;
  bool is_later_;
  std::vector<std::string> draws_;
  std::size_t readings_ = 0;
  std::size_t readings_of_imports_ = SIZE_MAX;
  bool has_runtime_ = false;  // the interpreter is up, so Python code may have run
  std::map<std::size_t, std::string> generators_;  // seeded states, by the reading's number
  std::map<Address, std::string> memory_;  // a copy of the writable memory, without the stack
  bool is_reading_ = false, was_reading_ = false;  // for this call, and for the previous one
  bool holds_reading_ = false, has_imported_ = false;
  std::uint64_t time_ns_ = 0;  // the wall clock at finish()
};

}  // namespace quorate::sim::program
