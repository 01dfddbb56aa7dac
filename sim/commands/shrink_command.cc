// shrink FILE [--seed N]
#include <iostream>

#include "sim/commands/commands.h"
#include "sim/scenario/scenario_json.h"
#include "sim/search/shrink.h"

namespace quorate::cli {

namespace {

// The scenario goes to standard output, for a file; what it shows to standard error, for a person.
int run_shrink(const sim::NodeKind& sound, const RunArguments& options) {
  const UnderTest tested(sound, {options.file}, options.mistake);
  const std::uint64_t seed = options.seed_of(tested.scenarios.front());
  catch_interrupts();
  sim::ShrinkOptions how;
  how.interrupted = &interrupted();
  how.progress = [](const std::string& is, std::uint64_t runs) {
    show_progress(is + " left, after " + std::to_string(runs) + " runs");
  };
  const std::optional<sim::Shrunk> shrunk =
      sim::shrink(tested.kind, tested.scenarios.front(), seed, how);
  end_progress();
  if (!shrunk)
    throw BadInput(options.file + ": with seed " + std::to_string(seed) +
                   " no check is violated, so there is nothing to shrink");
  if (!print(sim::write_scenario(sound.format(), shrunk->scenario))) return kNotWritten;
  std::cerr << shrunk->violated.check << ": " << shrunk->violated.sentence << "\n  before  "
            << shrunk->was << "\n  after   " << shrunk->is << " (" << shrunk->runs
            << " runs tried)\n";
  return interrupted() ? kInterrupted : kFine;
}

}  // namespace

void add_shrink(Program& program, const sim::NodeKind& kind) {
  Command& command = program.add(
      "shrink", "Reduce a failing run to the smallest scenario that fails the same check");
  const RunArguments& options = add_run_arguments(command, kind);
  command.action = [&] { return run_shrink(kind, options); };
}

}  // namespace quorate::cli
