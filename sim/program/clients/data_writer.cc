#include "sim/program/clients/data_writer.h"

#include "sim/harness/workload/registers.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/clients/calm_client.h"
#include "sim/program/system/scaled_swarms.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {
namespace {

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
  bool has_value(const std::string& key) {
    const Reply reply = client_.read(node(), key, timeout_);
    return reply.kind == Reply::Kind::ok && !reply.text.value_or("").empty();
  }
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
  std::uint64_t nth_node_ = 0;
};

}  // namespace

FirstData write_first_data(FirstStart& machines, const std::function<bool()>& is_enough) {
  FirstData data = machines.system().first_data;
  const std::int64_t wanted = std::exchange(data.keys, 0);
  if (wanted == 0) return data;
  DataWriter writer(machines);
  for (; data.keys < wanted && !machines.has_failed() && !is_enough(); ++data.keys)
    writer.write(FirstData::key(data.keys), data.value(data.keys));
  writer.finish();
  return data;
}

void check_room_for_run(FirstStart& machines, const FirstData& stored) {
  // The swarms that begin with data write up to a sixth as often again.
  constexpr std::int64_t kKeys = WorkloadSpec::kRotatedKeys, kStoredPerWrite = 6;
  const bool has_own_keys = machines.system().promises.contains("keeps_writes");
  DataWriter writer(machines);
  writer.write("spare", stored.value(0));  // finds a node that serves
  const auto require_free = [&writer](const std::string& key) {
    if (writer.has_value(key)) throw CannotRun("the key " + key + " gets the value of another key");
  };
  require_free(workload::Registers::kMissingKey);
  for (std::int64_t nth = 0; nth < kKeys + stored.keys / kStoredPerWrite; ++nth) {
    const std::string key = 'k' + std::to_string(has_own_keys ? nth : nth % kKeys);
    if (nth < kKeys) require_free(key);
    writer.write(key, "v");
  }
  writer.finish();
  if (machines.has_failed()) throw CannotRun(machines.reported().failure);
}

}  // namespace quorate::sim::program
