#include "sim/program/simulated/stored_text.h"

#include <bit>
#include <cstring>
#include <utility>

namespace quorate::sim::program {

namespace {

constexpr unsigned kByteBits = 8;
constexpr std::array<std::string_view, kEncodings.size()> kAlphabets{
    "", "0123456789abcdef", "0123456789ABCDEF",
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"};

}  // namespace

StoredText::StoredText(std::string_view text, Encoding encoding)
    : text_(text.substr(0, kLongest)),
      alphabet_(kAlphabets.at(std::to_underlying(encoding))),
      digit_bits_(alphabet_.empty() ? kByteBits : std::countr_zero(alphabet_.size())) {
  if (alphabet_.empty()) {
    forms_.push_back({text_});
    return;
  }
  unsigned foreign_bits = 0;
  do {
    std::string digits;
    unsigned pending = 0, bits = foreign_bits;
    for (const char byte : text_) {
      pending = pending << kByteBits | static_cast<unsigned char>(byte);
      for (bits += kByteBits; bits >= digit_bits_; bits -= digit_bits_)
        digits += alphabet_[(pending >> (bits - digit_bits_)) % alphabet_.size()];
    }
    forms_.push_back({digits.substr(foreign_bits > 0 ? 1 : 0), foreign_bits});
    foreign_bits = (foreign_bits + kByteBits) % digit_bits_;
  } while (foreign_bits > 0);
}

std::string StoredText::decoded(std::string_view digits, unsigned foreign_bits) const {
  if (alphabet_.empty()) return std::string(digits.substr(0, text_.size() + 1));
  std::string bytes;
  unsigned pending = 0, bits = 0;
  for (const char digit : digits) {
    const std::size_t value = alphabet_.find(digit);
    if (value == alphabet_.npos || bytes.size() > text_.size()) break;
    pending = pending << digit_bits_ | static_cast<unsigned>(value);
    bits += digit_bits_ - std::exchange(foreign_bits, 0);
    if (bits >= kByteBits) bytes += static_cast<char>(pending >> (bits -= kByteBits));
  }
  return bytes;
}

std::optional<std::size_t> StoredText::find_in(std::string_view bytes,
                                               std::string_view not_next) const {
  for (const auto& [core, foreign_bits] : forms_) {
    const std::size_t before_core = foreign_bits > 0 ? 1 : 0;
    for (std::size_t from = before_core; from < bytes.size();) {
      const auto* const found = static_cast<const char*>(
          ::memmem(bytes.data() + from, bytes.size() - from, core.data(), core.size()));
      if (found == nullptr) break;
      from = static_cast<std::size_t>(found - bytes.data()) + 1;
      const std::size_t at = from - 1 - before_core;
      const std::string there = decoded(bytes.substr(at), foreign_bits);
      if (there == text_ || (there.starts_with(text_) && !not_next.contains(there.back())))
        return at;
    }
  }
  return {};
}

}  // namespace quorate::sim::program
