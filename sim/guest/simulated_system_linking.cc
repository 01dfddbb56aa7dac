#include "sim/guest/simulated_system_linking.h"

#include <sys/random.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <random>
#include <utility>

#include "core/base/check.h"
#include "sim/guest/refused_calls.h"

namespace quorate::sim {

namespace {

// Before other constructors: the first of them that asks for the time would crash.
[[gnu::constructor(101)]] void refuse_static_program() {
  if (::dlsym(RTLD_DEFAULT, "malloc") != nullptr) return;
  std::fputs(
      "quorate: a test program can't be linked with -static, because quorate stands in for "
      "functions of the shared C library; -static-libstdc++ and -static-libgcc work\n",
      stderr);
  std::_Exit(2);
}

// Through the C++ library, as a replica would ask.
auto time_and_number_in_a_turn() {
  std::uint64_t dice = 0;
  begin_turn(0, dice);
  const std::pair answers(std::chrono::steady_clock::now(), std::random_device()());
  end_turn();
  return answers;
}

}  // namespace

const char* linking_problem() {
  const auto [now, number] = time_and_number_in_a_turn();
  if (now.time_since_epoch().count() != 0)
    return "replicas would get the real clock, because this program finds the C library's "
           "functions "
           "before quorate's; link quorate into the program or into a library that it links "
           "directly, and do not hide quorate's symbols";
  if (number != time_and_number_in_a_turn().second)
    return "replicas would get a real std::random_device, because this program finds the C++ "
           "library's before quorate's; name quorate first when you link";
  return nullptr;
}

}  // namespace quorate::sim

// libstdc++'s std::random_device asks the processor, not the C library. All its members that are
// not inline are defined here: otherwise -static-libstdc++ would bring in the object file that has
// them, and its definitions would win. In such a program there is no next function to hand on to.
#pragma GCC visibility push(default)
extern "C" {

[[gnu::weak]] void
_ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE(
    void* self, const void* token) {
  static auto* const real = quorate::sim::next<void(void*, const void*)>(__func__);
  if (real != nullptr) real(self, token);
}

// Only libstdc++'s own code for the old std::string refers to this one.
[[gnu::weak]] void _ZNSt13random_device7_M_initEPKcm(void* self, const char* token,
                                                     std::size_t size) {
  static auto* const real = quorate::sim::next<void(void*, const char*, std::size_t)>(__func__);
  if (real != nullptr) real(self, token, size);
}

[[gnu::weak]] void _ZNSt13random_device7_M_finiEv(void* self) {
  static auto* const real = quorate::sim::next<void(void*)>(__func__);
  if (real != nullptr) real(self);
}

[[gnu::weak]] double _ZNKSt13random_device13_M_getentropyEv(const void* self) {
  static auto* const real = quorate::sim::next<double(const void*)>(__func__);
  constexpr double kAllBits = 32;
  return real == nullptr || quorate::sim::in_turn() ? kAllBits : real(self);
}

[[gnu::weak]] unsigned _ZNSt13random_device9_M_getvalEv(void* self) {
  static auto* const real = quorate::sim::next<unsigned(void*)>(__func__);
  if (real != nullptr && !quorate::sim::in_turn()) return real(self);
  unsigned number = 0;
  const ssize_t size = ::getrandom(&number, sizeof number, 0);  // simulated during a turn
  QUORATE_CHECK(size == sizeof number, "the system has random numbers");
  return number;
}

}  // extern "C"
#pragma GCC visibility pop
