// The values from the user's shell or from a file .env, which `init` keeps out of a system file.
#pragma once

#include <filesystem>
#include <map>

#include "sim/support/json/json_value.h"

namespace quorate::cli {

struct SecretValues {
  // Each name must be a valid file name. `not_secret` is the option --not-secret.
  SecretValues(std::map<std::string, std::string> all, const std::vector<std::string>& not_secret);

  // Writes a file for each secret. Returns false after a complaint.
  bool write_into(const std::filesystem::path& folder_of_system) const;

  std::map<std::string, std::string> secret, open;  // by name
  sim::reading::JsonObject files;                   // the key `secrets`
  std::string notice;                               // for the user; empty without secrets
};

}  // namespace quorate::cli
