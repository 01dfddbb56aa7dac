#include "sim/harness/workload/catalogue.h"

#include <algorithm>

#include "core/base/bad_input.h"
#include "sim/harness/workload/jobs.h"
#include "sim/harness/workload/kept_writes.h"
#include "sim/harness/workload/log.h"
#include "sim/harness/workload/transactions.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::workload {

namespace {

// As with registers, keeps_writes alone takes the place of the default promise.
std::unique_ptr<Workload> make_transactions(const Promises& promises) {
  const bool keeps_writes = promises.contains("keeps_writes");
  Isolation level = keeps_writes ? Isolation::read_committed : Isolation::serializable;
  for (std::size_t at = 0; at < kIsolationLevels.size(); ++at)
    if (promises.contains(kIsolationLevels[at].word)) level = static_cast<Isolation>(at);
  return std::make_unique<Transactions>(level, keeps_writes);
}

std::vector<std::string_view> promises_of_transactions() {
  std::vector<std::string_view> words;
  for (const IsolationLevel& level : kIsolationLevels) words.push_back(level.word);
  words.emplace_back("keeps_writes");
  return words;
}

}  // namespace

std::vector<Entry>& catalogue() {
  constexpr Entry::Check kKeepsWrites{"always_keeps_writes",
                                      "each confirmed write can be read when the faults are over"};
  static std::vector<Entry> entries{
      {"registers",
       {"linearizable", "keeps_writes"},
       {kKeepsWrites},
       [](const Promises& promises) -> std::unique_ptr<Workload> {
         if (!promises.contains("keeps_writes")) return std::make_unique<Registers>();
         return std::make_unique<KeptWrites>(promises.contains("linearizable"),
                                             promises.contains("replicas_agree"));
       }},
      {"transactions",
       promises_of_transactions(),
       {{"always_isolated", "the transactions have no anomaly that the promised level forbids"},
        kKeepsWrites},
       make_transactions,
       {1000, 3000},
       16},
      {"log",
       {"keeps_writes"},
       {{"always_one_log",
         "all sends and polls of a topic show one log, each value once and in order"},
        kKeepsWrites},
       [](const Promises& /*promises*/) { return std::make_unique<Log>(); },
       {100, 400},
       8},
      {"jobs",
       {Jobs::kAtLeastOnce, Jobs::kAtMostOnce},
       {{"eventually_at_least_once", "each accepted job is done, if `at_least_once` is promised"},
        {"always_at_most_once", "no job is done twice, if `at_most_once` is promised"},
        {"always_jobs_were_submitted", "only a job that was submitted, and not refused, is done"}},
       [](const Promises& promises) {
         const bool at_most_once = promises.contains(Jobs::kAtMostOnce);
         return std::make_unique<Jobs>(promises.contains(Jobs::kAtLeastOnce) || !at_most_once,
                                       at_most_once);
       }},
  };
  return entries;
}

const Entry& entry_named(std::string_view name) {
  reading::Words names;
  for (const Entry& entry : catalogue()) {
    if (entry.name == name) return entry;
    names.push_back(entry.name);
  }
  throw BadInput("there is no workload " + reading::in_quotes(name) +
                 reading::did_you_mean(name, names) + " (workloads: " + reading::joined(names) +
                 ')');
}

void check_promises(const Entry& entry, const Promises& promises,
                    std::vector<std::string_view> others) {
  others.insert(others.begin(), entry.promises.begin(), entry.promises.end());
  for (const std::string& promise : promises) {
    if (std::ranges::contains(others, promise)) continue;
    std::string problem = "there is no promise " + reading::in_quotes(promise) +
                          reading::did_you_mean(promise, others);
    for (const Entry& other : catalogue())
      if (std::ranges::contains(other.promises, promise))
        problem = reading::in_quotes(promise) + " is a promise of the workload " +
                  reading::in_quotes(other.name) + ", not of " + reading::in_quotes(entry.name);
    throw BadInput(problem + " (promises: " + reading::joined(others) + ')');
  }
}

}  // namespace quorate::sim::workload
