// What do the logs of a cluster hold, and is it the same? For who compares logs of which one has a
// snapshot where another has records.
#pragma once

#include <optional>

#include "core/log/wal.h"
#include "core/protocol/state_machine.h"

namespace quorate::cli {

// The state after the record at that LSN, of a node that elects its leader. Nothing: that LSN isn't
// in the log, or is before its snapshot's, or what the snapshot holds is no state.
std::optional<StateMachine> state_at(const Wal& log, Lsn lsn);
// Equal states are equal bytes.
bool are_alike(const StateMachine& one, const StateMachine& other);

// Up to `end`, where both still have records: the first that are not the same bytes; none: nowhere.
// Requires that both reach as far.
Lsn first_difference(const Wal& one, const Wal& other, Lsn end);

}  // namespace quorate::cli
