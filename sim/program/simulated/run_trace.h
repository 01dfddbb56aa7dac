// The trace of a simulated run, and the clues that a report takes from it.
#pragma once

#include <map>
#include <optional>

#include "sim/harness/run/cluster.h"
#include "sim/program/simulated/kernel_run.h"
#include "sim/program/simulated/value_trail.h"

namespace quorate::sim::program {

class RunTrace final : public KernelTrace {
 public:
  // In a traced run: the latest event on the connections between two nodes.
  struct ConnectionNews {
    reports::Clue clue;
    bool is_reset = false;
  };
  using Connections = std::map<std::pair<Party, Party>, ConnectionNews>;

  RunTrace(KernelRun& run, const RunContext& context, bool shows_calls);

  // ---- these do nothing unless the run is traced

  void tell(Party machine, const std::string& text, Topic topic = Topic::other) {
    if (is_traced) note(machine, text, topic);
  }
  void tell_of_output(Party machine, CommandId command, std::string_view process,
                      std::string_view line, Duration before_start = {});
  void tell_of_outcome(Party machine, const std::string& text);
  void tell_of_intervention(NodeId node, const std::string& text);
  // Records that a fault has damaged or wiped the node's disk.
  void tell_of_damage(NodeId node, const std::string& words);
  // Updates the ValueTrail after an event that may have changed the node's disk. `words` describe
  // that event.
  void follow_value(NodeId node, const std::string& words,
                    ValueTrail::Actor actor = ValueTrail::Actor::program);

  // ---- for reports

  const Connections& last_connections() const { return last_connections_; }
  void forget_connections(NodeId node);
  const std::optional<ValueTrail>& trail() const { return trail_; }
  std::optional<ValueTrail>& trail() { return trail_; }

  // ---- KernelTrace

  void note(Party machine, const std::string& text, Topic topic) override;
  void note_loss(Party machine, const Loss& loss, bool is_of_sync) override;
  void note_connection(Party machine, Party remote, const std::string& text,
                       bool is_reset) override;
  std::uint64_t note_message(Party from, Party to, const std::string& bytes,
                             bool is_damaged) override;
  void carried(std::uint64_t ticket, bool has_arrived, bool is_queued) override;
  std::uint64_t last_event(Party machine) const override;

 private:
  KernelRun& run_;
  World& world_ = run_.world;
  Recorder* const recorder_;
  Connections last_connections_;
  std::optional<ValueTrail> trail_;
};

}  // namespace quorate::sim::program
