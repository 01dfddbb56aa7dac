// A fault in words, for the trace: the `trace` of its row, filled in.
#include "core/base/check.h"
#include "sim/harness/fault/fault.h"
#include "sim/harness/spec/topology.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

std::string names_of(NodeSet nodes, const Topology& topology) {
  std::string names;
  for (std::uint32_t n = 1; n <= kMaxNodes; ++n)
    if (contains(nodes, NodeId(n)))
      names += (names.empty() ? "" : " and ") + topology.name_of(NodeId(n));
  return names;
}

// "between {node-1, node-2} and {node-3}"
std::string between_text(const NamedSides& sides, const Topology& topology) {
  std::string text;
  for (const NodeSet side : sides.all()) {
    text += text.empty() ? "between " : " and ";
    for (const NodeId node : EachOf{side})
      text += (node == first_of(side) ? "{" : ", ") + topology.name_of(node);
    text += '}';
  }
  return text;
}

std::string peer_text(const PlannedFault& fault, const Topology& topology) {
  if (!fault.peer.is_none()) {
    const bool is_own =
        means_group(fault.peer) && (candidates_for(fault.node) & ~candidates_for(fault.peer)) == 0;
    return (is_own ? "the rest of " : "") + topology.name_of(fault.peer);
  }
  std::string spared;
  for (const Role& role : topology.roles)
    if (!role.offers.has_fault(fault.kind))
      spared += (spared.empty() ? " but " : " and ") + role.name;
  return "all others" + spared;
}

std::string part_text(CorruptPart part) {
  switch (part) {
    case CorruptPart::record: break;
    case CorruptPart::head: return "frame header";
    case CorruptPart::ack: return "ack";
    case CorruptPart::forward: return "forwarded request or answer";
    case CorruptPart::repair: return "fetched record";
  }
  return "record";
}

// A header is damaged whatever its frame carries.
std::string target_text(const PlannedFault& corruption) {
  const std::string part = part_text(corruption.part);
  if (corruption.lsn.is_none() || corruption.part == CorruptPart::head) return "the next " + part;
  return "the " + part + " with LSN=" + std::to_string(corruption.lsn.value());
}

std::string filled_in(std::string_view blank, const PlannedFault& fault, const Topology& topology) {
  const auto in_ms = [](Duration time) { return std::to_string(time.us() / 1000) + " ms"; };
  if (blank == "client") return "client-" + std::to_string(fault.client);
  if (blank == "for") return in_ms(fault.lasts);
  if (blank == "value") return "the write of " + reading::in_quotes(fault.stranded);
  const std::string of_role = means_group(fault.peer) ? " of " + topology.name_of(fault.peer) : "";
  if (blank == "is stranded" && fault.node.is_none())
    return "no node" + of_role + " has synced it: all lose power";
  std::string node = fault.node == kWhoActed ? "that node" : topology.name_of(fault.node);
  if (fault.node == kWhoActed && !fault.after) node = "some node";
  if (fault.companions != 0) node += " and " + names_of(fault.companions, topology);
  const std::string peer = peer_text(fault, topology);
  if (blank == "node") return node;
  if (blank == "is stranded")
    return "it is durable only on " + node + ": cut off for " + in_ms(fault.lasts) +
           ", while the others" + of_role + " lose power";
  if (blank == "peer") return peer;
  if (blank == "by")
    return fault.by.us() % 1000 == 0 ? in_ms(fault.by) : std::to_string(fault.by.us()) + " us";
  if (blank == "message")
    return fault.lsn.is_none() ? "the next message"
                               : "the message with LSN=" + std::to_string(fault.lsn.value());
  if (blank == "direction") {
    if (!fault.named_sides.empty()) return between_text(fault.named_sides, topology);
    if (fault.direction == Direction::from_peer) return "from " + peer + " to " + node;
    if (fault.direction == Direction::both) return "between " + node + " and " + peer;
    return "from " + node + " to " + peer;
  }
  if (blank == "action")
    return std::string(fault.action) + (fault.peer.is_none() ? "" : " " + peer);
  if (blank == "error") return fault.error == CallError::eio ? "EIO" : "ENOSPC";
  if (blank == "forward") return fault.is_back ? "back" : "forward";
  if (blank == "part") return target_text(fault);
  if (blank == "goes down") return fault.kills ? "is killed" : "loses power";
  if (blank == "restart")
    return fault.restart_after ? ", back in " + in_ms(*fault.restart_after) : " for good";
  QUORATE_CHECK(blank == "is full", "the trace of a fault's row has only known blanks");
  if (fault.room.is_none()) return "is full";
  return "has room for only " + std::to_string(fault.room.value()) + " bytes";
}

std::string site_text(const PlannedFault& fault) {
  constexpr std::size_t kLongest = 160;
  if (fault.site.empty()) return {};
  const std::string site = reading::shown(fault.site, kLongest);
  if (fault.kind == FaultKind::stall) return ", only after " + site;
  if (fault.kind != FaultKind::fail_call) return ", right after " + site;
  return (fault.nth > 1 ? ": number " + std::to_string(fault.nth) + " of " : ": the next ") + site;
}

std::string sides_text(const Sides& sides, const Topology& topology) {
  const std::string nodes = names_of(sides.one, topology);
  if (nodes.empty()) return "no node is cut off now";
  if (sides.other == ~sides.one) return "cut off from the others now: " + nodes;
  return "cut off now only from " + names_of(sides.other, topology) + ": " + nodes;
}

}  // namespace

std::string describe(const PlannedFault& fault, const Topology& topology, bool names_leader) {
  if (fault.restarted != 0)
    return sides_text(*fault.sides, topology) + "; a brief loss of power for " +
           names_of(fault.restarted, topology);
  if (fault.sides) return sides_text(*fault.sides, topology);
  if (fault.is_shutdown)
    return topology.name_of(fault.peer) + " has left, and is shut down for good";
  std::string text(row_of(fault.kind).trace);
  if (fault.kind == FaultKind::churn && !names_leader)
    text = "for {for} one node after another is cut off";
  for (std::size_t open = 0; (open = text.find('{', open)) != std::string::npos;) {
    const std::size_t size = text.find('}', open) - open + 1;
    const std::string filled = filled_in(text.substr(open + 1, size - 2), fault, topology);
    text.replace(open, size, filled);
    open += filled.size();  // the name of an action may have braces
  }
  return text + site_text(fault) +
         (fault.keeps_cache ? "; a restart after that keeps the page cache" : "");
}

}  // namespace quorate::sim
