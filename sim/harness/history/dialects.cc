#include "sim/harness/history/dialects.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "sim/harness/history/history_line.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

using namespace sim::reading;

// Words are in the form that plain_word() gives.
struct Meaning {
  std::string_view word;
  std::string_view meaning;
};

// clang-format off
constexpr auto kOperationNames = std::to_array<Meaning>({
    {"read", "read"}, {"get", "read"}, {"r", "read"},
    {"write", "write"}, {"put", "write"}, {"set", "write"}, {"w", "write"},
    {"cas", "cas"}, {"compareandset", "cas"}, {"compareandswap", "cas"},
    {"delete", "delete"}, {"del", "delete"},
    {"incr", "incr"}, {"append", "append"},
    {"txn", "txn"}, {"transaction", "txn"}});

constexpr auto kOtherObjects = std::to_array<Meaning>({
    {"add", "a set or a counter"}, {"remove", "a set"}, {"inc", "a counter"},
    {"transfer", "a bank"},
    {"enqueue", "a queue"}, {"dequeue", "a queue"}, {"drain", "a queue"},
    {"acquire", "a lock"}, {"release", "a lock"}, {"lock", "a lock"}, {"unlock", "a lock"},
    {"send", "a Kafka-style log"}, {"poll", "a Kafka-style log"},
    {"assign", "a Kafka-style log"}, {"subscribe", "a Kafka-style log"},
    {"broadcast", "a broadcast"}, {"echo", "an echo server"},
    {"generate", "a generator of unique ids"}});
// clang-format on

// By a field that they have.
constexpr auto kOtherRecords = std::to_array<Meaning>({
    {"valid", "the result of a Jepsen test; check the history.edn in the same folder"},
    {"history", "a map with a history in it; give only the list of events"},
    {"body", "a message between Maelstrom's nodes; check the test's history.edn"},
    {"clientid",
     "a record of Porcupine's, whose input and output only its model understands; write the events "
     "with process, type, f, key and value"},
});

// "Compare-and-set!" is "compareandset".
std::string plain_word(std::string_view word) {
  std::string plain;
  for (const char c : word)
    if (c != '-' && c != '_' && c != '!' && c != '?')
      plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return plain;
}

// Empty if the table lacks the word.
std::string meaning_in(std::span<const Meaning> table, std::string_view word) {
  const auto row = std::ranges::find(table, plain_word(word), &Meaning::word);
  return row == table.end() ? "" : std::string(row->meaning);
}

bool is_missing(const JsonValue* value) { return value == nullptr || value->is_null(); }

void erase_field(JsonObject& event, std::string_view field) {
  std::erase_if(event, [field](const JsonMember& member) { return member.key == field; });
}

void set_field(JsonObject& event, std::string_view field, JsonValue value) {
  erase_field(event, field);
  event.push_back({std::string(field), std::move(value)});
}

// [[:r 1 nil] [:w 2 3] ...]
bool is_transaction(const JsonValue* value) {
  const auto is_step = [](const JsonValue& step) {
    return step.list() != nullptr && step.list()->size() == 3 &&
           step.list()->front().text() != nullptr;
  };
  return value != nullptr && value->list() != nullptr && !value->list()->empty() &&
         std::ranges::all_of(*value->list(), is_step);
}

[[noreturn]] void refuse_transaction(const Place& place, const std::string& what) {
  place.key("value").complain(
      "this is " + what +
      ", but in a history of registers a transaction has one read, write or cas");
}

// Takes a copy of the steps, as they are a part of the event.
void unwrap_transaction(JsonObject& event, JsonList steps, const Place& place) {
  for (const JsonValue& step : steps) {
    const std::string f = meaning_in(kOperationNames, *step.list()->front().text());
    if (f == "append" || (f == "read" && step.list()->back().list() != nullptr))
      refuse_transaction(place, "a list-append transaction");
  }
  if (steps.size() > 1)
    refuse_transaction(place, "a transaction of " + std::to_string(steps.size()) + " operations");
  if (find(event, "key") != nullptr) refuse_transaction(place, "a transaction within a key");
  const JsonList step = std::move(std::get<JsonList>(steps.front().held));
  set_field(event, "f", step[0]);
  set_field(event, "key", step[1]);
  set_field(event, "value", step[2]);
}

// :value {:key 1, :value 2}, {:key 1, :from 2, :to 3} or {:from 2, :to 3}
void unwrap_map(JsonObject& event) {
  const JsonValue* value = find(event, "value");
  if (value == nullptr || value->object() == nullptr) return;
  const JsonObject map = *value->object();
  const bool has_key = find(map, "key") != nullptr;
  if (has_key ? find(event, "key") != nullptr : text_in(event, "f") != "cas") return;
  erase_field(event, "value");
  for (const char* field : {"key", "value", "from", "to"})
    if (const JsonValue* inner = find(map, field)) set_field(event, field, *inner);
}

