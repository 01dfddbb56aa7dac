// The smallest scenario in which replicas under test still fail in the same way.
#pragma once

#include <quorate/test.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/search/shrink.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

// As shrink() of quorate's own nodes. Empty: no check is broken with that seed.
std::optional<Shrunk> shrink_replicas(
    const Testing& testing, const Scenario& scenario, std::uint64_t seed,
    const std::atomic<bool>* interrupted,
    const std::function<void(const std::string& is, std::uint64_t runs)>& progress);

}  // namespace quorate::sim
