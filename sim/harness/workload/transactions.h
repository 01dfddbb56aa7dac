// The workload `transactions`: each reads and appends to lists, and the history must have the
// promised isolation level. transaction_text.h has the requests and answers.
#pragma once

#include <map>

#include "sim/harness/workload/isolation.h"
#include "sim/harness/workload/text_workload.h"

namespace quorate::sim::workload {

class Transactions final : public TextWorkload {
 public:
  Transactions(Isolation level, bool keeps_writes) : level_(level), keeps_writes_(keeps_writes) {}

  void start(const Draw& draw, std::uint32_t clients) override;
  std::string next(const Draw& draw, std::uint32_t client, bool must_write) override;
  bool is_write(std::string_view request) const override;
  std::string expected(std::string_view request, std::string_view answer) const override;
  void learn(const Operation& operation) override;
  std::vector<std::string> final_requests(const History& history) const override;
  std::string follow_up(const History& history, const Operation& last) const override;
  // Requires that txn::parse_request() accepts every request, including failed and unanswered ones.
  Finding check(const History& history, bool is_whole) const override;
  std::vector<Promise> promises() const override;
  bool tests(const Promise& promise, const Request& request, const Answer& answer) const override;

 private:
  // Each style except kMixed is the smallest transaction that can show a particular anomaly.
  enum Style { kBlindWrite, kUpdate, kSkew, kMixed, kStyles };
  struct Shape {
    Style style = kMixed;
    std::uint64_t mixed_percent = 0;    // the share of writers that use kMixed instead of `style`
    std::uint64_t readers_percent = 0;  // the share of read-only transactions, which read many keys
    std::uint64_t most_steps = 0;       // the most steps of a kMixed transaction
    std::uint64_t most_appends = 0;     // after this many appends, a new key takes a key's slot
  };
  struct Slot {
    std::uint64_t key = 0;
    std::uint64_t appends = 0;
  };

  std::string read(std::uint64_t slot) const;
  std::string append(std::uint64_t slot);

  Isolation level_;
  bool keeps_writes_;
  Shape shape_;
  std::vector<Slot> slots_;  // the keys in use
  std::uint64_t keys_ = 0;
  std::map<std::string, std::vector<std::string>, std::less<>> confirmed_;  // values, by key
};

}  // namespace quorate::sim::workload
