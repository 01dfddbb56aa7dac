// replay --real and sweep --real, for programs
#include "sim/cli/commands.h"
#include "sim/commands/out_file.h"
#include "sim/commands/print_result.h"
#include "sim/commands/sweep_progress.h"
#include "sim/explain/replay.h"
#include "sim/program/confirm.h"
#include "sim/run/cannot_run.h"

namespace quorate::cli {

void add_real_options(Program& program) {
  for (const std::string name : {"replay", "sweep"}) {
    Command& command = program.command(name);
    auto& to = command.arguments<RealArguments>();
    command.add(
        "--real", &to.is_on,
        name == "replay"
            ? "also run it with real processes, and compare the results"
            : "try to repeat one failure of each group with real processes; only for programs");
    command
        .add("--tries", &to.tries,
             "number of real runs of programs (default: 3, or up to 12 until one confirms the "
             "failure)")
        .within(1, 1000)
        .needs("--real");
  }
  Command& replay = program.command("replay");
  replay
      .add("--report FILE", &replay.arguments<RealArguments>().report,
           "write a bug report for the programs' maintainers to this Markdown file")
      .needs("--real");
  for (const Option& other : replay.options)
    for (const char* name :
         {"--mistake", "--who", "--show", "--numbers", "--from", "--to", "--calls", "--go-on",
          "--history", "--picture", "--page", "--gdb", "--files"})
      if (other.name == name) replay.option("--real").excludes(name);
}

#if QUORATE_RUNS_PROGRAMS

namespace {

reports::Confirmation confirm_with_progress(const sim::program::ProgramKind& kind, Command& command,
                                            const sim::Scenario& scenario, std::uint64_t seed) {
  WaitProgress progress(/*is_reticent=*/command.is_set("--json"));
  return confirm(kind, scenario, seed,
                 {static_cast<unsigned>(command.arguments<RealArguments>().tries), &interrupted(),
                  [&progress](const std::string& what) { progress.doing(what); }});
}

int replay_programs_for_real(const sim::program::ProgramKind& kind, Command& command) {
  const auto& run = command.arguments<RunArguments>();
  const sim::Scenario scenario = UnderTest(kind, {run.file}, {}).scenarios.front();
  const std::uint64_t seed = run.seed_of(scenario);
  if (command.is_set("--trace") && command.is_set("--json"))
    throw BadInput("the trace of a real run is not in JSON; leave out --trace or --json");
  std::optional<OutFile> file;
  if (const std::string& path = command.arguments<RealArguments>().report; !path.empty())
    file.emplace("--report", path, std::vector{run.file, kind.source() ? kind.source()->file : ""});
  const Report form = report_as(command.is_set("--json"), file && file->is_standard_output());
  reports::ReplayResult result = sim::replay(kind, scenario, seed);
  catch_interrupts();
  const reports::Confirmation& real =
      result.real.emplace(confirm_with_progress(kind, command, scenario, seed));
  end_progress();
  if (interrupted()) return kInterrupted;
  if (file) file->text() << maintainers_report(result, setting_of(kind, result));
  const bool is_saved = !file || file->close();
  const bool is_printed = form == Report::json
                              ? print_result(result, form)
                              : print_as(form, confirmation_text(real, command.is_set("--trace")));
  if (!result.violations.empty() || real.failed_otherwise > 0) return kViolated;
  return exit_code(real.undecided == real.tries ? kUndecided : kFine, is_saved && is_printed);
}

}  // namespace

void run_programs_for_real(Program& program, const sim::program::ProgramKind& kind) {
  Command &replay = program.command("replay"), &sweep = program.command("sweep");
  replay.action = [&kind, &replay, simulated = replay.action] {
    return replay.arguments<RealArguments>().is_on ? replay_programs_for_real(kind, replay)
                                                   : simulated();
  };
  const Confirmer confirmer = [&kind, &sweep](const sim::Scenario& scenario, std::uint64_t seed) {
    try {
      return confirm_with_progress(kind, sweep, scenario, seed);
    } catch (const sim::CannotRun& why) {
      return reports::Confirmation{.reason = why.what()};
    }
  };
  sweep.action = [&sweep, confirmer, action = sweep.action] {
    if (sweep.arguments<RealArguments>().is_on) sweep.arguments<Confirmer>() = confirmer;
    return action();
  };
}

#endif

}  // namespace quorate::cli
