#include "sim/linux/calls/generated_files.h"

#include <netinet/in.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "sim/linux/kernel/fresh_disk.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

template <class... Values>
std::string formatted(const char* format, Values... values) {
  std::array<char, 500> text{};
  std::snprintf(text.data(), text.size(), format, values...);
  return text.data();
}

std::string text_of_mappings(const FileSystem& disk, const Space& space) {
  std::string text;
  for (auto next = space.regions().begin(); next != space.regions().end();) {
    auto [at, region] = *next++;
    // As Linux does. Where anonymous regions are split also depends on the Mechanics.
    for (; next != space.regions().end() && next->first == region.end && region.path.empty() &&
           next->second.path.empty() && next->second.protection == region.protection;
         ++next)
      region.end = next->second.end;
    text +=
        formatted("%08lx-%08lx %c%c%c%c %08lx 00:00 %d ", at, region.end,
                  (region.protection & PROT_READ) != 0 ? 'r' : '-',
                  (region.protection & PROT_WRITE) != 0 ? 'w' : '-',
                  (region.protection & PROT_EXEC) != 0 ? 'x' : '-', region.shared != 0 ? 's' : 'p',
                  region.path.empty() ? 0 : region.offset, region.path.empty() ? 0 : 1);
    const bool is_stack = at == space.window().stack();
    text += (is_stack             ? "[stack]"
             : region.shared != 0 ? ""
                                  : path_of_real(disk, region.path)) +
            '\n';
  }
  return text;
}

std::string text_of_limits(const Process& process) {
  constexpr std::pair<const char*, const char*> kRows[RLIM_NLIMITS] = {
      {"cpu time", "seconds"},    {"file size", "bytes"},      {"data size", "bytes"},
      {"stack size", "bytes"},    {"core file size", "bytes"}, {"resident set", "bytes"},
      {"processes", "processes"}, {"open files", "files"},     {"locked memory", "bytes"},
      {"address space", "bytes"}, {"file locks", "locks"},     {"pending signals", "signals"},
      {"msgqueue size", "bytes"}, {"nice priority", ""},       {"realtime priority", ""},
      {"realtime timeout", "us"}};
  const auto word = [](std::uint64_t limit) {
    return limit == RLIM_INFINITY ? "unlimited" : std::to_string(limit);
  };
  std::string text =
      formatted("%-25s %-20s %-20s %-10s\n", "Limit", "Soft Limit", "Hard Limit", "Units");
  for (int resource = 0; const auto& [name, unit] : kRows) {
    const Limit limit = limit_of(process, resource++);
    text += formatted("Max %-21s %-20s %-20s %-10s\n", name, word(limit.soft).c_str(),
                      word(limit.hard).c_str(), unit);
  }
  return text;
}

std::string line_of_ids(const char* name, const Credentials::Ids& ids) {
  return formatted("%s:\t%u\t%u\t%u\t%u\n", name, ids.real, ids.effective, ids.saved,
                   ids.effective);
}

