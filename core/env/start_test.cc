#include "core/env/start.h"

#include <doctest/doctest.h>

#include "core/protocol/cluster_number.h"

namespace start_test {
namespace {

using namespace quorate;

constexpr ByteCount kSize(100);

constexpr Loss kUnknown{TailLoss::unknown, true};

Loss loss_of(const FoundFolder& found, const NodeConfig& config = {}) {
  return plan_start(config, found, 1).mark.loss;
}

}  // namespace

TEST_CASE("start: bytes beyond the mark are no reason for doubt, but a missing mark is") {
  CHECK(loss_of({kSize, SyncMark{ByteCount(60)}, 1}) == Loss());
  CHECK(loss_of({.log_bytes = kSize, .cluster = 1}) == kUnknown);
}

TEST_CASE("start: a log without a mark is trusted after a rescue, and if nothing is synced") {
  CHECK(loss_of({.log_bytes = kSize}) == Loss());
  CHECK(loss_of({.log_bytes = kSize, .cluster = 1, .keeps_mark = false}) == Loss());
  CHECK(plan_start({}, {.log_bytes = kSize}, 1).mark.search_below == kSize);
}

TEST_CASE("start: an empty folder may be a lost disk, also after a crash at the first start") {
  NodeConfig elected;
  elected.profile = Profile::replicated_log;
  const Start first = plan_start(elected, {}, 1);
  CHECK(first.mark.loss == kUnknown);
  CHECK(loss_of({ByteCount(), first.mark, first.config.cluster}, elected) == kUnknown);
  CHECK(loss_of({ByteCount(), SyncMark(), first.config.cluster}, elected) == Loss());
}

TEST_CASE("start: a follower of a fixed leader keeps its loss, and what it has learnt of it") {
  NodeConfig follower;
  follower.id = NodeId(2);
  CHECK(loss_of({}, follower) == kUnknown);
  CHECK(loss_of({.log_bytes = kSize, .cluster = 1}, follower) == kUnknown);
  const SyncMark behind{.loss = {TailLoss::unknown, true, true}};
  CHECK(loss_of({kSize, behind, 1}, follower) == behind.loss);
  CHECK(loss_of({.mark = behind}, follower) == behind.loss);
  CHECK(loss_of({.mark = behind, .rejoins = true}, follower) == Loss{TailLoss::certain, true});
}

TEST_CASE("start: a fixed leader with an empty log is in doubt, unless it is alone") {
  const FoundFolder found{ByteCount(), SyncMark(), plan_start({}, {}, 1).config.cluster};
  CHECK(loss_of(found) == kUnknown);
  NodeConfig alone;
  alone.members = 1;
  CHECK(loss_of({}, alone) == Loss());
}

TEST_CASE("start: --rejoin matters only without a log") {
  CHECK(loss_of({.rejoins = true}) == Loss{TailLoss::certain, true});
  CHECK(loss_of({.log_bytes = kSize, .mark = SyncMark{kSize}, .cluster = 1, .rejoins = true}) ==
        Loss());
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
