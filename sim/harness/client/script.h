// Decides how many requests one client sends, and when. They are its share of the scenario's listed
// operations, or of the drawn workload.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>

#include "sim/harness/client/manners.h"
#include "sim/harness/workload/workload.h"

namespace quorate::sim {

class Carrier;    // carrier.h
class WriteGate;  // write_gate.h

// The clients' settings, as drawn for one seed. The objects pointed to must outlive the run.
struct ClientsSettings : workload::Demand {
  workload::Workload* workload = nullptr;
  Manners manners;
  Carrier* carrier = nullptr;       // null: the clients speak RESP2 over the world's pipes
  const WriteGate* gate = nullptr;  // null: no write waits for a read
  Duration think;                   // the wait between an answer and the next request
  std::uint32_t burst = 1;          // the number of writes of one client in each `period`
  Duration period;
  std::uint32_t pipeline = 1;
  Duration write_timeout;
  std::uint32_t overdue_writes = 0;  // as in the scenario
  // Returns whether a new cluster is up, but does not serve yet. Clients that never retry then hold
  // their requests back, for at most `write_timeout`. May be empty.
  std::function<bool()> is_forming;
};

class Script {
 public:
  // `settings` must stay valid until the next begin().
  void begin(const ClientsSettings& settings, std::uint32_t client);

  bool only_reads() const { return only_reads_; }
  // Returns whether this client only reads while others write. It then continues for as long as
  // they do, because wrong reads come late in a run.
  bool watches() const { return only_reads_ && settings_->spec->reads_percent < 100; }
  bool is_over(bool others_write) const;
  // Returns this client's next operation from the scenario's list, or null.
  const Operation* listed() const { return listed_.empty() ? nullptr : &listed_.front(); }
  // Returns the earliest time at which the next request may begin.
  Time due() const {
    if (held_write_) return {};
    return listed_.empty() ? due_at_ : Time() + milliseconds(listed_.front().at_ms);
  }

  // Fills in the next request. Requires that the script is not over. If the WriteGate holds a write
  // back, this gives the reads that the gate asks for, and then that write.
  void take(const Choice& choice, Request& request);
  // Fills in an extra read or write that is pinned to `node`. It is not part of the client's share.
  // A write that the WriteGate holds back becomes a read.
  void take_for_node(const Choice& choice, Request& request, NodeId node, workload::Wish wish);
  void add_write(workload::Wish wish = workload::Wish::any);
  // Drops the rest of the client's share.
  void cut_short() { left_ = 0; }
  void add_read() { must_read_ = true; }
  bool has_added_read() const { return must_read_; }
  bool holds_write() const { return held_write_.has_value(); }
  // Pins the next request to `node`. If that is a probe, and `key` is not empty, it writes that
  // key.
  void aim_at(NodeId node, Time not_before, std::string_view key) {
    next_node_ = node;
    probed_key_ = key;
    due_at_ = std::max(due_at_, not_before);
  }
  // Schedules the final read `read`, which must stay valid until take() has copied it.
  void add_final(const Request& read, Time at) {
    final_ = &read;
    due_at_ = at;
  }

 private:
  void skip_to_own(std::span<const Operation> rest);
  void pass_gate(Request& request);

  const ClientsSettings* settings_ = nullptr;
  std::uint32_t client_ = 0;
  bool only_reads_ = false;
  bool counts_reads_ = false;
  std::span<const Operation> listed_;  // the scenario's operations, from this client's next one on
  std::uint32_t left_ = 0;
  std::uint32_t share_ = 0;  // this client's share of the writes
  bool must_read_ = false;
  workload::Wish next_wish_ = workload::Wish::any;
  NodeId next_node_;
  std::string probed_key_;
  std::uint64_t drawn_ = 0;
  const Request* final_ = nullptr;
  std::optional<Request> held_write_;
  Time due_at_;
};

}  // namespace quorate::sim
