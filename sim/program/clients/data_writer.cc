#include "sim/program/clients/data_writer.h"

#include "sim/harness/workload/registers.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/clients/calm_client.h"
#include "sim/program/clients/replica_lag.h"
#include "sim/program/system/scaled_swarms.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {
namespace {

// With these, a quick system gets its data in three batches, the last of more than 1 MiB.
constexpr std::int64_t kFirstBatch = 32, kMostGrowth = 8;

struct Batch {
  std::int64_t keys = 0;
  Duration lag;  // how long the replicas have taken to get its last key
};

// Returns the size of the next batch, or 0 if there must be no more. A new member has to get all
// the data within `limit`, despite faults. Only the growth of the lag tells what a key costs, since
// the rest is a fixed delay, such as the period of a sync. Slow replicas soon allow no larger
// batch, and then need about half of `limit` for all.
std::int64_t next_batch(Batch previous, Batch last, Duration limit) {
  constexpr std::int64_t kPartsOfLimit = 3;
  const std::int64_t growth_us = std::max<std::int64_t>(last.lag.us() - previous.lag.us(), 1);
  const std::int64_t affordable =
      (last.keys - previous.keys) * limit.us() / kPartsOfLimit / growth_us;
  return affordable < last.keys * 3 / 2 ? 0 : std::min(affordable, kMostGrowth * last.keys);
}

class DataWriter {
 public:
  explicit DataWriter(FirstStart& machines) : machines_(machines), client_(machines) {}

  // Asks one node after the other, for ever longer, until the write is confirmed or a node fails.
  void write(const std::string& key, const std::string& value) {
    const Time began_at = machines_.now();
    while (!machines_.has_failed()) {
      const Duration extra = microseconds((machines_.now() - began_at).us() / 4);
      const Reply reply = client_.write(node(), key, value, timeout_ + extra);
      if (reply.kind == Reply::Kind::ok) return;
      if (machines_.now() > began_at + milliseconds(recovery_ms_of_swarms(system_)))
        throw CannotRun("the write of " + key +
                        " fails: " + reading::shown(reply.text.value_or(""), 100));
      client_.hang_up();
      ++nth_node_;
      machines_.pause(microseconds(timeout_.us() / 16) + extra);
    }
  }
  // Reads a key that nobody has written. Describes the answer if it is wrong.
  std::string check_free(const std::string& key) {
    constexpr std::size_t kLongestValue = 20;
    const Reply reply = client_.read(node(), key, timeout_);
    if (reply.kind != Reply::Kind::ok || reply.text.value_or("").empty()) return {};
    return "a client found " + reading::in_quotes(reading::shown(*reply.text, kLongestValue)) +
           " in " + key + ", although it had written only other keys";
  }
  ReplicaLag& lag() { return lag_; }
  void finish() {
    client_.hang_up();
    machines_.pause(timeout_ + timeout_);
  }

 private:
  NodeId node() const { return nth_of(system_.asked_role().founders, nth_node_); }

  FirstStart& machines_;
  const System& system_ = machines_.system();
  const Duration timeout_ = milliseconds(3 * system_.failover_ms);
  CalmClient client_;
  ReplicaLag lag_{machines_, client_, timeout_};
  std::uint64_t nth_node_ = 0;
};

}  // namespace

FirstData write_first_data(FirstStart& machines, const std::function<bool()>& is_enough) {
  FirstData data = machines.system().first_data;
  const std::int64_t wanted = std::exchange(data.keys, 0);
  if (wanted == 0) return data;
  DataWriter writer(machines);
  const auto write_batch = [&](std::int64_t keys) {
    const std::int64_t begin = data.keys, end = std::min(begin + keys, wanted);
    for (; data.keys < end && !machines.has_failed() && !is_enough(); ++data.keys)
      writer.write(FirstData::key(data.keys), data.value(data.keys));
    return data.keys > begin;
  };
  const Duration limit = milliseconds(recovery_ms_of_swarms(machines.system()));
  Batch previous;
  // The first key comes at any time within the period of a sync, and the second at its beginning.
  for (std::int64_t keys = 1; write_batch(keys);) {
    if (data.keys == 1) writer.lag().await_first_lines();
    const std::optional<Duration> lag = writer.lag().await(FirstData::key(data.keys - 1), limit);
    if (!lag) {
      // A replica that never gets the data is stuck, or does not show it. The run has to say that.
      write_batch(wanted);
      break;
    }
    const Batch last{keys, *lag};
    keys = data.keys == 1 ? 1 : keys == 1 ? kFirstBatch : next_batch(previous, last, limit);
    previous = last;
  }
  writer.finish();
  return data;
}

std::string check_room_for_run(FirstStart& machines, const FirstData& stored) {
  // The swarms that begin with data write up to a sixth as often again.
  constexpr std::int64_t kKeys = WorkloadSpec::kRotatedKeys, kStoredPerWrite = 6;
  const bool has_own_keys = machines.system().promises.contains("keeps_writes");
  DataWriter writer(machines);
  writer.write(FirstData::key(stored.keys), stored.value(0));  // finds a node that serves
  std::string wrong = writer.check_free(workload::Registers::kMissingKey);
  for (std::int64_t nth = 0; wrong.empty() && nth < kKeys + stored.keys / kStoredPerWrite; ++nth) {
    const std::string key = 'k' + std::to_string(has_own_keys ? nth : nth % kKeys);
    if (nth < kKeys) wrong = writer.check_free(key);
    writer.write(key, "v");
  }
  writer.finish();
  return wrong;
}

}  // namespace quorate::sim::program
