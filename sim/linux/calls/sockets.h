// Helpers for the socket calls: looking up a socket, blocking on it, and converting addresses.
#pragma once

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

using SocketState = Socket::State;

Socket& socket_of(const Call& call, int descriptor);
// Returns the peer's pid for a connected Unix stream, and otherwise the socket's own.
int peer_pid(const Call& call, const Socket& socket);
std::uint8_t tcp_state_of(const Socket& socket);
bool may_wait(const OpenFile& file, int flags);
// Blocks until something changes on the machine. Returns `would_wait` if the call must not block,
// or has timed out. `flags` are MSG_..., and `timeout` is SO_RCVTIMEO or SO_SNDTIMEO.
long wait_on(const Call& call, const OpenFile& file, const Socket& socket, int flags, int timeout,
             long would_wait = -EAGAIN);

// Linux accepts slightly different forms of an address for each of these.
enum class AddressUse : std::uint8_t { bind, connect, send };

// Returns the family of a socket address. Fails if its size is wrong for every family.
int get_family(const Call& call, Address at, unsigned size);
// Reads a socket address. Unlike get_destination(), does not look up the inode of a path.
Endpoint get_endpoint(const Call& call, const Socket& socket, Address at, unsigned size,
                      AddressUse use);
Endpoint get_destination(const Call& call, const Socket& socket, Address at, unsigned size,
                         AddressUse use);
bool has_file(const Endpoint& endpoint);
std::string bytes_of_endpoint(const Socket& socket, const Endpoint& endpoint);
// Writes as much of `bytes` as the int at `size_at` allows, and sets that int to their whole size.
long put_sized(const Call& call, Address to, Address size_at, std::string_view bytes);

}  // namespace quorate::sim::program
