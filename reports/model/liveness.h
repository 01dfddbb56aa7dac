// The checks of liveness, which fail because something has not happened in time.
#pragma once

#include <string_view>

namespace quorate::reports {

// Decides by the name, because stored results and failure files record only a check's name.
constexpr bool is_liveness_check(std::string_view name) { return name.starts_with("eventually_"); }

}  // namespace quorate::reports
