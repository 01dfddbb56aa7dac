// A place in the code of a program or library, as addr2line takes it.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::sim {

struct CodeAddress {
  std::string file;
  std::uint64_t address = 0;  // as it was linked, not as it is loaded
};

}  // namespace quorate::sim
