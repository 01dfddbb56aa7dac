#include "sim/linux/kernel/limits.h"

#include "sim/harness/world/cannot_run.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

void check_output_and_files(const Machine& machine) {
  constexpr std::uint64_t kMostLines = 1'000'000, kMostMebibytes = 256, kMostFiles = 200'000;
  const auto beyond = [&](const char* does, std::uint64_t limit, const char* what) {
    return CannotRun(machine.name + does + reports::grouped(limit) + what +
                     " in one run, which is the simulator's limit");
  };
  if (machine.lines_printed > kMostLines) throw beyond(" prints more than ", kMostLines, " lines");
  if (machine.bytes_printed > kMostMebibytes << 20)
    throw beyond(" prints more than ", kMostMebibytes, " MiB");
  if (machine.disk.end() > kMostFiles) throw beyond(" makes more than ", kMostFiles, " files");
}

void check_room_for_thread(const Machine& machine) {
  // Each switch looks at all threads, so starting n of them takes n * n steps.
  constexpr std::size_t kMostThreads = 4096;
  if (machine.threads.size() >= kMostThreads)
    throw CannotRun(machine.name + " has more than " + reports::grouped(kMostThreads) +
                    " threads at once, which is the simulator's limit");
}

void check_memory(const Kernel& kernel, const Machine& machine) {
  std::vector<const Space*> spaces;
  for (const auto& [pid, process] : machine.processes)
    if (process.space) spaces.push_back(process.space.get());
  if (MemoryUse::exceeds(spaces, kernel.settings.memory_bytes))
    throw CannotRun(machine.name + " uses more than " +
                    reports::grouped(kernel.settings.memory_bytes >> 20) +
                    " MiB of memory, which is its limit (memory_mib)");
}

}  // namespace quorate::sim::program
