// The failures that earlier sweeps found, with one file for each group of similar failures.
//
// A sweep runs them before anything else, and records each failure when it is found. Shards only
// run them: what they find travels in their results, and the merge records it. So there is one
// writer, whether the shards share the folder or each has a copy. No file is ever deleted.
#pragma once

#include <optional>
#include <string>

#include "reports/model/sweep_result.h"
#include "sim/harness/search/failure_file.h"

namespace quorate::sim {

class FailureFolder {
 public:
  // Reads the folder's *.json files, ignoring the extension's case. A missing folder counts as
  // empty. Throws BadInput and ScenarioError.
  explicit FailureFolder(std::string path);

  // Returns the files as they were before this sweep.
  const FailureFiles& files() const { return files_; }

  // Writes the new failures and adds them to `result.kept`, and marks the fixed ones. Rewrites a
  // file if its own run passes but another run showed its failure. May be called again with a later
  // result of the same sweep. The folder must exist. If a file can't be written, prints an error
  // and returns false.
  bool record(reports::SweepResult& result);

 private:
  bool write(const std::string& path, const FailureFile& file);

  std::string path_;
  FailureFiles files_;
  FailureFiles on_disk_;
};

struct FirstFailure {
  FailureFile file;                            // the file that the folder would store for it
  const reports::ReplayResult* run = nullptr;  // points into the sweep's result
};

// Returns the first failure that fails the sweep, if any. `files` are the failure files from before
// the sweep.
std::optional<FirstFailure> first_failure_of(const reports::SweepResult& result,
                                             const FailureFiles& files);

}  // namespace quorate::sim
