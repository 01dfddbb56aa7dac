// Watches a node in doubt that copies another's log. Its fragment does harm only if the whole logs
// are lost before the copy is done, which is beyond the fault budget. So each step is checked.
//
// S36: A node with an unknown loss takes no record from a leader that has committed more than the
// node has, before its mark says that it is catching up. Until it has those records, it vouches for
// no log and gives no vote, also after a restart. A leader with such a loss likewise copies no
// record from a follower.
#pragma once

#include <algorithm>
#include <optional>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysKnowsItsFragment : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_knows_its_fragment", "S36", kAnyLeader,
      "a node that has copied only a part of its leader's log knows that"};

  void on(const event::Said& said) {
    if (!said.is(TappedKind::ship)) return;
    std::optional<Lsn>& told = copies_[said.peer].told;
    told = std::min(told.value_or(said.frame.mark), said.frame.mark);
  }
  void on(const event::Started& started) { copies_[started.node].told.reset(); }
  void on(const event::Damaged& damage) { copies_[damage.node] = {}; }

  void on(const event::Appended& appended) {
    const DiskLog::Added& added = appended.added;
    if (!is_data(added.op)) return;
    const bool is_restored =
        appended.writing != Ledger::Writing::first && appended.node == evidence().leader();
    if (is_restored || added.record->lsn <= copies_[appended.node].told) [[unlikely]]
      copied(appended.node, added.record->lsn);
  }
  void on(const event::TurnOver& turn) {
    if (!copies_[turn.node].lacked.is_none()) [[unlikely]]
      ask(turn.node);
  }

 private:
  struct Copy {
    // The least high-water mark in the ships to the node's process, so one that it has surely read.
    std::optional<Lsn> told;
    Lsn lacked;  // Such a mark, while the node copies the records up to it.
  };

  [[gnu::noinline]] void copied(NodeId node, Lsn lsn) {
    const Node* running = running_on(node);
    if (running == nullptr || !running->doubt().lasts()) return;
    if (!running->leads()) copies_[node].lacked = copies_[node].told.value_or(lsn);
    if (!evidence().servers->folder(node).mark().loss.lacks_records())
      near_miss("{} has copied {} of a longer log, but its mark would let that pass for the whole",
                node, lsn);
  }

  [[gnu::noinline]] void ask(NodeId node) {
    Lsn& lacked = copies_[node].lacked;
    const Node* running = running_on(node);
    if (log(node).durable_lsn() >= lacked)
      lacked = Lsn();
    else if (running != nullptr && !running->hello().restoring)
      near_miss("{} vouches for its log, although it has not yet copied its leader's up to {}",
                node, lacked);
  }

  PerPeer<Copy> copies_{};
};

}  // namespace quorate::sim
