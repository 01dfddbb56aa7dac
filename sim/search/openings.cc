#include "sim/search/openings.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "core/protocol/facts.h"
#include "sim/fault/pinned.h"
#include "sim/spec/topology.h"

namespace quorate::sim {

namespace {

constexpr std::int64_t kLasts_ms[] = {5, 500};

// What the node did, if a fault can wait for that.
std::optional<After> done(const std::string& node, const Fact& fact) {
  const auto did = [&](Moment moment) {
    return After{node, moment, static_cast<std::int64_t>(fact.lsn.value())};
  };
  switch (fact.kind) {
    case FactKind::appended: return did(Moment::append);
    case FactKind::synced: return did(Moment::sync);
    case FactKind::shipped:
    case FactKind::reshipped:
      if (fact.a < fact.lsn.value()) return {};  // without records
      return did(Moment::ship);
    case FactKind::ack_sent:
      if (fact.a != static_cast<std::uint64_t>(AckStatus::success)) return {};
      return did(Moment::ack);
    case FactKind::write_answered: return did(Moment::reply);
    default: return {};
  }
}

// The faults of one opening, written down one after the other.
class Menu {
 public:
  Menu(const Opening& opening, const Scenario& scenario)
      : profile_(scenario.profile),
        topology_(topology_of(profile_)),
        nodes_(topology_.most_nodes(scenario.cluster)) {
    at_.after = opening.after;
    if (!opening.after) strike_at(at_, opening.at);
  }

  void add(FaultKind kind) {
    at_.fault = kind;
    // A partition is tried between a node and all others.
    const bool of_a_link = row_of(kind).takes("peer") && kind != FaultKind::partition;
    for (std::uint32_t from = 1; from <= nodes_; ++from) {
      if (!of_a_link) strike_node(node_name(NodeId(from), profile_));
      for (std::uint32_t to = 1; of_a_link && to <= nodes_; ++to)
        if (topology_.are_connected(NodeId(from), NodeId(to))) strike_link(from, to);
    }
  }

  void strike_node(const std::string& node) {
    FaultEntry fault = at_;
    fault.node = node;
    if (fault.fault == FaultKind::crash) all_.push_back(fault);  // and never comes back
    add_each_length(fault);
  }

  std::vector<FaultEntry> all() { return std::move(all_); }

 private:
  void add_each_length(FaultEntry fault) {
    const FaultRow& row = row_of(fault.fault);
    for (const std::int64_t ms : kLasts_ms) {
      if (row.takes("restart_after_ms")) fault.restart_after_ms = ms;
      if (row.takes("for_ms")) fault.for_ms = ms;
      if (row.takes("by_us")) fault.by_us = fault.fault == FaultKind::wake_up ? 1000 : ms * 1000;
      if (!all_.empty() && all_.back() == fault) return;  // this kind has no length
      all_.push_back(fault);
      if (fault.fault != FaultKind::crash) continue;
      all_.push_back(fault);
      all_.back().kills = true;
      all_.push_back(fault);
      all_.back().survives_percent = 100;
      all_.back().torn = true;
    }
  }

  void strike_link(std::uint32_t from, std::uint32_t to) {
    FaultEntry fault = at_;
    fault.node = node_name(NodeId(from), profile_);
    fault.peer = node_name(NodeId(to), profile_);
    const bool may_lead = topology_.may_lead(NodeId(from));
    const bool may_follow = topology_.may_follow(NodeId(from));
    switch (fault.fault) {
      case FaultKind::cut:
        if (from < to) all_.push_back(fault);
        return;
      case FaultKind::corrupt:
        for (const CorruptPart part : {CorruptPart::record, CorruptPart::head, CorruptPart::ack}) {
          fault.part = part;
          const bool is_sent =
              part == CorruptPart::head || (part == CorruptPart::record ? may_lead : may_follow);
          if (is_sent) all_.push_back(fault);
        }
        return;
      case FaultKind::inject_ack:
        for (const InjectedAck ack : {InjectedAck::duplicate, InjectedAck::stale,
                                      InjectedAck::foreign, InjectedAck::beyond}) {
          fault.ack = ack;
          if (may_follow) all_.push_back(fault);
        }
        return;
      default: add_each_length(fault);
    }
  }

  Profile profile_;
  Topology topology_;
  std::uint32_t nodes_;
  FaultEntry at_;
  std::vector<FaultEntry> all_;
};

}  // namespace

std::vector<FaultEntry> faults_at(const Opening& opening, std::span<const FaultKind> kinds,
                                  const Scenario& scenario) {
  Menu menu(opening, scenario);
  if (opening.after) {
    if (std::find(kinds.begin(), kinds.end(), FaultKind::crash) != kinds.end())
      menu.strike_node(opening.after->node);
  } else {
    for (const FaultKind kind : kinds) menu.add(kind);
  }
  return menu.all();
}

Looked look_for_openings(Runner& runner, const Scenario& scenario, const Rules& rules, Time from) {
  Looked looked;
  std::set<std::tuple<std::string, Moment, std::int64_t>> seen;  // the first time alone counts
  std::optional<Time> before;
  const World& world = runner.world();
  for (bool goes_on = runner.begin(scenario, scenario.seed, rules); goes_on;) {
    goes_on = runner.advance();
    const Time now = world.now();
    if (now >= from && now != before) looked.openings.push_back({now, {}});
    before = now;
    const NodeId node(runner.last().party);
    if (runner.last().kind != Happening::Kind::node_turn || !world.is_up(node)) continue;
    for (const Fact& fact : world.decided(node)) {
      const std::optional<After> after = done(node_name(node, scenario.profile), fact);
      if (after && seen.emplace(after->node, after->did, after->lsn).second && now >= from)
        looked.openings.push_back({now, after});
    }
  }
  runner.end();
  looked.violated = runner.outcome().violated;
  return looked;
}

}  // namespace quorate::sim
