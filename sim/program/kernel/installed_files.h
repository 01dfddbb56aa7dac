// The files of the real machine, as programs see them: read-only, and as they were when first seen.
//
// Only regular files, directories and symbolic links are there. They stay until the process ends.
#pragma once

#include <elf.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

class InstalledFile {
 public:
  using Entries = std::map<std::string, std::unique_ptr<InstalledFile>, std::less<>>;

  static const InstalledFile& root();
  // By an absolute path without symbolic links. Null: there is none.
  static const InstalledFile* at(std::string_view path);
  // Throws CannotRunAny if a used one has changed since that date, or since it was first seen.
  static void require_unchanged(std::int64_t since_ns);
  // From now on it is an input of the runs.
  void use() const;
  // Of a directory. Null: there is none of that name.
  const InstalledFile* find(std::string_view name) const;
  // Of a directory: all of them. Skip those that are null.
  const Entries& entries() const;
  // Of a regular file. Returns how many bytes there were. Throws CallFails.
  std::size_t read(std::uint64_t offset, std::span<char> to) const;
  // As many of them as the file has. Throws CallFails.
  template <class Item>
  std::vector<Item> items(std::uint64_t offset, std::uint64_t count) const {
    std::vector<Item> all(std::min(count, size / sizeof(Item)));
    all.resize(read(offset, {reinterpret_cast<char*>(all.data()), all.size() * sizeof(Item)}) /
               sizeof(Item));
    return all;
  }
  // Empty unless it is an ELF file. Throws CallFails.
  std::vector<Elf64_Phdr> segments() const;
  // Of size 0 if there is none of that name. Throws CallFails.
  Elf64_Shdr section(std::string_view name) const;

  std::string path;  // without symbolic links; empty for the root
  std::uint32_t mode = 0;
  std::uint64_t size = 0;
  std::uint64_t number = 0;     // in place of its inode's
  std::int64_t modified_s = 0;  // Python compares it with what its compiled files say
  std::int64_t changed_ns = 0;  // the real time of its last change of any kind
  std::string target;           // of a link

 private:
  mutable Entries entries_;
  mutable bool is_listed_ = false;
  mutable bool is_used_ = false;
};

}  // namespace quorate::sim::program
