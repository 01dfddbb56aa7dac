// The store's nodes during a run: their drivers, checker, faults and Stranger, and the descriptions
// of their messages for traces.
#pragma once

#include <map>
#include <utility>

#include "sim/harness/run/cluster.h"
#include "sim/store/check/store_checker.h"
#include "sim/store/nodes/store_faults.h"
#include "sim/store/nodes/store_servers.h"
#include "sim/store/nodes/stranger.h"

namespace quorate::sim {

class StoreKind;

class StoreCluster final : public Cluster {
 public:
  // Each run uses the value of `kind.rules()` at the start of that run.
  explicit StoreCluster(const StoreKind& kind) : kind_(kind) {}

  const StoreSettings& settings() const { return settings_; }
  const StoreChecker& checker() const { return checker_; }
  // Returns a sentence if a node still waits for its cluster's first start.
  std::string unfinished_start() const;

  Servers& prepare(const Scenario& scenario, WorldSettings& settings) override;
  Checker& begin(const RunContext& run) override;
  void equip(ClientsSettings& clients) override;
  FormatFaults* format_faults() override { return &faults_; }
  void happened(const Happening& happening) override;
  // A failed assertion is the run's violation only if no check has more to say.
  void passed() override;
  void explain_exception(Violated& violated, bool is_assertion) override;
  void add_coverage(Coverage& to) const override;
  FailureDetails failure_details() const override;

  void record_turn(NodeId node) override;
  std::size_t message_size(ByteSpan bytes) const override;
  MessageWords message_words(NodeId from, NodeId to, ByteSpan message) override;
  std::string asked_words(const Request& request, bool is_try) const override;
  std::string lead_words(NodeId /*node*/, Generation term) const override {
    return "leads in generation " + std::to_string(term.value());
  }
  std::string ended_words(const Request& request, const Answer& answer,
                          Duration took) const override;
  // The functions that the driver calls are inlined into the ones named here. A turn that batches
  // requests ends in a step of its own, which calls only end_turn().
  std::string breakpoints(NodeId /*node*/) const override {
    return "break quorate::Driver::start\nbreak quorate::Driver::readable\n"
           "break quorate::Driver::synced\nbreak quorate::Driver::time_passed\n"
           "break quorate::Driver::dialed\ntbreak quorate::Driver::end_turn\n";
  }

 private:
  Violated violation_by(const StoreServers::FailedAssertion& failed) const;
  void record_redials(NodeId node);

  const StoreKind& kind_;
  RunContext run_;
  StoreSettings settings_;
  StoreChecker checker_;
  StoreServers servers_;
  StoreFaults faults_{servers_};
  Stranger stranger_;
  std::map<std::pair<NodeId, NodeId>, std::uint32_t> recorded_dials_;  // by dialer and target
  Time campaigned_at_;                                                 // the last recorded campaign
};

}  // namespace quorate::sim
