// The checks of liveness, which fail because something has not happened in time.
#pragma once

#include <string_view>

namespace quorate::reports {

// Decides by the name, because stored results and kept failures know nothing else about a check.
constexpr bool is_liveness_check(std::string_view name) { return name.starts_with("eventually_"); }

}  // namespace quorate::reports
