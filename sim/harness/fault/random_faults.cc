#include "sim/harness/fault/random_faults.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "sim/harness/fault/random_actions.h"
#include "sim/harness/spec/topology.h"

namespace quorate::sim {

namespace {

constexpr std::array kUsualParts{CorruptPart::record, CorruptPart::record, CorruptPart::head,
                                 CorruptPart::ack};
// What `aimed_percent` draws from. Only the first kFixedLeaderMoments happen with a fixed leader.
constexpr std::array kMoments{
    Moment::append,   Moment::sync,       Moment::ship,     Moment::ack,    Moment::reply,
    Moment::commit,   Moment::truncation, Moment::start,    Moment::repair, Moment::vote,
    Moment::election, Moment::snapshot,   Moment::transfer, Moment::install};
constexpr std::size_t kFixedLeaderMoments = 9;
// Half of the actions wait for one of these: a leader that has committed nothing yet, an entry or
// another action under way, a node that is just back.
constexpr std::array kActionMoments{Moment::election, Moment::election, Moment::append,
                                    Moment::action, Moment::start};
// What `chained_percent` draws from: the event, and the steps of its node that follow.
constexpr std::array kUsualCauses{Moment::recovery, Moment::recovery, Moment::recovery,
                                  Moment::election, Moment::election, Moment::fault,
                                  Moment::action};
constexpr std::array kUsualSteps{Moment::append, Moment::syncing, Moment::sync, Moment::ship,
                                 Moment::reply};

// Whether a fault that waits for an event of a disk is just as good in any role. The one that it
// was drawn for may never write.
bool suits_any_writer(const PlannedFault& fault) {
  constexpr std::array kOfDisks{Moment::append, Moment::syncing, Moment::sync, Moment::truncation};
  return fault.after && std::ranges::contains(kOfDisks, fault.after->did) &&
         (fault.restart_after || is_of_disk(fault.kind));
}

bool falls_within_message(const PlannedFault& fault) {
  return fault.after && is_within_message(fault.after->did);
}

// Draws faults of one kind. `whom` makes each kind's draws its own.
class Drawer {
 public:
  Drawer(const Scenario& scenario, const Choice& choice, const RandomFault& spec,
         std::uint32_t nodes, std::uint32_t spares, std::int64_t window_ms,
         const Role* role = nullptr)
      : scenario_(scenario),
        role_(role),
        choice_(choice),
        spec_(spec),
        whom_(static_cast<std::uint64_t>(spec.fault) + 1),
        nodes_(nodes),
        founders_(nodes - spares),
        clients_(static_cast<std::uint64_t>(
            choice.in(scenario.workload.clients, Purpose::plan_clients, 0, 0))),
        elects_(scenario.elects),
        window_us_{0, window_ms * 1000},
        bunch_(choice.in(Range{window_us_.max / 2, window_us_.max}, Purpose::fault_at, 0, 1)),
        all_(scenario.random_faults),
        offers_(role != nullptr ? role->offers : scenario.offers) {}

  void draw(SiteFaults& sites, std::vector<PlannedFault>& to) const {
    if (!choice_.percent(spec_.chance_percent, Purpose::fault_on, whom_, 0)) return;
    const std::int64_t count = choice_.in(spec_.count, Purpose::fault_count, whom_, 0);
    const bool has_role = !scenario_.roles.empty() && row_of(spec_.fault).names_node();
    for (std::uint64_t nth = 0; nth < static_cast<std::uint64_t>(count); ++nth)
      if (spec_.site_percent == 0 || !aims_at_site(nth, sites))
        has_role ? one_in_role(nth, to) : one(nth, to);
  }

 private:
  // False: it is drawn as usual.
  [[gnu::noinline]] bool aims_at_site(std::uint64_t nth, SiteFaults& sites) const {
    return choice_.percent(spec_.site_percent, Purpose::fault_site, whom_, nth) &&
           (sites.draw(spec_, draw_time(nth), nth) || row_of(spec_.fault).needs_suitable_site);
  }

  // ---- roles

