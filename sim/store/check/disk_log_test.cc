#include "sim/store/check/disk_log.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/base/crc32.h"
#include "core/base/mix.h"
#include "core/base/thorough_fixture.h"
#include "core/log/wal.h"
#include "core/protocol/fixture_words.h"
#include "core/protocol/rules.h"
#include "sim/harness/world/choice.h"
#include "sim/harness/world/sim_disk.h"

namespace truth_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

Bytes record(std::uint64_t lsn, std::uint64_t generation, const std::string& value,
             Op op = Op::set) {
  Bytes bytes;
  encode_record({Generation(generation), Lsn(lsn), ClientId(7), lsn, op, "k", value}, bytes);
  return bytes;
}
// What it keeps is of generation 1.
Bytes cut_record(std::uint64_t keep) {
  Bytes bytes;
  encode_record({Generation(1), Lsn(keep), ClientId(), keep > 0 ? 1u : 0u, Op::cut, {}, {}}, bytes);
  return bytes;
}

// A log that has been told of a file with the values of records_after() in generation 1, all of
// it durable: Told("a b c").
struct Told : DiskLog {
  explicit Told(const std::string& values) {
    add(records_after(Lsn(), Generation(1), values)).sync();
  }
  Told& add(const Bytes& bytes) {
    append_bytes(file, bytes);
    append(bytes);
    return *this;
  }
  Told& sync() {
    durable(ByteCount(file.size()));
    return *this;
  }
  Told& damage(std::size_t at) {
    file[at] ^= 1;
    changed(file, Generation());
    return *this;
  }
  Told& truncate(std::size_t size) {
    file.resize(size);
    recovered(file);
    return *this;
  }
  Bytes file;
};

// ---- a file that lives through everything, told as it happens, and read anew each time

// What is at the LSN of a snapshot that another node gave.
std::uint64_t chain_of(const SnapshotId& id) { return mix(id.lsn.value() * 1000 + id.crc); }

struct Life {
  explicit Life(std::uint64_t seed) : choice(seed) {}

