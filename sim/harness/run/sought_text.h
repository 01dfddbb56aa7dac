// A string that a report follows through messages, logs and files, whatever their format.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate::sim {

// A number at the end of the string matches only as a whole: "order-1" is not in "order-17".
//
// A key and a number, as in "k3 7", also match if they are stored separately. The number must then
// follow within kReach bytes of the key, and before the next such key.
class SoughtText {
 public:
  static constexpr std::size_t kReach = 256;

  explicit SoughtText(std::string text);

  std::optional<std::size_t> find_in(std::string_view bytes) const;
  // Returns the match and its context as one line. `at` is a result of find_in().
  std::string excerpt(std::string_view bytes, std::size_t at) const;
  const std::string& text() const { return text_; }

 private:
  std::optional<std::size_t> number_after_key(std::string_view rest) const;

  std::string text_;
  std::string key_, number_;  // empty unless `text_` is a key and a number
};

}  // namespace quorate::sim
