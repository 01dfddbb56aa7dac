#include "sim/linux/cpu/memory_operand.h"

#include <algorithm>
#include <cstring>

namespace quorate::sim::program {

namespace {

struct OpcodeRange {
  int map = 0, first = 0, last = 0;
  bool is_only_with_memory = false;
};

constexpr OpcodeRange kUnknownEffects[] = {
    {0, 0x9c, 0x9d},        // PUSHF, POPF
    {0, 0xa0, 0xa7},        // MOV with an absolute address, MOVS, CMPS
    {0, 0xaa, 0xaf},        // STOS, LODS, SCAS
    {0, 0x8f, 0x8f},        // POP to memory, and AMD's prefix XOP
    {0, 0xc8, 0xc8},        // ENTER
    {0, 0xca, 0xcf},        // far returns and interrupts
    {0, 0xd7, 0xdf},        // XLAT, x87
    {0, 0xf1, 0xf1},        // INT1
    {1, 0x01, 0x01},        // system instructions
    {1, 0xa3, 0xa3, true},  // BT, whose offset in a register may reach any address
    {1, 0xab, 0xab, true},  // BTS
    {1, 0xb3, 0xb3, true},  // BTR
    {1, 0xbb, 0xbb, true},  // BTC
    {1, 0xae, 0xae, true},  // FXSAVE, XSAVE
    {1, 0xc7, 0xc7},        // XSAVEC, RDRAND
    {1, 0xf7, 0xf7},        // MASKMOVDQU
    {2, 0x90, 0x93},        // gathers
    {2, 0xf8, 0xf8}};       // MOVDIR64B

std::uint64_t displacement_in(std::span<const std::uint8_t> bytes, bool is_long) {
  if (!is_long) return static_cast<std::uint64_t>(static_cast<std::int8_t>(bytes[0]));
  std::int32_t value = 0;
  std::memcpy(&value, bytes.data(), sizeof value);
  return static_cast<std::uint64_t>(std::int64_t{value});
}

Address effective_address(const Instruction& instruction, std::span<const std::uint8_t> code,
                          const Registers& registers) {
  constexpr unsigned kNoIndex = 4, kHasSib = 4, kNoBase = 5;
  std::size_t at = instruction.mod_rm_at;
  const unsigned mod = code[at] >> 6, rm = code[at] & 7;
  unsigned base = rm;
  Address address = 0;
  if (rm == kHasSib) {
    const unsigned sib = code[++at], index = (sib >> 3 & 7) | (instruction.rex & 2) << 2;
    if (index != kNoIndex) address = registers.*kRegisterByNumber[index] << (sib >> 6);
    base = sib & 7;
  }
  const bool has_base = mod != 0 || base != kNoBase;
  if (has_base)
    address += registers.*kRegisterByNumber[base | (instruction.rex & 1) << 3];
  else if (rm != kHasSib)
    address = registers.rip + instruction.length;
  if (mod != 0 || !has_base) address += displacement_in(code.subspan(at + 1), mod != 1);
  return (instruction.has_short_address ? address & UINT32_MAX : address) +
         (instruction.segment == Instruction::kFs ? registers.fs : 0);
}

}  // namespace

std::optional<MemoryOperand> memory_operand(const Instruction& instruction,
                                            std::span<const std::uint8_t> code,
                                            const Registers& registers) {
  constexpr int kLea = 0x8d, kLeave = 0xc9, kLongNop = 0x1f;
  const int map = instruction.map, opcode = instruction.opcode;
  const bool has_memory = instruction.mod_rm_at != 0 && code[instruction.mod_rm_at] >> 6 != 3;
  const auto includes_it = [&](const OpcodeRange& range) {
    return range.map == map && range.first <= opcode && opcode <= range.last &&
           (has_memory || !range.is_only_with_memory);
  };
  if (instruction.length == 0 || instruction.vector_prefix == Instruction::kEvex ||
      instruction.segment == Instruction::kGs || std::ranges::any_of(kUnknownEffects, includes_it))
    return {};
  if (map == 0 && opcode == kLeave) return MemoryOperand{registers.rbp, 8};
  if (!has_memory || (map == 0 && opcode == kLea) || (map == 1 && opcode == kLongNop))
    return MemoryOperand();
  const std::uint64_t plain_size = map == 0 ? 8 : 16;
  return MemoryOperand{effective_address(instruction, code, registers),
                       instruction.vector_prefix != 0 ? 32 : plain_size};
}

}  // namespace quorate::sim::program
