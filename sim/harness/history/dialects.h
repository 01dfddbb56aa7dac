// Translates the events of Jepsen, Porcupine and Maelstrom into quorate's own format.
//
// Operations on registers are read like this:
// - `get`, `r`: `read`
// - `put`, `set`, `w`: `write`
// - `compare-and-set`, `compare-and-swap`: `cas`
// - `delete`, `del`: a `write` of null
// - the value `[key value]` or `[key [from to]]`: a key with its value, if the file's first
//   operation has such a value and no field `key`
// - the value `{:key 7, :value 1}`: the key 7 with the value 1
// - `:from 1, :to 2`: the value `[1 2]` of a `cas`
// - a transaction of one step: `[[:r 7 nil]]`, `[[:w 7 1]]`: that single operation
// - no key at all: one register
// - an `ok` read of `nil`: the register was empty
// - a `get` returns `""`, and no read returns `nil`: keys begin as `""`, as in Porcupine's model
#pragma once

#include "sim/support/json/json_value.h"
#include "sim/support/json/place.h"

namespace quorate::cli {

// Returns the string in `field`, or "" if the field is missing or is not a string.
std::string_view text_in(const sim::reading::JsonObject& event, std::string_view field);
// Erases the optional fields that are null. Programs that serialize a struct for each event write
// null for its unused fields.
void erase_null_fields(sim::reading::JsonObject& event);
// Returns the verb of a step in quorate's words: "read" for [:r 1 nil]. Empty for other values.
std::string_view verb_of(const sim::reading::JsonValue& step);
// Returns whether `f` is an operation of Jepsen's Kafka tests that neither sends nor polls.
bool is_about_consumer(std::string_view f);

// Returns the workload of `event`: "registers", "transactions", "log" or "jobs". Empty if the event
// fits more than one.
std::string_view workload_of(const sim::reading::JsonValue& event);

class Translator {
 public:
  // Translates `event` in place, and leaves unknown forms unchanged. Throws ScenarioError, naming
  // what the event is, if it is recognised as something other than an operation on a register.
  void translate(sim::reading::JsonObject& event, const sim::reading::Place& place);

  // Whether a read was called "get", as in Porcupine's key-value histories.
  bool has_seen_get() const { return has_seen_get_; }

 private:
  bool has_seen_get_ = false;
};

}  // namespace quorate::cli
