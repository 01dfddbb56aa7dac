#include "sim/program/kernel/installed_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>

#include "core/base/fd.h"
#include "sim/program/kernel/errors.h"
#include "sim/run/cannot_run.h"
#include "sim/workers/wall_clock.h"
#include "sim/world/digest.h"

namespace quorate::sim::program {

namespace {

std::vector<const InstalledFile*>& used_files() {
  static std::vector<const InstalledFile*> all;
  return all;
}

std::int64_t changed_ns_of(const struct stat& status) {
  return status.st_ctim.tv_sec * 1'000'000'000 + status.st_ctim.tv_nsec;
}

std::unique_ptr<InstalledFile> look_at(const std::string& path) {
  struct stat status {};
  if (::lstat(path.empty() ? "/" : path.c_str(), &status) != 0 ||
      !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISLNK(status.st_mode)))
    return nullptr;
  auto file = std::make_unique<InstalledFile>();
  file->path = path;
  file->mode = status.st_mode & ~static_cast<mode_t>(S_ISUID | S_ISGID);
  file->size = S_ISDIR(status.st_mode) ? 4096 : status.st_size;
  file->modified_s = S_ISDIR(status.st_mode) ? 0 : status.st_mtime;
  file->changed_ns = changed_ns_of(status);
  Digest digest;
  digest.add(as_bytes(path));
  file->number = digest.value() >> 1;
  std::error_code unreadable;
  if (S_ISLNK(status.st_mode)) file->target = std::filesystem::read_symlink(path, unreadable);
  return file;
}

}  // namespace

const InstalledFile& InstalledFile::root() {
  static const std::unique_ptr<InstalledFile> kRoot = look_at("");
  return *kRoot;
}

const InstalledFile* InstalledFile::at(std::string_view path) {
  const InstalledFile* file = &root();
  while (file != nullptr && path.size() > 1) {
    const std::string_view name = path.substr(1, path.find('/', 1) - 1);
    file = file->find(name);
    path.remove_prefix(name.size() + 1);
  }
  return file;
}

// Workers do not share what they have seen of a file, so its time of change is also compared with
// `since_ns`. A time in the future comes from a file server's clock, and is ignored.
void InstalledFile::require_unchanged(std::int64_t since_ns) {
  for (const InstalledFile* const file : used_files()) {
    struct stat status {};
    if (::lstat(file->path.c_str(), &status) != 0 || changed_ns_of(status) != file->changed_ns ||
        (file->changed_ns > since_ns && file->changed_ns <= date_ns()))
      throw CannotRunAny(file->path +
                         ": this file has changed while the programs were using it, so "
                         "their runs can't be compared; start again");
  }
}

void InstalledFile::use() const {
  if (S_ISREG(mode) && !std::exchange(is_used_, true)) used_files().push_back(this);
}

const InstalledFile* InstalledFile::find(std::string_view name) const {
  auto known = entries_.find(name);
  if (known == entries_.end())
    known = entries_.emplace(name, look_at(path + '/' + std::string(name))).first;
  return known->second.get();
}

const InstalledFile::Entries& InstalledFile::entries() const {
  if (std::exchange(is_listed_, true)) return entries_;
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::directory_iterator(path + '/', unreadable))
    find(entry.path().filename().string());
  return entries_;
}

std::size_t InstalledFile::read(std::uint64_t offset, std::span<char> to) const {
  use();
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  require(static_cast<bool>(file), EACCES);
  const ssize_t count = ::pread(file.get(), to.data(), to.size(), offset);
  require(count >= 0, EIO);
  return count;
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
