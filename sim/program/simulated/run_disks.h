// The disks of a simulated run: they are slow, full or failing as the world's faults say.
#pragma once

#include "sim/program/simulated/run_trace.h"

namespace quorate::sim::program {

class RunDisks final : public DiskModel {
 public:
  RunDisks(KernelRun& run, RunTrace& trace, const RunContext& context);

  // Returns whether a node has read its files after a restart.
  bool has_read_data() const { return has_read_data_; }

  Duration sync_time(Party machine) override;
  bool fails_sync(Party machine, bool is_doomed) override;
  bool fails_call(const Call& call, CallError error) override;
  bool fails_open(const Call& call) override;
  bool takes_part(const Call& call) override { return run_.sites.takes_part(call); }
  bool fails_read(Party machine) override;
  bool fails_write(Party machine) override;
  std::optional<std::uint64_t> room(Party machine) override;
  bool takes_room(Party machine, std::uint64_t bytes) override;
  void gives_room(Party machine, std::uint64_t bytes) override;

 private:
  struct Room {
    std::pair<Time, ByteCount> fault;  // SimDisk::full_until and full_at, which identify the fault
    // The free space that is left.
    std::uint64_t bytes = 0;
  };

  void tell_of_error(Party machine, DiskError error);
  bool fails_with_error(Party machine, bool& is_armed, FaultKind fault);

  KernelRun& run_;
  World& world_ = run_.world;
  RunTrace& trace_;
  PerNode<std::uint64_t> syncs_{};
  PerNode<Room> rooms_{};
  bool has_read_data_ = false;
};

}  // namespace quorate::sim::program
