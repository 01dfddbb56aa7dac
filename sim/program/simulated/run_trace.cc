#include "sim/program/simulated/run_trace.h"

#include "sim/harness/run/recorder.h"
#include "sim/program/output/command_kinds.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

using Salience = RunEvent::Salience;

constexpr std::size_t kLongestNote = 1000;

std::string note_line(const System& system, const std::string& words) {
  return reading::shown(with_relative_paths(words, system.project ? system.project->folder : ""),
                        kLongestNote);
}

}  // namespace

RunTrace::RunTrace(KernelRun& run, const RunContext& context, bool shows_calls)
    : run_(run), recorder_(context.recorder) {
  is_traced = recorder_ != nullptr;
  traces_calls = is_traced && shows_calls;
  if (is_traced && !context.followed_value.empty())
    trail_.emplace(context.followed_value, run.system);
}

void RunTrace::tell_of_output(Party machine, CommandId command, std::string_view process,
                              std::string_view line, Duration before_start) {
  if (!is_traced || line.empty()) return;
  const bool is_own = is_client(machine) || command.kind == CommandKind::node;
  recorder_->note_logged(NodeId(machine), process, line, command.kind == CommandKind::client,
                         is_own ? Salience::usual : Salience::low, before_start);
}

void RunTrace::tell_of_outcome(Party machine, const std::string& text) {
  if (is_traced)
    recorder_->note_as(Salience::outcome, NodeId(machine), reading::shown(text, kLongestNote));
}

void RunTrace::tell_of_intervention(NodeId node, const std::string& text) {
  if (!is_traced) return;
  recorder_->note(node,
                  {.at = {}, .text = text, .affected = bit(node), .salience = Salience::high});
}

void RunTrace::tell_of_damage(NodeId node, const std::string& words) {
  if (!is_traced) return;
  const std::string line = note_line(run_.system, words);
  recorder_->note_as(Salience::high, node, line);
  follow_value(node, line, ValueTrail::Actor::damage);
}

void RunTrace::follow_value(NodeId node, const std::string& words, ValueTrail::Actor actor) {
  if (!trail_ || is_client(node.value())) return;
  const reports::Clue event{words, last_event(node.value()), world_.now().us(), {}, node.value()};
  trail_->look(run_.kernel.machines.at(node.value()), event, actor);
}

void RunTrace::forget_connections(NodeId node) {
  std::erase_if(last_connections_,
                [&](const auto& entry) { return entry.first.first == node.value(); });
}

void RunTrace::note(Party machine, const std::string& text, Topic topic) {
  const std::string line = note_line(run_.system, text);
  const NodeId node(machine);
  Recorder& recorder = *recorder_;
  switch (topic) {
    case Topic::other: return recorder.note_as(Salience::low, node, line);
    case Topic::routine: return recorder.note_routine(node, line);
    case Topic::change:
    case Topic::sync:
      if (is_client(machine)) return recorder.note_as(Salience::low, node, line);
      recorder.used_disk(node, topic == Topic::sync, line);
      break;
    case Topic::trouble: recorder.note_as(Salience::high, node, line);
  }
  follow_value(node, line);
}

void RunTrace::note_loss(Party machine, const Loss& loss, bool is_of_sync) {
  const std::string line =
      note_line(run_.system, (is_of_sync ? "fails to sync " : "loses ") + loss.words);
  recorder_->note_as(Salience::high, NodeId(machine), line);
  if (trail_)
    trail_->add_loss(machine, loss.file,
                     {line, last_event(machine), world_.now().us(), {}, machine});
  if (run_.recorder != nullptr && !is_of_sync)
    run_.recorder->recorded.changes.back().harmed.push_back(
        {run_.kernel.machines.at(machine).disk.path_of(loss.file), loss.kept_pages});
  // After a power loss the value is looked for only once, when all lost data has been noted.
  if (is_of_sync) follow_value(NodeId(machine), line);
}

void RunTrace::note_connection(Party machine, Party remote, const std::string& text,
                               bool is_reset) {
  const bool is_of_nodes = !is_client(machine) && !is_client(remote);
  note(machine, text, Topic::routine);
  if (is_of_nodes)
    last_connections_[{machine, remote}] = {{text, last_event(machine), world_.now().us()},
                                            is_reset};
}

std::uint64_t RunTrace::note_message(Party from, Party to, const std::string& bytes,
                                     bool is_damaged) {
  return recorder_->send(from, to, bytes, is_damaged);
}

void RunTrace::carried(std::uint64_t ticket, bool has_arrived, bool is_queued) {
  recorder_->carry(ticket, has_arrived, is_queued);
}

std::uint64_t RunTrace::last_event(Party machine) const {
  return is_client(machine) ? 0 : recorder_->last_event(NodeId(machine));
}

}  // namespace quorate::sim::program
