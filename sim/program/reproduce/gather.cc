#include "sim/program/reproduce/gather.h"

#include <sys/syscall.h>
#include <sys/utsname.h>

#include <sstream>

#include "core/base/add_once.h"
#include "core/base/config/config.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/host/host_files.h"
#include "sim/program/real/host.h"
#include "sim/program/reproduce/find_script.h"
#include "sim/program/reproduce/request_steps.h"
#include "sim/support/system/private_files.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

// ---- the damage

// Of an interpreter, its script.
std::string subject_of(const System& system) {
  const SystemCommand& command =
      system.nodes[first_of(system.asked_role().nodes).value() - 1].main();
  const bool has_script =
      command.words.size() > 1 &&
      (system.project ? !command.words[1].starts_with('-')
                      : command.words[1].starts_with(system.folders.front() + '/')) &&
      starts_with_any(fs::path(command.path).filename().string(),
                      {"python", "node", "ruby", "perl", "sh", "bash"});
  return fs::path(has_script ? command.words[1] : command.path).filename();
}

// Whether the program has made the file that it removes, with no fault in between.
bool is_temporary(const PlainRun& run, const RecordedRun::Call& removal) {
  const auto first = std::ranges::find_if(run.recorded.calls, [&](const RecordedRun::Call& call) {
    return call.node == removal.node && call.file == removal.file;
  });
  const auto is_between = [&](const RunEvent& event) {
    return event.type == RunEvent::Type::fault && first->at <= event.at && event.at <= removal.at;
  };
  const long number = first->what.number;
  return (number == SYS_open || number == SYS_openat) && first->what.is_on_file() &&
         first->result >= 0 && std::ranges::none_of(run.result.events, is_between);
}

std::vector<std::string> removed_files(const PlainRun& run) {
  constexpr std::size_t kMostShown = 12;
  const auto fault = std::ranges::find(run.result.events, RunEvent::Type::fault, &RunEvent::type);
  std::vector<std::string> files;
  for (const RecordedRun::Call& call : run.recorded.calls) {
    const long number = call.what.number;
    if (fault == run.result.events.end() || call.at < fault->at || call.result != 0 ||
        (number != SYS_unlink && number != SYS_unlinkat && number != SYS_rmdir) ||
        is_temporary(run, call))
      continue;
    add_once(files, run.system.name_of(call.node) + ": " + call.file);
  }
  if (files.size() <= kMostShown) return files;
  const std::size_t more = files.size() - kMostShown;
  files.resize(kMostShown);
  files.push_back("and " + reports::grouped(more) + " more");
  return files;
}

void add_damage(const PlainRun& run, reports::BugReport& to) {
  for (const RecordedRun::Try& one : run.recorded.tries)
    if (is_in_failure(run, one) && !one.turns.empty() && run.result.violated()->cycle.empty() &&
        (one.asked.is_write() || !one.answer.empty()))
      to.requests.push_back(words_of(run.system, one));
  if (!run.result.violated()->missed_value.empty() || run.result.violated()->requests.empty())
    to.removed_files = removed_files(run);
  to.has_alarm = !alarms_of(run).empty();
  std::map<std::string, StartLogs> logs;
  for (const RecordedRun::Life& life : run.recorded.lives)
    logs[run.system.name_of(life.node)].push_back(life.log);
  for (const auto& [node, starts] : logs)
    if (LogLines lines = telling_lines(starts, alarms_of(run)); !lines.empty())
      to.simulated_logs[node] = std::move(lines);
}

// ---- the configuration

bool is_small_text(const std::string& bytes) {
  constexpr std::size_t kLargestShown = 32 << 10;
  return !bytes.empty() && bytes.size() <= kLargestShown && !bytes.contains('\0');
}

// The texts beside the system file that the programs have read, and the sources of such programs.
// Installed packages and hidden files are left out, and private ones are only named.
void add_users_files(const std::string& folder, const SystemSecrets& hidden,
                     reports::BugReport& to) {
  constexpr std::size_t kMostShown = 20;
  std::vector<std::string> paths;
  for (const auto& [path, file] : host::seen_files().files)
    if (file.contents == host::SeenFiles::Contents::read && path.starts_with(folder + '/') &&
        !path.ends_with(".so") && !hidden.files.contains(path) &&
        !contains_any(path.substr(folder.size()),
                      {"/lib/python", "/node_modules/", "/share/", "/.", ".so."}))
      paths.push_back(path);
  for (const std::string& path : paths) {
    std::string shown = path, bytes = host::contents_of(path);
    for (const char* const ending : {".c", ".cc", ".cpp", ".go", ".rs"})
      if (!is_small_text(bytes) && host::is_file(path + ending))
        bytes = host::contents_of(shown = path + ending);
    if (is_small_text(bytes) && to.files.size() < kMostShown &&
        private_files_among({shown}, folder).empty())
      to.files[shown] = bytes;
    else
      to.files_left_out.push_back(path);
  }
}

