#include "core/protocol/snapshot_writer.h"

#include <doctest/doctest.h>

#include <string>

#include "core/base/crc32.h"
#include "core/base/mix.h"

using namespace quorate;

namespace {

// A log and its state, with writes to up to `keys` keys that are drawn from their LSN.
struct BusyState {
  explicit BusyState(std::uint64_t key_count) : keys(key_count) { write(2 * keys); }

  void write(std::uint64_t count) {
    for (; count > 0; --count) {
      const std::uint64_t n = wal.last_lsn().value() + 1;
      const Lsn lsn =
          wal.append(Generation(1), ClientId(1 + n % 3), n, n % 5 == 0 ? Op::del : Op::set,
                     std::to_string(mix(n) % keys), std::string(n % 40, 'v'));
      machine.apply(wal.record(lsn));
      unwalked.apply(wal.record(lsn));
    }
  }

  // Takes a snapshot while writes go on and the disk refuses some steps. Returns how many it took.
  int check_snapshot(std::uint64_t step_bytes, std::uint64_t writes_per_step) {
    Bytes expected;
    machine.encode(expected);
    SnapshotWriter writer(machine, wal.last_lsn(), Generation(1));
    int steps = 0;
    for (ByteCount end = wal.end();
         !writer.step(machine.kv(), wal, ByteCount(step_bytes), ByteCount(500)); end = wal.end()) {
      REQUIRE((wal.end() - end).value() < step_bytes + 200);
      if (++steps % 3 == 0) wal.forget_unwritten(end);
      write(writes_per_step);
    }
    wal.finish_snapshot(writer.id().lsn);
    Bytes written;
    wal.read_snapshot(written);
    CHECK(written == expected);
    CHECK(wal.snapshot().crc == crc32(expected));
    CHECK(unwalked == machine.kv());
    return steps;
  }

  std::uint64_t keys;
  Wal wal;
  StateMachine machine{sound_rules(), 4};
  Kv unwalked;
};

}  // namespace

TEST_CASE("snapshot_writer: it writes the state as it was when it began") {
  for (const std::uint64_t keys : {1U, 2U, 7U, 200U}) {
    BusyState state(keys);
    for (const std::uint64_t step_bytes : {1U, 700U, 1'000'000U})
      for (const std::uint64_t writes : {0U, 1U, 20U}) state.check_snapshot(step_bytes, writes);
  }
}

TEST_CASE("snapshot_writer: the index of keys may be split while it copies them") {
  BusyState state(23'000);
  REQUIRE(state.machine.kv().size() < 16'384);
  state.keys *= 2;
  CHECK(state.check_snapshot(100'000, 300) > 60);
  CHECK(state.machine.kv().size() > 16'384);
}

TEST_CASE("snapshot_writer: it copes with chunks that an earlier attempt has left") {
  for (int steps = 0; steps < 40; ++steps) {
    BusyState state(50);
    SnapshotWriter earlier(state.machine, state.wal.last_lsn(), Generation(1));
    for (int n = 0; n < steps; ++n)
      earlier.step(state.machine.kv(), state.wal, ByteCount(500), ByteCount(30));
    state.check_snapshot(700, 2);
  }
}
