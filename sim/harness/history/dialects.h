// Translates the events of Jepsen, Porcupine and Maelstrom into quorate's own format.
//
// It knows their names for operations on registers, transactions of one operation, and values that
// are maps of key and value. sim/docs/histories.md has the table.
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
