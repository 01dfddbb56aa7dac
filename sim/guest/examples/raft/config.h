// The members of a cluster: voters, and learners that only receive the log.
#pragma once

#include <quorate/replica.h>

#include <bit>
#include <cstdint>
#include <string>
#include <tuple>

namespace raft {

using Node = quorate::Host::Node;
inline constexpr Node kMostNodes = 7;

struct NodeSet {
  unsigned bits = 0;

  // The nodes for which `is` holds.
  template <class Predicate>
  static NodeSet where(Predicate is) {
    NodeSet set;
    for (Node node = 1; node <= kMostNodes; ++node)
      if (is(node)) set.add(node);
    return set;
  }

  bool has(Node node) const { return (bits >> node & 1) != 0; }
  int size() const { return std::popcount(bits); }
  void add(Node node) { bits |= 1u << node; }
  void remove(Node node) { bits &= ~(1u << node); }
  NodeSet operator&(NodeSet other) const { return {bits & other.bits}; }
  NodeSet operator|(NodeSet other) const { return {bits | other.bits}; }

  std::string text() const {
    std::string text;
    for (Node node = 1; node <= kMostNodes; ++node)
      if (has(node)) text += (text.empty() ? "" : ",") + std::to_string(node);
    return text;
  }
  auto fields() { return std::tie(bits); }
};

struct Config {
  NodeSet voters;
  NodeSet learners;

  // The configuration before the first entry of the log.
  static Config of_founders(const quorate::Host& host) {
    return {NodeSet::where([last = host.founders()](Node node) { return node <= last; }), {}};
  }

  NodeSet members() const { return voters | learners; }
  int majority() const { return voters.size() / 2 + 1; }
  int voters_in(NodeSet nodes) const { return (nodes & voters).size(); }
  bool is_majority(NodeSet nodes) const { return voters_in(nodes) >= majority(); }
  bool is_sole_voter(Node node) const { return voters.has(node) && voters.size() == 1; }

  std::string text() const {
    return "voters " + voters.text() + (learners.size() == 0 ? "" : " learners " + learners.text());
  }
  auto fields() { return std::tie(voters, learners); }
};

}  // namespace raft