  // Draws a role, and then the fault as if that role were the whole cluster.
  [[gnu::noinline]] void one_in_role(std::uint64_t nth, std::vector<PlannedFault>& to) const {
    // Two nodes have no two majorities, so their seesaw would only be a costly loop of restarts.
    const NodeSet exposed = exposed_to(scenario_.roles, spec_.fault) &
                            nodes_where(scenario_.roles, [this](const Role& role) {
                              return spec_.fault != FaultKind::seesaw || count_of(role.nodes) > 2;
                            });
    if (exposed == 0) return;
    const NodeSet preferred =
        exposed & nodes_where(scenario_.roles, [&](const Role& role) {
          return (!spec_.names.empty() && !offered_names(spec_, role.offers).empty()) ||
                 (nth < role.may_lose &&
                  spec_.leader_gone_percent + spec_.minority_gone_percent > 0);
        });
    const NodeId drawn = any_of(preferred != 0 ? preferred : exposed, nth);
    const Role& role = role_of(scenario_.roles, drawn);
    // An upgrade goes through all roles that have one.
    const NodeSet nodes = spec_.fault == FaultKind::upgrade ? exposed : role.nodes;
    const auto place = [&](NodeId& id) {
      if (id == kWhoLeads)
        id = role.has_leader ? leader_among(role.nodes) : drawn;
      else if (!id.is_none() && id != kWhoActed)
        id = nth_of(nodes, id.value() - 1);
    };
    const std::size_t before = to.size();
    Drawer(scenario_, choice_, spec_, count_of(nodes), count_of(role.nodes & ~role.founders),
           window_us_.max / 1000, &role)
        .one(nth, to);
    for (PlannedFault& fault : std::span(to).subspan(before)) {
      place(fault.node);
      place(fault.peer);
      if (fault.after) place(fault.after->node);
      if (is_of_disk(spec_.fault) && fault.node != kWhoActed) fault.node = kWhoWrites;
      if (fault.after && fault.node == kWhoActed &&
          (to.size() > before + 1 || !suits_any_writer(fault)))
        fault.after->node = group_of(role.nodes);
      if (!row_of(fault.kind).takes("peer") || fault.group != 1) continue;
      draw_other_end(fault, role, exposed & ~role.nodes, nth);
      if (exposed != role.nodes) prefer_used_link(fault, nth);
    }
  }

  // Half of the faults of links stay within the role, or a quarter if it has no leader. The others
  // lead to a node of another role, to all of that role, or lie between the two whole roles.
  void draw_other_end(PlannedFault& fault, const Role& role, NodeSet others,
                      std::uint64_t nth) const {
    const NodeSet own = role.nodes;
    const std::uint32_t how = below(8, Purpose::fault_role, 1000 + nth);
    if (fault.peer == fault.node && count_of(own) > 1)
      fault.peer = any_of(own & ~bit(fault.node), 2000 + nth);
    if (others == 0 || (how >= (role.has_leader ? 4 : 6) && count_of(own) > 1)) {
      if (count_of(own) == 1)
        fault.peer = NodeId();
      else if (fault.peer.is_none() && takes_roles(fault.kind))
        fault.peer = group_of(own);
    } else if (!fault.peer.is_none()) {
      fault.peer = any_of(others, 2000 + nth);
      if (how % 4 == 0 || !takes_roles(fault.kind)) return;
      fault.peer = group_of(role_of(scenario_.roles, fault.peer).nodes);
      if (how % 4 > 1) fault.node = group_of(own);
    }
  }

  // Many machines of an application never talk to each other. The other faults are for links whose
  // first bytes are yet to come.
  void prefer_used_link(PlannedFault& fault, std::uint64_t nth) const {
    constexpr std::uint32_t kFaultsPerOtherFault = 16;
    if (fault.kind == FaultKind::power_cut || fault.peer.is_none() || means_leader(fault.peer) ||
        fault.companions != 0 || below(kFaultsPerOtherFault, Purpose::fault_role, 3000 + nth) == 0)
      return;
    fault.peer = means_group(fault.peer) ? kPartnersRole : kPartner;
  }

  NodeId any_of(NodeSet nodes, std::uint64_t nth) const {
    return nth_of(nodes, below(count_of(nodes), Purpose::fault_role, nth));
  }

