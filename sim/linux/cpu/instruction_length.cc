#include "sim/linux/cpu/instruction_length.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace quorate::sim::program {

namespace {

// What follows each opcode:
//   .  nothing               m  ModRM                   p  it is a prefix
//   1  a byte                b  ModRM and a byte        v  it begins a VEX or EVEX prefix
//   2  two bytes             d  ModRM and 2 or 4 bytes  x  it is not valid
//   3  three bytes           t  ModRM, and a byte if it is a TEST
//   z  two or four bytes     T  ModRM, and 2 or 4 bytes if it is a TEST
//   4  four bytes            q  two, four or eight bytes
//   a  an address            e  it leads to another map
constexpr std::string_view kFirstMap =
    "mmmm1zxxmmmm1zxe"
    "mmmm1zxxmmmm1zxx"
    "mmmm1zpxmmmm1zpx"
    "mmmm1zpxmmmm1zpx"
    "pppppppppppppppp"
    "................"
    "xxvmppppzd1b...."
    "1111111111111111"
    "bdxbmmmmmmmmmmmm"
    "..........x....."
    "aaaa....1z......"
    "11111111qqqqqqqq"
    "bb2.vvbd3.2..1x."
    "mmmmxxx.mmmmmmmm"
    "1111111144x1...."
    "p.pp..tT......mm";
constexpr std::string_view kSecondMap =  // after 0x0f
    "mmmmx.....x.xm.b"
    "mmmmmmmmmmmmmmmm"
    "mmmmxxxxmmmmmmmm"
    "......x.exexxxxx"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "bbbbmmm.mmxxmmmm"
    "4444444444444444"
    "mmmmmmmmmmmmmmmm"
    "...mbmxx...mbmmm"
    "mmmmmmmmmmbmmmmm"
    "mmbmbbbm........"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm";
static_assert(kFirstMap.size() == 256 && kSecondMap.size() == 256);

// With SIB and displacement.
std::size_t operand_length(std::uint8_t mod_rm, std::uint8_t sib) {
  const int mod = mod_rm >> 6, rm = mod_rm & 7;
  if (mod == 3) return 1;
  const bool has_no_base = mod == 0 && (rm == 4 ? (sib & 7) == 5 : rm == 5);
  return 1 + (rm == 4 ? 1 : 0) + (mod == 1 ? 1 : mod == 2 || has_no_base ? 4 : 0);
}

}  // namespace

Instruction decode(std::span<const std::uint8_t> code) {
  constexpr std::size_t kLongest = Instruction::kLongest;
  std::array<std::uint8_t, 2 * kLongest> bytes{};
  std::copy_n(code.begin(), std::min(code.size(), kLongest), bytes.begin());
  Instruction parts;
  std::size_t at = 0;
  bool is_short = false;
  for (; kFirstMap[bytes[at]] == 'p'; ++at) {
    is_short = is_short || bytes[at] == 0x66;
    parts.has_short_address = parts.has_short_address || bytes[at] == 0x67;
    if (bytes[at] == Instruction::kFs || bytes[at] == Instruction::kGs) parts.segment = bytes[at];
    parts.rex = bytes[at] >> 4 == 4 ? bytes[at] & 15 : 0;
  }
  const bool is_wide = (parts.rex & 8) != 0;
  char shape = kFirstMap[bytes[at++]];
  if (shape == 'v') {
    const std::uint8_t lead = parts.vector_prefix = bytes[at - 1];
    const int map = parts.map = lead == 0xc5 ? 1 : bytes[at] & 7;
    if (lead != 0xc5) parts.rex = ~bytes[at] >> 5 & 3;
    at += lead == 0xc5 ? 1 : lead == 0xc4 ? 2 : 3;
    const char plain = kSecondMap[bytes[at++]];
    shape = map == 3 ? 'b' : map == 1 && (plain == 'b' || bytes[at - 1] == 0x77) ? plain : 'm';
  } else if (shape == 'e') {
    parts.map = 1;
    shape = kSecondMap[bytes[at++]];
    if (shape == 'e') {
      parts.map = bytes[at++ - 1] == 0x38 ? 2 : 3;
      shape = parts.map == 2 ? 'm' : 'b';
    }
  }
  parts.opcode = bytes[at - 1];
  const std::size_t full = is_short && !is_wide ? 2 : 4;
  const bool is_test = (bytes[at] >> 3 & 7) < 2;
  if (std::string_view("mbdtT").contains(shape)) {
    parts.mod_rm_at = at;
    at += operand_length(bytes[at], bytes[at + 1]);
  }
  switch (shape) {
    case 'x': return {};
    case '1':
    case '2':
    case '3':
    case '4': at += shape - '0'; break;
    case 'b': ++at; break;
    case 'd':
    case 'z': at += full; break;
    case 't': at += is_test ? 1 : 0; break;
    case 'T': at += is_test ? full : 0; break;
    case 'q': at += is_wide ? 8 : full; break;
    case 'a': at += parts.has_short_address ? 4 : 8; break;
    default: break;
  }
  parts.length = at;
  return at <= std::min(code.size(), kLongest) ? parts : Instruction();
}

[[gnu::flatten]] std::size_t instruction_length(std::span<const std::uint8_t> code) {
  return decode(code).length;
}

std::vector<std::size_t> borders_in(std::string_view function) {
  const std::span code(reinterpret_cast<const std::uint8_t*>(function.data()), function.size());
  std::vector<std::size_t> borders{0};
  while (borders.back() < code.size()) {
    const std::size_t length = instruction_length(code.subspan(borders.back()));
    if (length == 0) return {};
    borders.push_back(borders.back() + length);
  }
  return borders;
}

}  // namespace quorate::sim::program
