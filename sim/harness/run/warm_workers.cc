#include "sim/harness/run/warm_workers.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <deque>
#include <map>
#include <system_error>
#include <utility>

#include "sim/harness/fault/tour.h"
#include "sim/harness/run/brancher.h"
#include "sim/harness/run/packed_result.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/workers/kept_memory.h"
#include "sim/support/workers/supervisor.h"
#include "sim/support/workers/usable_processors.h"
#include "sim/support/workers/wall_clock.h"
#include "sim/support/workers/worker.h"

namespace quorate::sim {

struct WarmOrder {
  std::string file;
  std::string scenario;               // as JSON
  std::int64_t most_value_bytes = 0;  // these six are from NodeKind::fit(), and have no key
  NodeSet applying_nodes = 0;
  std::map<std::string, ServingNodes> serving_nodes;
  std::vector<Site> sites;
  std::vector<Tour> tours;
  std::vector<std::uint64_t> harmless_signs;
  std::uint64_t seed = 0;
  RunOptions options;
};

void members(Packing& each, WarmOrder& of) {
  each.all_of(of, of.file, of.scenario, of.most_value_bytes, of.applying_nodes, of.serving_nodes,
              of.sites, of.tours, of.harmless_signs, of.seed, of.options);
}

namespace {

constexpr std::size_t kMostScenarios = 32;  // whose text is remembered, at either end

// Throws ScenarioError if no file could hold the scenario.
std::string faithful_text(const ScenarioFormat& format, const Scenario& scenario) {
  std::string text = write_scenario(format, scenario);
  Scenario read = read_scenario(format, text, scenario.file);
  read.offers.most_value_bytes = scenario.offers.most_value_bytes;
  read.offers.applying_nodes = scenario.offers.applying_nodes;
  read.offers.serving_nodes = scenario.offers.serving_nodes;
  read.offers.sites = scenario.offers.sites;
  read.offers.tours = scenario.offers.tours;
  read.offers.harmless_signs = scenario.offers.harmless_signs;
  QUORATE_CHECK(read == scenario, "a worker gets all of a scenario");
  return text;
}

// False: the other end has gone.
template <class Transfer>
bool transfer_all(Transfer transfer, int socket, char* bytes, std::size_t size) {
  while (size > 0) {
    const ssize_t count = transfer(socket, bytes, size, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    bytes += count;
    size -= static_cast<std::size_t>(count);
  }
  return true;
}

// The life of a worker.
void serve(Worker& self, int socket, const NodeKind& kind, const std::atomic<bool>& is_abandoned,
           const std::atomic<std::int64_t>& bytes_per_worker) {
  keep_freed_memory();
  std::signal(SIGINT, SIG_IGN);  // the parent decides what becomes of the run
  Brancher brancher(kind);
  std::map<std::pair<std::string, std::string>, Scenario> known;
  std::string bytes(sizeof(std::size_t), '\0');
  const auto run = [&](std::uint64_t) {
    auto order = unpacked<WarmOrder>(bytes);
    memory_share() = bytes_per_worker;
    if (known.size() > kMostScenarios) known.clear();
    const auto [entry, is_new] = known.try_emplace({order.file, order.scenario});
    if (is_new) entry->second = read_scenario(kind.format(), order.scenario, order.file);
    entry->second.offers.most_value_bytes = order.most_value_bytes;
    entry->second.offers.applying_nodes = order.applying_nodes;
    entry->second.offers.serving_nodes = std::move(order.serving_nodes);
    entry->second.offers.sites = std::move(order.sites);
    entry->second.offers.harmless_signs = std::move(order.harmless_signs);
    // A paused run points into the tours, which are the same in every order.
    if (!entry->second.offers.tours && !order.tours.empty())
      entry->second.offers.tours = std::make_shared<std::vector<Tour>>(std::move(order.tours));
    order.options.on_event = [](const RunEvent& event) { send_part(packed(event)); };
    order.options.is_abandoned = &is_abandoned;
    return packed(brancher.run({entry->second, order.seed, order.options}));
  };
  while (transfer_all(::recv, socket, bytes.data(), bytes.size())) {
    bytes.resize(unpacked<std::size_t>(bytes));
    if (!transfer_all(::recv, socket, bytes.data(), bytes.size())) return;
    self.run(0, run);
    bytes.resize(sizeof(std::size_t));
  }
}

}  // namespace

struct WarmWorkers::Task {
  WarmOrder order;
  std::int64_t began_us = wall_us();
  std::int64_t set_up_at_us = began_us, longest_us = INT64_MAX;
  int attempts = 0;
  int killed_by = 0;  // the signal that has ended an earlier one
  std::uint64_t events_told = 0;
  std::optional<RunResult> result = {};

