#include "sim/real/failover_stage.h"

namespace quorate::cli {

namespace {

ClusterSettings settings_of(const std::atomic<bool>* interrupted) {
  ClusterSettings settings;
  settings.node.members = kFailoverNodes;
  settings.node.profile = Profile::replicated_log;
  settings.node.election_timeout = milliseconds(400);
  settings.node.peer_silence = milliseconds(3000);  // what is held back is not gone
  settings.interrupted = interrupted;
  return settings;
}

}  // namespace

FailoverStage::FailoverStage(const std::atomic<bool>* interrupted, FailoverStory::Teller tell)
    : interrupted_(interrupted),
      tell_(std::move(tell)),
      cluster_(settings_of(interrupted)),
      story_(kFailoverNodes, tell_) {
  for (std::uint32_t high = 2; high <= kFailoverNodes; ++high)
    for (std::uint32_t low = 1; low < high; ++low) relay(NodeId(high), NodeId(low));
}

void FailoverStage::start(NodeId node) {
  story_.began(node);
  cluster_.start(node);
}

void FailoverStage::kill(NodeId node) {
  cluster_.kill(node);
  hear(Time());
  tell_(name(node) + ": killed (SIGKILL)");
  story_.ended(node);
}

void FailoverStage::settle() {
  hear_until("a leader served and all had its log", [this] { return story_.is_settled(); });
}

NodeId FailoverStage::follower() const {
  for (std::uint32_t n = kFailoverNodes; n > 1; --n)
    if (cluster_.runs(NodeId(n)) && NodeId(n) != story_.leader()) return NodeId(n);
  return NodeId(1);
}

void FailoverStage::hold(NodeId node, bool on) {
  for (std::uint32_t n = 1; n <= kFailoverNodes; ++n)
    if (NodeId(n) != node)
      relay(node, NodeId(n))
          .block(node > NodeId(n) ? sim::Direction::to_peer : sim::Direction::from_peer, on);
}

void FailoverStage::cut_wires(NodeId node) {
  for (std::uint32_t n = 1; n <= kFailoverNodes; ++n)
    if (NodeId(n) != node) relay(node, NodeId(n)).cut();
}

void FailoverStage::hear(Time until) {
  for (const NodeFact& fact : cluster_.more(seen_, until)) {
    ++seen_;
    story_.hear(fact);
  }
}

}  // namespace quorate::cli
