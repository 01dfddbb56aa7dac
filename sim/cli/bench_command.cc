// quorate bench
#include <cmath>
#include <filesystem>

#include "core/posix/posix_error.h"
#include "sim/cli/commands.h"
#include "sim/commands/cli.h"
#include "sim/commands/print_result.h"
#include "sim/store/bench.h"
#include "sim/store/real/bench.h"
#include "sim/store/real/own_folder.h"

namespace quorate::cli {

namespace {

struct BenchArguments {
  BenchPlan plan;
  bool json = false;
  bool real = false;
  double seconds = 1;
  std::string folder;
};

template <class Result>
int show(const BenchArguments& options, const Result& result, bool is_interrupted = false) {
  return exit_code(verdict_of(false, is_interrupted), print_result(result, options.json));
}

int bench_real(const BenchArguments& options) {
  if (std::isnan(options.seconds))
    throw BadInput("--seconds: must be a number");  // Range lets it by
  catch_interrupts(SecondInterrupt::is_nothing);  // the first one cleans up
  BenchPlan bench = options.plan;
  bench.round = Duration(static_cast<std::int64_t>(options.seconds * 1e6));
  namespace fs = std::filesystem;
  const fs::path folder = options.folder.empty() ? folder_for_temporary_files() : options.folder;
  bench.folder = fs::absolute(folder).lexically_normal().string();
  bench.interrupted = &interrupted();
  bench.progress = show_progress;
  try {
    const reports::RealBenchResult result = run(bench);
    end_progress();
    return show(options, result, result.interrupted);
  } catch (const PosixError& error) {
    end_progress();
    throw BadInput(std::string("bench --real: ") + error.what());
  }
}

}  // namespace

void add_bench(Program& program) {
  Command& command = program.add(
      "bench", "Measure a simulated write on this machine, or a real one, and the lower bound");
  auto& options = command.arguments<BenchArguments>();
  command.add("--json", &options.json, "print one JSON object");
  command.add("--real", &options.real,
              "measure a real cluster on loopback, next to plain processes without a protocol");
  command.add("--seconds", &options.seconds, "the length of a round (default: 1)")
      .within(0.01, 3600.0)
      .needs("--real");
  command.add("--rounds", &options.plan.rounds, "the number of rounds (default: 5)")
      .within(1, 1000)
      .needs("--real");
  command
      .add("--clients", &options.plan.clients, "numbers of clients to measure with (default: 1,64)")
      .comma_separated()
      .within(1, 1000)
      .needs("--real");
  command
      .add("--folder", &options.folder,
           "where the logs are written, to choose the disk (default: $TMPDIR or /tmp)")
      .needs("--real");
  command.action = [&options] {
    return options.real ? bench_real(options) : show(options, sim::bench());
  };
}

}  // namespace quorate::cli
