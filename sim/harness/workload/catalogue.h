// The workloads that a user can name, and their promises.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/workload/workload.h"

namespace quorate::sim::workload {

using Promises = std::set<std::string, std::less<>>;

struct Entry {
  struct Check {
    const char* name;
    const char* sentence;
  };

  std::string_view name;
  std::vector<std::string_view> promises;  // the promises that its checker supports
  std::vector<Check> checks;               // the checks that can fail, besides always_linearizable
  std::function<std::unique_ptr<Workload>(const Promises&)> make;
  // The load that a run of programs needs to find bugs: `workload.writes`, and the most clients.
  Range requests{15, 50};
  std::int64_t clients = 4;
};

// Returns all workloads. The first is the default. A test may add its own.
std::vector<Entry>& catalogue();

// Throws BadInput if there is no such workload. The message names no file or position.
const Entry& entry_named(std::string_view name);
// Throws BadInput if one of `promises` is neither in `entry` nor in `others`.
void check_promises(const Entry& entry, const Promises& promises,
                    std::vector<std::string_view> others = {});

}  // namespace quorate::sim::workload
