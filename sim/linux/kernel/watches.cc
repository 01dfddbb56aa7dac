#include "sim/linux/kernel/watches.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include <array>

#include "sim/linux/kernel/signals.h"

namespace quorate::sim::program {

namespace {

void queue_event(Watcher& watcher, int number, std::uint32_t mask, std::string_view name = {},
                 std::uint32_t cookie = 0) {
  constexpr std::size_t kMostEvents = 16384, kHead = sizeof(inotify_event);
  const std::size_t length = name.empty() ? 0 : (name.size() / kHead + 1) * kHead;
  std::array head{static_cast<std::uint32_t>(number), mask, cookie,
                  static_cast<std::uint32_t>(length)};
  if (watcher.events.size() >= kMostEvents) head = {UINT32_MAX, IN_Q_OVERFLOW, 0, 0};
  std::string event(reinterpret_cast<const char*>(head.data()), kHead);
  event.append(name).resize(kHead + head.back());
  if (!watcher.events.empty() && watcher.events.back() == event) return;
  watcher.events.push_back(std::move(event));
  ++watcher.news;
}

void give_notice(Kernel& kernel, Machine& machine, DirectoryNotice& notice, std::uint32_t mask,
                 std::uint32_t cookie) {
  constexpr std::pair<std::uint32_t, std::uint32_t> kEvents[] = {
      {IN_ACCESS, DN_ACCESS},
      {IN_MODIFY, DN_MODIFY},
      {IN_ATTRIB, DN_ATTRIB},
      {IN_CREATE | IN_MOVED_TO, DN_CREATE},
      {IN_DELETE | IN_MOVED_FROM, DN_DELETE}};
  std::uint32_t events = 0;
  for (const auto& [of_inotify, event] : kEvents) events |= (mask & of_inotify) != 0 ? event : 0;
  if (cookie != 0 && std::exchange(notice.last_cookie, cookie) == cookie) events |= DN_RENAME;
  const auto process = machine.processes.find(notice.pid);
  if ((events & notice.events) == 0 || process == machine.processes.end()) return;
  if ((notice.events & DN_MULTISHOT) == 0) notice = {};
  send_signal(kernel, machine, process->second, {SIGIO, SI_KERNEL});
}

}  // namespace

void notify(Kernel& kernel, Machine& machine, InodeId watched, std::uint32_t mask,
            std::string_view name, std::uint32_t cookie) {
  if (!machine.has_watches) return;
  for (auto& [file_number, file] : machine.files) {
    if (file.is_on(watched))
      give_notice(kernel, machine, file.as<DiskFile>()->notice, mask, cookie);
    Watcher* const watcher = file.as<Watcher>();
    if (watcher == nullptr) continue;
    const std::uint64_t news = watcher->news;
    for (const auto& [number, watch] : watcher->watches) {
      if (watch.file.inode != watched) continue;
      const bool is_wanted = (watch.mask & mask & IN_ALL_EVENTS) != 0;
      if (is_wanted) queue_event(*watcher, number, mask, name, cookie);
      if (mask == IN_DELETE_SELF || (is_wanted && (watch.mask & IN_ONESHOT) != 0))
        end_watch(*watcher, number);
      break;
    }
    if (watcher->news != news) kernel.agenda.stir(machine.party);
  }
}

void notify_of_file(Kernel& kernel, Machine& machine, InodeId file, std::uint32_t mask) {
  if (!machine.has_watches || file == 0) return;
  const Inode& inode = machine.disk.at(file);
  if (S_ISDIR(inode.mode)) mask |= IN_ISDIR;
  if (inode.links > 0) notify(kernel, machine, inode.parent, mask, inode.name);
  notify(kernel, machine, file, mask);
}

void end_watch(Watcher& watcher, int number) {
  queue_event(watcher, number, IN_IGNORED);
  watcher.watches.erase(number);
}

void send_io_signals(Kernel& kernel, Machine& machine) {
  const Thread nobody;  // such files look the same to all threads
  std::set<int> owners;
  for (auto& [number, notice] : machine.io_notices) {
    OpenFile& file = machine.files.at(number);
    if ((file.flags & O_ASYNC) == 0) continue;
    const IoNotice now{notice.owner, kernel.news_of(machine, nobody, file),
                       kernel.poll(machine, nobody, file)};
    const bool has_input = now.news != notice.news && (now.events & POLLIN) != 0;
    if (has_input || (now.events & ~notice.events) != 0) owners.insert(notice.owner);
    notice = now;
  }
  for (auto& [pid, process] : machine.processes)
    if (!process.status && (owners.contains(pid) || owners.contains(-process.group)))
      send_signal(kernel, machine, process, {SIGIO, SI_KERNEL});
}

}  // namespace quorate::sim::program
