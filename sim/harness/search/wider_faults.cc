#include "sim/harness/search/wider_faults.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "sim/harness/fault/pinned.h"
#include "sim/harness/scenario/role_sense.h"
#include "sim/harness/spec/topology.h"

namespace quorate::sim {

namespace {

// The time for which a fault lasts.
struct FaultSpan {
  std::size_t index = 0;  // into Scenario::faults
  std::int64_t begin_us = 0, end_us = 0;

  std::int64_t length_us() const { return end_us - begin_us; }
};

// Returns 0 if the fault has no fixed beginning and end.
std::int64_t lasting_ms(const FaultEntry& fault) {
  const FaultRow& row = row_of(fault.fault);
  const bool waits = fault.after || fault.next_leader || fault.at_next_append ||
                     !fault.site.empty() || row.needs_cause;
  if (waits || fault.holds || (row.endangers_data && !row.takes_node_down)) return 0;
  if (row.needs("for_ms")) return fault.for_ms;
  return fault.restart_after_ms ? std::max<std::int64_t>(*fault.restart_after_ms, 1) : 0;
}

// REQUIRES: lasting_ms(fault) > 0.
void let_last(FaultEntry& fault, std::int64_t us) {
  (fault.restart_after_ms ? *fault.restart_after_ms : fault.for_ms) = (us + 999) / 1000;
}

// Returns the faults that have a span, in the order in which they begin.
std::vector<FaultSpan> spans_of(const Scenario& scenario) {
  std::vector<FaultSpan> spans;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const FaultEntry& fault = scenario.faults[i];
    if (const std::int64_t ms = lasting_ms(fault); ms > 0)
      spans.push_back({i, fault.time_us(), fault.time_us() + ms * 1000});
  }
  std::ranges::stable_sort(spans, {}, &FaultSpan::begin_us);
  return spans;
}

bool blocks_links(const FaultEntry& fault) { return row_of(fault.fault).takes("direction"); }

void spread_to_all_links(FaultEntry& fault) {
  if (row_of(fault.fault).target != FaultTarget::links) return;
  fault.peer.clear();
  fault.direction = Direction::both;
}

// Returns the same fault with `node` as its near end, if it can be written that way.
FaultEntry seen_from(const std::string& node, FaultEntry fault) {
  if (!blocks_links(fault) || node.empty() || fault.peer != node) return fault;
  std::swap(fault.node, fault.peer);
  fault.group = 1;
  if (fault.direction != Direction::both)
    fault.direction =
        fault.direction == Direction::to_peer ? Direction::from_peer : Direction::to_peer;
  return fault;
}

bool can_merge(const FaultEntry& one, const FaultEntry& other) {
  return (one.fault == other.fault || (blocks_links(one) && blocks_links(other))) &&
         one.node == other.node && one.client == other.client && one.sides == other.sides &&
         (one.peer == other.peer || row_of(one.fault).target == FaultTarget::links);
}

// One fault, which replaces several.
struct FaultMerger {
  FaultEntry fault;
  FaultSpan span;                  // its index is that of the earliest
  std::vector<std::size_t> later;  // the indexes of the others

  // Requires that `other` does not begin earlier. A gap is bridged if one side is as long.
  bool is_near(const FaultSpan& other) const {
    return other.begin_us - span.end_us <= std::max(span.length_us(), other.length_us());
  }

  void add(const FaultEntry& other, const FaultSpan& of_other) {
    later.push_back(of_other.index);
    span.end_us = std::max(span.end_us, of_other.end_us);
    let_last(fault, span.length_us());
    fault.by_us = std::max(fault.by_us, other.by_us);
    fault.room_bytes = std::min(fault.room_bytes, other.room_bytes);
    fault.kills = fault.kills && other.kills;
    if (fault.peer != other.peer) fault.peer.clear();
    if (fault.direction != other.direction) fault.direction = Direction::both;
  }

