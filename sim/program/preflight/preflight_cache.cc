#include "sim/program/preflight/preflight_cache.h"

#include <sys/stat.h>

#include <fstream>
#include <sstream>

#include "core/base/bad_input.h"
#include "sim/harness/world/digest.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/kernel/installed_files.h"
#include "sim/support/system/cache.h"
#include "sim/support/workers/packing.h"

namespace quorate::sim::program {

namespace {

constexpr const char* kCachePart = "preflight";
// An entry replaces the one in its slot, so the cache never needs cleaning.
constexpr std::uint64_t kCacheSlots = 512;

struct CacheEntry {
  std::vector<std::string> paths;  // see InstalledFile::seen_paths()
  std::uint64_t state = 0;         // of those
  std::string answer;
};

void members(Packing& each, CacheEntry& of) { each.all_of(of, of.paths, of.state, of.answer); }

template <class... Values>
void add_packed(Digest& digest, const Values&... values) {
  (digest.add(as_bytes(packed(values))), ...);
}

// As in git's index: the time of the last change also shows an edit that has kept size and date.
void add_status(Digest& digest, const struct stat& file) {
  add_packed(digest, file.st_mode);
  if (!S_ISDIR(file.st_mode))
    add_packed(digest, file.st_ino, file.st_size, file.st_mtim, file.st_ctim);
}

std::uint64_t state_of_files(const std::vector<std::string>& paths) {
  Digest digest;
  for (const std::string& path : paths) {
    struct stat file {};  // stays empty if it is missing
    ::lstat(path.c_str(), &file);
    add_status(digest, file);
    if (path.ends_with('/')) add_packed(digest, host::names_in(path.substr(0, path.size() - 1)));
  }
  return digest.value();
}

// Adds what the system has got from its folder, from the caller's variables and from images.
void add_resolved(Digest& digest, const System& system) {
  const auto add = [&digest](const std::vector<SystemCommand>& commands) {
    for (const SystemCommand& one : commands)
      add_packed(digest, one.path, one.words, one.environment);
  };
  const auto add_container = [&digest](const std::optional<Container>& one) {
    if (!one) return;
    add_packed(digest, one->image->root, one->image->stop_signal, one->user.ids, one->folder,
               one->volumes);
    for (const auto& [path, mount] : one->mounts) add_packed(digest, path, mount.source);
  };
  for (const System::Node& node : system.nodes) {
    for (const auto* const commands : {&node.setup, &node.run, &node.init, &node.join})
      add(*commands);
    for (const auto& [name, commands] : node.actions) add(commands);
    add({node.agree.value_or(SystemCommand()), node.ready.value_or(SystemCommand())});
    add_packed(digest, node.files);
    add_container(node.container);
  }
  add(system.last_init);
  add(system.tests);
  if (system.finally) add({*system.finally});
  if (system.has_client_program()) add({system.client_program().command});
  add_container(system.client_container);
  add_packed(digest, system.folders);
  for (const auto& [name, value] : system.secrets) add_packed(digest, value);
}

}  // namespace

// A pack must get the same files with and without a cache, and has none of the host's.
PreflightCache::PreflightCache(const System& system, const reports::SystemId& id,
                               const std::string& question) {
  struct stat build {};
  if (id.fingerprint.empty() || host::is_for_pack() || ::stat("/proc/self/exe", &build) != 0)
    return;
  Digest digest;
  add_status(digest, build);
  add_packed(digest, id.fingerprint, id.without, question);
  for (const TextsByName& chosen : combinations_of(system.choices))
    add_resolved(digest, chosen == system.chosen ? system : system.read_again(0, 0, chosen));
  key_ = digest.value();
  // Without a home, the cache would be in the working folder.
  if (cache_folder().is_absolute())
    file_ = cache_folder() / kCachePart / std::to_string(key_ % kCacheSlots);
}

// It covers the key, so no entry of another system or build is ever unpacked.
std::uint64_t PreflightCache::checksum_of(std::string_view bytes) const {
  Digest digest;
  digest.add(key_);
  digest.add(as_bytes(bytes));
  return digest.value();
}

std::optional<std::string> PreflightCache::load() const {
  std::ifstream in(file_, std::ios::binary);
  std::uint64_t checksum = 0;
  std::ostringstream bytes;
  if (!(in >> checksum).ignore() || !(bytes << in.rdbuf()) || checksum != checksum_of(bytes.str()))
    return {};
  const auto entry = unpacked<CacheEntry>(bytes.str());
  if (entry.state != state_of_files(entry.paths) || !InstalledFile::are_as_first_seen()) return {};
  return entry.answer;
}

// A command that reads the file meanwhile finds a wrong checksum.
void PreflightCache::store(const std::string& answer) const try {
  if (file_.empty()) return;
  const std::vector<std::string> paths = InstalledFile::seen_paths();
  const std::string bytes = packed(CacheEntry{paths, state_of_files(paths), answer});
  if (!InstalledFile::are_as_first_seen()) return;
  make_cache(kCachePart);
  std::ofstream(file_, std::ios::binary) << checksum_of(bytes) << '\n' << bytes;
} catch (const BadInput&) {  // the cache is not writable
}

}  // namespace quorate::sim::program