  bool has_begun() const { return attempts > 0 || result; }
};

struct WarmWorkers::Slot {
  std::uint32_t number = 0;        // as in RunResult::worker
  std::unique_ptr<Worker> worker;  // null: none is alive
  Fd orders;
  SharedMemory<std::atomic<bool>> is_abandoned;
  SharedMemory<std::atomic<std::int64_t>> memory_share;
  bool is_busy = false;
  std::weak_ptr<Task> task;  // expired: nobody waits for its result
};

WarmWorkers::WarmWorkers(const NodeKind& kind)
    : kind_(kind), usable_bytes_(std::min(usable_memory(), memory_share())) {}
WarmWorkers::~WarmWorkers() = default;

int WarmWorkers::run(std::size_t count, const std::function<RunOrder(std::size_t)>& order,
                     const Jobs& jobs, const std::function<bool(std::size_t, RunResult&)>& take) {
  constexpr std::size_t kWindowPerJob = 64;  // how far others may be ahead of a run that takes long
  const std::size_t at_once = std::min(static_cast<std::size_t>(std::max(jobs.count, 1)), count);
  most_slots_ = std::max(most_slots_, at_once);
  std::deque<std::shared_ptr<Task>> open;
  const auto is_running = [](const auto& task) { return !task->result; };
  for (std::size_t taken = 0; taken < count && !jobs.is_interrupted();) {
    if (Supervisor::calls_off()) break;
    if (!open.empty() && open.front()->result) {
      RunResult result = std::move(*open.front()->result);
      open.pop_front();
      if (!take(taken++, result)) break;
      continue;
    }
    while (taken + open.size() < count && open.size() < kWindowPerJob * at_once &&
           std::cmp_less(std::ranges::count_if(open, is_running), at_once)) {
      std::shared_ptr<Task> task = task_for(order(taken + open.size()));
      task->longest_us = jobs.longest_run_us;
      const auto expected = find_expected(*task);
      if (expected != expected_.end()) task = *expected;
      if (!task->has_begun() && !hand_out(task)) break;
      if (expected != expected_.end()) expected_.erase(expected);
      open.push_back(std::move(task));
    }
    if (!open.empty() && open.front()->result) continue;
    for (const std::shared_ptr<Task>& task : expected_)
      if (!task->has_begun() && !hand_out(task)) break;
    wait();
  }
  return static_cast<int>(std::min(at_once, most_slots_));
}

void WarmWorkers::expect(const std::vector<RunOrder>& orders, const Jobs& jobs) {
  most_slots_ = std::max(most_slots_, static_cast<std::size_t>(jobs.count));
  std::erase_if(expected_, [](const auto& task) { return !task->has_begun(); });
  for (const RunOrder& order : orders) {
    const std::shared_ptr<Task> task = task_for(order);
    task->longest_us = jobs.longest_run_us;
    if (!task->result && find_expected(*task) == expected_.end()) expected_.push_back(task);
  }
}

bool WarmWorkers::has_begun(const RunOrder& order) {
  const auto expected = find_expected(*task_for(order));
  return expected != expected_.end() && (*expected)->has_begun();
}

auto WarmWorkers::find_expected(const Task& task) -> std::vector<std::shared_ptr<Task>>::iterator {
  return std::ranges::find_if(expected_, [&order = task.order](const auto& one) {
    return one->order.seed == order.seed && one->order.file == order.file &&
           packed(one->order) == packed(order);
  });
}

// Returns false if no worker is free.
bool WarmWorkers::hand_out(const std::shared_ptr<Task>& task) {
  Slot* const slot = free_slot(task->order.options.avoids_worker);
  if (slot == nullptr) return false;
  task->began_us = task->set_up_at_us = wall_us();
  slot->task = task;
  try {
    send(*slot);
    return true;
  } catch (const std::system_error&) {  // no more processes or descriptors
    if (slots_.size() <= 2 || slot != slots_.back().get()) throw;
    slots_.pop_back();
    most_slots_ = slots_.size();
    return false;
  }
}

std::shared_ptr<WarmWorkers::Task> WarmWorkers::task_for(const RunOrder& order) try {
  if (texts_.size() > kMostScenarios) texts_.clear();
  auto known = std::ranges::find(
      texts_, order.scenario, [](const auto& one) -> auto& { return one.first; });
  if (known == texts_.end())
    known = texts_.emplace(known, order.scenario, faithful_text(kind_.format(), order.scenario));
  return std::make_shared<Task>(
      Task{{order.scenario.file, known->second, order.scenario.offers.most_value_bytes,
            order.scenario.offers.applying_nodes, order.scenario.offers.serving_nodes,
            order.scenario.offers.sites,
            order.scenario.offers.tours ? *order.scenario.offers.tours : std::vector<Tour>(),
            order.scenario.offers.harmless_signs, order.seed, order.options}});
} catch (const ScenarioError& error) {  // a search has left the limits of a key
  return std::make_shared<Task>(Task{.order = {}, .result = without_verdict(error.what())});
}

// A worker that is warm already, if one is idle. Null: all are busy.
WarmWorkers::Slot* WarmWorkers::free_slot(std::uint32_t avoided) {
  constexpr std::int64_t kCostlyWarmUpUs = 1'000'000;  // is not repeated just for a second run
  constexpr std::int64_t kBytesForTwoWorkers = 1500 << 20;
  if (most_slots_ == 1 &&
      (longest_warm_up_us_ > kCostlyWarmUpUs || usable_bytes_ < kBytesForTwoWorkers))
    avoided = 0;
  Slot* cold = nullptr;
  for (const auto& slot : slots_) {
    if (slot->is_busy || slot->number == avoided) continue;
    if (slot->worker) return slot.get();
    cold = slot.get();
  }
  if (cold != nullptr || slots_.size() >= std::max<std::size_t>(most_slots_, avoided != 0 ? 2 : 1))
    return cold;
  slots_.push_back(std::make_unique<Slot>());
  slots_.back()->number = static_cast<std::uint32_t>(slots_.size());
  return slots_.back().get();
}

void WarmWorkers::start(Slot& slot) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw std::system_error(errno, std::generic_category(), "no socket to a process");
  slot.orders = Fd(ends[0]);
  const Fd theirs(ends[1]);
  WorkerSettings settings = worker_settings(kind_, {});
  settings.on_part = [&slot](std::string_view part) {
    const auto event = unpacked<RunEvent>(part);
    const std::shared_ptr<Task> waiting = slot.task.lock();
    if (!waiting || event.number <= waiting->events_told) return;
    waiting->events_told = event.number;
    waiting->order.options.on_event(event);
  };
  slot.worker = std::make_unique<Worker>(settings);
  slot.worker->start([&](Worker& self) {
    serve(self, theirs.get(), kind_, *slot.is_abandoned, *slot.memory_share);
  });
}

void WarmWorkers::send(Slot& slot) {
  const std::shared_ptr<Task> task = slot.task.lock();
  if (!slot.worker) start(slot);
  ++task->attempts;
  slot.is_busy = true;
  *slot.is_abandoned = false;
  *slot.memory_share = usable_bytes_ / static_cast<std::int64_t>(most_slots_);
  std::string bytes = packed(packed(task->order));  // with its size before it
  // If the worker has died, wait() learns of it.
  transfer_all(::send, slot.orders.get(), bytes.data(), bytes.size());
}

// Returns when something has come, or after a while. Ends runs that hang.
void WarmWorkers::wait() {
  constexpr std::int64_t kEveryMs = 100;
  std::vector<pollfd> polled;
  for (const auto& slot : slots_) {
    if (slot->task.expired()) *slot->is_abandoned = true;
    polled.push_back({slot->worker ? slot->worker->answers() : -1, POLLIN, 0});
  }
  ::poll(polled.data(), polled.size(), kEveryMs);
  const bool looks = wall_us() - looked_at_us_ >= kEveryMs * 1000;
  if (looks) looked_at_us_ = wall_us();
  for (const auto& slot : slots_) {
    if (!slot->worker) continue;
    std::vector<JobResult> jobs;
    if (polled[slot->number - 1].revents != 0) slot->worker->read(jobs);
    if (!jobs.empty()) {
      receive(*slot, std::move(jobs.front()));
    } else if (!slot->worker->is_alive()) {
      receive(*slot, {});
    } else if (looks) {
      slot->worker->look(kEveryMs);
      tell_progress(*slot);
      end_if_overdue(*slot);
    }
  }
}

void WarmWorkers::end_if_overdue(Slot& slot) const {
  const std::shared_ptr<Task> task = slot.task.lock();
  if (!task) return;
  if (slot.worker->call_site_now().is_in_set_up) task->set_up_at_us = looked_at_us_;
  if (looked_at_us_ - task->set_up_at_us < task->longest_us) return;
  task->result = without_verdict("it takes longer than the whole sweep may (--for)");
  task->result->took_us = looked_at_us_ - task->began_us;
  slot.task.reset();
  slot.worker.reset();
  slot.is_busy = false;
}

void WarmWorkers::tell_progress(const Slot& slot) const {
  constexpr std::int64_t kLongWarmUpS = 1, kLongRunS = 5;
  const std::shared_ptr<Task> task = slot.task.lock();
  const std::int64_t seconds = task ? (looked_at_us_ - task->began_us) / 1'000'000 : 0;
  const CallSite now = slot.worker->call_site_now();
  if (seconds < (now.is_in_set_up ? kLongWarmUpS : kLongRunS)) return;
  Supervisor::tell(
      (now.is_in_set_up
           ? "warming up"
           : "still running " + task->order.file + ", seed " + std::to_string(task->order.seed)) +
      ", after " + std::to_string(seconds) + " s, at " + std::to_string(now.at_us / 1000) +
      " ms of simulated time" + (now.obstacle[0] != 0 ? std::string("; ") + now.obstacle : ""));
}

// Without a job: the worker has ended between two runs.
void WarmWorkers::receive(Slot& slot, std::optional<JobResult> job) {
  constexpr int kMostAttempts = 3;
  if (!slot.worker->is_alive()) slot.worker.reset();
  slot.is_busy = false;
  const std::shared_ptr<Task> task = slot.task.lock();
  // What earlier runs or other processes have done to the worker is not this run's result.
  const bool is_innocent =
      !job || job->killed_by != 0 || (job->died_after_others && !job->death->is_timeout());
  if (task && is_innocent && task->attempts < kMostAttempts) {
    if (job) task->killed_by = job->killed_by;
    return send(slot);
  }
  slot.task.reset();
  RunResult result = job ? result_or_no_verdict(*job) : without_verdict("its worker has ended");
  // An exception may have left the simulator in any state.
  const RunResult::Aborted* const aborted = result.aborted();
  if (aborted && !result.is_of_copy) slot.worker.reset();
  if (!task) return;
  if (aborted &&
      (aborted->spoils_all_runs || aborted->blame == RunResult::Aborted::Blame::own_bug)) {
    if (std::erase(expected_, task) > 0) return;  // it may never be ordered
    if (result.is_bad_input()) throw FaultySystem(aborted->reason);
    if (aborted->spoils_all_runs) throw CannotRun(aborted->reason);
    throw std::runtime_error(aborted->reason);
  }
  if (task->killed_by != 0 && job && !job->death) tell_of_kill(task->killed_by);
  result.worker = slot.number;
  longest_warm_up_us_ = std::max(longest_warm_up_us_, result.warm_up_us);
  if (job && job->death) result.took_us = result.cpu_us = wall_us() - task->began_us;
  task->result = std::move(result);
}

}  // namespace quorate::sim
