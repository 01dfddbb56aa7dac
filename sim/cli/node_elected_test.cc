// Do real members elect a leader, and does any of them serve? Three `quorate node` as processes.
#include <doctest/doctest.h>

#include "sim/store/real/errors.h"
#include "sim/store/real/local_cluster.h"
#include "sim/store/real/processes_fixture.h"
#include "sim/store/real/resp_client.h"

using namespace quorate;
using namespace quorate::cli;

namespace {

ClusterSettings settings(ElectionRule election) {
  ClusterSettings settings;
  settings.program = QUORATE_BINARY;
  settings.node.profile = Profile::replicated_log;
  settings.node.election = election;
  return settings;
}

struct Elected : TestFolder {
  explicit Elected(ElectionRule election) : cluster(settings(election)) {
    for (std::uint32_t n = 1; n <= 3; ++n) cluster.start(NodeId(n));
  }
  // Asks again and again until that is the answer: while there is no leader, nothing is done.
  bool comes_to(std::uint32_t n, std::initializer_list<std::string_view> words,
                const std::string& wanted) const {
    return comes_true([&] {
      try {
        const Time until = test_deadline();
        const RespAnswer answer =
            RespClient(cluster.clients_of(NodeId(n))).ask(words, until);
        return (answer.kind == RespKind::integer ? std::to_string(answer.integer) : answer.text) ==
               wanted;
      } catch (const ClusterError&) {  // it doesn't listen yet
        return false;
      }
    });
  }
  bool says(NodeId node, const std::string& text) const {
    return comes_true([&] { return cluster.output_of(node).find(text) != std::string::npos; });
  }

  LocalCluster cluster;
};

}  // namespace

TEST_CASE("node: three that elect their leader, serve at each, and go on when it is killed") {
  for (const ElectionRule rule : {ElectionRule::most_up_to_date, ElectionRule::adopt}) {
    CAPTURE(to_text(rule));
    Elected nodes(rule);
    for (std::uint32_t n = 1; n <= 3; ++n) {
      CHECK(nodes.comes_to(n, {"SET", "k", std::to_string(n)}, "OK"));
      for (std::uint32_t at = 1; at <= 3; ++at)
        CHECK(nodes.comes_to(at, {"GET", "k"}, std::to_string(n)));
    }
    CHECK(nodes.comes_to(2, {"ONCE", "7", "1", "CAS", "k", "3", "4"}, "1"));
    NodeId first;
    REQUIRE(comes_true([&] {
      nodes.cluster.poll();
      first = nodes.cluster.leader();
      return !first.is_none();
    }));
    CHECK(nodes.says(first, "is elected leader of generation"));
    nodes.cluster.kill(first);
    for (std::uint32_t n = 1; n <= 3; ++n) {
      if (NodeId(n) == first) continue;
      CHECK(nodes.comes_to(n, {"GET", "k"}, "4"));
      CHECK(nodes.comes_to(n, {"ONCE", "7", "1", "CAS", "k", "3", "4"}, "1"));  // as before
    }
    CHECK(nodes.comes_to(first == NodeId(1) ? 2 : 1, {"SET", "k", "5"}, "OK"));
    nodes.cluster.start(first);
    CHECK(nodes.comes_to(first.value(), {"GET", "k"}, "5"));
    CHECK(nodes.says(first, "follows node-"));
    for (std::uint32_t n = 1; n <= 3; ++n)
      CHECK(nodes.cluster.stop(NodeId(n)).text() == "exit code 0");
  }
}

TEST_CASE("node: one of three that elect, alone, says that no leader is known") {
  Elected nodes(ElectionRule::most_up_to_date);
  REQUIRE(nodes.comes_to(1, {"SET", "k", "v"}, "OK"));
  nodes.cluster.kill(NodeId(2));
  nodes.cluster.kill(NodeId(3));
  CHECK(nodes.comes_to(1, {"SET", "k", "w"}, "NOTLEADER no leader is known; nothing was done"));
}
