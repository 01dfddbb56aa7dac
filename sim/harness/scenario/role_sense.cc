#include "sim/harness/scenario/role_sense.h"

#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

// At one of its ends. Empty: it is allowed.
std::string why_not(const FaultEntry& fault, NodeId end, Roles roles) {
  if (candidates_for(end) == kAllNodes) return {};
  const Role& role = role_of(roles, first_of(candidates_for(end)));
  const std::string whose = "the role " + reading::in_quotes(role.name);
  if (const auto reason = role.offers.without.find(fault.fault);
      reason != role.offers.without.end())
    return "not for " + whose + ": " + std::string(reason->second);
  if (fault.fault == FaultKind::action && !role.offers.has_action(fault.name))
    return whose + " has no action " + reading::in_quotes(fault.name);
  return means_leader(end) && !role.has_leader ? whose + " has no key `leader`" : "";
}

}  // namespace

std::optional<Objection> objection_to(const FaultEntry& fault, const Topology& topology) {
  if (topology.roles.empty()) return {};
  for (const std::vector<std::string>& side : fault.sides)
    for (const std::string& name : side)
      if (std::string cause = why_not(fault, topology.node_named(name), topology.roles);
          !cause.empty())
        return {{"sides", std::move(cause)}};
  const bool is_action = fault.fault == FaultKind::action;
  const char* const peer_key = is_action ? "subject" : "peer";
  const NodeId node = topology.node_named(fault.node), peer = topology.node_named(fault.peer);
  const NodeId target =
      node == kWhoActed && fault.after ? topology.node_named(fault.after->node) : node;
  const bool is_for_caller = !fault.site.empty() && fault.fault != FaultKind::stall;
  if (is_for_caller && node == kWhoActed && !fault.after)
    return {{"node", "name the role whose calls count, such as " + topology.roles.front().name}};
  for (const auto& [key, end] : {std::pair{"node", node}, {peer_key, peer}}) {
    if (means_partner(end) && (end == node || is_action))
      return {{key, "only the `peer` of a link can be a partner"}};
    if ((means_group(end) || end == kPartnersRole) && !(is_for_caller && end == node) &&
        (!takes_roles(fault.fault) || fault.group > 1))
      return {{key, "this takes one machine, such as " +
                        topology.name_of(first_of(candidates_for(end)))}};
    if (end == kWhoWrites && (end == peer || is_action))
      return {{key, R"(this takes a machine's name, and not "writer")"}};
    if (std::string cause = why_not(fault, end == node ? target : end, topology.roles);
        !cause.empty())
      return {{key, std::move(cause)}};
  }
  const NodeSet from = candidates_for(target), to = candidates_for(peer);
  if (from == kAllNodes || to == kAllNodes) return {};
  const NodeSet role = role_of(topology.roles, first_of(from)).nodes;
  if (is_action && (role & to) == 0) return {{peer_key, "must have the same role as `node`"}};
  if (!is_action && (role & to) != 0 && (means_group(node) || count_of(role) == 1))
    return {{peer_key, "a link has two ends, but `node` includes this one"}};
  return {};
}

}  // namespace quorate::sim
