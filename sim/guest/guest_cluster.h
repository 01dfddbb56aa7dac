// A user's Replicas or Servers during a run.
//
// The cluster observes each call into the user's code. It traces the call, checks the user's
// invariant, supplies the simulated clock and random numbers (simulated_system.h), and records the
// call for the report in case the process dies in it.
#pragma once

#include <quorate/test.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/replica/witness.h"
#include "sim/guest/message_faults.h"
#include "sim/guest/replica_damage.h"
#include "sim/harness/run/black_box_cluster.h"

namespace quorate {
class ReplicaServer;
}

namespace quorate::sim {

class GuestCluster final : public BlackBoxCluster, private Witness {
 public:
  // `testing` must outlive it.
  GuestCluster(const Testing& testing, std::unique_ptr<workload::Workload> workload)
      : BlackBoxCluster(std::move(workload)), testing_(testing) {}

  HeldServer make(const ServerSettings& settings) override;
  Servers& prepare(const Scenario& scenario, WorldSettings& settings) override;
  Checker& begin(const RunContext& run) override;
  void equip(ClientsSettings& clients) override;
  FormatFaults* format_faults() override { return &damage_; }
  NodeSet voters(NodeId node) override;
  void apply(const Effect& effect) override {
    if (const auto* const freeze = std::get_if<effects::Freeze>(&effect))
      messages_.freeze(freeze->node, freeze->lasts);
  }
  void stops(NodeId node) override { messages_.thaw(node); }
  void passed() override;
  void reseeded() override;
  void add_coverage(Coverage& to) const override;

  void record_turn(NodeId /*node*/) override {}  // each call is recorded when it ends
  std::size_t message_size(ByteSpan bytes) const override;
  MessageWords message_words(NodeId from, NodeId to, ByteSpan message) override;
  std::vector<ByteSpan> unframed(ByteSpan bytes) const override;
  std::string breakpoints(NodeId node) const override;

 private:
  struct Member {
    std::uint64_t dice = 0;  // the state of the generator behind rand() and similar functions
    Time clock;              // the last reading of the node's clock
    Duration wall_step;      // the offset of its wall clock at that reading
    std::uint64_t asked_sometimes = 0;
    ReplicaServer* server = nullptr;  // set only for a Replica; dangles while the node is down
  };

  // The messages that replicas send in reaction to messages.
  struct Reactions {
    std::uint64_t count = 0;
    std::uint64_t bytes = 0;
    std::uint64_t surplus = 0;  // sent minus arrived; lost messages make it too high
    bool has_arrived = false;   // this call's message has just arrived, and is not a late copy
  };

  std::string state_of(NodeId node) override;
  const Inspectable* inspect(NodeId node) const override { return code_[node.value() - 1]; }
  bool is_recorded() const override { return run().recorder != nullptr; }
  void enter(NodeId node, const char* call, std::uint32_t from, std::string_view text);
  void leave();
  void check_invariant();
  void check_storm(NodeId node);
  void confirm(std::string_view command);

  // Witness
  void call_begins(NodeId node, const char* call, std::uint32_t from,
                   std::string_view text) override;
  ClockSpeed clock_speed() const override { return speed_; }
  std::uint64_t seed_offset() const override { return seed_offset_; }
  Time clock_of(NodeId node, Time last) override;
  Duration wall_clock_of(NodeId node) override;
  bool sometimes(NodeId node, std::string_view name) override;
  bool diverts(NodeId from, NodeId to, std::string_view message) override;
  const char* withholds(NodeId from, NodeId to, std::string_view message) override;
  void call_ends(NodeId node) override;
  void sends(std::size_t bytes) override;
  void appends(std::size_t bytes) override;
  void replaced_log() override;
  void applied(NodeId node, std::uint64_t index, std::string_view command) override;
  void noted(NodeId node, std::string_view line) override;
  void reached(std::string_view situation) override;
  void broken(NodeId node, std::string_view why) override;
  void threw(NodeId node, std::string_view what) override;

  const Testing& testing_;
  ClockSpeed speed_;
  ReplicaDamage damage_;
  MessageFaults messages_;
  PerPeer<Member> members_;
  std::vector<const Inspectable*> code_;            // indexed by node id - 1; null while it is down
  std::map<std::uint64_t, std::uint64_t> serials_;  // the last applied serial number, by session
  std::map<std::string, std::uint64_t> reached_;
  std::optional<Coverage> before_exit_;
  NodeId called_;  // the node whose call is under way
  Reactions reactions_;
  std::uint64_t seed_offset_ = 0;
  // The fields below describe the current or most recent call.
  Time now_;
  std::uint32_t from_ = 0;  // the sender of its message; 0: it has none
  std::string_view message_;
  std::uint64_t sends_ = 0;
  std::uint64_t sent_bytes_ = 0;
  std::uint64_t appends_ = 0;
  std::uint64_t appended_bytes_ = 0;
  bool is_exiting_ = false;
  bool is_ending_ = false;  // the current call is the replica's destructor
};

}  // namespace quorate::sim
