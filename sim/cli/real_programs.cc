#include "sim/cli/real_programs.h"

#include <filesystem>
#include <iostream>

#include "reports/text/bug_report.h"
#include "sim/harness/commands/kept_replay.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/commands/sweep_progress.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/host/host_files.h"
#include "sim/program/reproduce/confirm.h"
#include "sim/program/reproduce/gather.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

sim::program::ConfirmOptions confirm_options(const RealArguments& given, WaitProgress& progress) {
  return {static_cast<unsigned>(given.tries), &interrupted(),
          [&progress](const std::string& what) { progress.doing(what); }, complain};
}

// Returns what the user should know before passing the report on.
std::string contents_of_report(const reports::BugReport& report, const sim::Secrets& hidden) {
  std::set<std::string> files, variables;
  for (const auto& [title, text] : report.files) files.insert(title);
  for (const auto& [machine, all] : report.variables)
    for (const std::string& variable : all)
      if (!variable.contains("={secret:")) variables.insert(variable.substr(0, variable.find('=')));
  const auto sentence = [](const char* words, const std::set<std::string>& names) {
    return names.empty()
               ? ""
               : words + sim::reading::joined(sim::reading::Words(names.begin(), names.end())) +
                     '.';
  };
  return reports::wrapped(
      reports::printable(
          "The report has the programs' commands, and parts of their output." +
          sentence(" It has these files: ", files) +
          sentence(" It has the values of these variables: ", variables) +
          sentence(" Without --report-secrets it omits these secrets: ", hidden.names())),
      0, reports::kTextColumns);
}

// The report of --report, and the script beside it.
class ReportFiles {
 public:
  ReportFiles(const std::string& path, const std::vector<std::string>& inputs)
      : path_(path), report_(output::kBugReport, path, inputs) {
    if (report_.is_stream()) return;
    script_ = std::filesystem::path(path).replace_extension(".repro.sh");
    check_output(output::kScript, script_, inputs);
    remove_old_output(output::kScript, script_);
  }

  bool is_standard_output() const { return report_.is_standard_output(); }

  // False: that has failed, and has been said.
  bool write(reports::BugReport report, const sim::Secrets& hidden, bool has_secrets) {
    const bool has_file = !script_.empty() && !report.script.text.empty();
    if (has_file) report.script.file = std::filesystem::path(script_).filename();
    report_.text() << hidden.hidden_in(bug_report_text(report));
    std::cerr << contents_of_report(report, hidden);
    const bool is_written = report_.close() && (!has_file || write_output(output::kScript, script_,
                                                                          report.script.text));
    std::error_code none;
    if (has_secrets && !script_.empty())
      for (const std::string& file : {path_, script_})
        std::filesystem::permissions(
            file, std::filesystem::perms::group_all | std::filesystem::perms::others_all,
            std::filesystem::perm_options::remove, none);
    return is_written;
  }

 private:
  std::string path_;
  OutFile report_;
  std::string script_;  // if empty, the report has the script
};

}  // namespace

int replay_programs_for_real(const SystemFile& subject, const ReplayRequest& request,
                             const RealArguments& given) {
  const RunArguments& run = request.run;
  if (request.trace && request.json)
    throw BadInput("the trace of a real run is not in JSON; omit --trace or --json");
  // A report has the user's files that the programs read.
  if (!given.report.empty()) sim::program::host::take_notes();
  const std::unique_ptr<sim::program::ProgramKind> loaded = load_system(subject);
  const sim::program::ProgramKind& kind = *loaded;
  if (given.reports_secrets) {
    warn_of_secrets(kind, "--report-secrets");
    loaded->show_secrets();
  }
  const sim::Scenario named = UnderTest(kind, run).scenarios.front();
  std::optional<ReportFiles> files;
  if (!given.report.empty())
    files.emplace(given.report, std::vector{run.file, kind.source() ? kind.source()->file : ""});
  const Report form = report_as(request.json, files && files->is_standard_output());
  const KeptReplay kept(kind, named, run);
  reports::ReplayResult result = sim::replay(kind, kept.scenario, kept.seed);
  kept.add_to(result);
  catch_interrupts();
  std::optional<WaitProgress> progress(/*is_reticent=*/request.json);
  const sim::program::ConfirmOptions options = confirm_options(given, *progress);
  const sim::program::PlainRun plain = plain_run(kind, kept.scenario, kept.seed, options);
  const reports::Confirmation& real = result.real.emplace(confirm(kind, plain, options));
  const auto hidden =
      given.reports_secrets ? sim::program::SystemSecrets() : plain.system.all_secrets;
  reports::BugReport report;
  if (files && !interrupted()) report = bug_report_on(kind, plain, real, options, hidden);
  progress.reset();
  end_progress();
  if (interrupted()) return kInterrupted;
  const bool is_saved = !files || files->write(report, hidden.values, given.reports_secrets);
  std::string text = confirmation_text(real, request.trace);
  if (files && real.has_failure) text += script_sentences(report.script) + '\n';
  if (!kept.caveat().empty()) text += "The simulated run has " + kept.caveat() + '\n';
  const bool is_printed = form == Report::json ? print_result(result, form) : print_as(form, text);
  if (!result.violations.empty() || real.failed_otherwise > 0) return kViolated;
  return exit_code(real.undecided == real.tries ? kUndecided : kFine, is_saved && is_printed);
}

Confirmer confirmer_of(const sim::program::ProgramKind& kind, const RealArguments& given,
                       bool is_reticent) {
  if (!given.is_on) return {};
  return [&kind, given, is_reticent](const sim::Scenario& scenario, std::uint64_t seed,
                                     const sim::Deadline& deadline) {
    try {
      WaitProgress progress(is_reticent);
      sim::program::ConfirmOptions options = confirm_options(given, progress);
      options.deadline = deadline;
      return confirm(kind, plain_run(kind, scenario, seed, options), options);
    } catch (const sim::CannotRun& why) {
      return reports::Confirmation{.reason = why.what()};
    }
  };
}

}  // namespace quorate::cli
