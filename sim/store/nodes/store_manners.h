// How the clients of the store behave.
#pragma once

#include "sim/harness/client/script.h"
#include "sim/harness/workload/edge_cases.h"

namespace quorate::sim {

extern const ValueFormat kStoreValues;

// For the profile ack_quorum.
inline constexpr Manners kPlainManners{
    .only_node = NodeId(1), .patience = milliseconds(2000), .pause = milliseconds(10)};
// For the profile replicated_log. The wait for a silent node must exceed the longest pause.
inline constexpr Manners kSessionManners{.retry = Retry::with_session,
                                         .longest_pause = milliseconds(160),
                                         .leaves_silent_after = milliseconds(200),
                                         .has_readers = true};

inline const Manners& manners_of(bool elects) { return elects ? kSessionManners : kPlainManners; }

inline void equip_for_store(ClientsSettings& clients, bool elects) {
  clients.manners = manners_of(elects);
  clients.has_cas = elects;
  clients.keeps_values_short = !elects;
  clients.values = &kStoreValues;
}

}  // namespace quorate::sim
