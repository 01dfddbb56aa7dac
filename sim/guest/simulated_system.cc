#include "sim/guest/simulated_system.h"

#include <sys/random.h>
#include <sys/time.h>
#include <unistd.h>

#include <cmath>
#include <cstdlib>
#include <cstring>
#include <ctime>

#include "core/base/mix.h"
#include "sim/guest/refused_calls.h"

namespace quorate::sim {

SimulatedSystem simulated_system;

namespace {

constexpr std::uint64_t kMostAsked = 10'000'000;

std::uint64_t drawn() { return mix(*simulated_system.dice += 0x9E3779B97F4A7C15u); }

void draw_bytes(void* to, std::size_t size) {
  for (auto* at = static_cast<unsigned char*>(to); size > 0;) {
    const std::uint64_t number = drawn();
    const std::size_t count = size < sizeof(number) ? size : sizeof(number);
    std::memcpy(at, &number, count);
    at += count;
    size -= count;
  }
}

std::int64_t clock_us() {
  if (++simulated_system.clock_asked == kMostAsked)
    refuse(
        "asked the clock ten million times in one call: it stands still until the call returns, so "
        "wait by a timer of the host");
  return simulated_system.now_us;
}

timespec as_timespec(std::int64_t us, std::int64_t since_s) {
  timespec time{};
  const std::int64_t rest = us % 1'000'000;
  time.tv_sec = since_s + us / 1'000'000 - (rest < 0 ? 1 : 0);
  time.tv_nsec = (rest < 0 ? rest + 1'000'000 : rest) * 1000;
  return time;
}

timespec wall_time() {
  return as_timespec(clock_us() + simulated_system.wall_step_us, kFirstWallSecond);
}

bool is_calendar(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
}

}  // namespace

}  // namespace quorate::sim

using namespace quorate::sim;

// Also where the program hides its own symbols: shared libraries must find them.
#pragma GCC visibility push(default)
extern "C" {

// The clock.

int clock_gettime(clockid_t clock, timespec* to) noexcept {
  static auto* const real = next<int(clockid_t, timespec*)>("clock_gettime");
  if (!in_turn()) return real(clock, to);
  *to = is_calendar(clock) ? wall_time() : as_timespec(clock_us(), 0);
  return 0;
}

int gettimeofday(timeval* to, void* zone) noexcept {
  static auto* const real = next<int(timeval*, void*)>("gettimeofday");
  if (!in_turn()) return real(to, zone);
  const timespec time = wall_time();
  *to = {time.tv_sec, time.tv_nsec / 1000};
  return 0;
}

int timespec_get(timespec* to, int base) noexcept {
  static auto* const real = next<int(timespec*, int)>("timespec_get");
  if (!in_turn() || base != TIME_UTC) return real(to, base);
  *to = wall_time();
  return base;
}

time_t time(time_t* to) noexcept {
  static auto* const real = next<time_t(time_t*)>("time");
  if (!in_turn()) return real(to);
  const time_t seconds = wall_time().tv_sec;
  if (to != nullptr) *to = seconds;
  return seconds;
}

clock_t clock() noexcept {
  static auto* const real = next<clock_t()>("clock");
  return in_turn() ? clock_us() : real();
}

// Random numbers.

ssize_t getrandom(void* to, std::size_t size, unsigned flags) {
  static auto* const real = next<ssize_t(void*, std::size_t, unsigned)>("getrandom");
  if (!in_turn()) return real(to, size, flags);
  draw_bytes(to, size);
  return static_cast<ssize_t>(size);
}

int getentropy(void* to, std::size_t size) {
  static auto* const real = next<int(void*, std::size_t)>("getentropy");
  if (!in_turn()) return real(to, size);
  draw_bytes(to, size);
  return 0;
}

std::uint32_t arc4random() noexcept {
  static auto* const real = next<std::uint32_t()>("arc4random");
  return in_turn() ? static_cast<std::uint32_t>(drawn()) : real();
}

void arc4random_buf(void* to, std::size_t size) noexcept {
  static auto* const real = next<void(void*, std::size_t)>("arc4random_buf");
  in_turn() ? draw_bytes(to, size) : real(to, size);
}

std::uint32_t arc4random_uniform(std::uint32_t end) noexcept {
  static auto* const real = next<std::uint32_t(std::uint32_t)>("arc4random_uniform");
  if (!in_turn()) return real(end);
  return end == 0 ? 0 : static_cast<std::uint32_t>(drawn() % end);
}

int rand() noexcept {
  static auto* const real = next<int()>("rand");
  return in_turn() ? static_cast<int>(drawn() & RAND_MAX) : real();
}

void srand(unsigned seed) noexcept {
  static auto* const real = next<void(unsigned)>("srand");
  if (!in_turn()) real(seed);
}

long random() noexcept {
  static auto* const real = next<long()>("random");
  return in_turn() ? static_cast<long>(drawn() & RAND_MAX) : real();
}

void srandom(unsigned seed) noexcept {
  static auto* const real = next<void(unsigned)>("srandom");
  if (!in_turn()) real(seed);
}

long lrand48() noexcept {
  static auto* const real = next<long()>("lrand48");
  return in_turn() ? static_cast<long>(drawn() >> 33) : real();
}

long mrand48() noexcept {
  static auto* const real = next<long()>("mrand48");
  return in_turn() ? static_cast<std::int32_t>(drawn()) : real();
}

double drand48() noexcept {
  static auto* const real = next<double()>("drand48");
  constexpr int kBits = 48;
  return in_turn() ? std::ldexp(static_cast<double>(drawn() >> (64 - kBits)), -kBits) : real();
}

void srand48(long seed) noexcept {
  static auto* const real = next<void(long)>("srand48");
  if (!in_turn()) real(seed);
}

// libc++'s std::random_device; that of libstdc++ is in simulated_system_linking.cc.
[[gnu::weak]] unsigned _ZNSt3__113random_deviceclEv(void* self) {
  static auto* const real = next<unsigned(void*)>("_ZNSt3__113random_deviceclEv");
  return in_turn() ? static_cast<unsigned>(drawn()) : real(self);
}

}  // extern "C"
#pragma GCC visibility pop
