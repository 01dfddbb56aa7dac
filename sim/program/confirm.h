// Repeats a simulated run of programs with real processes (sim/docs/real.md).
#pragma once

#include <atomic>

#include "reports/confirmation.h"
#include "sim/program/program_kind.h"

namespace quorate::sim::program {

struct ConfirmOptions {
  unsigned tries = 0;  // 0: three, and more until one confirms the failure or the time is up
  const std::atomic<bool>* interrupted = nullptr;
  std::function<void(const std::string&)> doing = [](const std::string&) {};
};

// A failure of a swarm is shrunk first. Throws CannotRun, with the remedy if there is one.
reports::Confirmation confirm(const ProgramKind& kind, const Scenario& scenario, std::uint64_t seed,
                              const ConfirmOptions& options);

// What a report needs beside that.
reports::Setting setting_of(const ProgramKind& kind, const reports::ReplayResult& run);

}  // namespace quorate::sim::program
