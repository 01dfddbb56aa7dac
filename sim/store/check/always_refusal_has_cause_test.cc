#include <doctest/doctest.h>

#include "sim/store/check/trial.h"

namespace always_refusal_has_cause_test {

using namespace quorate;
using namespace quorate::sim;

TEST_CASE("refusals: DISKFULL needs a disk that was full since the request arrived") {
  for (const std::int64_t full_until : {9, 11}) {
    Trial trial;
    trial.world.disk(kLeader).full_until = Time() + milliseconds(full_until);
    trial.at(milliseconds(10)).ask(1).at(milliseconds(20)).tell("-DISKFULL no room");
    CHECK(trial.verdict() == (full_until < 10 ? "always_refusal_has_cause" : ""));
  }
}

TEST_CASE("refusals: no session is dropped while all have room") {
  CHECK(Trial(elected()).ask(1).tell("-NOSESSION above 1").clause() == "S19");
}

TEST_CASE("refusals: a node that has had a leader since the request arrived must use it") {
  for (const TrialCluster& cluster : {TrialCluster(), elected(1), elected(3), elected(7)}) {
    for (const std::int64_t asked_at : {0, 1000}) {
      Trial trial(cluster);
      for (const NodeId node : trial.evidence().nodes) trial.world.start(node, trial.checker);
      trial.at(milliseconds(asked_at) + microseconds(1)).ask(1);
      trial.at(milliseconds(asked_at + 299)).tell("-NOTLEADER").turn(1);
      CHECK(trial.verdict() == (asked_at > 0 ? "always_refusal_has_cause" : ""));
    }
  }
}

TEST_CASE("refusals: TRYAGAIN needs other requests that wait, or a damaged frame") {
  CHECK(Trial(elected()).ask(1).tell("-TRYAGAIN too many writes wait").clause() == "S19");
  const std::string large(600'000, 'v');
  CHECK(Trial(elected())
            .ask(1, OperationKind::set, "k", large, 1)
            .ask(1, OperationKind::set, "k", large)
            .tell("-TRYAGAIN too many writes wait")
            .clause() == "");
  for (const NodeId receiver : {kLeader, kSecond}) {
    Trial trial(elected());
    trial.at(milliseconds(1)).ask(1).checker.corrupted(kFirst, receiver, Lsn());
    CHECK(trial.tell("-TRYAGAIN this came damaged").clause() == (receiver == kLeader ? "" : "S19"));
  }
}

TEST_CASE("refusals: ERR needs a request above a limit") {
  for (const std::size_t bytes : {65'535U, 65'536U})
    CHECK(Trial().get(std::string(bytes, 'k')).tell("-ERR too long", 1).clause() ==
          (bytes > 65'535 ? "" : "S19"));
}

TEST_CASE("refusals: TIMEOUT needs a deadline, and OLDSEQUENCE a later write") {
  CHECK(Trial(elected()).ask(1).at(milliseconds(299)).tell("-TIMEOUT").clause() == "S19");
  CHECK(Trial(elected()).ask(1).at(milliseconds(300)).tell("-TIMEOUT").clause() == "");
  CHECK(Trial(elected()).ask(1).tell("-OLDSEQUENCE").clause() == "S19");
}

}  // namespace always_refusal_has_cause_test
