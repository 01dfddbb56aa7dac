#include "sim/harness/run/users_frames.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/support/endings/groups.h"
#include "sim/support/endings/origins.h"
#include "sim/support/workers/own_stack.h"

namespace quorate::sim {

namespace {

void add_waiting_functions(const std::vector<CodeStack>& stacks, endings::Finding& finding) {
  std::map<std::string, std::optional<reports::SourceLine>> source_by_function;
  for (const CodeStack& stack : stacks)
    if (const endings::Frames own = users_frames(endings::symbolize(stack)); !own.empty()) {
      source_by_function.emplace(own.front().function, own.front().source);
      finding.waiting_lines.merge(endings::lines_of(own));
    }
  for (const auto& [function, source] : source_by_function) {
    finding.signature.waiting.push_back(function);
    if (!finding.source) finding.source = source;
  }
  if (source_by_function.empty()) finding.signature.waits_for_lock = false;
}

void add_throwing_functions(const CodeStack& stack, endings::Finding& finding) {
  finding.frames = without_simulator(endings::symbolize(stack));
  if (const endings::Frames own = users_frames(finding.frames); !own.empty())
    finding.source = own.front().source;
  finding.signature = signature_of_stack(finding.signature.kind, finding.frames);
  // Optimisers merge the throws of one function and of its inlined calls, so the message counts,
  // too.
  finding.signature.message = endings::without_numbers(finding.message);
}

}  // namespace

void record_stuck_threads(const FailureDetails& details, Violated& violated) {
  using enum endings::WaitKind;
  const auto record = [&](endings::WaitKind kind) {
    for (const ThreadWait& wait : details.waits)
      if (wait.kind == kind &&
          std::ranges::contains(wait.stack, endings::Origin::user, endings::origin_of_frame))
        violated.stuck_stacks.push_back(wait.stack);
    return !violated.stuck_stacks.empty();
  };
  if (record(handover)) return;
  violated.finding.signature.waits_for_lock = record(lock);
  if (violated.stuck_stacks.empty() && details.is_deadlock)
    for (const endings::WaitKind kind : {hopeless, other, idle}) record(kind);
}

endings::Frames frames_of_turn(const CodeStack& stack) {
  endings::Frames frames = users_frames(endings::symbolize(stack));
  const auto is_world = [](const endings::Frame& frame) {
    return frame.function.starts_with("quorate::sim::World::");
  };
  frames.erase(std::ranges::find_if(frames, is_world), frames.end());
  std::erase_if(frames, [](const endings::Frame& frame) {
    return frame.function.starts_with("quorate::invariant_broken");
  });
  return frames;
}

void add_users_frames(Violated& violated) {
  if (!violated.stuck_stacks.empty())
    add_waiting_functions(std::exchange(violated.stuck_stacks, {}), violated.finding);
  // An assertion of quorate's own code keeps its line as its name.
  if (violated.throw_stack && violated.check == kInvariant)
    violated.finding.frames = frames_of_turn(*violated.throw_stack);
  else if (violated.throw_stack)
    add_throwing_functions(*violated.throw_stack, violated.finding);
  violated.throw_stack.reset();
}

}  // namespace quorate::sim
