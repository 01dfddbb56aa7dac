// The result of repeating a simulated run of programs with real processes, and its writers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace quorate::reports {

struct Confirmation {
  bool has_failure = true;  // whether the simulated run has failed
  std::uint32_t tries = 0;
  std::uint32_t confirmed = 0;  // tries that failed in the same way as the simulated run
  std::uint32_t failed_otherwise = 0;
  std::uint32_t undecided = 0;
  std::string reason = {};  // why tries were undecided, or why none was made
  // If no try reached the system calls at which its faults were planned: the first call that
  // differed from the simulated run.
  std::string missed = {};
  std::optional<bool> fails_without_faults = {};  // tested only once a try confirms the failure
  std::uint32_t tries_without_faults = 0, confirmed_without_faults = 0;
  std::vector<std::string> left_out = {};  // faults that a real run can't inject
  // The remaining fields describe one try: one that confirms the failure, or else one that fails,
  // or else the first.
  std::string seen = {};  // the try's violation
  std::vector<std::string> steps = {};
  // How the faults were injected, as clauses that follow "the kernel" and "quorate".
  std::vector<std::string> by_kernel = {}, injected = {};
  // One clause for each fault that was injected at a different system call than planned. It names
  // the actual call and the planned one.
  std::vector<std::string> fallbacks = {};
  // The last three fields are not written to JSON.
  std::string cycle = {};               // as cycle_text() draws it
  std::vector<std::string> trace = {};  // the try's faults, requests, and calls on files
  std::map<std::string, std::vector<std::string>> logs = {};  // excerpts, by machine

  friend bool operator==(const Confirmation&, const Confirmation&) = default;
};

// Returns "confirmed", "not confirmed", "anchor not reached" or "undecided". If the simulated run
// has not failed, returns "passed", "violated" or "undecided".
std::string verdict_of(const Confirmation& real);
// Returns the verdict and its reason as one printable line, without a line feed.
std::string headline_of(const Confirmation& real);
// Returns the headline, the steps and the remarks. `with_trace` puts the trace before them.
std::string confirmation_text(const Confirmation& real, bool with_trace = false);
// Returns the headline and the remarks, one line each.
std::string evidence_text(const Confirmation& real);
// Returns the steps as numbered, printable lines.
std::string steps_text(const Confirmation& real, const std::string& indent = {});

}  // namespace quorate::reports
