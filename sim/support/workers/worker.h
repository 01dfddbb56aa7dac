// One worker process, as its parent sees it.
//
// Parent and worker share three things: a slot of memory that says what the worker is doing, a file
// for the worker's stdout and stderr, and a pipe for its answers.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/fd.h"
#include "sim/support/workers/own_stack.h"
#include "sim/support/workers/shared_memory.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim {

class Worker {
 public:
  static constexpr std::uint64_t kNoItem = UINT64_MAX;  // the worker died between two items

  explicit Worker(const WorkerSettings& settings);
  ~Worker() { stop(); }

  // Forks the worker, which calls `body` and then exits. `body` calls run() for each item. Requires
  // !is_alive().
  void start(const std::function<void(Worker& self)>& body);
  // In the worker: runs one item, and sends the result to the parent.
  void run(std::uint64_t item, const Job& job);

  // In the worker: returns what it has printed since the last call.
  std::string take_output();
  // In the worker: sends the results that run() has batched.
  void flush();

  bool is_alive() const { return process_ > 0; }
  const CallSite& call_site_now() const { return slot_->place; }
  void stop();                                    // kills the worker
  int answers() const { return answers_.get(); }  // the descriptor to poll before read()
  // Appends the results that have arrived to `outcomes`. If the worker has died during an item, the
  // last result is for that item, and its `died_after_others` says whether the worker ran others
  // before. A signal that may have come from outside always gives a result, with `killed_by`.
  void read(std::vector<JobResult>& outcomes);
  // Kills the worker if its current run has exceeded a time limit. Call it periodically; `since_ms`
  // is the time since the last call.
  void look(std::int64_t since_ms);

 private:
  struct Slot {
    std::atomic<std::uint64_t> item = 0;
    std::atomic<std::uint64_t> begun = 0;
    std::atomic<bool> is_running = false;
    std::size_t output_taken = 0;  // bytes
    CallSite place;
    OwnStack stack;  // recorded at a fatal signal
  };

  [[noreturn]] void live(const std::function<void(Worker&)>& body, pid_t parent) noexcept;
  std::string output(std::size_t from = 0) const;
  void take_records(std::vector<JobResult>& outcomes);
  void bury(std::vector<JobResult>& outcomes);
  std::int64_t cpu_limit_ms() const;
  void end(Death::Cause cause);

  const WorkerSettings settings_;
  SharedMemory<Slot> slot_;
  Fd output_;
  Fd answers_;  // the pipe: its read end in the parent, its write end in the worker
  pid_t process_ = 0;
  std::int64_t flushed_at_us_ = 0;
  std::string arrived_;             // received bytes that are not yet a whole record
  std::uint64_t parts_ = 0;         // counts send_part() messages from the current process
  std::uint64_t parts_passed_ = 0;  // the parts passed to on_part, from all processes

  // What look() has seen of the run under way.
  std::uint64_t looked_at_ = 0;
  std::int64_t cpu_before_ms_ = 0;
  std::pair<std::int64_t, std::uint64_t> progress_;  // virtual time and slices
  std::int64_t cpu_at_progress_ms_ = 0;              // the CPU time when `progress_` last changed
  std::int64_t asleep_ms_ = 0, asleep_limit_ms_ = 0;
  std::optional<Death::Cause> ended_for_;
};

}  // namespace quorate::sim
