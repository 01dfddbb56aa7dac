// A trial restart that does not affect the run: the core recovers a copy of a node's file, which
// may be torn first. It reads the copy through a view, as a real node reads its mapped
// log.
#pragma once

#include <cstdint>

#include "core/log/stored_log.h"
#include "core/log/wal.h"
#include "core/protocol/rules.h"
#include "sim/harness/world/sim_disk.h"

namespace quorate::sim {

class Rehearsal final : private StoredLog {
 public:
  explicit Rehearsal(const SimDisk& disk) : begin_(disk.begin()), bytes_(disk.read()) {}
  Rehearsal(const Rehearsal&) = delete;
  Rehearsal& operator=(const Rehearsal&) = delete;

  // Simulates a torn write: appends a prefix of a record that would come next in `log`. The random
  // number `drawn` determines its length.
  void tear(const Wal& log, std::uint64_t drawn);
  // The returned log must not outlive this object.
  Wal recover(const Rules& rules, const SyncMark& mark, WalRecovery& found);

 private:
  void cover(ByteCount begin, ByteCount end) override;
  ByteSpan from(ByteCount offset) override;
  [[noreturn]] void fail(ByteCount offset) const override;

  ByteCount begin_;
  Bytes bytes_;
  ByteCount covered_to_;
};

}  // namespace quorate::sim
