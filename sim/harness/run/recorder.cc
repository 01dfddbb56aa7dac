#include "sim/harness/run/recorder.h"

#include <algorithm>
#include <utility>

#include "sim/harness/fault/targets.h"
#include "sim/harness/run/trace.h"
#include "sim/harness/world/node_names.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim {

namespace {

using Type = RunEvent::Type;

constexpr std::size_t kLongestDetail = 80;  // bytes of a request or a record
constexpr std::size_t kLongestMessage = 120;

// The records themselves if they are text.
std::string words_of_records(const std::vector<ByteSpan>& records, std::size_t bytes) {
  std::string text;
  for (const ByteSpan record : records)
    text.append(text.empty() ? "" : " | ").append(as_text(record).substr(0, 2 * kLongestDetail));
  const bool is_text = std::ranges::all_of(text, [](char c) { return c >= ' ' || c == '\n'; });
  return is_text && !text.empty() ? reading::shown(text, kLongestDetail)
                                  : reports::counted(bytes, "byte");
}

std::string words_of_request(ByteSpan bytes) {
  RespArguments arguments;
  if (scan_request(bytes, arguments).status != RespStatus::whole) return "?";
  std::string text;
  for (const std::string_view argument : arguments) {
    const char* const quote = argument.contains(' ') ? "\"" : "";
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

std::optional<Outcome> reply_in(const Carried& message) {
  RespReply reply;
  if (!is_client(message.to) || scan_reply(message.bytes, reply).status != RespStatus::whole)
    return {};
  return outcome_of(reply);
}

// Returns 0 for a fault that takes no time, or whose effect begins only later. The sides of a churn
// or seesaw stay until its end, unless a later event moves them.
Duration time_in_force(const PlannedFault& fault, Time now) {
  using enum FaultKind;
  if (fault.sides)
    return fault.sides->one == 0 ? Duration() : std::max(fault.at + fault.lasts, now) - now;
  if (fault.kind == action || fault.kind == kill_process || fault.kind == fail_sync ||
      row_of(fault.kind).shows_at_start)
    return {};
  return fault.restart_after.value_or(fault.lasts);
}

NodeSet affected_by(const PlannedFault& fault, const World& world) {
  if (fault.sides) return fault.sides->one | fault.restarted;
  if (!fault.named_sides.empty())
    return fault.named_sides.nodes() &
           ~NodeSet{std::ranges::max(fault.named_sides.all(), {}, count_of)};
  if (fault.client != 0 || row_of(fault.kind).has_moving_sides) return 0;
  const NodeSet named = named_by(fault) | fault.companions;
  if (fault.kind == FaultKind::power_cut) return named | peers_in(world, fault);
  if (fault.kind != FaultKind::action || fault.peer.is_none()) return named;
  return (fault.is_shutdown ? 0 : named) | candidates_for(fault.peer);
}

}  // namespace

std::vector<RunEvent> output_notes(Party node, Time at, std::string_view output) {
  constexpr std::size_t kLongestLine = 1000;
  std::vector<RunEvent> notes;
  while (!output.empty()) {
    const std::string_view line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(line.size() + 1, output.size()));
    if (!line.empty())
      notes.push_back({Type::note, at, node, 0,
                       "prints: " + reading::shown(reports::without_colours(line), kLongestLine)});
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

RunEvent Recorder::new_event(Type type, Party party, std::string detail) const {
  return {.type = type, .at = world_.now(), .party = party, .detail = std::move(detail)};
}

std::uint64_t Recorder::add(RunEvent event) {
  event.number = ++count_;
  event.step = world_.happenings();
  event.text = with_names(std::move(event.text), scenario_.cluster.names);
  if (event.type != Type::send)
    event.caption = with_names(std::move(event.caption), scenario_.cluster.names);
  if (event.cause == 0 && event.party != 0)
    event.cause = causes_[event.party] != 0 ? causes_[event.party] : causes_[0];
  if (event.is_of_node()) known_[NodeId(event.party)].last_event = count_;
  sink_(event);
  return count_;
}

void Recorder::add_of_party(RunEvent event) {
  if (event.words().empty() && event.caption.empty()) return;
  add_causes();
  const bool is_request = event.type == Type::request;
  const Party party = event.party;
  const std::uint64_t number = add(std::move(event));
  if (is_request) causes_[party] = number;
}

// What has set off this step comes before all that a party does in it.
void Recorder::add_causes() {
  for (Party n = 1; n <= world_.node_count(); ++n) {
    Known& known = known_[NodeId(n)];
    if (!world_.is_up(NodeId(n))) continue;
    const SimDisk& disk = world_.disk(NodeId(n));
    const bool has_synced = std::exchange(known.durable, disk.durable) < disk.durable;
    if (!std::exchange(known.is_up, true)) {
      known.state.clear();
      add(new_event(Type::up, n, "is up"));
    } else if (has_synced) {
      add_sync(NodeId(n), disk.durable);
    }
  }
  add_messages(traffic_.arrivals(world_));
}

// ---- nodes

void Recorder::note(NodeId node, RunEvent note) {
  note.type = Type::note;
  note.at = world_.now();
  note.party = node.value();
  add_of_party(std::move(note));
}

void Recorder::note_logged(NodeId node, std::string_view process, std::string_view line,
                           bool is_routine, RunEvent::Salience salience, Duration before_start) {
  constexpr std::size_t kLongest = 1000;
  const std::string label = endings::without_timestamp(reports::log_label(line));
  RunEvent note = new_event(Type::note, node.value());
  note.text = reading::shown(std::string(process) + "| " + label, kLongest);
  note.is_routine = is_routine;
  note.detail = reading::shown(label, kLongest);
  // An indented line continues another, as the frames of a stack do.
  const bool is_indented = line.starts_with("  ") || line.starts_with('\t');
  note.salience = is_indented ? RunEvent::Salience::low : salience;
  note.is_logged = true;
  note.printed = std::string(process).append("| ").append(line);
  note.before_start = before_start;
  note.is_alarming =
      endings::is_alarming(label) || (endings::tells_of_error(label) && !endings::is_vague(label));
  add_of_party(std::move(note));
}

void Recorder::note_routine(NodeId node, std::string text) {
  RunEvent note = new_event(Type::note, node.value());
  note.text = std::move(text);
  note.is_routine = true;
  note.salience = RunEvent::Salience::low;
  add_of_party(std::move(note));
}

void Recorder::note_as(RunEvent::Salience salience, NodeId node, std::string text) {
  RunEvent note = new_event(Type::note, node.value());
  note.text = std::move(text);
  note.salience = salience;
  add_of_party(std::move(note));
}

void Recorder::note_output(NodeId node) {
  for (RunEvent& note : output_notes(node.value(), world_.now(), take_output()))
    add_of_party(std::move(note));
}

void Recorder::state(NodeId node, std::string words, bool is_shown) {
  add_causes();
  if (std::exchange(known_[node].state, words) == words) return;
  RunEvent state = new_event(Type::state, node.value());
  if (is_shown) state.caption = words;
  (is_shown ? state.text : state.detail) = std::move(words);
  add_of_party(std::move(state));
}

void Recorder::status(NodeId node, const std::string& words) {
  if (std::exchange(known_[node].status, words) == words) return;
  RunEvent note =
      new_event(Type::note, node.value(), "status: " + (words.empty() ? "normal" : words));
  note.salience = RunEvent::Salience::low;
  note.value = words;
  note.is_status = true;
  add(std::move(note));
}

void Recorder::delivery(NodeId node, NodeId from, const std::string& words) {
  add_causes();
  RunEvent delivery = new_event(Type::delivery, node.value());
  delivery.peer = from.value();
  delivery.text = "gets from node-" + std::to_string(from.value()) + ": " +
                  reading::shown(words, kLongestDetail);
  const auto message = std::ranges::find_if(arrived_, [&](const Message& one) {
    return one.to == node.value() && one.from == from.value() && one.words.text == words;
  });
  if (message != arrived_.end()) {
    causes_[node.value()] = message->received;
    delivery.is_routine = message->words.is_routine;
    arrived_.erase(message);
  }
  add(std::move(delivery));
}

void Recorder::add_role(NodeId node) {
  Known& known = known_[node];
  Generation term = world_.leads(node);
  // A program that is elected twice in a row keeps its term in the world, but prints a new one.
  const std::string words = term.is_none() ? "" : cluster_.lead_words(node, term);
  const bool is_replaced = !term.is_none() && words.empty();
  if (is_replaced) term = {};
  const bool has_new_words = std::exchange(known.lead_words, words) != words;
  const bool has_changed = std::exchange(known.term, term) != term || has_new_words;
  if (!world_.is_up(node)) {
    if (std::exchange(known.is_up, false)) add(new_event(Type::down, node.value(), "is down"));
  } else if (has_changed && cluster_.names_leader(node)) {
    RunEvent lead = new_event(Type::lead, node.value(), term.is_none() ? "no longer leads" : words);
    if (is_replaced) lead.detail = "has been replaced, but may not know it";
    lead.term = term.value();
    add(std::move(lead));
  } else if (has_changed && !term.is_none()) {
    add(new_event(Type::lead, node.value(), "counts as the leader now, by a guess"));
  }
}

// ---- disks

void Recorder::add_stores(NodeId node) {
  Known& known = known_[node];
  const SimDisk& disk = world_.disk(node);
  const ByteCount before = std::exchange(known.size, disk.size());
  if (disk.size() < before) {
    std::erase_if(known.unsynced, [&](const auto& change) { return change.ends_at > disk.size(); });
    const std::string bytes = reports::counted((before - disk.size()).value(), "byte");
    add(new_event(Type::store, node.value(), "loses the last " + bytes + " of its file"));
  }
  if (disk.size() <= before) return;
  const ByteSpan added = ByteSpan(disk.file).subspan(before.value());
  const std::vector<ByteSpan> records = cluster_.unframed(added);
  RunEvent store =
      new_event(Type::store, node.value(), "appends " + words_of_records(records, added.size()));
  if (keeps_bytes_)
    for (const ByteSpan record : records) store.bytes += as_text(record);
  known.unsynced.push_back({disk.size(), add(std::move(store))});
}

void Recorder::add_sync(NodeId node, ByteCount up_to, std::string text) {
  RunEvent sync = new_event(Type::sync, node.value(), "has synced");
  sync.text = std::move(text);
  std::deque<Known::Change>& unsynced = known_[node].unsynced;
  for (; !unsynced.empty() && unsynced.front().ends_at <= up_to; unsynced.pop_front())
    sync.cause = unsynced.front().event;
  causes_[node.value()] = add(std::move(sync));
}

void Recorder::used_disk(NodeId node, bool is_sync, std::string text) {
  add_causes();
  if (is_sync) return add_sync(node, ByteCount(), std::move(text));
  RunEvent store = new_event(Type::store, node.value());
  store.text = std::move(text);
  known_[node].unsynced = {{{}, add(std::move(store))}};
}

// ---- the runner

void Recorder::injected(const PlannedFault& fault) {
  RunEvent event = new_event(Type::fault, 0);
  const bool names_leader = fault.kind != FaultKind::churn || cluster_.names_leader(fault.node);
  event.text = describe(fault, topology_of(scenario_), names_leader);
  PlannedFault brief = fault;  // a picture has room for the site's call, and for one frame
  brief.site = fault.site.substr(0, fault.site.find(" < ", fault.site.find(" < ") + 1));
  event.caption = describe(brief, topology_of(scenario_), names_leader);
  event.fault = fault.index;
  event.changes_members =
      fault.action == "add" || fault.action == "promote" || fault.action == "remove";
  event.affected = affected_by(fault, world_) & world_.nodes();
  event.lasts = time_in_force(fault, world_.now());
  if (!row_of(fault.kind).has_moving_sides && fault.node.value() <= kMaxNodes)
    event.peer = fault.node.value();
  causes_[0] = add(std::move(event));
}

void Recorder::violated(const Violated& what) {
  const std::string text = what.sentence + " (" + what.check + ")";
  add({.type = Type::violation, .at = what.at, .text = text, .caption = text, .cause = count_});
}

void Recorder::step_ended(const Happening& last) {
  add_causes();
  for (Party n = 1; n <= world_.node_count(); ++n) {
    add_role(NodeId(n));
    add_stores(NodeId(n));
  }
  add_messages(traffic_.look(world_, last));
  causes_.clear();
  arrived_.clear();
}

// ---- clients

RunEvent Recorder::event_of(Type type, const Request& request, std::string text) {
  RunEvent event = new_event(type, kFirstClient + request.client);
  event.text = std::move(text);
  event.request = open_[{request.client, request.place}];
  event.is_write = request.is_write();
  if (request.has_value()) event.value = request.value.substr(0, RunEvent::kValueBytes);
  return event;
}

void Recorder::began(const Request& request) {
  open_[{request.client, request.place}] = ++requests_;
  RunEvent event =
      event_of(Type::request, request, cluster_.asked_words(request, /*is_try=*/false));
  event.detail = "begins " + reading::shown(text_of(request), kLongestDetail);
  add_of_party(std::move(event));
}

void Recorder::sent(const Request& request) {
  RunEvent event = event_of(Type::request, request, cluster_.asked_words(request, /*is_try=*/true));
  if (cluster_.aims_clients()) {
    event.peer = request.node.value();
    event.detail = "asks " + name_of(event.peer, scenario_);
  }
  const std::uint32_t number = event.request;
  add_of_party(std::move(event));
  std::deque<std::uint32_t>& awaited = awaited_[kFirstClient + request.client];
  if (request.nth == 1) awaited.clear();
  awaited.push_back(number);
  if (request.is_write() && !request.session.is_none())
    writes_[{request.session, request.sequence}] = number;
}

std::uint32_t Recorder::request_of(ClientId session, std::uint64_t sequence) const {
  const auto found = writes_.find({session, sequence});
  return found == writes_.end() ? 0 : found->second;
}

void Recorder::ended(const Request& request, const Answer& answer) {
  const Duration took = world_.now() - request.began_at;
  RunEvent event = event_of(Type::answer, request, cluster_.ended_words(request, answer, took));
  if (answer.outcome == Outcome::ok)
    event.caption =
        reading::shown(text_of(request), kLongestDetail) + " returns " +
        (answer.text().empty() ? "nothing" : reading::shown(answer.text(), kLongestDetail));
  event.outcome = answer.outcome;
  add_of_party(std::move(event));
}

// ---- messages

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
    if (message.fate == Carried::Fate::said)
      tickets_[message.number] = add_send(
          {message.from, message.to, words_of(message), 0, reply_in(message)}, bytes_of(message));
    else
      carry(tickets_.extract(message.number).mapped(), message.fate == Carried::Fate::came);
  }
}

// As for a cluster's own words, a message that repeats the one before it counts as a heartbeat.
std::uint64_t Recorder::send(Party from, Party to, std::string_view bytes, bool is_damaged) {
  MessageWords words{.text = {}, .is_damaged = is_damaged};
  if (explains_messages_) {
    words.text = reading::shown(reports::message_label(bytes), kLongestMessage);
    words.is_routine = !is_client(from) && !is_client(to) &&
                       cluster_.message_words(NodeId(from), NodeId(to), as_bytes(bytes)).is_routine;
  }
  return add_send({from, to, std::move(words)}, std::string(keeps_bytes_ ? bytes : ""));
}

std::uint64_t Recorder::add_send(Message message, std::string bytes) {
  RunEvent send = new_event(Type::send, message.from,
                            "sends to " + name_of(message.to, scenario_) + ": " +
                                reading::shown(message.words.text, kLongestMessage));
  send.peer = message.to;
  send.caption = message.words.caption.empty() ? message.words.text : message.words.caption;
  send.is_detail = message.words.is_detail;
  send.is_damaged = message.words.is_damaged;
  send.is_routine = message.words.is_routine;
  send.bytes = std::move(bytes);
  const std::uint64_t ticket = add(std::move(send));
  under_way_[ticket] = std::move(message);
  return ticket;
}

void Recorder::carry(std::uint64_t ticket, bool has_come, bool is_queued) {
  Message message = std::move(under_way_.extract(ticket).mapped());
  RunEvent end = new_event(has_come ? Type::receive : Type::loss, message.to,
                           (!has_come                  ? "never gets from "
                            : is_queued                ? "has yet to accept, from "
                            : message.words.is_damaged ? "receives, corrupted, from "
                                                       : "receives from ") +
                               name_of(message.from, scenario_) + ": " +
                               reading::shown(message.words.text, kLongestMessage));
  end.peer = message.from;
  end.is_damaged = message.words.is_damaged;
  end.is_routine = message.words.is_routine;
  end.cause = ticket;
  // Replies come in the order of the requests.
  if (const auto awaited = awaited_.find(message.to);
      has_come && message.reply && awaited != awaited_.end() && !awaited->second.empty()) {
    end.stage = RunEvent::Stage::reply;
    end.staged_request = awaited->second.front();
    end.outcome = *message.reply;
    awaited->second.pop_front();
  }
  message.received = add(std::move(end));
  if (!has_come) return;
  causes_[message.to] = message.received;
  arrived_.push_back(std::move(message));
}

}  // namespace quorate::sim