  Scenario applied_to(Scenario scenario) const {
    scenario.faults[span.index] = fault;
    std::vector<FaultEntry> kept;
    for (std::size_t i = 0; i < scenario.faults.size(); ++i)
      if (!std::ranges::contains(later, i)) kept.push_back(scenario.faults[i]);
    scenario.faults = std::move(kept);
    return scenario;
  }
};

// Returns the mergers of each fault with the next one near it, and with the whole chain of such
// faults. A blocked link belongs to the chains of both its ends.
std::vector<FaultMerger> mergers_in(const Scenario& scenario) {
  const std::vector<FaultSpan> spans = spans_of(scenario);
  std::vector<FaultMerger> mergers;
  for (auto first = spans.begin(); first != spans.end(); ++first) {
    const FaultEntry& fault = scenario.faults[first->index];
    std::vector<std::string> ends{fault.node};
    if (blocks_links(fault) && !fault.peer.empty()) ends.push_back(fault.peer);
    for (const std::string& node : ends) {
      FaultMerger chain{seen_from(node, fault), *first, {}};
      for (auto next = first + 1; next != spans.end(); ++next) {
        const FaultEntry other = seen_from(node, scenario.faults[next->index]);
        if (!can_merge(chain.fault, other) || !chain.is_near(*next)) continue;
        chain.add(other, *next);
        if (chain.later.size() == 1) mergers.push_back(chain);
      }
      if (chain.later.size() > 1) mergers.push_back(chain);
    }
  }
  std::erase_if(mergers, [&](const FaultMerger& merger) {
    return objection_to(merger.fault, topology_of(scenario)).has_value();
  });
  return mergers;
}

void merged_faults(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  constexpr std::size_t kMostMergers = 8;  // each costs a run with each seed
  std::vector<FaultMerger> mergers = mergers_in(from);
  std::ranges::stable_sort(mergers, std::greater(),
                           [](const FaultMerger& merger) { return merger.later.size(); });
  for (std::size_t i = 0; i < std::min(mergers.size(), kMostMergers); ++i)
    if (Scenario copy = mergers[i].applied_to(from); attempt(copy)) return;
}

// Leaves a few writes, one from each client in each period. Two clients and one key are enough to
// see each other's writes, and reads show most failures.
void pace_few_writes(WorkloadSpec& work, std::int64_t period_us) {
  constexpr std::int64_t kClients = 2, kLeastReadsPercent = 50;
  const auto at_most = [](Range& range, std::int64_t most) {
    range.min = range.max = std::min(range.max, most);
  };
  at_most(work.writes, kFewWrites);
  at_most(work.clients, kClients);
  at_most(work.keys, 1);
  at_most(work.burst, 1);
  if (work.reads_percent > 0) work.reads_percent = std::max(work.reads_percent, kLeastReadsPercent);
  work.think_us.min = work.think_us.max = period_us * (100 - work.reads_percent) / 100;
  if (work.period_us > 0) work.period_us = period_us;
}

// The fault lasts twice as long, and so for two rounds of writes. It begins with the first round,
// or between the first two.
void one_wide_fault(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  constexpr std::size_t kLongestFaults = 3;
  if (!from.offers.has_clients || !from.workload.operations.empty()) return;
  std::vector<FaultSpan> spans = spans_of(from);
  std::ranges::stable_sort(spans, std::greater(), &FaultSpan::length_us);
  spans.resize(std::min(spans.size(), kLongestFaults));
  for (const FaultSpan& span : spans)
    for (const std::int64_t at_ms : {std::int64_t{0}, span.length_us() / 2 / 1000}) {
      FaultEntry fault = from.faults[span.index];
      spread_to_all_links(fault);
      let_last(fault, 2 * span.length_us());
      strike_at(fault, Time() + milliseconds(at_ms));
      Scenario copy = from;
      copy.faults = {fault};
      pace_few_writes(copy.workload, span.length_us());
      if (!objection_to(fault, topology_of(copy)) && attempt(copy)) return;
    }
}

}  // namespace

const Simplification kMergedFaults{merged_faults, kUsualOtherSeeds};
const Simplification kOneWideFault{one_wide_fault, kUsualOtherSeeds};

}  // namespace quorate::sim
