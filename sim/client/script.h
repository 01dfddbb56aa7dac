// What one client asks, in order: its share of a scenario's operations, or requests drawn from the
// seed.
//
// A drawn value names its write ("c2.17"), so no two are alike. Values that are kept short differ
// as far as their length allows. edge_cases.h makes the exceptions.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/client/edge_cases.h"
#include "sim/client/manners.h"
#include "sim/client/request.h"
#include "sim/world/choice.h"

namespace quorate::sim {

// Fills in the nth request of `request.client`, for a workload of the user's own.
using RequestMaker = std::function<void(Request& request, std::uint64_t nth)>;

// A scenario's workload, and what one seed has drawn from its ranges.
struct ClientsSettings {
  const WorkloadSpec* workload = nullptr;  // must stay until the run is over
  Manners manners;
  std::uint32_t clients = 1;
  std::uint32_t keys = 1;
  std::uint32_t writes = 0;  // of all clients together; with nothing but reads, the reads
  std::size_t value_bytes = 16;
  Duration think;  // between an answer and the request that takes its place
  std::uint32_t pipeline = 1;
  RequestMaker make_request;  // empty: clients ask for registers
  Duration write_timeout;
};

class Script {
 public:
  // The settings must stay until the next begin().
  void begin(const ClientsSettings& settings, std::uint32_t client);

  bool only_reads() const { return only_reads_; }
  // A reader beside writers goes on for as long as they do: wrong reads come late in a run.
  bool watches() const { return only_reads_ && settings_->workload->reads_percent < 100; }
  bool is_over(bool others_write) const;
  // The next of the scenario's operations; null: there is none.
  const Operation* listed() const { return listed_.empty() ? nullptr : &listed_.front(); }

  // Fills in what is asked next. Requires that the script is not over.
  void take(const Choice& choice, Request& request);
  // Outside the script: a write or a read of the first key, for that node alone. With a workload
  // of the user's own, either is just its next request.
  void take_for_node(const Choice& choice, Request& request, NodeId node, bool is_read);
  // Remembers what a successful request has shown, for a later cas.
  void learn(const Request& request, const Answer& answer);
  void add_write() { ++left_; }
  void add_read() { must_read_ = true; }

 private:
  void skip_to_own(std::span<const Operation> rest);
  void fill_in(const Choice& choice, std::uint64_t key, std::uint64_t nth, Request& request);
  OperationKind draw_kind(const Choice& choice, std::uint64_t nth) const;
  void name_value(std::uint64_t nth, std::string& to);

  const ClientsSettings* settings_ = nullptr;
  EdgeCases edge_cases_;
  std::uint32_t client_ = 0;
  bool only_reads_ = false;
  std::span<const Operation> listed_;  // from its own next one on
  std::uint32_t left_ = 0;
  bool must_read_ = false;
  std::uint64_t drawn_ = 0;
  std::uint64_t short_values_ = 0;
  std::vector<std::string> seen_;  // by key: its last known value; empty where no cas is drawn
};

}  // namespace quorate::sim
