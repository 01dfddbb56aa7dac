// The steps of a run: its events, grouped into the things that a sequence diagram draws.
//
// For example, a request, its message, that message's arrival and its delivery are a single step.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "reports/page/page.h"

namespace quorate::reports {

// A step is known by the number of its main event, which for a message is the send.
class RunSteps {
 public:
  // `page` must outlive this object.
  explicit RunSteps(const Page& page);

  // The numbers of the events that may be drawn are [first(), end()).
  std::uint64_t first() const { return page_.first; }
  std::uint64_t end() const { return page_.first + entries_.size(); }
  bool has(std::uint64_t number) const { return number >= first() && number < end(); }
  // Returns the sending of the first request, or the first fault. The steps before it only get the
  // cluster ready, and are not notable. Returns first() if the page lacks the run's beginning, or
  // if the failure is earlier.
  std::uint64_t start() const { return start_; }

  // Each of these requires has(number).
  const Page::Event& event(std::uint64_t number) const { return page_.events[number - first()]; }
  // Returns the step that shows an event.
  std::uint64_t step_of(std::uint64_t number) const { return entry(number).step; }
  // Returns the arrival or loss of a message, the reply that led to an answer, or else 0.
  std::uint64_t link_of(std::uint64_t number) const { return entry(number).link; }
  // Returns whether the event is a step that is worth drawing even if it explains no failure.
  bool is_notable(std::uint64_t number) const { return entry(number).is_notable; }

  // Returns all events in their order, but with the last messages of a node before the fault that
  // takes it down. They are recorded only at the end of the turn.
  std::vector<std::uint64_t> drawing_order() const;
  // Returns the step of a request's last try, or 0.
  std::uint64_t last_try_of(std::uint64_t request) const;
  // Returns the median time that messages spend in flight.
  std::int64_t usual_flight_us() const;

 private:
  struct Entry {
    std::uint64_t step = 0;
    std::uint64_t link = 0;
    bool is_notable = false;
  };

  const Entry& entry(std::uint64_t number) const { return entries_[number - first()]; }
  Entry& entry(std::uint64_t number) { return entries_[number - first()]; }
  void join(std::uint64_t number, std::uint64_t other);
  bool were_sent_together(std::uint64_t arrival, std::uint64_t other) const;
  std::uint64_t first_sending_from(std::uint64_t request) const;
  void find_start();
  void link_messages();
  void link_requests();
  void link_turn(std::uint64_t from, std::uint64_t to);
  void keep_routine_with_effects();

  const Page& page_;
  std::uint64_t start_ = 0;
  std::vector<Entry> entries_;                         // by event
  std::map<std::uint64_t, std::uint64_t> last_tries_;  // by request
};

}  // namespace quorate::reports
