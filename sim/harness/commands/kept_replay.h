// Chooses the run to replay for an argument that names a failure: a sweep's saved file, or the name
// of a shrunk scenario (shrink_steps.h).
//
// After an edit, or on another machine, the same seed may give a different run, which passes
// although the bug is still there. Then a similar run that has the failure takes its place.
#pragma once

#include "reports/model/result.h"
#include "sim/harness/commands/commands.h"

namespace quorate::cli {

class KeptReplay {
 public:
  // `given` is the scenario of `run`. Uses it unchanged, unless `run` names a shrunk scenario, or a
  // failure file with its own seed or one of a search. Then tries that run, and searches similar
  // ones if it passes. Prints a notice if the failing run differs from the kept one.
  KeptReplay(const sim::NodeKind& kind, const sim::Scenario& given, const RunArguments& run);

  // Adds the outcome of the search to `result`, and corrects its replay commands.
  void add_to(reports::ReplayResult& result) const;
  // Returns a warning if the run passes but is not the kept run, and otherwise "".
  std::string caveat() const;

  sim::Scenario scenario;
  std::uint64_t seed;

 private:
  const sim::NodeKind& kind_;
  const std::string file_;
  std::optional<std::uint64_t> named_seed_;  // with `file_`, it names a similar run
  std::optional<reports::OtherRun> other_;
};

}  // namespace quorate::cli
