// Registers under the promise `keeps_writes`: a write has a key of its own, and if it is confirmed,
// a final read must find it.
//
// Where replicas are compared, there are two exceptions. Other clients may write the same key at
// about the same time, and then any of their values may win. No later write follows, since it would
// heal a divergence. And some keys are deleted again, and may then have a value or none.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "sim/harness/spec/node_set.h"
#include "sim/harness/workload/registers.h"

namespace quorate::sim::workload {

class KeptWrites final : public Registers {
 public:
  // With `is_linearizable`, every second write gets its own key. The others behave as in Registers.
  KeptWrites(bool is_linearizable, bool compares_replicas)
      : is_linearizable_(is_linearizable), has_conflicts_(compares_replicas && !is_linearizable) {}

  void prepare(const Choice& choice, const Demand& demand) override;
  bool reads_on_demand() const override { return is_linearizable_; }
  void ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) override;

  void ended(const Request& request, const Answer& answer, Time at) override;
  bool is_outdated(const Request& read, const Answer& answer) const override;
  Sequel sequel(Request& read, const Answer& answer) const override;
  bool may_overwrite(const std::string& key) const override { return !keys_.contains(key); }
  Finding finding(bool is_whole) const override;
  std::vector<Promise> promises() const override;
  bool tests(const Promise& promise, const Request& request, const Answer& answer) const override;

 private:
  struct Write {
    std::string value;
    std::uint32_t client = 0;
    std::uint32_t number = 0;
  };
  struct Reads {
    std::uint32_t last = 0;  // the number of the last answered one; 0: none
    Time at = {};
    bool have_found = false;
  };
  struct Key {
    std::vector<Write> writes;  // the first to be confirmed is in front
    Time confirmed_at = Time::never();
    NodeSet confirmed_by = 0;
    bool is_deleted = false;  // a delete was requested
    Reads reads;

    bool must_have_value() const { return confirmed_at != Time::never() && !is_deleted; }
    bool was_written(std::string_view value) const {
      return std::ranges::contains(writes, value, &Write::value);
    }
  };

  std::string own_key(std::uint64_t nth) const;
  // May make `request` a delete of a confirmed write's key. Returns whether it did.
  bool draw_delete(const Choice& choice, std::uint64_t nth, Request& request);
  // Returns whether `request` is to write the newest key, too.
  bool draw_conflict(const Choice& choice, std::uint64_t nth, const Request& request) const;

  bool is_linearizable_, has_conflicts_;
  bool is_reading_finally_ = false;
  Finding damage_;  // a read of a value that nobody wrote
  std::uint64_t shared_keys_ = 0;
  std::map<std::string, Key> keys_;
};

}  // namespace quorate::sim::workload
