// Finds a string in a program's files, which may have it plain, in hex, or in Base64.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

enum class Encoding : std::uint8_t { plain, hex, upper_hex, base64 };
inline constexpr std::array kEncodings{Encoding::plain, Encoding::hex, Encoding::upper_hex,
                                       Encoding::base64};

class StoredText {
 public:
  // A value begins with its name, so this many bytes of it are enough to find it.
  static constexpr std::size_t kLongest = 32;

  // Seeks the first kLongest bytes of `text`. In Base64 they may begin at any byte of a longer
  // encoded string. REQUIRES: `text` is not empty.
  StoredText(std::string_view text, Encoding encoding);

  // Returns the offset of a match. One that continues with a byte of `not_next` does not count, so
  // that "c1.1" is not found in "c1.12".
  std::optional<std::size_t> find_in(std::string_view bytes, std::string_view not_next = {}) const;

 private:
  // The string at one alignment.
  struct Form {
    std::string core;           // the digits that have no bit of another byte
    unsigned foreign_bits = 0;  // in the digit before `core`, those of the preceding byte
  };

  // Returns as much of the string and the byte after it as `digits` has.
  std::string decoded(std::string_view digits, unsigned foreign_bits) const;

  std::string text_;
  std::string_view alphabet_;  // empty: plain
  unsigned digit_bits_;
  std::vector<Form> forms_;
};

}  // namespace quorate::sim::program
