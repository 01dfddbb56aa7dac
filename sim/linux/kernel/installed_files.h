// The files of the real machine, as programs see them: read-only, and as they were when first seen.
//
// Only regular files, directories and symbolic links are there. They stay until the process ends.
// The bytes of small files are kept. Those that are large or mapped are watched for changes.
#pragma once

#include <elf.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/linux/image/container_image.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

class InstalledFile {
 public:
  using Entries = std::map<std::string, const InstalledFile*>;

  static const InstalledFile& root();
  // A real file or folder as the top of a tree of its own, whose numbers do not tell where the host
  // has it. `label` tells the trees of one machine apart. Null: there is none.
  static const InstalledFile* top(const std::string& path, const std::string& label,
                                  const std::shared_ptr<const ContainerImage>& image = {});
  // By its `path` or its host_path(). Null: there is none.
  static const InstalledFile* at(std::string_view path);
  // While the result is held, all processes that are forked from now on see the same files.
  static std::shared_ptr<void> share();
  // Throws CannotRunAny if one that is watched has changed since it was first seen.
  static void require_unchanged();
  // Returns the paths that the processes which share the files have looked at, even in vain. A
  // folder that they have listed is also there with a slash at its end.
  static std::vector<std::string> seen_paths();
  // Returns whether programs would see no change in any of those.
  static bool are_as_first_seen();
  // From now on the runs depend on the real file. Throws likewise.
  void watch() const;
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
  // Calls `make` only if no process that shares the files has done so for that key.
  std::string_view derived(const std::string& key, const std::function<std::string()>& make) const;

  std::string name() const { return without_folder(path); }
  // Without symbolic links; empty for the root.
  std::string host_path() const;

  std::string path;                       // where this process finds it: that, or within a pack
  const InstalledFile* parent = nullptr;  // null: it is the top of its tree
  std::optional<FileOwner> owner;         // in its image
  std::uint32_t mode = 0;
  std::uint64_t size = 0;
  std::uint64_t number = 0;     // in place of its inode's
  std::int64_t modified_s = 0;  // Python compares it with what its compiled files say
  std::string target;           // of a link

 private:
  struct Tree {
    std::size_t top_size = 0;  // of the path of its top
    std::string label = {};
    std::shared_ptr<const ContainerImage> image = {};
  };

  static std::unique_ptr<InstalledFile> look_at(const std::string& path, const Tree& tree,
                                                const InstalledFile* parent);
  void require_same() const;
  std::size_t read_real(std::uint64_t offset, std::span<char> to) const;

  const Tree* tree_ = nullptr;
  std::string_view status_;                       // as it was first seen
  mutable std::optional<std::string_view> kept_;  // all of its bytes, or none
  mutable std::map<std::string, std::unique_ptr<InstalledFile>, std::less<>> entries_;
  mutable std::optional<Entries> listed_;  // without names that came later
  mutable bool is_watched_ = false;
};

}  // namespace quorate::sim::program
