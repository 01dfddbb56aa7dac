#include "sim/linux/calls/call.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <climits>
#include <ctime>

#include "sim/linux/kernel/signals.h"

namespace quorate::sim::program {

namespace {

constexpr std::int64_t kNsPerSecond = 1'000'000'000;

}  // namespace

timespec timespec_of(std::int64_t ns) {
  const std::int64_t seconds = ns / kNsPerSecond - (ns % kNsPerSecond < 0 ? 1 : 0);
  return {seconds, ns - seconds * kNsPerSecond};
}

void Call::require_within_files(Address at, std::size_t size) const {
  const Address end = at + size;
  for (auto one = space().region_at(at);
       size > 0 && one != space().regions().end() && one->first < end; ++one) {
    const auto& [begin, region] = *one;
    if (const auto file = static_cast<InodeId>(region.shared); file != 0)
      require(
          region.offset + (std::min(end, region.end) - begin) <= page_up(disk.at(file).data.size()),
          EFAULT);
  }
}

std::string Call::text(Address from, std::size_t longest, int if_longer) const {
  std::string all;
  for (std::array<char, 256> part{};; from += part.size() - from % part.size()) {
    const std::size_t size = part.size() - from % part.size();  // never into the next page
    read(from, {part.data(), size});
    const std::string_view found(part.data(), size);
    all += found.substr(0, found.find('\0'));
    require(all.size() <= longest, if_longer);
    if (found.contains('\0')) return all;
  }
}

std::string Call::text(Path path) const {
  return text(static_cast<Address>(path), PATH_MAX - 1, ENAMETOOLONG);
}

// ---- descriptors and paths

OpenFile* Call::find_file(int descriptor) const {
  if (descriptor < 0 || descriptor >= std::ssize(process.descriptors)) return nullptr;
  const FileNumber number = process.descriptors[descriptor].file;
  return number == 0 ? nullptr : &machine.files.at(number);
}

OpenFile& Call::file(int descriptor) const {
  if (thread.wait.has_begun)
    for (const HeldFile& held : thread.wait.held)
      if (held.descriptor == descriptor && held.file != 0) return machine.files.at(held.file);
  OpenFile* const found = find_file(descriptor);
  if (found == nullptr) fail(EBADF);
  if (used_[0].descriptor != descriptor) used_ = {{{descriptor, found->number}, used_[0]}};
  return *found;
}

int Call::install(OpenFile::What what, int flags) const {
  return kernel.install(machine, process, kernel.open(machine, std::move(what), flags & ~O_CLOEXEC),
                        (flags & O_CLOEXEC) != 0);
}

Found Call::find(int directory, Path path, int flags) const {
  const std::string name = text(path);
  Viewpoint from = viewpoint();
  if (directory != AT_FDCWD && !name.starts_with('/'))
    from.directory = file_as<DiskFile>(directory, ENOTDIR).file;
  if (name.empty() && (flags & AT_EMPTY_PATH) != 0) return {from.directory, ".", from.directory};
  return find_path(disk, from, name, (flags & AT_SYMLINK_NOFOLLOW) == 0);
}

FileRef Call::find_existing(int directory, Path path, int flags) const {
  const FileRef found = find(directory, path, flags).file;
  require(static_cast<bool>(found), ENOENT);
  return found;
}

// Whoever has the file or a folder above it open gets the copy, too.
FileRef Call::for_change(FileRef file) const {
  const InodeId copy = file.installed == nullptr ? 0 : disk.copy_up(*file.installed);
  if (copy == 0) return file;
  const auto follow = [this](FileRef& held) {
    if (const InodeId id = held.installed == nullptr ? 0 : disk.copy_of(*held.installed))
      held = {id};
  };
  for (auto& [number, open] : machine.files)
    if (DiskFile* const on_disk = open.as<DiskFile>()) follow(on_disk->file);
  for (auto& [pid, one] : machine.processes) follow(one.directory);
  for (FileLock& lock : machine.locks) follow(lock.file);
  return {copy};
}

// ---- time

bool is_wall_clock(int clock) { return clock == CLOCK_REALTIME || clock == CLOCK_TAI; }

ClockReadings clock_readings(const Kernel& kernel, const Machine& machine, std::int64_t count) {
  const std::int64_t up_ns =
      kNsPerSecond + 1000 * (machine.clock_at(kernel.now()) - machine.booted_at).us();
  const Time wall_at_boot = machine.booted_at + kernel.timing().wall_step(machine.party);
  return {up_ns, up_ns + count * ClockReadings::kStepNs,
          (kernel.settings.epoch_seconds - 1) * kNsPerSecond + 1000 * wall_at_boot.us()};
}

std::int64_t Call::clock_ns(int clock) const {
  const auto [whole_ns, end_ns, wall_ahead_ns] = clock_readings(kernel, machine, 0);
  const std::int64_t up_ns = whole_ns + ClockReadings::fraction_ns(whole_ns);
  switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_TAI: return up_ns + wall_ahead_ns;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_BOOTTIME: return up_ns;
    case CLOCK_PROCESS_CPUTIME_ID:
    case CLOCK_THREAD_CPUTIME_ID: return up_ns / 1000;
    default: require(clock < 0, EINVAL); return up_ns / 1000;  // that of another thread
  }
}

