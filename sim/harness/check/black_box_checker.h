// The checker of nodes whose formats are unknown. It has what the clients saw, and what the nodes
// report through quorate/hooks.h.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "core/base/buffer.h"
#include "sim/harness/check/checker.h"
#include "sim/harness/check/coverage.h"
#include "sim/harness/check/final_reads.h"
#include "sim/harness/check/final_writes.h"
#include "sim/harness/check/node_survey.h"
#include "sim/harness/check/promise_counter.h"
#include "sim/harness/check/read_backs.h"
#include "sim/harness/check/write_kinds.h"
#include "sim/harness/workload/catalogue.h"

namespace quorate::sim {

std::span<const About> black_box_checks();
// Returns the checks of the workload `entry`, and those of black_box_checks() that apply to it.
std::vector<About> checks_with(const workload::Entry& entry);
std::span<const Clause> black_box_clauses();

class BlackBoxChecker final : public Checker {
 public:
  BlackBoxChecker();
  ~BlackBoxChecker() override;

  // Starts a run. The world and the workload must outlive the run.
  void begin(const World& world, const Topology& topology, std::uint32_t clients,
             workload::Workload& workload, std::function<std::string(NodeId)> state);
  // Requires writes to succeed again only if no node is down permanently.
  void need_all_nodes() { evidence_.quorum = static_cast<int>(evidence_.nodes.size()); }
  // Enables checks of the history during the run, so that a costly run ends soon after a violation.
  void judge_early() { judges_at_ = 0; }
  // Enables ReadBacks if the clients of `scenario` read at all, and draw their requests.
  void read_back(const Scenario& scenario, ReadBacksSettings settings);
  // Returns null unless ReadBacks are enabled.
  const WriteGate* write_gate() const { return read_backs_ ? &*read_backs_ : nullptr; }
  void read_finally(const FinalReadsSettings& settings);
  void write_finally(FinalWritesSettings settings);
  // Requires that the run has no faults.
  void survey_nodes(const NodeSurveySettings& settings);
  // Makes add_coverage() report evidence for the `named` promises, and for those of the workload.
  void count_evidence(workload::Promises named) { counter_.emplace(evidence_, std::move(named)); }
  // Requires each kind of write in `others` to succeed again after the faults. Evidence is counted
  // separately for each, and for reads and plain writes. Call count_evidence() first.
  void check_each_kind(const std::vector<WriteKind>& others);
  // See EventuallyServes::await_each_node().
  void await_each_node(std::function<bool(bool of_writes, Time since)> have_skipped_node);
  void carried_out(NodeId node, std::uint64_t index, std::string_view command);
  // These compare a term or an entry that a program printed with those of the other nodes. Entries
  // are in the program's own format, so they are not passed to the workload.
  void compare(const event::Leads& leads);
  void compare(const event::CarriedOut& applied);
  void wrote(NodeId from, NodeId to, std::size_t bytes);
  // These two report on an open try, where the checker can't see its bytes.
  void try_reached(const Request& request, NodeId node);
  void read_failed(const Request& read, std::string error, bool is_refusal);
  // See ReadBacks::doubt().
  void doubt(const Request& write) {
    if (read_backs_) read_backs_->doubt(write);
  }
  // Called at the end of a run.
  void add_coverage(Coverage& to) const;

  std::uint64_t committed() const override { return last_index_; }
  void turn_ended(NodeId node) override;
  void crashed(NodeId node, ByteSpan file, ByteCount durable) override;
  void halted(NodeId node) override;
  void answered(NodeId node, std::uint32_t client, ByteSpan bytes, bool all) override;
  void began(const Request& request) override;
  void sent(const Request& request) override;
  void ended(const Request& request, const Answer& given) override;

 private:
  struct List;
  // A client's present connection.
  struct Line {
    std::uint64_t unanswered = 0;
    Buffer partial;  // the bytes sent so far of an incomplete answer
  };

  template <class Event>
  void tell(const Event& event);
  void judge_so_far(std::size_t requests);
  void on_settling(const event::Settling& settling) override;
  void on_end(NodeSet gone) override;

  Evidence evidence_;
  std::unique_ptr<List> list_;
  std::optional<ReadBacks> read_backs_;
  FinalReads final_reads_;
  FinalWrites final_writes_;
  NodeSurvey survey_;
  std::optional<PromiseCounter> counter_;
  std::vector<Line> lines_;  // by client
  std::map<std::string, Coverage::Requests> requests_;
  std::uint64_t last_index_ = 0;      // the highest index of an applied command
  std::size_t judges_at_ = SIZE_MAX;  // the number of requests at which the history is judged next
  bool has_carried_out_ = false;
  bool may_compare_states_ = false;
  Generation newest_term_;
  NodeId leader_;  // the leader of `newest_term_`
  bool has_leader_changed_ = false;
};

}  // namespace quorate::sim
