#include "sim/linux/cpu/loop_wait.h"

#include <algorithm>
#include <utility>

#include "sim/harness/world/digest.h"

namespace quorate::sim::program {

namespace {

// No cycle that can be found has more passes. This many stops also cost about as much as finding
// the loop again does.
constexpr int kMostNewStates = 1024;
constexpr std::int64_t kMostCycles = 100'000;  // these take about ten CPU seconds
constexpr std::size_t kMostWordsOfWork = 64;
// After a failed check the loop must be found again, which costs as much as hundreds of stops.
constexpr std::int64_t kStopsPerFailedCheck = 256;

}  // namespace

void LoopWait::resume(const Space& space, const Registers& registers) {
  if (is_in_doubt) return;
  if (const std::uint64_t words = digest_of_words(space); std::exchange(words_, words) != words) {
    states_.clear();
    if (resumed_.size() >= kMostNewStates) resumed_.clear();
    if (!resumed_.insert(digest_of_state(words, registers)).second) ++cycles_;
  }
  if (registers.rip == at_) add_state(registers);
}

bool LoopWait::arrive(const Space& space, const Registers& registers) {
  if (const std::uint64_t words = digest_of_words(space); std::exchange(words_, words) != words)
    has_stored_ = true;
  const bool is_new = add_state(registers);
  new_states_in_a_row_ = is_new ? new_states_in_a_row_ + 1 : 0;
  return !is_new;
}

bool LoopWait::is_over() const { return new_states_in_a_row_ > kMostNewStates; }

bool LoopWait::may_have_work(const Space& space, const Registers& registers) const {
  return has_stored_ && registers.rip == at_ && digest_of_words(space) != words_;
}

bool LoopWait::is_in_cycle(const Space& space, const Registers& registers) const {
  return resumed_.contains(digest_of_state(digest_of_words(space), registers));
}

bool LoopWait::has_cycled_for_long() const { return cycles_ > kMostCycles; }

bool LoopWait::begins_check() {
  if (--stops_until_check_ > 0 || is_checked_) return false;
  stops_until_check_ = stops_per_check_;
  checked_state_ = state_;
  return true;
}

bool LoopWait::end_check(const IdlePass& pass, const Space& space, const Registers& registers) {
  const std::vector<Address> changed = pass.changed_words(space);
  if (changed.empty() ? !pass.has_same_registers(registers)
                      : changing_.size() >= kMostWordsOfWork) {
    fail_check(pass);
    return false;
  }
  changing_.insert_range(changed);
  if (watch(pass)) resume(space, registers);
  has_stored_ = has_stored_ || !changed.empty();
  is_checked_ = changed.empty();
  stops_per_check_ = kStopsPerCheck;
  stops_until_check_ = is_checked_ ? kStopsPerCheck : 0;
  return is_checked_;
}

void LoopWait::fail_check(const IdlePass& pass) {
  changing_.clear();
  watch(pass);
  is_in_doubt = true;
  stops_until_check_ = stops_per_check_ = std::max(kStopsPerFailedCheck, 2 * stops_per_check_);
}

// Returns whether that changes the watched words.
bool LoopWait::watch(const IdlePass& pass) {
  std::vector<Address> words;
  std::ranges::set_union(pass.used_words(), changing_, std::back_inserter(words));
  return std::exchange(watched_, words) != words;
}

std::uint64_t LoopWait::digest_of_words(const Space& space) const {
  Digest digest;
  for (const Address word : watched_) digest.add(word_at(space, word).value_or(0));
  return digest.value();
}

std::uint64_t LoopWait::digest_of_state(std::uint64_t words, const Registers& registers) {
  Digest digest;
  digest.add(words);
  for (const auto one : kRegisterByNumber) digest.add(registers.*one);
  return digest.value();
}

// Returns whether the state is new.
bool LoopWait::add_state(const Registers& registers) {
  state_ = digest_of_state(words_, registers);
  const bool is_new = states_.insert(state_).second;
  is_checked_ = is_checked_ && !is_new;
  return is_new;
}

}  // namespace quorate::sim::program
