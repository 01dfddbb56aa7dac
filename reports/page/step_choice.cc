#include "reports/page/step_choice.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace quorate::reports {

namespace {

// Takes steps, the most important first, until there is no more room.
class StepChooser {
 public:
  StepChooser(const Page& page, const RunSteps& steps) : page_(page), steps_(steps) {}

  std::set<std::uint64_t> story() {
    room_ = 2 * kScreen;  // evidence is worth scrolling for
    take(page_.focus);
    take_disputed_requests();
    take_faults(Page::Need::needed);
    for (const auto* clues : {&page_.trail, &page_.holds})
      for (const Clue& clue : *clues) take(clue.event);
    if (take_all_within(kScreen + kScreen / 3)) {
      take_reactions();
      return chosen_;
    }
    room_ = kScreen;
    take_causes(page_.focus);
    take_story();
    take_faults(Page::Need::replaceable);
    take_aftermath();
    for (const std::uint64_t answer : disputed_answers_) take_causes(answer);
    room_ = kScreen + kScreen / 5;
    const std::vector<std::uint64_t> so_far(chosen_.rbegin(), chosen_.rend());
    for (const std::uint64_t step : so_far) take_origin(step);
    return chosen_;
  }

  std::set<std::uint64_t> detail() {
    if (page_.has_failed) story();
    room_ = kMostSteps / 3;
    for (std::uint64_t n = steps_.first(); n < steps_.end(); ++n)
      if (steps_.event(n).lane == Page::kNoLane || steps_.event(n).term != 0) take_notable(n);
    room_ = kMostSteps;
    const std::uint64_t focus = steps_.has(page_.focus) ? page_.focus : steps_.first();
    for (std::uint64_t distance = 0; distance < steps_.end(); ++distance) {
      if (distance < focus) take_notable(focus - distance);
      take_notable(focus + distance);
    }
    return chosen_;
  }

 private:
  static constexpr std::size_t kScreen = 22;  // steps in a laptop's window
  static constexpr std::size_t kMostSteps = 400;

  void take(std::uint64_t event) {
    if (steps_.has(event) && chosen_.size() < room_) chosen_.insert(steps_.step_of(event));
  }

  void take_notable(std::uint64_t event) {
    if (steps_.has(event) && steps_.is_notable(steps_.step_of(event))) take(event);
  }

  bool take_all_within(std::size_t room) {
    std::set<std::uint64_t> all = chosen_;
    for (std::uint64_t n = steps_.first(); n < steps_.end(); ++n) {
      if (steps_.is_notable(n)) all.insert(n);
      if (all.size() > room) return false;
    }
    chosen_ = std::move(all);
    return true;
  }

  void take_disputed_requests() {
    for (std::uint64_t n = steps_.end(); n-- > steps_.first();) {
      const Page::Event& event = steps_.event(n);
      if (!page_.disputed.contains(event.request)) continue;
      take(steps_.last_try_of(event.request));
      if (event.type != "answer") continue;
      disputed_answers_.push_back(n);
      take(n);
      take(steps_.link_of(n));
    }
  }

  void take_faults(Page::Need need) {
    for (std::uint64_t n = steps_.end(); n-- > steps_.first();)
      if (steps_.event(n).type == "fault" && page_.need_of(n) == need) take_fault(n);
  }

  // Takes a fault, the damage that it does at once, and the restart after it.
  void take_fault(std::uint64_t fault) {
    constexpr int kMostEffects = 3;
    take(fault);
    int effects = 0;
    std::set<int> down;  // lanes
    for (std::uint64_t n = fault + 1; n < steps_.end(); ++n) {
      const Page::Event& event = steps_.event(n);
      if (event.step == steps_.event(fault).step) {
        if (event.type == "down") down.insert(event.lane);
        if (!event.is_harm || ++effects > kMostEffects) continue;
        take(n);
        if (page_.trail.empty()) take_notable(last_before(fault, "store", event.lane));
      } else if (down.empty()) {
        return;
      } else if (event.type == "up" && down.erase(event.lane) > 0) {
        take(n);
      }
    }
  }

