// A world of the store's nodes is a value.
#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "sim/store/nodes/live_world.h"

namespace quorate::sim::world_copy_test {

constexpr NodeId kOne(1);

Witness& nobody() {
  static Witness witness;
  witness.take();
  return witness;
}

// A cluster and a writer, and things that go wrong now and then: all of it is a function of the
// settings and of the number of the happenings.
struct Live : LiveWorld {
  static LiveSettings settings(std::uint64_t seed, std::uint32_t nodes) {
    LiveSettings settings = calm_settings(nodes - 1);
    settings.node.write_timeout = milliseconds(50);
    settings.network = {{{50, 900}, Distribution::long_tail}, 30, 20, 10};
    settings.disk.sync.us = {30, 600};
    settings.clock.drift_ppm = {-300, 300};
    settings.seed = seed;
    return settings;
  }
  explicit Live(std::uint64_t seed, std::uint32_t nodes = 4)
      : LiveWorld(settings(seed, nodes), nobody()) {}

  Live& steps(int count) {
    while (count-- > 0) one_step();
    return *this;
  }
  void one_step() {
    const Happening happening = step(nobody());
    if (happening.kind == Happening::Kind::alarm && !world.is_up(NodeId(happening.what)))
      world.start(NodeId(happening.what), nobody());
    if (world.happenings() % 400 == 0) go_wrong(world.happenings() / 400);
  }
  void go_wrong(std::uint64_t nth) {
    const NodeId node(static_cast<std::uint32_t>(1 + nth % world.node_count()));
    switch (nth % 5) {
      case 0: world.cut(kOne, node); break;
      case 1: world.link(1, node.value()).blocked_until = world.now() + milliseconds(3); break;
      case 2: world.pause(node, world.now() + milliseconds(2)); break;
      default:
        if (!world.is_up(node)) break;
        if (nth % 5 == 3)
          world.lose_power(node, ByteCount(nth % 90), nth % 3, nth, nobody());
        else
          world.kill(node, nobody());
        world.set_alarm(world.now() + milliseconds(5), node.value());
    }
  }
};

// All that the world shows of itself.
std::string picture(const Live& live) {
  std::string text = std::to_string(live.world.digest()) + " " +
                     std::to_string(live.world.now().us()) + " " +
                     std::to_string(live.world.happenings()) + " " + live.answers;
  for (std::uint32_t n = 1; n <= live.world.node_count(); ++n)
    text += "\n" + std::string(as_text(live.world.disk(NodeId(n)).file));
  return text;
}

TEST_CASE("world: two copies stepped alike, stay alike for thousands of steps") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Live one(seed);
    one.steps(1000);
    Live other = one;
    for (int n = 0; n < 5000; ++n) {
      one.one_step();
      other.one_step();
      REQUIRE(one.world.digest() == other.world.digest());
    }
    CHECK(picture(one) == picture(other));
    CHECK(one.writes > 100);
  }
}

TEST_CASE("world: stepping one, leaves its copy alone, which then catches up") {
  Live one(4);
  one.steps(1500);
  const Live snapshot = one;
  const std::string before = picture(snapshot);
  one.steps(3000);
  CHECK(picture(snapshot) == before);
  Live other = snapshot;
  CHECK(picture(other.steps(3000)) == picture(one));
}

TEST_CASE("world: a copy whose original is gone, goes on") {
  auto one = std::make_unique<Live>(5);
  one->steps(2000);
  Live copy = *one;
  const std::string after = picture(one->steps(1000));
  one.reset();
  CHECK(picture(copy.steps(1000)) == after);
}

TEST_CASE("world: assigned over a used one, is the same") {
  Live one(6), other(7, 2);
  one.steps(900);
  other.steps(2500);
  other = one;
  CHECK(picture(other.steps(2000)) == picture(one.steps(2000)));
}

TEST_CASE("world: a reset one, is as new whatever was played in it") {
  Live fresh(8);
  Live used(9, 7);
  used.steps(4000);
  used = Live(9, 7).steps(700);
  for (Live* live : {&fresh, &used}) {
    live->begin(Live::settings(3, 3), nobody());
    live->steps(4000);
  }
  CHECK(picture(fresh) == picture(used));
}

TEST_CASE("world: another seed, is another history") {
  CHECK(Live(1).steps(500).world.digest() != Live(2).steps(500).world.digest());
}

}  // namespace quorate::sim::world_copy_test
