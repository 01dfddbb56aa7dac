// Records the requests and answers of the clients of registers, and checks their linearizability.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/text_numbers.h"
#include "sim/harness/linear/judge.h"
#include "sim/harness/workload/register_anomaly.h"
#include "sim/harness/workload/workload.h"
#include "sim/harness/world/per_node.h"

namespace quorate::sim::workload {

class RegisterHistory {
 public:
  using WriteId = std::pair<ClientId, std::uint64_t>;  // session and sequence

  // The search's budget, which takes a second or two. Nearly all histories need at most one try per
  // write.
  static constexpr std::uint64_t kMostTries = 300'000;

  explicit RegisterHistory(std::uint64_t most_tries = kMostTries)
      : judge_(linear::Limits{.first_bad_tries = most_tries}) {}

  void clear();
  // Must be called in the order of Request::number.
  void began(const Request& request);
  void ended(const Request& request, const Answer& answer, Time at);
  void went_down(NodeId node) {
    ++lives_[node];
    begun_before_life_[node] = spans_.size();
  }

  // Keys are numbered from 0.
  linear::Key key_of(const Request& request) const {
    return history_.operations[request.number].key;
  }
  const TextNumbers& keys() const { return keys_; }
  // Returns whether `read` returned a value written only by its own client, after the read began.
  bool found_own_later(const Request& read) const;
  // `finding` is about a read that has found `value`, which nobody wrote to its key. If that value
  // was written to another key, adds the write to the sentence and the operations, and returns
  // true.
  bool add_write_to_other_key(linear::OpId read, std::string_view value, Finding& finding) const;
  // Returns whether each write of `value` to the key of `read` had ended before a confirmed write
  // began. An empty `value` is that of a missing key.
  bool is_outdated(const Request& read, std::string_view value) const;
  bool has_updates() const { return has_updates_; }
  Finding check() const;

  std::vector<WriteId> likely_order;  // the order of writes to try first on keys with updates

 private:
  linear::Value value_of(std::string_view text) { return values_.number(text) + kFirstValue; }
  std::vector<linear::OpId> likely_operations() const;
  void name(const RegisterAnomaly& anomaly, Finding& finding) const;
  std::string words(linear::OpId op) const;
  std::string damage_to(const linear::Operation& read) const;
  std::string shown(linear::Value value) const;

  static constexpr linear::Value kFirstValue = linear::kNull + 1;

  linear::History history_;
  mutable linear::Judge judge_;  // a member, so that its storage is reused
  bool has_updates_ = false;
  TextNumbers keys_, values_;
  std::vector<OperationSpan> spans_;  // by operation, as is `writes_`
  std::vector<WriteId> writes_;
  PerNode<std::uint32_t> lives_{};
  PerNode<std::size_t> begun_before_life_{};  // operations begun before the node last went down
};

}  // namespace quorate::sim::workload
