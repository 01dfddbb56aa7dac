// A workload: what clients ask, the reads that end a run, and the checker of the answers.
//
// A workload knows nothing of nodes, networks or kernels; the clients deliver its requests. One
// object is reused across runs. A new workload derives from TextWorkload, and gets a row in
// catalogue.cc.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/workload/edge_cases.h"
#include "sim/harness/workload/history.h"
#include "sim/harness/workload/request.h"
#include "sim/harness/world/choice.h"

namespace quorate::sim::workload {

// A run's workload settings, as drawn from the scenario, and the requests that the nodes support.
struct Demand {
  const WorkloadSpec* spec = nullptr;  // must outlive the run
  std::uint32_t clients = 1;
  std::uint32_t keys = 1;
  std::uint32_t first_key = 0;
  std::uint32_t writes = 0;  // the total for all clients; counts reads if there are only reads
  std::size_t value_bytes = 16;
  bool has_del = true;
  bool has_cas = true;
  bool keeps_values_short = false;      // values stay at `value_bytes`, even if their ids need more
  const ValueFormat* values = nullptr;  // null: nothing is known of how values are stored
};

// The kind of request that a client wants from ask(). `write` is a plain write. Only registers have
// `cas` and `del`. `probe` is a plain write that overwrites none of the run's values, since later
// checks still look at them.
enum class Wish : std::uint8_t { any, read, write, cas, del, probe };

// What follows the success of a final read.
enum class Sequel : std::uint8_t {
  none,
  more,   // a further read is needed for the rest of the data
  again,  // the answer lacks a confirmed write
};

// A property that a workload checks, with the words for it in a sweep's summary of evidence.
struct Promise {
  std::string_view name;
  const char* unit = "answer";
  const char* why_none = "no request has succeeded";
  bool is_needed = true;  // a sweep without evidence is undecided
};
inline constexpr Promise kKeptWrites{"keeps_writes", "final read",
                                     "no confirmed write was read at the end of a run"};

class Workload {
 public:
  virtual ~Workload() = default;

  // ---- for the clients

  virtual void prepare(const Choice& choice, const Demand& demand) = 0;
  // Whether Wish::read and the scenario's reads_percent count. Otherwise the workload decides what
  // is a read, and the scenario's `writes` is the number of all requests.
  virtual bool reads_on_demand() const { return false; }
  // Fills in the `nth` request of `request.client`. The caller has set `request.pinned`.
  virtual void ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) = 0;
  // Returns "" if a successful answer is well-formed, and otherwise describes the expected form.
  virtual std::string misfit(const Request& /*request*/, const Answer& /*answer*/) const {
    return {};
  }
  // Called before ended() if the request has succeeded.
  virtual void succeeded(const Request& /*request*/, const Answer& /*answer*/) {}

  // ---- for the checker

  virtual void clear() = 0;  // called before prepare()
  virtual void began(const Request& request) = 0;
  virtual void ended(const Request& request, const Answer& answer, Time at) = 0;
  // Reports that a node applied `command` at `index`, as a hint at the order of the requests.
  virtual void carried_out(std::uint64_t /*index*/, std::string_view /*command*/) {}
  virtual void went_down(NodeId /*node*/) {}
  // Returns the reads that end a run. Together they cover all of the system's data.
  virtual std::vector<Request> final_reads() const { return {}; }
  // Called before ended() of a successful final read. Returns true if a confirmed write has
  // certainly replaced the state that `answer` shows.
  virtual bool is_outdated(const Request& /*read*/, const Answer& /*answer*/) const {
    return false;
  }
  // Called after ended() of a final read. If it returns Sequel::more, it sets `read` to the next.
  virtual Sequel sequel(Request& /*read*/, const Answer& /*answer*/) const { return Sequel::none; }
  // Whether a later write may replace the value of `key`, and so hide that it was unreadable.
  virtual bool may_overwrite(const std::string& /*key*/) const { return false; }
  // Whether a final read that is right now may be wrong later, without any further request.
  virtual bool may_fail_later() const { return false; }
  // Checks the history. If `is_whole` is false, the run is not over, so report only violations that
  // no later answer can undo.
  virtual Finding finding(bool is_whole) const = 0;
  virtual std::vector<Promise> promises() const { return {{"linearizable"}}; }
  // Returns whether the answer is evidence for `promise`: a different answer could have broken it.
  // Called after ended(), and only with Outcome::ok.
  virtual bool tests(const Promise& /*promise*/, const Request& /*request*/,
                     const Answer& /*answer*/) const {
    return true;
  }
  // Returns the check that a report names if the finding is undecided.
  virtual const char* main_check() const { return "always_linearizable"; }
};

// Returns the latest end of `operations`, for Finding::at. `ends` is indexed by Request::number.
inline Time last_of(const std::vector<std::uint32_t>& operations, const std::vector<Time>& ends) {
  Time last;
  for (const std::uint32_t operation : operations) last = std::max(last, ends[operation]);
  return last;
}

}  // namespace quorate::sim::workload
