#include "sim/program/recorded/anchor.h"

#include <algorithm>

namespace quorate::sim::program {

namespace {

bool includes_call(const FileCalls& calls, const CallClass& call) {
  return std::ranges::find(calls, call) != calls.end();
}

CallCounts counts_of_calls(const FileCalls& calls) {
  CallCounts counts;
  for (const CallClass& call : calls) ++count_in(counts, call);
  return counts;
}

// A real program may give a file another name, or write and sync it by other calls.
bool are_similar(const CallClass& one, const CallClass& other) {
  if (one.pattern != other.pattern) return one.number == other.number;
  return (one.is_write() && other.is_write()) || (one.is_sync() && other.is_sync());
}

// Returns the class of `real` that plays the part of the `wanted` one, or null. A class that the
// simulated run also has can only play its own part.
const CallClass* counterpart_of(const CallClass& wanted, const CallCounts& real,
                                const RecordedRun& simulated) {
  for (const auto& [call, count] : real)
    if (call == wanted) return &call;
  for (const auto& [call, count] : real)
    if (are_similar(call, wanted) &&
        !std::ranges::contains(simulated.calls, call, &RecordedRun::Call::what))
      return &call;
  return nullptr;
}

}  // namespace

Approach::Approach(FileCalls wanted)
    : wanted_(std::move(wanted)), left_(counts_of_calls(wanted_)) {}

// Once the node has made too many calls of a class, their numbers no longer show where it is. The
// first call of another class does, so counting starts again from there.
void Approach::add(const CallClass& call) {
  if (lacks(call)) {
    --count_in(left_, call);
    if (has_surplus_ && !includes_call(made_, call)) {
      left_ = counts_of_calls({std::ranges::find(wanted_, call) + 1, wanted_.end()});
      has_surplus_ = false;
    }
  } else if (includes_call(wanted_, call)) {
    has_surplus_ = true;
  }
  made_.push_back(call);
}

bool Approach::lacks(const CallClass& call) const {
  return std::ranges::any_of(left_,
                             [&](const auto& one) { return one.second > 0 && one.first == call; });
}

FileCalls Approach::missing() const {
  FileCalls calls;
  for (const auto& [call, left] : left_)
    if (left > 0) calls.push_back(call);
  return calls;
}

FileCalls up_to_nearest_call(const FileCalls& real, const FileCalls& wanted,
                             const RecordedRun& simulated) {
  const CallCounts classes = counts_of_calls(real);
  for (auto last = wanted.rbegin(); last != wanted.rend(); ++last) {
    const CallClass* const counterpart = counterpart_of(*last, classes, simulated);
    if (counterpart == nullptr) continue;
    auto end = real.begin();
    for (auto left =
             std::min(std::ranges::count(wanted, *last), std::ranges::count(real, *counterpart));
         left > 0; --left)
      end = std::find(end, real.end(), *counterpart) + 1;
    return {real.begin(), end};
  }
  return {};
}

}  // namespace quorate::sim::program
