// Keeps the values from outside of a compose file out of the system file that `init` writes.
//
// Each expression such as ${SYNC:-always} goes into `secrets` as it is written, so each later
// command expands it as Compose would (secrets_reader.h). A value is copied instead if no public
// file has it, or if that expansion does not give what Compose gives now.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/linux/interface/system_command.h"
#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

// The outputs of `docker compose config`.
struct ComposeProject {
  reading::JsonValue resolved;
  // With --no-interpolate. Without it, values are recognised in .env and in the shell.
  std::optional<reading::JsonValue> written = {};
  // The contents of the files that are known to be public. Without it, all of its files are.
  std::optional<std::vector<std::string>> public_files = {};
};

struct ComposePlaces {
  std::filesystem::path folder;  // that of the system file; absolute
  std::filesystem::path dotenv;  // the project's .env; absolute
  std::string copies;            // the file for copied values, from `folder`
};

struct OutsideValues {
  TextsByName sources;            // the key `secrets`
  std::set<std::string> copied;   // the names among those that refer to the file of copies
  std::string copies;             // the text of that file
  std::set<std::string> written;  // the names among `not_secret` that were met
};

// Replaces each such value in `project.resolved` with {secret:NAME}: in variables, commands, health
// checks and configs. Those that `not_secret` names stay.
OutsideValues take_outside_values(ComposeProject& project, const ComposePlaces& places,
                                  const std::set<std::string>& not_secret);

}  // namespace quorate::sim::program
