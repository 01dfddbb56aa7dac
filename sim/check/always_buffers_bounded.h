// Looks at a node's buffers after each of its turns, and at the size of its frames.
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysBuffersBounded : Check {
  static constexpr About kAbout{"always_buffers_bounded", "S9", kOwnNodes,
                                "no connection holds more than 2 MiB and two values, one way"};

  static constexpr std::size_t kMostBytes = std::size_t{2} << 20;

  void on(const event::Said& said) const {
    if (!said.is(TappedKind::ship) && !said.is(TappedKind::give)) return;
    const ByteSpan records = said.frame.bytes.subspan(said.frame.head_bytes);
    if (records.size() > world().config().ship_bytes.value() &&
        records.size() > scan_record(records, CrcCheck::no).size)
      near_miss("{} sent {} bytes of records in one frame, more than ship_bytes", said.node,
                records.size());
  }

  void on(const event::TurnOver& turn) const {
    const Driver* driver = world().driver(turn.node);
    if (driver != nullptr && driver->most_buffered() > kMostBytes &&
        driver->most_buffered() > kMostBytes + 2 * evidence().backlog.largest_bytes())
      violate("{} buffers {} bytes for one connection", turn.node, driver->most_buffered());
  }
};

}  // namespace quorate::sim
