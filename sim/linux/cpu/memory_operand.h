// The memory that an x86-64 instruction uses, apart from the two words at the top of the stack.
#pragma once

#include <optional>

#include "sim/linux/cpu/instruction_length.h"
#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

struct MemoryOperand {
  Address at = 0;
  std::uint64_t size = 0;  // an upper bound; 0: there is no such operand
};

// `code` begins with the bytes of `instruction`. Returns nothing for an instruction whose effects
// go beyond one operand and the general and SSE registers, such as those for strings.
std::optional<MemoryOperand> memory_operand(const Instruction& instruction,
                                            std::span<const std::uint8_t> code,
                                            const Registers& registers);

}  // namespace quorate::sim::program
