// Finds out how to test a server, by running it in a calm simulation and asking it: `quorate init`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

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
  };
  enum class Storage : std::uint8_t { unknown, memory, buffered, unsynced, synced };

  std::vector<Port> ports;    // the first is reachable by clients, and most likely meant for them
  reading::JsonValue client;  // a built-in client whose write was read back; null: none fits
  // The time until a write was confirmed; without a client, until a node listened.
  std::int64_t ready_ms = 0;
  // The longest time without a write after one node was killed. Negative if writes stop for as long
  // as some node is down.
  std::int64_t failover_ms = 0;
  std::uint64_t start_calls = 0;       // the system calls per node until a node listened
  Storage storage = Storage::unknown;  // where a write is stored at the time of its confirmation
  std::string data_file;               // a file that a node has open for writing
};

// `keys`: those of a system file in `folder`, without a client. Runs in this process, whose signal
// handlers it takes over. Throws BadInput if the server ends or no client can reach it, and also
// ScenarioError and CannotRun.
Survey survey(const reading::JsonObject& keys, const std::string& folder);

}  // namespace quorate::sim::program
