#include "sim/harness/explain/hold_words.h"

#include <algorithm>

#include "sim/support/endings/symbolizer.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

using OwnFrames = endings::Frames;

OwnFrames users_frames_of(const std::vector<CodeAddress>& stack) {
  return users_frames(endings::symbolize(stack));
}

std::string as_code(const std::string& name) {
  constexpr std::size_t kLongestName = 60;
  return '`' + reading::shown(name, kLongestName) + '`';
}

// Go's threads run one goroutine after the other, so only a stack says what one is doing.
bool is_thread_of_go(const SeenThread& thread) {
  return std::ranges::any_of(thread.stacks, [](const CodeStack& stack) {
    return !stack.empty() && stack.back().function.starts_with("runtime.");
  });
}

// A name is inherited by threads that are given none, so the outermost function says more.
std::string words_for(const SeenThread& thread, const OwnFrames& frames) {
  if (!frames.empty()) return as_code(frames.back().function);
  if (is_thread_of_go(thread)) return "a thread of Go's scheduler";
  if (!thread.name.empty()) return "the thread " + as_code(thread.name);
  return (thread.is_main ? "the main thread" : "thread " + std::to_string(thread.id)) + " of " +
         as_code(thread.process);
}

// With a space before it. Empty: nothing is known.
std::string at_place(const OwnFrames& frames, const char* preposition = " at ") {
  return frames.empty() || !frames.front().source ? "" : preposition + place_of(frames.front());
}

// Each stack may cost a process of addr2line, so it looks only at the last few different ones.
OwnFrames last_own_frames(const SeenThread& thread) {
  constexpr std::size_t kMostLookUps = 6;
  std::vector<std::vector<std::uint64_t>> tried;
  for (auto stack = thread.stacks.rbegin();
       stack != thread.stacks.rend() && tried.size() < kMostLookUps; ++stack) {
    std::vector<std::uint64_t> addresses;
    for (const CodeAddress& code : *stack)
      if (!is_in_runtime(code)) addresses.push_back(code.address);
    if (addresses.empty() || std::ranges::contains(tried, addresses)) continue;
    tried.push_back(addresses);
    if (OwnFrames frames = users_frames_of(*stack); !frames.empty()) return frames;
  }
  return {};
}

// Empty: nothing that the user would recognise.
std::string deeds_of(const SeenThread& thread) {
  const OwnFrames at_sleep = users_frames_of(thread.stack_of_sleep), last = last_own_frames(thread);
  if (last.empty() && is_thread_of_go(thread)) return {};
  std::vector<std::string> deeds;
  if (thread.slept > Duration())
    deeds.push_back("wakes after " + reports::rough_time(thread.slept.us()) + at_place(at_sleep));
  if (at_place(last) != at_place(at_sleep) && !at_place(last).empty())
    deeds.push_back("gets" + at_place(last, " to "));
  if (thread.has_ended) deeds.emplace_back("runs to its end");
  if (deeds.empty()) return {};
  std::string text = words_for(thread, last.empty() ? at_sleep : last);
  for (std::size_t nth = 0; nth < deeds.size(); ++nth)
    text += (nth == 0 ? " " : nth + 1 == deeds.size() ? " and " : ", ") + deeds[nth];
  return text;
}

std::string moment_of(const HeldThread& held, const Hold& listed) {
  if (listed.call.empty()) return {};
  if (listed.call == kThreadStart) return "before its first instruction";
  if (held.thread.slept > Duration())
    return "when it wakes after " + reports::rough_time(held.thread.slept.us());
  return held.was_woken ? "when it is woken" : "after " + listed.call + "()";
}

}  // namespace

reports::NeededHold in_users_words(const HeldThread& held, const Hold& listed) {
  constexpr std::size_t kMostOthers = 4;
  const OwnFrames of_goroutine = users_frames_of(held.goroutine.stack),
                  frames = of_goroutine.empty() ? last_own_frames(held.thread) : of_goroutine;
  reports::NeededHold hold{.thread = words_for(held.thread, frames),
                           .for_us = listed.for_us,
                           .moment = moment_of(held, listed)};
  if (listed.call == kThreadStart && !frames.empty()) {
    hold.thread = std::string(held.thread.is_main ? "the process" : "the thread") + " that " +
                  as_code(frames.front().function) + " starts" + at_place(frames);
  } else if (!frames.empty()) {
    hold.place = place_of(frames.front());
    if (frames.front().function != frames.back().function) hold.function = frames.front().function;
  }
  if (!of_goroutine.empty()) {
    hold.thread = "the goroutine " + hold.thread;
    hold.moment = held.goroutine.was_running ? "within Go's runtime" : "when it is ready to run";
  }
  if (listed.is_whole) hold.thread = "the process of " + hold.thread;
  // A thread whose timer has run out is the likeliest to have seen that the held one is late.
  std::vector<SeenThread> others = held.others;
  std::ranges::stable_sort(others, std::greater(), &SeenThread::slept);
  for (const SeenThread& other : others) {
    if (other.is_of_runtime || hold.meanwhile.size() == kMostOthers) continue;
    const std::string deeds = deeds_of(other);
    if (!deeds.empty() && !std::ranges::contains(hold.meanwhile, deeds))
      hold.meanwhile.push_back(deeds);
  }
  return hold;
}

}  // namespace quorate::sim
