#include "sim/linux/kernel/installed_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>

#include "core/base/fd.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/harness/world/digest.h"
#include "sim/linux/cpu/registers.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/host/shared_memo.h"
#include "sim/linux/kernel/errors.h"
#include "sim/support/system/result_mark.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kLargestKeptFile = 1 << 20;
// The beginnings of keys in the memo, before a path.
const std::string kStatusKey = "status ", kNamesKey = "names ";

// Without st_ctime, which a new hard link changes.
struct FileStatus {
  std::uint64_t mode, inode, size;
  timespec modified;
};

std::vector<const InstalledFile*>& watched_files() {
  static std::vector<const InstalledFile*> all;
  return all;
}

SharedMemo& first_seen() {
  static const auto kMemo = std::static_pointer_cast<SharedMemo>(InstalledFile::share());
  return *kMemo;
}

// The bytes of a FileStatus, and a link's target. Empty: programs see no file there.
std::string real_status(const std::string& path) {
  const std::optional<host::Status> status = host::status_of(host::original_path(path));
  if (!status) return {};
  if (S_ISDIR(status->mode)) return as_string(FileStatus{status->mode, 0, 4096, {}});
  return as_string(FileStatus{status->mode, status->inode, status->size, status->modified}) +
         status->target;
}

// With a slash after each.
std::string real_names(const std::string& folder) {
  std::string all;
  for (const std::string& name : host::names_in(host::original_path(folder))) all += name + '/';
  return all;
}

}  // namespace

std::shared_ptr<void> InstalledFile::share() {
  static std::weak_ptr<SharedMemo> current;
  std::shared_ptr<SharedMemo> memo = current.lock();
  if (!memo) current = memo = std::make_shared<SharedMemo>();
  return memo;
}

std::unique_ptr<InstalledFile> InstalledFile::look_at(const std::string& path, const Tree& tree,
                                                      const InstalledFile* parent) {
  const std::string_view seen =
      first_seen().get(kStatusKey + path, [&] { return real_status(path); });
  if (seen.empty()) return nullptr;
  FileStatus status{};
  std::memcpy(&status, seen.data(), sizeof status);
  auto file = std::make_unique<InstalledFile>();
  file->status_ = seen;
  file->path = path;
  file->mode = static_cast<mode_t>(status.mode) & ~static_cast<mode_t>(S_ISUID | S_ISGID);
  file->size = status.size;
  file->modified_s = status.modified.tv_sec;
  file->target = seen.substr(sizeof status);
  file->parent = parent;
  file->tree_ = &tree;
  const std::string inner = path.substr(tree.top_size);
  if (tree.image) {
    const auto own = tree.image->attributes.find(inner);
    const bool is_plain = own == tree.image->attributes.end();
    file->owner = is_plain ? FileOwner() : own->second.owner;
    if (!is_plain) file->mode = (file->mode & S_IFMT) | own->second.permissions;
  }
  Digest digest;
  digest.add(as_bytes(tree.label + inner));
  file->number = digest.value() >> 1;
  return file;
}

const InstalledFile& InstalledFile::root() {
  static const InstalledFile* const kRoot = top("", "");
  return *kRoot;
}

const InstalledFile* InstalledFile::top(const std::string& path, const std::string& label,
                                        const std::shared_ptr<const ContainerImage>& image) {
  static std::map<std::pair<std::string, std::string>,
                  std::pair<Tree, std::unique_ptr<InstalledFile>>>
      trees;
  const auto [entry, is_new] = trees.try_emplace({path, label});
  auto& [tree, file] = entry->second;
  const std::string stored = host::stored_path(path);
  if (is_new) file = look_at(stored, tree = {stored.size(), label, image}, nullptr);
  return file.get();
}

const InstalledFile* InstalledFile::at(std::string_view path) {
  const InstalledFile* file = &root();
  if (path.starts_with(file->path)) path.remove_prefix(file->path.size());
  while (file != nullptr && path.size() > 1) {
    const std::string_view name = path.substr(1, path.find('/', 1) - 1);
    file = file->find(name);
    path.remove_prefix(name.size() + 1);
  }
  return file;
}

std::string InstalledFile::host_path() const { return host::original_path(path); }

void InstalledFile::require_same() const {
  if (real_status(path) != status_)
    throw CannotRunAny(path +
                       ": this file has changed while the programs were using it, so "
                       "further runs can't be compared; start again");
}

void InstalledFile::require_unchanged() {
  for (const InstalledFile* const file : watched_files()) file->require_same();
}

