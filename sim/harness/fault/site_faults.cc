#include "sim/harness/fault/site_faults.h"

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>

#include "sim/harness/fault/random_actions.h"
#include "sim/harness/fault/tour.h"
#include "sim/harness/spec/action_names.h"

namespace quorate::sim {

namespace {

using Standing = SiteVisit::Standing;

// A call of every request means something else in a node that catches up or joins.
constexpr std::uint32_t kAimsAtNewcomerOneIn = 4;
// Many rare sites need as many bytes as the tour has written, but some bugs need short values.
constexpr std::uint32_t kKeepsOwnValuesOneIn = 4;
// The share of a run's requests that is sure to come after the drawn time of a fault.
constexpr std::uint32_t kRequestsLeftOneIn = 4;
constexpr std::int64_t kLongestActionMs = 50;
// A fault at a site of recovery follows a crash, except for those that try the very first start.
constexpr std::uint32_t kAimsAtFirstStartOneIn = 6;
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

// Only upkeep suits whichever node reaches a site. The results point into `offers`.
std::vector<std::string_view> upkeep_in(const RandomFault& spec, const Offers& offers) {
  std::vector<std::string_view> names;
  for (const std::string_view word : offered_names(spec, offers))
    std::ranges::copy_if(actions_meant_by(word, offers), std::back_inserter(names), is_upkeep);
  return names;
}

NodeSet target_nodes(const RandomFault& spec, const Site& site, const Scenario& scenario) {
  const FaultKind kind = spec.fault;
  NodeSet nodes = 0;
  for (const NodeId node : EachOf{site.suits(kind) ? site.nodes : 0}) {
    const Offers& offers = offers_of(scenario, node);
    if (kind == FaultKind::action && upkeep_in(spec, offers).empty()) continue;
    if (offers.has_fault(kind) &&
        (kind != FaultKind::fail_call || may_get(CallError::eio, site, offers) ||
         may_get(CallError::enospc, site, offers)))
      nodes |= bit(node);
  }
  return nodes;
}

// Returns in how many restarts the site was reached.
std::int64_t restarts_with(const Site& site) {
  return std::ranges::count_if(site.visits, [](const SiteVisit& visit) {
    return visit.standing == Standing::starting && visit.restarts > 0;
  });
}

}  // namespace

// Draws one fault.
class SiteFaults::Drawer {
 public:
  Drawer(SiteFaults& all, const RandomFault& spec, std::uint64_t nth)
      : all_(all), spec_(spec), whom_(static_cast<std::uint64_t>(spec.fault) << 32 | nth) {
    for (const Site& site : scenario_.offers.sites)
      restarts_ = std::max(restarts_, restarts_with(site));
  }

  bool draw(Time at) {
    const Site* const site = draw_site();
    if (site == nullptr) return false;
    std::vector<SiteVisit> visits = usable_visits(*site);
    const bool is_for_newcomer =
        is_of_requests(*site) && below(kAimsAtNewcomerOneIn) == 0 &&
        narrow(visits, [this](const SiteVisit& one) { return is_of_newcomer(one); });
    if (!is_for_newcomer && is_of_requests(*site))
      narrow(visits, [this](const SiteVisit& one) { return is_steady(one); });
    const SiteVisit& visit = visits[below(visits.size())];
    role_ = scenario_.roles.empty() ? nullptr : &role_of(scenario_.roles, visit.node);
    offers_ = &offers_of(scenario_, visit.node);
    PlannedFault fault;
    fault.kind = spec_.fault;
    fault.site = site->name;
    fault.node = role_ != nullptr ? group_of(role_->nodes) : kWhoActed;
    complete(fault, *site);
    if (is_for_newcomer)
      aim_at_newcomer(fault, visit);
    else if (is_of_requests(*site))
      aim_at_requests(fault, *site, visit, at);
    else if (is_of_restarts(*site))
      aim_at_restart(fault, *site, visit, at);
    else
      aim_at_rare_site(fault, *site, visit);
    add(fault);
    if (spec_.then_loses_power && offers_->has_fault(FaultKind::crash)) add_relapse(fault);
    return true;
  }

