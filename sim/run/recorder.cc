#include "sim/run/recorder.h"

#include <algorithm>
#include <utility>

#include "reports/words.h"
#include "sim/json/wording.h"
#include "sim/run/workers.h"
#include "sim/world/node_names.h"

namespace quorate::sim {

namespace {

using Type = RunEvent::Type;

std::string words_of_request(ByteSpan bytes) {
  RespArguments arguments;
  if (scan_request(bytes, arguments).status != RespStatus::whole) return "?";
  std::string text;
  for (const std::string_view argument : arguments) {
    const char* const quote = argument.find(' ') == std::string_view::npos ? "" : "\"";
    text += (text.empty() ? "" : " ") + (quote + std::string(argument)) + quote;
  }
  return text;
}

std::string words_of_answer(ByteSpan bytes) {
  RespReply reply;
  if (scan_reply(bytes, reply).status != RespStatus::whole) return "?";
  if (reply.kind == RespKind::nil) return "nothing there";
  return reply.kind == RespKind::integer ? std::to_string(reply.integer) : std::string(reply.text);
}

}  // namespace

std::vector<RunEvent> output_notes(Party node, Time at, std::string_view output) {
  constexpr std::size_t kLongestLine = 1000;
  std::vector<RunEvent> notes;
  while (!output.empty()) {
    const std::string_view line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(line.size() + 1, output.size()));
    if (!line.empty())
      notes.push_back({Type::note, at, node, 0, "prints: " + reading::shown(line, kLongestLine)});
  }
  return notes;
}

Recorder::Recorder(const Scenario& scenario, const World& world, Cluster& cluster,
                   bool explains_messages, EventSink sink)
    : scenario_(scenario),
      world_(world),
      cluster_(cluster),
      explains_messages_(explains_messages),
      sink_(std::move(sink)),
      traffic_([&cluster](ByteSpan bytes) { return cluster.message_size(bytes); }) {}

std::uint64_t Recorder::add(RunEvent event) {
  event.number = ++count_;
  event.step = world_.happenings();
  event.text = with_names(std::move(event.text), scenario_.cluster.names);
  if (event.type != Type::send)
    event.caption = with_names(std::move(event.caption), scenario_.cluster.names);
  if (event.cause == 0 && event.party != 0)
    event.cause = causes_[event.party] != 0 ? causes_[event.party] : causes_[0];
  sink_(event);
  return count_;
}

// What has arrived in this step comes first, as it is the cause.
void Recorder::add_of_party(RunEvent event) {
  if (event.text.empty() && event.caption.empty()) return;
  add_messages(traffic_.arrivals(world_));
  const bool is_request = event.type == Type::request;
  const Party party = event.party;
  const std::uint64_t number = add(std::move(event));
  if (is_request) causes_[party] = number;
}

void Recorder::note(NodeId node, std::string text, std::string caption, NodeId peer) {
  add_of_party(
      {Type::note, world_.now(), node.value(), peer.value(), std::move(text), std::move(caption)});
}

void Recorder::note_output(NodeId node) {
  for (RunEvent& note : output_notes(node.value(), world_.now(), take_output()))
    add_of_party(std::move(note));
}

void Recorder::struck(const PlannedFault& fault) {
  const std::string text = describe(fault, topology_of(scenario_));
  causes_[0] = add({.type = Type::fault, .at = world_.now(), .text = text, .caption = text});
}

void Recorder::violated(const Violated& what) {
  const std::string text = what.sentence + " (" + what.check + ")";
  add({.type = Type::violation, .at = what.at, .text = text, .caption = text, .cause = count_});
}

void Recorder::began(const Request& request) {
  add_of_party({Type::request, world_.now(), kFirstClient + request.client, 0,
                cluster_.began_words(request)});
}

void Recorder::sent(const Request& request) {
  add_of_party({Type::request, world_.now(), kFirstClient + request.client, request.node.value(),
                cluster_.sent_words(request)});
}

void Recorder::ended(const Request& request, const Answer& answer) {
  const Duration took = world_.now() - request.began_at;
  add_of_party({Type::answer, world_.now(), kFirstClient + request.client, 0,
                cluster_.ended_words(request, answer, took),
                (answer.outcome == Outcome::lost ? "no answer after " : "after ") +
                    reports::virtual_time(took.us())});
}

void Recorder::step_ended(const Happening& last) {
  add_messages(traffic_.arrivals(world_));
  if (keeps_bytes_) add_stores();
  add_messages(traffic_.look(world_, last));
  causes_.clear();
}

void Recorder::add_stores() {
  for (std::uint32_t n = 1; n <= world_.node_count(); ++n) {
    const ByteSpan file = world_.disk(NodeId(n)).file;
    const std::size_t before = std::exchange(file_sizes_[NodeId(n)], file.size());
    if (file.size() <= before) continue;
    for (const ByteSpan part : cluster_.unframed(file.subspan(before)))
      add({.type = Type::store,
           .at = world_.now(),
           .party = n,
           .bytes = std::string(as_text(part))});
  }
}

std::string Recorder::bytes_of(const Carried& message) const {
  if (!keeps_bytes_) return {};
  if (is_client(message.from) || is_client(message.to)) return std::string(as_text(message.bytes));
  std::string bytes;
  for (const ByteSpan part : cluster_.unframed(message.bytes)) bytes += as_text(part);
  return bytes;
}

MessageWords Recorder::words_of(const Carried& message) {
  if (!explains_messages_) return {};
  if (is_client(message.from)) return {words_of_request(message.bytes)};
  if (is_client(message.to)) return {words_of_answer(message.bytes)};
  return cluster_.message_words(NodeId(message.from), NodeId(message.to), message.bytes);
}

void Recorder::add_messages(const std::vector<Carried>& news) {
  for (const Carried& message : news) {
    if (message.fate == Carried::Fate::said) {
      MessageWords words = words_of(message);
      RunEvent send{Type::send, world_.now(),          message.from,     message.to,
                    "",         std::move(words.text), words.is_damaged, words.is_routine};
      send.bytes = bytes_of(message);
      sends_[message.number] = add(std::move(send));
      continue;
    }
    carry(sends_.extract(message.number).mapped(), message.from, message.to,
          message.fate == Carried::Fate::came);
  }
}

std::uint64_t Recorder::send(Party from, Party to, std::string_view bytes, bool is_damaged) {
  constexpr std::size_t kMostCaptionBytes = 60;
  return add({.type = Type::send,
              .at = world_.now(),
              .party = from,
              .peer = to,
              .caption = explains_messages_ ? reading::shown(bytes, kMostCaptionBytes) : "",
              .is_damaged = is_damaged,
              .bytes = std::string(keeps_bytes_ ? bytes : "")});
}

void Recorder::carry(std::uint64_t ticket, Party from, Party to, bool has_come) {
  const std::uint64_t number = add({.type = has_come ? Type::receive : Type::loss,
                                    .at = world_.now(),
                                    .party = to,
                                    .peer = from,
                                    .cause = ticket});
  if (has_come) causes_[to] = number;
}

}  // namespace quorate::sim
