// Violations for tests, each named by a place such as "log.c:7" or "a crash".
#pragma once

#include <string>
#include <vector>

#include "sim/harness/check/verdict.h"
#include "sim/support/endings/groups.h"

namespace quorate::sim::failing_run {

using Places = std::vector<std::string>;

inline constexpr const char* kCheck = "always_alive";

inline endings::Finding finding_at(const std::string& place) {
  return {.signature = reports::source_at(place) ? endings::signature_of_line(place)
                                                 : endings::Signature{.kind = place}};
}

inline Violated failing_at(const Places& places) {
  Violated run{kCheck, "", places.front() + " fails", Time()};
  run.finding = finding_at(places.front());
  for (std::size_t i = 1; i < places.size(); ++i)
    run.also.push_back({places[i] + " fails", {}, finding_at(places[i])});
  return run;
}

}  // namespace quorate::sim::failing_run
