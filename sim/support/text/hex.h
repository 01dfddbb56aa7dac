// Writes a number in hexadecimal.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::reports {

enum class HexCase : std::uint8_t { lower, upper };

// Returns at least `digits` digits, padded with zeros, and no "0x". A call takes about 100 ns.
std::string in_hex(std::uint64_t number, int digits = 1, HexCase letters = HexCase::lower);

}  // namespace quorate::reports
