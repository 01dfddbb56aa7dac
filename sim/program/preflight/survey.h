// For `quorate init`: finds out how to test a server, by simulating it without faults and sending
// it requests.
//
// A write counts only if it is read back. A status goes into `missing` only if it is a 4xx that no
// node returns for an existing key.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/program/preflight/calm_cluster.h"

namespace quorate::sim::program {

// Each of its functions runs the nodes in this process, and takes over its signal handlers. They
// throw BadInput if a server exits, and also ScenarioError and CannotRun.
struct Survey {
  struct Port {
    std::vector<std::string> servers;  // HOST:PORT, for each node that clients ask
    bool is_tcp = false;
    bool is_for_peers = false;  // another node has connected to it
    std::string protocol = {};  // RESP or HTTP; empty: neither
  };

  // Returns a value of `start_apart_ms` within which node 1 comes up.
  std::int64_t find_start_apart_ms() const;
  // Looks for the clients' port, and adds a built-in client to `keys` if its write is read back.
  // Returns that port; or nothing, after setting `portless`.
  std::optional<Port> find_client();
  // Adds or updates the measured keys. Requires a client; throws BadInput unless a write of it is
  // read back. Returns what the user must decide before a sweep, if anything.
  std::string measure();

  reading::JsonObject keys;  // of the system file
  std::string file, folder;
  CalmCluster::Listener say;       // gets a sentence for each step and each finding
  CalmCluster::Listener quote;     // gets a line to be shown as it is
  CalmCluster::Listener on_error;  // gets the errors that nodes print
  NodeSet portless = 0;            // the nodes that have no port, while others do
  // By measure(): with three nodes or more, writes went on without each minority that it tried.
  bool serves_without_minority = false;
};

// Returns how a built-in client names that port, and adds the key `server` if it needs that.
std::string authority_for(const Survey::Port& port, reading::JsonObject& keys);

}  // namespace quorate::sim::program
