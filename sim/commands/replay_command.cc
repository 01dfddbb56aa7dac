// replay FILE [--seed N] [--trace] [--history OUT] [--picture OUT] [--go-on] [--json]
#include <optional>

#include "sim/commands/commands.h"
#include "sim/commands/out_file.h"
#include "sim/commands/print_result.h"
#include "sim/commands/trace_printer.h"
#include "sim/run/replay.h"
#include "sim/run/runs.h"

namespace quorate::cli {

namespace {

struct ReplayArguments {
  bool trace = false;
  bool goes_on = false;
  bool json = false;
  std::string history;
  std::string picture;
};

int run_replay(const sim::NodeKind& sound, const RunArguments& run,
               const ReplayArguments& options) {
  check_is_svg(options.picture);
  if (!options.history.empty()) check_has_history(sound);
  const UnderTest tested(sound, {run.file}, run.mistake);
  const sim::Scenario& scenario = tested.scenarios.front();
  const std::uint64_t seed = run.seed_of(scenario);
  std::optional<OutFile> history, picture;
  if (!options.history.empty())
    history.emplace("--history", options.history, std::vector{run.file});
  if (!options.picture.empty())
    picture.emplace("--picture", options.picture, std::vector{run.file, options.history});
  const bool is_taken =
      (history && history->is_standard_output()) || (picture && picture->is_standard_output());
  TracePrinter printer(report_as(options.json, is_taken));
  reports::Diagram diagram;
  sim::ReplayOptions how{.goes_on = options.goes_on,
                         .history = history.has_value(),
                         .picture = picture ? &diagram : nullptr};
  if (options.trace) how.on_line = [&printer](const std::string& line) { printer.add(line); };
  reports::ReplayResult result = sim::replay(tested.kind, scenario, seed, how);
  if (tested.mistaken && result.violations.empty())
    result.unshown = {sim::run_one(sound, scenario, seed).digest == result.digest,
                      tested.kind.command_that_shows_mistake()};
  bool is_written = true;
  if (history) {
    history->text() << result.history_lines;
    is_written = history->close();
    if (is_written && !history->is_standard_output()) result.history = options.history;
  }
  if (picture) {
    reports::write_svg(picture->text(), diagram);
    is_written = picture->close() && is_written;
  }
  is_written = printer.finish(result) && is_written;
  if (result.is_given_up()) return kUndecided;
  return exit_code(result.violations.empty() ? kFine : kViolated, is_written);
}

}  // namespace

void add_replay(Program& program, const sim::NodeKind& kind) {
  Command& command =
      program.add("replay", "Run one scenario with one seed and report what happened");
  const RunArguments& run = add_run_arguments(command, kind);
  auto& options = command.arguments<ReplayArguments>();
  command.add("--trace", &options.trace, "print each event on a line");
  command.add("--history", &options.history,
              "write the clients' requests and answers to this file, for `quorate check`");
  command.add("--picture", &options.picture,
              "draw the run, with the messages between clients and nodes, as this SVG file");
  command.add("--go-on", &options.goes_on,
              "continue after a violated check, to see what follows from it (with --trace "
              "or --picture)");
  command.add("--json", &options.json, "print one JSON object");
  command.footer = "Exit codes: 0 passed; 1 a check was violated; 2 bad input; 4 undecided.";
  command.action = [&] { return run_replay(kind, run, options); };
}

}  // namespace quorate::cli
