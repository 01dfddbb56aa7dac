// Recognises code that a program has copied from one of its files, as V8 does with its built-in
// functions. Such a copy includes the traps of any switch points (space.h) set at that time.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/linux/cpu/region.h"

namespace quorate::sim::program {

struct CopiedCode {
  std::size_t at = 0;    // the offset of the copy in the `bytes` of find_original()
  std::string original;  // the file's bytes, which differ only where the copy has traps
};

// Returns the longest piece of `bytes` around the offset `trap` that, apart from its traps, equals
// code of a file in `regions`. Returns nothing if no match is long enough to rule out chance.
std::optional<CopiedCode> find_original(const Regions& regions, std::string_view bytes,
                                        std::size_t trap);

}  // namespace quorate::sim::program
