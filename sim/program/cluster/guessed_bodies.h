// Remembers the HTTP answers whose meaning the client has taken from their bodies. A verdict that
// rests on such words shows the body, and names the key that settles its meaning.
#pragma once

#include <map>
#include <string>

#include "sim/program/clients/transport.h"
#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

class GuessedBodies {
 public:
  explicit GuessedBodies(const ProgramRun& run) : run_(run) {}

  // Call it with each reply. The first ambiguous one becomes an Observation.
  void note(const Request& request, const Reply& reply);
  // Returns a clause for Violated::remedy, or "" if no guess has led to the violation.
  std::string advice_on(const Violated& violated) const;

 private:
  std::string shown(const std::string& text) const;

  const ProgramRun run_;
  std::map<std::uint32_t, std::string> advice_;  // by the number of a successful request
  std::string unconfirmed_;  // the last answer that left a write unknown, unless one has succeeded
};

}  // namespace quorate::sim::program