  // ---- peers

  void one(std::uint64_t nth, std::vector<PlannedFault>& to) const {
    PlannedFault fault;
    fault.kind = spec_.fault;
    fault.at = draw_time(nth);
    fault.lasts = milliseconds(choice_.in(spec_.for_ms, Purpose::fault_for, whom_, nth));
    if (row_of(fault.kind).needs_cause) {  // which is rare, so it waits from the beginning
      fault.at = Time();
      return to.push_back(fault);
    }
    fault.by = microseconds(choice_.in(spec_.by_us, Purpose::fault_by, whom_, nth));
    if (!spec_.sites.empty())
      fault.sites = spec_.sites[below(spec_.sites.size(), Purpose::fault_detail, 0)];
    const NodeId any_node(1 + below(nodes_, Purpose::fault_node, nth));
    fault.node = any_node;
    const NodeId some_follower(2 + below(nodes_ - 1, Purpose::fault_peer, nth));
    const NodeId leader = elects_ ? kWhoLeads : NodeId(1);
    if (elects_) {
      // Whoever leads is hit more often than a node that follows: nothing else makes elections.
      if (below(2, Purpose::fault_on_leader, nth) == 0) fault.node = leader;
      fault.peer = some_follower == fault.node ? NodeId(1) : some_follower;
    } else {  // all connections have the leader at one end
      fault.peer = fault.node == leader ? some_follower : leader;
    }
    draw_event_and_target(fault, leader, nth);
    switch (spec_.fault) {
      case FaultKind::black_hole:
      case FaultKind::partition: return partition(fault, nth, to);
      case FaultKind::hold: return hold(fault, nth, to);
      case FaultKind::pause: next_leader(fault, nth, to); break;
      case FaultKind::late_news: inject_amid_requests(fault); break;
      case FaultKind::fail_call: fault.error = draw_error(nth); break;
      case FaultKind::corrupt: draw_corruption(fault, leader, some_follower, nth); break;
      case FaultKind::inject_ack:
        fault.ack = static_cast<InjectedAck>(below(4, Purpose::fault_detail, nth));
        fault.node = some_follower;
        fault.peer = leader;
        if (fault.ack == InjectedAck::stale) return stale_ack(fault, nth, to);
        break;
      case FaultKind::crash: return add_crash(fault, nth, to);
      case FaultKind::power_cut:  // mostly of all machines
        if (nodes_ == 1 || below(4, Purpose::fault_detail, nth) != 0) fault.peer = NodeId();
        break;
      case FaultKind::disk_full: fault.room = draw_room(nth); break;
      case FaultKind::upgrade:
        if (nth >= nodes_) return;
        take_in_turn(fault, nth);
        [[fallthrough]];
      case FaultKind::stop:
      case FaultKind::fail_sync: return add_halt(fault, nth, to);
      case FaultKind::client_pause:
      case FaultKind::client_partition:
      case FaultKind::client_crash:
        fault.client = 1 + below(clients_, Purpose::fault_detail, nth);
        fault.node = fault.peer = NodeId();
        break;
      case FaultKind::damage_disk:
      case FaultKind::wipe_disk:
      case FaultKind::foreign_folder:
      case FaultKind::fail_read: return with_restart(fault, nth, to);
      case FaultKind::action: return add_action(fault, any_node, nth, to);
      case FaultKind::drop:
        if (below(2, Purpose::fault_detail, nth) == 0) fault.peer = NodeId();
        break;
      case FaultKind::clock_step: fault.is_back = below(2, Purpose::fault_detail, nth) == 0; break;
      default: break;
    }
    to.push_back(fault);
  }

  // A spare that has not joined can carry out nothing, so a founder is asked in its place.
  void add_action(PlannedFault action, NodeId any_node, std::uint64_t nth,
                  std::vector<PlannedFault>& to) const {
    for (NodeId* const node : {&action.node, &any_node})
      if (*node < kWhoLeads && node->value() > founders_)
        *node = NodeId(1 + below(founders_, Purpose::fault_node, 2000 + nth));
    draw_action(action, spec_, offers_, choice_, nth, any_node, to);
  }

