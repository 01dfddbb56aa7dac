#include "reports/page/step_choice.h"

#include <algorithm>
#include <utility>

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
    if (take_all_within(kScreen + kScreen / 3)) return chosen_;
    room_ = kScreen;
    take_causes(page_.focus);
    take_faults(Page::Need::replaceable);
    take_story();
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
        if (event.is_harm && ++effects <= kMostEffects) take(n);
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
        if (other.lane == event.lane && other.type != "send") take_notable(before);
      }
      n = event.cause;
    }
  }

  void take_story() {
    for (auto n = page_.story.rbegin(); n != page_.story.rend(); ++n)
      if (steps_.has(*n) && steps_.event(*n).type == "fault" &&
          page_.need_of(*n) != Page::Need::unneeded)
        take_fault(*n);
    for (auto n = page_.story.rbegin(); n != page_.story.rend(); ++n) take_notable(*n);
  }

  const Page& page_;
  const RunSteps& steps_;
  std::set<std::uint64_t> chosen_;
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
