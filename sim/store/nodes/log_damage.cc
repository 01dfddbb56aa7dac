#include "sim/store/nodes/log_damage.h"

#include <algorithm>

#include "core/log/wal.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kSectorBytes = 512;

// Returns the size of the snapshot with which a log begins under `first_lsn`, if its leader is
// fixed. That profile has no way to send a snapshot, so no fault touches it.
std::size_t spared_bytes(const StoreServers& servers) {
  const Lsn base = servers.base();
  return base.is_none() || servers.config().elects() ? 0 : first_file(base).size();
}

// Whether the node has stood in a generation before `newer`, and still leads or stands.
bool is_deposed_unawares(const World& world, NodeId id, Generation newer) {
  const Node* node = running_node(world, id);
  if (node == nullptr || !(node->leads() || node->stands())) return false;
  return node->log().wal().voted_for() == id && node->log().generation() < newer;
}

// Whether the node follows the leader of a generation before `newer`.
bool follows_deposed(const World& world, NodeId id, Generation newer) {
  const Node* node = running_node(world, id);
  return node != nullptr && !node->leader().is_none() && node->log().generation() < newer;
}

}  // namespace

Wal recover_durable(const SimDisk& disk, const SyncMark& mark) {
  Bytes durable = disk.read();
  durable.resize((std::max(disk.durable, disk.begin()) - disk.begin()).value());
  WalRecovery found;
  return Wal::recover(std::move(durable), found, disk.begin(), mark);
}

bool LogDamage::may_revive_deposed_leader(const World& world, const PlannedFault& fault) const {
  const bool keeps_mark = fault.kind == FaultKind::damage_disk && !servers_.hides_damage();
  if (!servers_.config().elects() || keeps_mark) return false;
  const Generation known =
      recover_durable(world.disk(fault.node), servers_.folder(fault.node).mark()).generation();
  bool has_deposed = false;
  std::uint32_t forgetful = 1;
  for (const NodeId node : EachOf{world.nodes() & ~bit(fault.node)}) {
    const Loss loss = servers_.folder(node).mark().loss;
    const bool has_forgotten = loss.promises && loss.records == TailLoss::certain;
    forgetful += has_forgotten ? 1 : 0;
    has_deposed |= is_deposed_unawares(world, node, known) ||
                   (has_forgotten && follows_deposed(world, node, known));
  }
  return has_deposed && forgetful > world.node_count() / 2;
}

bool LogDamage::inject(World& world, const PlannedFault& fault, std::uint32_t index,
                       Observer& observer) {
  const bool is_hidden = servers_.hides_damage();
  SimDisk& disk = world.disk(fault.node);
  SimFolder& folder = servers_.folder(fault.node);
  if (fault.kind == FaultKind::wipe_disk) {
    disk.cut(ByteCount(spared_bytes(servers_)));
    if (disk.size().is_none())
      folder.wipe(/*rejoins=*/!is_hidden);
    else  // The spared bytes would not look like an empty folder.
      folder.store_mark({.loss = {is_hidden ? TailLoss::unknown : TailLoss::certain, true}});
  } else {
    if (!damage(disk, fault, index, world.choice())) return false;
    if (is_hidden) folder.lose_mark();
  }
  // The node may truncate its file now, and a file system commits the earlier hole before that.
  if (fault.how != Damage::bit) disk.stays_dropped = disk.dropped;
  // The node will truncate a broken tail, and write other bytes there.
  const ByteCount end = recover_durable(disk, folder.mark()).end();
  std::erase_if(changes_, [&](const Change& change) {
    return change.node == fault.node && change.byte >= end.value();
  });
  observer.damaged(fault.node, disk.file);
  return true;
}

// Returns the durable records at which the fault may aim.
std::vector<LogDamage::Place> LogDamage::targets(const SimDisk& disk,
                                                 const PlannedFault& fault) const {
  const std::int64_t among_last = fault.how == Damage::last_record ? 1 : fault.among_last;
  Bytes file = disk.file;
  // The walk would end at earlier damage. But the last records lie after that, as does the whole
  // log if the node has dropped the broken ones.
  const std::size_t passed =
      (among_last > 0 ? disk.size() : std::min(disk.dropped, disk.size())).value();
  for (const Change& change : changes_)
    if (change.node == fault.node && change.byte < passed) file[change.byte] ^= change.bits;
  std::vector<Place> places;
  std::size_t at = spared_bytes(servers_);
  for (;;) {
    const RecordScan scan = scan_record(ByteSpan(file).subspan(at));
    if (scan.status != RecordStatus::whole || at + scan.size > disk.durable.value()) break;
    if (fault.lsn.is_none() || (is_data(scan.record.op) && scan.record.lsn == fault.lsn))
      places.push_back({at, scan.size});
    at += scan.size;
  }
  if (fault.how == Damage::bit && fault.lsn.is_none() && !places.empty()) places.pop_back();
  if (among_last > 0 && among_last < std::ssize(places))
    places.erase(places.begin(), places.end() - among_last);
  return places;
}

bool LogDamage::damage(SimDisk& disk, const PlannedFault& fault, std::uint32_t index,
                       const Choice& choice) {
  const std::vector<Place> places = targets(disk, fault);
  if (places.empty()) return false;
  const auto draw = [&](std::uint64_t bound, Purpose purpose, std::uint32_t nth) {
    return choice.below(bound, purpose, fault.node.value(), index + 1000 * nth);
  };
  const Place record = places[draw(places.size(), Purpose::damage_at, 0)];
  const std::size_t byte = record.begin + draw(record.size, Purpose::damage_at, 1);
  switch (fault.how) {
    case Damage::bit:
    case Damage::last_record:
      if (scan_record(ByteSpan(disk.file).subspan(record.begin)).status != RecordStatus::whole)
        return false;  // one bit per record (X3)
      flip(disk, fault.node, byte, static_cast<Byte>(1U << draw(8, Purpose::corrupt_bit, 1)));
      break;
    case Damage::zeros: {
      const std::size_t sector = byte / kSectorBytes * kSectorBytes;
      const std::size_t end = std::min(sector + kSectorBytes, disk.file.size());
      for (std::size_t at = std::max(sector, spared_bytes(servers_)); at < end; ++at)
        flip(disk, fault.node, at, disk.file[at]);
      break;
    }
    case Damage::tail:  // Half of the cuts fall between two records, where they leave no trace.
      disk.cut(ByteCount(draw(2, Purpose::damage_at, 2) == 0 ? record.begin : byte));
      break;
  }
  return true;
}

void LogDamage::flip(SimDisk& disk, NodeId node, std::size_t byte, Byte bits) {
  disk.file[byte] ^= bits;
  changes_.push_back({node, byte, bits});
}

}  // namespace quorate::sim
