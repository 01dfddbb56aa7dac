// The same replica on real sockets and a real disk, for redis-cli and any other client of Redis.
//
//   quorate::serve<MyReplica>({.self = 2, .folder = "data-2", .nodes = {
//       {"127.0.0.1:7101", "127.0.0.1:7001"},
//       {"127.0.0.1:7102", "127.0.0.1:7002"},
//       {"127.0.0.1:7103", "127.0.0.1:7003"}}});
//
// Link quorate-serve. Messages travel in order over TCP, with a CRC; whoever reaches the port for
// peers is trusted. A client's `QUORATE.ACTION add 4` becomes a call of Replica::on_action().
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <vector>

#include <quorate/replica.h>

namespace quorate {

class Server;  // quorate/server.h
struct ServerSettings;

struct ServeSettings {
  struct Node {
    std::string peers;    // the address for other nodes: "10.0.0.1:7101"
    std::string clients;  // the address for clients
  };
  Host::Node self = 1;
  std::string folder;       // holds the log; must exist, and must not be shared
  std::vector<Node> nodes;  // node 1, node 2, ...
  Host::Node founders = 0;  // see Host::founders(); 0: all nodes
};

// serve() runs one node. It returns `stopped` when the replica has called stop() or its disk has
// failed, and `interrupted` after SIGTERM or SIGINT. After `stopped`, start the node again after a
// pause, as the simulator does. Throws std::runtime_error if an address or the folder can't be
// used, or the log is damaged.
// The first start records the node's id in the file `member`, so that other nodes refuse to use the
// folder.
enum class Served { stopped, interrupted };
Served serve(const std::function<std::unique_ptr<Replica>()>& make, const ServeSettings& settings);
// Runs a Server in the same way, until Server::halted() is true.
Served serve(const std::function<std::unique_ptr<Server>(const ServerSettings&)>& make,
             const ServeSettings& settings);

template <class MyNode>
Served serve(const ServeSettings& settings) {
  if constexpr (std::is_base_of_v<Replica, MyNode>)
    return serve([] { return std::make_unique<MyNode>(); }, settings);
  else
    return serve([](const ServerSettings& given) { return std::make_unique<MyNode>(given); },
                 settings);
}

}  // namespace quorate
