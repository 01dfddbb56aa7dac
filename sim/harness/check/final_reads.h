// The reads that end a run, once the faults are over and the cluster serves again.
//
// First, each of the workload's final reads is sent to any node, and the workload checks the
// answers. Then, if the system promises it, all nodes must give the same answers. The reads are
// sent one at a time, and each attempt is a separate request. A later fault or request restarts
// them. After the final writes (final_writes.h), only the keys that they wrote are read again. This
// exposes a replica that caught up once and then stopped following.
//
// A write hides whatever was wrong with the old value of its key. So after faults, EventuallyServes
// overwrites no key before the reads have been completed once.
//
// An `add` or `remove` that seems to have failed may have taken effect, so nothing tells for
// certain which nodes are members. Where any node's answer will do, every node that is up is
// therefore asked, the known members first. The others rightly lack writes, so their outdated
// answers count as none, unless they have confirmed the latest write. A copy on a node that is
// known to be removed must not hide a loss. So that node is asked only if no other has answered in
// three quarters of `recover_within_ms`, as when it has refused its removal.
//
// With `waits_for_writes`, a missing write has `recover_within_ms` to appear. Replicas have as long
// to agree. After that the reads go into overtime (overtime.h).
//
// For linked replicas, a missing write counts as lost after nine misses at each node. A client of a
// cluster begins the final reads 6 x `failover_ms` after the last fault.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/model/promise_evidence.h"
#include "sim/harness/check/check.h"
#include "sim/harness/check/overtime.h"

namespace quorate::sim {

struct FinalReadsSettings {
  bool are_wanted = false;
  bool must_be_answered = false;   // false: the reads just end if no node answers
  bool need_no_majority = false;   // false: the reads are skipped if the cluster can't recover
  bool every_node_serves = false;  // this and the next are the promises of the same names
  bool replicas_agree = false;
  Duration failover = {};
  bool waits_for_writes = false;  // otherwise each node gets only a few tries
  bool has_overtime = false;
  bool samples_each_node = false;   // each node gets each read, until it refuses one
  bool precede_overwrites = false;  // for a workload whose writes replace each other
};

class FinalReads : public Check {
 public:
  static constexpr About kEveryNode{"eventually_every_node_serves", "L2", kAnyLeader,
                                    "each node answers again when the faults are over"};
  static constexpr About kAgree{"eventually_replicas_agree", "L1", kAnyLeader,
                                "the final reads give the same on every node"};
  static constexpr About kInTime{"eventually_readable", "", kAnyLeader,
                                 "each confirmed write shows within `recover_within_ms`"};

  // The reads wait this many failovers after the last fault. A deposed leader may serve that long,
  // with data that the others have lost.
  static constexpr std::int64_t kQuietFailovers = 6;
  // Limits the attempts if the reads need not be answered.
  static constexpr std::uint32_t kTriesPerNode = 8;

  FinalReads() = default;
  explicit FinalReads(const FinalReadsSettings& settings) : settings_(settings) {}

  // While this is true, no other check may ask for a request.
  bool are_under_way(const event::Settling& settling) const {
    return !tasks_.empty() && settling.faults_over_at == faults_over_at_;
  }
  // While this is true, no check may write a key that the workload has written.
  bool forbid_overwrites(const event::Settling& settling) const {
    return settings_.are_wanted && settings_.precede_overwrites && settling.had_faults &&
           completed_after_ != settling.faults_over_at;
  }
  // Returns true if a write is missing or no node answers. Another request would hide that.
  bool have_given_up() const { return has_given_up_; }
  // Returns true if no check may see this answer, since it is an outdated one of an outsider.
  bool disregards(const Request& request, const Answer& answer) const;
  void on(const event::Settling& settling);
  void on(const event::RequestEnded& ended);
  void add_to(reports::EvidenceByPromise& to) const;

 private:
  struct Task {
    Request read;
    bool is_of_each_node = false;
    NodeId sampled = {};  // the only node to ask, which need not answer
  };

  void plan(const event::Settling& settling);
  void choose_nodes(const event::Settling& settling);
  bool is_removed(NodeId node) const;
  bool is_outsider(NodeId node) const;
  void add_tasks(const std::vector<Request>& reads, bool must_all_serve);
  bool is_settled_by_samples(const Task& task) const;
  void begin_task();
  void next_task();
  void count_failure();
  void hear_of_any(const Answer& answer);
  void hear_of_failure();
  void hear_of_miss();
  void ask_next_node();
  void hear_of_find();
  bool is_worth_waiting();
  Duration pause() const;
  void give_up();
  void hear_of_each(const Answer& answer);
  void hear_of_sampled(const Answer& answer);
  void compare();
  Violated disagreement(std::size_t first) const;
  void report_late_agreement();
  void report(Violated violated);
  void report(const About& check, const std::string& sentence, const char* group = "",
              const std::string& hint = "");
  std::string hint_on_silent_nodes() const;

  FinalReadsSettings settings_;
  // The end of the faults for which the reads were planned; never() if they must be planned again.
  Time faults_over_at_ = Time::never();
  Time completed_after_ = Time::never();  // the end of the faults after which all was read
  Duration within_;
  Time began_at_;
  bool had_faults_ = false;
  std::optional<workload::Finding> overdue_;  // the writes still missing at the deadline
  std::optional<Violated> disagreement_;      // the latest disagreement after the limit
  Time agreed_at_;                            // when that disagreement ended
  std::optional<Overtime> overtime_;
  bool has_given_up_ = false;
  // The keys of the final writes since the reads were planned. A TextWorkload's key is empty.
  std::set<std::string> probed_keys_;
  Time settled_at_;  // a read that fails or misses a write before this time is retried at this time
  std::vector<NodeId> nodes_;  // the voters that are neither gone nor leaving
  std::vector<NodeId> asked_;  // `nodes_`, and then the other nodes that are up
  NodeSet leaving_ = 0;        // as in event::Settling
  NodeId last_writer_;         // the node that has confirmed the latest write
  // With `replicas_agree`: the number of each write or delete, by key and value.
  std::map<std::pair<std::string, std::string>, std::uint32_t> writes_;
  NodeSet excused_ = 0;
  NodeSet have_served_ = 0;  // the nodes that have served any request of the run
  bool must_be_answered_ = false;
  std::vector<Task> tasks_;  // a stack; back() is the current task
  std::map<std::string, std::map<NodeId, std::string>> samples_;  // answers, by key and node
  event::FinalRead next_;
  std::uint64_t answers_of_each_ = 0, comparisons_ = 0;  // counted since the reads were planned
  // The state of the current task.
  bool is_late_ = false;  // `disagreement_` is about this task
  std::size_t node_ = 0;
  Time overdue_at_;
  std::uint32_t failures_ = 0;
  std::uint32_t misses_ = 0;
  std::vector<std::string> answers_;  // by node
};

}  // namespace quorate::sim
