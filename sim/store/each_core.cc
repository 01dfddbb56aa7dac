#include "sim/store/each_core.h"

#include <sched.h>

namespace quorate::sim {

namespace {

void stay_on(const std::vector<int>& cores) {
  cpu_set_t set;
  CPU_ZERO(&set);
  for (const int core : cores) CPU_SET(core, &set);
  sched_setaffinity(0, sizeof(set), &set);  // where it fails, the thread runs anywhere
}

}  // namespace

EachCore::EachCore() {
  cpu_set_t set;
  if (sched_getaffinity(0, sizeof(set), &set) != 0) return;  // more cores than a set has
  for (int core = 0; core < CPU_SETSIZE; ++core)
    if (CPU_ISSET(core, &set)) cores_.push_back(core);
}

EachCore::~EachCore() {
  if (!cores_.empty()) stay_on(cores_);
}

void EachCore::go_on() {
  if (cores_.empty()) return;
  stay_on({cores_[at_]});
  at_ = (at_ + 1) % cores_.size();
}

}  // namespace quorate::sim
