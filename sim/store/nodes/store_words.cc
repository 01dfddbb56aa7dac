#include "sim/store/nodes/store_words.h"

#include <variant>
#include <vector>

#include "core/log/record_codec.h"
#include "core/protocol/effects.h"
#include "core/protocol/facts.h"
#include "core/protocol/founding.h"
#include "core/wire/frame.h"
#include "sim/harness/run/trace.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

// The records that follow that one.
std::string range_text(Lsn prev, std::uint32_t records) {
  const std::string first = lsn_text(prev.next());
  return records == 1 ? first : first + ".." + std::to_string(prev.value() + records);
}

struct Speaker {
  std::string operator()(const Hello&) const { return "hello"; }
  std::string operator()(const Ship& ship) const {
    if (ship.records == 0) return "same log up to " + lsn_text(ship.prev_lsn) + "?";
    return range_text(ship.prev_lsn, ship.records);
  }
  std::string operator()(const Ack& ack) const {
    switch (ack.status) {
      case AckStatus::success: return "ack " + lsn_text(ack.lsn);
      case AckStatus::crc_failure: return lsn_text(ack.lsn) + " arrived corrupted";
      case AckStatus::mismatch: return "ship after " + lsn_text(ack.lsn);
      case AckStatus::no_space: return "no room for " + lsn_text(ack.lsn);
    }
    return "?";
  }
  std::string operator()(const Heartbeat&) const { return "heartbeat"; }
  std::string operator()(const Fetch& fetch) const {
    return "records after " + lsn_text(fetch.prev_lsn) + "?";
  }
  std::string operator()(const Give& give) const {
    if (!give.agrees) return "ask after " + lsn_text(give.prev_lsn);
    return give.records == 0 ? "nothing more" : range_text(give.prev_lsn, give.records);
  }
  std::string operator()(const VoteRequest& request) const {
    return request.is_pre ? "would you vote for me?" : "vote for me";
  }
  std::string operator()(const Vote& vote) const {
    if (vote.ballot() == Ballot::conditional) return "yes, if all agree";
    return vote.granted ? "yes" : "no";
  }
  std::string operator()(const Confirm&) const { return "am I still the leader?"; }
  std::string operator()(const Confirmed&) const { return "yes"; }
  std::string operator()(const Forward&) const { return "a client's request"; }
  std::string operator()(const Forwarded& answer) const {
    return "answer: " + std::string(to_text(answer.reply));
  }
  std::string operator()(const Chunk& chunk) const {
    if (!chunk.has_record) return "snapshot up to " + lsn_text(chunk.id.lsn) + "?";
    return "snapshot, byte " + std::to_string(chunk.at);
  }
  std::string operator()(const AskRoom& ask) const {
    return "room for " + std::to_string(ask.bytes.value()) + " bytes?";
  }
  std::string operator()(const HasRoom&) const { return "has room"; }
  std::string operator()(const Want& want) const {
    return "yes, from byte " + std::to_string(want.at);
  }
};

bool has_damaged_record(ByteSpan records) {
  while (!records.empty()) {
    const RecordScan scan = scan_record(records);
    if (scan.status != RecordStatus::whole) return true;
    records = records.subspan(scan.size);
  }
  return false;
}

std::string short_value(std::string_view value) {
  constexpr std::size_t kLongest = 24;  // bytes
  return reading::shown(value, kLongest);
}

std::string short_key(std::string_view key) {
  constexpr std::size_t kLongest = 40;  // bytes
  if (key.empty()) return "the empty key";
  if (key.size() <= kLongest) return std::string(key);
  return short_value(key) + " (" + std::to_string(key.size()) + " bytes)";
}

std::string name_of_record(const RecordView& record, OperationKind operation) {
  const std::string key = short_value(record.key);
  if (operation == OperationKind::set) return key + '=' + short_value(record.value);
  return std::string(row_of(operation).verb) + ' ' + key;
}

// Returns " [B=B1]" for the clients' writes among the records, or nothing if there is none.
std::string names_of_records(ByteSpan records) {
  std::vector<std::string> names;
  for (RecordScan scan; (scan = scan_record(records)).status == RecordStatus::whole;
       records = records.subspan(scan.size))
    if (const auto operation = operation_of(scan.record.op);
        operation && scan.record.key != kIdentityKey)
      names.push_back(name_of_record(scan.record, *operation));
  if (names.empty()) return {};
  const std::string others = names.size() > 2 ? ", ..., " : ", ";
  return " [" + names.front() + (names.size() > 1 ? others + names.back() : "") + ']';
}

