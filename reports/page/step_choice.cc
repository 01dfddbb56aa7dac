#include "reports/page/step_choice.h"

#include <algorithm>
#include <utility>

namespace quorate::reports {

namespace {

// Takes steps, the most important first, until there is no more room.
class StepChooser {
 public:
  StepChooser(const Page& page, const RunSteps& steps) : page_(page), steps_(steps) {}

  std::set<std::uint64_t> story(const StepsFit& fits) {
    take_evidence();
    const std::set<std::uint64_t> evidence = chosen_;
    take_all_within(kScreen + kScreen / 3);
    if (chosen_ != evidence && fits(chosen_, Room::laptop)) return chosen_;
    chosen_ = evidence;
    for (auto step = evidence.rbegin(); step != evidence.rend(); ++step) {
      std::set<std::uint64_t> more = with_earlier_arrows(*step);
      if (more != chosen_ && fits(more, Room::slide)) chosen_ = std::move(more);
    }
    const std::set<std::uint64_t> drawn = chosen_;
    for (auto step = drawn.rbegin(); step != drawn.rend(); ++step) {
      std::set<std::uint64_t> more = with_lost_copies(*step);
      if (more != chosen_ && fits(more, Room::slide)) chosen_ = std::move(more);
    }
    return chosen_;
  }

  std::set<std::uint64_t> detail() {
    if (page_.has_failed) take_evidence();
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

  void take_evidence() {
    room_ = 2 * kScreen;  // evidence is worth scrolling for
    take(page_.focus);
    for (std::uint64_t n = steps_.first(); n < steps_.end(); ++n)
      if (steps_.event(n).type == "fault" && page_.need_of(n) == Page::Need::needed) take(n);
    for (const Clue& hold : page_.holds) take(hold.event);
    // The story was ranked before it was known which faults are needed.
    for (const std::uint64_t n : page_.short_story)
      if (steps_.has(n) && !is_of_unneeded_fault(n) && !is_of_getting_ready(n)) take_with_arrows(n);
  }

  // Returns the chosen steps, and if this is a message between nodes, the two that led to it: for
  // an ack, the record and the client's request.
  std::set<std::uint64_t> with_earlier_arrows(std::uint64_t step) const {
    std::set<std::uint64_t> more = chosen_;
    const Page::Event& arrow = steps_.event(step);
    if (arrow.type != "send" || std::max(arrow.lane, arrow.peer) >= static_cast<int>(page_.nodes))
      return more;
    int wanted = 2;
    for (std::uint64_t n = arrow.cause; steps_.has(n) && wanted > 0; n = steps_.event(n).cause) {
      if (steps_.event(n).type != "send") continue;
      if (!steps_.is_notable(n) || steps_.event(n).is_routine || steps_.event(n).is_detail) break;
      more.insert(n);
      --wanted;
    }
    return more;
  }

  // Returns the chosen steps, and if this is a message, its copies for other receivers that were
  // lost. Without them the sender would seem not to have tried.
  std::set<std::uint64_t> with_lost_copies(std::uint64_t step) const {
    std::set<std::uint64_t> more = chosen_;
    const Page::Event& arrow = steps_.event(step);
    if (arrow.type != "send") return more;
    std::uint64_t n = step;
    while (steps_.has(n - 1) && steps_.event(n - 1).step == arrow.step) --n;
    for (; steps_.has(n) && steps_.event(n).step == arrow.step; ++n) {
      const Page::Event& copy = steps_.event(n);
      if (copy.type == "send" && copy.lane == arrow.lane && copy.label == arrow.label &&
          steps_.link_of(n) != 0 && steps_.event(steps_.link_of(n)).type == "loss")
        more.insert(n);
    }
    return more;
  }

  // What a program prints before the start may be the cause, and so may any trouble there.
  bool is_of_getting_ready(std::uint64_t number) const {
    const Page::Event& event = steps_.event(number);
    return number < steps_.start() && !event.is_logged && !event.is_alarming && !event.is_harm;
  }

  void take(std::uint64_t event) {
    if (steps_.has(event) && chosen_.size() < room_) chosen_.insert(steps_.step_of(event));
  }

  void take_notable(std::uint64_t event) {
    if (steps_.has(event) && steps_.is_notable(steps_.step_of(event))) take(event);
  }

  void take_all_within(std::size_t room) {
    std::set<std::uint64_t> all = chosen_;
    for (std::uint64_t n = steps_.first(); n < steps_.end() && all.size() <= room; ++n)
      if (steps_.is_notable(n)) all.insert(n);
    if (all.size() <= room) chosen_ = std::move(all);
  }

  // An answer comes with its request and reply, and a node's step with the message that caused it.
  void take_with_arrows(std::uint64_t number) {
    const Page::Event& event = steps_.event(number);
    take(number);
    if (event.type == "answer") {
      take(steps_.last_try_of(event.request));
      take(steps_.link_of(number));
    } else if (event.type != "lead" && steps_.has(event.cause) &&
               steps_.event(event.cause).type == "receive") {
      take_notable(event.cause);
    }
  }

  // Returns whether the event is such a fault, or its damage.
  bool is_of_unneeded_fault(std::uint64_t number) const {
    const Page::Event& event = steps_.event(number);
    if (event.type != "fault" && !event.is_harm) return false;
    for (std::uint64_t n = number; steps_.has(n) && steps_.event(n).step == event.step; --n)
      if (steps_.event(n).type == "fault") return page_.need_of(n) == Page::Need::unneeded;
    return false;
  }

  const Page& page_;
  const RunSteps& steps_;
  std::set<std::uint64_t> chosen_;
  std::size_t room_ = 0;
};

}  // namespace

std::set<std::uint64_t> steps_of_story(const Page& page, const RunSteps& steps,
                                       const StepsFit& fits) {
  return StepChooser(page, steps).story(fits);
}

std::set<std::uint64_t> steps_in_detail(const Page& page, const RunSteps& steps) {
  return StepChooser(page, steps).detail();
}

}  // namespace quorate::reports
