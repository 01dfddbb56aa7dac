// What a backend records about threads that wait or are held, for the report of a hang or a race.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/support/endings/code_address.h"
#include "sim/support/endings/wait_kind.h"

namespace quorate::sim {

using CodeStack = std::vector<CodeAddress>;  // the innermost frame first

struct ThreadWait {
  std::string words;        // "kv [100] has waited in poll() since 252.952 ms"
  std::uint64_t event = 0;  // the event after which the thread waits; 0: none
  CodeStack stack = {};
  endings::WaitKind kind = endings::WaitKind::remark;
};

// A thread that is held, or that runs while another one is.
struct SeenThread {
  std::string process;
  std::string name;  // empty: it has none
  int id = 0;
  bool is_main = false;  // the main thread of its process
  bool is_of_runtime = false;
  bool has_ended = false;
  // The thread's stack at its calls, in order. A thread that has not begun has its creator's stack.
  std::vector<CodeStack> stacks = {};
  Duration slept = {};  // the thread's longest sleep or timeout that expired
  CodeStack stack_of_sleep = {};
};

// The goroutine that is late because a thread was held within Go's scheduler.
struct LateGoroutine {
  CodeStack stack = {};      // empty: there is none, or it is not known
  bool was_running = false;  // the thread was working for it; otherwise it waited for a thread

  // These serve the search for it while the hold lasts.
  std::uint64_t list = 0;  // the address of the runtime's list of goroutines; 0: no search
  std::uint32_t looks = 0;
  std::map<std::uint64_t, Time> runnable_since = {};  // by the goroutine and its place
  Duration longest_wait = {};
};

// A thread that a fault suspended. Only a fault's last kMostNamed listed holds are recorded.
struct HeldThread {
  static constexpr std::size_t kMostNamed = 3;

  std::string words;        // "postgres [107] held for 3.000 ms after kill()"
  std::uint64_t event = 0;  // the event after which the thread is held; 0: none
  CodeStack stack;
  std::uint32_t fault = 0, nth = 0;
  std::uint32_t machine = 0;
  Time until;  // the end of the hold, on the clock of that machine's kernel
  std::map<std::string, std::vector<std::string>> calls_of_others = {};  // by thread
  SeenThread thread = {};
  bool was_woken = false;  // the thread was woken in the call after which it is held
  std::vector<SeenThread> others = {};
  LateGoroutine goroutine = {};
};

}  // namespace quorate::sim
