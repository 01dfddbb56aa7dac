// The hooks by which code under test reports to a test, and by which a test inspects that code.
// Replica and Server share them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <quorate/build_check.h>

namespace quorate {

// An operator's request to a node. A test draws from the names in Testing::actions, and sends most
// actions to the leader. A node may ignore an action, for example if it is not the leader. The same
// action may be requested again.
//
//   name      node
//   add       a node that began empty and is not a voter yet; it may join as a learner or a voter
//   promote   a node that was given to "add", and is not a voter yet
//   remove    a voter, maybe the receiver itself. It is never added again, and may be shut down.
//   transfer  another voter, which is to lead next
//   snapshot  0; the receiver is to take a snapshot now
//   others    any node
struct Action {
  std::string_view name;
  std::uint32_t node = 0;
};

// Functions by which a node reports to the test. Outside a test they do nothing.
class TestHooks {
 public:
  // Reports that the state machine has applied `command` at `index` (1, 2, ...). No two nodes may
  // apply different commands at one index. Do call it: few checks find more bugs. The report is
  // checked only once everything that the node has appended by the end of this turn (the current
  // call into the node) is durable.
  virtual void applied(std::uint64_t /*index*/, std::string_view /*command*/) {}
  // Reports that an assertion of your own has failed. The run ends with the message `why`.
  virtual void broken(std::string_view /*why*/) {}
  // Adds `line` to the trace.
  virtual void note(std::string_view /*line*/) {}
  // Reports a situation that tests should reach. A sweep prints how often each was reached.
  virtual void reached(std::string_view /*situation*/) {}
  // Makes a rare path common: `if (log.size() > 10000 || host.sometimes("early snapshot"))`. Each
  // seed draws which names are on, and for each how often the result is true: from one call in 2 to
  // one in 64. The result is always false in the last phase of a run, which checks that the cluster
  // recovers.
  virtual bool sometimes(std::string_view /*name*/) { return false; }

  virtual ~TestHooks() = default;
};

// Functions by which a test inspects a node. Overriding them is optional.
class Inspectable {
 public:
  // Returns the term in which this node is the leader, or 0. Some faults use it to target the
  // leader. Two leaders in one term are a violation.
  virtual std::uint64_t leads() const { return 0; }
  // Returns the node's role and progress in one line. The trace shows the line when it changes.
  virtual std::string describe() const { return {}; }
  // Returns the replicated state. It must be equal on all nodes once the cluster is idle.
  virtual std::string state() const { return {}; }
  // Describes `message` in a few words, for traces and pictures. For a Server, `message` is all the
  // bytes that it has written to one socket in one turn.
  virtual std::string explain(std::string_view message) const { return std::string(message); }
  // The voters of the newest configuration that this node knows; during a joint consensus, only the
  // nodes that are in both sets. Empty if the node knows no configuration, or if all nodes vote.
  // Faults leave a majority of the voters alive, and only voters must converge to the same state().
  virtual std::vector<std::uint32_t> reported_voters() const { return {}; }

  virtual ~Inspectable() = default;
};

}  // namespace quorate
