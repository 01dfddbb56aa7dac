#include "reports/model/fault_counts.h"

#include <vector>

#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

void FaultCounts::add(const FaultCounts& more) {
  for (std::size_t i = 0; i < by_family.size(); ++i) by_family[i] += more.by_family[i];
}

std::string FaultCounts::text() const {
  std::vector<std::string> items;
  for (std::size_t i = 0; i < by_family.size(); ++i)
    if (const std::uint64_t count = by_family[i]; count > 0)
      items.push_back(grouped(count) + ' ' +
                      std::string(count == 1 ? kFaultFamilies[i].one : kFaultFamilies[i].many));
  return items.empty() ? "no faults" : sim::join(items, ", ");
}

}  // namespace quorate::reports
