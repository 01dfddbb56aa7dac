#include "sim/harness/fault/site_faults.h"

#include <algorithm>
#include <array>
#include <functional>

namespace quorate::sim {

namespace {

// A site with fewer calls in one life is watched from the start of the run, so that none is missed.
constexpr std::uint32_t kCallsOfFrequentSite = 16;
// A fault at a site of recovery follows a crash, except for those that try the very first start.
constexpr std::uint32_t kStrikesFirstStartOneIn = 6;
constexpr std::uint32_t kKeepsCacheOneIn = 4;
constexpr std::uint32_t kKillsOneIn = 3;  // the other crashes are power losses
// What a fault has spoiled is mostly repaired or overwritten within a few requests.
constexpr std::uint32_t kMostStepsToRelapse = 8;
constexpr std::int64_t kLongestRestartMs = 20;
// Only a power loss at one of the few writes that replace several synced pages can leave a mix of
// old and new ones. Shared evenly with all other sites and crashes, few runs would have that.
constexpr std::uint32_t kTearsOverwriteOneIn = 3;
constexpr Range kPartOfWritePercent{20, 80};

const Offers& offers_of(const Scenario& scenario, NodeId node) {
  return scenario.roles.empty() ? scenario.offers : role_of(scenario.roles, node).offers;
}

// Each error is left out together with the fault that it resembles.
bool may_get(CallError error, const Site& site, const Offers& offers) {
  return error == CallError::eio ? site.can_get_eio && offers.has_fault(FaultKind::fail_sync)
                                 : site.can_get_enospc && offers.has_fault(FaultKind::disk_full);
}

NodeSet nodes_to_strike(FaultKind kind, const Site& site, const Scenario& scenario) {
  NodeSet nodes = 0;
  for (const NodeId node : EachOf{site.suits(kind) ? site.nodes : 0}) {
    const Offers& offers = offers_of(scenario, node);
    if (offers.has_fault(kind) &&
        (kind != FaultKind::fail_call || may_get(CallError::eio, site, offers) ||
         may_get(CallError::enospc, site, offers)))
      nodes |= bit(node);
  }
  return nodes;
}

class SiteDrawer {
 public:
  SiteDrawer(const Scenario& scenario, const RandomFault& spec, const Choice& choice,
             std::uint64_t nth)
      : scenario_(scenario),
        spec_(spec),
        choice_(choice),
        whom_(static_cast<std::uint64_t>(spec.fault) << 32 | nth) {}

  bool draw(std::uint32_t nodes, Time at, std::vector<PlannedFault>& to) {
    std::vector<const Site*> sites = sites_for(spec_.fault, scenario_);
    if (sites.empty()) return false;
    const auto can_tear = [this](const Site* one) {
      return one->overwrites && may_lose_power(*one);
    };
    tears_ = spec_.fault == FaultKind::crash && std::ranges::any_of(sites, can_tear) &&
             below(kTearsOverwriteOneIn) == 0;
    if (tears_) std::erase_if(sites, std::not_fn(can_tear));
    const Site& site = *sites[below(sites.size())];
    const NodeId seen_on = any_of(nodes_to_strike(spec_.fault, site, scenario_));
    role_ = scenario_.roles.empty() ? nullptr : &role_of(scenario_.roles, seen_on);
    offers_ = &offers_of(scenario_, seen_on);
    PlannedFault fault;
    fault.kind = spec_.fault;
    fault.site = site.name;
    fault.node = any_of(role_ != nullptr ? role_->founders : first_nodes(nodes));
    aim(fault, site, at, to);
    complete(fault, site);
    to.push_back(fault);
    if (spec_.then_loses_power && offers_->has_fault(FaultKind::crash)) add_relapse(fault, to);
    return true;
  }

 private:
  std::uint32_t below(std::uint64_t bound) {
    return static_cast<std::uint32_t>(choice_.below(bound, Purpose::fault_site, whom_, draws_++));
  }
  std::int64_t in(Range range) { return choice_.in(range, Purpose::fault_site, whom_, draws_++); }
  NodeId any_of(NodeSet nodes) { return nth_of(nodes, below(count_of(nodes))); }

  bool may_lose_power(const Site& site) const {
    for (const NodeId node : EachOf{nodes_to_strike(FaultKind::crash, site, scenario_)})
      if (!offers_of(scenario_, node).has_power_losses) return false;
    return true;
  }

