// Makes the events of a run (run_event.h) from what its nodes, clients, faults and wires do.
//
// It changes nothing in the run, and a run that is not recorded pays nothing for it.
#pragma once

#include <map>
#include <string>

#include "sim/run/cluster.h"
#include "sim/run/run_event.h"
#include "sim/world/traffic.h"

namespace quorate::sim {

class Recorder final : public ClientListener {
 public:
  // Scenario, world and cluster must outlive it.
  Recorder(const Scenario& scenario, const World& world, Cluster& cluster, bool explains_messages,
           EventSink sink);

  // For the cluster; the arguments are those of RunEvent.
  void note(NodeId node, std::string text, std::string caption, NodeId peer = {});
  // For messages that do not go through the world's pipes. send() returns the ticket for carry().
  std::uint64_t send(Party from, Party to, std::string_view bytes, bool is_damaged);
  void carry(std::uint64_t ticket, Party from, Party to, bool has_come);
  // Notes what the process has printed since the last time as that node's output.
  void note_output(NodeId node);

  // For the runner.
  void keep_bytes() { keeps_bytes_ = true; }
  void struck(const PlannedFault& fault);
  void violated(const Violated& what);
  void step_ended(const Happening& last);

  void began(const Request& request) override;
  void sent(const Request& request) override;
  void ended(const Request& request, const Answer& answer) override;

 private:
  std::uint64_t add(RunEvent event);
  void add_of_party(RunEvent event);
  void add_messages(const std::vector<Carried>& news);
  void add_stores();
  MessageWords words_of(const Carried& message);
  std::string bytes_of(const Carried& message) const;

  const Scenario& scenario_;
  const World& world_;
  Cluster& cluster_;
  bool explains_messages_;
  bool keeps_bytes_ = false;
  PerNode<std::size_t> file_sizes_{};  // after the last step
  EventSink sink_;
  Traffic traffic_;
  std::uint64_t count_ = 0;
  std::map<std::size_t, std::uint64_t> sends_;  // of the messages under way, by Carried::number
  // The cause of what a party does in this step: what it has received, or a fault (party 0).
  std::map<Party, std::uint64_t> causes_;
};

// Notes for the lines of a node's output.
std::vector<RunEvent> output_notes(Party node, Time at, std::string_view output);

}  // namespace quorate::sim
