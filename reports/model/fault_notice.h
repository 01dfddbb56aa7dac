// A notice that a part of a scenario's faults had no effect.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::reports {

struct FaultNotice {
  std::string fault;       // the fault's place in the scenario, and its kind: "/faults/0: corrupt"
  std::string cause;       // one word, for scripts: "no_message"
  std::string reason;      // a clause: "follower-1 sent no record ..."
  std::string correction;  // a sentence on how to correct the scenario
  std::uint64_t seed = 0;  // the run that `reason` describes; in a sweep, the lowest seed

  std::string sentence() const { return fault + " had no effect: " + reason + '.'; }
};

}  // namespace quorate::reports