 private:
  std::uint32_t below(std::uint64_t bound) {
    return static_cast<std::uint32_t>(choice_.below(bound, Purpose::fault_site, whom_, draws_++));
  }
  std::int64_t in(Range range) { return choice_.in(range, Purpose::fault_site, whom_, draws_++); }
  NodeId any_of(NodeSet nodes) { return nth_of(nodes, below(count_of(nodes))); }

  bool may_lose_power(const Site& site) const {
    for (const NodeId node : EachOf{target_nodes(spec_, site, scenario_)})
      if (!offers_of(scenario_, node).has_power_losses) return false;
    return true;
  }

  // Keeps only the items for which `is` holds, if there are any. Returns whether there are.
  static bool narrow(auto& items, const auto& is) {
    if (std::ranges::none_of(items, is)) return false;
    std::erase_if(items, std::not_fn(is));
    return true;
  }

  // ---- the site, and one of its visits

  const Site* draw_site() {
    std::vector<const Site*> sites = sites_for(spec_, scenario_);
    std::erase_if(sites, [this](const Site* one) { return usable_visits(*one).empty(); });
    if (sites.empty()) return nullptr;
    tears_ =
        spec_.fault == FaultKind::crash && below(kTearsOverwriteOneIn) == 0 &&
        narrow(sites, [this](const Site* one) { return one->overwrites && may_lose_power(*one); });
    return sites[below(sites.size())];
  }

  std::vector<SiteVisit> usable_visits(const Site& site) const {
    const NodeSet nodes = target_nodes(spec_, site, scenario_);
    const bool is_common = is_of_requests(site) || is_of_restarts(site);
    std::vector<SiteVisit> visits;
    for (const SiteVisit& visit : site.visits) {
      const Tour& tour = tour_with(visit);
      const bool is_reachable =
          is_common || can_follow(tour) ||
          (!scenario_.random_faults.follows_tours && tour.episode == Episode::none);
      if (is_reachable && contains(nodes, visit.node) && calls_in(visit) > 0 &&
          has_settings_of(tour))
        visits.push_back(visit);
    }
    return visits;
  }

  const Tour& tour_with(const SiteVisit& visit) const {
    return scenario_.offers.tours->at(visit.tour);
  }

  std::uint32_t calls_in(const SiteVisit& visit) const {
    return spec_.fault == FaultKind::fail_call ? visit.chances : visit.calls;
  }

  // Each episode is toured with one combination of settings, which represents the others.
  bool has_settings_of(const Tour& tour) const {
    return tour.episode != Episode::none ||
           tour.combination == draw_combination(choice_, tour.combinations);
  }

  bool can_follow(const Tour& tour) const {
    return scenario_.random_faults.follows_tours &&
           (all_.tour_ == nullptr || all_.tour_ == &tour) &&
           (tour.spares == 0 || tour.nodes >= plan_.world.nodes);
  }

  bool is_steady(const SiteVisit& visit) const {
    return visit.standing != Standing::starting && calls_in(visit) == SiteVisit::kMostCalls &&
           tour_with(visit).step_before(Time(visit.first_us)) == nullptr;
  }

  // Whether nodes reach the site all the time, without any fault.
  bool is_of_requests(const Site& site) const {
    return std::ranges::any_of(site.visits,
                               [this](const SiteVisit& one) { return is_steady(one); });
  }

  // Whether three restarts of four reach the site. One that a node also reaches later belongs to
  // two tasks, of which the later one is rare.
  bool is_of_restarts(const Site& site) const {
    return !site.is_of_serving && restarts_ > 0 && 4 * restarts_with(site) >= 3 * restarts_;
  }

