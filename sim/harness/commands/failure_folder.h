// The failures that earlier sweeps found, each in a file.
//
// A sweep runs them before anything else, and records each failure when it is found. Shards only
// run them: what they find travels in their results, and the merge records it. So there is one
// writer, whether the shards share the folder or each has a copy. No sweep deletes the file of
// an earlier one, or replaces its run.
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

  // Writes the new failures and adds them to `result.kept`, and marks the fixed ones.
  // May be called again with a later
  // result of the same sweep. The folder must exist. If a file can't be written, prints an error
  // and returns false.
  bool record(reports::SweepResult& result);

 private:
  std::string path_of(const std::string& name) const;
  bool add_new_files(reports::SweepResult& result);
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
