// The processor that programs see: a Broadwell with two cores, minus the features that the real
// processor lacks.
//
// It does not advertise RDRAND, RDSEED and RDPID, so programs that check CPUID do not use them.
#pragma once

#include <array>
#include <cstdint>

namespace quorate::sim::program {

// What CPUID leaves in eax, ebx, ecx and edx.
std::array<std::uint32_t, 4> identify_processor(std::uint32_t leaf, std::uint32_t subleaf);

}  // namespace quorate::sim::program