  std::uint64_t draw(std::uint64_t bound) {
    return choice.below(bound, Purpose::fault_by, 0, drawn++);
  }
  void step() {
    const std::uint64_t what = draw(100);
    if (what < 40)
      append();
    else if (what < 62)
      sync();
    else if (what < 66)
      enter();
    else if (what < 71)
      cut();
    else if (what < 76)
      snapshot();
    else if (what < 83)
      give();
    else if (what < 88)
      drop();
    else if (what < 93)
      lose_power();
    else if (what < 97)
      kill();
    else
      damage();
  }
  // What the log's mirror has grown by reaches the file.
  void write() {
    const ByteSpan grown = wal.bytes(disk.size(), wal.end());
    disk.append(grown);
    tell(on_disk, grown);
  }
  static void tell(DiskLog& to, ByteSpan bytes) {
    while (const DiskLog::Added* added = to.append_next(bytes)) {
      if (added->op != Op::snapshot) continue;
      REQUIRE(added->is_whole);
      if (added->installs) to.installed(chain_of(added->snapshot));
    }
  }
  void append() {
    for (std::uint64_t n = draw(4); n-- > 0;) {
      const std::string value(draw(40), 'v');
      const Op op = draw(5) == 0 ? Op::del : Op::set;
      const ClientId client(draw(5));
      wal.append(wal.generation(), client, draw(9), op, "k" + std::to_string(draw(9)), value);
    }
    write();
  }
  void sync() {
    disk.begin_sync();
    disk.end_sync();
    on_disk.durable(disk.durable);
    mark = wal.mark({});
  }
  void enter() {
    wal.enter(wal.generation().next());
    write();
  }
  void cut() {
    const std::uint64_t last = wal.last_lsn().value();
    const std::uint64_t most = std::min<std::uint64_t>(last - wal.snapshot().lsn.value(), 6);
    wal.cut(Lsn(last - draw(most + 1)));
    enter();  // what follows is another leader's, or nothing would have been cut
  }
  // In chunks of some bytes; not all of them if `count` is less.
  void append_chunks(const SnapshotId& id, const Bytes& state, std::uint64_t count) {
    const std::uint64_t size = 1 + draw(30);
    for (std::uint64_t at = wal.partial() == id ? wal.partial_held() : 0;
         at < state.size() && count-- > 0;) {
      const ByteSpan rest = ByteSpan(state).subspan(at);
      wal.append_chunk(id, at, rest.first(std::min<std::size_t>(size, rest.size())));
      at = wal.partial_held();
    }
  }
  // One's own, of what follows the one before.
  void snapshot() {
    const std::uint64_t before = wal.snapshot().lsn.value(), last = wal.last_lsn().value();
    if (last == before) return;
    const Lsn up_to(before + 1 + draw(last - before));
    base = std::max(base, wal.base());  // as with a node, the low-water mark never falls
    base = Lsn(base.value() + draw(up_to.value() - base.value() + 1));
    const Bytes state = state_at(up_to.value());
    append_chunks({up_to, wal.generation_at(up_to), state.size(), crc32(state)}, state, ~0u);
    wal.finish_snapshot(base);
    ++taken;
    write();
  }
  // Some of one that another node gave, or all of it. It stands for more than is here, or for
  // another log.
  void give() {
    const Lsn snapshot = wal.snapshot().lsn;
    if (given.is_none() || given.lsn <= snapshot || draw(4) == 0) {
      const std::uint64_t lsn = wal.last_lsn().value() + 1 + draw(5);
      const Bytes state = state_at(lsn);
      given = {Lsn(lsn), wal.generation(), state.size(), crc32(state)};
    }
    if (given.lsn <= wal.last_lsn() && wal.generation_at(given.lsn) == given.generation) return;
    if (given.generation < wal.last_generation()) return;  // of a leader before
    if (given.generation > wal.generation()) wal.enter(given.generation);
    append_chunks(given, state_at(given.lsn.value()), 1 + draw(9));
    if (wal.partial_held() == given.size) {
      wal.install_snapshot(sound_rules().after_install({wal.partial(), {}, wal.voted_for()}));
      ++installed;
    }
    write();
  }
  void drop() {
    if (wal.snapshot_end() > disk.durable || wal.needed_from() <= wal.begin()) return;
    wal.drop_head();
    REQUIRE(wal.begin() <= on_disk.needed_from());
    on_disk.dropped(wal.begin());
    disk.drop(wal.begin());
    ++dropped;
  }
  void lose_power() {
    const std::uint64_t keep = draw(disk.unsynced().value() + 1);
    const std::uint64_t torn = draw(20);
    disk.crash(ByteCount(keep), torn, mix(draw(1'000'000)));
    on_disk.dropped(disk.dropped);
    on_disk.changed(disk.file, mark.generation);
    start();
  }
  void kill() {
    disk.kill();
    on_disk.changed(disk.file, mark.generation);
    start();
  }
  // A bit of any durable record, and sometimes the mark.
  void damage() {
    if (disk.durable.is_none()) return kill();
    disk.file[draw(disk.durable.value())] ^= static_cast<Byte>(1 << draw(8));
    if (draw(3) == 0) mark = SyncMark::none(disk.size());
    kill();
  }
  Wal read(WalRecovery& found) const {
    return Wal::recover(disk.read(), found, disk.begin(), mark);
  }
  void start() {
    WalRecovery found;
    wal = read(found);
    base = Lsn();
    const ByteCount start = std::max(mark.start, disk.dropped);
    const ByteCount intact_end = on_disk.first_break(start);
    const bool has_beginning = start.is_none() || on_disk.has_snapshot_within(start, intact_end);
    REQUIRE((wal.end() >= intact_end || !has_beginning));
    if (on_disk.has_intact_snapshot_at(mark.covered_below))
      REQUIRE(wal.end() >= on_disk.first_break(mark.covered_below));
    losses += found.is_corrupt ? 1 : 0;
    disk.cut(wal.end());
    on_disk.recovered(disk.file);
    REQUIRE(on_disk.first_broken_record().is_none());
    sync();
    enter();
  }
  static Bytes state_at(std::uint64_t lsn) {
    Bytes state(1 + mix(lsn) % 100);
    for (std::size_t at = 0; at < state.size(); ++at) state[at] = static_cast<Byte>(mix(lsn + at));
    return state;
  }

  Choice choice;
  std::uint64_t drawn = 0;
  Wal wal;
  SimDisk disk;
  SyncMark mark;
  Lsn base;
  SnapshotId given;
  DiskLog on_disk;
  int taken = 0, installed = 0, dropped = 0, losses = 0;
};

