#include "sim/program/cpu/real_memory.h"

#include <fcntl.h>
#include <linux/futex.h>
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

#include "sim/program/cpu/processor.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

struct RealMemory::Order {
  enum class Kind : std::uint8_t { run, call, map, fork };

  std::atomic<int> is_open;  // a futex: the helper has yet to carry it out
  Kind kind;
  std::array<long, 6> arguments;
  long result;
  Stop stop;
  Registers registers;
  std::array<char, PATH_MAX> path;
};

namespace {

constexpr std::size_t kMostHelpers = 512;
std::bitset<kMostHelpers> taken_orders;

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

}  // namespace

// One mapping for all, made before the first fork: a helper's child needs an order, too.
RealMemory::Order* RealMemory::orders() {
  static void* const kAll = ::mmap(nullptr, kMostHelpers * sizeof(Order), PROT_READ | PROT_WRITE,
                                   MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (kAll == MAP_FAILED) throw std::bad_alloc();  // NOLINT(performance-no-int-to-ptr)
  return static_cast<Order*>(kAll);
}

RealMemory& RealMemory::operator=(RealMemory&& other) noexcept {
  std::swap(helper_, other.helper_);
  std::swap(order_, other.order_);
  return *this;
}

RealMemory::~RealMemory() {
  if (is_here()) return;
  ::kill(helper_, SIGKILL);
  while (real_call(SYS_wait4, helper_) == -EINTR) {
  }
  taken_orders.reset(order_ - orders());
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
    case Order::Kind::run: order.stop = run_thread(order.registers); break;
    case Order::Kind::call: order.result = real_call(a, b, c, d, e, f); break;
    case Order::Kind::map: order.result = map_here(order.arguments, order.path.data()); break;
    case Order::Kind::fork: order.result = fork_helper(orders() + a, CLONE_PARENT); break;
  }
}

// ---- in the simulator

long RealMemory::ask(Order& order) const {
  order.is_open = 1;
  real_call(SYS_futex, word_of(&order.is_open), FUTEX_WAKE, 1);
  const timespec patience{0, 200'000'000};
  while (order.is_open != 0) {
    if (real_call(SYS_futex, word_of(&order.is_open), FUTEX_WAIT, 1, word_of(&patience)) !=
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

RealMemory RealMemory::fork(Window window) const {
  std::size_t slot = 0;
  while (slot < kMostHelpers && taken_orders[slot]) ++slot;
  if (slot == kMostHelpers)
    throw CannotRun("more than " + std::to_string(kMostHelpers) + " processes run at once");
  Order* const order = orders() + slot;
  order->is_open = 0;
  long child = 0;
  if (is_here()) {
    // Otherwise each page of all other programs, and of our heap, would fault at its next write.
    const Address heap_end = std::max(kOwnHeap, reinterpret_cast<Address>(::sbrk(0)));
    call(SYS_madvise, kOwnHeap, heap_end - kOwnHeap, MADV_DONTFORK);
    call(SYS_madvise, Window::kFirst, window.begin() - Window::kFirst, MADV_DONTFORK);
    call(SYS_madvise, window.begin(), Window::kSize, MADV_DOFORK);
    call(SYS_madvise, window.end(), Window::kEndOfAll - window.end(), MADV_DONTFORK);
    child = fork_helper(order, 0);
    call(SYS_madvise, kOwnHeap, heap_end - kOwnHeap, MADV_DOFORK);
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

Stop RealMemory::run(Registers& registers) const {
  if (is_here()) return run_thread(registers);
  order_->kind = Order::Kind::run;
  order_->registers = registers;
  ask(*order_);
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

long RealMemory::map(Address at, std::uint64_t size, int protection, int flags,
                     const std::string& path, std::uint64_t offset) const {
  const std::array<long, 6> arguments{static_cast<long>(at), static_cast<long>(size), protection,
                                      flags | MAP_NORESERVE, static_cast<long>(offset)};
  if (is_here()) return map_here(arguments, path.c_str());
  order_->kind = Order::Kind::map;
  order_->arguments = arguments;
  order_->path[path.copy(order_->path.data(), PATH_MAX - 1)] = '\0';
  return ask(*order_);
}

bool RealMemory::read(Address from, std::span<char> to) const {
  if (is_here()) return std::memcpy(to.data(), pointer_to(from), to.size()) != nullptr;
  const iovec ours{to.data(), to.size()}, theirs{pointer_to(from), to.size()};
  return ::process_vm_readv(helper_, &ours, 1, &theirs, 1, 0) == std::ssize(to);
}

bool RealMemory::write(Address to, std::span<const char> from) const {
  if (is_here()) return std::memcpy(pointer_to(to), from.data(), from.size()) != nullptr;
  const iovec ours{const_cast<char*>(from.data()), from.size()};
  const iovec theirs{pointer_to(to), from.size()};
  return ::process_vm_writev(helper_, &ours, 1, &theirs, 1, 0) == std::ssize(from);
}

}  // namespace quorate::sim::program
