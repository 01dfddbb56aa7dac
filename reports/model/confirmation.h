// The result of repeating a simulated run of programs with real processes, and its writers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace quorate::reports {

struct Confirmation {
  bool has_failure = true;  // the simulated run has
  std::uint32_t tries = 0;
  std::uint32_t confirmed = 0;  // with the same damage
  std::uint32_t failed_otherwise = 0;
  std::uint32_t undecided = 0;
  std::string reason = {};  // for those, or for having no tries
  std::string missed = {};  // if no try has reached its anchors: the first call that differed
  std::optional<bool> fails_without_faults = {};  // tried only after a confirmation
  std::uint32_t tries_without_faults = 0, confirmed_without_faults = 0;
  std::vector<std::string> left_out = {};  // faults that have no real form
  // These are of one try: one that confirms, or else one that fails, or else the first.
  std::string seen = {};  // its violation
  std::vector<std::string> steps = {};
  // How it came by its faults, as clauses that follow "the kernel" and "quorate".
  std::vector<std::string> by_kernel = {}, injected = {};
  // For each fault that it injected at a nearby call: the anchor that it missed, and that call.
  std::vector<std::string> fallbacks = {};
  // None of these is in JSON.
  std::string cycle = {};               // as cycle_text() draws it
  std::vector<std::string> trace = {};  // its faults, requests, and calls on files
  std::map<std::string, std::vector<std::string>> logs = {};  // excerpts, by machine

  friend bool operator==(const Confirmation&, const Confirmation&) = default;
};

// "confirmed", "not confirmed", "anchor not reached" or "undecided"; without a simulated failure
// "passed", "violated" or "undecided".
std::string verdict_of(const Confirmation& real);
// One printable line, without its end.
std::string headline_of(const Confirmation& real);
// The headline, the steps and the remarks; on request after the trace.
std::string confirmation_text(const Confirmation& real, bool with_trace = false);
// The headline and the remarks, a line each.
std::string evidence_text(const Confirmation& real);
// A printable line for each, after its number.
std::string steps_text(const Confirmation& real, const std::string& indent = {});

}  // namespace quorate::reports
