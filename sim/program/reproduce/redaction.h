// Keeps a system's secrets out of a report.
#pragma once

#include "sim/program/system/system.h"

namespace quorate::sim::program {

class Redaction {
 public:
  // Leaves out nothing.
  Redaction() = default;
  // Leaves out the system's `secrets`, and the files that it puts into /run/secrets.
  explicit Redaction(const System& system);

  // `path` is one of the host, or of a machine.
  bool hides_file(const std::string& path) const;
  // Returns NAME={secret:...} if the value is a secret, however short. Otherwise returns the
  // variable as it is.
  std::string of_variable(const std::string& variable) const;
  // Writes {secret:NAME} for each line of a secret that has at least four characters, also if it
  // has been quoted, wrapped or shortened.
  std::string of_text(const std::string& text) const;
  std::set<std::string> names() const;

 private:
  void add_file(const std::string& name, const std::string& file);

  std::multimap<std::string, Secret> secrets_;  // by name
};

}  // namespace quorate::sim::program
