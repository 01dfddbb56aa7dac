// Translates a compose file, as `docker compose config --format json` gives it, into a system file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/support/json/json_value.h"
#include "sim/support/json/place.h"

namespace quorate::sim::program {

// The result of translate_compose(). Its messages name services, keys and paths, but never the
// values of variables.
struct Translation {
  reading::JsonObject system;         // the system file, still without a client or a test
  std::vector<std::string> left_out;  // "ports of api, web: ...", one for each key and reason
  std::vector<std::string> notes;     // what the user must know or do
  std::vector<std::string> guesses;   // what was guessed, each with how to correct it
};

// Paths become relative to `folder`, where the system file will be written. `secrets` maps each
// {secret:NAME} in `project` to its file. Throws ScenarioError.
Translation translate_compose(const reading::JsonValue& project, const reading::Place& at,
                              const std::filesystem::path& folder, reading::JsonObject secrets);

}  // namespace quorate::sim::program
