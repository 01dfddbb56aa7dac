// Compares high-water marks with what the disks say is committed.
//
// S14: No node announces or applies a record as committed before it is. The mark that a leader
// sends to one peer never decreases.
#pragma once

#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysMarkIsBacked : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_mark_is_backed", "S14", kElectedLeader,
      "no node announces or applies more than is committed, and a leader's mark never goes back"};

  void on(const event::Started& started) { marks_[started.node] = {}; }
  // A follower whose disk refuses a write falls back to what it has applied, as a restart would.
  void on(const event::Decided<FactKind::disk_refused>& fact) {
    if (world().leads(fact.node).is_none()) marks_[fact.node] = {};
  }
  void on(const event::Decided<FactKind::quorum_reached>& fact) const {
    claims(fact.node, fact.lsn);
  }
  void on(const event::Decided<FactKind::state_rebuilt>& fact) const {
    claims(fact.node, fact.lsn);
  }

  void on(const event::Decided<FactKind::applied>& fact) const {
    if (fact.lsn > ledger().committed() || !ledger().all_in(log(fact.node), fact.lsn))
      violate("{} applied {} before it was committed", fact.node, fact.lsn);
  }

  void on(const event::Said& said) {
    if (!said.leads()) return;
    claims(said.node, said.frame.mark);
    const Lsn before = std::exchange(marks_[said.node][said.peer], said.frame.mark);
    if (said.frame.mark < before)
      violate("the high-water mark of {} goes back from {} to {}", said.node, before,
              said.frame.mark);
  }

 private:
  void claims(NodeId node, Lsn mark) const {
    if (mark > ledger().committed())
      violate("{} has the high-water mark {}, but only {} is committed", node, mark,
              ledger().committed());
  }

  PerPeer<PerPeer<Lsn>> marks_{};  // by node and peer: the last mark sent since the node's start
};

}  // namespace quorate::sim