  void aim(PlannedFault& fault, const Site& site, Time at, std::vector<PlannedFault>& to) {
    const std::uint32_t most =
        fault.kind == FaultKind::fail_call ? site.most_chances : site.most_calls;
    const bool is_frequent = site.is_of_serving && most >= kCallsOfFrequentSite;
    const bool needs_restart = !site.is_of_serving && offers_->has_fault(FaultKind::crash) &&
                               below(kStrikesFirstStartOneIn) != 0;
    if (is_frequent || needs_restart) fault.at = at;
    if (needs_restart) to.push_back(crash_of(fault.node, at));
    if (site.is_of_serving && below(2) == 0 && (role_ == nullptr || role_->has_leader))
      fault.node = role_ == nullptr ? kWhoLeads : leader_among(role_->nodes);
    if (fault.kind == FaultKind::stall) return;
    const std::uint32_t calls = std::min(most, kCallsOfFrequentSite) >> below(2);
    fault.nth = 1 + below(std::max(calls, 1U));
  }

  PlannedFault crash_of(NodeId node, Time at) {
    PlannedFault crash;
    crash.node = node;
    crash.at = at;
    crash.restart_after = milliseconds(in({0, kLongestRestartMs}));
    draw_loss(crash);
    return crash;
  }

  void draw_loss(PlannedFault& crash) {
    crash.kills = !offers_->has_power_losses || below(kKillsOneIn) == 0;
    crash.survives_percent = crash.kills || below(2) == 0 ? 0 : below(101);
    crash.torn = crash.kills ? !crash.site.empty() : crash.survives_percent > 0 && below(2) == 0;
  }

  void complete(PlannedFault& fault, const Site& site) {
    const Duration lasts = milliseconds(in(spec_.for_ms));
    if (fault.kind == FaultKind::crash) {
      fault.restart_after = lasts;
      draw_loss(fault);
      if (tears_) fault.kills = false;
      // To lose all of that write, or none, is much like a crash at the site before or after it.
      if (site.is_write && !fault.kills) fault.survives_percent = in(kPartOfWritePercent);
      return;
    }
    fault.lasts = lasts;
    fault.by = microseconds(in(spec_.by_us));
    fault.torn = row_of(fault.kind).takes("torn") && below(2) == 0;
    if (fault.kind != FaultKind::fail_call) return;
    if (may_get(CallError::enospc, site, *offers_) &&
        (!may_get(CallError::eio, site, *offers_) || below(2) == 0))
      fault.error = CallError::enospc;
    fault.keeps_cache = fault.error == CallError::eio && offers_->may_keep_cache && site.is_sync &&
                        below(kKeepsCacheOneIn) == 0;
  }

  // Much of what a fault spoils shows only at the next recovery.
  void add_relapse(const PlannedFault& first, std::vector<PlannedFault>& to) {
    const Moment answer = role_ == nullptr || role_->is_asked ? Moment::reply : Moment::ship;
    const std::array steps{answer, answer, answer, Moment::sync};
    PlannedFault crash = crash_of(kWhoActed, Time() + milliseconds(first.at.us() / 1000));
    ArmedMoment& after = crash.after.emplace();
    if (role_ != nullptr) after.node = group_of(role_->nodes);
    after.since = first.kind == FaultKind::fail_call ? Moment::error
                  : first.kind == FaultKind::crash   ? Moment::recovery
                                                     : Moment::fault;
    after.did = steps[below(steps.size())];
    after.nth = 1 + below(kMostStepsToRelapse);
    to.push_back(crash);
  }

  const Scenario& scenario_;
  const RandomFault& spec_;
  const Choice& choice_;
  const std::uint64_t whom_;
  std::uint64_t draws_ = 0;
  bool tears_ = false;          // the fault is a power loss amid an overwrite
  const Role* role_ = nullptr;  // these two are of the node that is struck
  const Offers* offers_ = nullptr;
};

}  // namespace

std::vector<const Site*> sites_for(FaultKind kind, const Scenario& scenario) {
  std::vector<const Site*> sites;
  for (const Site& site : scenario.offers.sites)
    if (nodes_to_strike(kind, site, scenario) != 0) sites.push_back(&site);
  return sites;
}

bool aims_at_sites(const Scenario& scenario) {
  return std::ranges::any_of(scenario.random_faults.faults, &RandomFault::site_percent) ||
         std::ranges::any_of(scenario.variations, [](const Variation& variation) {
           Scenario alone;
           variation.apply(alone);
           return aims_at_sites(alone);
         });
}

bool draw_site_fault(const Scenario& scenario, const RandomFault& spec, const Choice& choice,
                     std::uint32_t nodes, Time at, std::uint64_t nth,
                     std::vector<PlannedFault>& to) {
  return SiteDrawer(scenario, spec, choice, nth).draw(nodes, at, to);
}

}  // namespace quorate::sim
