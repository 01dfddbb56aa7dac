// quorate replay FILE [--seed N] [--mistake NAME] [--trace] [--history OUT]
// quorate replay --real FILE [--seed N]
#include <algorithm>
#include <memory>
#include <optional>

#include "core/posix/posix_error.h"
#include "sim/cli/commands.h"
#include "sim/cli/scenario_arguments.h"
#include "sim/cli/trace_printer.h"
#include "sim/commands/cli.h"
#include "sim/commands/out_file.h"
#include "sim/commands/print_result.h"
#include "sim/search/picture.h"
#include "sim/search/run.h"
#include "sim/store/real/errors.h"
#include "sim/store/real/replay.h"

namespace quorate::cli {

namespace {

struct ReplayArguments {
  std::string file;
  std::string seed;
  std::string mistake;
  bool trace = false;
  bool goes_on = false;
  bool json = false;
  bool real = false;
  std::string history;
  std::string picture;
};

int run_for_real(const sim::Scenario& scenario, std::uint64_t seed, bool json) {
  // Once is enough: it cleans up and ends at once. A second one must not keep it from that.
  catch_interrupts(SecondInterrupt::is_nothing);
  try {
    PlayOptions how;
    how.interrupted = &interrupted();
    const reports::RealReplayResult result = replay_for_real(scenario, seed, how);
    const int verdict = result.outcome == "not_for_real" ? kUndecided
                        : result.outcome == "differs" || result.outcome == "broken" ? kViolated
                                                                                   : kFine;
    return exit_code(verdict, print_result(result, json));
  } catch (const Interrupted&) {
    return kInterrupted;
  } catch (const PosixError& error) {
    throw BadInput("replay --real: " + std::string(error.what()));
  }
}

int run(const ReplayArguments& options) {
  check_is_svg(options.picture);
  const auto& [rules, scenario, seed] = one_run(options.file, options.seed, options.mistake);
  if (options.real) return run_for_real(scenario, seed, options.json);
  std::optional<OutFile> history, picture;
  if (!options.history.empty())
    history.emplace("--history", options.history, std::vector{options.file});
  if (!options.picture.empty())
    picture.emplace("--picture", options.picture, std::vector{options.file, options.history});
  const bool is_taken = (history && history->is_standard_output()) ||
                        (picture && picture->is_standard_output());
  TracePrinter printer(report_as(options.json, is_taken));
  sim::ReplayExtras extras{.history = history.has_value(), .plays_on = options.goes_on};
  if (options.trace) extras.on_line = [&printer](const std::string& line) { printer.add(line); };
  reports::ReplayResult result = sim::replay(scenario, seed, rules, options.mistake, extras);
  if (!options.mistake.empty() && result.violations.empty())
    result.unshown = {sim::Runner().run(scenario, seed, sound_rules()).digest == result.digest,
                      command_that_shows(options.mistake)};
  bool is_written = true;
  if (history) {
    history->text() << result.history_lines;
    is_written = history->close();
    if (is_written && !history->is_standard_output()) result.history = options.history;
  }
  if (picture) {
    reports::write_svg(picture->text(),
                       sim::picture_of(scenario, seed, rules, options.mistake, options.goes_on));
    is_written = picture->close() && is_written;
  }
  is_written = printer.finish(result) && is_written;
  return exit_code(result.violations.empty() ? kFine : kViolated, is_written);
}

}  // namespace

Command add_replay(CLI::App& app) {
  CLI::App* command =
      app.add_subcommand("replay", "Run one scenario with one seed and report what happened");
  const auto options = std::make_shared<ReplayArguments>();
  command->add_option("FILE", options->file, kScenarioHelp)->required();
  command->add_option("--seed", options->seed, "the seed of the run (default: the scenario's own)");
  CLI::Option* mistake = command->add_option("--mistake", options->mistake, kMistakeHelp);
  CLI::Option* trace = command->add_flag("--trace", options->trace, "print each event on a line");
  CLI::Option* history =
      command->add_option("--history", options->history,
                          "write the clients' requests and answers to this file, for "
                          "`quorate check`");
  CLI::Option* picture = command->add_option(
      "--picture", options->picture,
      "draw the run, with the messages between clients and nodes, as this SVG file");
  CLI::Option* go_on = command->add_flag(
      "--go-on", options->goes_on,
      "continue after a violated check, to see what follows from it (with --trace "
      "or --picture)");
  command
      ->add_flag("--real", options->real,
                 "also run it with real processes, and compare the results")
      ->excludes(mistake)
      ->excludes(trace)
      ->excludes(go_on)
      ->excludes(history)
      ->excludes(picture);
  command->add_flag("--json", options->json, "print one JSON object");
  command->footer(
      "Exit codes: 0 passed; 1 a check was violated, or --real gave another result;\n"
      "2 bad input; 4 --real can't play this scenario, so nothing was compared;\n"
      "130 interrupted.");
  return [options] { return run(*options); };
}

}  // namespace quorate::cli
