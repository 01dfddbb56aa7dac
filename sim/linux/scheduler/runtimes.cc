#include "sim/linux/scheduler/runtimes.h"

#include <algorithm>

#include "sim/linux/kernel/code_sites.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/go_table.h"
#include "sim/linux/kernel/paths.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/support/endings/go_names.h"
#include "sim/support/endings/origins.h"

namespace quorate::sim::program {

namespace {

// The beginnings of the names of the JVM's threads. Linux keeps only 15 bytes of a name.
constexpr std::string_view kRuntimeThreadNames[] = {
    "VM Thread",      "VM Periodic",     "GC Thread#",      "G1 ",
    "C1 Compiler",    "C2 Compiler",     "Sweeper thread",  "Service Thread",
    "Monitor Deflat", "Signal Dispatch", "Reference Handl", "Notification Th",
    "Finalizer",      "Common-Cleaner"};

// Parts of the names of functions in which threads of Go and of Node spend their lives.
constexpr std::string_view kRuntimeLoops[] = {"runtime.sysmon", "runtime.templateThread",
                                              "::PlatformWorkerThread", "::DelayedTaskScheduler",
                                              "::StartIoThreadMain"};
// Those are among the first threads of their process. To walk the stacks of thousands takes long.
constexpr int kFirstThreads = 16;

bool has_any_part(const std::string& text, std::span<const std::string_view> parts) {
  return std::ranges::any_of(parts, [&](auto part) { return text.contains(part); });
}

// Without the arguments of templates, and the folders of a Go package.
std::string plain_name_of(const CodeAddress& code) {
  if (code.function.empty()) return name_of_site(code.file, code.address);
  std::string name;
  int depth = 0;
  for (const char letter : code.function) {
    // Rust's "<Type as Trait>::method" begins with a bracket that is no template's.
    if (!name.empty() && (letter == '<' || letter == '[')) ++depth;
    if (depth == 0 && letter != '<' && letter != '>') name += letter;
    if (depth > 0 && (letter == '>' || letter == ']')) --depth;
  }
  return name.substr(name.rfind('/') + 1);
}

// Scenarios store the names of sites, so this rule and that spelling are a format. They must not
// follow changes to endings::origin_of().
bool names_site(const CodeAddress& code) {
  if (!code.place.empty()) return endings::is_own_go(code.function);
  constexpr std::string_view kLibraries[] = {"std::", "core::", "alloc::", "_start"};
  const std::string_view name =
      std::string_view(code.function).substr(code.function.starts_with('<') ? 1 : 0);
  return !code.file.empty() && !is_in_runtime(code) && !endings::is_in_interpreter(code) &&
         std::ranges::none_of(kLibraries, [&](auto library) { return name.starts_with(library); });
}

}  // namespace

std::vector<std::string> own_callers(const Process& process, const Thread& thread,
                                     std::size_t most) {
  constexpr std::size_t kMostForeignFrames = 10;
  std::vector<std::string> names;
  for (const CodeAddress& code : stack_of(process, thread, most + kMostForeignFrames).frames)
    if (names.size() < most && names_site(code)) names.push_back(plain_name_of(code));
  return names;
}

bool lacks_go_table(const Machine& machine, const Process& process) try {
  const InstalledFile* const file =
      find_path(machine.disk, {}, process.program, true).file.installed;
  const auto look = [file] {
    return is_go_program(*file) && GoTable(*file).size() == 0 ? "yes" : "no";
  };
  return file != nullptr && file->derived("lacks Go's table", look) == "yes";
} catch (const CallFails&) {  // the program has been removed
  return false;
}

bool has_runtime_name(const Thread& thread) {
  return thread.name && std::ranges::any_of(kRuntimeThreadNames, [&](std::string_view name) {
           return thread.name->starts_with(name);
         });
}

bool has_runtime_stack(const Process& process, const Thread& thread) {
  return thread.id != thread.pid && thread.id <= thread.pid + kFirstThreads &&
         std::ranges::any_of(stack_of(process, thread).frames, [](const CodeAddress& code) {
           return has_any_part(code.function, kRuntimeLoops);
         });
}

std::vector<CodeAddress> stack_without_interpreter(const Process& process, const Thread& thread) {
  std::vector<CodeAddress> frames = stack_of(process, thread).frames;
  std::erase_if(frames, endings::is_in_interpreter);
  return frames;
}

}  // namespace quorate::sim::program
