// The wrong code of the planted bugs (bug.h). A real node never calls these functions.
#pragma once

#include <span>

#include "core/protocol/node_state.h"
#include "core/protocol/pending_writes.h"
#include "core/protocol/progress.h"

namespace quorate::wrongly {

// Removes the record `lsn` from the leader's log, with all after it.
[[gnu::cold, gnu::noinline]] void forget_record(NodeState& node, Lsn lsn,
                                                std::span<Progress> followers);
// Gives the next wait the deadline of one that has timed out, if both are of one client.
[[gnu::cold, gnu::noinline]] void pass_deadline_on(const QuorumWait& ended, PendingWrites& pending);
// Removes the records after the high-water mark.
[[gnu::cold, gnu::noinline]] void cut_to_mark(NodeState& node, Effects& out);
[[gnu::cold, gnu::noinline]] void apply_again(NodeState& node, const RecordView& record,
                                              Effects& out);

// These two confirm a write without logging it, and return whether they have. The first does so if
// an earlier try is in the log, the second if another client is just writing the same value.
[[gnu::cold, gnu::noinline]] bool confirm_retry(const ReplicatedLog& log,
                                                const ClientRequest& write, Effects& out);
[[gnu::cold, gnu::noinline]] bool confirm_repeated_value(const ReplicatedLog& log,
                                                         const ClientRequest& write, Effects& out);

}  // namespace quorate::wrongly
