// Passes on what the programs of a simulated run do: to the test, to the faults that wait for it,
// and to the record of the run.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "sim/program/simulated/framework_watcher.h"
#include "sim/program/simulated/run_trace.h"
#include "sim/program/simulated/testbed.h"

namespace quorate::sim::program {

class RunObserver final : public GapCollector {
 public:
  RunObserver(KernelRun& run, RunTrace& trace, const Gaps& of_warm_up, bool lists_sites);

  // Starts to watch for the call that the fault is aimed at, if there is one.
  void watch_site(const PlannedFault& fault);
  // Notes the files that copies of `test` have written. Call it before any command starts.
  void remember_files_of_tests(const Testbed& bed, Party machine, CommandId id);
  // Returns a file that a copy of `test` has written and `finally` has not found, or an empty
  // string.
  const std::string& missed_file_of_test() const { return missed_file_of_test_; }
  // Returns the end time of each call since forget_instants() by which a node changed its disk or
  // sent bytes.
  std::span<const Time> instants() const { return instants_; }
  void forget_instants() { instants_.clear(); }
  std::uint64_t bytes_sent() const { return bytes_sent_; }
  void node_starts(NodeId node);
  void node_stops(NodeId node) { serves_from_[node] = Time::never(); }
  // Returns whether a node has shortened, renamed or removed a file while it served. Programs also
  // do that as they start or stop, but to locks and temporary files, which says nothing about
  // snapshots.
  bool has_shortened_file() const { return has_shortened_file_; }
  // Returns the address at which a client was last refused a connection.
  const Endpoint& last_refusal() const { return last_refusal_; }

  void sent(Party from, Party to, std::size_t size) override;
  void did(Party machine, Moment what) override;
  void called(const Call& call, long number, long result) override;
  void file_not_found(const std::string& path) override;
  void held(Party machine, const Hold& hold) override;
  void printed(Party machine, CommandId command, std::string_view process,
               std::string_view line) override;
  void logged(Party machine, std::string_view file, const std::string& line) override {
    if (!file.empty()) trace_.tell_of_output(machine, CommandId(), file, line);
    run_.events.logged(NodeId(machine), line);
  }
  bool is_log_file(Party machine, const std::string& path) const override {
    return run_.system.is_log_file(machine, path);
  }
  void exited(Party machine, const Exit& exit) override;
  void child_failed(Party machine, const Exit& exit) override { exited(machine, exit); }
  void ended(const Machine& machine, const Process& process) override {
    frameworks.ended(machine, process);
  }
  void refused(Party machine, const Endpoint& to) override {
    GapCollector::refused(machine, to);
    if (is_client(machine)) last_refusal_ = to;
  }
  void asserted(Party machine, const std::string& process, std::string_view line) override {
    run_.events.asserted(machine, process, line);
  }

  FrameworkWatcher frameworks;

 private:
  KernelRun& run_;
  World& world_ = run_.world;
  RunTrace& trace_;
  std::vector<Time> instants_;
  std::uint64_t bytes_sent_ = 0;
  bool is_last_caller_node_ = false, has_shortened_file_ = false;
  // The nodes that have shortened, renamed or removed a file since their last sync. Until the next
  // one, the power loss of `strand` would bring back what they have lost.
  NodeSet may_have_lost_ = 0;
  // A node serves from its first answer to a client, or `failover_ms` after its start, until
  // SIGTERM.
  PerNode<Time> serves_from_{};
  Endpoint last_refusal_;
  std::set<Party> machines_of_tests_;
  std::set<std::string> files_of_tests_;
  std::string missed_file_of_test_;
};

}  // namespace quorate::sim::program
