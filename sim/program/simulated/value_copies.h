// Tells which disks have a copy of a written value, for the fault `strand`.
//
// The first copy shows how the programs encode their values. If the first searches find none, they
// store values in yet another form, and the search ends. That saves a tenth of a sweep of
// PostgreSQL.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/harness/world/servers.h"
#include "sim/linux/kernel/file_system.h"
#include "sim/program/simulated/stored_text.h"

namespace quorate::sim::program {

class ValueCopies {
 public:
  // Begins a run, whose values can't be in any page that `disk` has now.
  void add_node(const FileSystem& disk);

  // A copy counts only while readers see it, in a file that has a name. It misses one that spans
  // two pages.
  Servers::Copy on(const FileSystem& disk, std::string_view value);

 private:
  static constexpr std::uint32_t kSearchesPerNode = 8;

  Servers::Copy search(const FileSystem& disk, const StoredText& text) const;

  std::uint32_t searches_left_ = 0;  // while `encoding_` is unknown
  // Sorted. A file copies such a page before it changes it. To skip them keeps a run with 16 MB of
  // old data from taking three times as long.
  std::vector<std::shared_ptr<Contents::Page>> old_pages_;
  std::optional<Encoding> encoding_;
};

}  // namespace quorate::sim::program
