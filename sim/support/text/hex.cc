#include "sim/support/text/hex.h"

#include <format>  // only here: each unit that uses it takes 3 s longer to compile

namespace quorate::reports {

std::string in_hex(std::uint64_t number, int digits, HexCase letters) {
  return letters == HexCase::upper ? std::format("{:0{}X}", number, digits)
                                   : std::format("{:0{}x}", number, digits);
}

}  // namespace quorate::reports