void join_from_and_to(JsonObject& event) {
  const JsonValue *from = find(event, "from"), *to = find(event, "to");
  if (from == nullptr || to == nullptr || find(event, "value") != nullptr) return;
  set_field(event, "value", JsonList{*from, *to});
  erase_field(event, "from");
  erase_field(event, "to");
}

void turn_into_write_of_null(JsonObject& event, const Place& place) {
  set_field(event, "f", "write");
  const JsonValue* value = find(event, "value");
  if (text_in(event, "type") != "invoke")
    erase_field(event, "value");
  else if (value == nullptr)
    set_field(event, "value", {});
  else if (!(is_pair(value) ? value->list()->back() : *value).is_null())
    place.key("value").complain("a delete has null here, or [key, null]");
}

}  // namespace

std::string_view text_in(const JsonObject& event, std::string_view field) {
  const JsonValue* value = find(event, field);
  return value != nullptr && value->text() != nullptr ? *value->text() : std::string_view();
}

void erase_null_fields(JsonObject& event) {
  constexpr std::string_view kOptional[] = {"f", "key", "time", "swapped", "found", "result"};
  std::erase_if(event, [&kOptional](const JsonMember& member) {
    return member.value.is_null() && std::ranges::contains(kOptional, member.key);
  });
}

std::string_view verb_of(const JsonValue& step) {
  if (step.list() == nullptr || step.list()->empty() || step.list()->front().text() == nullptr)
    return {};
  const std::string_view word = *step.list()->front().text();
  return word == "r" ? "read" : word;
}

bool is_about_consumer(std::string_view f) {
  return f == "assign" || f == "subscribe" || f == "crash" || f == "debug-topic-partitions";
}

std::string_view workload_of(const JsonValue& event) {
  if (event.object() == nullptr) return "registers";
  const JsonObject& fields = *event.object();
  const std::string_view type = text_in(fields, "type"), f = text_in(fields, "f");
  if (text_in(fields, "process") == "nemesis" || type == "fail" || type == "info") return {};
  if (is_about_consumer(f)) return "log";
  const JsonValue* value = find(fields, "value");
  if (is_missing(value) && f.empty() && find(fields, "request") != nullptr) {
    const std::string_view request = text_in(fields, "request");
    if (request == "list" || request.starts_with("submit ")) return "jobs";
    return request.starts_with("txn") ? "transactions" : "log";
  }
  if (value == nullptr || value->list() == nullptr || !is_missing(find(fields, "key")))
    return "registers";
  std::string_view workload = value->list()->size() > 1 ? "transactions" : "";
  for (const JsonValue& step : *value->list()) {
    const std::string_view verb = verb_of(step);
    if (verb == "send" || verb == "poll") return "log";
    if (verb == "append" ||
        (verb == "read" && (is_pair(&step) || step.list()->back().list() != nullptr)))
      return "transactions";
    if (verb != "read" || !step.list()->back().is_null()) workload = "registers";
  }
  return workload;
}

void Translator::translate(JsonObject& event, const Place& place) {
  if (text_in(event, "process") == "nemesis") return;
  if (find(event, "process") == nullptr)
    for (const JsonMember& member : event)
      if (const std::string what = meaning_in(kOtherRecords, member.key); !what.empty())
        place.complain("this is not an event, but " + what);

  erase_null_fields(event);
  const bool has_value = text_in(event, "type") != "fail" && text_in(event, "type") != "info";
  if (const JsonValue* value = find(event, "value"); has_value && is_transaction(value))
    unwrap_transaction(event, *value->list(), place);

  const std::string_view name = text_in(event, "f");
  const std::string f = meaning_in(kOperationNames, name);
  if (const std::string object = f.empty() ? meaning_in(kOtherObjects, name) : ""; !object.empty())
    place.key("f").complain(in_quotes(name) + " is an operation of " + object + "; " +
                            kOnlyRegisters);
  has_seen_get_ |= plain_word(name) == "get";
  if (f == "txn" && has_value) refuse_transaction(place, "a transaction of an unknown form");
  if (f == "txn")
    erase_field(event, "f");
  else if (!f.empty() && f != name)
    set_field(event, "f", f);

  if (has_value) unwrap_map(event);
  if (f == "cas") join_from_and_to(event);
  if (f == "delete") turn_into_write_of_null(event, place);
}

}  // namespace quorate::cli
