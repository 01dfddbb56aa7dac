// Tells whether a thread that was found to wait in a loop (loops.h) still waits there, or works.
//
// The thread stops at a breakpoint in each pass. Its *state* there consists of its registers and
// the *watched* words: those that a pass was seen to use or to change (idle_pass.h). It waits if it
// comes back to a state, with no store of another thread in between. That may take several passes,
// as in a loop that polls four flags in turn. A pass that reaches a new state is work, and the next
// pass follows at once. After much work the wait is over, and the breakpoint is removed.
//
// Work may also change only words that are not watched. So a repeated state gets a *check*, which
// follows each instruction until that state is back. Checks are slow, and therefore rationed.
#pragma once

#include <set>
#include <vector>

#include "sim/linux/cpu/idle_pass.h"

namespace quorate::sim::program {

class LoopWait {
 public:
  explicit LoopWait(Address at) : at_(at) {}

  Address at() const { return at_; }

  // Call it before each time slice of the thread.
  void resume(const Space& space, const Registers& registers);
  // Call it at each stop at the breakpoint. Returns whether the state is a repeated one.
  bool arrive(const Space& space, const Registers& registers);
  // Returns whether the thread has worked for so long that the wait is over.
  bool is_over() const;
  // Returns whether the thread takes its work from this loop, and another one has changed what it
  // watches. Two threads that take turns would otherwise sleep through each other's steps.
  bool may_have_work(const Space& space, const Registers& registers) const;
  // Returns whether such a change has led to this state before. The threads may then only undo each
  // other's stores, or else one of them counts in a place that is not watched.
  bool is_in_cycle(const Space& space, const Registers& registers) const;
  // Returns whether that has happened so often that the cycle may be endless.
  bool has_cycled_for_long() const;

  // Returns whether to check the repeated state now.
  bool begins_check();
  bool is_at_end_of_check() const { return state_ == checked_state_; }
  // Learns from a complete check, and returns whether the thread waits.
  bool end_check(const IdlePass& pass, const Space& space, const Registers& registers);
  // Call it if a check could not follow the thread.
  void fail_check(const IdlePass& pass);

  // Set by a check that has proved neither waiting nor working. The thread then runs without the
  // breakpoint, until it is found in its loop again.
  bool is_in_doubt = false;

 private:
  // An instruction of a check costs as much as a stop, so this many stops pay for a usual check.
  static constexpr std::int64_t kStopsPerCheck = 32;

  bool watch(const IdlePass& pass);
  std::uint64_t digest_of_words(const Space& space) const;
  static std::uint64_t digest_of_state(std::uint64_t words, const Registers& registers);
  bool add_state(const Registers& registers);

  Address at_;
  std::vector<Address> watched_;
  std::set<Address> changing_;       // the words that checks have seen change
  std::set<std::uint64_t> states_;   // since another thread last changed a watched word
  std::set<std::uint64_t> resumed_;  // recent states that such a change has led to
  std::uint64_t words_ = 0, state_ = 0, checked_state_ = 0;  // digests
  int new_states_in_a_row_ = 0;
  std::int64_t cycles_ = 0;
  bool has_stored_ = false;  // a pass has changed a watched word
  bool is_checked_ = false;  // no state is newer than the last check, which has found no work
  std::int64_t stops_per_check_ = kStopsPerCheck, stops_until_check_ = 0;
};

}  // namespace quorate::sim::program
