#include "sim/harness/history/history_line.h"

#include <algorithm>
#include <array>

#include "reports/text/abbreviation.h"
#include "sim/harness/linear/string_value.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

using namespace sim::reading;

constexpr std::array<std::string_view, 12> kKeys{"process", "type",    "f",         "key",
                                                 "value",   "swapped", "found",     "time",
                                                 "index",   "error",   "exception", "result"};
constexpr std::array<std::string_view, 5> kKeysOfRequests{"request", "answer", "node", "final",
                                                          "seek-to-beginning?"};
constexpr std::size_t kDecidingKeys =
    6;  // the first ones: a typo there could accuse a sound system
constexpr std::array<std::string_view, 4> kTypes{"invoke", "ok", "fail", "info"};

// One line, its place and its members.
class Line {
 public:
  Line(const JsonObject& object, const Place& place) : object_(object), place_(place) {}

  // Tests add fields of their own. One that resembles a missing field is a typo.
  Words unknown_keys(bool has_requests) const {
    Words unknown;
    for (const JsonMember& member : object_) {
      if (std::find(kKeys.begin(), kKeys.end(), member.key) != kKeys.end()) continue;
      if (has_requests && std::ranges::contains(kKeysOfRequests, member.key)) continue;
      const std::string_view meant = nearest(member.key, {kKeys.data(), kDecidingKeys});
      if (!meant.empty() && find(meant) == nullptr)
        place(member.key).complain("there is no such key; did you mean " + in_quotes(meant) + '?');
      unknown.push_back(member.key);
    }
    return unknown;
  }

  const JsonValue* find(std::string_view key) const { return sim::reading::find(object_, key); }
  const JsonValue& need(std::string_view key) const {
    const JsonValue* value = find(key);
    if (value == nullptr) place_.key(key).complain("it is missing");
    return *value;
  }
  Place place(std::string_view key) const { return place_.key(key); }

  std::size_t word(const JsonValue& value, std::string_view key,
                   std::span<const std::string_view> words) const {
    const std::string* text = value.text();
    if (text == nullptr)
      place(key).complain("it is one of " + joined(words) + ", not " + what_it_is(value));
    for (std::size_t i = 0; i < words.size(); ++i)
      if (words[i] == *text) return i;
    place(key).complain("there is no " + sim::reading::in_quotes(*text) +
                        did_you_mean(*text, words) + " (known: " + joined(words) + ")");
  }

 private:
  const JsonObject& object_;
  const Place& place_;
};

// A key or a value, as the JSON text that all that are equal have in common.
std::string simple(const JsonValue& value, const Place& place, std::string_view what) {
  if (const JsonNumber* number = value.number()) {
    if (!number->is_whole() || (!number->as_int64() && !number->as_uint64()))
      place.complain(what_it_is(value) + " is not a whole number of 64 bits, and so no valid " +
                     std::string(what));
    return number->digits;
  }
  if (value.list() != nullptr || value.object() != nullptr)
    place.complain(what_it_is(value) + " is not a valid " + std::string(what));
  return json_line(value);
}

std::string key_of(const JsonValue& key, const Place& place) {
  if (key.text() == nullptr && key.number() == nullptr)
    place.complain("a key is a whole number or a text, not " + what_it_is(key));
  return simple(key, place, "key");
}

OperationKind operation_named(const Line& line, const JsonValue& f) {
  static const Words kWords = [] {
    Words words;
    for (const OperationRow& row : kOperations)
      if (row.recorded_as == row.kind) words.push_back(row.history_word);
    return words;
  }();
  const std::string_view word = kWords[line.word(f, "f", kWords)];
  return std::ranges::find(kOperations, word, &OperationRow::history_word)->recorded_as;
}

Keyed keyed_like(const Line& line, std::optional<OperationKind> f) {
  if (line.find("key") != nullptr) return Keyed::by_field;
  const JsonValue* value = line.find("value");
  const bool has_key =
      is_pair(value) && (f != OperationKind::cas || is_pair(&value->list()->back()));
  return has_key ? Keyed::by_pair : Keyed::not_at_all;
}

