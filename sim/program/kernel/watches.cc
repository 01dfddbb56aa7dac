#include "sim/program/kernel/watches.h"

#include <sys/stat.h>

#include <array>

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

}  // namespace

void notify(Kernel& kernel, Machine& machine, InodeId watched, std::uint32_t mask,
            std::string_view name, std::uint32_t cookie) {
  if (!machine.has_watches) return;
  for (auto& [file_number, file] : machine.files) {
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

}  // namespace quorate::sim::program
