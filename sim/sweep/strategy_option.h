// The option --strategy, of `sweep` and of `mistakes --find`.
#pragma once

#include <string>

namespace quorate::cli {

// `when`: what follows the name of the default.
std::string strategy_help(const std::string& when = "");

// The strategy that was `typed`, or if that is empty the `usual` one. Without a swarm there is only
// uniform. Throws BadInput.
std::string parse_strategy(const std::string& typed, bool has_swarm, const std::string& usual);

}  // namespace quorate::cli
