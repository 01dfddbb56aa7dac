// A node's own assertions: a wrong decision trips them, and no input does.
#include <doctest/doctest.h>

#include "core/base/mix.h"
#include "core/base/thorough_fixture.h"
#include "core/protocol/elected_fixture.h"

namespace invariants_test {
namespace {

using namespace quorate;

struct AcksUnsynced final : Rules {
  Lsn may_ack(Lsn verified, Lsn, Lsn) const override { return verified; }
};
struct AppliesUncommitted final : Rules {
  Lsn follower_applies(Lsn, Lsn, Lsn last) const override { return last; }
};
struct BelievesAnyMark final : Rules {
  Lsn follower_mark(Lsn said, Lsn, Lsn) const override { return said; }
};

// Lets a node follow a leader, and then vote. Returns the sentence of the assertion that fails.
std::string tripped_by(const Rules& rules, const NodeConfig& config = seat_config(3)) {
  try {
    Seat seat("", config, rules);
    seat.shipped(2, 1, "0", "+@1");
    seat.sync();
    seat.shipped(2, 1, "1@1", "a@1", 3);
    seat.asks(3, 2, "9@1");
  } catch (const InvariantBroken& broken) {
    const std::string what = broken.what();
    return what.substr(0, what.find(" ["));
  }
  return "";
}

// Peers and clients that say anything. Most of their numbers are near the node's own, so that they
// get past its first checks.
class Liars {
 public:
  Liars(Stage& stage, std::uint64_t seed) : stage_(stage), state_(mix(seed)) {}

  void take_turn() {
    if (below(40) == 0) stage_.disk_is_full = below(3) == 0;
    if (below(8) == 0) stage_.let_pass_until(now_ms_ += static_cast<std::int64_t>(below(400)));
    if (!stage_.is_up() || below(100) == 0) stage_.start();
    if (below(3) == 0) stage_.sync();
    Letter first, second;
    if (below(4) == 0 && stage_.is_up()) {
      const Event earlier = event(first);
      stage_.tell_both(earlier, event(second));
    } else {
      stage_.tell_it(event(first));
    }
    for (const NodeId peer : stage_.take_hang_ups()) stage_.gone(peer.value());
  }

 private:
  const Wal& wal() const { return stage_.node().log().wal(); }
  std::uint64_t below(std::uint64_t bound) { return mix(++state_) % bound; }
  bool flag() { return below(2) == 0; }
  std::uint64_t near(std::uint64_t number) {
    const std::uint64_t how = below(20);
    if (how == 0) return ~below(2);
    if (how < 4) return below(5);
    return how < 8 ? number + below(4) - 2 : number;
  }
  Lsn lsn() { return Lsn(near(wal().last_lsn().value())); }
  Generation generation() { return Generation(near(wal().generation().value())); }
  Generation generation_at(Lsn at) {
    const bool is_there = wal().base() <= at && at <= wal().last_lsn();
    return is_there ? Generation(near(wal().generation_at(at).value())) : generation();
  }

  std::uint32_t add_records(Lsn prev, Bytes& to) {
    const auto count = static_cast<std::uint32_t>(below(3));
    for (std::uint32_t n = 1; n <= count; ++n) {
      const Op op = flag() ? Op::set : static_cast<Op>(below(static_cast<int>(kLastOp) + 1));
      encode_record({generation(), Lsn(near(prev.value() + n)), ClientId(below(3)), below(3), op,
                     below(8) == 0 ? kIdentityKey : "k", flag() ? "8000000000000001" : "1"},
                    to);
    }
    return count;
  }

  Chunk chunk(Bytes& records) {
    static const TakenSnapshot kTaken = snapshot_of("+@1 a@1");
    const bool has_record = flag() && !offered_.is_none();
    if (has_record)
      encode_record({generation(), offered_.lsn, {}, 0, Op::chunk, {}, as_text(kTaken.bytes)},
                    records);
    else
      offered_ = {lsn().next(), generation(), near(kTaken.id.size), kTaken.id.crc};
    return {offered_, near(0), stage_.node().leads(), has_record};
  }

