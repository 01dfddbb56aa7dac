#include "sim/program/simulated/framework_watcher.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/paths.h"
#include "sim/program/output/command_kinds.h"
#include "sim/program/system/known_frameworks.h"

namespace quorate::sim::program {

namespace {

std::vector<std::string> zero_terminated_words(const std::string& text) {
  std::vector<std::string> words;
  std::istringstream all(text);
  for (std::string word; std::getline(all, word, '\0');) words.push_back(word);
  return words;
}

// A test may have changed the working folder since.
std::string first_folder_of(const Process& process) {
  for (const std::string& variable : zero_terminated_words(process.environment))
    if (variable.starts_with("PWD=")) return variable.substr(variable.find('=') + 1);
  return {};
}

// Returns no file unless `path` names a regular one.
FileRef regular_file_at(const FileSystem& disk, const Process& process,
                        const std::string& path) try {
  const FileRef file =
      find_path(disk, {.directory = process.directory, .root = process.root}, path, true).file;
  return file && S_ISREG(mode_of(disk, file)) ? file : FileRef();
} catch (const CallFails&) {
  return {};
}

std::string whole_contents(const FileSystem& disk, FileRef file) try {
  std::string bytes(file ? size_of(disk, file) : 0, '\0');
  if (file) bytes.resize(read_file(disk, file, 0, bytes));
  return bytes;
} catch (const CallFails&) {
  return {};
}

// Tools such as curl fail in most runs, so each installed program is searched only once.
bool is_framework(const FileSystem& disk, const Process& process) {
  const auto script = [&](const std::string& word) {
    const FileRef file = regular_file_at(disk, process, word);
    const std::string from_start = std::filesystem::path(first_folder_of(process)) / word;
    return whole_contents(disk, file ? file : regular_file_at(disk, process, from_start));
  };
  const Arguments words = zero_terminated_words(process.command_line);
  if (is_other_test_runner(words)) return true;
  if (const auto named = framework_in_command(words, script)) return *named != KnownFramework::none;
  const FileRef program = regular_file_at(disk, process, process.program);
  const auto search = [&]() -> std::string {
    return framework_in_program(whole_contents(disk, program)) == KnownFramework::none ? "" : "yes";
  };
  return program.installed != nullptr ? !program.installed->derived("framework", search).empty()
                                      : !search().empty();
}

}  // namespace

void FrameworkWatcher::ended(const Machine& machine, const Process& process) {
  const bool has_failed = process.status != 0;
  if (process.command.kind != CommandKind::test || (!has_failed && failures_.empty())) return;
  Failure own{
      machine.party, first_folder_of(process), {zero_terminated_words(process.command_line)}};
  std::erase_if(failures_, [&](const Failure& one) {
    return one.machine == own.machine && one.folder == own.folder &&
           one.framework.words == own.framework.words;
  });
  if (!has_failed || !is_framework(machine.disk, process)) return;
  for (auto above = machine.processes.find(process.parent); above != machine.processes.end();
       above = machine.processes.find(above->second.parent)) {
    if (is_framework(machine.disk, above->second)) return;
    if (without_folder(above->second.program) == "bash") own.framework.is_under_bash = true;
  }
  failures_.push_back(std::move(own));
}

void FrameworkWatcher::forget(Party machine) {
  std::erase_if(failures_, [machine](const Failure& one) { return one.machine == machine; });
}

std::optional<FailedFramework> FrameworkWatcher::first_failure(Party machine) const {
  const auto first = std::ranges::find(failures_, machine, &Failure::machine);
  if (first == failures_.end()) return {};
  return first->framework;
}

}  // namespace quorate::sim::program
