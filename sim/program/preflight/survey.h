// For `quorate init`: finds out how to test a server, by simulating it without faults and sending
// it requests.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/program/preflight/leader_lines.h"
#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

struct Survey {
  struct Port {
    std::string place;      // the address to which the first node has bound the port
    std::string authority;  // for a system file, like {address}:6379; empty: no client reaches it
    bool is_tcp = false;
    bool is_for_peers = false;  // another node has connected to it
    std::string protocol = {};  // RESP or HTTP; empty: neither, or it was not asked
    std::string answer = {};    // the first line that it has sent
    // Each node's value for the key `server`. Empty unless every node has such a port, and their
    // addresses are distinct.
    std::vector<std::string> servers = {};

    bool needs_servers() const { return authority == "{server}"; }
  };
  enum class Storage : std::uint8_t { unknown, memory, buffered, unsynced, synced };

  std::vector<Port> ports;    // the first is reachable by clients, and most likely meant for them
  reading::JsonValue client;  // a built-in client whose write was read back; null: none fits
  // The HTTP status for a read of a missing key, if `client` can't interpret it; otherwise 0.
  int unclear_status = 0;
  std::string unclear_body;              // the body that came with that status
  std::string node_with_unclear_status;  // a node that returns that status for a written key, too
  // The time until a write was confirmed; without a client, until a node listened.
  std::int64_t ready_ms = 0;
  // The longest time without a write after one node was killed. Negative if writes stop for as long
  // as some node is down.
  std::int64_t failover_ms = 0;
  std::uint64_t start_calls = 0;         // the system calls per node until a node listened
  Storage storage = Storage::unknown;    // where a write is stored at the time of its confirmation
  std::string data_file;                 // a file that a node has open for writing
  std::vector<NodeLine> failover_lines;  // a few lines printed during the longest failover
  std::string leads;                     // a proposal for `log_lines.leads`; may be empty
};

// Surveys the system that `keys` describe: a system file in `folder`, without a client. With
// `is_for_one_host`, the nodes share 127.0.0.1, whatever addresses their commands name. Runs in
// this process, and takes over its signal handlers. Throws BadInput if the server exits or no
// client can reach it, and also ScenarioError and CannotRun.
Survey survey(const reading::JsonObject& keys, const std::string& folder, bool is_for_one_host);

// Like survey(), but with the client that the system file `name` has. It leaves `ports` and
// `client` empty, and throws BadInput if no write is confirmed.
Survey measure(const reading::JsonObject& keys, const std::string& name, const std::string& folder);

// Returns a value of `start_apart_ms` within which node 1 comes up. The nodes share 127.0.0.1.
std::int64_t find_start_apart_ms(const reading::JsonObject& keys, const std::string& folder);

}  // namespace quorate::sim::program