void same(const DiskLog& on_disk, const Wal& wal) {
  REQUIRE(on_disk.last() == wal.last_lsn());
  REQUIRE(on_disk.snapshot().value() == wal.snapshot().lsn.value());
  REQUIRE(on_disk.generation() == wal.generation());
  for (Lsn lsn = std::max(on_disk.base(), wal.base()).next(); lsn <= on_disk.last();
       lsn = lsn.next()) {
    REQUIRE(on_disk.record(lsn).generation == wal.generation_at(lsn));
    REQUIRE(on_disk.record(lsn).end == wal.end_of(lsn));
    REQUIRE(on_disk.record(lsn).lsn == lsn);
  }
}

}  // namespace

TEST_CASE("disk_log: whatever a file lives through, is what recovery reads from it") {
  std::size_t records = 0;
  int losses = 0, taken = 0, installed = 0, dropped = 0;
  for (std::uint64_t seed = 1; seed <= some_of(400u); ++seed) {
    CAPTURE(seed);
    Life life(seed);
    life.enter();
    for (int step = 0; step < 100; ++step) {
      CAPTURE(step);
      life.step();
      REQUIRE_FALSE(life.on_disk.bytes_are_malformed());
      records = std::max<std::size_t>(records, life.on_disk.last().value());
      WalRecovery found;
      const Wal read = life.read(found);
      same(life.on_disk, life.wal);
      same(life.on_disk, read);
    }
    losses += life.losses;
    taken += life.taken;
    installed += life.installed;
    dropped += life.dropped;
  }
  CHECK(losses > some_of(100));
  CHECK(records > 50);
  CHECK((taken > some_of(100) && installed > some_of(50) && dropped > some_of(50)));
}

TEST_CASE("disk_log: an append, tells what is in it") {
  DiskLog on_disk;
  Bytes bytes = record(1, 3, "value");
  append_bytes(bytes, record(2, 3, "", Op::del));
  append_bytes(bytes, cut_record(1));
  ByteSpan rest = bytes;
  const DiskLog::Added* added = on_disk.append_next(rest);
  REQUIRE(added != nullptr);
  CHECK((added->op == Op::set && added->key() == "k" && added->value() == "value"));
  CHECK((added->record->lsn == Lsn(1) && added->record->generation == Generation(3)));
  CHECK((added->record->sequence == 1 && added->sound));
  added = on_disk.append_next(rest);
  REQUIRE(added != nullptr);
  CHECK((added->op == Op::del && added->record->lsn == Lsn(2)));
  added = on_disk.append_next(rest);
  REQUIRE(added != nullptr);
  CHECK((added->op == Op::cut && added->record->lsn == Lsn(1)));
  CHECK((added->cut_last == Lsn(2) && added->first_taken != 0));
  CHECK((rest.empty() && on_disk.append_next(rest) == nullptr));
}

TEST_CASE("disk_log: what is appended, is in the log at once and durable when it is said to be") {
  Told on_disk("a");
  on_disk.add(record(2, 1, "b"));
  CHECK((on_disk.last() == Lsn(2) && on_disk.durable_lsn() == Lsn(1)));
  on_disk.durable(ByteCount(on_disk.file.size() - 1));  // all but its last byte
  CHECK(on_disk.durable_lsn() == Lsn(1));
  CHECK(on_disk.sync().durable_lsn() == Lsn(2));
}

TEST_CASE("disk_log: two logs, have the same chain up to where they are the same, and no further") {
  const Told one("a b c d"), other("a b x d"), third("a b c d e");
  CHECK(one.record(Lsn(2)).chain == other.record(Lsn(2)).chain);
  CHECK(one.record(Lsn(3)).chain != other.record(Lsn(3)).chain);
  CHECK(one.record(Lsn(4)).chain != other.record(Lsn(4)).chain);  // the same record, behind another
  CHECK(one.record(Lsn(4)).chain == third.record(Lsn(4)).chain);
}

TEST_CASE("disk_log: a record of another generation, is another record") {
  DiskLog one, other;
  one.append(record(1, 1, "a"));
  other.append(record(1, 2, "a"));
  CHECK(one.record(Lsn(1)).chain != other.record(Lsn(1)).chain);
}

