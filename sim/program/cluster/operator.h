// Carries out the `actions` of a system: each is a command on the node's machine, or a request to
// it.
//
// A change of members that succeeds changes the voters. Of other actions only the trace tells.
#pragma once

#include <quorate/hooks.h>

#include <list>
#include <memory>
#include <set>

#include "sim/program/clients/transport.h"
#include "sim/program/cluster/node_lives.h"

namespace quorate::sim::program {

class Operator {
 public:
  // Requests are sent from the first client's machine, which then is on no side of a partition, and
  // suffers no fault.
  static constexpr Party kMachine = kFirstClient;

  // `lives` must outlive it.
  Operator(const ProgramRun& run, NodeLives& lives) : run_(run), lives_(lives) {}

  // Throws CannotRun.
  void act(NodeId node, const Action& action);
  // kMachine has had a turn.
  void look();
  // The command of an action has ended on that node.
  void has_ended(NodeId node, const Exit& exit);
  bool has_carried_out(const Role& role, const std::string& name) const {
    return succeeded_.contains({role.name, name});
  }

 private:
  struct Open {
    std::string name;
    NodeId subject;
    int command = 0;  // the number in its CommandId; 0: it is a request
    Request request = {};
    std::unique_ptr<ClientTransport> transport = {};
  };

  void settle(const Open& action, bool has_succeeded);

  const ProgramRun run_;
  NodeLives& lives_;
  std::list<Open> open_;
  std::set<std::pair<std::string, std::string>> succeeded_;  // names of roles and actions
  int last_command_ = 0;
};

}  // namespace quorate::sim::program