  bool is_of_newcomer(const SiteVisit& visit) const {
    const Tour& tour = tour_with(visit);
    return tour.episode != Episode::none && can_follow(tour) &&
           visit.standing == Standing::following &&
           (visit.restarts > 0 || visit.node.value() > tour.nodes - tour.spares);
  }

  // ---- the node, the time and the call

  void aim_at_requests(PlannedFault& fault, const Site& site, const SiteVisit& visit, Time at) {
    fault.at = at;
    if (visit.standing == Standing::leading && (role_ == nullptr || role_->has_leader))
      fault.node = role_ == nullptr ? kWhoLeads : leader_among(role_->nodes);
    const std::uint64_t most =
        fault.kind == FaultKind::fail_call ? site.most_chances : site.most_calls;
    draw_nth(fault,
             most * plan_.writes / std::max(tour_with(visit).writes, 1U) / kRequestsLeftOneIn);
  }

  void aim_at_restart(PlannedFault& fault, const Site& site, const SiteVisit& visit, Time at) {
    draw_nth(fault, calls_in(visit));
    const bool is_of_first_start = std::ranges::contains(site.visits, 0U, &SiteVisit::restarts);
    if (!offers_->has_fault(FaultKind::crash) ||
        (is_of_first_start && below(kAimsAtFirstStartOneIn) == 0))
      return;
    fault.node = any_of(role_ != nullptr ? role_->founders : first_nodes(plan_.world.nodes));
    fault.at = at;
    plan_.faults.push_back(crash_of(fault.node, at));
  }

  void aim_at_newcomer(PlannedFault& fault, const SiteVisit& visit) {
    fault.node = visit.node;
    fault.at = time_of_cause(visit);
    draw_nth(fault, calls_in(visit));
    lead_to(visit, fault);
  }

  // This run has its own timing and its own leaders. So the fault is for any node, and waits from
  // the start, unless it has to let an earlier visit pass.
  void aim_at_rare_site(PlannedFault& fault, const Site& site, const SiteVisit& visit) {
    if (!scenario_.random_faults.follows_tours) return draw_nth(fault, calls_in(visit));
    const Time caused_at = time_of_cause(visit);
    const auto is_earlier = [&](const SiteVisit& one) {
      return one.tour == visit.tour && Time(one.first_us) < caused_at;
    };
    if (std::ranges::any_of(site.visits, is_earlier)) fault.at = caused_at;
    draw_nth(fault, calls_in(visit));
    lead_to(visit, fault);
  }

  // Returns when the tour's last fault before the visit began, or that of the visit's own node.
  Time time_of_cause(const SiteVisit& visit) const {
    Time last, last_own;
    for (const auto& [fault, action] : tour_with(visit).steps) {
      if (fault.after || fault.at >= Time(visit.first_us)) continue;
      last = fault.at;
      if (fault.node == visit.node) last_own = fault.at;
    }
    return visit.restarts > 0 && last_own > Time() ? last_own : last;
  }

  void lead_to(const SiteVisit& visit, PlannedFault& fault) {
    const Tour& tour = tour_with(visit);
    const bool is_stall = fault.kind == FaultKind::stall;
    if (all_.tour_ == nullptr && below(kKeepsOwnValuesOneIn) != 0) {
      plan_.value_bytes = std::max(plan_.value_bytes, tour.value_bytes);
      if (!is_stall) plan_.keys = std::max(plan_.keys, tour.keys);  // a race needs few keys
    }
    all_.tour_ = &tour;
    all_.until_ =
        std::max(all_.until_, Time(fault.nth > 1 || is_stall ? visit.last_us : visit.first_us));
    if (is_stall) fault.lasts = fault.lasts + milliseconds((visit.first_us - fault.at.us()) / 1000);
    if (const Tour::Step* const cause = tour.step_before(Time(visit.first_us)))
      action_ = cause->action;
  }

