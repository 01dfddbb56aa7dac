// How the clients of the store behave.
#pragma once

#include "sim/client/edge_cases.h"
#include "sim/client/manners.h"

namespace quorate::sim {

extern const ValueFormat kStoreValues;

// Of the profile ack_quorum.
inline constexpr Manners kPlainManners{.only_node = NodeId(1),
                                       .patience = milliseconds(2000),
                                       .pause = milliseconds(10),
                                       .has_cas = false,
                                       .keeps_values_short = true,
                                       .values = &kStoreValues};
// Of the profile replicated_log.
inline constexpr Manners kSessionManners{.retry = Retry::with_session,
                                         .longest_pause = milliseconds(160),
                                         .has_readers = true,
                                         .values = &kStoreValues};
inline const Manners& manners_of(const Scenario& scenario) {
  return scenario.elects ? kSessionManners : kPlainManners;
}

}  // namespace quorate::sim
