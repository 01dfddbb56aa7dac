// What code under test tells a test, and what a test may ask it. Shared by Replica and Server.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <quorate/build_check.h>

namespace quorate {

// What an operator asks of a node. A test draws the names in Testing::actions, and mostly gives
// them to the leader. An action may be ignored, as by a node that doesn't lead, and may come again.
//
//   name      node
//   add       a node that is no voter yet; it began empty. It may join as a learner or as a voter.
//   promote   a node that was given to "add", and is no voter yet
//   remove    a voter, maybe the receiver itself. It is never added again, and may be shut down.
//   transfer  another voter, which is to lead next
//   snapshot  0: take one now
//   others    any node
struct Action {
  std::string_view name;
  std::uint32_t node = 0;
};

// Outside a test these do nothing.
class TestHooks {
 public:
  // The state machine has carried out that command, the index-th one (1, 2, ...). No two nodes may
  // differ in it. Call it: few things find more bugs. It counts once all that the node has appended
  // by the end of this turn is durable.
  virtual void applied(std::uint64_t /*index*/, std::string_view /*command*/) {}
  // An assertion of your own has failed: the run ends with these words.
  virtual void broken(std::string_view /*why*/) {}
  // A line of the trace.
  virtual void note(std::string_view /*line*/) {}
  // A situation that tests should meet. A sweep says how often it did.
  virtual void reached(std::string_view /*situation*/) {}
  // Makes a rare path common: `if (log.size() > 10000 || host.sometimes("early snapshot"))`. Each
  // seed draws which names are on, and for each how often it is true: from one call in 2 to one in
  // 64. It stays false once the cluster has to show that it recovers.
  virtual bool sometimes(std::string_view /*name*/) { return false; }

  virtual ~TestHooks() = default;
};

// All of these are optional.
class Inspectable {
 public:
  // The term in which this node leads, or 0. Some faults look for the leader, and two nodes that
  // lead in one term are a violation.
  virtual std::uint64_t leads() const { return 0; }
  // Its role and progress, in one line. The trace shows it whenever it changes.
  virtual std::string describe() const { return {}; }
  // What it holds: the same on all nodes once nothing is under way.
  virtual std::string state() const { return {}; }
  // A message in a few words, for traces and pictures. A Server gets the bytes that it has written
  // to one socket in one turn.
  virtual std::string explain(std::string_view message) const { return std::string(message); }
  // The voters of the newest configuration that this node knows; during a joint consensus, only the
  // nodes that are in both sets. Empty: it knows none, or all nodes vote. Faults leave a majority
  // of the voters alive, and only voters must come to the same state().
  virtual std::vector<std::uint32_t> reported_voters() const { return {}; }

  virtual ~Inspectable() = default;
};

}  // namespace quorate
