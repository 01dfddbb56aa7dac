#include "sim/harness/explain/crash_stack.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>

#include "sim/harness/run/runner.h"
#include "sim/harness/run/runs.h"
#include "sim/support/workers/shared_memory.h"

namespace quorate::sim {

namespace {

// A worker is a fork, so its addresses are good in the parent.
struct ReturnAddresses {
  static constexpr int kMost = 48;

  std::array<void*, kMost> innermost_first{};
  int count = 0;
};

ReturnAddresses* addresses_of_crash = nullptr;

void keep_addresses(int /*signal*/) {
  ReturnAddresses& kept = *addresses_of_crash;
  kept.count = ::backtrace(kept.innermost_first.data(), ReturnAddresses::kMost);
  ::_exit(1);
}

// On a stack of its own, since the node may have used up the usual one.
void catch_crashes(ReturnAddresses& to) {
  constexpr std::size_t kStackBytes = 256 << 10;
  addresses_of_crash = &to;
  ::backtrace(to.innermost_first.data(), 1);  // loads the unwinder, which a handler must not do
  const stack_t stack{.ss_sp = new char[kStackBytes], .ss_flags = 0, .ss_size = kStackBytes};
  ::sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_handler = keep_addresses;
  action.sa_flags = SA_ONSTACK;
  for (const int signal : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP})
    ::sigaction(signal, &action, nullptr);
}

std::vector<CodeAddress> in_files(const ReturnAddresses& addresses) {
  constexpr int kOfTheHandler = 2;  // itself, and the kernel's way back from it
  std::vector<CodeAddress> stack;
  for (int i = kOfTheHandler; i < addresses.count; ++i) {
    // All but the first are where a call returns to, which may be in the next line.
    const char* const address =
        static_cast<const char*>(addresses.innermost_first[static_cast<std::size_t>(i)]) -
        (i == kOfTheHandler ? 0 : 1);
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

// Keeps what lies between the simulator's call of the node and the node's call of the simulator.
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

}  // namespace

std::vector<std::string> stack_lines(const endings::Frames& frames, std::size_t most) {
  std::vector<std::string> lines;
  bool has_places = false;
  for (const endings::Frame& frame : frames) {
    if (frame.origin == endings::Origin::runtime || lines.size() == most) continue;
    has_places = has_places || frame.source;
    lines.push_back(frame.label);
  }
  if (!lines.empty() && !has_places && most == kCrashFrames)
    lines.emplace_back("(compile with -g for files and lines)");
  return lines;
}

endings::Frames crash_stack(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed) {
  const SharedMemory<ReturnAddresses> addresses;
  const auto run = [&](std::uint64_t) {
    catch_crashes(*addresses);
    Runner(kind).run(scenario, seed);
    return std::string();
  };
  WorkerSettings settings = worker_settings(kind, {});
  settings.restores_image = false;
  run_in_workers(
      1, run, [](JobResult&&) { return false; }, settings);
  return without_simulator(endings::symbolize(in_files(*addresses)));
}

}  // namespace quorate::sim
