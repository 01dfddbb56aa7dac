#include "sim/program/simulated/value_copies.h"

#include <algorithm>
#include <ranges>

namespace quorate::sim::program {

void ValueCopies::add_node(const FileSystem& disk) {
  searches_left_ += kSearchesPerNode;
  for (InodeId id = FileSystem::kRoot; id < disk.end(); ++id)
    if (const Inode& file = disk.at(id); file.links > 0 && file.is_stored())
      old_pages_.append_range(file.data.pages() | std::views::values);
  std::ranges::sort(old_pages_);
}

// What is sought has mostly just been written, so the search begins with the newest files and
// pages.
Servers::Copy ValueCopies::search(const FileSystem& disk, const StoredText& text) const {
  using Copy = Servers::Copy;
  const auto is_in = [&text](const Contents::Page& page) {
    return text.find_in({page.data(), page.size()}).has_value();
  };
  Copy best = Copy::none;
  for (InodeId id = disk.end(); id-- > FileSystem::kRoot;) {
    const Inode& file = disk.at(id);
    if (file.links == 0 || !file.is_stored()) continue;
    for (const auto& [start, page] : file.data.pages() | std::views::reverse) {
      if (std::ranges::binary_search(old_pages_, page) || !is_in(*page)) continue;
      const auto durable = file.durable_data.pages().find(start);
      if (durable != file.durable_data.pages().end() && is_in(*durable->second))
        return Copy::durable;
      best = Copy::unsynced;
    }
  }
  return best;
}

Servers::Copy ValueCopies::on(const FileSystem& disk, std::string_view value) {
  using Copy = Servers::Copy;
  if (encoding_) return search(disk, StoredText(value, *encoding_));
  if (searches_left_ == 0) return Copy::none;
  --searches_left_;
  for (const Encoding encoding : kEncodings)
    if (const Copy copy = search(disk, StoredText(value, encoding)); copy != Copy::none) {
      encoding_ = encoding;
      return copy;
    }
  return Copy::none;
}

}  // namespace quorate::sim::program
