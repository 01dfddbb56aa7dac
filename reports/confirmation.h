// The result of repeating a simulated run of programs with real processes, and its writers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace quorate::reports {

struct ReplayResult;  // result.h

struct Confirmation {
  bool has_failure = true;  // the simulated run has
  std::uint32_t tries = 0;
  std::uint32_t confirmed = 0;  // with the same check and kind of failure
  std::uint32_t failed_otherwise = 0;
  std::uint32_t undecided = 0;
  std::string reason = {};  // for those, or for having no tries
  std::string missed = {};  // if no try has reached its anchors: the first call that differed
  std::optional<bool> fails_without_faults = {};  // tried only after a confirmation
  std::vector<std::string> left_out = {};         // faults that have no real form
  // These are of one try: one that confirms, or else one that fails, or else the first.
  std::string seen = {};  // its violation
  std::vector<std::string> steps = {};
  // Neither of these is in JSON.
  std::vector<std::string> trace = {};  // its faults, requests, and calls on files
  std::map<std::string, std::vector<std::string>> logs = {};  // by machine

  friend bool operator==(const Confirmation&, const Confirmation&) = default;
};

// What the programs are, what they start with, and what they promise.
struct Setting {
  std::vector<std::string> versions;
  std::map<std::string, std::string> files = {};  // by title
  std::string expected = {};                      // by the check that has failed
};

// "confirmed", "not confirmed", "anchor not reached" or "undecided"; without a simulated failure
// "passed", "violated" or "undecided".
std::string verdict_of(const Confirmation& real);
// One printable line, without its end.
std::string headline_of(const Confirmation& real);
// The headline, the steps and the remarks; on request after the trace.
std::string confirmation_text(const Confirmation& real, bool with_trace = false);
// In Markdown, for the programs' maintainers. Requires that the run has `real`.
std::string maintainers_report(const ReplayResult& run, const Setting& setting);

}  // namespace quorate::reports
