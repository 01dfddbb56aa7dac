// The run that a command makes when it is given a kept failure.
//
// On another machine, or with another build, the kept seed may give a different run, which passes
// although the bug is still there. Then a similar run that has the failure takes its place.
#pragma once

#include "reports/model/result.h"
#include "sim/harness/run/node_kind.h"

namespace quorate::cli {

class KeptReplay {
 public:
  // `given.file` may name any scenario. Only a kept failure with its own seed is tried and
  // searched. Prints a notice if it arrives at a failing run that differs from the kept one.
  KeptReplay(const sim::NodeKind& kind, const sim::Scenario& given, std::uint64_t given_seed);

  // Adds what was found, and corrects the commands that repeat the run.
  void add_to(reports::ReplayResult& result) const;
  // Returns a warning if the run passes but is not the kept run, and otherwise "".
  std::string caveat() const;

  sim::Scenario scenario;
  std::uint64_t seed;

 private:
  const sim::NodeKind& kind_;
  const std::string file_;
  const std::uint64_t kept_seed_;
  std::optional<reports::OtherRun> other_;
  bool is_in_file_ = true;  // as in FailingRun
};

}  // namespace quorate::cli
