// Tells which disks have a copy of a written value, for the fault `strand`.
//
// The first copy shows how the programs encode their values. If the first searches find none, they
// store values in yet another form, and the search ends. That saves a tenth of a sweep of
// PostgreSQL.
#pragma once

#include <optional>
#include <string_view>

#include "sim/harness/world/servers.h"
#include "sim/linux/kernel/file_system.h"
#include "sim/program/simulated/stored_text.h"

namespace quorate::sim::program {

class ValueCopies {
 public:
  explicit ValueCopies(std::uint32_t nodes = 0) : searches_left_(kSearchesPerNode * nodes) {}

  // A copy counts only while readers see it, in a file that has a name. It misses one that spans
  // two pages.
  Servers::Copy on(const FileSystem& disk, std::string_view value);

 private:
  static constexpr std::uint32_t kSearchesPerNode = 8;

  std::uint32_t searches_left_;  // while `encoding_` is unknown
  std::optional<Encoding> encoding_;
};

}  // namespace quorate::sim::program
