// The folder of --failures, in which each failure that a sweep has found is a file.
//
// A sweep makes the files' runs before anything else (sim/harness/search/saved_runs.h), and records
// each failure when it is found. Shards only make the runs: what they find travels in their
// results, and the merge records it. So there is one writer, whether the shards share the folder or
// each has a copy.
//
// The folder keeps three promises:
// - If a group of failures fails a sweep, some file has a run that fails. So the same program fails
//   every later sweep, whatever its commit, seeds and time limit. A group gets a new file only if
//   none of its files has such a run.
// - No sweep deletes the file of an earlier one, or replaces its run. The one exception bounds the
//   folder: once a group has three files that are not fixed, further runs replace each other in
//   NAME_latest.json.
// - A running sweep undoes no edit. It changes only the keys that nobody else has changed since it
//   read or wrote the file, and leaves a file alone that is gone or no longer readable.
#pragma once

#include <functional>
#include <string>

#include "reports/model/sweep_result.h"
#include "sim/harness/saved/failure_file.h"

namespace quorate::sim {

class FailureFolder {
 public:
  // Replaces a file at once. If that fails, prints an error and returns false.
  using Writer = std::function<bool(const std::string& path, const std::string& text)>;

  // Reads the folder's *.json files, ignoring the extension's case. A missing folder counts as
  // empty. Throws BadInput and ScenarioError.
  explicit FailureFolder(std::string path);

  // Returns the files as they were before this sweep.
  const FailureFiles& files() const { return files_; }

  // Writes the new files and adds them to `result.kept`, decides the states (saved_states.h), and
  // updates the earlier files. May be called again with a later result of the same sweep. The
  // folder must exist. Returns false if a file can't be written.
  bool record(reports::SweepResult& result, const Writer& writer);

 private:
  std::string path_of(const std::string& name) const;
  // Returns the path at which a new run of this group is saved.
  std::string path_for(const FailureFile& file, const reports::SweepResult& result) const;
  // Gives `result.kept` an entry for each of `files_`, and removes those that `added_` has left.
  void list_files(reports::SweepResult& result) const;
  // Adds `file` to `added_`, and returns its path. Returns "" if its group has a run that fails.
  std::string add(FailureFile file, const reports::SweepResult& result);
  void add_similar_runs(bool of_other_failures, reports::SweepResult& result);
  void add_failures_of_seeds(const reports::SweepResult& result);
  bool write(const std::string& path, const FailureFile& file, const Writer& writer);

  std::string path_;
  FailureFiles files_;
  FailureFiles added_;    // those with a run of this sweep, as of the last record()
  FailureFiles on_disk_;  // as this sweep has read or written them, without later edits
};

}  // namespace quorate::sim
