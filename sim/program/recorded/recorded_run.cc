#include "sim/program/recorded/recorded_run.h"

#include "sim/json/wording.h"

namespace quorate::sim::program {

const RecordedRun::Change* RecordedRun::next_change(Change::Kind kind, Party machine,
                                                    Time from) const {
  for (const Change& change : changes)
    if (change.kind == kind && change.machine == machine && change.at >= from) return &change;
  return nullptr;
}

std::uint32_t& count_in(CallCounts& counts, const CallClass& call) {
  for (auto& [known, count] : counts)
    if (known == call) return count;
  return counts.emplace_back(call, 0).second;
}

void RunRecorder::began(Time at, Party client, const Request& request) {
  Dialogue& dialogue = dialogues_[client];
  dialogue.begin_try(request);
  open_tries_[client] = recorded.tries.size();
  recorded.tries.push_back({client, dialogue.requests, reading::shown(text_of(request), 60), at});
  counts_.clear();
}

void RunRecorder::ended(Time at, Party client, TryEnd end) {
  RecordedRun::Try& open = recorded.tries[open_tries_.at(client)];
  open.ended = at;
  open.end = end;
  open_tries_.erase(client);
}

void RunRecorder::sent(Time at, Party from, Party to) {
  const auto open = open_tries_.find(is_client(from) ? from : to);
  if (open != open_tries_.end() && dialogues_[open->first].begins_turn(from))
    recorded.tries[open->second].turns.push_back(at);
}

void RunRecorder::called(const RecordedRun::Call& call, int thread) {
  last_call_ = call;
  ++count_in(counts_[call.node], call.what);
  if (call.what.object != CallClass::Object::none) recorded.calls.push_back(call);
  if (failing_ && failing_->first == thread)
    recorded.failed_calls.push_back({call, std::exchange(failing_, {})->second});
  // The call of an action is not reported here, so its refusal may still be noted.
  if (std::exchange(is_refused_, false) && call.what.is_on_file())
    recorded.refusals.push_back(last_call_);
}

void RunRecorder::held(Duration lasts, bool is_whole) {
  recorded.holds.push_back({last_call_,
                            recorded.tries.empty() ? Time() : recorded.tries.back().began,
                            count_in(counts_[last_call_.node], last_call_.what), lasts, is_whole});
}

}  // namespace quorate::sim::program
