// Carries out the `actions` of a system: each is a command on the node's machine, or a request to
// it.
//
// Whether an action has succeeded is in the trace, and nothing depends on it.
#pragma once

#include <quorate/hooks.h>

#include <list>
#include <memory>

#include "sim/program/asker.h"

namespace quorate::sim::program {

class Operator {
 public:
  // Requests are sent from the first client's machine, which then is on no side of a partition.
  static constexpr Party kMachine = kFirstClient;

  // Throws CannotRun.
  void act(RunSurroundings& around, NodeId node, const Action& action);
  // kMachine has had a turn.
  void look(RunSurroundings& around);

 private:
  struct Open {
    Request request;
    std::unique_ptr<Asker> asker;
  };

  std::list<Open> open_;
};

}  // namespace quorate::sim::program
