// Faults within messages, in a cluster that streams its log.
#include <doctest/doctest.h>

#include <regex>

#include "sim/program/tests/follow_fixture.h"

namespace streams_test {

class Streams : public Followers {
 public:
  // Writes s.json. Only the bounds of segments divide a write.
  void write_fault(const std::string& fault, int value_bytes = 4000) const {
    write("s.json", R"({"about": "A test.", "recover_within_ms": 10000,
        "network": {"segment_bytes": 1000, "split_percent": 0}, "faults": [{)" +
                        fault + R"(}], "workload": {"writes": 4, "think_us": 10000,
        "value_bytes": )" +
                        std::to_string(value_bytes) + "}}");
  }
  int replay(const std::string& variant) {
    write_system(variant);
    return run("$Q replay s.json --system system.json");
  }
};

TEST_CASE_FIXTURE(Streams,
                  "streams: a fault within a message leaves a part, and the story says so") {
  const std::regex cut("a message from node-1 is cut after [1-4],000 of 4,0\\d\\d bytes");
  for (const std::string fault :
       {R"("fault": "cut", "after": {"did": "receiving"})",
        R"("fault": "black_hole", "for_ms": 50, "after": {"did": "receiving_bulk", "nth": 2})",
        R"("fault": "crash", "restart_after_ms": 50, "after": {"did": "sending"})"}) {
    INFO(fault);
    write_fault(fault + R"(, "node": "actor")");
    CHECK_MESSAGE(replay("sound") == 0, out, err);
    CHECK(replay("keeps_half") == 1);
    CHECK_MESSAGE(std::regex_search(out, cut), out);
  }
}

TEST_CASE_FIXTURE(Streams, "streams: the rest arrives after a partition, or a kill of its sender") {
  for (const std::string fault : {R"("fault": "partition", "for_ms": 50)",
                                  R"("fault": "crash", "kills": true, "restart_after_ms": 50)"}) {
    write_fault(fault + R"(, "node": "actor", "after": {"did": "sending"})");
    CHECK_MESSAGE(replay("keeps_half") == 0, out, err);
    CHECK(out.find("did not happen") == std::string::npos);
  }
}

TEST_CASE_FIXTURE(Streams, "streams: without split_percent, no fault falls within a segment") {
  write_fault(R"("fault": "cut", "node": "actor", "after": {"did": "receiving"})", 900);
  CHECK(replay("keeps_half") == 0);
  CHECK(says(R"(the event "receiving" did not happen)"));
}

TEST_CASE_FIXTURE(Streams, "streams: a new socket takes a whole greeting") {
  write("s.json", R"({"about": "A test.",
      "network": {"short_write_percent": 100},
      "faults": [{"fault": "cut", "node": "node-1", "at_ms": 0}]})");
  CHECK_MESSAGE(replay("one_send") == 0, out, err);
}

TEST_CASE_FIXTURE(Streams, "streams: their swarm finds a follower that keeps half a record") {
  const std::string sweep = "$Q sweep broken_streams --system system.json --seeds 6 --no-shrink";
  write_system("sound");
  CHECK_MESSAGE(run(sweep) == 0, out, err);
  write_system("keeps_half");
  CHECK_MESSAGE(run(sweep) == 1, out, err);
}

}  // namespace streams_test
