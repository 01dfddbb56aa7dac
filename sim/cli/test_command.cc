// quorate test -- COMMAND
#include "core/base/config/config.h"
#include "sim/cli/commands.h"
#include "sim/cli/subject.h"
#include "sim/cli/test_runs.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/suite/build_tool.h"
#endif

namespace quorate::cli {

namespace {

struct TestRequest {
  TestCommand subject;
  SweepRequest sweep;
  PackArguments pack;
  bool fails_fast = false;
  std::string notes;  // see build_tool.h
};

int run_test(TestRequest request) {
  remove_old_outputs(request.sweep);
  if (request.subject.words.empty()) throw BadInput("test: a command must follow --");
  request.sweep.keep_going = !request.fails_fast;
  request.sweep.has_pack = !request.pack.file.empty();
#if QUORATE_RUNS_PROGRAMS
  if (request.notes.empty()) return sweep_tests(request.subject, request.sweep, request.pack);
  sim::program::note_program(request.notes, request.subject.words);
  return kFine;
#else
  return refuse_programs();
#endif
}

}  // namespace

void add_test(Program& program) {
  Command& command =
      program.add("test", "Run your own tests with many seeds and report what fails");
  auto& request = command.calls<TestRequest>(run_test);
  TestCommand& subject = request.subject;
  command.after_dashes = &subject.words;
  command.add("COMMAND", &subject.words, "the test program and its arguments, after --");
  add_seed_options(command, request.sweep, "test");
  command.add("--fail-fast", &request.fails_fast, "stop at the first failure")
      .excludes("--failures", "--shard", "--results");
  command.group("Tests");
  add_test_options(command, subject.test);
  command.add("--any-speed", &subject.test.any_speed,
              "also count failures that need a very fast or very slow machine");
  add_memory_option(command, subject.test);
  add_test_program_options(command, subject.programs);
  command.add("--note-in FOLDER", &request.notes, "").hidden();
  add_result_options(command, request.sweep);
  add_pack_options(command, request.pack, "the first");
  command.footer =
      "The tests of Go, Rust, GoogleTest, doctest, Catch2, pytest, unittest, node:test\n"
      "and JUnit run one by one and all together; so do those of `go test` and `cargo\n"
      "test`. Those of `ctest` and `meson test` run one by one. Any other command is\n"
      "one test. Each gets your environment and a copy of the project. By default each\n"
      "test gets 1000 seeds, within two minutes in all.\n"
      "Exit codes: 0 passed; 1 a test has failed; 2 bad input; 4 undecided;\n"
      "5 a denied warning.";
}

}  // namespace quorate::cli
