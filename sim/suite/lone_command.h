// Runs one command on one simulated machine, without faults or clients: `quorate run`.
#pragma once

#include <sys/resource.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

// As `ulimit -n` shows it. A run may depend on it: Go and Node raise theirs if they can.
struct OpenFilesLimit {
  static constexpr std::uint64_t kMost = 1 << 20;  // Linux's usual fs.nr_open

  std::uint64_t soft = 1024, hard = 65536;  // those of a cluster's nodes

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
  std::string folder;  // a real one, in which it starts
  std::uint64_t seed = 1;
  std::uint64_t memory_mib = 2048;
  // The next bytes of its standard input; empty: the end. Called only when the command waits for
  // them, unless the input is at hand.
  std::function<std::string()> read = {};
  bool is_input_at_hand = false;
  // Bytes of its standard output (1) or error (2). False: nobody reads them any more.
  std::function<bool(int, std::string_view)> write;
  OpenFilesLimit open_files = OpenFilesLimit::of_caller();
};

struct LoneResult {
  int status = 0;                    // as wait() gives it
  std::vector<std::string> missing;  // Gaps::lacking()
};

// In this process, whose signal handlers it takes over. Throws ScenarioError and CannotRun; the
// latter also if the command fails after a crash at a limit of the simulator.
LoneResult run_alone(const LoneCommand& lone);

}  // namespace quorate::sim::program
