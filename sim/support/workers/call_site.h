// The call that a node is in, for the report if its process dies there.
//
// A cluster records this before each call into a node. In a worker (workers.h), the record is in
// shared memory, which the parent reads if the worker dies. Elsewhere it is never read.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace quorate::sim {

struct CallSite {
  static constexpr std::size_t kMostMessage = 160;

  std::uint32_t node = 0;         // the node whose code is running; 0: none
  std::uint32_t from = 0;         // the sender of the message; 0: there is none
  std::int64_t at_us = 0;         // virtual time
  const char* call = "";          // "on_message"
  const char* refused = nullptr;  // a forbidden thing that the node did (simulated_system.h)
  bool is_in_set_up = false;      // in Cluster::begin(), which is the same for every run
  bool is_brief = false;          // a correct node needs little time and memory for the call
  std::uint64_t slices = 0;       // how often a program's thread, or a node of the store, has run
  std::uint64_t message_bytes = 0;
  char message[kMostMessage] = {};   // the beginning of the message or request
  char obstacle[kMostMessage] = {};  // what holds up the run, for the progress line

  bool is_in_brief_call() const { return node != 0 && is_brief; }
  void set_obstacle(std::string_view words) {
    obstacle[words.copy(obstacle, kMostMessage - 1)] = 0;
  }
  // Records the start of a call. `what` must be a string literal, because the parent process reads
  // it through the pointer.
  void enter(std::uint32_t whose, std::int64_t when_us, const char* what,
             std::string_view about = {}, std::uint32_t sender = 0) {
    node = whose;
    from = sender;
    at_us = when_us;
    call = what;
    message_bytes = about.size();
    if (!about.empty()) std::memcpy(message, about.data(), std::min(about.size(), kMostMessage));
    std::atomic_signal_fence(std::memory_order_seq_cst);  // before anything can crash
  }
  void leave() {
    std::atomic_signal_fence(std::memory_order_seq_cst);
    node = 0;
  }
};

// The CallSite of this process. Never null.
extern CallSite* call_site;

// Returns `bytes` quoted and escaped, on one line. Adds "..." unless `is_whole`.
std::string quoted_bytes(std::string_view bytes, bool is_whole);

// Returns text such as "node-2 in on_message("vote 3" from node-1) at 12.345 ms", or "" if no
// node's code is running.
std::string words(const CallSite& place);

}  // namespace quorate::sim
