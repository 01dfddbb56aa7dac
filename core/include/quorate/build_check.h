// Refuses a program whose parts were compiled so that they can't work together.
//
// The library and its user exchange standard containers, and some flags change their layout without
// the linker noticing. So each file that includes this header, the library's too, records how it
// was compiled. If two differ, the program says so and exits with code 2 before main().
#pragma once

#if __cplusplus < 202002L
#error "quorate needs C++20: compile with -std=c++20 or later"
#endif

#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace quorate::detail {

[[gnu::visibility("default")]] inline const char* first_standard_library = nullptr;

inline bool require_standard_library(const char* name) noexcept {
  if (first_standard_library == nullptr) first_standard_library = name;
  if (std::strcmp(first_standard_library, name) == 0) return true;
  std::fprintf(stderr,
               "quorate: one part of this program was compiled with %s and another with %s, whose "
               "containers differ; build quorate and your code with the same flags\n",
               first_standard_library, name);
  std::_Exit(2);
}

[[maybe_unused]] static const bool kIsBuiltAlike = require_standard_library(
#if defined(_LIBCPP_VERSION)
    "libc++"
#else
    "libstdc++"
#endif
#if defined(_GLIBCXX_DEBUG)
    " -D_GLIBCXX_DEBUG"
#endif
#if defined(_GLIBCXX_USE_CXX11_ABI) && !_GLIBCXX_USE_CXX11_ABI
    " -D_GLIBCXX_USE_CXX11_ABI=0"
#endif
);

}  // namespace quorate::detail
