// What each node answers to the same three requests, and what that leaves for the user to decide.
//
// A sweep asks every node, so one that answers differently would cause a false alarm.
#pragma once

#include "sim/program/clients/transport.h"

namespace quorate::sim::program {

struct NodeAnswers {
  NodeId node;
  Reply write = {};
  Reply read = {};     // of a key that was written long before
  Reply missing = {};  // to the read of a key that nobody has written
};

// Returns a heading, and a line for each node.
std::string table_of(const System& system, const std::vector<NodeAnswers>& all);
// Returns sentences that name each choice and its key, or an empty string.
std::string choices_in(const System& system, const std::vector<NodeAnswers>& all);

}  // namespace quorate::sim::program
