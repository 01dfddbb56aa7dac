// The faults that know the store's formats: a forged ack, damage to a log, a foreign folder, and
// a clean stop.
#pragma once

#include <vector>

#include "sim/harness/fault/fault.h"
#include "sim/store/nodes/log_damage.h"
#include "sim/store/nodes/store_servers.h"

namespace quorate::sim {

class StoreFaults final : public FormatFaults {
 public:
  // `servers` must outlive this object.
  explicit StoreFaults(StoreServers& servers) : servers_(servers) {}
  // A run begins.
  void reset() { damage_.reset(); }

  // Hidden damage is safe only on a minority at a time. Other damage is safe on any number of
  // nodes, except in a case that obstacle_to() leaves out.
  Cost cost_of(FaultKind kind) const override {
    return row_of(kind).destroys_data && servers_.hides_damage() ? Cost::vote : Cost::none;
  }
  // Like a real operator, the simulator goes by `loading` in INFO.
  bool reports_recovery(const World& world, NodeId node) const override {
    const Node* const running = running_node(world, node);
    return running != nullptr && !running->is_loading();
  }
  NoEffect obstacle_to(const World& world, const PlannedFault& fault) const override;
  std::optional<ArmedMoment> moment_for(const PlannedFault& fault) const override;
  void add_moments(const World& world, NodeId node, std::vector<After>& to) const override;
  bool stop_at_once(World& world, NodeId node, Observer& observer) override;
  void strike(World& world, const PlannedFault& fault, std::uint32_t index,
              Observer& observer) override;

 private:
  void inject_ack(World& world, const PlannedFault& fault);

  StoreServers& servers_;
  LogDamage damage_{servers_};
};

}  // namespace quorate::sim
