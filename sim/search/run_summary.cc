#include "sim/search/run_summary.h"

#include "sim/search/run.h"

namespace quorate::sim {

StruckFaults struck_faults(const Runner& runner, const Scenario& scenario) {
  StruckFaults struck;
  const std::vector<PlannedFault>& planned = runner.plan().faults;
  for (std::size_t i = 0; i < planned.size(); ++i) {
    const bool is_drawn = i >= scenario.faults.size();
    if (runner.has_struck_in_time(i)) {
      struck.kinds |= 1u << static_cast<unsigned>(planned[i].kind);
      struck.any_drawn = struck.any_drawn || is_drawn;
    } else if (!is_drawn) {
      struck.idle.push_back(i);
    }
  }
  return struck;
}

}  // namespace quorate::sim
