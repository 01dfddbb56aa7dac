// Carries out the `actions` of a system. Each is a command on a node's machine, or a request to the
// node.
//
// A change of members that succeeds changes the voters. An action that fails may still have had an
// effect, unless it was never sent, or was refused.
#pragma once

#include <quorate/hooks.h>

#include <list>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/program/clients/transport.h"
#include "sim/program/cluster/node_lives.h"

namespace quorate::sim::program {

class Operator {
 public:
  // Requests are sent from the first client's machine, which is then exempt from partitions and
  // other faults.
  static constexpr Party kMachine = kFirstClient;

  // An action that has neither succeeded nor got one of the role's `refusals`, and that no later
  // action has made pointless.
  struct Unfinished {
    std::string name;
    NodeId subject;

    bool changes_members() const { return name == "add" || name == "promote" || name == "remove"; }
    bool operator==(const Unfinished&) const = default;
  };

  // `lives` must outlive this object.
  Operator(const ProgramRun& run, NodeLives& lives) : run_(run), lives_(lives) {}

  // Starts the action at the node. Throws CannotRun.
  void act(NodeId node, const Action& action);
  // Collects the answers to requests. Call it whenever kMachine has run.
  void look();
  // Handles the exit of an action's command on `node`.
  void has_ended(NodeId node, const Exit& exit);
  bool has_carried_out(const Role& role, const std::string& name) const {
    return succeeded_.contains({role.name, name});
  }
  // Returns how often any action has succeeded.
  int successes() const { return successes_; }
  // Returns the text of the action's Observation::Kind::action.
  std::string full_name_of(const std::string& name, NodeId subject) const;
  // Returns the unfinished actions in the order in which they were first asked for.
  const std::vector<Unfinished>& unfinished() const { return unfinished_; }
  // Returns the message with which the latest action has ended, without its numbers, or nothing
  // while that action is under way.
  const std::optional<std::string>& latest_answer() const { return latest_answer_; }

 private:
  enum class Result : std::uint8_t {
    succeeded,
    refused,   // with one of the role's `refusals`
    not_done,  // the request was never sent, or was turned away, as with NOTLEADER
    unknown,
  };
  struct Open {
    std::string name;
    NodeId subject;
    int number = 0;  // counts the actions from 1; a command has it in its CommandId
    Request request = {};
    std::unique_ptr<ClientTransport> transport = {};
  };

  LinePattern refusals_of(NodeId node) const {
    return LinePattern(run_.system.settings_of(node).refusals);
  }
  void add_unfinished(const Unfinished& action);
  void settle(const Open& action, Result result, std::string answer);

  const ProgramRun run_;
  NodeLives& lives_;
  std::list<Open> open_;
  std::set<std::pair<std::string, std::string>> succeeded_;  // names of roles and actions
  std::vector<Unfinished> unfinished_;
  int latest_number_ = 0, successes_ = 0;
  std::optional<std::string> latest_answer_;
};

}  // namespace quorate::sim::program
