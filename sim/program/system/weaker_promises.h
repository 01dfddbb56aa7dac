// The alternative to the promise `linearizable`, as `init` and the screen of a stale read name it.
#pragma once

namespace quorate::sim::program {

inline constexpr const char* kIfReadsMayBeStale =
    R"(if the store is only eventually consistent, set "promises": ["keeps_writes", )"
    R"("replicas_agree"])";

}  // namespace quorate::sim::program
