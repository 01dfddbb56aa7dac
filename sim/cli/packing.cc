#include "sim/cli/packing.h"

#include <filesystem>
#include <iostream>

#include "core/base/config/config.h"
#include "sim/harness/commands/kept_replay.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/harness/saved/saved_contents.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/saved_runs.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/image/archive_writer.h"
#include "sim/linux/interface/project.h"
#include "sim/program/reproduce/pack.h"
#include "sim/support/json/json_text.h"
#include "sim/support/system/cache.h"
#include "sim/support/system/deferred_interrupts.h"
#include "sim/support/system/private_files.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/system/temp_folder.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

// In the file of a pack's failure, so that the kind of node is known before anything is unpacked.
constexpr const char* kOfTest = R"({"packed": "test"})";

namespace fs = std::filesystem;
namespace host = sim::program::host;

// Also says early whether the file can be written.
void check_pack_arguments(const PackArguments& given) {
  sim::program::require_image_writer();
  if (OutFile(output::kPack, given.file, given.also).is_stream())
    throw BadInput("--pack: a pack must be a file, since quorate replays it before it is saved");
  std::error_code none;
  for (const std::string& word : given.also)
    if (std::getenv(word.c_str()) == nullptr && !fs::exists(word, none))
      throw BadInput("--pack-also: " + sim::reading::in_quotes(word) +
                     " is neither a variable nor a file");
}

void hide_home_and_take_notes(const PackArguments& given, const std::string& folder) {
  const char* const variable = std::getenv("HOME");
  const std::string home = host::resolved(variable == nullptr ? "/" : variable);
  // Some people keep their whole home folder in git.
  const std::string outermost = sim::program::project_of(host::resolved(folder), /*below=*/home);
  std::vector<std::string> shown;
  std::vector<fs::path> named(given.also.begin(), given.also.end());
  named.emplace_back(sim::cache_folder());
  if (!(home + '/').starts_with(outermost == "/" ? outermost : outermost + '/'))
    named.emplace_back(outermost);
  else  // the work is done in the home folder itself, whose settings and keys are no part of it
    for (const std::string& name : host::names_in(home))
      if (!name.starts_with('.')) shown.push_back(fs::path(home) / name);
  for (const fs::path& path : named) {
    shown.push_back(host::resolved(path));
    shown.push_back((fs::absolute(path) / "").lexically_normal().parent_path());  // perhaps a link
  }
  host::take_notes(home, shown);
}

// Any program is looked for in each folder of the PATH, which matters only if something goes wrong.
std::string what_is_left_out(bool with_search_path) {
  std::string text;
  for (const std::string& path : host::missed_files())
    if (with_search_path || !host::search_path().contains(path + '/'))
      text += (text.empty() ? "omitted, as they are in your home folder: " : ", ") + path;
  return text.empty() ? "" : reports::printable(text) + "; --pack-also takes each";
}

std::string listing_of(const host::SeenFiles& seen) {
  std::map<std::string, std::string> names_by_folder;
  std::uint64_t files = 0, bytes = 0;
  for (const auto& [path, file] : seen.files) {
    if (file.contents != host::SeenFiles::Contents::read) continue;
    names_by_folder[fs::path(path).parent_path()] += ' ' + fs::path(path).filename().string();
    ++files, bytes += file.status.size;
  }
  std::string text = "It has " + reports::counted(files, "file") + " that the run has read, with " +
                     reports::counted(bytes, "byte") + ":\n";
  for (const auto& [folder, names] : names_by_folder)
    text += "  " + reports::printable(folder) + '\n' +
            reports::wrapped(reports::printable(names), 6, reports::kTextColumns);
  return text + "Of " + reports::grouped(seen.files.size() - files) +
         " further files and folders it has only the names, sizes and times.\n";
}

// Git also ignores what a build has made or installed, but that is no secret.
void warn_of_private_contents(const sim::NodeKind& kind, const host::SeenFiles& seen,
                              const std::string& project) {
  std::vector<std::string> read, names;
  for (const std::string& name : kind.traits().secrets.declared_names()) names.push_back(name);
  if (!names.empty())
    complain("warning: the pack has these secrets: " + reports::printable(sim::join(names, ", ")));
  std::set<std::string> files;
  for (const auto& [path, file] : seen.files) {
    if (file.contents != host::SeenFiles::Contents::read || (file.status.mode & 0111) != 0 ||
        sim::contains_any(path + '/',
                          {"/node_modules/", "/lib/python", ".pyc/", ".class/", ".jar/"}))
      continue;
    read.push_back(path);
    if (sim::contains_any(path, {".env", "/.git/config"})) files.insert(path);
  }
  files.merge(sim::private_files_among(read, project));
  if (!files.empty())
    complain("warning: the pack has these private files: " +
             reports::printable(sim::join({files.begin(), files.end()}, ", ")));
}

