// Counts of the random faults that wait for a trigger, which may never come: a system call at a
// particular call site, or an event.
#pragma once

#include <cstdint>
#include <initializer_list>

namespace quorate::reports {

struct AimedFaults {
  struct Count {
    std::uint64_t drawn = 0;
    std::uint64_t injected = 0;
  };

  Count at_sites = {};
  Count at_events = {};

  bool is_empty() const { return at_sites.drawn + at_events.drawn == 0; }
  void add(const AimedFaults& more) {
    for (const auto count : {&AimedFaults::at_sites, &AimedFaults::at_events}) {
      (this->*count).drawn += (more.*count).drawn;
      (this->*count).injected += (more.*count).injected;
    }
  }
};

}  // namespace quorate::reports
