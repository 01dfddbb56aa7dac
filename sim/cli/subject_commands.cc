// The harness's commands in `quorate`, where the command line also chooses the subject.
#include "core/base/config/config.h"
#include "sim/cli/commands.h"
#include "sim/cli/packing.h"
#include "sim/cli/real_programs.h"
#include "sim/cli/real_store.h"
#include "sim/cli/subject.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/store/store_kind.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/cli/test_subject.h"
#endif

namespace quorate::cli {

namespace {

// A request of the harness, with what only `quorate` takes.
template <class Request>
struct WithSubject {
  Request request;
  SubjectOptions subject;
  RealArguments real;
  PackArguments pack;
};

template <class Request>
WithSubject<Request>& declare_with_subject(Command& command,
                                           int (*function)(WithSubject<Request>&)) {
  auto& given = command.calls<WithSubject<Request>>(function);
  declare(command, given.request, sim::StoreKind());
  add_system_options(command, given.subject);
  return given;
}

// Adds what a printed command may need to name a failure.
void add_failure_options(Command& command, SubjectOptions& to) {
  add_system_argument(command, to);
  command.add("--known-assertion MESSAGE", &to.programs.known_assertions,
              "go on when a program's assertion with this message fails");
  command.group("Tests (FILE names a test or its failure, and the test's command follows --)");
  add_test_options(command, to.test);
  add_memory_option(command, to.test);
  add_surroundings_options(command, to.test);
}

void add_exec_options(Command& command, ReplayRequest& to) {
  command.group("A command in the programs' machines");
  command
      .add("--exec COMMAND", &to.exec,
           "stop the run, run this command in the nodes' machines, and print its output instead of "
           "the report; it may have placeholders such as {address}")
      .excludes("--trace", "--from", "--to", "--json", "--page", "--picture", "--history", "--logs",
                "--files", "--pack", "--gdb");
  command.add("--on NODE", &to.on, "run it only on these nodes, such as node-1,node-3")
      .comma_separated()
      .needs("--exec");
  command
      .add("--at TIME", &to.at,
           "run it at this time, such as 1.2s (default: at the violation, or else at the end)")
      .needs("--exec");
}

void check_supports(const Subject& subject, const RealArguments& real, const PackArguments& pack) {
  if (real.tries > 0 && !real.is_wanted()) throw BadInput("--tries needs --real");
  if (std::holds_alternative<Store>(subject) && !pack.file.empty())
    throw BadInput("--pack needs programs; the store's runs need only their scenario and seed");
  if (std::holds_alternative<Pack>(subject) && (real.is_wanted() || !pack.file.empty()))
    throw BadInput("--real, --report and --pack need the installed programs, not a pack");
  if (std::holds_alternative<TestCommand>(subject) && real.is_wanted())
    throw BadInput("--real and --report need a system file, not a test");
}

int replay_subject(WithSubject<ReplayRequest>& given) {
  auto& [request, options, real, pack] = given;
  options.programs.is_debugged = request.gdb;
  request.files = options.programs.files;
  const Subject subject = identify_subject(options, request.run.file);
  if (std::holds_alternative<TestCommand>(subject) && !request.logs.empty())
    throw UsageError("--logs is for nodes; `run --test` prints the output of a test");
  check_supports(subject, real, pack);
  if (std::holds_alternative<Store>(subject) && real.is_wanted())
    return replay_store_for_real(request, real);
#if QUORATE_RUNS_PROGRAMS
  const auto* const system = std::get_if<SystemFile>(&subject);
  if (real.is_wanted()) return replay_programs_for_real(*system, request, real);
  if (!pack.file.empty())
    return system != nullptr ? pack_system(*system, request.run, pack)
                             : pack_test(std::get<TestCommand>(subject), request.run, pack);
#endif
  return run_replay(*load_subject(subject), request);
}

void check_scenarios(const Subject& subject, const sim::NodeKind& kind,
                     const SweepRequest& request) {
  for (const std::string& file : sim::with_folders_expanded(kind, request.scenarios))
    check_is_for(subject, file);
}

int sweep_subject(WithSubject<SweepRequest>& given) {
  auto& [request, options, real, pack] = given;
  remove_old_outputs(request);
  const Subject subject = identify_subject(options, request.scenarios);
  check_supports(subject, real, pack);
  if (std::holds_alternative<Store>(subject)) {
    if (request.scenarios.empty()) throw UsageError("FILE is required");
    if (real.is_on) throw BadInput("sweep --real needs a system file; the store has replay --real");
    const sim::StoreKind store;
    check_scenarios(subject, store, request);
    return run_sweep(store, request).exit_code;
  }
#if QUORATE_RUNS_PROGRAMS
  prepare_pack(pack);
  request.has_pack = !pack.file.empty();
  const auto kind = load_system(std::get<SystemFile>(subject));
  check_scenarios(subject, *kind, request);
  const SweepOutcome sweep =
      run_sweep(*kind, request, confirmer_of(*kind, real, request.report.json));
  pack_first_failure(pack, *kind, sweep);
  return sweep.exit_code;
#else
  return refuse_programs();
#endif
}

int shrink_subject(WithSubject<ShrinkRequest>& given) {
  const Subject subject = identify_subject(given.subject, given.request.run.file);
  return run_shrink(*load_subject(subject), given.request);
}

int explain_subject(WithSubject<WhyRequest>& given) {
  const Subject subject = identify_subject(given.subject, given.request.run.file);
  return run_why(*load_subject(subject), given.request);
}

int explore_subject(WithSubject<ExploreRequest>& given) {
  const Subject subject = identify_subject(given.subject, given.request.run.file);
  if (std::holds_alternative<TestCommand>(subject) || std::holds_alternative<Pack>(subject))
    throw UsageError("only replay, why and shrink take a test or a pack");
  return run_explore(*load_subject(subject), given.request);
}

int merge_subject(WithSubject<MergeRequest>& given) {
  remove_old_reports(given.request.report, given.request.results);
  const Subject subject = identify_subject(given.subject, given.request.results);
  if (given.request.results.empty()) throw UsageError("RESULTS is required");
  return run_merge(*load_subject(subject), given.request);
}

int list_scenarios_of_subject(WithSubject<ScenariosRequest>& given) {
  const Subject subject = identify_subject(given.subject, given.request.words);
  given.request.marks_defaults = !std::holds_alternative<Store>(subject);
  return run_scenarios(*load_subject(subject), given.request);
}

int list_checks_of_subject(WithSubject<ChecksRequest>& given) {
  return run_checks(*load_subject(identify_subject(given.subject)), given.request);
}

}  // namespace

void add_replay(Program& program) {
  Command& command = program.add("replay");
  auto& given = declare_with_subject(command, replay_subject);
  add_failure_options(command, given.subject);
  add_mechanism_options(command, given.subject.system);
  command.group("Trace");
  command.add("--calls", &given.subject.system.calls, "add the programs' system calls to the trace")
      .needs("--trace");
  command.group("Output");
  command
      .add("--files FOLDER", &given.subject.programs.files,
           "copy each node's data to this folder, as it is at --to or at the end of the run; needs "
           "a system file")
      .excludes("--gdb");
  add_pack_options(command, given.pack, "this")
      .excludes("--trace", "--page", "--picture", "--history", "--go-on", "--gdb", "--json",
                "--files", "--logs");
  add_exec_options(command, given.request);
  command.group("Real processes");
  Option& real = command.add("--real", &given.real.is_on,
                             "also run it with real processes, and compare the results");
  add_tries_option(command, given.real);
  Option& report = command.add(
      "--report FILE", &given.real.report,
      "write a bug report for the programs' maintainers to this Markdown file, and beside it "
      "a script that needs no quorate; implies --real");
  for (Option* const option : {&real, &report})
    option->excludes("--mistake", "--who", "--show", "--numbers", "--from", "--to", "--calls",
                     "--go-on", "--history", "--picture", "--page", "--gdb", "--files", "--pack",
                     "--logs", "--exec");
  command
      .add("--report-secrets", &given.real.reports_secrets,
           "leave the system's secrets in the report")
      .needs("--report");
  command.footer =
      "A pack runs its maker's programs without a sandbox: replay only one you trust.\n"
      "Exit codes: 0 passed; 1 a check was violated, or --real gave another result;\n"
      "2 bad input; 4 undecided, or --real can't run this scenario; 130 interrupted.\n"
      "With --exec: 0 the command succeeded on every node; 1 it did not.";
}

void add_sweep(Program& program) {
  Command& command = program.add("sweep");
  auto& given = declare_with_subject(command, sweep_subject);
  add_mechanism_options(command, given.subject.system);
  add_pack_options(command, given.pack, "the first");
  command.group("Real processes");
  command.add("--real", &given.real.is_on,
              "try to repeat one failure of each group with real processes; only for programs");
  add_tries_option(command, given.real).needs("--real");
}

void add_shrink(Program& program) {
  Command& command = program.add("shrink");
  add_failure_options(command, declare_with_subject(command, shrink_subject).subject);
}

void add_why(Program& program) {
  Command& command = program.add("why");
  add_failure_options(command, declare_with_subject(command, explain_subject).subject);
}

void add_explore(Program& program) {
  Command& command = program.add("explore");
  add_system_argument(command, declare_with_subject(command, explore_subject).subject);
}

void add_merge(Program& program) { declare_with_subject(program.add("merge"), merge_subject); }

void add_scenarios(Program& program) {
  declare_with_subject(program.add("scenarios"), list_scenarios_of_subject);
}

void add_checks(Program& program) {
  Command& command = program.add("checks");
  add_system_argument(command, declare_with_subject(command, list_checks_of_subject).subject);
}

}  // namespace quorate::cli
