#include "sim/program/cluster/end_rules.h"

namespace quorate::sim::program {

Judgement judge_end(const ProcessEnd& end, const Circumstances& node) {
  const Owner owner = end.owner;
  const Ending ending = end.ending;
  if (owner == Owner::test)
    return ending == Ending::success ? Judgement::ordinary : Judgement::violation;
  const bool is_assertion = ending == Ending::failed_assertion;
  const bool matters = owner == Owner::node || ending == Ending::memory_fault ||
                       (owner == Owner::child && is_assertion);
  const bool obeys = node.is_stopping && (ending == Ending::success || ending == Ending::killed);
  if (!matters || obeys) return Judgement::ordinary;
  if (node.is_damaged) return Judgement::damage;
  if (ending == Ending::memory_fault || ending == Ending::broken_pipe) return Judgement::violation;
  if (node.is_stopping && !is_assertion) return Judgement::sigterm;
  if (node.may_be_removed) return Judgement::removal;
  // It may give up because nobody knows it yet, but it must not panic.
  if (node.is_newcomer && (ending == Ending::success || ending == Ending::code_one))
    return Judgement::newcomer;
  if (node.had_disk_error) return Judgement::disk_error;
  return node.restarts ? Judgement::restarts : Judgement::violation;
}

std::string_view reason_of(Judgement excuse) {
  switch (excuse) {
    case Judgement::damage: return "after damage to its disk";
    case Judgement::sigterm: return "after SIGTERM";
    case Judgement::removal: return "after a removal that may have happened";
    case Judgement::newcomer: return "while it was joining";
    case Judgement::disk_error: return "after an error of its disk";
    case Judgement::restarts: return "under `restarts`";
    case Judgement::ordinary:
    case Judgement::violation: break;
  }
  return {};
}

}  // namespace quorate::sim::program
