// Registers under the promise `keeps_writes`: a write has a key of its own, and if it is confirmed,
// a final read must find it. Where replicas are compared, some of these keys are deleted again.
// Such a key may then have its value or none, as long as the replicas agree.
#pragma once

#include <map>
#include <string>

#include "sim/harness/workload/registers.h"

namespace quorate::sim::workload {

class KeptWrites final : public Registers {
 public:
  // With `is_linearizable`, every second write gets its own key. The others behave as in Registers.
  explicit KeptWrites(bool is_linearizable) : is_linearizable_(is_linearizable) {}

  void prepare(const Choice& choice, const Demand& demand) override;
  bool reads_on_demand() const override { return is_linearizable_; }
  void ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) override;

  void ended(const Request& request, const Answer& answer, Time at) override;
  Sequel sequel(Request& read, const Answer& answer) const override;
  Finding finding(bool is_whole) const override;
  std::vector<Promise> promises() const override;
  bool tests(const Promise& promise, const Request& request, const Answer& answer) const override;

 private:
  struct Write {
    std::string value;
    Time confirmed_at = Time::never();  // reset to never() when a delete is requested
    std::uint32_t number = 0;
    std::uint32_t last_read = 0;  // the number of the last answered read; 0: none
    Time read_at = {};
    bool is_found = false;
  };

  // May make `request` a delete of a confirmed write's key. Returns whether it did.
  bool draw_delete(const Choice& choice, std::uint64_t nth, Request& request);

  bool is_linearizable_;
  bool is_reading_finally_ = false;
  Finding damage_;  // a read of a value that nobody wrote
  std::uint64_t shared_keys_ = 0;
  std::map<std::string, Write> writes_;  // by key
};

}  // namespace quorate::sim::workload
