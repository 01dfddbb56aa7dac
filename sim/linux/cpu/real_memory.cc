#include "sim/linux/cpu/real_memory.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <bitset>
#include <climits>
#include <csignal>
#include <cstring>
#include <utility>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"

namespace quorate::sim::program {

struct RealMemory::Order {
  enum class Kind : std::uint8_t { run, call, map, fork, copy };

  std::atomic<int> is_open;  // a futex: the helper has yet to carry it out
  Kind kind;
  std::array<long, 6> arguments;
  long result;
  Stop stop;
  ClockReadings clock;
  Registers registers;
  std::array<char, PATH_MAX> path;  // also the buffer of `copy`
};

namespace {

constexpr std::size_t kMostHelpers = 512;
std::bitset<kMostHelpers> taken_orders;
std::int64_t ticks_in_programs = 0;

// From here on the heap holds nothing that a helper needs.
const Address kOwnHeap = page_up(reinterpret_cast<Address>(::sbrk(0)));

long word_of(const void* pointer) { return reinterpret_cast<long>(pointer); }

long map_here(const std::array<long, 6>& arguments, const char* path) {
  const auto [at, size, protection, flags, offset, unused] = arguments;
  if (*path == '\0') return real_call(SYS_mmap, at, size, protection, flags | MAP_ANONYMOUS, -1);
  const long file =
      real_call(SYS_open, word_of(path), (flags & MAP_SHARED) != 0 ? O_RDWR : O_RDONLY);
  if (file < 0) return file;
  const long result = real_call(SYS_mmap, at, size, protection, flags, file, offset);
  real_call(SYS_close, file);
  return result;
}

void advise(Address from, Address to, bool is_inherited) {
  real_call(SYS_madvise, static_cast<long>(from), static_cast<long>(to - from),
            is_inherited ? MADV_DOFORK : MADV_DONTFORK);
}

// The simulator and its helpers take turns, which costs a third as much on one core as on two. Now
// and then the simulator is set free for one turn, so that Linux can move it to an idle core.
class Cores {
 public:
  static void bind(pid_t process, int core) {
    cpu_set_t one{};
    CPU_SET(core, &one);
    ::sched_setaffinity(process, sizeof one, &one);
  }

  int for_next_turn() {
    constexpr int kTurnsPerChoice = 4096;
    if (own_ < 0) {
      ::sched_getaffinity(0, sizeof allowed_, &allowed_);
      own_ = std::max(::sched_getcpu(), 0);
      bind(0, own_);
    }
    const int core = own_;
    if (++turns_ % kTurnsPerChoice == 0) set_free();
    return core;
  }
  void set_free() {
    if (std::exchange(own_, -1) >= 0) ::sched_setaffinity(0, sizeof allowed_, &allowed_);
  }

