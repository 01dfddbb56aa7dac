#include "core/env/start.h"

#include <doctest/doctest.h>

#include "core/protocol/cluster_number.h"

namespace start_test {
namespace {

using namespace quorate;

constexpr ByteCount kSize(100);

TailLoss loss_of(const FoundFolder& found) { return plan_start({}, found, 1).mark.loss; }

}  // namespace

TEST_CASE("start: only a log that ends at its mark is beyond doubt") {
  CHECK(loss_of({kSize, SyncMark{kSize}, 1}) == TailLoss::none);
  CHECK(loss_of({kSize, SyncMark{ByteCount(60)}, 1}) == TailLoss::possible);
  CHECK(loss_of({ByteCount(60), SyncMark{kSize}, 1}) == TailLoss::certain);
  CHECK(loss_of({.log_bytes = kSize, .cluster = 1}) == TailLoss::possible);
  CHECK(loss_of({.log_bytes = kSize, .cluster = 1, .had_mark = true}) == TailLoss::unknown);
}

TEST_CASE("start: an empty folder may be a lost disk, also after a crash at the first start") {
  const Start first = plan_start({}, {}, 1);
  CHECK(first.mark.loss == TailLoss::unknown);
  CHECK(loss_of({ByteCount(), first.mark, first.config.cluster}) == TailLoss::unknown);
}

TEST_CASE("start: a fixed leader with an empty log can't tell what it has lost") {
  const FoundFolder found{ByteCount(), SyncMark(), plan_start({}, {}, 1).config.cluster};
  CHECK(loss_of(found) == TailLoss::unknown);
  NodeConfig follower;
  follower.id = NodeId(2);
  CHECK(plan_start(follower, found, 1).mark.loss == TailLoss::possible);
}

TEST_CASE("start: --rejoin matters only without a log") {
  CHECK(loss_of({.rejoins = true}) == TailLoss::certain);
  CHECK(loss_of({.log_bytes = kSize, .mark = SyncMark{kSize}, .cluster = 1, .rejoins = true}) ==
        TailLoss::none);
}

TEST_CASE("start: a fixed leader draws another origin each time that its log begins") {
  NodeConfig config;
  const std::uint64_t first = plan_start(config, {}, 7).config.cluster;
  CHECK((origin_of(first) != 0 && without_origin(first) == config.cluster));
  CHECK(plan_start(config, {.log_bytes = kSize, .cluster = first}, 8).config.cluster == first);
  const std::uint64_t second = plan_start(config, {.cluster = first}, 7).config.cluster;
  CHECK((origin_of(second) != 0 && second != first));
  config.id = NodeId(2);
  CHECK(plan_start(config, {}, 7).config.cluster == config.cluster);
}

}  // namespace start_test
