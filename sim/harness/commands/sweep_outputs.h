// Everything that `sweep` and `merge` write: the report, JUnit, SARIF, the index of the pages, and
// the failure folder.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/commands/failure_folder.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/commands/print_result.h"

namespace quorate::cli {

// What both commands do with a result.
struct ReportArguments {
  std::string failures;
  bool needs_all_probes = false;
  bool needs_drills = false;
  std::vector<std::string> allowed_warnings, denied_warnings;
  std::vector<std::string> needed_probes;
  bool details = default_details();
  bool json = false;
  std::string junit;
  std::string sarif;
  std::string pages;  // a folder
};

// Before anything else can fail, so that no report of an earlier sweep passes for this one's.
void remove_old_reports(const ReportArguments& arguments);

class SweepOutputs {
 public:
  // Finds out before the work whether all can be written; `inputs` must not be among it. A shard
  // leaves the failure folder to the merge. Throws BadInput and ScenarioError.
  SweepOutputs(ReportArguments arguments, std::vector<std::string> inputs, bool is_shard);

  // As they were before this sweep. None without a folder.
  const sim::FailureFiles& failure_files() const;

  // Writes a result so far to all the files that a later one can replace, and prints no report.
  void save(reports::SweepResult result, const std::string& result_file);

  // Adds the needed probes and the kept failures to `result`, and writes it; as JSON also to
  // `result_file`, if one is given. Returns the exit code.
  int write(reports::SweepResult& result, const std::string& result_file = {});

 private:
  bool write_files(reports::SweepResult& result, const std::string& result_file);
  bool write_reports(const reports::SweepResult& result, bool to_streams);

  ReportArguments arguments_;
  bool is_shard_;
  Report report_;
  std::optional<OutFile> junit_;
  std::optional<OutFile> sarif_;
  std::optional<OutFile> index_;
  std::optional<sim::FailureFolder> failures_;
};

}  // namespace quorate::cli
