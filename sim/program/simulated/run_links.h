// The network links of a simulated run. They apply the World's faults, and trigger client faults.
#pragma once

#include <map>
#include <vector>

#include "sim/program/simulated/run_processors.h"
#include "sim/program/simulated/run_trace.h"

namespace quorate::sim::program {

class RunLinks final : public LinkModel {
 public:
  RunLinks(KernelRun& run, RunTrace& trace, RunProcessors& processors)
      : run_(run), trace_(trace), processors_(processors) {}

  // Puts the client on the same side of every partition as `node`.
  void place_client(Party client, Party node) { homes_[client] = node; }
  // Arms a client's fault, which begins at one of that client's next messages.
  void disturb(Party client, FaultKind how, Duration lasts);
  // Blocks all links of the node for the rest of the run.
  void cut_off(NodeId node);

  Duration delay(Party from, Party to) override;
  Duration hold(Party from, Party to) override;
  std::vector<Duration> datagram_delays(Party from, Party to) override;
  Time blocked_until(Party from, Party to) const override;
  bool detects_dead_host(Party from, Party to) const override;
  std::size_t split(Party from, Party to, std::size_t size) override;
  std::size_t segment_bytes() const override;
  std::size_t tear(Party from, Party to, std::size_t size, std::size_t in_flight) override;
  std::size_t takes(Party from, Party to, std::size_t size, std::size_t queued) override;
  bool transmit(Party from, Party to, std::string& bytes) override;
  // See FailureDetails::has_lossy_datagrams.
  bool has_lossy_datagrams() const { return has_lossy_datagrams_; }

 private:
  struct Disturbance {
    FaultKind how = FaultKind::client_pause;
    Time until;
  };

  std::uint64_t draw_for(Party from, Party to);
  // Returns the number of segment boundaries within a write of `size` bytes.
  std::size_t segment_bounds_in(std::size_t size) const;
  void count_message(Party client);
  void begin_disturbance(Party client, FaultKind how, Time until);

  KernelRun& run_;
  World& world_ = run_.world;
  RunTrace& trace_;
  RunProcessors& processors_;
  const NodeSet lossy_ = nodes_where(run_.system.roles, has_lossy_udp);
  const Duration failover_ = milliseconds(run_.system.failover_ms);
  std::map<Party, Party> homes_;
  std::map<Party, std::vector<Disturbance>> disturbances_;  // the faults that have not begun yet
  std::map<Party, Time> cut_off_until_;                     // by the world's time
  bool has_lossy_datagrams_ = false;
};

}  // namespace quorate::sim::program
