// The faults that `without` leaves out: those that it names, and those that need them.
#include <algorithm>

#include "sim/program/system/system.h"
#include "sim/support/json/place.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

using namespace reading;

// The name by which `without` disables the runs that skip the warm-up.
constexpr std::string_view kFirstStart = "first_start";

Words faults_to_leave_out() {
  Words known{"power_loss", "kept_cache", kFirstStart};
  for (const FaultRow& row : kFaultRows) known.push_back(row.word);
  return known;
}

void leave_out(const std::vector<std::string>& names, const Place& at, Offers& offers) {
  using enum FaultKind;
  const Words known = faults_to_leave_out();
  FaultKindSet all = 0;
  for (const std::string& name : names) {
    const auto row = std::ranges::find(kFaultRows, name, &FaultRow::word);
    if (name == known.front())
      offers.has_power_losses = false;
    else if (name == known[1])
      offers.may_keep_cache = false;
    else if (row != kFaultRows.end())
      all |= bit_of(row->kind);
    else if (name != kFirstStart)
      at.complain("there is no fault " + in_quotes(name) + did_you_mean(name, known) +
                  " (faults: " + joined(known) + ")");
  }
  const bool lacks_crashes = (all & bit_of(crash)) != 0;
  const bool lacks_power_losses = lacks_crashes || !offers.has_power_losses;
  // After an error of its disk a node may exit, or be restarted by an operator.
  for (FaultKindSet before = ~all; std::exchange(before, all) != all;)
    for (const FaultRow& row : kFaultRows)
      if ((row.may_end_node && lacks_crashes) || (row.needs_power_loss && lacks_power_losses) ||
          (row.left_out_with & all) != 0)
        all |= bit_of(row.kind);
  if ((all & bit_of(fail_sync)) != 0 && (all & bit_of(disk_full)) != 0) all |= bit_of(fail_call);
  for (const FaultRow& row : kFaultRows)
    if ((all & bit_of(row.kind)) != 0)
      offers.without[row.kind] = "the system is tested without this fault";
}

void leave_out_first_start(const std::vector<std::string>& names, const Place& at, System& system) {
  if (!std::ranges::contains(names, kFirstStart)) return;
  if (!system.starts_early) at.complain("first_start needs `warm_up_ms`, the length of that start");
  system.why_always_warm = "`without` disables it";
}

void leave_out(const std::vector<std::string>& names, const Place& at, System& system) {
  leave_out(names, at, system.offers);
  leave_out_first_start(names, at, system);
  for (Role& role : system.roles) leave_out(names, at, role.offers);
}

}  // namespace quorate::sim::program
