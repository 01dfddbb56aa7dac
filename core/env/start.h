// How a node starts, given what it finds in its data folder.
//
// `quorate node` and the simulator both start each process with plan_start(), so a simulated node
// knows no more than a real one. In particular, nobody tells it that its cluster is new.
#pragma once

#include <cstdint>
#include <optional>

#include "core/log/sync_mark.h"
#include "core/protocol/config.h"

namespace quorate {

// The three files of a data folder, as far as they are known before the log is read.
struct FoundFolder {
  ByteCount log_bytes = {};
  std::optional<SyncMark> mark = {};          // the file `durable`, if it exists
  std::optional<std::uint64_t> cluster = {};  // the number in the file `member`, if that exists
  bool keeps_mark = true;                     // false: the cluster has "synced": false
  bool rejoins = false;                       // the operator has given --rejoin
};

struct Start {
  NodeConfig config;  // with its seeds, and with the log's origin in its cluster number
  SyncMark mark;
};

// `config.cluster` must be a cluster number (cluster_number.h). `random` must differ between any
// two starts; a new origin is drawn from it, and each seed of `config` that is 0.
//
// Before it starts the Driver, the caller durably stores the mark, and then the cluster number.
// After each turn it stores Driver::cluster(), and with each sync Driver::sync_mark().
Start plan_start(NodeConfig config, const FoundFolder& found, std::uint64_t random);

}  // namespace quorate
