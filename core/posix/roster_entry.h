// Condenses a member's addresses, as its cluster file has them, for the roster (env/roster.h).
#pragma once

#include <string_view>

#include "core/env/roster.h"

namespace quorate {

// Looks up no name. A malformed address is not compared.
RosterEntry roster_entry(std::string_view peers, std::string_view clients);

}  // namespace quorate
