// Decides which saved failure covers which failure of a sweep, and whether that one is known. The
// result gets the answers as fields, so no report compares two failures.
#pragma once

#include "reports/model/sweep_result.h"

namespace quorate::sim {

// Returns whether a known file of either would cover both. Each is a failure, or a saved one.
template <class One, class Other>
bool are_one_group(const One& one, const Other& other) {
  return one.check == other.check &&
         (one.place == other.place || (one.signature && other.signature &&
                                       is_same_group(compare(*one.signature, *other.signature))));
}

// Returns the failure of the sweep's seeds that `kept` covers, or null.
const reports::Failure* covered_failure(const reports::KeptFailure& kept,
                                        const reports::SweepResult& sweep);

// Sets the links in each failure and each saved failure. Call it after any change to either list.
void link_failures(reports::SweepResult& sweep);

}  // namespace quorate::sim
