// The reader and the writer of scenario files.
//
// A scenario is read whole or not at all: whatever is unknown, misspelt, out of its limits or
// without a meaning is an error and is named, so that no key is ever ignored in silence. What is
// not given has the defaults of scenario.h. The keys and limits stand in scenario_keys.cc and
// fault_keys.cc, and sim/docs/reference/keys.md tells them to people.
#pragma once

#include <string>
#include <string_view>

#include "sim/harness/spec/scenario.h"
#include "sim/support/json/scenario_error.h"

namespace quorate::sim {

class ScenarioFormat;  // scenario_format.h

// Of nodes that any may lead, and that have no keys or features of their own.
const ScenarioFormat& plain_format();

// `name` stands for the file in messages and in Scenario::file. Throws ScenarioError, whose what()
// is one line: file, place, cause, and what was meant. The place is a JSON pointer, or line and
// column where the text is no JSON. No other exception leaves it, whatever the bytes are (memory
// aside).
Scenario read_scenario(const ScenarioFormat& format, std::string_view text,
                       const std::string& name);

// The same for the whole text of a file that a person edits: what() has all errors, each with its
// line. Only a text that is not JSON ends the reading at once.
Scenario read_users_scenario(const ScenarioFormat& format, std::string_view text,
                             const std::string& name);

// The text from which the same scenario is read; what has its default is left out, and nodes that
// have names are called by them.
std::string write_scenario(const ScenarioFormat& format, const Scenario& scenario);

// Those that do not depend on the scenario.
Features features_of(const ScenarioFormat& format);

}  // namespace quorate::sim
