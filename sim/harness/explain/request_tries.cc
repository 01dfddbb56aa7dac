#include "sim/harness/explain/request_tries.h"

#include <algorithm>
#include <utility>

#include "sim/harness/run/trace.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kMostSeries = 32;  // of one request; its first try is never dropped

}  // namespace

std::string RequestTries::Try::name() const {
  if (first == last) return "try " + std::to_string(last);
  return "the last of tries " + std::to_string(first) + " to " + std::to_string(last);
}

bool RequestTries::Course::is_plain() const {
  return tries.empty() || (tries.back().last == 1 && (!tries[0].logged || outcome == Outcome::ok));
}

// The last try needs no row for that, since the request's end shows it.
bool RequestTries::Course::may_have_effect(const Try& attempt) const {
  if (attempt.logged) return true;
  const bool is_refused = attempt.reply && attempt.reply->outcome == Outcome::error;
  return began.is_write && !is_refused && &attempt != &tries.back();
}

void RequestTries::add(const RunEvent& event) {
  using enum RunEvent::Type;
  // After the violation, only the reply to a try that was open at that time counts.
  if (event.at > violated_at_ && event.stage != RunEvent::Stage::reply) {
    if (event.type == request && courses_.contains(event.request))
      courses_.at(event.request).has_later_try = true;
    return;
  }
  if (event.type == request) return add_request(event);
  if (const auto course = courses_.find(event.staged_request); course != courses_.end())
    return add_stage(course->second, event);
  if (event.type == answer && courses_.contains(event.request)) {
    courses_.at(event.request).outcome = event.outcome;
    if (listed_.empty() && event.at < violated_at_) courses_.erase(event.request);
  }
  // A client program has one request at a time, and reports how each try has failed.
  if (!is_client(event.party) || event.salience != RunEvent::Salience::outcome) return;
  for (auto& [number, course] : courses_)
    if (course.began.party == event.party && !course.outcome && !course.tries.empty()) {
      course.tries.back().reply = event;
      course.tries.back().reply->outcome = Outcome::error;
    }
}

// The first such event is the beginning of a request, and each further one is a try.
void RequestTries::add_request(const RunEvent& event) {
  if (!listed_.empty() && !std::ranges::contains(listed_, event.request - 1)) return;
  const auto [entry, is_new] = courses_.try_emplace(event.request, Course{event});
  if (is_new) return;
  Course& course = entry->second;
  std::vector<Try>& tries = course.tries;
  const std::uint64_t nth = tries.empty() ? 1 : tries.back().last + 1;
  tries.push_back({event, nth, nth});
  // The two tries before this one are over, and form a series if they had the same end.
  if (tries.size() < 3) return;
  const auto earlier = tries.end() - 3, later = tries.end() - 2;
  if (!earlier->logged && !later->logged &&
      earlier->reply.has_value() == later->reply.has_value() &&
      course.may_have_effect(*earlier) == course.may_have_effect(*later)) {
    later->first = earlier->first;
    tries.erase(earlier);
  }
  if (tries.size() > kMostSeries) tries.erase(tries.begin() + 1);
}

// A record counts for the latest try, although a delayed earlier one may have caused it.
void RequestTries::add_stage(Course& course, const RunEvent& event) {
  using enum RunEvent::Stage;
  if (course.tries.empty() || course.has_later_try) return;
  Try& attempt = course.tries.back();
  // A new leader applies the same record as its predecessor.
  const auto is_same = [&event](const RunEvent& other) { return other.text == event.text; };
  if (event.stage == applied && std::ranges::none_of(course.effects, is_same))
    course.effects.push_back(event);
  if (event.stage == skipped) course.skipped = event;
  if (event.stage == logged && !attempt.logged) attempt.logged = event;
  if (event.stage == reply && event.outcome != Outcome::ok) attempt.reply = event;
}

std::vector<const RequestTries::Course*> RequestTries::disputed() const {
  std::vector<const Course*> all;
  for (const auto& [number, course] : courses_)
    if ((!listed_.empty() || course.outcome) && !course.is_plain()) all.push_back(&course);
  std::ranges::stable_sort(all, {}, [](const Course* course) {
    return std::pair(course->effects.size() < 2, course->outcome == Outcome::ok);
  });
  return all;
}

// A try without words of its own borrows those of its request. The first one is then the same row.
EventRow RequestTries::row_of_send(const Course& course, const Try& attempt) const {
  const std::string which = attempt.name();
  if (!attempt.sent.text.empty()) return {attempt.sent, " (" + which + ')'};
  RunEvent event = attempt.last == 1 ? course.began : attempt.sent;
  event.text = course.began.words();
  const Party node = attempt.sent.peer;
  return {event, " (" + which + (node == 0 ? "" : ", at " + name_of(node, scenario_)) + ')'};
}

EventRows RequestTries::with_effect() const {
  EventRows rows;
  for (const Course* const course : disputed()) {
    // A success that only its last try can have caused needs no proof.
    const auto may_have_effect = [course](const Try& one) { return course->may_have_effect(one); };
    if (course->outcome == Outcome::ok &&
        std::none_of(course->tries.begin(), course->tries.end() - 1, may_have_effect))
      continue;
    const std::string write = " (the write of " + name_of(course->began.party, scenario_);
    const bool is_repeated = course->effects.size() > 1;
    for (std::size_t nth = 0; is_repeated && nth < course->effects.size(); ++nth)
      rows.push_back({course->effects[nth], write + (nth == 0 ? ")" : " takes effect again)")});
    for (const Try& attempt : course->tries) {
      if (!may_have_effect(attempt)) continue;
      if (attempt.logged && !is_repeated) rows.push_back({*attempt.logged, write + ')'});
      if (attempt.reply) rows.push_back({*attempt.reply, " (" + attempt.name() + ')'});
      rows.push_back(row_of_send(*course, attempt));
    }
    if (course->skipped) rows.push_back({*course->skipped, write + ')'});
  }
  return rows;
}

EventRows RequestTries::without_effect() const {
  EventRows rows;
  for (const Course* const course : disputed())
    for (const Try& attempt : course->tries) {
      // The answer shows the last try.
      if (course->may_have_effect(attempt) || &attempt == &course->tries.back()) continue;
      rows.push_back(attempt.reply ? EventRow{*attempt.reply, " (" + attempt.name() + ')'}
                                   : row_of_send(*course, attempt));
    }
  std::ranges::sort(rows, std::greater(), [](const EventRow& row) { return row.event.number; });
  return rows;
}

}  // namespace quorate::sim
