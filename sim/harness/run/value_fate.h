// What the nodes' disks show of a value that a read has missed, and how that names the violation.
//
// A run ends at its first wrong answer, so its history seldom shows a permanent loss.
#pragma once

#include <string>

#include "sim/harness/check/verdict.h"

namespace quorate::sim {

struct ValueFate {
  std::string cause = {};  // for Violated::cause_of_loss
  // No file has the value at the end, although one has had it.
  bool is_gone = false;
  // No file has ever had it, as far as a search for its bytes can tell.
  bool is_unseen = false;
  // A program has removed it in a way that a compaction would, too. So the node may still have it,
  // in a compressed snapshot.
  bool may_be_compacted = false;
};

// Returns whether the fate of Violated::missed_value is wanted, and has not been applied yet.
bool needs_fate(const Violated& violated);

// Gives a loss its cause, and renames a stale read whose value is gone.
void apply_fate(const ValueFate& fate, std::size_t nodes, Violated& violated);

// Turns a stale read into a lost write. Does nothing to any other violation.
void rename_as_lost(Violated& violated);

}  // namespace quorate::sim
