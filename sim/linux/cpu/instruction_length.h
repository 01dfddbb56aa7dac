// The length of an x86-64 instruction.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

// Returns the length of the first instruction of `code`, or 0 if it is invalid or truncated.
std::size_t instruction_length(std::span<const std::uint8_t> code);

// Returns the offset of each instruction of `function`, and the end of the last one. Empty if the
// instructions do not fill the function exactly, which means that it also contains data.
std::vector<std::size_t> borders_in(std::string_view function);

}  // namespace quorate::sim::program
