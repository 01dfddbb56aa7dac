// Chooses the run to replay for a kept failure, which an earlier sweep saved as a file.
//
// On another machine, or with another build, the kept seed may give a different run, which passes
// although the bug is still there. Then a similar run that has the failure takes its place.
#pragma once

#include "reports/model/result.h"
#include "sim/harness/run/node_kind.h"

namespace quorate::cli {

class KeptReplay {
 public:
  // Uses `given` unchanged, unless `given.file` is a failure file and `given_seed` is its seed.
  // Then tries that run, and searches similar ones if it passes. Prints a notice if the failing run
  // differs from the kept one.
  KeptReplay(const sim::NodeKind& kind, const sim::Scenario& given, std::uint64_t given_seed);

  // Adds the outcome of the search to `result`, and corrects its replay commands.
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
