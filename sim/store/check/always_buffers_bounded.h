// Looks at a node's buffers after each of its turns, and at how much it ships.
//
// S9: In each direction, a connection buffers at most 2 MiB + 2 × the longest value. A frame
// carries either one record or at most `ship_bytes` of records. A leader ships nothing more to a
// follower whose window is full.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysBuffersBounded : public Diagnostic {
 public:
  static constexpr About kAbout{"always_buffers_bounded", "S9", kAnyLeader,
                                "no connection holds more than 2 MiB and two values, one way"};

  static constexpr std::size_t kMostBytes = std::size_t{2} << 20;

  void on(const event::Said& said) const {
    if (!said.is(TappedKind::ship) && !said.is(TappedKind::give)) return;
    const ByteSpan records = said.frame.bytes.subspan(said.frame.head_bytes);
    if (records.size() > cluster_config().ship_bytes.value() &&
        records.size() > scan_record(records, CrcCheck::no).size)
      near_miss("{} sent {} bytes of records in one frame, more than ship_bytes", said.node,
                records.size());
  }

  void on(const event::Decided<FactKind::ack_counted>& fact) {
    Stream& stream = streams_[fact.node][fact.peer];
    stream = {std::max(stream.acked, fact.lsn), true};
  }
  void on(const event::Decided<FactKind::elected>& fact) { streams_[fact.node] = {}; }
  void on(const event::Decided<FactKind::peer_connected>& fact) { probes(fact.node, fact.peer); }
  void on(const event::Decided<FactKind::mismatch_heard>& fact) { probes(fact.node, fact.peer); }
  void on(const event::Decided<FactKind::no_space_heard>& fact) { probes(fact.node, fact.peer); }
  void on(const event::Decided<FactKind::shipped>& fact) const {
    const auto [acked, flows] = streams_[fact.node][fact.peer];
    const DiskLog& own = log(fact.node);
    if (!flows || fact.lsn.prev() <= acked || acked <= own.base() || fact.lsn > own.last()) return;
    // The first record is not counted, because snapshot chunks before it may have been dropped
    // since.
    const ByteCount in_flight = own.record(fact.lsn.prev()).end - own.record(acked.next()).end;
    if (in_flight > cluster_config().window_bytes)
      near_miss("{} shipped {} to {}, although {} bytes, more than its window, are unacknowledged",
                fact.node, fact.lsn, fact.peer, in_flight.value());
  }

  void on(const event::TurnOver& turn) const {
    const Driver* driver = driver_on(turn.node);
    if (driver != nullptr && driver->most_buffered() > kMostBytes &&
        driver->most_buffered() > kMostBytes + 2 * evidence().backlog.largest_bytes())
      violate("{} buffers {} bytes for one connection", turn.node, driver->most_buffered());
  }

 private:
  struct Stream {
    Lsn acked;
    bool flows = false;  // false: the leader is probing, and may ship one frame from any LSN
  };
  void probes(NodeId leader, NodeId follower) { streams_[leader][follower].flows = false; }

  PerPeer<PerPeer<Stream>> streams_{};
};

}  // namespace quorate::sim
