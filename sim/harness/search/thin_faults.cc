#include "sim/harness/search/thin_faults.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <utility>

namespace quorate::sim {

namespace {

// Removes each part from `left` in turn, unless the failure needs it.
void remove_fault_parts(const std::vector<FaultIndexes>& parts, const FirstFailing& first_failing,
                        FaultIndexes& left) {
  constexpr std::size_t kBatch = 16;  // tries that several jobs can make at once
  for (std::size_t next = 0; next < parts.size() && parts[next].size() < left.size();) {
    std::vector<FaultIndexes> tries(std::min(kBatch, parts.size() - next));
    for (std::size_t i = 0; i < tries.size(); ++i)
      std::ranges::set_difference(left, parts[next + i], std::back_inserter(tries[i]));
    const std::optional<std::size_t> taken = first_failing(tries);
    if (taken) left = tries[*taken];
    next += taken ? *taken + 1 : tries.size();
  }
}

// Returns the kinds that have several faults, the most numerous first.
std::vector<FaultIndexes> parts_by_kind(const Scenario& scenario, const FaultIndexes& faults) {
  std::map<std::pair<FaultKind, std::string>, FaultIndexes> kinds;
  for (const std::size_t i : faults)
    kinds[{scenario.faults[i].fault, scenario.faults[i].name}].push_back(i);
  std::vector<FaultIndexes> parts;
  for (const auto& [kind, part] : kinds)
    if (part.size() > 1) parts.push_back(part);
  std::ranges::stable_sort(parts, std::greater(), &FaultIndexes::size);
  return parts;
}

std::vector<FaultIndexes> parts_from_end(const FaultIndexes& faults, std::ptrdiff_t size) {
  std::vector<FaultIndexes> parts;
  for (std::ptrdiff_t end = std::ssize(faults); end > 0; end -= size)
    parts.emplace_back(faults.begin() + (end - std::min(end, size)), faults.begin() + end);
  return parts;
}

}  // namespace

FaultIndexes thin_faults(const Scenario& scenario, const std::vector<FaultFate>& fates,
                         const FirstFailing& first_failing) {
  FaultIndexes left(scenario.faults.size()), unused;
  std::iota(left.begin(), left.end(), 0);
  for (std::size_t i = 0; i < fates.size(); ++i)
    if (fates[i].injection == FaultFate::Injection::never) unused.push_back(i);
  if (!unused.empty()) remove_fault_parts({unused}, first_failing, left);
  remove_fault_parts(parts_by_kind(scenario, left), first_failing, left);
  for (std::ptrdiff_t size = std::ssize(left); size > 1;) {
    size = (std::min(size, std::ssize(left)) + 1) / 2;
    remove_fault_parts(parts_from_end(left, size), first_failing, left);
  }
  return left.size() < scenario.faults.size() ? left : FaultIndexes();
}

Scenario with_only_faults(Scenario scenario, const FaultIndexes& faults) {
  const std::vector<FaultEntry> all = std::exchange(scenario.faults, {});
  for (const std::size_t i : faults)
    if (i < all.size()) scenario.faults.push_back(all[i]);
  return scenario;
}

}  // namespace quorate::sim
