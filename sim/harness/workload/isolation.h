// The isolation levels, and the cycles of dependencies that each forbids (Adya: Weak consistency,
// 1999). Without predicates, Adya's repeatable read (PL-2.99) is the same as serializable (PL-3).
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "sim/harness/workload/dependency_graph.h"
#include "sim/harness/workload/version_order.h"

namespace quorate::sim::workload {

// Each level forbids all that the earlier ones do. The strongest promised level applies.
enum class Isolation {
  read_committed,
  snapshot_isolation,
  repeatable_read,
  serializable,
  strict_serializable
};

struct IsolationLevel {
  std::string_view word;
  txn::CycleClass forbids;
};

inline constexpr std::array<IsolationLevel, 5> kIsolationLevels{{
    // by Isolation
    {"read_committed", txn::CycleClass::g1c},
    {"snapshot_isolation", txn::CycleClass::nonadjacent},
    {"repeatable_read", txn::CycleClass::g2_item},
    {"serializable", txn::CycleClass::g2_item},
    {"strict_serializable", txn::CycleClass::real_time},
}};

namespace txn {

// The shortest cycle of the most severe class that the level forbids. Requires that infer_orders()
// has completed `keys`.
Finding find_cycle(const History& history, const std::vector<Key>& keys,
                   const IsolationLevel& level);

}  // namespace txn
}  // namespace quorate::sim::workload
