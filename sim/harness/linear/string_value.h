// The specification of INCR and APPEND, against which the core's own code is judged.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::linear {

// The error results of an update. They leave the value unchanged.
inline constexpr std::string_view kNotAnInteger = "not_an_integer";
inline constexpr std::string_view kOverflow = "overflow";
inline constexpr std::string_view kTooLong = "too_long";

// The value of a key: `sum` followed by `pieces`. The pieces are views, so that a long value is
// never copied.
struct StringValue {
  bool exists = false;
  std::string sum = {};  // the result of the last increment, if nothing was set since
  std::vector<std::string_view> pieces = {};

  std::size_t size() const;
  bool equals(std::string_view text) const;
  // Both return the result: a number in decimal, or one of the words above.
  std::string increment(std::string_view amount);
  std::string append(std::string_view suffix);
};

}  // namespace quorate::sim::linear
