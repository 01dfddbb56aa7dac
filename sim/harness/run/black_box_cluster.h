// A cluster whose formats are unknown: any Servers that speak RESP2 to their clients.
//
// It uses the common checks, and gets descriptions from Inspectable (quorate/hooks.h). A kind of
// node must override make(), and may override the rest.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "sim/harness/check/black_box_checker.h"
#include "sim/harness/run/cluster.h"
#include "sim/harness/workload/registers.h"

namespace quorate::sim {

class BlackBoxCluster : public Cluster, public Servers, public Tap {
 public:
  explicit BlackBoxCluster(
      std::unique_ptr<workload::Workload> workload = std::make_unique<workload::Registers>())
      : workload_(std::move(workload)) {}

  Servers& prepare(const Scenario& /*scenario*/, WorldSettings& /*settings*/) override {
    return *this;
  }
  Checker& begin(const RunContext& run) override;
  void equip(ClientsSettings& clients) override;
  void add_coverage(Coverage& to) const override;
  Tap& tap() override { return *this; }
  void sent(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes) override;

  void record_turn(NodeId node) override;
  // What a node writes to one socket in one turn counts as one message.
  std::size_t message_size(ByteSpan bytes) const override { return bytes.size(); }
  MessageWords message_words(NodeId from, NodeId to, ByteSpan message) override;
  std::string asked_words(const Request& request, bool is_try) const override;
  std::string ended_words(const Request& request, const Answer& answer,
                          Duration took) const override;

 protected:
  // The code under test of that node; null while it is down.
  virtual const Inspectable* inspect(NodeId node) const { return run_.world->server(node); }
  // Returns the node's state(). Requires that the node is up.
  virtual std::string state_of(NodeId node) { return inspect(node)->state(); }

  const RunContext& run() const { return run_; }
  BlackBoxChecker& checker() { return checker_; }
  const BlackBoxChecker& checker() const { return checker_; }
  // Returns the description that the code of `node` gives for `message`.
  std::string explain(NodeId node, std::string_view message) const;
  // Adds a line to the trace and the picture. Requires a recorder.
  void note(NodeId node, const std::string& what);
  // Records what the node has printed, and its describe() if that has changed. Requires a recorder.
  void note_description(NodeId node);
  // A node's or client's text, cut to a length that suits a line of the trace.
  static std::string shown(std::string_view text);

 private:
  std::unique_ptr<workload::Workload> workload_;
  RunContext run_;
  BlackBoxChecker checker_;
  std::map<std::pair<NodeId, NodeId>, std::string> last_on_link_;
};

}  // namespace quorate::sim
