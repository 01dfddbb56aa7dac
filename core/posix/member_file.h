// The file `member` of a data folder, which says which node the folder's log belongs to:
//
//   node 2 cluster 12884901889 crc 1098795880
//
// These are the node's id and its cluster number (cluster_number.h). Every release ends the line
// with the CRC-32 of the text before " crc", except that the folder formats 1 and 2 had no CRC yet.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/ids.h"

namespace quorate {

// The cluster number that serve() writes. It encodes a member count of 0, so no cluster of the
// store can have it.
inline constexpr std::uint64_t kServedCluster = 0;

struct Claim {
  NodeId id;
  std::uint64_t cluster = 0;
  bool has_crc = true;
};

struct MemberFile {
  enum class State {
    intact,
    missing,
    damaged,
    newer,  // The CRC is right, but this release can't read the line.
  };
  State state = State::missing;
  Claim claim = {};  // Valid only if the file is intact.
};

// Throws PosixError if the file exists and can't be read.
MemberFile read_member_file(const std::string& folder);

// Replaces the file atomically and durably. Returns false if the file is still as it was.
bool write_member_file(const std::string& folder, NodeId id, std::uint64_t cluster);

}  // namespace quorate
