// All secrets of a system: those of the keys `secrets` and `env_file`, those of its project's .env,
// and the files that it puts into /run/secrets.
#pragma once

#include <set>
#include <string>

#include "sim/support/text/secrets.h"

namespace quorate::sim::program {

struct System;

struct SystemSecrets {
  Secrets values;
  std::set<std::string> files;  // the files with secrets: paths of the host, or of a machine
};

// Adds to `system.all_secrets` those that no key names. Requires that `system.project` and
// `system.nodes` are set. `folder` and `text` are those of the system file.
void add_unnamed_secrets(System& system, const std::string& folder, std::string_view text);

}  // namespace quorate::sim::program
