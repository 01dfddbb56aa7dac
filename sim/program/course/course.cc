#include "sim/program/course/course.h"

#include "sim/json/wording.h"

namespace quorate::sim::program {

const Course::Change* Course::next_change(Change::Kind kind, Party machine, Time from) const {
  for (const Change& change : changes)
    if (change.kind == kind && change.machine == machine && change.at >= from) return &change;
  return nullptr;
}

std::uint32_t& count_in(CallCounts& counts, const CallClass& call) {
  for (auto& [known, count] : counts)
    if (known == call) return count;
  return counts.emplace_back(call, 0).second;
}

void CourseRecorder::began(Time at, Party client, const Request& request) {
  Dialogue& dialogue = dialogues_[client];
  dialogue.begin_try(request);
  open_tries_[client] = course.tries.size();
  course.tries.push_back({client, dialogue.requests, reading::shown(text_of(request), 60), at});
  counts_.clear();
}

void CourseRecorder::ended(Time at, Party client, TryEnd end) {
  Course::Try& open = course.tries[open_tries_.at(client)];
  open.ended = at;
  open.end = end;
  open_tries_.erase(client);
}

void CourseRecorder::sent(Time at, Party from, Party to) {
  const auto open = open_tries_.find(is_client(from) ? from : to);
  if (open != open_tries_.end() && dialogues_[open->first].begins_turn(from))
    course.tries[open->second].turns.push_back(at);
}

void CourseRecorder::called(Time at, Party node, const CallClass& call) {
  last_call_ = {at, node, call};
  ++count_in(counts_[node], call);
  if (call.object != CallClass::Object::none) course.calls.push_back(last_call_);
  // The call of an action is not reported here, so its refusal may still be noted.
  if (std::exchange(is_refused_, false) && call.is_on_file()) course.refusals.push_back(last_call_);
}

void CourseRecorder::held(Duration lasts, bool is_whole) {
  course.holds.push_back({last_call_, course.tries.empty() ? Time() : course.tries.back().began,
                          count_in(counts_[last_call_.node], last_call_.what), lasts, is_whole});
}

}  // namespace quorate::sim::program