  MessageBody body(Bytes& records) {
    const Lsn prev = lsn();
    switch (below(20)) {
      case 0: return Heartbeat{Lsn(near(0))};
      case 1: return Fetch{prev, generation_at(prev)};
      case 2: return VoteRequest{generation(), prev, generation_at(prev), flag()};
      case 3: return Confirm{below(3), lsn()};
      case 4: return Confirmed{near(1)};
      case 5: return Forward{add_records(Lsn(), records), flag()};
      case 6:
        return Forwarded{add_records(Lsn(), records), static_cast<ReplyKind>(below(8)), near(1)};
      case 7: return Want{wal().snapshot(), near(0), near(50)};
      case 8:
        return flag() ? MessageBody(AskRoom{ByteCount(near(50))}) : HasRoom{ByteCount(near(50))};
      case 9:
      case 10: return chunk(records);
      default: return awaited_body(prev, records);
    }
  }

  // Returns a message of a kind that takes the node further in its present role.
  MessageBody awaited_body(Lsn prev, Bytes& records) {
    if (stage_.node().stands()) {
      const bool is_pre = flag();
      return Vote{is_pre ? generation().next() : generation(), prev, generation_at(prev), is_pre,
                  true};
    }
    if (!stage_.node().leads())
      return Ship{prev, generation_at(prev), lsn(), lsn(), lsn(), add_records(prev, records)};
    if (below(3) == 0)
      return Give{prev, generation_at(prev), lsn(), flag(), add_records(prev, records)};
    return Ack{prev, flag() ? AckStatus::success : static_cast<AckStatus>(below(4))};
  }

  // As in the driver, a fixed follower hears only its leader.
  Event event(Letter& storage) {
    const NodeId peer(stage_.config().id == NodeId(2) ? 1 : flag() ? 2 : 3);
    const std::uint64_t kind = below(10);
    if (kind == 0)
      return PeerConnected{
          peer, generation(), {stage_.config().cluster, lsn(), generation(), below(8) == 0}};
    if (kind > 1) {
      storage.message = {peer, generation(), body(storage.records)};
      return PeerSaid{peer, storage.message, storage.records};
    }
    ClientRequest request;
    request.client = ClientId(1 + below(1000));
    request.kind = flag() ? OperationKind::set : OperationKind::get;
    request.key = "k";
    return request;
  }

  Stage& stage_;
  std::uint64_t state_;
  std::int64_t now_ms_ = 0;
  SnapshotId offered_;
};

}  // namespace

TEST_CASE("invariants: a wrong decision stops the node") {
  CHECK(tripped_by(sound_rules()).empty());
  CHECK(tripped_by(AcksUnsynced()) == "no ack precedes its sync");
  CHECK(tripped_by(AppliesUncommitted()) == "only committed records are applied");
  CHECK(tripped_by(BelievesAnyMark()) == "what is committed is in the log");
  CHECK(tripped_by(Rules(Bug::votes_before_durable)) == "no vote precedes its sync");
}

TEST_CASE("invariants: the simulator can leave a mistake to its own checks") {
  NodeConfig config = seat_config(3);
  config.asserts_invariants = false;
  CHECK(tripped_by(AcksUnsynced(), config).empty());
}

TEST_CASE("invariants: a leader that would replace a committed record is rejected") {
  Seat seat;
  seat.shipped(2, 1, "0", "+@1 a@1", 2);
  seat.sync();
  seat.shipped(3, 2, "1@1", "+@2");
  CHECK(seat.entries() == "+@1 a@1");
  CHECK(seat.take_hang_ups().at(0) == NodeId(3));
}

TEST_CASE("invariants: no message trips one") {
  const NodeConfig configs[] = {config_of(1, 2), config_of(2, 2), seat_config(3),
                                seat_config(3, ElectionRule::adopt)};
  const std::uint64_t seeds = is_thorough() ? 20'000 : 1'000;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    NodeConfig config = configs[seed % std::size(configs)];
    config.snapshot_bytes = config.log_kept_bytes = ByteCount(seed % 3 * 100);
    Bytes file = file_with(seed % 7 < 2 ? "" : "g1 +@1 a@1 g2 +@2 b@2");
    Stage stage(config);
    seed % 7 > 4 ? stage.start_damaged(file, file.size() / 2) : stage.start(file);
    Liars liars(stage, seed);
    try {
      for (int turn = 0; turn < 150; ++turn) liars.take_turn();
    } catch (const InvariantBroken& broken) {
      FAIL_CHECK("seed ", seed, ": ", std::string(broken.what()), "\n", stage.story());
    }
  }
}

}  // namespace invariants_test
