// The faults that know the store's formats: a forged ack, and damage to one record on a disk.
#pragma once

#include <vector>

#include "sim/fault/fault.h"
#include "sim/store/nodes/store_servers.h"

namespace quorate::sim {

class StoreFaults final : public FormatFaults {
 public:
  // `servers` must outlive it.
  explicit StoreFaults(StoreServers& servers) : servers_(servers) {}
  // A run begins.
  void reset() { flips_.clear(); }

  std::optional<ArmedMoment> moment_for(const PlannedFault& fault) const override;
  void add_moments(const World& world, NodeId node, std::vector<After>& to) const override;
  void strike(World& world, const PlannedFault& fault, std::uint32_t index,
              Observer& observer) override;

 private:
  struct Flip {
    NodeId node;
    std::size_t byte = 0;
    std::uint8_t bits = 0;
  };

  void inject_ack(World& world, const PlannedFault& fault);
  void damage_record(World& world, const PlannedFault& fault, std::uint32_t index,
                     Observer& observer);

  StoreServers& servers_;
  std::vector<Flip> flips_;  // the damage so far
};

}  // namespace quorate::sim