  // Takes the chain of messages that has led to an event, and what the nodes did on the way.
  void take_causes(std::uint64_t last) {
    const std::size_t enough = chosen_.size() + kScreen / 3;
    for (std::uint64_t n = last; steps_.has(n) && chosen_.size() < enough;) {
      const Page::Event& event = steps_.event(n);
      take_notable(n);
      if (event.type == "request") return;
      for (std::uint64_t before = n - 1; before > event.cause && steps_.has(before); --before) {
        const Page::Event& other = steps_.event(before);
        if (other.step != event.step || chosen_.size() >= enough) break;
        if (other.lane == event.lane && other.type != "send" && other.type != "receive" &&
            other.request == 0)
          take_notable(before);
      }
      n = event.type == "answer" ? steps_.link_of(n) : event.cause;
    }
  }

  // The story was chosen before it was known which faults are needed.
  void take_story() {
    for (auto n = page_.short_story.rbegin(); n != page_.short_story.rend(); ++n) {
      if (!steps_.has(*n)) continue;
      const std::uint64_t fault = fault_behind(*n);
      if (fault != 0 && page_.need_of(fault) == Page::Need::unneeded) continue;
      if (fault != 0) take_fault(fault);
      take(*n);
    }
  }

  // Takes what the story says that nodes have made of the chosen messages.
  void take_reactions() {
    for (const std::uint64_t n : page_.story) {
      if (!steps_.has(n) || !steps_.has(n - 1) || steps_.event(n).type != "note") continue;
      const Page::Event& before = steps_.event(n - 1);
      if (before.type == "receive" && before.lane == steps_.event(n).lane &&
          chosen_.contains(steps_.step_of(n - 1)))
        take(n);
    }
  }

  // Returns the fault that an event is, or whose damage it reports in the same turn, or else 0.
  std::uint64_t fault_behind(std::uint64_t number) const {
    const Page::Event& event = steps_.event(number);
    if (event.type != "fault" && event.type != "down" && !event.is_harm) return 0;
    for (std::uint64_t n = number; steps_.has(n) && steps_.event(n).step == event.step; --n)
      if (steps_.event(n).type == "fault") return n;
    return 0;
  }

  // A stall is reported long after it has begun. Takes the last things that each party has tried.
  void take_aftermath() {
    if (!steps_.has(page_.focus) || steps_.event(page_.focus).at_us == page_.violated_at_us) return;
    std::set<int> seen;  // nodes, and the clients as one
    for (std::uint64_t n = steps_.end(); --n > page_.focus;) {
      const Page::Event& event = steps_.event(n);
      if ((event.type == "note" || event.type == "answer") && steps_.is_notable(n) &&
          seen.insert(std::min(event.lane, static_cast<int>(page_.nodes))).second)
        take(n);
    }
  }

  // No step should come out of nowhere: takes the request of an answer, the crash before a restart,
  // or the message to which a node reacts, and the one before that.
  void take_origin(std::uint64_t step) {
    const Page::Event& event = steps_.event(step);
    if (event.type == "answer") {
      take(steps_.last_try_of(event.request));
      take(steps_.link_of(step));
    } else if (event.type == "up") {
      const std::uint64_t down = last_before(step, "down", event.lane);
      if (down != 0) take(fault_behind(down) != 0 ? fault_behind(down) : down);
    } else if (event.type != "send" && event.type != "lead") {
      const std::uint64_t message = message_behind(step);
      take(message);
      if (message != 0 && steps_.event(message).lane < static_cast<int>(page_.nodes))
        take_notable(message_behind(message));
    }
  }

  // Returns the send of the message that has caused an event, or 0.
  std::uint64_t message_behind(std::uint64_t number) const {
    const int lane = steps_.event(number).lane;
    while (steps_.has(number) && steps_.event(number).lane == lane)
      number = steps_.event(number).cause;
    return steps_.has(number) && steps_.event(number).type == "send" ? number : 0;
  }

  // Returns 0 if the lane has no earlier event of that type.
  std::uint64_t last_before(std::uint64_t number, std::string_view type, int lane) const {
    for (std::uint64_t n = number; n-- > steps_.first();)
      if (steps_.event(n).lane == lane && steps_.event(n).type == type) return n;
    return 0;
  }

  const Page& page_;
  const RunSteps& steps_;
  std::set<std::uint64_t> chosen_;
  std::vector<std::uint64_t> disputed_answers_;  // the latest first
  std::size_t room_ = 0;
};

}  // namespace

std::set<std::uint64_t> steps_of_story(const Page& page, const RunSteps& steps) {
  return StepChooser(page, steps).story();
}

std::set<std::uint64_t> steps_in_detail(const Page& page, const RunSteps& steps) {
  return StepChooser(page, steps).detail();
}

}  // namespace quorate::reports