std::vector<std::string> InstalledFile::seen_paths() {
  const auto memo = std::static_pointer_cast<SharedMemo>(share());
  std::vector<std::string> paths;
  for (const std::string_view key : memo->keys()) {
    if (key.starts_with(kStatusKey)) paths.emplace_back(key.substr(kStatusKey.size()));
    if (key.starts_with(kNamesKey)) paths.emplace_back(key.substr(kNamesKey.size())) += '/';
  }
  return paths;
}

bool InstalledFile::are_as_first_seen() {
  const auto memo = std::static_pointer_cast<SharedMemo>(share());
  return std::ranges::all_of(seen_paths(), [&memo](std::string seen) {
    const bool is_listing = seen.ends_with('/');
    if (is_listing) seen.pop_back();
    std::string now = is_listing ? real_names(seen) : real_status(seen);
    return memo->get((is_listing ? kNamesKey : kStatusKey) + seen, [&now] { return now; }) == now;
  });
}

void InstalledFile::watch() const {
  if (is_watched_) return;
  host::path_to_read(host_path());
  is_watched_ = true;
  watched_files().push_back(this);
  require_same();
}

const InstalledFile* InstalledFile::find(std::string_view name) const {
  auto known = entries_.find(name);
  if (known == entries_.end())
    known = entries_.emplace(name, look_at(path + '/' + std::string(name), *tree_, this)).first;
  return known->second.get();
}

std::vector<std::string_view> InstalledFile::names(std::size_t most) const {
  std::vector<std::string_view> all;
  std::string_view rest = first_seen().get(kNamesKey + path, [&] { return real_names(path); });
  for (; !rest.empty() && all.size() < most; rest.remove_prefix(rest.find('/') + 1))
    if (const std::string_view name = rest.substr(0, rest.find('/'));
        !has_only_results(path + '/' + std::string(name)))
      all.push_back(name);
  return all;
}

const InstalledFile::Entries& InstalledFile::entries() const {
  if (listed_) return *listed_;
  listed_.emplace();
  for (const std::string_view name : names()) listed_->emplace(name, find(name));
  return *listed_;
}

std::size_t InstalledFile::read(std::uint64_t offset, std::span<char> to) const {
  if (!kept_)
    kept_ = first_seen().get("bytes " + path, [&] {
      if (size > kLargestKeptFile || first_seen().bytes_used() > SharedMemo::kBytes / 2)
        return std::string();
      require_same();
      std::string bytes(size, '\0');
      bytes.resize(read_real(0, bytes));
      require_same();
      return bytes;
    });
  if (kept_->size() == size) return kept_->copy(to.data(), to.size(), std::min(offset, size));
  watch();
  return read_real(offset, to);
}

bool InstalledFile::allows(int wanted) const {
  const auto for_all = static_cast<std::uint32_t>(wanted * 0111);
  const auto ask = [&] { return std::string(host::allows(host_path(), wanted) ? "yes" : "no"); };
  return (mode & for_all) == for_all || derived("allows" + std::to_string(wanted), ask) == "yes";
}

std::size_t InstalledFile::read_real(std::uint64_t offset, std::span<char> to) const {
  const Fd file(::open(host::path_to_read(host_path()).c_str(),
                       O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  require(static_cast<bool>(file), EACCES);
  const ssize_t count = ::pread(file.get(), to.data(), to.size(), offset);
  require(count >= 0, EIO);
  return count;
}

std::string_view InstalledFile::derived(const std::string& key,
                                        const std::function<std::string()>& make) const {
  return first_seen().get(key + '\0' + path, make);
}

std::vector<Elf64_Phdr> InstalledFile::segments() const {
  const auto header = items<Elf64_Ehdr>(0, 1);
  if (header.empty() || std::memcmp(header[0].e_ident, ELFMAG, SELFMAG) != 0) return {};
  return items<Elf64_Phdr>(header[0].e_phoff, header[0].e_phnum);
}

Elf64_Shdr InstalledFile::section(std::string_view name) const {
  if (segments().empty()) return {};
  const Elf64_Ehdr header = items<Elf64_Ehdr>(0, 1).front();
  const auto all = items<Elf64_Shdr>(header.e_shoff, header.e_shnum);
  if (header.e_shstrndx >= all.size()) return {};
  for (const Elf64_Shdr& one : all) {
    const auto text = items<char>(all[header.e_shstrndx].sh_offset + one.sh_name, name.size() + 1);
    if (std::ranges::equal(text, std::string(name) + '\0')) return one;
  }
  return {};
}

}  // namespace quorate::sim::program
