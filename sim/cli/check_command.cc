// quorate check FILE [--promise WORD]... [--initial VALUE] [--memory-mib N] [--all-keys]
// quorate check FOLDER... [--details]
#include <filesystem>
#include <utility>

#include "core/posix/posix_error.h"
#include "core/posix/process.h"
#include "sim/cli/commands.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/page_file.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/history/check_history.h"
#include "sim/harness/history/history_file.h"
#include "sim/harness/history/history_line.h"
#include "sim/harness/history/history_page.h"
#include "sim/store/real/folder_report.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

constexpr std::string_view kNoInitial{"\0", 1};  // no argument can be this

struct CheckArguments {
  std::vector<std::string> files;
  std::vector<std::string> promises;
  std::string initial{kNoInitial};
  std::uint64_t memory_mib = 512;
  bool all_keys = false;
  std::string page;
  bool details = default_details();
  bool json = false;
};

// A terminal gets a live line, and a log one line for each round.
auto progress_of_check(std::uint64_t keys) {
  return [keys, told_round = std::uint64_t{0}](const CheckProgress& progress) mutable {
    const std::string line =
        reports::grouped(progress.keys_done) + " of " + reports::counted(keys, "key") +
        " checked; " +
        (progress.key == "null" ? "the register" : "key " + reports::printable(progress.key)) +
        " needs more than " + reports::grouped(progress.steps) + " steps";
    if (is_terminal(STDERR_FILENO))
      show_progress(line);
    else if (std::exchange(told_round, progress.round) != progress.round)
      complain(line);
  };
}

int run_folder_check(const std::string& path, const CheckArguments& options) {
  if (!options.promises.empty() || options.initial != kNoInitial || options.all_keys ||
      !options.page.empty() || options.memory_mib != CheckArguments().memory_mib)
    throw BadInput(path + ": a data folder takes only --details and --json; the other " +
                   "options are for histories");
  exit_on_read_error("quorate: " + reports::printable(path) +
                         "/log can't be read: its disk has failed, or the file was just truncated" +
                         kUnreadableLogRemedy,
                     kBadInput);
  try {
    const FolderCheck check = check_folder(path);
    const bool is_written = print_folder_report(
        check, {options.json, options.details, text_columns(STDOUT_FILENO)}, print);
    if (check.verdict() == FolderVerdict::damaged) return kViolated;
    return exit_code(check.verdict() == FolderVerdict::passed ? kFine : kUndecided, is_written);
  } catch (const PosixError& error) {
    throw BadInput(error.what());
  }
}

int run_history_check(const std::string& path, const CheckArguments& options) {
  std::optional<std::string> initial;
  if (options.initial != kNoInitial) initial = typed_value(options.initial, "--initial");
  std::optional<OutFile> page = page_file(options.page, {path});
  const Report form = report_as(options.json, takes_standard_output(options.page));
  const HistoryFile file = read_history_file(path, initial);
  if (initial && file.workload != "registers")
    throw BadInput("--initial: only registers have one; lists and logs begin empty");
  const reports::CheckResult result =
      check_history(file, options.memory_mib,
                    {.all_keys = options.all_keys,
                     .on_progress = progress_of_check(file.keys.size()),
                     .promises = options.promises});
  end_progress();
  const bool has_page = !page || write_page(*page, page_of(file, result));
  const bool is_written = print_result(result, form) && has_page;
  if (result.is_violated()) return kViolated;
  return exit_code(result.is_decided() ? kFine : kUndecided, is_written);
}

int run_check(const CheckArguments& options) {
  namespace fs = std::filesystem;
  for (const std::string& path : options.files) {
    std::error_code error;
    if (path != "-" && fs::is_directory(path, error)) continue;
    const fs::path file(path), folder = file.has_parent_path() ? file.parent_path() : ".";
    const bool is_of_member =
        file.filename() == "log" || file.filename() == "durable" || file.filename() == "member";
    if (is_of_member && fs::exists(folder / "member", error))
      throw BadInput(path + " is a file of a data folder; check the whole folder, " +
                     folder.string());
    if (options.files.size() == 1) return run_history_check(path, options);
    throw BadInput(path + " is not a data folder; histories are checked one at a time");
  }
  if (options.json && options.files.size() > 1) throw BadInput("--json takes one folder at a time");
  int worst = kFine;
  for (const std::string& path : options.files) {
    if (&path != &options.files.front()) print("\n");
    const int code = run_folder_check(path, options);
    if (worst == kFine || code == kViolated) worst = code;
  }
  return worst;
}

}  // namespace

void add_check(Program& program) {
  Command& command = program.add("check", "Check a recorded history, or a member's data folder");
  auto& options = command.calls<CheckArguments>(run_check);
  command
      .add("FILE", &options.files,
           "the history (JSON, EDN, Jepsen's text; gzip), - for standard input, or data folders "
           "of `quorate node`")
      .required();
  command
      .add("--promise NAME", &options.promises,
           "the promise to check, such as snapshot_isolation (default for transactions: "
           "serializable)");
  command
      .add("--initial VALUE", &options.initial,
           "the value that every register begins with (default: null)");
  command
      .add("--memory-mib", &options.memory_mib,
           "the most memory that the search may use, besides the history itself (default: 512)")
      .within(1, 1 << 20);
  command.add("--all-keys", &options.all_keys,
              "go on checking the other keys after one has failed");
  command.add("--page", &options.page,
              "also write the history as an interactive page to this HTML file");
  command.add("--details", &options.details, "list the records of a data folder");
  command.add("--json", &options.json, "print one JSON object");
  command.footer =
      "A history has one event per line, in the order in which they happened:\n"
      "  {\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"key\": \"k1\", \"value\": 3}\n"
      "  {\"process\": 0, \"type\": \"ok\", \"f\": \"write\", \"key\": \"k1\", \"value\": 3}\n"
      "The type is invoke, ok, fail (it did not happen) or info (it may have happened).\n"
      "f is read, write, cas, incr or append. The value of a cas is [from, to]; if it\n"
      "found another value, its ok has \"swapped\": false. The ok of an incr or append\n"
      "has the sum or the length as \"result\".\n"
      "Jepsen's and Maelstrom's histories of registers, list-append and kafka are read\n"
      "as they are, and so are Porcupine's. See reference/histories.md in the manual.\n"
      "Exit codes: 0 passed; 1 violated; 2 bad input; 4 undecided: the search was given\n"
      "up, or answers are missing.\n"
      "A data folder is only read, and its member may be running. Corruption is exit\n"
      "code 1; a torn tail is not. store/cluster.md in the manual has the details.";
}

}  // namespace quorate::cli
