// A driver meets what a newer release has written: in its own log, or in a peer's frames.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "core/env/driver_fixture.h"
#include "core/log/newer_fixture.h"

namespace newer_formats_test {
namespace {

using namespace quorate;

Bytes operator+(Bytes a, const Bytes& b) {
  append_bytes(a, b);
  return a;
}

Bytes set(std::uint64_t lsn, std::string_view value = "v") {
  return encoded({Generation(1), Lsn(lsn), {}, 0, Op::set, "k", value});
}

Bytes flipped(Bytes bytes, std::size_t at) {
  bytes[at] ^= 0x40;
  return bytes;
}

// A note that follows set(1).
Bytes note(Op op, std::string_view key, std::string_view value) {
  return encoded({Generation(1), Lsn(1), ClientId(set(1).size()), 1, op, key, value});
}

Bytes log_with_snapshot(const Bytes& state) {
  WalRecovery found;
  Wal wal = Wal::recover(set(1), found);
  wal.append_chunk({Lsn(1), Generation(1), state.size(), crc32(state)}, 0, state);
  wal.finish_snapshot(Lsn(1));
  const ByteSpan bytes = wal.bytes(ByteCount(), wal.end());
  return {bytes.begin(), bytes.end()};
}

NodeConfig member() {
  NodeConfig config;
  config.profile = Profile::replicated_log;
  return config;
}

std::string told(const Driver& driver) {
  std::string text;
  for (const Fact& fact : driver.facts()) text += narrate(fact, Profile::replicated_log) + "\n";
  return text;
}

// What it says; nothing if it has started.
std::string refusal_of(const Bytes& file) {
  DriverStage stage(member());
  stage.world.file = file;
  stage.driver.start(stage.env);
  if (!stage.driver.halted()) return "";
  CHECK(stage.world.cuts + stage.world.appends + stage.world.syncs == 0);
  return told(stage.driver);
}

bool names_byte(const Bytes& file, std::size_t at) {
  return refusal_of(file).find("record at byte " + std::to_string(at) + " ") != std::string::npos;
}

}  // namespace

TEST_CASE("newer formats: a record of an unknown kind stops the start, whatever follows it") {
  const std::size_t one = set(1).size();
  for (const Bytes& newer :
       {newer_record(2), newer_record(2, Op{0}), newer_record(2, Op{255}), newer_record(2, Op::cas),
        record_of_newer_layout("short"), record_of_newer_layout(std::string(2'000'000, 'x'))}) {
    CHECK(names_byte(newer, 0));
    CHECK(names_byte(set(1) + newer, one));
    CHECK(names_byte(set(1) + newer + set(3), one));
    CHECK(names_byte(set(1) + newer + Bytes(30, 7), one));  // before a torn tail
  }
}

TEST_CASE("newer formats: a note of a known kind with unknown contents stops the start") {
  const std::string id(snapshot_format::kId, '1'), text(snapshot_format::kNote, '1');
  for (const Bytes& newer :
       {note(Op::generation, "key", ""), note(Op::generation, "", "nine long"),
        note(Op::cut, "five5", ""), note(Op::cut, "", "nine long"), note(Op::chunk, id + "1", "v"),
        note(Op::snapshot, id + "1", text), note(Op::snapshot, id, text + "1")})
    CHECK(names_byte(set(1) + newer, set(1).size()));
}

TEST_CASE("newer formats: a snapshot that holds no known state stops the start") {
  Bytes state(16);
  CHECK(refusal_of(log_with_snapshot(state)).empty());
  state[8] = 1;  // one session
  state.resize(16 + 33);
  CHECK(refusal_of(log_with_snapshot(state)).empty());
  state[16 + 16] = static_cast<Byte>(kLastReplyKind) + 1;
  CHECK(refusal_of(log_with_snapshot(state) + Bytes(30, 7)).find("snapshot up to LSN=1 ") !=
        std::string::npos);
}

TEST_CASE("newer formats: damage, and unknown records within a value, do not stop the start") {
  const Bytes newer = newer_record(2);
  const Bytes holder = set(2, std::string(as_text(newer + newer)) + "end");
  CHECK(refusal_of(set(1) + flipped(set(2), record_format::kOp)).empty());
  CHECK(refusal_of(set(1) + Bytes(newer.begin(), newer.end() - 1)).empty());
  CHECK(refusal_of(set(1) + Bytes(600, 0)).empty());
  CHECK(refusal_of(set(1) + holder).empty());
  CHECK(refusal_of(set(1) + Bytes(holder.begin(), holder.end() - 1)).empty());
  CHECK(refusal_of(set(1) + flipped(holder, 0) + set(3)).empty());
}

TEST_CASE("newer formats: a dropped head that ends within such a value does not stop the start") {
  const Bytes state(16);
  const Bytes newer = newer_record(2);
  WalRecovery found;
  Wal wal = Wal::recover(set(1, "pad" + std::string(as_text(newer + newer))), found);
  wal.append_chunk({Lsn(1), Generation(1), state.size(), crc32(state)}, 0, state);
  wal.finish_snapshot(Lsn(1));
  for (ByteCount begin(1); begin <= wal.needed_from(); begin = begin.next()) {
    const ByteSpan rest = wal.bytes(begin, wal.end());
    DriverStage stage(member());
    stage.driver.start_from(stage.env, LogMirror(begin, Bytes(rest.begin(), rest.end())));
    REQUIRE_FALSE(stage.driver.halted());
  }
}

TEST_CASE("newer formats: an unknown frame with a valid CRC does not count as damaged") {
  using namespace frame_format;
  const auto hears = [](const Bytes& frame) {
    DriverStage stage(member());
    stage.driver.start(stage.env);
    const SocketId socket(1);
    stage.driver.accepted_peer(stage.env, socket);
    stage.hears(socket, {NodeId(2), Generation(), Hello{member().cluster, {}, {}}});
    stage.at(socket).in = as_text(frame);
    stage.driver.readable(stage.env, socket);
    CHECK(stage.at(socket).closed);
    return told(stage.driver);
  };
  const auto sealed = [](Bytes frame) {
    store_be32(frame.data() + kLength, static_cast<std::uint32_t>(frame.size() - 4));
    store_le(frame.data() + kHeadCrc,
             crc32(ByteSpan(frame).subspan(kKind), crc32(ByteSpan(frame).first(4))));
    return frame;
  };
  Bytes ack;
  encode_frame({NodeId(2), Generation(), Ack{}}, {}, ack);
  for (const Bytes& newer : {flipped(ack, kKind), flipped(ack, ack.size() - 1), ack + Bytes(8, 1)})
    CHECK(hears(sealed(newer)).starts_with("node-2 sends a message that this release"));
  CHECK(hears(flipped(ack, kKind)).starts_with("a frame from node-2 has a corrupted header"));
}

}  // namespace newer_formats_test
