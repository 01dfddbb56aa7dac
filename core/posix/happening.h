// What has happened in the real world since the loop looked last? Plain data, for the driver.
#pragma once

#include <quorate/server.h>

#include <cstdint>
#include <vector>

namespace quorate {

struct Happening {
  enum class Kind : std::uint8_t {
    peer_accepted,
    client_accepted,
    established,  // a dial has led to a connection
    dial_failed,
    readable,
    writable,
    synced,
    sync_failed,
  };
  Kind kind = Kind::readable;
  SocketId socket;  // none where a sync is meant
};

using Happenings = std::vector<Happening>;

// Calls the function of the server that fits.
inline void deliver(Server& server, Env& env, const Happening& happening) {
  switch (happening.kind) {
    case Happening::Kind::peer_accepted: return server.accepted_peer(env, happening.socket);
    case Happening::Kind::client_accepted: return server.accepted_client(env, happening.socket);
    case Happening::Kind::established: return server.dialed(env, happening.socket, true);
    case Happening::Kind::dial_failed: return server.dialed(env, happening.socket, false);
    case Happening::Kind::readable: return server.readable(env, happening.socket);
    case Happening::Kind::writable: return server.writable(env, happening.socket);
    case Happening::Kind::synced: return server.synced(env, true);
    case Happening::Kind::sync_failed: return server.synced(env, false);
  }
}

}  // namespace quorate
