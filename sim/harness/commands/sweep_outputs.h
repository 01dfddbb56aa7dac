// Everything that `sweep` and `merge` write: the report, JUnit, SARIF, the index of the pages, and
// the failure folder.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/saved/failure_folder.h"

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
  // The calling program shows the result, so the sweep prints no report and catches no signals.
  bool is_for_caller = false;
};

// Call it before anything can fail, so that no earlier sweep's report is mistaken for this one's.
void remove_old_reports(const ReportArguments& arguments, const std::vector<std::string>& inputs);

class SweepOutputs {
 public:
  // Checks in advance that all outputs can be written, and that none is among `inputs`. A shard
  // does not write the failure folder; `merge` does. `kind` must outlive this object. Throws
  // BadInput and ScenarioError.
  SweepOutputs(ReportArguments arguments, const sim::NodeKind& kind,
               std::vector<std::string> inputs, bool is_shard);

  // Returns the kept failures as they were before this sweep. Empty without --failures.
  const sim::FailureFiles& failure_files() const;

  // Writes an interim result to the files that can be replaced later, and prints no report.
  // Returns the result as it was written.
  reports::SweepResult save(reports::SweepResult result, const std::string& result_file);

  // Writes the failure folder, adds its files to `result`, and lets the commands in `result` name
  // them. Returns false if a file can't be written.
  bool save_failures(reports::SweepResult& result);

  // Adds the needed probes and the kept failures to `result`, and writes it; as JSON also to
  // `result_file`, if one is given. Returns the exit code.
  int write(reports::SweepResult& result, const std::string& result_file = {});

 private:
  bool write_files(reports::SweepResult& result, const std::string& result_file);
  bool write_reports(const reports::SweepResult& result, bool to_streams);

  ReportArguments arguments_;
  const sim::NodeKind& kind_;
  bool saves_failures_ = false;  // a shard does not, and nobody does in a read-only folder
  Report report_;
  std::optional<OutFile> junit_;
  std::optional<OutFile> sarif_;
  std::optional<OutFile> index_;
  std::optional<sim::FailureFolder> failures_;
};

}  // namespace quorate::cli
