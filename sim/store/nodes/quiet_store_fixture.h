// A QuietWorld of the store's nodes, whose frames are decoded. Each driver waits for a first sync
// that never completes, so it accepts connections and does nothing with them.
#pragma once

#include <string>

#include "core/log/record_codec.h"
#include "core/wire/frame.h"
#include "sim/harness/world/quiet_world.h"
#include "sim/store/nodes/store_servers.h"

namespace quorate::sim {

// A WorldWitness that also records sent and corrupted frames, as "said KIND NODE>PEER" and
// "corrupted LSN NODE>PEER".
class Witness : public WorldWitness, public StoreObserver {
 public:
  void said(NodeId node, NodeId peer, const TappedFrame& frame) override {
    note("said " + std::to_string(static_cast<int>(frame.kind)), node, peer);
  }
  void corrupted(NodeId node, NodeId peer, Lsn record) override {
    note("corrupted " + std::to_string(record.value()), node, peer);
  }
};

struct WaitingDrivers {
  StoreServers servers;
  Witness witness;

  void prepare(WorldSettings& world) {
    StoreSettings settings;
    settings.node.members = world.nodes;
    servers.reset(settings, sound_rules(), witness, world);
  }
  static Bytes first_file() {
    Bytes record;
    encode_record({Generation(1), Lsn(1), ClientId(1), 1, Op::set, "k", "v"}, record);
    return record;
  }
};

using QuietStore = QuietWorldOf<WaitingDrivers>;

// These return an encoded ack from node 2, and a Ship from node 1 with the records after `prev`.
inline Bytes ack_frame(std::uint64_t lsn, AckStatus status = AckStatus::success) {
  Bytes frame;
  encode_frame({NodeId(2), Generation(1), Ack{Lsn(lsn), status}}, {}, frame);
  return frame;
}
inline Bytes ship_frame(std::uint64_t prev, std::uint32_t records) {
  Bytes carried, frame;
  for (std::uint32_t n = 1; n <= records; ++n)
    encode_record({Generation(1), Lsn(prev + n), ClientId(1), n, Op::set, "key", "value"}, carried);
  Ship ship;
  ship.prev_lsn = Lsn(prev);
  ship.records = records;
  encode_frame({NodeId(1), Generation(1), ship}, carried, frame);
  return frame;
}

}  // namespace quorate::sim
