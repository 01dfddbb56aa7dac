#include "reports/page/steps.h"

#include <algorithm>
#include <deque>
#include <set>

namespace quorate::reports {

RunSteps::RunSteps(const Page& page) : page_(page) {
  for (const Page::Event& one : page.events) {
    if (page.drawn_until_us && one.at_us > *page.drawn_until_us) break;
    entries_.push_back({end(), 0, one.weight != Page::Weight::minor && !one.is_routine});
  }
  link_messages();
  link_requests();
  for (std::uint64_t from = first(), to = from; from < end(); from = to) {
    while (to < end() && event(to).step == event(from).step) ++to;
    link_turn(from, to);
  }
  keep_routine_with_effects();
  find_start();
}

std::vector<std::uint64_t> RunSteps::drawing_order() const {
  std::vector<std::uint64_t> order;
  std::map<int, std::uint64_t> downs;  // by lane
  for (std::uint64_t n = first(); n < end(); ++n) {
    const Page::Event& one = event(n);
    if (one.type == "down") downs[one.lane] = n;
    if (one.type == "up") downs.erase(one.lane);
    auto place = order.end();
    if (const auto down = downs.find(one.lane);
        one.type == "send" && down != downs.end() && event(down->second).step == one.step)
      place = std::find(order.rbegin(), order.rend(), step_of(down->second)).base() - 1;
    order.insert(place, n);
  }
  return order;
}

std::uint64_t RunSteps::last_try_of(std::uint64_t request) const {
  const auto found = last_tries_.find(request);
  return found == last_tries_.end() ? 0 : step_of(found->second);
}

std::int64_t RunSteps::usual_flight_us() const {
  std::vector<std::int64_t> flights;
  for (std::uint64_t n = first(); n < end(); ++n)
    if (event(n).type == "receive") flights.push_back(event(n).at_us - event(step_of(n)).at_us);
  std::ranges::sort(flights);
  return flights.empty() ? 0 : flights[flights.size() / 2];
}

// Makes an event a part of another's step.
void RunSteps::join(std::uint64_t number, std::uint64_t other) {
  entry(number) = {step_of(other), 0, false};
}

// Returns whether the messages of two arrivals have left one party in one turn.
bool RunSteps::were_sent_together(std::uint64_t arrival, std::uint64_t other) const {
  const Page::Event &send = event(step_of(arrival)), &other_send = event(step_of(other));
  return send.type == "send" && send.lane == other_send.lane && send.step == other_send.step;
}

// A client may have to wait for its connection while the nodes greet each other. Returns `request`
// if a request ends before any is sent, as in a history, which has no messages.
std::uint64_t RunSteps::first_sending_from(std::uint64_t request) const {
  for (std::uint64_t n = request; n < end() && event(n).type != "answer"; ++n) {
    const bool is_of_client = event(n).lane >= static_cast<int>(page_.nodes);
    if (event(n).type == "fault" || (event(n).type == "send" && is_of_client)) return n;
  }
  return request;
}

void RunSteps::find_start() {
  start_ = first();
  while (has(start_) && event(start_).type != "request" && event(start_).type != "fault") ++start_;
  start_ = first_sending_from(start_);
  if (!has(start_) || first() > 1 || (has(page_.focus) && page_.focus < start_)) start_ = first();
  for (std::uint64_t n = first(); n < start_; ++n) entry(n).is_notable = false;
}

void RunSteps::link_messages() {
  for (std::uint64_t n = first(); n < end(); ++n) {
    const Page::Event& one = event(n);
    if (!has(one.cause)) continue;
    const std::string_view cause = event(one.cause).type;
    const bool is_end = one.type == "receive" || one.type == "loss";
    if (is_end) entry(one.cause).link = n;
    if (is_end || (one.type == "delivery" && cause == "receive")) join(n, one.cause);
  }
}

// A try is shown by the first message that its client sends after it. The reply is the last message
// before the answer, but pipelined requests are answered in the order of the replies. If a reply
// arrives in pieces, the first one is its arrow, since that has the status.
void RunSteps::link_requests() {
  struct Client {
    std::vector<std::uint64_t> unsent;
    std::set<std::uint64_t> open;       // requests
    std::deque<std::uint64_t> replies;  // their arrivals, in the latest turn that had any
  };
  std::map<int, Client> clients;
  for (std::uint64_t n = first(); n < end(); ++n) {
    const Page::Event& one = event(n);
    Client& client = clients[one.lane];
    if (one.type == "request") {
      if (last_tries_.contains(one.request)) entry(n).is_notable = false;
      last_tries_[one.request] = n;
      client.unsent.push_back(n);
      client.open.insert(one.request);
      if (client.open.size() == 1) client.replies.clear();
    } else if (one.type == "send" && !client.unsent.empty()) {
      const std::uint64_t request = event(client.unsent.front()).request;
      std::erase_if(client.unsent, [&](std::uint64_t tried) {
        if (event(tried).request == request) join(tried, n);
        return event(tried).request == request;
      });
    } else if (one.type == "receive") {
      if (client.open.size() == 1 && !client.replies.empty() &&
          were_sent_together(client.replies.back(), n))
        continue;
      if (!client.replies.empty() && event(client.replies.back()).step != one.step)
        client.replies.clear();
      client.replies.push_back(n);
    } else if (one.type == "answer") {
      std::erase_if(client.unsent,
                    [&](std::uint64_t tried) { return event(tried).request == one.request; });
      client.open.erase(one.request);
      if (client.replies.empty()) continue;
      entry(n).link = step_of(client.open.empty() ? client.replies.back() : client.replies.front());
      client.replies.pop_front();
      const bool repeats_reply = one.label.contains(event(link_of(n)).label);
      if (repeats_reply && one.outcome == "ok") entry(n).is_notable = false;
    }
  }
}

// Removes the repetitions among the events [from, to) of one turn.
void RunSteps::link_turn(std::uint64_t from, std::uint64_t to) {
  std::map<int, std::uint64_t> faults;                 // by the lane of their node
  std::set<int> narrated;                              // lanes
  std::map<std::pair<int, int>, std::uint64_t> sends;  // by lane and peer
  for (std::uint64_t n = from; n < to; ++n) {
    const Page::Event& one = event(n);
    if (one.type == "note" && is_notable(n)) narrated.insert(one.lane);
    if (one.type == "fault") faults[one.peer] = n;
    if (one.type == "down" && faults.contains(one.lane)) join(n, faults[one.lane]);
    // A program's machine announces its start just before it is up.
    if (one.type == "up" && n > from && event(n - 1).type == "note" &&
        event(n - 1).lane == one.lane && !is_notable(n - 1))
      join(n - 1, n);
    if (one.type == "send") sends[{one.lane, one.peer}] = n;
  }
  for (std::uint64_t n = from; n < to; ++n) {
    const Page::Event& one = event(n);
    if (one.weight == Page::Weight::observed && narrated.contains(one.lane) && !one.is_harm)
      entry(n).is_notable = false;
    if (const auto send = sends.find({one.lane, one.peer});
        one.type == "note" && send != sends.end())
      join(n, send->second);
  }
}

// A heartbeat is notable if something notable comes of it.
void RunSteps::keep_routine_with_effects() {
  for (std::uint64_t n = end(); n-- > first();) {
    const std::uint64_t cause = event(n).cause;
    if (is_notable(n) && has(cause) && event(cause).type == "receive")
      entry(step_of(cause)).is_notable = true;
  }
}

}  // namespace quorate::reports
