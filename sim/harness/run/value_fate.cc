#include "sim/harness/run/value_fate.h"

#include "sim/harness/workload/history.h"

namespace quorate::sim {

bool needs_fate(const Violated& violated) {
  return (violated.is_loss || violated.may_be_gone) && violated.cause_of_loss.empty();
}

// If the history itself suggests a loss, less evidence is needed: a single node has no other copy.
void apply_fate(const ValueFate& fate, std::size_t nodes, Violated& violated) {
  const bool is_lost = violated.is_loss ? fate.is_gone || (fate.is_unseen && nodes == 1)
                                        : fate.is_gone && !fate.may_be_compacted;
  if (is_lost) rename_as_lost(violated);
  if (is_lost || violated.is_loss) violated.cause_of_loss = fate.cause;
}

void rename_as_lost(Violated& violated) {
  if (violated.anomaly != workload::kStaleRead) return;
  violated.sentence.replace(0, violated.anomaly.size(), workload::kLostWrite);
  violated.anomaly = workload::kLostWrite;
}

}  // namespace quorate::sim
