#include "sim/program/recorded/recorded_run.h"

#include "sim/program/output/command_kinds.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

const RecordedRun::Change* RecordedRun::next_change(Change::Kind kind, Party machine,
                                                    Time from) const {
  for (const Change& change : changes)
    if (change.kind == kind && change.machine == machine && change.at >= from) return &change;
  return nullptr;
}

const RecordedRun::Change* RecordedRun::power_loss_after(const Life& life) const {
  auto earlier_starts = std::count_if(lives.data(), &life + 1, [&](const Life& other) {
    return other.node == life.node && !other.is_from_warm_up;
  });
  for (const Change& change : changes) {
    if (change.machine != life.node) continue;
    if (change.kind == Change::Kind::start && earlier_starts-- == 0) break;
    if (change.kind == Change::Kind::power_loss && earlier_starts == 0) return &change;
  }
  return nullptr;
}

std::uint32_t& count_in(CallCounts& counts, const CallClass& call) {
  for (auto& [known, count] : counts)
    if (known == call) return count;
  return counts.emplace_back(call, 0).second;
}

void RunRecorder::warmed_up(const WarmUp& warm_up, const System& system) {
  recorded.first_leaders = warm_up.leaders;
  recorded.first_data = warm_up.data;
  recorded.has_failed_warm_up = !warm_up.failure.empty();
  for (const std::string& line : warm_up.alarms) known_alarms_.insert(without_digits(line));
  for (const Role& role : system.roles)
    for (const NodeId node : EachOf{system.starts_early ? role.founders : NodeSet()})
      recorded.lives.push_back({.node = node.value(), .began = {}, .is_from_warm_up = true});
}

void RunRecorder::began(Time at, Party client, const Request& request) {
  Dialogue& dialogue = dialogues_[client];
  dialogue.begin_try(request);
  open_tries_[client] = recorded.tries.size();
  recorded.tries.push_back({client, dialogue.requests, reading::shown(text_of(request), 60), at});
  recorded.tries.back().asked = request;
  recorded.tries.back().calls_before = calls_;
  counts_.clear();
}

void RunRecorder::answered(Party client, const std::string& literal, const std::string& value) {
  RecordedRun::Try& open = recorded.tries[open_tries_.at(client)];
  open.answer = literal;
  open.value = value;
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

void RunRecorder::called(RecordedRun::Call call) {
  call.serial = calls_++;
  has_had_fault_ = has_had_fault_ || failing_ || is_refused_;
  last_call_ = call;
  ++count_in(counts_[call.node], call.what);
  if (call.what.object != CallClass::Object::none)
    recorded.calls.push_back(call);
  else if (!call.file.empty())
    recorded.opens.push_back(call);
  if (failing_ && failing_->first == call.thread)
    recorded.failed_calls.push_back({call, std::exchange(failing_, {})->second});
  // The call of an action is not reported here, so its refusal may still be noted.
  if (std::exchange(is_refused_, false) && call.what.is_on_file())
    recorded.refusals.push_back(last_call_);
}

void RunRecorder::changed(const RecordedRun::Change& change) {
  recorded.changes.emplace_back(change).calls_before = recorded.calls.size();
  if (change.kind != RecordedRun::Change::Kind::start) return;
  recorded.lives.push_back({.node = change.machine, .began = change.at, .calls_before = calls_});
  output_.forget(change.machine);
}

RecordedRun::Life* RunRecorder::life_of(Party node) {
  for (RecordedRun::Life& life : recorded.lives)
    if (life.node == node && life.ended == Time::never()) return &life;
  return nullptr;
}

void RunRecorder::started(Time at, Party machine, const SystemCommand& command, CommandId id) {
  if (id.kind != CommandKind::test && id.kind != CommandKind::action) return;
  recorded.commands.push_back({machine, id, command, at, calls_});
  logs_of_commands_.erase(machine);
  if (is_client(machine)) output_.forget(machine);
}

void RunRecorder::printed(Party machine, CommandId command, std::string_view process,
                          std::string_view line) {
  constexpr std::size_t kMostAlarms = 20;
  output_.hear(machine, command, process, line);
  RecordedRun::Life* const life = command.is_of_node() ? life_of(machine) : nullptr;
  add_line(life != nullptr ? life->log : logs_of_commands_[machine], line);
  if (life != nullptr && endings::is_alarming(line) &&
      known_alarms_.insert(without_digits(std::string(line))).second && has_had_fault_ &&
      recorded.alarms.size() < kMostAlarms)
    add_line(recorded.alarms, line);
}

void RunRecorder::exited(Time at, Party machine, const Exit& exit) {
  Exit visible = exit;
  if (!exit.is_child) visible.own_words.clear();
  // Of several lines in a quote, the first is the cause.
  const std::string quote = output_.quote_of(machine, visible);
  const auto end_with = [&](const LogLines& log) {
    const std::string first = steady_part(quote.substr(0, quote.find("; ")), log);
    return RecordedRun::End{at, exit.status, exit.is_child,
                            first.empty() ? steady_part(quote, log) : first,
                            quote != output_.quote_of(machine, exit)};
  };
  if (RecordedRun::Life* const life = exit.command.is_of_node() ? life_of(machine) : nullptr)
    life->exit = end_with(life->log);
  for (auto one = recorded.commands.rbegin(); one != recorded.commands.rend(); ++one)
    if (one->machine == machine && one->id == exit.command && !exit.is_child)
      return void(one->exit = end_with(logs_of_commands_[machine]));
}

void RunRecorder::asked_to_stop(Party node) {
  if (RecordedRun::Life* const life = life_of(node)) life->ending = RecordedRun::Life::Ending::stop;
}

// What is left of a node that has ended by itself is killed at once.
void RunRecorder::killed(Time at, Party machine) {
  using enum RecordedRun::Life::Ending;
  RecordedRun::Life* const life = life_of(machine);
  if (life == nullptr) return;
  has_had_fault_ = true;
  life->ended = at;
  if (life->ending == kill && life->exit && life->exit->at == at && !life->exit->is_of_child)
    life->ending = own;
}

void RunRecorder::held(Duration lasts, bool is_whole) {
  recorded.holds.push_back({last_call_,
                            recorded.tries.empty() ? Time() : recorded.tries.back().began,
                            count_in(counts_[last_call_.node], last_call_.what), lasts, is_whole});
}

}  // namespace quorate::sim::program
