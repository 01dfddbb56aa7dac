#include "sim/support/workers/workers.h"

#include <poll.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/support/system/deferred_interrupts.h"
#include "sim/support/workers/kept_memory.h"
#include "sim/support/workers/process_image.h"
#include "sim/support/workers/supervisor.h"
#include "sim/support/workers/wall_clock.h"
#include "sim/support/workers/worker.h"

namespace quorate::sim {

namespace {

class Pool {
 public:
  Pool(std::uint64_t count, const Job& job, const WorkerSettings& settings)
      : count_(count), job_(job), settings_(settings) {
    while (workers_.size() < std::clamp<std::uint64_t>(settings.jobs, 1, count)) {
      try {
        auto worker = std::make_unique<Worker>(settings);
        worker->start([this](Worker& self) { work(self, {}); });
        workers_.push_back(std::move(worker));
      } catch (const std::system_error&) {  // no more processes or descriptors
        if (workers_.empty()) throw;
        break;
      }
    }
  }

  unsigned size() const { return static_cast<unsigned>(workers_.size()); }

  void run(const std::function<bool(JobResult&&)>& take) {
    while ((settings_.interrupted == nullptr || !*settings_.interrupted) &&
           !Supervisor::calls_off() && DeferredInterrupts::arrived() == 0) {
      restart_dead();
      for (JobResult& result : wait()) {
        if (result.killed_by != 0 && is_run_again(result)) continue;
        if (result.death && settings_.is_trusted) start_over();
        receive(std::move(result));
      }
      while (auto next = waiting_.extract(progress_->taken)) {
        JobResult& result = next.mapped();
        const auto kills = kills_.extract(result.item);
        result.killed_by = kills && !result.death ? kills.mapped().signal : 0;
        if (!take(std::move(result)) || ++progress_->taken == count_) return;
      }
    }
  }

 private:
  // How far the other workers may be ahead of one whose job takes long.
  static constexpr std::uint64_t kWindow = 4096;
  static constexpr int kGatherMs = 4;

  struct Progress {
    std::atomic<std::uint64_t> begun = 0;
    std::atomic<std::uint64_t> taken = 0;
  };

  // The signals that have ended the attempts at one item.
  struct Kills {
    int signal = 0;
    std::string place;  // of the last one
    int at_that_place = 0;
    int count = 0;
  };

  // A job that is killed at the same place each time has done that itself, or has used up the
  // machine's memory there.
  bool is_run_again(const JobResult& killed) {
    constexpr int kAlike = 3;
    constexpr int kMostKills = 100;
    const bool is_in_job = killed.item != Worker::kNoItem;
    Kills& kills = kills_[is_in_job ? killed.item : progress_->taken.load()];
    const std::string place = words(*killed.death) + std::to_string(killed.death->place.at_us);
    kills.at_that_place = std::exchange(kills.place, place) == place ? kills.at_that_place + 1 : 1;
    kills.signal = killed.killed_by;
    if (is_in_job && kills.at_that_place >= kAlike) return false;
    if (++kills.count > kMostKills)
      throw std::runtime_error("something keeps killing the worker processes, with signal " +
                               std::to_string(killed.killed_by));
    if (is_in_job && !settings_.is_trusted)
      again_.insert(killed.item);
    else
      start_over();
    return true;
  }

  // For a dead worker of which nobody knows which items it had claimed, or had not yet handed over.
  void start_over() {
    for (const auto& worker : workers_) worker->stop();
    again_.clear();
    progress_->begun = progress_->taken.load();
  }

  void restart_dead() {
    for (const auto& worker : workers_) {
      if (worker->is_alive()) continue;
      std::optional<std::uint64_t> first;
      if (!again_.empty()) {
        first = again_.extract(again_.begin()).value();
      } else if (progress_->begun >= count_) {
        // A process that died between two jobs may have taken an item along.
        if (std::ranges::any_of(workers_, &Worker::is_alive)) continue;
        first = progress_->taken;
      }
      worker->start([this, first](Worker& self) { work(self, first); });
    }
  }

  // In a worker's process.
  void work(Worker& self, std::optional<std::uint64_t> first) {
    if (first) return self.run(*first, job_);
    const auto run_next = [&] {
      const std::uint64_t item = progress_->begun++;
      if (item >= count_) return false;
      if (item < progress_->taken || waiting_.contains(item)) return true;  // after start_over()
      for (; item >= progress_->taken + kWindow; ::poll(nullptr, 0, 1)) self.flush();
      self.run(item, job_);
      return true;
    };
    if (settings_.restores_image && count_ > 1) return repeat_from_same_image(run_next);
    while (run_next()) {
    }
  }

  // Returns when results have come, or after a while without any. Ends jobs that hang.
  std::vector<JobResult> wait() {
    const std::int64_t every_ms =
        std::clamp<std::int64_t>(std::min(settings_.cpu_ms, settings_.asleep_ms) / 8, 5, 100);
    std::vector<pollfd> polled;
    for (const auto& worker : workers_) polled.push_back({worker->answers(), 0, 0});
    // Lets results gather, unless a worker ends. To wake up for each costs short runs 3 %.
    if (has_had_results_ && !settings_.is_trusted) ::poll(polled.data(), polled.size(), kGatherMs);
    for (pollfd& one : polled) one.events = POLLIN;
    std::vector<JobResult> results;
    if (::poll(polled.data(), polled.size(), static_cast<int>(every_ms)) > 0)
      for (std::size_t i = 0; i < workers_.size(); ++i)
        if (polled[i].revents != 0) workers_[i]->read(results);
    has_had_results_ = !results.empty();
    const std::int64_t since_ms = (wall_us() - looked_at_us_) / 1000;
    if (since_ms < every_ms) return results;
    looked_at_us_ = wall_us();
    // If this process was stopped for a while, nobody knows what the workers did meanwhile.
    for (const auto& worker : workers_) worker->look(std::min(since_ms, 2 * every_ms));
    return results;
  }

  void receive(JobResult&& result) {
    if (result.died_after_others) {
      again_.insert(result.item);
      deaths_[result.item] = *result.death;
      return;
    }
    const auto first = deaths_.find(result.item);
    // A limit of time may have struck because the machine was short of memory.
    if (first != deaths_.end() && !result.death && !first->second.is_timeout()) {
      result.death = first->second;
      result.died_after_others = true;
    }
    waiting_.insert_or_assign(result.item, std::move(result));
  }

  const std::uint64_t count_;
  const Job& job_;
  const WorkerSettings settings_;
  SharedMemory<Progress> progress_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::int64_t looked_at_us_ = wall_us();
  bool has_had_results_ = false;                // in the last wait()
  std::map<std::uint64_t, JobResult> waiting_;  // for the items before them
  std::set<std::uint64_t> again_;               // to be run in a new process
  std::map<std::uint64_t, Death> deaths_;       // of their first attempt
  std::map<std::uint64_t, Kills> kills_;
};

}  // namespace

unsigned run_in_workers(std::uint64_t count, const Job& job,
                        const std::function<bool(JobResult&&)>& take,
                        const WorkerSettings& settings) {
  if (count == 0) return 0;
  std::optional<HeapPlugs> plugs;
  if (settings.restores_image && count > 1) plugs.emplace();
  Pool pool(count, job, settings);
  pool.run(take);
  return pool.size();
}

}  // namespace quorate::sim
