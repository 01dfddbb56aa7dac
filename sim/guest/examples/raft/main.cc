// The test program of a whole Raft: pre-vote, snapshots, leases, read index, leadership transfer,
// sessions and membership changes. Begin to read at raft.h.
#include <quorate/test.h>

#include "raft.h"

namespace {

auto maker(const raft::Bug* bug) {
  return [bug] {
    raft::switched_on = bug;
    return std::make_unique<raft::Raft>();
  };
}

}  // namespace

int main(int argc, char** argv) {
  quorate::Testing testing{.make = maker(nullptr)};
  testing.actions = {"add", "promote", "remove", "transfer", "snapshot"};
  testing.has_sessions = true;
  testing.probes = {"a conflicting tail is truncated",
                    "a snapshot is installed",
                    "a read is served under a lease",
                    "a read is confirmed by a majority",
                    "a transfer times out",
                    "the members change"};
  testing.election_timeout =
      std::chrono::duration_cast<std::chrono::milliseconds>(raft::kElectionTimeout);
  for (const raft::Bug& bug : raft::kBugs)
    testing.mistakes.push_back(
        {.name = std::string(bug.name),
         .about = std::string(bug.about),
         .switch_on = [&bug](quorate::Testing& with) { with.make = maker(&bug); },
         .source = "https://github.com/" + std::string(bug.report)});
  return quorate::test_main(argc, argv, testing);
}
