#include "sim/harness/saved/failure_signature.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "sim/support/system/temp_folder.h"

namespace quorate::sim::failure_signature_test {

std::string place(const std::string& sentence, const char* check = "always_a") {
  Scenario scenario;
  scenario.file = "scenarios/planets.json";
  scenario.cluster.names = {"Jupiter"};
  return place_text(signature_of({check, "", sentence, Time()}, scenario));
}

TEST_CASE("a place has no nodes, numbers, commands or quoted text") {
  CHECK(place("follower-2 applied LSN=7 before it was durable") ==
        "* applied * before it was durable");
  CHECK(place("Jupiter, node-2 and node-3 wait") == place("node-1 wait"));
  CHECK(place("command 17 is GET k0 on node-1") == place("command 2 is SET k1 c2.2 on node-3"));
  CHECK(place(R"(a read of "a \" (b" failed)") == "a read of * failed");
  CHECK(place("only 1 follower had it") == place("only 2 followers had it"));
  CHECK(place("") == "*");
}

TEST_CASE("details after the main clause are left out, but not the cause of a crash") {
  CHECK(place("the cluster has not recovered in time: it waits for a leader") ==
        "the cluster has not recovered in time");
  CHECK(place("node-1 in on_message(\"ack\" from node-2) at 3.5 ms: out of range") ==
        "* in on_message at * ms: out of range");
}

TEST_CASE("a line of code is the place, however the compiler named its file") {
  const std::string here = std::filesystem::current_path().string();
  CHECK(place("a gap [lsn == next, ../core/log/wal.cc:17]") == "core/log/wal.cc:17");
  CHECK(place("a gap [lsn == next, " + here + "/build/../core/log/wal.cc:17]") ==
        "core/log/wal.cc:17");
  CHECK(place("node-1: test: src/raft.c:88: step: Assertion `n > 0' failed.") == "src/raft.c:88");
  CHECK(place("raft/log.go:17: an assertion fails: it grows") == "raft/log.go:17");
  CHECK(place("last output: log.go:17") == "last output: *");
  CHECK(place("127.0.1.1:80 refuses") == "* refuses");
}

TEST_CASE("a file of Go has the same name with -trimpath") {
  const std::filesystem::path here = std::filesystem::current_path();
  const TempFolder project("module");
  std::filesystem::current_path(project.path());
  std::ofstream("go.mod") << "// A store.\r\nmodule example.org/kv\r\n";
  std::ofstream("log.go") << "package kv\n";
  CHECK(place("example.org/kv/log.go:17: it grows") == "log.go:17");
  CHECK(place("example.org/other/log.go:17: it grows") == "example.org/other/log.go:17");
  std::filesystem::current_path(here);
}

TEST_CASE("rewording one of our own checks changes no group") {
  const Violated before{"always_logs_agree", "S3", "node-1 wrote LSN=2 to its log", Time()};
  Violated after = before;
  after.sentence = "the log of node-1 has a wrong record";
  CHECK(is_same_group(compare(signature_of(before, {}), signature_of(after, {}))));
  CHECK(place_text(signature_of(after, {})) == before.check);
}

TEST_CASE("the place of an expectation is its scenario") {
  CHECK(place("5 were OK, not 6", "expect_ok") == "planets");
}

}  // namespace quorate::sim::failure_signature_test