Time Call::after(Duration duration) const {
  return duration == Duration() ? now() : machine.when(machine.clock_at(now()) + duration);
}

Time Call::after_ms(int timeout) const {
  return timeout < 0 ? Time::never() : after(milliseconds(timeout));
}

Time Call::after(Address timeout) const {
  return timeout == 0 ? Time::never() : after(duration_of(get<timespec>(timeout)));
}

Time Call::when(int clock, Address shown) const {
  if (shown == 0) return Time::never();
  thread.wait.follows_wall_clock = is_wall_clock(clock);
  const std::int64_t left_us = duration_of(get<timespec>(shown)).us() - clock_ns(clock) / 1000;
  return after(microseconds(std::max<std::int64_t>(left_us, 0)));
}

Duration Call::duration_of(const timespec& time) const {
  constexpr std::int64_t kLongestSeconds = std::int64_t{1} << 40;
  require(time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < kNsPerSecond, EINVAL);
  return microseconds(std::min(time.tv_sec, kLongestSeconds) * 1'000'000 +
                      (time.tv_nsec + 999) / 1000);
}

Duration Call::left_until(Time deadline) const {
  if (deadline == Time::never() || deadline <= now()) return {};
  return machine.clock_at(deadline) - machine.clock_at(now());
}

long Call::wait(Until until, Time deadline, long expired) const {
  Wait& state = thread.wait;
  if (!std::exchange(state.has_begun, true)) {
    constexpr Duration kTimerSlack = microseconds(50);  // Linux's default
    state.began_at = now();
    state.fails_at_stop = until == Until::news_or_stop;
    state.is_sleep = until == Until::signal && deadline > now() && deadline != Time::never();
    state.deadline = state.is_sleep ? deadline + kTimerSlack : deadline;
  }
  if (now() >= state.deadline) return expired;
  const bool hears_signals = until != Until::deadline && until != Until::news_despite_signal;
  if (hears_signals && !(thread.pending.empty() && process.pending.empty()) &&
      (pending_signals(machine, thread) & ~thread.blocked) != 0)
    return until == Until::news || until == Until::wake ? kRestarts : -EINTR;
  state.wants_news = until != Until::wake && until != Until::signal && until != Until::deadline;
  if (state.held[0].file == 0)
    for (const HeldFile& held : state.held = used_)
      if (held.file != 0) ++machine.files.at(held.file).descriptors;
  return kWaits;
}

void Call::block_during_call(Address set, std::size_t size) const {
  if (set == 0 || thread.wait.has_begun) return;
  require(size == sizeof(SignalSet), EINVAL);
  thread.blocked_after_call = std::exchange(thread.blocked, get<SignalSet>(set) & ~kUnblockable);
}

// ---- for the reports

void Call::lacks(const std::string& what, int error) const {
  kernel.observer().misses(what);
  fail(error);
}

void Call::note(const std::string& what, Topic topic) const {
  kernel.trace().note(machine.party, what, topic);
}

}  // namespace quorate::sim::program
