// The kinds of open file. Descriptors that were duplicated or inherited share one OpenFile.
#pragma once

#include <algorithm>
#include <climits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "sim/linux/kernel/network.h"
#include "sim/linux/kernel/paths.h"
#include "sim/support/text/line_assembler.h"

namespace quorate::sim::program {

// A request with F_NOTIFY for signals about a directory.
struct DirectoryNotice {
  int pid = 0;                    // the process that gets the signal
  std::uint32_t events = 0;       // DN_...
  std::uint32_t last_cookie = 0;  // the cookie of the last rename, to match its two events
};

// A regular file, a directory or a device.
struct DiskFile {
  FileRef file;
  std::uint64_t position = 0;
  std::string text = {};  // a special file's text, as it was when the file was opened
  std::shared_ptr<const Listing> listing = {};  // a snapshot of a directory's entries
  DirectoryNotice notice = {};
  bool has_absolute_name = false;  // a directory that was opened by an absolute path
};

// The standard output and error of a node.
struct Log {
  std::string unfinished_line;
};

struct Pipe {
  static constexpr std::size_t kUsualSize = 64 << 10;
  static constexpr std::size_t kLargestSize = 1 << 20;  // fs.pipe-max-size
  // A named pipe's number is kNamed + its inode.
  static constexpr std::uint64_t kNamed = std::uint64_t{1} << 63;

  Buffer bytes;
  int readers = 0, writers = 0;
  std::uint64_t readers_ever = 0, writers_ever = 0;  // how often each end has been opened
  std::uint64_t news = 0;
  std::size_t size = kUsualSize;

  std::size_t room() const { return size - std::min(size, bytes.size()); }
  bool is_full() const { return room() < PIPE_BUF; }
};
struct PipeEnd {
  std::uint64_t pipe = 0;
  // Set if a named pipe was opened while its other end was closed: that end's `readers_ever` or
  // `writers_ever` at the time.
  std::optional<std::uint64_t> lonely_after = {};
};

struct SocketEnd {
  SocketNumber socket = 0;
};

struct EventCounter {
  std::uint64_t count = 0;
  bool is_semaphore = false;
  std::uint64_t news = 0;
};

// A timerfd, and the base of the timers that send signals. Times are the kernel's.
struct Timer {
  int clock = 0;
  Time expires_at = Time::never();
  Duration interval = {};
  bool follows_wall_clock = false;

  // Returns how often the timer has expired, and schedules its next expiry.
  std::uint64_t take_expirations(Time now) {
    if (now < expires_at) return 0;
    const std::int64_t count = interval.us() == 0 ? 1 : 1 + (now - expires_at).us() / interval.us();
    expires_at = interval.us() == 0 ? Time::never() : expires_at + Duration(count * interval.us());
    return static_cast<std::uint64_t>(count);
  }
};

struct SignalReader {
  std::uint64_t signals = 0;
};

// A pidfd. No pid is used twice while a descriptor is open.
struct ProcessHandle {
  int pid = 0;
};

struct Epoll {
  struct Interest {
    std::uint32_t events = 0;
    std::uint64_t data = 0;
    std::uint64_t news_told = 0;  // for EPOLLET: 1 + Kernel::news_of() at the last report
    std::uint64_t told_as = 0;    // Epoll::told at the last report; the lowest is reported first
    // A socket that had nothing to report, and its Network::changes_of() at that time. This saves
    // most lookups, which would take a tenth of the time of a run of etcd.
    SocketNumber quiet_socket = 0;
    std::uint32_t quiet_at = 0;
  };

  std::map<std::pair<int, FileNumber>, Interest> interests;
  std::uint64_t told = 0;
};

// An inotify instance.
struct Watcher {
  struct Watch {
    FileRef file;
    std::uint32_t mask = 0;
  };

  std::map<int, Watch> watches;
  int last_watch = 0;
  std::vector<std::string> events;  // as read() gives them
  std::uint64_t news = 0;
};

struct OpenFile {
  using What = std::variant<DiskFile, Log, PipeEnd, SocketEnd, EventCounter, Timer, SignalReader,
                            Epoll, Watcher, ProcessHandle>;

  What what;
  int flags = 0;  // as F_GETFL gives them
  FileNumber number = 0;
  int descriptors = 0;  // counts references: descriptors, messages that pass it, waiting calls

  LineAssembler logged = {};  // for KernelObserver::logged()

  // Returns null if the file is of another kind.
  template <class Kind>
  Kind* as() {
    return std::get_if<Kind>(&what);
  }
  bool is_on(InodeId inode) const {
    const DiskFile* const on_disk = std::get_if<DiskFile>(&what);
    return on_disk != nullptr && on_disk->file.inode == inode;
  }
};

}  // namespace quorate::sim::program
