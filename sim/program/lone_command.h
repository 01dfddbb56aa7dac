// Runs one command on one simulated machine, without faults or clients: `quorate run`.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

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
};

struct LoneResult {
  int status = 0;                    // as wait() gives it
  std::vector<std::string> missing;  // calls, and paths of /proc and /sys, that the simulator lacks
};

// In this process, whose signal handlers it takes over. Throws ScenarioError and CannotRun.
LoneResult run_alone(const LoneCommand& lone);

}  // namespace quorate::sim::program