bool is_of_pre_vote(const MessageBody& body) {
  const auto* const request = std::get_if<VoteRequest>(&body);
  const auto* const vote = std::get_if<Vote>(&body);
  return (request != nullptr && request->is_pre) || (vote != nullptr && vote->is_pre);
}

std::string expected_by(const Request& cas) {
  return cas.expects_absent ? "absent" : short_value(cas.from);
}

std::string finds(const Request& request, const std::string& key, const Answer& answer) {
  if (answer.reply->kind == RespKind::error) return key + " stays as it is (" + answer.text() + ")";
  switch (request.op) {
    case OperationKind::incr: return key + " is now " + answer.text();
    case OperationKind::append: return key + " now has length " + answer.text();
    case OperationKind::get:
      return answer.has_value() ? key + " is " + short_value(answer.value()) : "there is no " + key;
    case OperationKind::set: return key + " is set";
    case OperationKind::del: return answer.changed() ? key + " is deleted" : "there was no " + key;
    case OperationKind::cas:
      return key + (answer.changed() ? " is set, as it was " : " stays, as it is not ") +
             expected_by(request);
  }
  return "?";
}

}  // namespace

std::size_t frame_size(ByteSpan bytes) {
  const FrameScan scan = scan_frame(bytes);
  if (scan.status == FrameStatus::incomplete) return 0;
  return scan.status == FrameStatus::whole ? scan.size : bytes.size();
}

MessageWords frame_words(ByteSpan bytes) {
  const FrameScan scan = scan_frame(bytes);
  if (scan.status != FrameStatus::whole) return {"a corrupted frame", true, false};
  const MessageBody& body = scan.message.body;
  const bool is_routine =
      std::holds_alternative<Hello>(body) || std::holds_alternative<Heartbeat>(body) ||
      std::holds_alternative<Confirm>(body) || std::holds_alternative<Confirmed>(body);
  const bool is_of_log = std::holds_alternative<Ship>(body) || std::holds_alternative<Give>(body);
  const std::string text = std::visit(Speaker(), body);
  return {.text = text,
          .is_damaged = has_damaged_record(scan.records),
          .is_routine = is_routine,
          .is_detail = is_of_pre_vote(body),
          .caption = is_of_log ? text + names_of_records(scan.records) : ""};
}

std::string asks_words(const Request& request) {
  const std::string& value = request.value;
  const std::string name = short_key(request.key);
  switch (request.op) {
    case OperationKind::get: return "asks for " + name;
    case OperationKind::set: return "asks to set " + name + " to " + short_value(value);
    case OperationKind::del: return "asks to delete " + name;
    case OperationKind::incr: return "asks to add " + value + " to " + name;
    case OperationKind::append: return "asks to append " + short_value(value) + " to " + name;
    case OperationKind::cas:
      return "asks to set " + name + " to " + short_value(value) + " if it is " +
             expected_by(request);
  }
  return "?";
}

std::string gets_words(const Request& request, const Answer& answer, Duration took) {
  const std::string name = short_key(request.key);
  const std::string after = " after " + ms_text(took.us());
  const bool is_read = request.op == OperationKind::get;
  switch (answer.outcome) {
    case Outcome::ok:
      return (is_read || answer.reply->kind == RespKind::error ? "gets an answer" : "gets OK") +
             after + ": " + finds(request, name, answer);
    case Outcome::timeout:
      if (answer.reply && answer.reply->text.starts_with("LOADING"))
        return "times out" + after + ": the leader still waits for its first quorum (LOADING)";
      return "gets a timeout" + after +
             (is_read ? ": " + name + " was not read"
                      : ": whether " + name + " has changed is unknown");
    case Outcome::error:
      return (answer.reply ? "is refused" : "gives up") + after + ": " + name +
             (is_read ? " was not read" : " has not changed");
    case Outcome::lost:
      return "has no result" + after +
             (is_read ? "" : ": whether " + name + " has changed is unknown");
  }
  return "?";
}

}  // namespace quorate::sim
