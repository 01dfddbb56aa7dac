// What code under test tells a test, and what a test may ask it. Shared by Replica and Server.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <quorate/build_check.h>

namespace quorate {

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

  virtual ~Inspectable() = default;
};

}  // namespace quorate
