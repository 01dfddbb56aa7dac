// Shortens a long value so that it can still be told from the others that are shown with it.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace quorate::reports {

// Returns `value` whole if it has at most `width` bytes, and otherwise cut: `"the beginning of...`.
// If another value of `all` has the same prefix, the parts that differ are kept, even beyond
// `width`: `"the same<22 bytes>, then one"`. Never cuts within a character. Requires width >= 16.
std::string abbreviated(std::string_view value, std::span<const std::string_view> all,
                        std::size_t width);

// Returns " (6,135 bytes)" if one of the two values is the other, cut off within its padding. A
// screen omits that padding, so they would look alike. Otherwise returns an empty string.
std::string telling_size(std::string_view value, std::span<const std::string_view, 2> both);

}  // namespace quorate::reports
