#include "sim/linux/scheduler/late_goroutine.h"

#include <algorithm>
#include <optional>

#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/support/endings/origins.h"

namespace quorate::sim::program {

namespace {

// These bound the cost of one hold.
constexpr std::size_t kMostGoroutines = 2000, kMostLooks = 200, kMostBssWords = 1 << 20;

// Empty if the memory can't be read.
std::vector<Address> words_at(const Space& space, Address at, std::size_t count) {
  std::vector<Address> words(count);
  if (!space.read(at, {reinterpret_cast<char*>(words.data()), count * sizeof(Address)})) return {};
  return words;
}

// The beginning of a runtime.g. The runtime's assembly and cgo depend on its first fields, so they
// have not moved since Go 1.4.
class Goroutine {
 public:
  // Returns nullopt unless a goroutine is at that address. Each one has a pointer to itself.
  static std::optional<Goroutine> at(const Space& space, Address address) {
    Goroutine one;
    one.words_ = words_at(space, address, kWords);
    if (one.words_.empty() || one.words_[kSelf] != address) return {};
    return one;
  }

  Address address() const { return words_[kSelf]; }
  Address machine() const { return words_[kMachine]; }  // its runtime.m, while it runs
  // Changes when the goroutine gets to another place.
  std::uint64_t place() const { return mix(address() + mix(words_[kSp] + mix(words_[kPc]))); }

  // The fields before the status differ between releases. It is the second one after `stktopsp`,
  // which points to the top of the stack.
  bool is_runnable() const {
    constexpr Address kNearTop = 128;
    constexpr std::uint32_t kRunnable = 1;
    for (const std::size_t top : {kLastStackTop, kLastStackTop - 1})
      if (words_[kStackEnd] - words_[top] < kNearTop)
        return static_cast<std::uint32_t>(words_[top + 2]) == kRunnable;
    return false;
  }

  // Empty unless the stack has the user's code. `thread` is any thread of the process.
  CodeStack users_stack(const Process& process, Thread thread) const {
    thread.registers.rsp = words_[kSp];
    thread.registers.rip = words_[kPc];
    CodeStack frames = stack_of(process, thread).frames;
    if (!std::ranges::contains(frames, endings::Origin::user, endings::origin_of_frame)) return {};
    return frames;
  }

 private:
  static constexpr std::size_t kStackEnd = 1, kMachine = 6, kSp = 7, kPc = 8, kSelf = 9,
                               kLastStackTop = 17, kWords = 20;

  std::vector<Address> words_;
};

// Go keeps the present goroutine in r14. On the scheduler's stack that is the thread's own g0, and
// the user's goroutine is the other one with which the runtime.m is linked both ways.
std::optional<Goroutine> goroutine_served_by(const Space& space, const Thread& thread) {
  constexpr std::size_t kWordsOfMachine = 32;
  const std::optional<Goroutine> own = Goroutine::at(space, thread.registers.r14);
  if (!own) return {};
  for (const Address word : words_at(space, own->machine(), kWordsOfMachine))
    if (auto other = Goroutine::at(space, word);
        other && word != own->address() && other->machine() == own->machine())
      return other;
  return {};
}

// Returns the address of runtime.allgs, or 0. Programs are often stripped, but it is the only
// variable that is a slice of goroutines.
Address find_goroutine_list(const Space& space, const std::string& file, Address code) {
  const Elf64_Shdr bss = InstalledFile::at(file)->section(".bss");
  const Address begin = bss.sh_addr + load_bias_at(space, code);
  const std::vector<Address> words =
      words_at(space, begin, std::min<std::size_t>(bss.sh_size / sizeof(Address), kMostBssWords));
  for (std::size_t nth = 0; nth + 2 < words.size(); ++nth) {
    const Address items = words[nth], size = words[nth + 1], capacity = words[nth + 2];
    if (size < 2 || size > capacity || capacity > 2 * size + 1) continue;
    const std::vector<Address> first = words_at(space, items, 2);
    if (!first.empty() && Goroutine::at(space, first[0]) && Goroutine::at(space, first[1]))
      return begin + nth * sizeof(Address);
  }
  return 0;
}

}  // namespace

LateGoroutine late_goroutine_of(const Process& process, const Thread& thread, Time now) try {
  const CodeStack frames = stack_of(process, thread).frames;
  if (frames.empty() || !frames.back().function.starts_with("runtime.") ||
      std::ranges::contains(frames, endings::Origin::user, endings::origin_of_frame))
    return {};
  if (const std::optional<Goroutine> served = goroutine_served_by(*process.space, thread))
    if (CodeStack stack = served->users_stack(process, thread); !stack.empty())
      return {.stack = std::move(stack), .was_running = true};
  LateGoroutine late{
      .list = find_goroutine_list(*process.space, frames.back().file, thread.registers.rip)};
  look_at_goroutines(process, thread, now, late);
  return late;
} catch (const CallFails&) {  // a damaged executable
  return {};
}

void look_at_goroutines(const Process& process, const Thread& thread, Time now,
                        LateGoroutine& late) {
  if (late.list == 0 || ++late.looks > kMostLooks) return;
  const Space& space = *process.space;
  const std::vector<Address> slice = words_at(space, late.list, 2);
  if (slice.empty()) return;
  const std::map<std::uint64_t, Time> before = std::exchange(late.runnable_since, {});
  for (const Address address : words_at(space, slice[0], std::min(slice[1], kMostGoroutines))) {
    const std::optional<Goroutine> one = Goroutine::at(space, address);
    if (!one || !one->is_runnable()) continue;
    const auto earlier = before.find(one->place());
    const Time since = late.runnable_since[one->place()] =
        earlier == before.end() ? now : earlier->second;
    if (!late.stack.empty() && now - since <= late.longest_wait) continue;
    if (CodeStack stack = one->users_stack(process, thread); !stack.empty()) {
      late.stack = std::move(stack);
      late.longest_wait = now - since;
    }
  }
}

}  // namespace quorate::sim::program