// A run whose scenario draws nothing.
struct PinnedRun {
  PinnedRun(const sim::NodeKind& kind, const sim::Scenario& given, std::uint64_t seed)
      : text(write_scenario(kind.format(), pinned(kind, given, seed))),
        scenario(read_scenario(kind.format(), text, "the pack")) {
    kind.fit(scenario);
    result =
        run_one(kind, scenario, scenario.seed, {.checks_repeats = false, .lists_build_ids = true});
    if (!result.cannot_run().empty()) throw sim::CannotRun(result.cannot_run());
  }

  std::string text;
  sim::Scenario scenario;
  sim::RunResult result;
};

// Fewer variables make another run, and a program that misses a hidden file may well fail, too.
PinnedRun run_to_pack(const PackSubject& subject, const RunArguments& arguments,
                      const std::optional<sim::FailureFile>& original) {
  const sim::NodeKind& kind = *subject.kind;
  const sim::Scenario named = UnderTest(kind, arguments).scenarios.front();
  const KeptReplay kept(kind, named, arguments);
  const std::string hint = subject.is_test ? subject.variables : "";
  PinnedRun run(kind, kept.scenario, kept.seed);
  const sim::Violated* const failure = run.result.violated();
  if (!failure)
    throw BadInput("--pack: the run does not fail, so there is nothing to pack. " + hint);
  if (!original || original->digest == run.result.digest) return run;
  sim::SoughtFailure sought = sought_by(kind, arguments.file, *original);
  if (sought.record.find_in(*failure, run.scenario)) return run;
  sought.known.add(failure->check, place_text(signature_of(*failure, run.scenario)));
  const auto found = search_nearby(kind, sought, {}, [](const std::string&) {}).found;
  if (found && sought.record.find_in(*found->result.violated(), found->scenario))
    if (PinnedRun near(kind, found->scenario, found->scenario.seed); near.result.violated())
      return near;
  throw BadInput("--pack: the run has another failure than the saved one: " +
                 reports::printable(failure->sentence) + ". " + hint);
}

// The run as a kept failure, and its sentence.
std::pair<sim::FailureFile, std::string> failure_to_pack(const PackSubject& subject,
                                                         const RunArguments& arguments) {
  const sim::NodeKind& kind = *subject.kind;
  const std::optional<sim::FailureFile> original = sim::read_if_failure_file(arguments.file);
  const auto [text, scenario, run] = run_to_pack(subject, arguments, original);
  const sim::Signature signature = signature_of(*run.violated(), scenario);
  const sim::FailureFile file{.check = run.violated()->check,
                              .place = place_text(signature),
                              .scenario = original ? original->scenario : arguments.file,
                              .seed = scenario.seed,
                              .mistake = {},
                              .commit = original ? original->commit : "",
                              .version = QUORATE_VERSION,
                              .shrunk = text,
                              .build_ids = run.coverage.build_ids,
                              .known_assertions = kind.known_assertions(),
                              .grouping = sim::FailureFile::kPresentGrouping,
                              .digest = run.digest,
                              .other_keys = subject.is_test ? kOfTest : "",
                              .signature = signature};
  return {file, run.violated()->sentence};
}

sim::ToolResult run_quorate(const reports::ShellCommand& command, const fs::path& cache = {}) {
  std::vector<std::string> words = command.argv();
  words.front() = fs::read_symlink("/proc/self/exe");
  if (!cache.empty())
    words.insert(words.begin(), {"/usr/bin/env", "QUORATE_CACHE=" + cache.string()});
  return sim::run_tool(words);
}

// A new process sees nothing of the host but the pack, as one on another machine would.
void require_same_run(const std::string& pack, std::uint64_t digest) {
  const sim::TempFolder cache("pack", sim::make_cache("scratch"));
  const sim::ToolResult replay = run_quorate({{"quorate", "replay", pack, "--json"}}, cache.path());
  if (replay.output.starts_with('{')) {
    const sim::reading::JsonValue result = sim::reading::parse_json(replay.output, "the replay");
    if (text_member(&result, "digest") == reports::hex16(digest)) return;
  }
  throw sim::CannotRun("--pack: the pack does not repeat the run, so it was not saved\n" +
                       replay.errors);
}

