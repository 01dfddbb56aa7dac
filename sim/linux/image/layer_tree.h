// Builds the file tree of a container image by applying its layers in order.
//
// Names and links stay in memory until all layers are applied, and contents go into numbered files.
// So no path of an archive is ever looked up on the real disk, where a link could lead anywhere.
#pragma once

#include "sim/linux/image/archive_reader.h"
#include "sim/linux/image/container_image.h"

namespace quorate::sim::program {

// Its functions throw BadInput, DamagedArchive or filesystem_error.
class LayerTree {
 public:
  // Creates the folder `contents`, in which the files' contents are stored.
  explicit LayerTree(std::filesystem::path contents);

  // Applies the next layer. `tar` must have the SHA-256 `digest`. Devices and pipes are left out.
  void apply(Chunks tar, const std::string& digest);
  // Writes the tree to the new folder `root`, which must be on the file system of `contents`. This
  // user can read all of it. Returns the attributes that the real files lack.
  ContainerImage::AttributesByPath write_to(const std::filesystem::path& root) const;

 private:
  struct Node {
    std::uint32_t type = AE_IFDIR;
    ContainerImage::Attributes attributes{{}, 0755};
    std::int64_t modified_s = 0;
    std::string target = {};  // a link's target, or the path of a regular file's contents
    int layer = 0;            // the last layer that has named this node, or one below it
    std::map<std::string, Node> entries = {};
  };

  // Returns the folder at `path`. Follows links, which never lead above the root. A missing folder
  // is created if `makes` is true, and otherwise gives null.
  Node* folder_at(const std::filesystem::path& path, bool makes);
  void add(archive_entry* entry, ArchiveReader& reader);
  Node linked_to(const std::filesystem::path& path);
  std::string store(archive_entry* entry, ArchiveReader& reader);
  void hide_lower_layers(Node& folder) const;
  static void write(const Node& node, const std::string& root, const std::string& path,
                    ContainerImage::AttributesByPath& attributes);

  std::filesystem::path contents_;
  Node root_;
  int layer_ = 0;
  std::uint64_t files_ = 0, bytes_ = 0;
};

}  // namespace quorate::sim::program
