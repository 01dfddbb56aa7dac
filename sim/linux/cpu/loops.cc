#include "sim/linux/cpu/loops.h"

#include <sys/mman.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <optional>

#include "sim/harness/world/digest.h"
#include "sim/linux/cpu/processor.h"

namespace quorate::sim::program {

namespace {

// An instruction that is followed takes about 8 us, so this adds a twentieth to long computations.
constexpr std::size_t kStepsPerTick = 64;

// States in the outermost frame come first: they belong to the loop itself, not to what it calls.
bool comes_before(const GeneralRegisters& one, const GeneralRegisters& other) {
  if (one.rsp != other.rsp) return one.rsp > other.rsp;
  if (one.rip != other.rip) return one.rip < other.rip;
  return std::memcmp(&one, &other, sizeof one) < 0;
}

class LoopWatch {
 public:
  LoopWatch(const RealMemory& memory, const Regions& regions, Registers& registers,
            ClockReadings& clock)
      : memory_(memory), regions_(regions), registers_(registers), clock_(clock) {}

  // False: the thread has stopped by itself.
  bool run(int ticks) {
    stop = memory_.run(registers_, clock_, ticks);
    return stop.kind == Stop::Kind::interrupted;
  }

  // Requires that it has just run for kTicksBeforeLoops.
  void run_until_it_stops(const std::function<bool()>& gives_up) {
    int ticks = kTicksBeforeLoops;
    for (; ticks < kSpinSeconds * kTicksPerSecond; ticks += std::min(ticks, kLongestWait)) {
      stop = {.kind = Stop::Kind::spins};
      if (gives_up() || !look_for_cycle(kStepsPerTick * std::min(ticks, kLongestWait)) ||
          !run(std::min(ticks, kLongestWait)))
        return;
    }
    if (follow({}, kStepsPerTick * kLongestWait))
      stop = {.kind = Stop::Kind::spins, .address = first_repeated_address()};
  }

  Stop stop;

 private:
  static constexpr int kLongestWait = 32;  // ticks

  // Until the registers are `wanted`, or for `most` instructions. False: it has stopped by itself.
  bool follow(GeneralRegisters wanted, std::size_t most) {
    states_.clear();
    do {
      if (!run(kOneInstruction)) return false;
      states_.push_back(registers_);
    } while (states_.size() < most && registers_ != wanted);
    return true;
  }

  // False: the thread has stopped, by itself or in a cycle.
  bool look_for_cycle(std::size_t longest) {
    const GeneralRegisters first = registers_;
    if (!follow(first, longest)) return false;
    if (registers_ != first) return true;
    const GeneralRegisters least = std::ranges::min(states_, comes_before);
    if (registers_ != least && !follow(least, longest)) return false;
    const std::optional<std::uint64_t> before = digest_of_state();
    if (!follow(least, longest)) return false;
    if (!before || registers_ != std::ranges::min(states_, comes_before) ||
        before != digest_of_state())
      return true;
    stop = {.kind = Stop::Kind::loops};
    return false;
  }

  // Nothing: there is too much to look through, as in a sanitizer's shadow memory.
  std::optional<std::uint64_t> digest_of_state() const {
    Digest digest;
    digest.add(clock_.next_ns);
    digest.add({reinterpret_cast<const Byte*>(&registers_), sizeof(GeneralRegisters)});
    digest.add({reinterpret_cast<const Byte*>(&registers_.vectors), sizeof registers_.vectors});
    ProcessFiles files = memory_.files();
    std::string bytes;
    for (const auto& [at, region] : regions_) {
      if ((region.protection & PROT_WRITE) == 0) continue;
      if (region.end - at > 64 * kGiB) return {};
      for (PageRange run : files.written({at, region.end}, region.shared != 0))
        for (; run.at < run.end; run.at += bytes.size()) {
          bytes.resize(std::min(run.end - run.at, 16 * kPage));
          memory_.read(run.at, bytes);
          digest.add(as_bytes(bytes));
        }
    }
    return digest.value();
  }

  // A branch that the loop takes only now and then must not make a difference.
  Address first_repeated_address() {
    std::ranges::sort(states_, comes_before);
    const auto found = std::ranges::adjacent_find(states_, {}, &GeneralRegisters::rip);
    return found == states_.end() ? 0 : found->rip;
  }

  const RealMemory& memory_;
  const Regions& regions_;
  Registers& registers_;
  ClockReadings& clock_;
  std::vector<GeneralRegisters> states_;  // of the last follow()
};

}  // namespace

void LoopTraps::set(const RealMemory& memory, std::span<const Address> loops) {
  if (std::ranges::equal(loops, replaced_, {}, {}, &std::pair<Address, char>::first)) return;
  ProcessFiles files = memory.files();
  for (; !replaced_.empty(); replaced_.pop_back())
    files.write(replaced_.back().first, {&replaced_.back().second, 1});
  for (const Address at : loops) {
    char first = 0;
    files.read(at, {&first, 1});
    files.write(at, "\xcc");  // INT3
    replaced_.emplace_back(at, first);
  }
}

Stop run_watching_loops(const RealMemory& memory, const Regions& regions, Registers& registers,
                        ClockReadings& clock, std::span<const Address> known, LoopTraps& traps,
                        const std::function<bool()>& gives_up) {
  LoopWatch watch(memory, regions, registers, clock);
  const auto is_known = [&](Address at) { return std::ranges::contains(known, at); };
  if (is_known(registers.rip)) {
    traps.clear(memory);
    if (!watch.run(kOneInstruction)) return watch.stop;
  }
  traps.set(memory, known);
  if (known.empty() || watch.run(kTicksBeforeLoops)) watch.run_until_it_stops(gives_up);
  if (watch.stop.kind != Stop::Kind::fault || watch.stop.signal != SIGTRAP ||
      !is_known(registers.rip - 1))
    return watch.stop;
  --registers.rip;
  return {.kind = Stop::Kind::loops};
}

}  // namespace quorate::sim::program
