// The length of an x86-64 instruction, and the parts that decide it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

struct Instruction {
  static constexpr std::size_t kLongest = 15;
  static constexpr std::uint8_t kFs = 0x64, kGs = 0x65, kEvex = 0x62;

  std::size_t length = 0;  // 0: it is invalid or truncated
  int map = 0;             // 1: after 0x0f; 2: after 0x0f 0x38; 3: after 0x0f 0x3a
  int opcode = 0;
  std::size_t mod_rm_at = 0;       // 0: it has no ModRM
  unsigned rex = 0;                // of a VEX prefix, only the bits X and B
  std::uint8_t vector_prefix = 0;  // the first byte of its VEX or EVEX prefix
  std::uint8_t segment = 0;        // kFs, kGs or 0
  bool has_short_address = false;
};

// Returns the first instruction of `code`.
Instruction decode(std::span<const std::uint8_t> code);

// Returns the length of the first instruction of `code`, or 0 if it is invalid or truncated.
std::size_t instruction_length(std::span<const std::uint8_t> code);

// Returns the offset of each instruction of `function`, and the end of the last one. Empty if the
// instructions do not fill the function exactly, which means that it also contains data.
std::vector<std::size_t> borders_in(std::string_view function);

}  // namespace quorate::sim::program
