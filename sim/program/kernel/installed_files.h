// The files of the real machine, as programs see them: read-only, and as they were when first seen.
//
// Only regular files, directories and symbolic links are there. They stay until the process ends.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace quorate::sim::program {

class InstalledFile {
 public:
  using Entries = std::map<std::string, std::unique_ptr<InstalledFile>, std::less<>>;

  static const InstalledFile& root();
  // Of a directory. Null: there is none of that name.
  const InstalledFile* find(std::string_view name) const;
  // Of a directory: all of them. Skip those that are null.
  const Entries& entries() const;
  // Of a regular file. Returns how many bytes there were. Throws CallFails.
  std::size_t read(std::uint64_t offset, std::span<char> to) const;

  std::string path;  // without symbolic links; empty for the root
  std::uint32_t mode = 0;
  std::uint64_t size = 0;
  std::uint64_t number = 0;     // in place of its inode's
  std::int64_t modified_s = 0;  // Python compares it with what its compiled files say
  std::string target;           // of a link

 private:
  mutable Entries entries_;
  mutable bool is_listed_ = false;
};

}  // namespace quorate::sim::program
