#include "sim/suite/lone_command.h"

#include "sim/harness/run/run_again.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"
#include "sim/program/simulated/differences.h"
#include "sim/suite/lone_machine.h"

namespace quorate::sim::program {

namespace {

LoneResult run_to_end(LoneMachine& machine) {
  const Gaps& gaps = machine.gaps();
  while (!machine.status()) {
    if (machine.next_at() == Time::never())
      throw CannotRun("all threads of the command wait, and nothing will wake them" +
                      gaps.caveat());
    machine.advance();
    machine.kernel().calls = 0;  // it may take as long as it likes
  }
  if (const std::optional<std::string> limit = gaps.limit_met();
      limit && gaps.has_crashed_at_limit && machine.status() != 0)
    throw CannotRun("the command has failed after " + *limit);
  return {*machine.status(),
          machine.status() == 0 ? reports::Differences() : differences_of(gaps, {})};
}

}  // namespace

LoneResult run_alone(const LoneCommand& lone) {
  const SystemCommand command = find_command(lone.words, {{"PWD", lone.folder}}, {}, lone.folder,
                                             reading::Place("the command line").key("run"));
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  for (Exchanged exchanged;;) {
    try {
      LoneMachine machine(lone, exchanged);
      machine.start(command, lone_disk(command, lone.folder));
      return run_to_end(machine);
    } catch (const RunAgain&) {  // `exchanged` has what the next attempt needs
    }
  }
}

}  // namespace quorate::sim::program
