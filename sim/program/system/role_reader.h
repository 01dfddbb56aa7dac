// Reads the roles of a system file: their names, sizes and order, and all other settings that take
// no placeholders.
//
// The file's structure must have been checked. All functions throw ScenarioError.
#pragma once

#include "sim/program/system/system.h"

namespace quorate::sim::program {

// A value in the system file, with its location for error messages. `value` is null if missing.
struct Given {
  const reading::JsonValue* value;
  reading::Place at;

  explicit operator bool() const { return value != nullptr; }
  Given operator[](std::string_view key) const {
    return {value == nullptr ? nullptr : find(*value->object(), key), at.key(key)};
  }
  Given or_else(const Given& other) const { return value != nullptr ? *this : other; }
  // Returns the strings of a value that is one string or a list of them. Empty if it is missing.
  std::vector<std::string> texts() const;
};

// Returns the role's own value of `key`, or else the file's top-level value.
Given key_of_role(const Given& file, const Role& role, std::string_view key);

// Sets the system's roles, and sizes its `nodes`. Requires that its promises have been read.
// `founders` is the number of initial members in a file without roles.
void read_roles(const Given& file, std::int64_t founders, System& system);

// Returns whether `name` has the syntax of a role's name.
bool is_role_name(std::string_view name);
// Like is_role_name(), but also refuses names that would be ambiguous, such as "leader" or "db-1".
bool can_name_role(const std::string& name);
const Role& role_called(std::string_view name, Roles roles, const reading::Place& at);

}  // namespace quorate::sim::program
