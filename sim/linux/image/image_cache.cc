#include "sim/linux/image/image_cache.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <fstream>
#include <map>
#include <vector>

#include "core/base/bad_input.h"
#include "core/base/parse_number.h"
#include "sim/support/system/cache.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

std::uint64_t bound_of_cache() {
  const char* const text = std::getenv("QUORATE_IMAGE_CACHE_MIB");
  if (text == nullptr || *text == '\0') return std::uint64_t{10} << 30;  // ten large images
  if (const auto mib = parse_number<std::uint32_t>(text)) return std::uint64_t{*mib} << 20;
  throw BadInput("QUORATE_IMAGE_CACHE_MIB must be a number, not " + reading::in_quotes(text));
}

// Returns no descriptor if the entry is missing, or if another process has just evicted it.
Fd locked_entry(const fs::path& entry, int how) {
  Fd folder(::open(entry.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  struct stat locked {};
  struct stat named {};
  if (!folder || TEMP_FAILURE_RETRY(::flock(folder.get(), how)) != 0 ||
      ::fstat(folder.get(), &locked) != 0 || ::stat(entry.c_str(), &named) != 0 ||
      locked.st_ino != named.st_ino)
    return {};
  return folder;
}

// Counts the entry's files once, and keeps the sum in a file beside it.
std::uint64_t bytes_of_entry(const fs::path& entry) {
  const std::string note = entry.string() + ".size";
  std::uint64_t bytes = 0;
  if (std::ifstream(note) >> bytes) return bytes;
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(entry))
    if (struct stat status{}; ::lstat(file.path().c_str(), &status) == 0)
      bytes += status.st_size / (S_ISREG(status.st_mode) ? status.st_nlink : 1);
  std::ofstream(note) << bytes;
  return bytes;
}

}  // namespace

fs::path image_cache() { return make_cache("images"); }

CacheLock::CacheLock(const fs::path& entry)
    : scratch(entry.string() + ".part"),
      lock_(::open((entry.string() + ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)) {
  if (!lock_ || TEMP_FAILURE_RETRY(::flock(lock_.get(), LOCK_EX)) != 0)
    throw BadInput("can't lock " + entry.string() + ".lock: " + std::strerror(errno) +
                   "; QUORATE_CACHE names another folder");
  fs::remove_all(scratch);  // of a process that was killed
}

CacheLock::~CacheLock() {
  std::error_code none;
  fs::remove_all(scratch, none);
}

void CacheLock::sync_disk() const { ::syncfs(lock_.get()); }

bool use_cache_entry(const fs::path& entry) {
  static std::vector<Fd> in_use;
  Fd folder = locked_entry(entry, LOCK_SH);
  if (!folder) return false;
  ::futimens(folder.get(), nullptr);
  in_use.push_back(std::move(folder));
  return true;
}

void trim_image_cache() {
  const std::uint64_t bound = bound_of_cache();
  const CacheLock trash(image_cache() / "trash");
  std::multimap<fs::file_time_type, fs::path> by_last_use;
  std::uint64_t total = 0;
  for (const fs::directory_entry& entry : fs::directory_iterator(image_cache())) {
    fs::path path = entry;
    if (path.extension() == ".part") {  // unless it is locked, a killed process has left it
      const Fd lock(::open(path.replace_extension(".lock").c_str(), O_RDWR | O_CLOEXEC));
      if (lock && ::flock(lock.get(), LOCK_EX | LOCK_NB) == 0) fs::remove_all(entry);
    } else if (!entry.is_symlink() && fs::exists(path / kAttributesInCache)) {
      by_last_use.emplace(entry.last_write_time(), path);
      total += bytes_of_entry(path);
    }
  }
  for (const auto& [time, entry] : by_last_use) {
    if (total <= bound) break;
    const Fd unused = locked_entry(entry, LOCK_EX | LOCK_NB);
    if (!unused) continue;
    total -= bytes_of_entry(entry);
    fs::rename(entry, trash.scratch);
    fs::remove_all(trash.scratch);
    fs::remove(entry.string() + ".size");
  }
}

}  // namespace quorate::sim::program