// `id`: that of the process, or of one of its threads.
std::string text_of_process(const Call& call, const Process& process, int id,
                            const std::string& name) {
  constexpr std::uint64_t kMostResident = 2048;  // pages; the real number depends on the host
  if (name == "cmdline") return process.space ? process.command_line : "";
  if (name == "auxv") return process.space ? process.auxiliary_vector : "";
  if (name == "environ") return process.environment;
  const auto thread = call.machine.threads.find(id);
  const std::string title = thread == call.machine.threads.end()
                                ? process.name
                                : thread->second.name.value_or(process.name);
  if (name == "comm") return title + '\n';
  if (name == "limits") return text_of_limits(process);
  if (name == "maps") return process.space ? text_of_mappings(call.disk, *process.space) : "";
  std::uint64_t pages = 0;
  if (process.space)
    for (const auto& [at, region] : process.space->regions()) pages += (region.end - at) / kPage;
  const std::uint64_t resident = std::min(pages, kMostResident);
  if (name == "statm") return formatted("%lu %lu 0 0 0 %lu 0\n", pages, resident, resident);
  const long threads = std::ranges::count_if(call.machine.threads, [&](const auto& entry) {
    return entry.second.pid == process.pid && entry.second.state != Thread::State::ended;
  });
  const char* const state = process.status         ? "Z (zombie)"
                            : process.is_stopped   ? "T (stopped)"
                            : id == call.thread.id ? "R (running)"
                                                   : "S (sleeping)";
  if (name == "status")
    return formatted(
               "Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:"
               "\t0\n",
               title.c_str(), process.umask, state, process.pid, id, process.parent) +
           line_of_ids("Uid", process.credentials.user) +
           line_of_ids("Gid", process.credentials.group) + "Groups:\t\n" +
           formatted(
               "VmPeak:\t%1$8lu kB\nVmSize:\t%1$8lu kB\nVmHWM:\t%2$8lu kB\nVmRSS:\t%2$8lu kB\n"
               "VmSwap:\t       0 kB\nThreads:\t%3$ld\nCpus_allowed_list:\t0-1\n",
               4 * pages, 4 * resident, threads);
  std::string text = formatted("%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %ld 0 0 %lu %lu",
                               id, title.c_str(), *state, process.parent, process.group,
                               process.session, threads, pages * kPage, resident);
  for (int field = 25; field <= 52; ++field) text += " 0";
  return text + '\n';
}

std::string text_of_connections(const Call& call) {
  std::string text =
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout "
      "inode\n";
  int line = 0;
  for (auto& [number, file] : call.machine.files) {
    if (file.as<SocketEnd>() == nullptr) continue;
    const Socket& socket = call.kernel.network[file.as<SocketEnd>()->socket];
    const int state = socket.state == Socket::State::open         ? 1
                      : socket.state == Socket::State::connecting ? 2
                      : socket.state == Socket::State::listening  ? 10
                                                                  : 0;
    if (socket.is_unix || !socket.is_stream || state == 0) continue;
    text += formatted(
        "%4d: %08X:%04X %08X:%04X %02X %08lX:%08lX 00:00000000 00000000 %5d        0 %lu 1 0\n",
        line++, htonl(static_cast<std::uint32_t>(socket.local.ip)), socket.local.port,
        htonl(static_cast<std::uint32_t>(socket.remote.ip)), socket.remote.port, state,
        socket.sent_bytes, socket.in.size(), kUser, number);
  }
  return text;
}

std::string text_of_uuid(std::uint64_t bits) {
  std::string text = reports::hex16(bits) + reports::hex16(mix(bits));
  return text.insert(20, "-").insert(16, "-").insert(12, "-").insert(8, "-") + '\n';
}

}  // namespace

std::string generated_text(Call& call, FileRef file) {
  const std::string& name = call.disk.at(file.inode).name;
  if (file.pid != 0) {
    require(call.machine.processes.contains(file.pid), ENOENT);
    return text_of_process(call, call.machine.processes.at(file.pid),
                           file.item == 0 ? file.pid : file.item, name);
  }
  if (name == "tcp") return text_of_connections(call);
  if (name == "uuid") return text_of_uuid(call.kernel.draw(call.machine));
  if (name == "boot_id")
    return text_of_uuid(mix(mix(call.machine.party) + call.machine.booted_at.us()));
  const long up_s = timespec_of(call.clock_ns(CLOCK_BOOTTIME)).tv_sec;
  if (name == "uptime") return formatted("%ld.00 0.00\n", up_s);
  return formatted(
      "cpu  0 0 0 %1$ld 0 0 0 0 0 0\ncpu0 0 0 0 %2$ld 0 0 0 0 0 0\ncpu1 0 0 0 %2$ld 0 0 0 0 0 0\n"
      "intr 0\nctxt 0\nbtime %3$ld\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n",
      200 * up_s, 100 * up_s,
      timespec_of(call.clock_ns(CLOCK_REALTIME) - call.clock_ns(CLOCK_BOOTTIME)).tv_sec);
}

}  // namespace quorate::sim::program
