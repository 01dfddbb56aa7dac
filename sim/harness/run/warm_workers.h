// A pool of worker processes that live as long as their NodeKind, and receive runs as messages.
//
// They are for nodes that are separate programs, whose set-up takes seconds. Each worker does the
// set-up once, for all runs of a command. A worker that dies is replaced. The workers get equal
// parts of the usable memory as their memory_share().
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/run/runs.h"

namespace quorate::sim {

class WarmWorkers {
 public:
  // `kind` must outlive this object.
  explicit WarmWorkers(const NodeKind& kind);
  ~WarmWorkers();
  WarmWorkers(const WarmWorkers&) = delete;
  WarmWorkers& operator=(const WarmWorkers&) = delete;

  // Like run_all(), but does not repeat runs to check determinism. `order` and on_event are called
  // in this process. `take` may call this function again.
  int run(std::size_t count, const std::function<RunOrder(std::size_t)>& order, const Jobs& jobs,
          const std::function<bool(std::size_t, RunResult&)>& take);

  // Announces the runs that will probably be requested next. While run() waits, idle workers make
  // them in this order, and a later request for the same run reuses the result. A run that has
  // begun is kept until it is requested, or until forget_expected(). The orders must have no
  // on_event.
  void expect(const std::vector<RunOrder>& orders, const Jobs& jobs);
  void forget_expected() { expected_.clear(); }
  // Returns whether a worker has begun this expected run.
  bool has_begun(const RunOrder& order);

 private:
  struct Task;
  struct Slot;

  std::shared_ptr<Task> task_for(const RunOrder& order);
  bool hand_out(const std::shared_ptr<Task>& task);
  std::vector<std::shared_ptr<Task>>::iterator find_expected(const Task& task);
  Slot* free_slot(std::uint32_t avoided);
  void start(Slot& slot);
  void send(Slot& slot);
  void wait();
  void end_if_overdue(Slot& slot) const;
  void tell_progress(const Slot& slot) const;
  void receive(Slot& slot, std::optional<JobResult> job);

  const NodeKind& kind_;
  const std::int64_t usable_bytes_;  // for all workers together
  std::vector<std::unique_ptr<Slot>> slots_;
  std::size_t most_slots_ = 1;
  std::vector<std::shared_ptr<Task>> expected_;
  std::vector<std::pair<Scenario, std::string>> texts_;  // recent scenarios, with their JSON
  std::int64_t looked_at_us_ = 0;
  std::int64_t longest_warm_up_us_ = 0;
};

}  // namespace quorate::sim
