// Translates the events of Jepsen, Porcupine and Maelstrom into quorate's own words and shapes.
//
// It knows their names for operations on registers, transactions of one operation, and values that
// are maps of key and value. sim/docs/histories.md has the table.
#pragma once

#include "sim/json/json_value.h"
#include "sim/json/place.h"

namespace quorate::cli {

class Translator {
 public:
  // Leaves what it does not know as it is. Throws ScenarioError for what it knows to be about
  // something other than registers, and says what that is.
  void translate(sim::reading::JsonObject& event, const sim::reading::Place& place);

  // Whether a read was called "get", as in Porcupine's key-value histories.
  bool has_seen_get() const { return has_seen_get_; }

 private:
  bool has_seen_get_ = false;
};

}  // namespace quorate::cli
