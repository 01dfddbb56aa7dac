// Runs one command on one simulated machine, without faults or clients: `quorate run`.
#pragma once

#include <sys/resource.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/model/difference.h"

namespace quorate::sim::program {

// RLIMIT_NOFILE. A run may depend on it: Go and Node raise their limit if they can.
struct OpenFilesLimit {
  static constexpr std::uint64_t kMost = 1 << 20;  // Linux's usual fs.nr_open

  std::uint64_t soft = 1024, hard = 65536;  // the defaults are the limits of a cluster's nodes

  static OpenFilesLimit of_caller() {
    rlimit own{};
    if (::getrlimit(RLIMIT_NOFILE, &own) != 0) return {};
    return {std::min<std::uint64_t>(own.rlim_cur, kMost),
            std::min<std::uint64_t>(own.rlim_max, kMost)};
  }
  friend bool operator==(const OpenFilesLimit&, const OpenFilesLimit&) = default;
};

struct LoneCommand {
  std::vector<std::string> words;
  std::string folder;  // the working folder, which exists on the host
  std::uint64_t seed = 1;
  std::uint64_t memory_mib = 2048;
  // Returns the next bytes of standard input, or an empty string at its end. Unless
  // `is_input_at_hand`, it is called only when the command waits for input.
  std::function<std::string()> read = {};
  bool is_input_at_hand = false;
  // Receives standard output (1) or error (2). Returns false if nobody reads them any more.
  std::function<bool(int, std::string_view)> write;
  OpenFilesLimit open_files = OpenFilesLimit::of_caller();
};

struct LoneResult {
  int status = 0;                    // as wait() gives it
  reports::Differences differences;  // only if the command has failed
};

// Runs the command in this process, and takes over its signal handlers. Throws ScenarioError and
// CannotRun; the latter also if the command fails after a crash at a limit of the simulator.
LoneResult run_alone(const LoneCommand& lone);

}  // namespace quorate::sim::program