  // Each step may override the node that the earlier ones have chosen.
  void draw_event_and_target(PlannedFault& fault, NodeId leader, std::uint64_t nth) const {
    if (spec_.fault != FaultKind::inject_ack) aim(fault, nth);
    if (is_for_victim(nth)) turn_on_victim(fault);
    if (falls_within_message(fault)) aim_at_message(fault, nth);
    if (choice_.percent(spec_.leader_percent, Purpose::fault_on_leader, whom_, 1000 + nth))
      fault.node = leader;
  }

  Time draw_time(std::uint64_t nth) const {
    if (!choice_.percent(all_.bunched_percent, Purpose::fault_at, whom_, 1000 + nth))
      return Time(choice_.in(window_us_, Purpose::fault_at, whom_, nth));
    const std::uint32_t within = 400'000u >> below(11, Purpose::fault_at, 2000 + nth);
    return bunch_ + microseconds(offers_.slowed(below(within, Purpose::fault_at, nth)));
  }

  ByteCount draw_room(std::uint64_t nth) const {
    return ByteCount(
        static_cast<std::uint64_t>(choice_.in(spec_.room_bytes, Purpose::fault_room, whom_, nth)));
  }

  // Each error is left out together with the fault that it resembles.
  CallError draw_error(std::uint64_t nth) const {
    const bool lacks_room =
        offers_.has_fault(FaultKind::disk_full) && below(2, Purpose::fault_detail, nth) == 0;
    return lacks_room || !offers_.has_fault(FaultKind::fail_sync) ? CallError::enospc
                                                                  : CallError::eio;
  }

  // The leader has answered a client, and has just sent something for the next request.
  static void inject_amid_requests(PlannedFault& fault) {
    constexpr Duration kRestOfRound = microseconds(50);
    if (fault.after) return;
    fault.node = kWhoLeads;
    fault.at = Time() + milliseconds(fault.at.us() / 1000);
    fault.after = {.node = kWhoLeads, .did = Moment::ship, .lsn = {}, .since = Moment::reply};
    fault.wait = kRestOfRound;
  }

  // One node after the other, spread over the window.
  void take_in_turn(PlannedFault& fault, std::uint64_t nth) const {
    const std::int64_t turn_us = window_us_.max / nodes_;
    fault.node = NodeId(
        1 + static_cast<std::uint32_t>((below(nodes_, Purpose::fault_node, 0) + nth) % nodes_));
    fault.at = Time(static_cast<std::int64_t>(nth) * turn_us + fault.at.us() / nodes_ / 2);
  }

