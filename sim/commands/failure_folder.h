// The failures that earlier sweeps found, one file for each check and place.
//
// A sweep runs them before anything else, and records what it has found when it ends. Shards only
// run them: what they find travels in their results, and the merge records it. So there is one
// writer, whether the shards share the folder or each has a copy. No file is ever deleted.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/search/failure_file.h"
#include "sim/search/sweep.h"

namespace quorate::sim {

class FailureFolder {
 public:
  // Reads its *.json; a folder that does not exist is empty. Throws BadInput and ScenarioError.
  explicit FailureFolder(std::string path);

  // For SweepResult::kept. Throws ScenarioError if a shrunk scenario is not valid.
  std::vector<reports::KeptFailure> play(const NodeKind& kind, const SweepOptions& options) const;

  // Writes the failures that are new and adds them to `result.kept`; marks the fixed ones; renews
  // a file whose run passes although the sweep met its failure again. The folder must exist. False:
  // a file could not be written, and that has been said.
  bool record(reports::SweepResult& result) const;

 private:
  std::string path_;
  std::map<std::string, FailureFile> files_;  // by path
};

// Fills in `shrunk` of the failures that record() will write.
void shrink_failures(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                     reports::SweepResult& result);

}  // namespace quorate::sim