void write_checked_pack(const std::string& file, const sim::FailureFile& failure,
                        const PackSubject& subject, const host::SeenFiles& seen) {
  const sim::DeferredInterrupts interrupts;
  const std::string draft = fs::absolute(file + ".part" + std::to_string(::getpid()));
  std::error_code error;
  try {
    sim::program::write_pack(draft, failure_file_text(failure), subject.facts, seen);
    sim::mark_as_result(draft);
    require_same_run(draft, failure.digest);
    if (fs::rename(draft, file, error); error)
      throw BadInput("--pack: can't write " + file + ": " + error.message());
  } catch (...) {
    fs::remove(draft, error);
    throw;
  }
}

reports::ShellCommand packing_command(const PackArguments& given, const sim::NodeKind& kind,
                                      const std::string& file, std::uint64_t seed) {
  reports::ShellCommand command =
      command_for(kind, "replay", file, seed).with({"--pack", given.file});
  for (const std::string& word : given.also) command = command.with({"--pack-also", word});
  return command;
}

// This process has read the programs' files without taking notes, so a new one must pack them.
void pack_in_new_process(const PackArguments& given, const sim::NodeKind& kind,
                         const sim::FailureFile& failure) try {
  const sim::DeferredInterrupts interrupts;
  const sim::TempFolder scratch("pack", sim::make_cache("scratch"));
  const std::string kept = scratch.path_of("failure.json");
  if (!write_file("--pack", kept, failure_file_text(failure))) return;
  const std::uint64_t seed = sim::find_scenario(kind, kept).seed;
  complain("packing the first failure");
  const sim::ToolResult packing = run_quorate(packing_command(given, kind, kept, seed));
  std::cerr << packing.errors << packing.output;
} catch (const std::runtime_error& why) {  // the sweep keeps its verdict
  complain(std::string("--pack: no pack was written: ") + why.what());
}

}  // namespace

int make_pack(const PackArguments& given, const std::string& folder, const RunArguments& run,
              const std::function<PackSubject()>& load) {
  check_pack_arguments(given);
  hide_home_and_take_notes(given, folder);
  try {
    const PackSubject subject = load();
    const auto [failure, sentence] = failure_to_pack(subject, run);
    const host::SeenFiles seen = host::seen_files();
    write_checked_pack(given.file, failure, subject, seen);
    const std::string pack = reports::printable(reports::shell_word(given.file));
    const std::string left_out = what_is_left_out(/*with_search_path=*/false);
    const bool is_printed = print(
        "VIOLATED: " + reports::printable(sentence) + "\n\nThe pack " + pack + " has " +
        reports::counted(fs::file_size(given.file), "byte") + ". " + listing_of(seen) +
        reports::wrapped(subject.variables, 0, reports::kTextColumns) +
        reports::wrapped(left_out.empty() ? "" : "These were looked for, and " + left_out + '.', 0,
                         reports::kTextColumns) +
        "\nIt repeats the run, with the digest " + reports::hex16(failure.digest) + ":\n  " +
        shown_command(reports::ShellCommand{{"quorate", "replay", given.file}}) + '\n');
    warn_of_private_contents(*subject.kind, seen,
                             sim::program::project_of(host::resolved(folder), host::home_folder()));
    return exit_code(kViolated, is_printed);
  } catch (const std::runtime_error&) {
    if (const std::string left_out = what_is_left_out(/*with_search_path=*/true); !left_out.empty())
      complain("--pack: the run may need files that were " + left_out);
    throw;
  }
}

void prepare_pack(const PackArguments& given) {
  if (given.file.empty()) return;
  remove_old_output(output::kPack, given.file, given.also);
  check_pack_arguments(given);
}

void pack_first_failure(const PackArguments& given, const sim::NodeKind& kind,
                        const SweepOutcome& sweep) {
  if (given.file.empty()) return;
  const auto first = sim::first_failure_of(sweep.result, sweep.earlier_failures);
  if (!first) return;
  if (!interrupted()) pack_in_new_process(given, kind, first->file);
  if (interrupted() && !sim::is_pack(given.file))
    complain("interrupted before the pack was written; this writes it:\n  " +
             shown_command(packing_command(given, kind, first->run->scenario, first->run->seed)));
}

bool is_pack_of_test(const std::string& pack) try {
  return sim::read_if_failure_file(pack).value_or(sim::FailureFile()).other_keys == kOfTest;
} catch (const sim::ScenarioError&) {
  return false;
}

}  // namespace quorate::cli