  // Ties the fault to an event. It mostly strikes the node that acted; half of the time at once,
  // and otherwise within a wait of 0.1 to 100 ms, each order of magnitude equally often.
  void aim(PlannedFault& fault, std::uint64_t nth) const {
    if (is_chained(nth)) return chain(fault, nth);
    std::span<const Moment> moments = spec_.after;
    if (moments.empty() && choice_.percent(all_.aimed_percent, Purpose::fault_aim, whom_, nth))
      moments = std::span(kMoments).first(elects_ ? kMoments.size() : kFixedLeaderMoments);
    if (moments.empty() && spec_.fault == FaultKind::action &&
        choice_.percent(50, Purpose::fault_aim, whom_, nth))
      moments = kActionMoments;
    if (moments.empty()) return;
    const auto detail = [&](std::uint64_t which, std::uint64_t bound) {
      return below(bound, Purpose::fault_aim, which * 1000 + nth);
    };
    fault.after.emplace().did = moments[detail(1, moments.size())];
    fault.at = Time() + milliseconds(fault.at.us() / 1000);
    if (fault.kind != FaultKind::freeze) {  // which needs the messages that are still under way
      if (detail(2, 2) == 0) fault.wait = microseconds(detail(3, 100'000u >> detail(4, 11)));
      if (detail(5, 3) == 0) return;
    }
    fault.node = kWhoActed;
    fault.peer = NodeId();
  }

  // Unless its kind asks otherwise, the first fault gives the others something to follow.
  bool is_chained(std::uint64_t nth) const {
    const std::int64_t percent =
        std::max(nth > 0 ? all_.chained_percent : 0, spec_.chained_percent);
    return row_of(spec_.fault).names_node() &&
           choice_.percent(percent, Purpose::fault_chain, whom_, nth);
  }

  // Lets the fault follow what has just happened to a node: at once, after up to 200 ms, or after
  // up to 16 of its steps, each order of magnitude equally often. It mostly strikes that node.
  [[gnu::noinline]] void chain(PlannedFault& fault, std::uint64_t nth) const {
    const auto detail = [&](std::uint64_t which, std::uint64_t bound) {
      return below(bound, Purpose::fault_chain, which * 1000 + nth);
    };
    const auto one_of = [&](std::uint64_t which, std::vector<Moment> given,
                            std::span<const Moment> usual) {
      if (given.empty())
        std::ranges::copy_if(usual, std::back_inserter(given),
                             [this](Moment one) { return can_happen(one); });
      return given[detail(which, given.size())];
    };
    ArmedMoment& after = fault.after.emplace();
    after.did = one_of(1, all_.chained_to, kUsualCauses);
    fault.at = Time() + milliseconds(fault.at.us() / 1000);
    if (!spec_.after.empty() || (after.did != Moment::fault && detail(2, 2) == 0)) {
      after.since = std::exchange(after.did, one_of(3, spec_.after, kUsualSteps));
      after.nth = 1 + detail(4, after.did == Moment::truncation ? 3 : 16U >> detail(5, 4));
    } else if (detail(3, 3) != 0) {
      fault.wait = microseconds(offers_.slowed(detail(4, 200'000U >> detail(5, 10))));
    }
    if (detail(6, 5) != 0) fault.node = kWhoActed;
  }

  bool is_for_victim(std::uint64_t nth) const {
    return all_.victim_percent > 0 &&
           choice_.percent(all_.victim_percent, Purpose::fault_victim, whom_, nth);
  }

  void turn_on_victim(PlannedFault& fault) const {
    fault.node =
        NodeId(1 + static_cast<std::uint32_t>(choice_.below(nodes_, Purpose::fault_victim, 0, 0)));
    fault.peer = NodeId();
    if (fault.after) fault.after->node = fault.node;
  }

  // The rest of the message is about to arrive, so the fault can't wait, and must cover its link.
  // Half of the crashes at a receiver's event take the leader, which is the likely sender.
  void aim_at_message(PlannedFault& fault, std::uint64_t nth) const {
    const bool takes_leader = fault.kind == FaultKind::crash &&
                              fault.after->did != Moment::sending &&
                              below(2, Purpose::fault_on_leader, nth) == 0;
    fault.node = takes_leader                  ? kWhoLeads
                 : fault.after->node.is_none() ? kWhoActed
                                               : fault.after->node;
    fault.peer = NodeId();
    fault.wait = Duration();
  }

  bool can_happen(Moment event) const {
    if (event == Moment::action) return draws(FaultKind::action);
    if (event == Moment::syncing) return offers_.has_files;
    return nodes_ > 1 || (event != Moment::election && event != Moment::ship);
  }

  bool draws(FaultKind kind) const {
    return offers_.has_fault(kind) && std::ranges::any_of(all_.faults, [&](const RandomFault& one) {
             return one.fault == kind && one.chance_percent > 0;
           });
  }

  void draw_corruption(PlannedFault& fault, NodeId leader, NodeId follower,
                       std::uint64_t nth) const {
    std::span<const CorruptPart> parts = spec_.parts;
    if (parts.empty()) parts = kUsualParts;
    fault.part = parts[below(parts.size(), Purpose::fault_detail, nth)];
    if (fault.part == CorruptPart::record) fault.node = leader;
    if (fault.part == CorruptPart::ack || fault.part == CorruptPart::repair) fault.node = follower;
    if (fault.part > CorruptPart::ack || fault.node == kWhoActed)
      fault.peer = NodeId();
    else if (!elects_ || fault.part == CorruptPart::ack)
      fault.peer = fault.node == leader ? follower : leader;
  }

  // The node goes down, so that the fault shows. By default all of a kind strike one node (B3).
  void with_restart(PlannedFault fault, std::uint64_t nth, std::vector<PlannedFault>& to) const {
    const bool is_actor = fault.node == kWhoActed;
    if (!is_actor || spec_.count.max > 1) {
      const bool is_elsewhere =
          choice_.percent(spec_.elsewhere_percent, Purpose::fault_node, whom_, 1000 + nth);
      fault.node = NodeId(1 + below(nodes_, Purpose::fault_node, is_elsewhere ? nth : 0));
      if (is_actor && fault.after) fault.after->node = fault.node;
    }
    PlannedFault down = fault;
    down.kind = FaultKind::crash;
    down.kills = true;
    down.lasts = Duration();
    // `for_ms` is the downtime, unless the fault has a duration of its own.
    down.restart_after = row_of(fault.kind).needs("for_ms")
                             ? milliseconds(1)
                             : std::exchange(fault.lasts, Duration());
    fault.among_last = choice_.in(spec_.among_last, Purpose::fault_detail, whom_, nth);
    // One kind in each run, or the repair of coarse damage would hide a flipped bit.
    constexpr std::array kDamages{Damage::bit, Damage::bit, Damage::zeros, Damage::tail};
    if (!spec_.how.empty())
      fault.how = spec_.how[below(spec_.how.size(), Purpose::fault_detail, 1000 + nth)];
    else if (offers_.has_files && fault.kind == FaultKind::damage_disk)
      fault.how = kDamages[below(kDamages.size(), Purpose::fault_detail, 1000)];
    to.push_back(fault);
    to.push_back(down);
    // Damaged files mostly show only if their node comes to lead, so the leader goes down next.
    if (!offers_.has_files || role_ != nullptr || fault.after || !draws(FaultKind::crash)) return;
    down.node = kWhoLeads;
    down.at = down.at + *down.restart_after + milliseconds(offers_.slowed(100));
    down.restart_after = milliseconds(offers_.slowed(200));
    if (below(4, Purpose::fault_next_leader, nth) != 0) to.push_back(down);
  }

  void partition(PlannedFault fault, std::uint64_t nth, std::vector<PlannedFault>& to) const {
    if (is_for_victim(nth) || falls_within_message(fault)) return to.push_back(fault);
    if (fault.after && fault.after->did == Moment::candidacy) return keep_leader_unaware(fault, to);
    if (elects_ && nodes_ > 3 && below(4, Purpose::fault_split, nth) == 0)
      return split(fault, nth, to);
    const std::uint32_t detail = below(8, Purpose::fault_detail, nth);
    fault.direction = detail % 4 == 0   ? Direction::to_peer
                      : detail % 4 == 1 ? Direction::from_peer
                                        : Direction::both;
    if (detail >= 5) fault.peer = NodeId();  // the node from all others
    if (detail >= 5) next_leader(fault, nth, to);
    to.push_back(fault);
  }

  // A program that gives up on a message sends its next one over a new connection. What it sends to
  // repair that gap does the most harm if it is late, so that is often held, too. Or else the
  // sender is killed, so that the message outlives it.
  void hold(PlannedFault fault, std::uint64_t nth, std::vector<PlannedFault>& to) const {
    constexpr std::uint32_t kMostInARow = 3;
    if (!offers_.has_files || fault.after) return to.push_back(fault);
    if (below(2, Purpose::fault_detail, nth) == 0) fault.peer = NodeId();
    fault.at = Time() + milliseconds(fault.at.us() / 1000);
    to.push_back(fault);
    fault.after = {.node = fault.node, .did = Moment::ship, .lsn = {}};
    if (draws(FaultKind::crash) && below(2, Purpose::fault_detail, 2000 + nth) == 0) {
      PlannedFault& kill = to.emplace_back();
      kill.at = fault.at;
      kill.after = fault.after;
      kill.after->nth = nodes_;  // by then it has sent something to each peer
      kill.node = kWhoActed;
      kill.kills = true;
      kill.restart_after = Duration();
      return;
    }
    for (std::uint32_t sent = below(kMostInARow, Purpose::fault_detail, 1000 + nth); sent > 0;
         --sent) {
      fault.after->nth = sent;
      to.push_back(fault);
    }
  }

  // The request for votes would depose the leader at once. This way it still holds its lease when
  // the next one takes writes.
  static void keep_leader_unaware(PlannedFault fault, std::vector<PlannedFault>& to) {
    fault.node = kWhoLeads;
    fault.peer = NodeId();
    fault.wait = Duration();
    to.push_back(fault);
  }

  // Two groups of two nodes or more. The leader's is the smaller one half of the time.
  void split(PlannedFault fault, std::uint64_t nth, std::vector<PlannedFault>& to) const {
    fault.node = kWhoLeads;
    fault.peer = NodeId();
    fault.group = 2 + below(nodes_ - 3, Purpose::fault_split, 1000 + nth);
    to.push_back(fault);
  }

  // An ack of an earlier generation needs one: the leader, whose disk is slow, loses power, so that
  // its followers have acknowledged what it loses; the ack appears when it writes again.
  void stale_ack(const PlannedFault& ack, std::uint64_t nth, std::vector<PlannedFault>& to) const {
    PlannedFault slow;
    slow.kind = FaultKind::slow_disk;
    slow.node = elects_ ? kWhoLeads : NodeId(1);
    slow.at = ack.at;
    slow.lasts = slow.by = milliseconds(20);
    PlannedFault down;
    down.kind = FaultKind::crash;
    down.node = slow.node;
    down.at = slow.at + milliseconds(10);
    down.restart_after = milliseconds(2);
    to.push_back(slow);
    to.push_back(down);
    PlannedFault late = ack;
    late.at = down.at + *down.restart_after + milliseconds(1 + below(30, Purpose::fault_by, nth));
    to.push_back(late);
  }

  // Where whoever leads can't be heard, another is elected; now and then that one loses power in
  // its first moments, and the old one is back before it: what only those two hold is decided then.
  void next_leader(const PlannedFault& silent, std::uint64_t nth,
                   std::vector<PlannedFault>& to) const {
    if (offers_.has_unnamed_crashes ? !offers_.has_fault(FaultKind::crash)
                                    : !draws(FaultKind::crash))
      return;
    if (role_ != nullptr && !role_->has_leader) return;
    if (silent.node != kWhoLeads || silent.after || below(2, Purpose::fault_next_leader, nth) == 0)
      return;
    PlannedFault down;
    down.kind = FaultKind::crash;
    down.node = kWhoLeads;
    down.of_next_leader = true;
    down.at = silent.at;
    down.lasts = silent.lasts;
    down.by = microseconds(below(40'000, Purpose::fault_next_leader, 1000 + nth));
    down.restart_after =
        milliseconds(offers_.slowed(100 + below(900, Purpose::fault_next_leader, 2000 + nth)));
    down.survives_percent = 100;
    down.kills = !offers_.has_power_losses;
    to.push_back(down);
  }

  void draw_crash(PlannedFault& fault, std::uint64_t nth) const {
    fault.restart_after = fault.lasts;
    fault.lasts = Duration();
    const std::uint32_t kind = offers_.has_power_losses ? below(4, Purpose::crash_kind, nth) : 0;
    fault.kills = kind == 0;
    fault.torn = kind == 1;
    fault.at_next_append = fault.torn && !fault.after;
    // A whole record that waits in the page cache is as dangerous as a torn one.
    if (fault.kills && offers_.has_files && fault.after && fault.after->did == Moment::append)
      fault.torn = below(2, Purpose::crash_kind, 1000 + nth) == 0;
    fault.survives_percent =
        kind == 2 ? 0 : static_cast<std::int64_t>(below(101, Purpose::survives, nth));
    if (elects_ &&
        choice_.percent(spec_.minority_gone_percent, Purpose::fault_restart, whom_, 2000))
      return crash_permanently(fault, nth);
    // Now and then one node never comes back, if the others can still be a quorum without it.
    const bool can_do_without =
        role_ != nullptr ? nth < role_->may_lose : nth == 0 && nodes_ > (elects_ ? 2 : 3);
    if (!can_do_without || all_.episode == Episode::bare_quorum) return;
    if (choice_.percent(spec_.leader_gone_percent, Purpose::fault_restart, whom_, 1000)) {
      fault.node = kWhoLeads;
      fault.restart_after.reset();
    } else if (fault.node != NodeId(1) && fault.node < kWhoLeads &&
               below(4, Purpose::fault_restart, nth) == 0) {
      fault.restart_after.reset();
    }
  }

  void add_crash(PlannedFault crash, std::uint64_t nth, std::vector<PlannedFault>& to) const {
    draw_crash(crash, nth);
    if (!spec_.then_loses_power || !crash.restart_after || !offers_.has_power_losses)
      return to.push_back(crash);
    // A killed node recovers from the page cache, and may take what it finds there as durable.
    crash.torn = crash.at_next_append = false;
    crash.survives_percent = 0;
    crash.wait = Duration();
    crash.kills = true;
    to.push_back(crash);
    crash.kills = false;
    crash.node = kWhoActed;
    ArmedMoment& after = crash.after.emplace();
    after.since = Moment::recovery;
    after.did = Moment::reply;
    after.nth = 1 + below(6, Purpose::fault_chain, nth);
    to.push_back(crash);
  }

  // For a fault that may end its node, `for_ms` is the time until the restart.
  void add_halt(PlannedFault fault, std::uint64_t nth, std::vector<PlannedFault>& to) const {
    fault.restart_after = std::exchange(fault.lasts, Duration());
    constexpr std::uint32_t kKeepsCacheOneIn = 2;
    fault.keeps_cache = fault.kind == FaultKind::fail_sync && offers_.has_files &&
                        offers_.may_keep_cache &&
                        below(kKeepsCacheOneIn, Purpose::fault_detail, 1000 + nth) == 0;
    to.push_back(fault);
    fault.keeps_cache = false;
    if (!spec_.then_loses_power) return;
    // The node has time to clean up after a failed sync, but mostly not to try again.
    const Duration later = milliseconds(5 + below(75, Purpose::fault_detail, nth));
    fault.kind = FaultKind::crash;
    fault.kills = true;
    if (fault.after)
      fault.wait = fault.wait + later;
    else
      fault.at = fault.at + later;
    to.push_back(fault);
  }

  // If the crash waits for an event, that is one of its victim, which is then likely to lead.
  void crash_permanently(PlannedFault& crash, std::uint64_t nth) const {
    if (nth >= (role_ != nullptr ? std::min(role_->may_lose, nodes_ - 1) : (nodes_ - 1) / 2))
      return;
    crash.node =
        NodeId(2 + (below(nodes_ - 1, Purpose::fault_node, 0) + static_cast<std::uint32_t>(nth)) %
                       (nodes_ - 1));
    if (crash.after) crash.after->node = crash.node;
    crash.restart_after.reset();
  }

  std::uint32_t below(std::uint64_t bound, Purpose purpose, std::uint64_t nth) const {
    return static_cast<std::uint32_t>(choice_.below(bound, purpose, whom_, nth));
  }

  const Scenario& scenario_;
  const Role* role_;  // if it draws for one: then it numbers only the nodes of that role
  const Choice& choice_;
  const RandomFault& spec_;
  std::uint64_t whom_;
  std::uint32_t nodes_;
  std::uint32_t founders_;  // they come first
  std::uint64_t clients_;
  bool elects_;
  Range window_us_;
  Time bunch_;  // the same for all kinds
  const RandomFaultsSpec& all_;
  const Offers& offers_;
};

}  // namespace

void draw_random_faults(const Scenario& scenario, const RandomFault& kind, const Choice& choice,
                        SiteFaults& sites, Plan& plan) {
  const WorldSettings& world = plan.world;
  if (scenario.offers.has_fault(kind.fault) && (world.nodes > 1 || !needs_others(kind.fault)))
    Drawer(scenario, choice, kind, world.nodes, world.spares, plan.fault_window_ms)
        .draw(sites, plan.faults);
}

}  // namespace quorate::sim
