// The threads of a machine in an array, in the order of their ids.
//
// Each thread switch and each wake-up scans all threads. Walking their map instead takes 4 % of the
// time of a run of MongoDB.
#pragma once

#include <map>
#include <vector>

#include "sim/linux/kernel/process.h"

namespace quorate::sim::program {

class ThreadList {
 public:
  ThreadList() = default;
  // A copy starts empty, since it belongs to another map of threads.
  ThreadList(const ThreadList& /*other*/) {}
  ThreadList& operator=(const ThreadList& other) {
    if (this != &other) forget();
    return *this;
  }

  const std::vector<Thread*>& of(std::map<int, Thread>& threads) {
    if (all_.size() != threads.size()) {
      forget();
      for (auto& [id, thread] : threads) all_.push_back(&thread);
    }
    return all_;
  }
  // Required when a thread is removed from the map.
  void forget() { all_.clear(); }

 private:
  std::vector<Thread*> all_;
};

}  // namespace quorate::sim::program
