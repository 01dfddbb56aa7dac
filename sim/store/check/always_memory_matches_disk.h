// Compares a node's log in memory with its log file, after each turn that did more than append
// records. After a cut, damage or an installed snapshot, which complicate recovery, it also
// simulates a power cut on a copy of the file (rehearsal.h).
//
// S25: A node's log in memory ends at the same record as its file, and is in the file's generation.
// The node never treats a record as durable or committed before it is. It remembers its last vote
// and which committed records it has lost, also after a restart.
#pragma once

#include <utility>

#include "sim/store/check/rehearsal.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysMemoryMatchesDisk : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_memory_matches_disk", "S25", kAnyLeader,
      "a node knows its log, its vote and what it has lost, and a restart would find the same"};

  void on(const event::Appended& appended) {
    if (!is_data(appended.added.op)) wrote_note(appended.node, appended.added);
  }
  void on(const event::Decided<FactKind::started>& fact) { changed_ |= bit(fact.node); }
  void on(const event::Decided<FactKind::disk_refused>& fact) { changed_ |= bit(fact.node); }
  void on(const event::Decided<FactKind::doubt_begun>& fact) {
    known_[fact.node].is_rehearsal_due = !fact.lsn.is_none();
  }

  void on(const event::Decided<FactKind::doubt_ended>& fact) { changed_ |= bit(fact.node); }
  void on(const event::Damaged& damage) {
    if (evidence().servers->folder(damage.node).mark().loss.promises)
      known_[damage.node].voted_in = Generation();
  }

  void on(const event::Said& said) {
    if (!said.stands() && !said.votes()) return;
    Known& known = known_[said.node];
    if (said.frame.proposed <= known.voted_in) return;
    known.voted_in = said.frame.proposed;
    known.voted_for = said.stands() ? said.node : said.peer;
  }

  void on(const event::WentDown& down) {
    const DiskLog& disk = log(down.node);
    Lsn held = evidence().is(kFixedLeader) ? evidence().ok_lsn : ledger().committed();
    held = std::min(held, disk.durable_lsn());
    const bool is_committed = evidence().is(kFixedLeader) ? disk.agrees_with(log(kLeader), held)
                                                          : ledger().all_in(disk, held);
    if (is_committed) known_[down.node].held = std::max(known_[down.node].held, held);
  }

  void on(const event::TurnOver& turn) {
    if (contains(changed_, turn.node)) [[unlikely]]
      compare(turn.node);
  }

 private:
  // Limits the cost of rehearsals, each of which reads the whole file.
  static constexpr std::uint64_t kRehearsedBytesPerRun = 32 << 10;

  struct Known {
    Generation voted_in;  // the generation of the newest vote that the node has sent
    NodeId voted_for;
    Lsn held;              // the last committed LSN that was durable on the node before a restart
    bool has_cut = false;  // the node has truncated its log since its last snapshot
    bool is_rehearsal_due = false;
  };

  [[gnu::noinline]] void wrote_note(NodeId node, const DiskLog::Added& note) {
    Known& known = known_[node];
    changed_ |= bit(node);
    if (note.op == Op::cut) known.has_cut = known.is_rehearsal_due = true;
    if (note.op == Op::snapshot && (std::exchange(known.has_cut, false) || note.installs))
      known.is_rehearsal_due = true;
  }

  [[gnu::noinline]] void compare(NodeId node) {
    changed_ &= ~bit(node);
    const Node* running = running_on(node);
    if (running == nullptr || driver_on(node)->halted()) return;
    const Wal& wal = running->log().wal();
    if (wal.end() != world().disk(node).size()) return;  // it lost power during this turn
    compare(node, wal, "in memory");
    if (running->log().durable() > log(node).left_by_crash())
      near_miss("{} takes {} for durable, but only {} is", node, running->log().durable(),
                log(node).left_by_crash());
    const Lsn mark = std::min(running->high_water_mark(), wal.last_lsn());
    if (evidence().is(kElectedLeader) &&
        (mark > ledger().committed() || !ledger().all_in(log(node), mark)))
      near_miss("{} takes its record at {} for committed, which it is not", node, mark);
    if (std::exchange(known_[node].is_rehearsal_due, false)) rehearse(node, *running);
  }

  void rehearse(NodeId node, const Node& running) {
    const SimDisk& disk = world().disk(node);
    if (rehearsed_bytes_ + disk.taken().value() > kRehearsedBytesPerRun) return;
    rehearsed_bytes_ += disk.taken().value();
    Rehearsal rehearsal(disk);
    rehearsal.tear(running.log().wal(),
                   world().choice().draw(Purpose::rehearsal, 0, rehearsed_bytes_));
    WalRecovery found;
    const Wal wal =
        rehearsal.recover(running.rules(), evidence().servers->folder(node).mark(), found);
    compare(node, wal, "after a restart");
    if (wal.end() > disk.size())
      near_miss("after a power cut, {} would keep a record that was written only in part", node);
    if (wal.end() < disk.size() || found.is_corrupt)
      near_miss("after a restart, {} would take its intact log for damaged", node);
  }

  void compare(NodeId node, const Wal& wal, const char* where) const {
    const DiskLog& disk = log(node);
    const Known& known = known_[node];
    const Generation on_disk = disk.record(disk.last()).generation;
    if (wal.last_lsn() != disk.last() || wal.last_generation() != on_disk)
      near_miss("{}, the log of {} ends at {} of {}, but its file ends at {} of {}", where, node,
                wal.last_lsn(), wal.last_generation(), disk.last(), on_disk);
    if (wal.generation() != disk.generation())
      near_miss("{}, {} is in {}, but its file is in {}", where, node, wal.generation(),
                disk.generation());
    if (wal.generation() < known.voted_in ||
        (wal.generation() == known.voted_in && !known.voted_in.is_none() &&
         wal.voted_for() != known.voted_for))
      near_miss("{}, {} has lost its vote for {} in {}", where, node, known.voted_for,
                known.voted_in);
    if (wal.last_lsn() < known.held && !running_on(node)->doubt().lasts())
      near_miss("{}, {} does not know that it has lost {}, which was committed", where, node,
                known.held);
  }

  NodeSet changed_ = 0;
  PerPeer<Known> known_{};
  std::uint64_t rehearsed_bytes_ = 0;
};

}  // namespace quorate::sim
