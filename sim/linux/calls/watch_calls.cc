// The calls of inotify. Installed files never change, so their watches have no events.
#include <fcntl.h>
#include <sys/stat.h>

#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/watches.h"

namespace quorate::sim::program {

namespace {

long sys_inotify_init1(Call& call, int flags) {
  require((flags & ~(IN_CLOEXEC | IN_NONBLOCK)) == 0, EINVAL);
  return call.install(Watcher(), O_RDONLY | flags);
}
long sys_inotify_init(Call& call) { return sys_inotify_init1(call, 0); }

long sys_inotify_add_watch(Call& call, int descriptor, Path path, std::uint32_t mask) {
  require(mask != 0, EINVAL);
  auto& watcher = call.file_as<Watcher>(descriptor, EINVAL);
  // Only an inode can change, and so only it can be watched.
  const FileRef file = call.for_change(
      call.find_existing(AT_FDCWD, path, (mask & IN_DONT_FOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0));
  require((mask & IN_ONLYDIR) == 0 || S_ISDIR(mode_of(call.disk, file)), ENOTDIR);
  call.require_permission(file, R_OK);
  call.machine.has_watches = true;
  for (auto& [number, watch] : watcher.watches) {
    if (watch.file != file) continue;
    require((mask & IN_MASK_CREATE) == 0, EEXIST);
    watch.mask = mask | ((mask & IN_MASK_ADD) != 0 ? watch.mask : 0);
    return number;
  }
  watcher.watches[++watcher.last_watch] = {file, mask};
  return watcher.last_watch;
}

long sys_inotify_rm_watch(Call& call, int descriptor, int number) {
  auto& watcher = call.file_as<Watcher>(descriptor, EINVAL);
  require(watcher.watches.contains(number), EINVAL);
  end_watch(watcher, number);
  call.kernel.agenda.stir(call.machine.party);
  return 0;
}

}  // namespace

CallRows watch_calls() {
  return {row<sys_inotify_init>(SYS_inotify_init), row<sys_inotify_init1>(SYS_inotify_init1),
          row<sys_inotify_add_watch>(SYS_inotify_add_watch),
          row<sys_inotify_rm_watch>(SYS_inotify_rm_watch)};
}

}  // namespace quorate::sim::program
