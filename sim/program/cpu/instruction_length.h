// The length of an x86-64 instruction.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace quorate::sim::program {

// Of the one with which `code` begins. 0: it is not valid, or does not end within `code`.
std::size_t instruction_length(std::span<const std::uint8_t> code);

}  // namespace quorate::sim::program
