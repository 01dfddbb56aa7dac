#include <poll.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/run/watch.h"
#include "sim/run/worker.h"
#include "sim/run/workers.h"

namespace quorate::sim {

namespace {

class Pool {
 public:
  Pool(std::uint64_t first, std::uint64_t last,
       const std::function<std::string(std::uint64_t)>& play, const WorkerSettings& settings)
      : first_(first), last_(last), play_(play), settings_(settings), next_back_(first) {
    const std::uint64_t jobs = std::clamp<std::uint64_t>(settings.jobs, 1, last - first + 1);
    while (workers_.size() < jobs) {
      try {
        auto worker = std::make_unique<Worker>(settings);
        worker->start([this](Worker& self) { play_some(self, {}); });
        workers_.push_back(std::move(worker));
      } catch (const std::system_error&) {  // no more processes or descriptors
        if (workers_.empty()) throw;
        break;
      }
    }
  }

  unsigned size() const { return static_cast<unsigned>(workers_.size()); }

  void run(const std::function<bool(Played&&)>& take) {
    Watch watch(settings_);
    std::vector<Played> outcomes;
    std::vector<Worker*> there;
    while (!watch.is_interrupted()) {
      start_idle();
      there.clear();
      for (const auto& worker : workers_)
        if (worker->is_there()) there.push_back(worker.get());
      outcomes.clear();
      watch.wait(there, outcomes);
      for (Played& outcome : outcomes) {
        if (outcome.death && settings_.is_trusted) return void(take(std::move(outcome)));
        receive(std::move(outcome));
      }
      if (!hand_back(take)) return;
    }
  }

 private:
  // How far the others may be ahead of one that takes long.
  static constexpr std::uint64_t kWindow = 4096;

  struct Progress {
    std::atomic<std::uint64_t> begun = 0;
    std::atomic<std::uint64_t> handed_back = 0;
  };

  void start_idle() {
    const auto is_there = [](const auto& worker) { return worker->is_there(); };
    for (const auto& worker : workers_) {
      if (worker->is_there()) continue;
      std::optional<std::uint64_t> alone;
      if (!again_.empty())
        alone = again_.extract(again_.begin()).value();
      else if (progress_->begun > last_ - first_) {
        // A process that was killed from outside may have taken an item along.
        if (std::any_of(workers_.begin(), workers_.end(), is_there)) continue;
        alone = next_back_;
      }
      worker->start([this, alone](Worker& self) { play_some(self, alone); });
    }
  }

  // In a worker's process.
  void play_some(Worker& self, std::optional<std::uint64_t> alone) {
    std::uint64_t played = 0;
    if (alone) {
      self.run(*alone, [&] { return play_(*alone); });
      ++played;
    }
    for (; settings_.runs_per_process == 0 || played < settings_.runs_per_process; ++played) {
      const std::uint64_t number = progress_->begun++;
      if (number > last_ - first_) return;
      for (; number >= progress_->handed_back + kWindow; ::poll(nullptr, 0, 1)) self.flush();
      self.run(first_ + number, [&] { return play_(first_ + number); });
    }
  }

  void receive(Played&& outcome) {
    if (outcome.died_after_others) {
      again_.insert(outcome.item);
      deaths_[outcome.item] = *outcome.death;
      return;
    }
    const auto first = deaths_.find(outcome.item);
    if (first != deaths_.end() && !outcome.death) {
      outcome.death = first->second;
      outcome.died_after_others = true;
    }
    waiting_.insert_or_assign(outcome.item, std::move(outcome));
  }

  // False: that was all.
  bool hand_back(const std::function<bool(Played&&)>& take) {
    for (auto next = waiting_.find(next_back_); next != waiting_.end();
         next = waiting_.find(next_back_)) {
      const bool goes_on = take(std::move(waiting_.extract(next).mapped()));
      if (!goes_on || next_back_ == last_) return false;
      progress_->handed_back = ++next_back_ - first_;
    }
    return true;
  }

  const std::uint64_t first_, last_;
  const std::function<std::string(std::uint64_t)>& play_;
  const WorkerSettings settings_;
  SharedMemory<Progress> progress_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::uint64_t next_back_;
  std::map<std::uint64_t, Played> waiting_;  // for those before them
  std::set<std::uint64_t> again_;            // to be played in a new process
  std::map<std::uint64_t, Death> deaths_;    // of the first time
};

}  // namespace

unsigned play_all(std::uint64_t first, std::uint64_t last,
                  const std::function<std::string(std::uint64_t)>& play,
                  const std::function<bool(Played&&)>& take, const WorkerSettings& settings) {
  if (first > last) return 0;
  Pool pool(first, last, play, settings);
  pool.run(take);
  return pool.size();
}

}  // namespace quorate::sim
