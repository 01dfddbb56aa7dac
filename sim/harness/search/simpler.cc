#include "sim/harness/search/simpler.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/base/parse_number.h"
#include "sim/harness/scenario/role_sense.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/spec/topology.h"

namespace quorate::sim {

namespace {

// Copies of a scenario, each with a change of its own.
class Changed {
 public:
  Changed(const Scenario& from, const Attempt& attempt) : from_(from), attempt_(attempt) {}

  template <class Change>
  void with(Change change) {
    if (is_over_) return;
    Scenario copy = from_;
    change(copy);
    for (const FaultEntry& fault : copy.faults)
      if (objection_to(fault, topology_of(copy))) return;
    is_over_ = copy != from_ && attempt_(copy);
  }
  // Offers the list without one part at a time: first parts of the size `largest`, then of half
  // that size, and so on down to single items.
  template <class Items>
  void without_parts(std::size_t size, std::size_t largest, Items items) {
    for (std::size_t part = largest; part > 0; part /= 2)
      for (std::size_t begin = 0; begin < size; begin += part)
        with([&](Scenario& copy) {
          auto& list = items(copy);
          const auto first = list.begin() + static_cast<std::ptrdiff_t>(begin);
          list.erase(first, first + static_cast<std::ptrdiff_t>(std::min(part, size - begin)));
        });
  }

