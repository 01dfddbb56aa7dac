#include "sim/linux/scheduler/python_start.h"

#include <sys/mman.h>

#include <sys/random.h>
#include <bit>
#include <cstring>
#include <utility>

#include "sim/linux/calls/table.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint32_t kTwisterWords = 624;
constexpr std::size_t kCounterBytes = 4;
using TwisterState = std::array<std::uint32_t, kTwisterWords>;

// The bytes of CPython's generator after that seed: its position, and the state of MT19937 that
// Matsumoto and Nishimura's init_by_array() gives.
std::string generator_after(const TwisterState& seed) {
  TwisterState state{19'650'218};
  const auto before = [&](std::uint32_t at) { return state[at - 1] ^ (state[at - 1] >> 30); };
  for (std::uint32_t at = 1; at < kTwisterWords; ++at) state[at] = 1'812'433'253 * before(at) + at;
  for (std::uint32_t step = 0; step < 2 * kTwisterWords - 1; ++step) {
    const std::uint32_t at = 1 + step % (kTwisterWords - 1);
    state[at] = step < kTwisterWords ? (state[at] ^ (before(at) * 1'664'525)) + seed[step] + step
                                     : (state[at] ^ (before(at) * 1'566'083'941)) - at;
    if (at == kTwisterWords - 1) state[0] = state[at];
  }
  state[0] = 1U << 31;
  return as_string(kTwisterWords) + as_string(state);
}

// The lower bytes of the integer that SystemRandom().randrange(2**24) makes of four bytes. That is
// how the counter of BSON's object ids begins.
std::string counter_from(const std::string& drawn) {
  std::uint32_t bits = 0;
  for (const char byte : drawn) bits = bits << 8 | static_cast<std::uint8_t>(byte);
  return as_string(bits >> 7).substr(0, 3);
}

std::uint64_t wall_clock_ns(const Kernel& kernel, const Machine& machine) {
  const ClockReadings clock = clock_readings(kernel, machine, 0);
  if (clock.next_ns + clock.wall_ahead_ns <= 0) return 0;
  return clock.next_ns + ClockReadings::fraction_ns(clock.next_ns) + clock.wall_ahead_ns;
}

// The two lower digits of a Python integer. The third digit of a time changes once in 36 years.
std::uint64_t python_digits(std::uint64_t number) {
  constexpr std::uint64_t kBase = 1 << 30;
  return (number / kBase % kBase) << 32 | number % kBase;
}

// That time in seconds, in IEEE 754's binary64.
std::uint64_t python_time(std::uint64_t ns) {
  constexpr std::uint64_t kSecond = 1'000'000'000;
  if (ns == 0) return 0;
  const std::uint64_t fixed = (ns / kSecond << 30) + (ns % kSecond << 30) / kSecond;
  const int zeros = std::countl_zero(fixed);
  return (static_cast<std::uint64_t>(1023 + 33 - zeros) << 52) | (fixed << zeros << 1 >> 12);
}

}  // namespace

void Renewables::renew(Kernel& kernel, Machine& machine, const Space& space) const {
  for (const Address at : generators) {
    std::array<char, sizeof(TwisterState)> state{};
    kernel.fill_randomly(machine, state);
    space.write(at + sizeof kTwisterWords, state);
  }
  for (const Bytes& draw : draws) {
    std::string bytes(draw.size, '\0');
    kernel.fill_randomly(machine, bytes);
    for (const Address at : draw.copies) space.write(at, bytes);
  }
  const std::uint64_t now_ns = wall_clock_ns(kernel, machine);
  for (const Address at : times) space.write(at, as_string(python_time(now_ns)));
  for (const Address at : times_ns) space.write(at, as_string(python_digits(now_ns)));
}

bool PythonStart::allows(const Call& call) {
  was_reading_ = std::exchange(is_reading_, false);
  switch (call.thread.registers.rax) {
    case SYS_getdents64:  // the first import, or at the latest the set-up of sys.stdin
    case SYS_ioctl:
      has_runtime_ = true;
      if (is_later_) call.kernel.agenda.now = Time() + kLater;
      return false;
    case SYS_getrandom:
      if (!has_runtime_) return true;  // malloc's key, and the seed of hash()
      if (argument_of(call.thread.registers, 2) == GRND_INSECURE) return true;  // Rust's hash seed
      if (const std::uint64_t size = argument_of(call.thread.registers, 1);
          size < kCounterBytes || size > sizeof(TwisterState))
        return false;
      [[fallthrough]];
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time:
    case SYS_sysinfo: break;
    default: return false;
  }
  if (!has_runtime_) return true;  // mimalloc notes the time, for its statistics
  is_reading_ = true;
  if (readings_ == most_readings_) return false;
  if (call.thread.registers.rax != SYS_clock_gettime || call.thread.registers.rdi == CLOCK_REALTIME)
    readings_of_imports_ = readings_of_imports();
  ++readings_;
  return true;
}

void PythonStart::performed(const Call& call) {
  const Registers& registers = call.thread.registers;
  const std::string opened =
      registers.rax == SYS_openat ? call.text(Path{argument_of(registers, 1)}) : "";
  if (opened.ends_with(".pyc")) readings_of_imports_ = SIZE_MAX;
  if ((opened.ends_with(".pyc") || opened.ends_with(".py")) && !opened.contains("/encodings/"))
    has_imported_ = true;
  if (registers.rax != SYS_getrandom || !is_reading_) return;
  const Address at = argument_of(registers, 0);
  std::string drawn(argument_of(registers, 1), '\0');
  if (!call.space().read(at, drawn)) return;
  if (drawn.size() == sizeof(TwisterState)) {
    generators_[readings_ - 1] = generator_after(call.get<TwisterState>(at));
    return;
  }
  for (char& byte : drawn) byte = static_cast<char>(is_later_ ? ~byte : byte);
  if (drawn.size() == kCounterBytes) drawn[0] &= 0x3f;  // or randrange() may draw again
  call.space().write(at, draws_.emplace_back(drawn));
}

// Python's values are on the heap. The stack has stale readings in its unused parts.
void PythonStart::finish(const Call& next) {
  if (readings_ == 0) return;
  const Space& space = *next.process.space;
  const Registers& registers = next.thread.registers;
  Address begin = 0, end = 0;  // of adjacent regions, which a value may span
  for (const auto& [at, region] : space.regions()) {
    if ((region.protection & PROT_WRITE) == 0 || is_within(registers.rsp, 1, at, region.end))
      continue;
    if (std::exchange(end, region.end) != at) begin = at;
    std::string& bytes = memory_[begin];
    bytes.resize(end - begin);
    space.read(at, std::span(bytes).subspan(at - begin));
  }
  holds_reading_ = was_reading_ && !is_reading_ && registers.rax != SYS_read;
  time_ns_ = wall_clock_ns(next.kernel, next.machine);
}

std::size_t PythonStart::find_generators(Renewables& to) const {
  for (const auto& [reading, unused] : generators_) {
    const std::size_t known = to.generators.size();
    for (const auto& [at, bytes] : memory_)
      if (const std::size_t offset = bytes.find(unused); offset != bytes.npos)
        to.generators.push_back(at + offset);
    if (to.generators.size() != known + 1) return reading;
  }
  return readings_;
}

// Returns whether a copy is in a live object, which begins `header` bytes before with its count of
// references. A free block begins with a pointer, or with zero.
bool PythonStart::find_value(PythonStart& later, const std::string& value,
                             const std::string& flipped, std::size_t header, Renewables& to) const {
  Renewables::Bytes& found = to.draws.emplace_back(Renewables::Bytes{value.size()});
  bool is_alive = false;
  for (const auto& [at, bytes] : memory_) {
    std::string& other = later.memory_[at];
    for (std::size_t offset = header; (offset = bytes.find(value, offset)) < other.size();
         ++offset) {
      if (other.compare(offset, value.size(), flipped) != 0) continue;
      other.replace(offset, value.size(), value);
      found.copies.push_back(at + offset);
      std::uint64_t references = 0;
      std::memcpy(&references, &bytes[offset - header], sizeof references);
      is_alive = is_alive || (references > 0 && references < kPage);
    }
  }
  return is_alive;
}

bool PythonStart::find_draws(PythonStart& later, Renewables& to) const {
  constexpr std::size_t kBytesHeader = 32, kIntegerHeader = 24;
  return std::ranges::equal(draws_, later.draws_, [&](const auto& drawn, const auto& flipped) {
    return find_value(later, drawn, flipped, kBytesHeader, to) ||
           (drawn.size() == kCounterBytes &&
            find_value(later, counter_from(drawn), counter_from(flipped), kIntegerHeader, to));
  });
}

bool PythonStart::find_times(const PythonStart& later, Renewables& to) const {
  constexpr std::uint64_t kRounding = 2;  // in the last place
  const auto is_near = [](std::uint64_t word, std::uint64_t time) {
    return word + kRounding - time <= 2 * kRounding;
  };
  for (const auto& [at, bytes] : memory_) {
    const auto other = later.memory_.find(at);
    if (other == later.memory_.end() || other->second.size() != bytes.size()) return false;
    for (std::size_t offset = 0; offset < bytes.size(); offset += sizeof time_ns_) {
      std::uint64_t word = 0, later_word = 0;
      std::memcpy(&word, &bytes[offset], sizeof word);
      std::memcpy(&later_word, &other->second[offset], sizeof word);
      if (word == later_word) continue;
      if (is_near(word, python_time(time_ns_)) && is_near(later_word, python_time(later.time_ns_)))
        to.times.push_back(at + offset);
      else if (word == python_digits(time_ns_) && later_word == python_digits(later.time_ns_))
        to.times_ns.push_back(at + offset);
      else
        return false;
    }
  }
  return true;
}

}  // namespace quorate::sim::program
