#include "sim/cli/subject_options.h"

#include <filesystem>

#include "sim/harness/spec/scenario.h"

namespace quorate::cli {

void ProgramArguments::check_files() const {
  std::error_code none;
  if (std::filesystem::exists(files, none) && !std::filesystem::is_empty(files, none))
    throw BadInput("--files: " + files + " is there already, and is not empty");
}

void add_system_options(Command& command, SubjectOptions& to) {
  command.after_dashes = &to.after_dashes;
  command.group("Programs");
  command.add("--system FILE", &to.system.file,
              "test the programs that this system file describes; the file alone will do, too");
  command
      .add("--client", &to.system.client,
           "describe a system without a file: its client is resp://{address}:PORT, or a command")
      .excludes("--system");
  command
      .add("--run COMMAND", &to.system.run,
           "the command that each node runs, for --client; it may also follow --")
      .excludes("--system");
  command.add("--nodes", &to.system.nodes, "the number of nodes (default: 3)")
      .within(1, sim::kMaxNodes)
      .needs("--client");
  command
      .add("--without FAULT", &to.programs.without,
           "test programs without these faults, such as crash,pause")
      .comma_separated();
}

void add_system_argument(Command& command, SubjectOptions& to) {
  command.add("SYSTEM", &to.further_argument, "").hidden();
}

void add_mechanism_options(Command& command, SystemArguments& to) {
  command.group("Programs");
  command.add("--no-patch", &to.no_patch,
              "do not patch the system calls in the programs' code; slower, and implies "
              "--without preemption");
  command.add("--isolate", &to.isolate,
              "run each simulated process in a real process of its own; slower");
}

void add_test_options(Command& command, TestArguments& to) {
  command.add("--whole", &to.is_whole, "treat the whole command as one test");
  command.add("--time-limit DURATION", &to.time_limit,
              "fail a test that takes more simulated time than this (default: give the run up "
              "after 1h, as undecided)");
  command.add("--hold DURATION", &to.hold,
              "fail a test that fails if one thread is held for up to this long; a failure that "
              "needs a longer hold is only listed (default: 4ms)");
  command.add(
      "--date DAY", &to.date,
      "the simulated date, such as 2027-01-31 (default: the day after the project's newest file)");
}

void add_memory_option(Command& command, TestArguments& to) {
  command
      .add("--memory-mib", &to.memory_mib,
           "the most memory that the command may use (default: 2048)")
      .within(16, 1 << 20);
}

void add_test_program_options(Command& command, ProgramArguments& to) {
  command
      .add("--without WHAT", &to.without,
           "disable the holds of threads after calls (stall) or before instructions (preemption), "
           "or the runs of all tests together (together)")
      .one_of({"stall", "preemption", "together"})
      .comma_separated();
  command.add("--files FOLDER", &to.files, "copy the files that a test has written to this folder");
}

void add_surroundings_options(Command& command, TestArguments& to) {
  command.add("--variables HASH", &to.variables,
              "warn if your environment variables differ from those of the reported run; names "
              "after a comma are variables that the command needs");
  command.add("--in FOLDER", &to.folder, "change to this folder first");
}

Option& add_pack_options(Command& command, PackArguments& to, const std::string& which) {
  command.group("Output");
  Option& pack = command.add("--pack FILE", &to.file,
                             "write " + which +
                                 " failure to one archive, with the files that your programs have "
                                 "read, so that it replays on any machine");
  command
      .add("--pack-also WHAT", &to.also,
           "also pack the value of this variable, or what is read in this part of your home folder")
      .needs("--pack");
  return pack;
}

Option& add_tries_option(Command& command, RealArguments& to) {
  return command
      .add("--tries", &to.tries,
           "how often to run your programs for real (default: 3, or more until one confirms the "
           "failure)")
      .within(1, 1000);
}

}  // namespace quorate::cli
