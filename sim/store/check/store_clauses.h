// The titles of the clauses that the store guarantees. A test compares them with the manual.
#pragma once

#include <span>

#include "sim/check/checker.h"

namespace quorate::sim {

std::span<const Clause> store_clauses();

}  // namespace quorate::sim
