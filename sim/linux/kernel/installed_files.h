// The files of the real machine, as programs see them: read-only, and as they were when first seen.
//
// Only regular files, directories and symbolic links are visible. An InstalledFile lives until the
// process ends. Small files are cached; large or mapped files are watched for changes.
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
  // Returns the real file or folder at `path` as the root of a separate tree, or null if there is
  // none. The tree's inode numbers do not depend on `path`. `label` tells the trees of one machine
  // apart.
  static const InstalledFile* top(const std::string& path, const std::string& label,
                                  const std::shared_ptr<const ContainerImage>& image = {});
  // Returns the file with this `path` or host_path(), or null.
  static const InstalledFile* at(std::string_view path);
  // While the result is held, all processes that are forked from now on see the same files.
  static std::shared_ptr<void> share();
  // Throws CannotRunAny if a watched file has changed since it was first seen.
  static void require_unchanged();
  // Returns all paths, existing or not, that were looked up by the processes that share() the
  // files. A folder that was listed appears a second time, with a trailing slash.
  static std::vector<std::string> seen_paths();
  // Returns whether all of seen_paths() still look the same to programs.
  static bool are_as_first_seen();
  // Adds this file to those that require_unchanged() checks. The first call also checks the file.
  void watch() const;
  // Returns this directory's entry `name`, or null.
  const InstalledFile* find(std::string_view name) const;
  // Returns up to `most` of this directory's names, in sorted order, without looking at the files.
  // Leaves out quorate's own results.
  std::vector<std::string_view> names(std::size_t most = SIZE_MAX) const;
  // Returns the entries for all names(). The caller must skip those that are null.
  const Entries& entries() const;
  // Returns whether the user running quorate has the permission `wanted`: R_OK or X_OK.
  bool allows(int wanted) const;
  // Reads from this regular file, and returns the number of bytes read. Throws CallFails.
  std::size_t read(std::uint64_t offset, std::span<char> to) const;
  // Reads `count` items at `offset`, or fewer if the file ends. Throws CallFails.
  template <class Item>
  std::vector<Item> items(std::uint64_t offset, std::uint64_t count) const {
    std::vector<Item> all(std::min(count, size / sizeof(Item)));
    all.resize(read(offset, {reinterpret_cast<char*>(all.data()), all.size() * sizeof(Item)}) /
               sizeof(Item));
    return all;
  }
  // Returns the ELF program headers, or none for any other kind of file. Throws CallFails.
  std::vector<Elf64_Phdr> segments() const;
  // Returns the header of the ELF section `name`, with size 0 if there is none. Throws CallFails.
  Elf64_Shdr section(std::string_view name) const;
  // Returns the result of `make`, cached by file and `key` for all processes that share the files.
  std::string_view derived(const std::string& key, const std::function<std::string()>& make) const;

  std::string name() const { return without_folder(path); }
  // Returns the path on the host, without symbolic links; empty for the root.
  std::string host_path() const;

  std::string path;  // where this process finds the file: at host_path(), or within a pack
  const InstalledFile* parent = nullptr;  // null: it is the top of its tree
  std::optional<FileOwner> owner;         // set only for the files of an image
  std::uint32_t mode = 0;
  std::uint64_t size = 0;
  std::uint64_t number = 0;     // the inode number that programs see
  std::int64_t modified_s = 0;  // Python compares this time with that in its .pyc files
  std::string target;           // of a link

 private:
  struct Tree {
    std::size_t top_size = 0;  // the length of the path of the tree's root
    std::string label = {};
    std::shared_ptr<const ContainerImage> image = {};
  };

  static std::unique_ptr<InstalledFile> look_at(const std::string& path, const Tree& tree,
                                                const InstalledFile* parent);
  void require_same() const;
  std::size_t read_real(std::uint64_t offset, std::span<char> to) const;

  const Tree* tree_ = nullptr;
  std::string_view status_;                       // as it was first seen
  mutable std::optional<std::string_view> kept_;  // the cached contents; empty if too large to fit
  mutable std::map<std::string, std::unique_ptr<InstalledFile>, std::less<>> entries_;
  mutable std::optional<Entries> listed_;  // the directory's entries when it was first listed
  mutable bool is_watched_ = false;
};

}  // namespace quorate::sim::program