// `variable` is NAME=VALUE.
std::string variable_without(const Secrets& secrets, const std::string& variable) {
  const std::size_t value = variable.find('=') + 1;
  return variable.substr(0, value) + secrets.hidden_as_whole(variable.substr(value));
}

void add_configuration(const System& system, const SystemSecrets& hidden, reports::BugReport& to) {
  to.starts_in_project = system.project.has_value();
  add_users_files(system.project ? system.project->folder : system.folders.front(), hidden, to);
  for (Party node = 1; node <= system.nodes.size(); ++node) {
    const std::string name = system.name_of(node) + " (" + to_text(address_of(node)) + ')';
    for (const auto& [path, text] : system.nodes[node - 1].files)
      if (!hidden.files.contains(path)) to.files[name + ": " + path] = text;
    TextsByName usual{{"HOME", "/data"}, {"USER", "quorate"}};
    if (system.project)
      usual = {{"HOME", host::home_folder()},
               {"USER", "quorate"},
               {"PATH", path_of_terminal()},
               {"PWD", system.project->folder}};
    add_usual_variables(usual);
    const std::vector<std::string> known = environment_of(usual);
    for (const std::string& variable : system.nodes[node - 1].main().environment)
      if (!std::ranges::contains(known, variable) && variable != "TZ=UTC0" &&
          !variable.starts_with("PATH=" + usual.at("PATH")))
        to.variables[name].push_back(variable_without(hidden.values, variable));
  }
}

// ---- the versions

// The package that has installed the file. Empty unless conda or dpkg knows it.
std::string package_of(const std::string& file) try {
  std::error_code none;
  for (fs::path prefix = file; prefix.has_relative_path(); prefix = prefix.parent_path())
    for (const auto& list : fs::directory_iterator(prefix / "conda-meta", none))
      if (real::text_of_file(list).contains('"' + file.substr(prefix.string().size() + 1) + '"'))
        return list.path().stem();
  const std::string owner = real::run_system_tool({"dpkg-query", "-S", file}, "dpkg");
  return real::run_system_tool(
      {"dpkg-query", "-Wf${Package} ${Version}", owner.substr(0, owner.find(':'))}, "dpkg");
} catch (const CannotRun&) {
  return {};
}

// The nodes' programs and archives of Java, and the libraries that are large enough to be the real
// subject, such as a database within Python.
std::set<std::string> main_files(const System& system, const std::vector<std::string>& build_ids) {
  constexpr std::uint64_t kLargeLibrary = 20 << 20;
  std::set<std::string> files;
  for (const System::Node& node : system.nodes) {
    if (node.container) continue;
    for (const SystemCommand& command : node.run) files.insert(host::resolved(command.path));
    for (const auto* const texts : {&node.main().words, &node.main().environment})
      for (const std::string& text : *texts) {
        std::istringstream paths(text.substr(text.find('=') + 1));
        for (std::string path; std::getline(paths, path, ':');)
          if (path.starts_with('/') && path.ends_with(".jar")) files.insert(path);
      }
  }
  for (const std::string& entry : build_ids)
    if (const std::string path = entry.substr(entry.find(' ') + 1);
        host::status_of(path).value_or(host::Status()).size >= kLargeLibrary)
      files.insert(path);
  return files;
}

std::vector<std::string> versions_of(const System& system,
                                     const std::vector<std::string>& build_ids) {
  std::set<std::string> versions;
  for (const std::string& file : main_files(system, build_ids)) {
    std::string version = package_of(file);
    for (const std::string& entry : build_ids)
      if (version.empty() && entry.ends_with(' ' + file))
        version = fs::path(file).filename().string() + " (build id " +
                  entry.substr(0, entry.find(' ')) + ')';
    if (!version.empty()) versions.insert(version);
  }
  for (const System::Node& node : system.nodes)
    if (node.container) versions.insert("the image " + node.container->image->name);
  utsname kernel{};
  ::uname(&kernel);
  std::vector<std::string> all(versions.begin(), versions.end());
  all.insert(all.end(), {std::string("Linux ") + kernel.release, "quorate " QUORATE_VERSION});
  return all;
}

}  // namespace

reports::BugReport bug_report_on(const ProgramKind& kind, const PlainRun& run,
                                 const reports::Confirmation& real, const ConfirmOptions& options,
                                 const SystemSecrets& hidden) {
  const reports::ReplayResult story = replay(kind, run.scenario, run.scenario.seed);
  reports::BugReport report{.subject = subject_of(run.system), .real = real};
  if (run.result.violated() && !story.violations.empty()) {
    report.violation = story.violations.front();
    for (const About& check : kind.checks())
      if (check.name == report.violation->check) report.promise = check.sentence;
    add_damage(run, report);
  }
  add_configuration(run.system, hidden, report);
  report.versions = versions_of(run.system, story.build_ids);
  report.script = find_script(run, options);
  if (hidden.values.hidden_in(report.script.text) != report.script.text)
    report.script = {.why_none = "it would have a secret, which takes --report-secrets"};
  return report;
}

}  // namespace quorate::sim::program