 private:
  cpu_set_t allowed_{};
  int own_ = -1;
  std::uint64_t turns_ = 0;
} cores;

// Before a fork() of the simulator itself.
void pass_on_all() {
  cores.set_free();
  advise(kLowBegin, kLowEnd, true);
  advise(Window::kFirst, Window::kEndOfAll, true);
}

}  // namespace

void need(long result, const char* what) {
  if (result < 0)
    throw CannotRun(std::string("this machine refuses to ") + what +
                    " a program's memory: " + std::strerror(static_cast<int>(-result)));
}

std::int64_t RealMemory::us_in_programs() {
  return ticks_in_programs * 1'000'000 / kTicksPerSecond;
}

std::size_t RealMemory::helpers() { return taken_orders.count(); }

RealMemory& RealMemory::operator=(RealMemory&& other) noexcept {
  std::swap(helper_, other.helper_);
  std::swap(core_, other.core_);
  std::swap(order_, other.order_);
  return *this;
}

RealMemory::~RealMemory() {
  if (is_here()) return;
  ::kill(helper_, SIGKILL);
  while (real_call(SYS_wait4, helper_) == -EINTR) {
  }
  taken_orders.reset(order_ - orders_);
  if (helpers() == 0) cores.set_free();
}

// ---- in a helper

long RealMemory::fork_helper(Order* order, long flags) {
  const long simulator = real_call((flags & CLONE_PARENT) != 0 ? SYS_getppid : SYS_getpid);
  const long child = real_call(SYS_clone, flags | SIGCHLD);
  if (child != 0) return child;
  real_call(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (real_call(SYS_getppid) != simulator) real_call(SYS_exit_group, 0);
  real_call(SYS_close_range, 0, INT_MAX);
  claim_processor();
  serve(order);
}

void RealMemory::serve(Order* order) {
  for (;;) {
    while (order->is_open == 0) real_call(SYS_futex, word_of(&order->is_open), FUTEX_WAIT, 0);
    carry_out(*order);
    order->is_open = 0;
    real_call(SYS_futex, word_of(&order->is_open), FUTEX_WAKE, 1);
  }
}

void RealMemory::carry_out(Order& order) {
  const auto [a, b, c, d, e, f] = order.arguments;
  switch (order.kind) {
    case Order::Kind::run:
      order.stop = run_thread(order.registers, order.clock, static_cast<int>(a));
      break;
    case Order::Kind::call: order.result = real_call(a, b, c, d, e, f); break;
    case Order::Kind::map: order.result = map_here(order.arguments, order.path.data()); break;
    case Order::Kind::copy: std::memcpy(pointer_to(a), pointer_to(b), c); break;
    case Order::Kind::fork: order.result = fork_helper(orders_ + a, CLONE_PARENT); break;
  }
}

// ---- in the simulator

long RealMemory::ask(Order& order) const {
  if (const int core = cores.for_next_turn(); std::exchange(core_, core) != core)
    Cores::bind(helper_, core);
  order.is_open = 1;
  real_call(SYS_futex, word_of(&order.is_open), FUTEX_WAKE, 1);
  const timespec timeout{0, 200'000'000};
  while (order.is_open != 0) {
    if (real_call(SYS_futex, word_of(&order.is_open), FUTEX_WAIT, 1, word_of(&timeout)) !=
        -ETIMEDOUT)
      continue;
    siginfo_t death{};
    ::waitid(P_PID, helper_, &death, WEXITED | WNOHANG | WNOWAIT);
    if (death.si_pid != 0)
      throw CannotRun("the real process that holds a program's memory was ended by signal " +
                      std::to_string(death.si_status));
  }
  return order.result;
}

RealMemory RealMemory::fork(Window window, bool with_low_memory) const {
  // One mapping for all, made before the first helper: its child needs an order, too. A copy of the
  // simulator makes its own.
  static pid_t orders_are_of = 0;
  if (const pid_t simulator = ::getpid(); orders_are_of != simulator) {
    if (std::exchange(orders_are_of, simulator) == 0) ::pthread_atfork(pass_on_all, {}, {});
    void* const all = ::mmap(nullptr, kMostHelpers * sizeof(Order), PROT_READ | PROT_WRITE,
                             MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (all == MAP_FAILED) throw std::bad_alloc();  // NOLINT(performance-no-int-to-ptr)
    orders_ = static_cast<Order*>(all);
  }
  std::size_t slot = 0;
  while (slot < kMostHelpers && taken_orders[slot]) ++slot;
  if (slot == kMostHelpers)
    throw CannotRun("more than " + std::to_string(kMostHelpers) + " processes run at once");
  Order* const order = orders_ + slot;
  order->is_open = 0;
  long child = 0;
  if (is_here()) {
    // Otherwise each page of all other programs, and of our heap, would fault at its next write.
    const Address heap_end = std::max(kOwnHeap, reinterpret_cast<Address>(::sbrk(0)));
    advise(kOwnHeap, heap_end, false);
    advise(kLowBegin, kLowEnd, with_low_memory);
    advise(Window::kFirst, window.begin(), false);
    advise(window.begin(), window.end(), true);
    advise(window.end(), Window::kEndOfAll, false);
    child = fork_helper(order, 0);
    advise(kOwnHeap, heap_end, true);
  } else {
    order_->kind = Order::Kind::fork;
    order_->arguments[0] = static_cast<long>(slot);
    child = ask(*order_);
  }
  if (child < 0)
    throw CannotRun(std::string("this machine has no process to spare: ") +
                    std::strerror(static_cast<int>(-child)));
  taken_orders.set(slot);
  RealMemory copy;
  copy.helper_ = static_cast<pid_t>(child);
  copy.order_ = order;
  return copy;
}

Stop RealMemory::run(Registers& registers, ClockReadings& clock, int ticks) const {
  const Stop stop =
      is_here() ? run_thread(registers, clock, ticks) : run_there(registers, clock, ticks);
  ticks_in_programs += stop.ticks;
  return stop;
}

Stop RealMemory::run_there(Registers& registers, ClockReadings& clock, int ticks) const {
  order_->kind = Order::Kind::run;
  order_->arguments[0] = ticks;
  order_->clock = clock;
  order_->registers = registers;
  ask(*order_);
  clock = order_->clock;
  registers = order_->registers;
  return order_->stop;
}

long RealMemory::call(long number, Address at, std::uint64_t size, long c, long d, long e) const {
  const auto a = static_cast<long>(at), b = static_cast<long>(size);
  if (is_here()) return real_call(number, a, b, c, d, e);
  order_->kind = Order::Kind::call;
  order_->arguments = {number, a, b, c, d, e};
  return ask(*order_);
}

void RealMemory::move(Address from, std::uint64_t size, Address to) const {
  const long result = call(SYS_mremap, from, size, static_cast<long>(size),
                           MREMAP_MAYMOVE | MREMAP_FIXED, static_cast<long>(to));
  if (result != -EFAULT || size == kPage) return need(result, "move");
  // Before Linux 6.17, one call moves only the pages of one real mapping.
  const std::uint64_t half = page_down(size / 2);
  move(from, half, to);
  move(from + half, size - half, to + half);
}

long RealMemory::map(Address at, std::uint64_t size, int protection, int flags,
                     const std::string& path, std::uint64_t offset) const {
  const std::array<long, 6> arguments{static_cast<long>(at), static_cast<long>(size), protection,
                                      flags | MAP_NORESERVE, static_cast<long>(offset)};
  if (is_here()) return map_here(arguments, path.c_str());
  order_->kind = Order::Kind::map;
  order_->arguments = arguments;
  constexpr std::string_view kOwn = "/proc/self/";
  const std::string there =
      path.starts_with(kOwn) ? "/proc/" + std::to_string(::getpid()) + path.substr(kOwn.size() - 1)
                             : path;
  order_->path[there.copy(order_->path.data(), PATH_MAX - 1)] = '\0';
  return ask(*order_);
}

// For where a sandbox refuses process_vm_readv() and process_vm_writev().
void RealMemory::copy_there(Address to, Address from, std::size_t size) const {
  order_->kind = Order::Kind::copy;
  order_->arguments = {static_cast<long>(to), static_cast<long>(from), static_cast<long>(size)};
  ask(*order_);
}

bool RealMemory::read(Address from, std::span<char> to) const {
  if (is_here()) return std::memcpy(to.data(), pointer_to(from), to.size()) != nullptr;
  const iovec ours{to.data(), to.size()}, theirs{pointer_to(from), to.size()};
  const ssize_t count = ::process_vm_readv(helper_, &ours, 1, &theirs, 1, 0);
  if (count >= 0 || errno == EFAULT) return count == std::ssize(to);
  for (std::size_t at = 0; at < to.size(); at += PATH_MAX) {
    const std::size_t size = std::min<std::size_t>(to.size() - at, PATH_MAX);
    copy_there(word_of(order_->path.data()), from + at, size);
    std::memcpy(&to[at], order_->path.data(), size);
  }
  return true;
}

bool RealMemory::write(Address to, std::span<const char> from) const {
  if (is_here()) return std::memcpy(pointer_to(to), from.data(), from.size()) != nullptr;
  const iovec ours{const_cast<char*>(from.data()), from.size()};
  const iovec theirs{pointer_to(to), from.size()};
  const ssize_t count = ::process_vm_writev(helper_, &ours, 1, &theirs, 1, 0);
  if (count >= 0 || errno == EFAULT) return count == std::ssize(from);
  for (std::size_t at = 0; at < from.size(); at += PATH_MAX) {
    const std::size_t size = std::min<std::size_t>(from.size() - at, PATH_MAX);
    std::memcpy(order_->path.data(), &from[at], size);
    copy_there(to + at, word_of(order_->path.data()), size);
  }
  return true;
}

}  // namespace quorate::sim::program
