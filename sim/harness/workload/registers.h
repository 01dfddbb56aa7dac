// The workload `registers`: reads and writes of a few keys, which must be linearizable.
//
// Requests and history are typed, not text, for the store's speed. A drawn value names its write
// ("c2.17"), so no two are alike. Values that are kept short differ as far as their length allows.
// edge_cases.h makes the exceptions.
#pragma once

#include <string>
#include <vector>

#include "sim/harness/workload/register_history.h"
#include "sim/harness/workload/workload.h"

namespace quorate::sim::workload {

class Registers : public Workload {
 public:
  static constexpr const char* kMissingKey = "missing";  // the last final read; nobody writes it

  void prepare(const Choice& choice, const Demand& demand) override;
  bool reads_on_demand() const override { return true; }
  // Wish::probe keeps Request::key, or takes a spare key if that is empty. Any other request pinned
  // to a node uses the first key. A cas becomes a plain write if its client has seen no value of
  // the key.
  void ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) override;
  void succeeded(const Request& request, const Answer& answer) override;

  void clear() override { history.clear(); }
  void began(const Request& request) override { history.began(request); }
  void ended(const Request& request, const Answer& answer, Time at) override {
    history.ended(request, answer, at);
  }
  void went_down(NodeId node) override { history.went_down(node); }
  std::vector<Request> final_reads() const override;
  bool is_outdated(const Request& read, const Answer& answer) const override {
    return history.is_outdated(read, answer.value());
  }
  bool may_overwrite(const std::string& /*key*/) const override { return true; }
  Finding finding(bool /*is_whole*/) const override { return history.check(); }
  std::vector<Promise> promises() const override {
    return {{"linearizable", "answer", "no read has succeeded"}};
  }
  bool tests(const Promise& /*promise*/, const Request& request,
             const Answer& answer) const override {
    return request.op == OperationKind::del ? answer.has_count() : request.op != OperationKind::set;
  }

  RegisterHistory history;

 protected:
  const Demand& demand() const { return demand_; }
  // The number in the name of the run's nth key.
  std::uint64_t key_number(std::uint64_t nth) const {
    constexpr std::uint64_t kRotated = WorkloadSpec::kRotatedKeys;
    return nth < kRotated ? (nth + demand_.first_key) % kRotated : nth;
  }

 private:
  struct Client {
    std::uint64_t short_values = 0;
    std::vector<std::string> seen;  // by key_number(): its last known value; empty without cas
  };

  OperationKind draw_kind(const Choice& choice, std::uint32_t client, std::uint64_t nth) const;
  std::uint64_t draw_key(const Choice& choice, std::uint64_t nth, const Request& request);
  void name_value(std::uint64_t nth, Request& request);

  Demand demand_;
  std::uint64_t writes_drawn_ = 0;  // counted only with `active_keys`
  EdgeCases edge_cases_;
  std::vector<Client> clients_;
};

}  // namespace quorate::sim::workload
