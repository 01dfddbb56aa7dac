// All secrets of a system: those of the key `secrets`, and the files that it puts into
// /run/secrets.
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

// Requires that `system.secrets` and `system.nodes` are set.
SystemSecrets collect_secrets(const System& system);

}  // namespace quorate::sim::program
