#include "sim/harness/fault/churn.h"

#include <utility>

namespace quorate::sim {

Churn::Churn(World& world, NodeId first, Time until, Duration longest_leadership,
             Duration longest_election, std::uint32_t alarm)
    : until_(until),
      longest_leadership_(longest_leadership),
      longest_election_(longest_election),
      alarm_(alarm),
      peers_(world.peers_of(first)),
      victim_(first),
      draws_(Purpose::churn, longest_leadership) {
  world.set_alarm(world.now(), alarm_);
}

void Churn::leads(World& world, NodeId node, Generation generation) {
  if (generation <= newest_ || world.now() >= until_ || !contains(peers_, node)) return;
  newest_ = generation;
  victim_ = node;
  // Each order of magnitude alike: before its first message arrives, after one round trip, later.
  const auto longest =
      static_cast<std::uint64_t>(longest_leadership_.us()) >> draws_.below(world, 6);
  cut_off_at_ = world.now() + microseconds(draws_.below(world, longest + 1));
  world.set_alarm(cut_off_at_, alarm_);
  if (draws_.below(world, 2) == 0) return;
  heal_at_ = world.now();  // the last leader meets the new one in its first moments
  world.set_alarm(heal_at_, alarm_);
}

bool Churn::wake(World& world) {
  const Time now = world.now();
  const NodeSet before = minority();
  if (now >= until_ || now >= heal_at_) {
    heal_at_ = Time::never();
    regroup(world, 0);
  }
  if (now >= until_) return minority() != before;
  if (now >= cut_off_at_) {
    cut_off_at_ = now + longest_election_;
    regroup(world, draw_minority(world));
  }
  barrier_.hold(world, until_, alarm_);
  return minority() != before;
}

// The victim, and up to half of the nodes with it.
NodeSet Churn::draw_minority(const World& world) {
  const std::uint32_t nodes = count_of(peers_ & world.nodes());
  const auto any = [&] { return nth_of(peers_, draws_.below(world, nodes)); };
  const NodeId victim = std::exchange(victim_, NodeId());
  NodeSet minority = bit(victim.is_none() ? any() : victim);
  for (std::uint32_t more = nodes / 2; more > 1; --more)
    if (draws_.below(world, 3) != 0) minority |= bit(any());
  return minority;
}

// What was held up is mostly lost, and sometimes late.
void Churn::regroup(World& world, NodeSet minority) {
  barrier_.move(world, {minority, peers_ & ~minority}, [&] { return draws_.below(world, 3) != 0; });
}

}  // namespace quorate::sim
