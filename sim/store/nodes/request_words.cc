#include "sim/store/nodes/request_words.h"

#include "sim/json/wording.h"
#include "sim/run/trace.h"

namespace quorate::sim {

namespace {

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

std::string finds(OperationKind op, const std::string& key, const Answer& answer) {
  if (answer.reply->kind == RespKind::error) return key + " stays as it is (" + answer.text() + ")";
  switch (op) {
    case OperationKind::incr: return key + " is now " + answer.text();
    case OperationKind::append: return key + " now has length " + answer.text();
    case OperationKind::get:
      return answer.has_value() ? key + " is " + short_value(answer.value()) : "there is no " + key;
    case OperationKind::set: return key + " is set";
    case OperationKind::del: return answer.changed() ? key + " is deleted" : "there was no " + key;
    case OperationKind::cas:
      return answer.changed() ? key + " is set" : key + " has another value and stays as it is";
  }
  return "?";
}

}  // namespace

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
             (request.expects_absent ? "absent" : short_value(request.from));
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
             after + ": " + finds(request.op, name, answer);
    case Outcome::timeout:
      return "gets a timeout" + after +
             (is_read ? ": " + name + " was not read"
                      : ": whether " + name + " has changed is unknown");
    case Outcome::error:
      return "is refused" + after + ": " + name + (is_read ? " was not read" : " has not changed");
    case Outcome::lost:
      return "has no answer" + after +
             (is_read ? "" : ": whether " + name + " has changed is unknown");
  }
  return "?";
}

}  // namespace quorate::sim