TEST_CASE("disk_log: a cut, takes back what follows, and what is written then is another history") {
  Told on_disk("a b c");
  const std::uint64_t before = on_disk.record(Lsn(3)).chain;
  on_disk.add(cut_record(1));
  CHECK((on_disk.last() == Lsn(1) && on_disk.durable_lsn() == Lsn(1)));
  on_disk.add(record(2, 2, "x")).add(record(3, 2, "c"));
  CHECK((on_disk.last() == Lsn(3) && on_disk.durable_lsn() == Lsn(1)));
  CHECK(on_disk.sync().durable_lsn() == Lsn(3));
  CHECK(on_disk.record(Lsn(3)).chain != before);
}

TEST_CASE("disk_log: a cut that a crash takes back, brings back what it had cut") {
  Told on_disk("a b c");
  const Bytes before = on_disk.file;
  on_disk.add(cut_record(1));
  on_disk.changed(before, Generation());
  CHECK((on_disk.last() == Lsn(3) && on_disk.durable_lsn() == Lsn(3)));
}

TEST_CASE("disk_log: what survives a crash is durable only after the next sync") {
  Told on_disk("a b");
  on_disk.add(record(3, 1, "c")).add(record(4, 1, "d")).damage(on_disk.file.size() - 1);
  CHECK(on_disk.first_broken_record() == Lsn(4));
  on_disk.truncate(on_disk.first_break({}).value());
  CHECK((on_disk.last() == Lsn(3) && on_disk.durable_lsn() == Lsn(2)));
  CHECK_FALSE(on_disk.has_lost_tail());
  CHECK(on_disk.sync().durable_lsn() == Lsn(3));
}

// No protocol can keep a byte from rotting: what was held counts until the node has it back.
TEST_CASE(
    "disk_log: a record that rotted away, counts as held until the log is whole, and others "
    "don't") {
  Told on_disk("a b c");
  const std::uint64_t chain = on_disk.record(Lsn(3)).chain;
  CHECK(on_disk.holds(Lsn(3), chain));
  CHECK_FALSE(on_disk.holds(Lsn(3), chain + 1));
  CHECK_FALSE(on_disk.holds(Lsn(4), chain));
  on_disk.damage(60).truncate(on_disk.first_break({}).value());
  CHECK(on_disk.holds(Lsn(3), chain));
  CHECK_FALSE(on_disk.holds(Lsn(4), chain));
  on_disk.add(record(2, 2, "x")).sync().tail_recovered();
  CHECK_FALSE(on_disk.holds(Lsn(3), chain));
}

TEST_CASE("disk_log: bytes that are no record or don't follow, are seen") {
  const auto malformed = [](const Bytes& bytes) {
    Told on_disk("a b");
    on_disk.add(bytes);
    return on_disk.bytes_are_malformed();
  };
  CHECK_FALSE(malformed(record(3, 1, "c")));
  CHECK(malformed(record(4, 1, "d")));  // a hole
  CHECK(malformed(record(2, 1, "b")));  // once more
  CHECK(malformed(Bytes(20)));          // too short for a record
  CHECK(malformed(Bytes(100)));         // its length is 0
  Bytes half = record(3, 1, "c");
  half.pop_back();
  CHECK(malformed(half));
  CHECK(malformed(record(3, 1, "c", static_cast<Op>(11))));
}

TEST_CASE("disk_log: a record written although it is damaged, is told as such") {
  DiskLog on_disk;
  Bytes bytes = record(1, 1, "a");
  bytes.back() ^= 1;
  ByteSpan rest = bytes;
  CHECK_FALSE(on_disk.append_next(rest)->sound);
}

TEST_CASE("disk_log: a file that is cut, has what is left") {
  Told on_disk("a b c");
  const std::size_t size = on_disk.file.size() / 3;
  on_disk.truncate(2 * size);
  CHECK((on_disk.last() == Lsn(2) && on_disk.durable_lsn() == Lsn(2)));
  on_disk.truncate(2 * size - 1);
  CHECK((on_disk.last() == Lsn(1) && on_disk.whole_end() == ByteCount(size)));
}

TEST_CASE("disk_log: cleared, is as new") {
  Told on_disk("a b");
  on_disk.truncate(60);
  on_disk.clear();
  CHECK((on_disk.last().is_none() && on_disk.durable_lsn().is_none() &&
         on_disk.generation().is_none()));
  CHECK((!on_disk.has_lost_tail() && on_disk.whole_end().is_none()));
  on_disk.append(record(1, 1, "a"));
  CHECK(on_disk.last() == Lsn(1));
  CHECK_FALSE(on_disk.bytes_are_malformed());
}

}  // namespace truth_test
