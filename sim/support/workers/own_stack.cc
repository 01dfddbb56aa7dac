#include "sim/support/workers/own_stack.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <sys/mman.h>

#include <csignal>
#include <filesystem>

namespace quorate::sim {

namespace {

// A signal's handler and the kernel's way back from it; or record_stack() and its caller.
constexpr int kFramesOfRecorder = 2;

OwnStack* stack_of_crash = nullptr;

void record_and_die(int signal) {
  stack_of_crash->count = ::backtrace(stack_of_crash->addresses.data(), OwnStack::kMostCalls);
  stack_of_crash->is_of_signal = true;
  std::raise(signal);
}

}  // namespace

std::vector<CodeAddress> OwnStack::in_files() const {
  std::vector<CodeAddress> stack;
  for (int nth = kFramesOfRecorder; nth < count; ++nth) {
    // A call may return to the next line.
    const char* const address = static_cast<const char*>(addresses[static_cast<std::size_t>(nth)]) -
                                (is_of_signal && nth == kFramesOfRecorder ? 0 : 1);
    Dl_info symbol{};
    link_map* object = nullptr;
    if (::dladdr1(address, &symbol, reinterpret_cast<void**>(&object), RTLD_DL_LINKMAP) == 0)
      continue;
    std::error_code none;
    stack.push_back({*object->l_name != '\0'
                         ? object->l_name
                         : std::filesystem::read_symlink("/proc/self/exe", none).string(),
                     reinterpret_cast<std::uintptr_t>(address) - object->l_addr});
  }
  return stack;
}

endings::Frames without_simulator(const endings::Frames& frames) {
  endings::Frames own, at_address;
  for (const endings::Frame& frame : frames) {
    if (frame.origin != endings::Origin::runtime) at_address.push_back(frame);
    if (frame.is_inlined) continue;
    if (!frame.function.starts_with("quorate::"))
      own.insert(own.end(), at_address.begin(), at_address.end());
    else if (!own.empty())
      break;
    at_address.clear();
  }
  return own;
}

[[gnu::noinline]] void record_stack(OwnStack& to) {
  to.count = ::backtrace(to.addresses.data(), OwnStack::kMostCalls);
  to.is_of_signal = false;
}

void record_stack_of_crash(OwnStack& to) {
  constexpr std::size_t kStackBytes = 256 << 10;
  stack_of_crash = &to;
  ::backtrace(to.addresses.data(), 1);  // loads the unwinder, which a handler must not do
  // The crash may have used up the usual stack.
  void* const memory =
      ::mmap(nullptr, kStackBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) return;
  const stack_t stack{.ss_sp = memory, .ss_flags = 0, .ss_size = kStackBytes};
  if (stack_t old{}; ::sigaltstack(nullptr, &old) == 0 && (old.ss_flags & SS_DISABLE) != 0)
    ::sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_handler = record_and_die;
  action.sa_flags = static_cast<int>(SA_ONSTACK | SA_RESETHAND | SA_NODEFER);
  for (const int signal : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP})
    if (struct sigaction old{};
        ::sigaction(signal, nullptr, &old) == 0 && old.sa_handler == SIG_DFL)
      ::sigaction(signal, &action, nullptr);
}

}  // namespace quorate::sim
