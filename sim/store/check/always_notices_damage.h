// Damages one of the last records in a copy of a node's file, and checks the recovery of that copy
// (rehearsal.h). This happens soon after the node writes a non-data record. The real fault,
// damage_disk, needs a restart and a repair, so a run has only one or two.
#pragma once

#include <algorithm>

#include "sim/store/check/rehearsal.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysNoticesDamage : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_notices_damage", "S25", kAnyLeader,
      "if one bit of its log changed, a node would know how much it has lost"};

  void on(const event::Appended& appended) {
    if (!is_data(appended.added.op) && !log(appended.node).last().is_none())
      due_ |= bit(appended.node);
  }
  void on(const event::TurnOver& turn) {
    if (contains(due_, turn.node)) [[unlikely]]
      maybe_rehearse(turn.node);
  }

 private:
  static constexpr std::uint64_t kBytesPerRun = 8 << 10;  // a rehearsal reads the whole file
  static constexpr std::uint64_t kTurnsLater = 4;         // the mean wait for a rehearsal
  static constexpr std::uint64_t kAmongLast = 6;

  std::uint64_t draw() { return world().choice().draw(Purpose::rehearsal, 1, draws_++); }

  [[gnu::noinline]] void maybe_rehearse(NodeId node) {
    if (draw() % kTurnsLater != 0) return;
    due_ &= ~bit(node);
    const Node* running = running_on(node);
    const SimDisk& disk = world().disk(node);
    const auto [begin, end] = log(node).place_from_end(1 + draw() % kAmongLast);
    if (running == nullptr || begin == end || running->log().wal().end() != disk.size() ||
        bytes_ + disk.taken().value() > kBytesPerRun)
      return;
    bytes_ += disk.taken().value();
    Rehearsal rehearsal(disk);
    rehearsal.damage(begin, end, draw());
    WalRecovery found;
    const Wal recovered = rehearsal.recover(running->rules(), found);
    judge(node, begin, recovered, found);
  }

  void judge(NodeId node, ByteCount at, const Wal& wal, const WalRecovery& found) const {
    const DiskLog& own = log(node);
    const auto would = [&](const std::string& what) {
      near_miss("if its record at byte {} were damaged, {} would {}", at.value(), node, what);
    };
    const Lsn reached = std::max(wal.last_lsn(), wal.restore_until());
    if (found.torn()) would("cut intact records");
    if (wal.is_damaged() && !found.corrupt()) would("not report it");
    if (own.is_broken()) return;
    if (reached < own.last()) would(format("not know that it has lost {}", own.last()));
    if (!wal.is_damaged() && (wal.last_lsn() != own.last() ||
                              wal.last_generation() != own.record(own.last()).generation))
      would("take another log for its own");
    // If the damage precedes a snapshot chunk, or is not the only damage, recovery has to guess how
    // many records are lost. Also, a compacted file may begin in the middle of a value.
    if (reached > ledger().highest() &&
        !contains(evidence().has_chunks | evidence().bit_flipped, node))
      would(format("believe that its log reached to {}, which no node has written", reached));
  }

  NodeSet due_ = 0;
  std::uint64_t draws_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace quorate::sim