void read_values(const Line& line, HistoryLine& read) {
  const JsonValue* value = line.find("value");
  // Without an answer the value means nothing; Jepsen's clients put errors there.
  if (value == nullptr || read.type == LineType::fail || read.type == LineType::info) return;
  if (read.type == LineType::ok && read.f && read.f != OperationKind::get && value->is_null())
    return;
  Place place = line.place("value");
  if (read.keyed == Keyed::by_pair) {
    if (!is_pair(value)) place.complain("must be [key, value], as in the first operation");
    read.key = key_of(value->list()->front(), place.item(0));
    value = &value->list()->back();
    place = place.item(1);
  }
  if (read.type == LineType::invoke && read.f == OperationKind::get) return;  // Knossos fills it in
  if (read.f == OperationKind::get && value->list() != nullptr)
    place.complain(std::string("the read returned a list, as in tests of sets, lists and ") +
                   "broadcasts; " + kOnlyRegisters);
  if (read.f == OperationKind::get && value->object() != nullptr)
    place.complain(
        std::string("the read returned a map or a set, as in tests of banks and sets; ") +
        kOnlyRegisters);
  if (read.f == OperationKind::incr && (value->number() == nullptr || !value->number()->as_int64()))
    place.complain("the amount of an incr is a whole number of 64 bits, not " + what_it_is(*value));
  if (read.f == OperationKind::append && value->text() == nullptr)
    place.complain("what is appended is a text, not " + what_it_is(*value) +
                   "; lists are appended to in transactions, [[:append key value]]");
  if (read.f != OperationKind::cas && (read.f || value->list() == nullptr)) {
    read.value = simple(*value, place, "value: null, a whole number, a text, true or false");
    return;
  }
  const JsonList* both = value->list();
  if (both == nullptr && read.type != LineType::invoke && what_it_is(*value) == "null") return;
  if (both == nullptr || both->size() != 2)
    place.complain("the value of a cas is a list of two, [from, to]" +
                   (both == nullptr ? ", not " + what_it_is(*value) : std::string()));
  read.from = simple((*both)[0], place.item(0), "value");
  read.value = simple((*both)[1], place.item(1), "value");
}

void read_numbers(const Line& line, HistoryLine& read) {
  const JsonValue& process = line.need("process");
  const auto number = process.number() != nullptr ? process.number()->as_uint64() : std::nullopt;
  if (!number)
    line.place("process").complain("a process is a whole number from 0 on, or nemesis, not " +
                                   what_it_is(process));
  read.process = *number;
  const JsonValue* time = line.find("time");
  if (time == nullptr) return;
  read.time = time->number() != nullptr ? time->number()->as_int64() : std::nullopt;
  if (!read.time)
    line.place("time").complain("a time is a whole number of 64 bits, not " + what_it_is(*time));
}

}  // namespace

std::optional<bool> flag_in(const JsonObject& event, std::string_view field, const Place& place) {
  const JsonValue* value = find(event, field);
  if (value == nullptr || value->is_null()) return {};
  if (value->flag() == nullptr)
    place.key(field).complain("it is true or false, not " + what_it_is(*value));
  return *value->flag();
}

std::string was_and_is(std::string_view was, std::string_view is) {
  const std::string_view both[] = {was, is};
  return reports::printable(reports::abbreviated(was, both, 40) + ", here it is " +
                            reports::abbreviated(is, both, 40));
}

bool is_pair(const JsonValue* value) {
  return value != nullptr && value->list() != nullptr && value->list()->size() == 2;
}

Place place_of_line(const std::string& name, std::size_t number) {
  return Place(name + ": line " + std::to_string(number));
}

std::string update_result(const JsonValue& result, const Place& place) {
  const Words errors{sim::linear::kNotAnInteger, sim::linear::kOverflow, sim::linear::kTooLong};
  const bool is_error = result.text() != nullptr && std::ranges::contains(errors, *result.text());
  if (!is_error && result.number() == nullptr)
    place.complain("it is a whole number or one of " + joined(errors) + ", not " +
                   what_it_is(result));
  return simple(result, place, "result");
}

std::string typed_value(const std::string& typed, const std::string& option) {
  if (typed == "nil") return "null";
  const bool is_json = typed == "null" || typed == "true" || typed == "false" ||
                       typed.find_first_of("-0123456789\"[{") == 0;
  const std::string word = typed.substr(typed.starts_with(':') ? 1 : 0);
  return simple(parse_json(is_json ? typed : '"' + word + '"', option), Place(option), "value");
}

std::optional<HistoryLine> read_history_line(const JsonValue& event, const Place& place,
                                             std::optional<Keyed> keyed) {
  if (event.object() == nullptr)
    place.complain("an event is an object, {\"process\": 0, ...}, not " + what_it_is(event));
  const Line line(*event.object(), place);
  const JsonValue* process = line.find("process");
  if (process != nullptr && process->text() != nullptr && *process->text() == "nemesis") return {};

  HistoryLine read;
  read.ignored = line.unknown_keys(keyed == Keyed::within_requests);
  read_numbers(line, read);
  read.type = static_cast<LineType>(line.word(line.need("type"), "type", kTypes));
  if (keyed == Keyed::within_requests) return read;
  if (const JsonValue* f = line.find("f")) read.f = operation_named(line, *f);
  read.keyed = keyed ? *keyed : keyed_like(line, read.f);
  if (read.keyed == Keyed::not_at_all) read.key = "null";
  if (const JsonValue* key = line.find("key")) {
    if (read.keyed != Keyed::by_field)
      line.place("key").complain("the first operation has none; give a key to all or to none");
    read.key = key_of(*key, line.place("key"));
  }
  read_values(line, read);
  read.swapped = flag_in(*event.object(), "swapped", place);
  read.found = flag_in(*event.object(), "found", place);
  read.result = line.find("result");
  return read;
}

}  // namespace quorate::cli