 private:
  const Scenario& from_;
  const Attempt& attempt_;
  bool is_over_ = false;
};

// The least, then the round numbers below the value: 1, 2, 5, 10, 20, ...
std::vector<std::int64_t> lower(std::int64_t value, std::int64_t least) {
  std::vector<std::int64_t> found;
  if (least < value) found.push_back(least);
  for (std::int64_t unit = 1; unit < value; unit *= 10)
    for (const std::int64_t round : {unit, 2 * unit, 5 * unit})
      if (round > least && round < value) found.push_back(round);
  return found;
}

// ---- fewer nodes

// The number in follower-3 or node-3; 0 for leader, or nobody.
std::int64_t number_of(const std::string& name) {
  const std::size_t dash = name.find('-');
  if (dash == std::string::npos) return 0;
  return parse_number<std::int64_t>(name.substr(dash + 1)).value_or(0);
}

// Nodes with a higher number than the removed one get the next lower number.
void rename(std::string& name, std::int64_t gone) {
  const std::int64_t number = number_of(name);
  if (number > gone) name = name.substr(0, name.find('-') + 1) + std::to_string(number - 1);
}

void remove_from(std::vector<std::string>& names, std::int64_t gone) {
  std::erase_if(names, [gone](const std::string& name) { return number_of(name) == gone; });
  for (std::string& name : names) rename(name, gone);
}

void remove_node(Scenario& scenario, std::int64_t gone) {
  for (FaultEntry& fault : scenario.faults) {
    for (std::vector<std::string>& side : fault.sides) remove_from(side, gone);
    std::erase(fault.sides, std::vector<std::string>());
  }
  std::erase_if(scenario.faults, [gone](const FaultEntry& fault) {
    return number_of(fault.node) == gone || number_of(fault.peer) == gone ||
           (fault.after && number_of(fault.after->node) == gone) || fault.sides.size() == 1;
  });
  for (FaultEntry& fault : scenario.faults) {
    rename(fault.node, gone);
    rename(fault.peer, gone);
    if (fault.after) rename(fault.after->node, gone);
  }
  for (Operation& operation : scenario.workload.operations) {
    if (number_of(operation.node) == gone) operation.node.clear();  // then anyone is asked
    rename(operation.node, gone);
  }
  remove_from(scenario.expect.leader, gone);
  std::vector<std::string>& names = scenario.cluster.names;
  if (gone <= std::ssize(names)) names.erase(names.begin() + gone - 1);
}

void fewer_nodes(const NodeKind& kind, const Scenario& from, const Attempt& attempt) {
  if (kind.format().fixed_nodes() > 0) return;
  const auto count = topology_of(from).size;
  const std::int64_t now = (from.cluster.*count).max;
  Changed changed(from, attempt);
  for (std::int64_t gone = now; gone > 0 && now > 1; --gone)
    changed.with([&](Scenario& copy) {
      remove_node(copy, gone);
      kind.traits().remove_node(copy, gone);
      copy.cluster.*count = {now - 1, now - 1};
      const std::int64_t spares = from.cluster.spares.max;
      if (gone > now - spares) copy.cluster.spares = {spares - 1, spares - 1};
    });
}

// ---- less to do

void fewer_faults(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Changed changed(from, attempt);
  changed.without_parts(
      from.faults.size(), from.faults.size(), [](Scenario & copy) -> auto& { return copy.faults; });
}

void fewer_requests(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Changed changed(from, attempt);
  const std::size_t requests = from.workload.operations.size();
  if (requests > 1)  // without any, others would be drawn
    changed.without_parts(
        requests, requests / 2, [](Scenario & copy) -> auto& { return copy.workload.operations; });
}

// Offers round numbers, and then the one that `next` gives.
void offer_less_load(const WorkloadSpec& work, Changed& changed,
                     std::int64_t (*next)(std::int64_t)) {
  const auto fewer = [&](Range WorkloadSpec::*member) {
    std::vector<std::int64_t> counts = lower((work.*member).max, 1);
    if ((work.*member).max > 1) counts.push_back(next((work.*member).max));
    for (const std::int64_t count : counts)
      changed.with([&](Scenario& copy) { copy.workload.*member = {count, count}; });
  };
  fewer(&WorkloadSpec::pipeline);
  if (!work.operations.empty()) return;  // nothing else is drawn
  fewer(&WorkloadSpec::writes);
  fewer(&WorkloadSpec::clients);
  fewer(&WorkloadSpec::keys);
}

void less_load(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Changed changed(from, attempt);
  if (from.workload.operations.empty())
    changed.with([](Scenario& copy) {
      WorkloadSpec& work = copy.workload;
      work.pipeline = work.writes = work.clients = work.keys = {1, 1};
    });
  offer_less_load(from.workload, changed, [](std::int64_t count) { return count * 3 / 4; });
}

void less_work(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Changed changed(from, attempt);
  const WorkloadSpec& work = from.workload;
  offer_less_load(work, changed, [](std::int64_t count) { return count - 1; });
  if (!work.operations.empty()) return;
  changed.with([](Scenario& copy) { copy.workload.first_key = {0, 0}; });
  for (const std::int64_t us : lower(work.think_us.max, 0))
    changed.with([us](Scenario& copy) { copy.workload.think_us = {us, us}; });
  for (const auto member :
       {&WorkloadSpec::reads_percent, &WorkloadSpec::deletes_percent, &WorkloadSpec::cas_percent,
        &WorkloadSpec::incr_percent, &WorkloadSpec::append_percent,
        &WorkloadSpec::asks_leader_percent, &WorkloadSpec::stays_percent,
        &WorkloadSpec::tests_old_leader_percent, &WorkloadSpec::half_close_percent,
        &WorkloadSpec::setnx_percent, &WorkloadSpec::hang_up_percent, &WorkloadSpec::visit_every_ms,
        &WorkloadSpec::repeats_percent, &WorkloadSpec::varied_lengths_percent,
        &WorkloadSpec::records_percent, &WorkloadSpec::limits_percent,
        &WorkloadSpec::gives_up_percent, &WorkloadSpec::active_keys})
    changed.with([member](Scenario& copy) { copy.workload.*member = 0; });
  for (const std::int64_t bytes : lower(work.key_bytes.max, 0))
    changed.with([bytes](Scenario& copy) { copy.workload.key_bytes = {bytes, bytes}; });
}

// ---- easier to read

// With constant delays, the times of a trace show what follows from what. And if nothing is drawn,
// every seed shows the failure.
void plainer_world(const NodeKind& kind, const Scenario& from, const Attempt& attempt) {
  constexpr std::int64_t kPlainDelayUs = 200, kPlainSyncUs = 100;  // round, for the reader
  Changed changed(from, attempt);
  const auto even = [&](Delay& (*of)(Scenario&), const Delay& now, std::int64_t us, Delay usual) {
    const Delay all_alike{{us, us}, Distribution::uniform};
    if (now == all_alike) return;
    changed.with([&](Scenario& copy) { of(copy) = all_alike; });
    if (!(now == usual)) changed.with([&](Scenario& copy) { of(copy) = usual; });
  };
  even([](Scenario& copy) -> Delay& { return copy.network.delay; }, from.network.delay,
       kPlainDelayUs, NetworkSpec().delay);
  even([](Scenario& copy) -> Delay& { return copy.disk.sync; }, from.disk.sync, kPlainSyncUs,
       DiskSpec().sync);
  for (const auto member :
       {&NetworkSpec::split_percent, &NetworkSpec::join_percent, &NetworkSpec::short_write_percent,
        &NetworkSpec::batch_us, &NetworkSpec::early_error_percent, &NetworkSpec::stale_percent})
    changed.with([member](Scenario& copy) { copy.network.*member = 0; });
  changed.with([](Scenario& copy) { copy.clock = {}; });
  changed.with([](Scenario& copy) { copy.cluster.spares = {}; });
  for (const ScenarioChange& change : kind.simplifications()) changed.with(change);
  if (from.workload.pipeline.max == 1)
    changed.with(
        [](Scenario& copy) { copy.workload.pipelined_percent = WorkloadSpec().pipelined_percent; });
  changed.with([](Scenario& copy) { copy.disk.page_sectors = 0; });
}

constexpr std::int64_t kShortText = 16;  // bytes

std::set<std::string> texts_of(const WorkloadSpec& work) {
  std::set<std::string> texts;
  for (const Operation& op : work.operations) texts.insert({op.key, op.value, op.from});
  return texts;
}

// Replaces keys and values of more than `bytes` (all, or `only` that one) by t1, t2, ..., padded to
// that length unless it is the least. Equal texts stay equal, and different ones different.
void shorten(WorkloadSpec& work, std::int64_t bytes, const std::string* only) {
  const std::set<std::string> taken = texts_of(work);
  std::map<std::string, std::string> replaced;
  std::size_t number = 0;
  for (Operation& op : work.operations) {
    for (std::string* text : {&op.key, &op.from, &op.value}) {
      if (std::ssize(*text) <= bytes || (only != nullptr && *text != *only)) continue;
      std::string& shorter = replaced[*text];
      while (shorter.empty() || taken.contains(shorter)) {
        shorter = 't' + std::to_string(++number);
        if (bytes > kShortText) shorter.resize(static_cast<std::size_t>(bytes), '.');
      }
      *text = shorter;
    }
  }
}

void shorter_texts(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Changed changed(from, attempt);
  for (const std::int64_t bytes : lower(from.workload.value_bytes.max, kShortText))
    changed.with([bytes](Scenario& copy) { copy.workload.value_bytes = {bytes, bytes}; });
  changed.with([](Scenario& copy) { shorten(copy.workload, kShortText, nullptr); });
  for (const std::string& text : texts_of(from.workload))
    for (const std::int64_t bytes : lower(std::ssize(text), kShortText))
      changed.with([&](Scenario& copy) { shorten(copy.workload, bytes, &text); });
}

// Where nodes elect, `leader` beside `node-2` leaves open whether they are the same node.
void numbered_leaders(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  if (!from.elects) return;
  Changed changed(from, attempt);
  const Topology topology = topology_of(from);
  const auto is_open = [&](const std::string& name) {
    const NodeId id = topology.node_named(name);
    return means_leader(id) || id == kWhoWrites || means_partner(id);
  };
  // The names that are tried in place of that one: those of its role.
  const auto names_for = [&](const std::string& name) {
    const NodeId id = topology.node_named(name);
    if (id.is_none() || means_group(id) || (id == kWhoActed && !from.roles.empty()))
      return std::vector{name};
    const auto has_it = [&](const Role& role) { return (role.nodes & candidates_for(id)) != 0; };
    const NodeSet all = first_nodes(topology.most_nodes(from.cluster));
    std::vector<std::string> names;
    for (const NodeId node : EachOf{nodes_where(from.roles, has_it) & all})
      names.push_back(topology.name_of(node));
    if (id == kPartnersRole)
      for (const Role& role : from.roles) names.push_back(role.name);
    return names;
  };
  for (std::size_t i = 0; i < from.faults.size(); ++i) {
    const FaultEntry& fault = from.faults[i];
    const std::vector<std::string> nodes = names_for(fault.node);
    if (fault.fault == FaultKind::action) {
      for (const std::string& node : nodes) {
        if (is_open(fault.node))
          changed.with([&](Scenario& copy) { copy.faults[i].node = node; });
        if (fault.peer.empty() && fault.name != "snapshot" && node != "actor")
          changed.with([&](Scenario& copy) {
            copy.faults[i].peer = node;
            copy.faults[i].subject_is = SubjectIs::any;
          });
      }
      continue;
    }
    if (fault.next_leader || (!is_open(fault.node) && !is_open(fault.peer))) continue;
    // Both ends are tried: if the numbered one was leading, the fault has struck another link.
    for (const std::string& node : nodes)
      for (const std::string& peer : names_for(fault.peer))
        if (node != peer)
          changed.with([&](Scenario& copy) {
            copy.faults[i].node = node;
            copy.faults[i].peer = peer;
          });
  }
}

// By now the scenario may fail with any seed, and a small one is easier to read.
void smaller_seed(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Changed changed(from, attempt);
  for (std::uint64_t seed = 1; seed < std::min<std::uint64_t>(from.seed, kUsualOtherSeeds); ++seed)
    changed.with([seed](Scenario& copy) { copy.seed = seed; });
}

// The round times just before and after this one, in each unit of which it is no multiple.
std::vector<std::int64_t> rounder(std::int64_t us) {
  std::vector<std::int64_t> found;
  for (const std::int64_t unit : {100'000, 10'000, 1'000}) {
    if (us % unit == 0) break;
    found.push_back(us - us % unit);
    found.push_back(us - us % unit + unit);
  }
  return found;
}

void plainer_faults(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Changed changed(from, attempt);
  for (std::size_t i = 0; i < from.faults.size(); ++i) {
    const FaultEntry& fault = from.faults[i];
    const auto with = [&](auto change) {
      changed.with([&](Scenario& copy) { change(copy.faults[i]); });
    };
    const auto lowered = [&](std::int64_t FaultEntry::*member, std::int64_t least) {
      for (const std::int64_t value : lower(fault.*member, least))
        with([&](FaultEntry& copy) { copy.*member = value; });
    };
    if (!fault.after)
      for (const std::int64_t us : rounder(fault.time_us()))
        with([us](FaultEntry& copy) { copy.at_ms = us / 1000, copy.at_us = 0; });
    lowered(&FaultEntry::for_ms, fault.fault == FaultKind::action ? 0 : 1);
    // Otherwise several short holds of threads take the place of one long hold.
    if (!row_of(fault.fault).takes("holds")) lowered(&FaultEntry::by_us, 1);
    for (const std::int64_t ms : lower(fault.restart_after_ms.value_or(0), 0))
      with([ms](FaultEntry& copy) { copy.restart_after_ms = ms; });
    if (fault.after) {
      for (const std::int64_t ms : lower(fault.after->from_ms, 0))
        with([ms](FaultEntry& copy) { copy.after->from_ms = ms; });
      for (const std::int64_t us : lower(fault.after->wait_us, 0))
        with([us](FaultEntry& copy) { copy.after->wait_us = us; });
    }
    with([](FaultEntry& copy) { copy.group = 1; });
    if (fault.next_leader)
      for (const std::int64_t us : lower(fault.next_leader->after_us, 0))
        with([us](FaultEntry& copy) { copy.next_leader->after_us = us; });
    lowered(&FaultEntry::survives_percent, 0);
    with([](FaultEntry& copy) { copy.torn = false; });
    with([](FaultEntry& copy) { copy.keeps_cache = false; });
    lowered(&FaultEntry::nth, 1);
    with([](FaultEntry& copy) { copy.at_next_append = false; });
    with([](FaultEntry& copy) { copy.direction = Direction::both; });
    with([](FaultEntry& copy) { copy.count = 1; });
    with([](FaultEntry& copy) { copy.room_bytes = 0; });
  }
}

}  // namespace

const std::vector<Simplification> kReductions{{fewer_faults, kUsualOtherSeeds},
                                              {fewer_nodes, kUsualOtherSeeds},
                                              {fewer_requests, kUsualOtherSeeds},
                                              {less_load, kUsualOtherSeeds}};

const std::vector<Simplification> kPlainerConditions{{plainer_world, 3}, {shorter_texts, 3}};

const std::vector<Simplification> kSimplifications{
    {fewer_faults, kUsualOtherSeeds},
    {fewer_nodes, kUsualOtherSeeds},
    {fewer_requests, kUsualOtherSeeds},
    {less_work, kUsualOtherSeeds},
    {plainer_world, kUsualOtherSeeds},
    {shorter_texts, 0},
    {plainer_faults, 0},
    {smaller_seed, 0},
    {numbered_leaders, 0}};

}  // namespace quorate::sim
