#include "sim/program/simulated/runtimes.h"

#include <algorithm>

#include "sim/program/kernel/unwinder.h"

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

// Parts of the paths of the files of Python, Node and the JVM.
constexpr std::string_view kInterpreterFiles[] = {
    "/bin/python", "/libpython", "/lib-dynload/", "/bin/node", "/libnode.", "/bin/java",
    "/libjvm.",    "/libjava.",  "/libjli.",      "/libnio.",  "/libnet."};

bool has_any_part(const std::string& text, std::span<const std::string_view> parts) {
  return std::ranges::any_of(parts, [&](auto part) { return text.find(part) != text.npos; });
}

}  // namespace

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
  std::erase_if(frames,
                [](const CodeAddress& code) { return has_any_part(code.file, kInterpreterFiles); });
  return frames;
}

}  // namespace quorate::sim::program