  void draw_nth(PlannedFault& fault, std::uint64_t calls) {
    if (fault.kind == FaultKind::stall) return;
    calls = std::min<std::uint64_t>(calls, SiteVisit::kMostCalls) >> below(2);
    fault.nth = 1 + below(std::max<std::uint64_t>(calls, 1));
  }

  // A stall belongs to one node, so each node that may reach the site gets its own.
  void add(PlannedFault fault) {
    const std::uint32_t count =
        std::max(plan_.world.nodes, all_.tour_ != nullptr ? all_.tour_->nodes : 0);
    const NodeSet nodes = candidates_for(fault.node) & first_nodes(count);
    if (!is_for_any_caller(fault) || (fault.kind != FaultKind::stall && count_of(nodes) > 1))
      return plan_.faults.push_back(fault);
    for (const NodeId node : EachOf{nodes}) {
      fault.node = node;
      plan_.faults.push_back(fault);
    }
  }

  // ---- the rest of the fault, and what follows it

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
    if (fault.kind == FaultKind::action) {
      const std::vector<std::string_view> names = upkeep_in(spec_, *offers_);
      fault.action = names[below(names.size())];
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

  // Much of what a fault spoils shows only at the next recovery, or when its task is done again.
  void add_relapse(const PlannedFault& first) {
    // A follower may never answer a client.
    const bool is_asked = role_ == nullptr ? plan_.world.nodes == 1 : role_->is_asked;
    const Moment answer = is_asked ? Moment::reply : Moment::ship;
    const std::array steps{answer, answer, answer, Moment::syncing, Moment::sync};
    PlannedFault crash = crash_of(kWhoActed, Time() + milliseconds(first.at.us() / 1000));
    ArmedMoment& after = crash.after.emplace();
    if (role_ != nullptr) after.node = group_of(role_->nodes);
    after.since = first.kind == FaultKind::fail_call ? Moment::error : Moment::site;
    after.did = steps[below(steps.size())];
    after.nth = 1 + below(kMostStepsToRelapse);
    if (offers_->has_action(action_) && is_upkeep(action_) && below(2) == 0) {
      after.did = answer;
      PlannedFault& again = plan_.faults.emplace_back();
      again.kind = FaultKind::action;
      again.action = action_;
      again.node = kWhoActed;
      again.at = crash.at;
      again.after = after;
      crash.wait = milliseconds(offers_->slowed(in({1, kLongestActionMs})));
    }
    plan_.faults.push_back(crash);
  }

  SiteFaults& all_;
  const Scenario& scenario_ = all_.scenario_;
  Plan& plan_ = all_.plan_;
  const Choice choice_{plan_.world.seed};
  const RandomFault& spec_;
  const std::uint64_t whom_;
  std::uint64_t draws_ = 0;
  bool tears_ = false;          // the fault is a power loss amid an overwrite
  const Role* role_ = nullptr;  // these two are of the node that is struck
  const Offers* offers_ = nullptr;
  std::int64_t restarts_ = 0;  // in all tours
  std::string_view action_;    // that has led to the site, if any
};

std::vector<const Site*> sites_for(const RandomFault& spec, const Scenario& scenario) {
  std::vector<const Site*> sites;
  for (const Site& site : scenario.offers.sites)
    if (target_nodes(spec, site, scenario) != 0) sites.push_back(&site);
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

bool SiteFaults::draw(const RandomFault& spec, Time at, std::uint64_t nth) {
  return Drawer(*this, spec, nth).draw(at);
}

bool SiteFaults::follow_tour() {
  if (tour_ == nullptr) return false;
  repeat_faults(*tour_, until_, plan_);
  const Time last = std::max(until_, Time() + milliseconds(plan_.fault_window_ms));
  repeat_load(*tour_, last + microseconds(last.us() / kRequestsLeftOneIn), plan_);
  return true;
}

}  // namespace quorate::sim
