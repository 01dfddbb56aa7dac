// The driver's part for peers: it dials them, checks their hellos, and turns frames into events and
// the node's messages into frames.
//
// A peer's connection buffers at most one frame coming in, and going out what the leader's window
// allows. All calls require that the node has started.
#pragma once

#include <utility>

#include "core/env/driver_state.h"
#include "core/env/roster.h"
#include "core/wire/frame.h"

namespace quorate {

class PeerIo {
 public:
  // The most connections that have not said hello yet; the oldest gives way.
  static constexpr std::size_t kMaxPending = 64;

  explicit PeerIo(Roster roster) : roster_(std::move(roster)) {}

  // Says hello on a connection that this node has dialed.
  void established(DriverState& state, Env& env, Connection& connection) const;
  // Reads all that has come, or up to where the connection is dropped.
  void hear(DriverState& state, Env& env, Connection& connection) const;

  // Each of these performs one list of the effects, and clears it.
  void send_all(DriverState& state) const;
  [[gnu::cold, gnu::noinline]] static void dial_wanted(DriverState& state, Env& env);
  [[gnu::cold, gnu::noinline]] static void hang_up(DriverState& state, Env& env);

 private:
  [[gnu::cold, gnu::noinline]] ByteSpan encode_hello(DriverState& state,
                                                     const Message& hello) const;
  [[gnu::cold, gnu::noinline]] bool roster_fits(DriverState& state, NodeId peer,
                                                const FrameScan& frame) const;
  [[gnu::cold, gnu::noinline]] bool take_hello(DriverState& state, Env& env, Connection& connection,
                                               const Message& message, ByteSpan rest) const;
  void turn_away(DriverState& state, Env& env, const Connection& connection, NodeId sender) const;
  static bool is_welcome(DriverState& state, const Connection& connection, NodeId from,
                         const Hello& hello);
  void take_frames(DriverState& state, Env& env, Connection& connection) const;
  [[gnu::cold, gnu::noinline]] static void damaged_frame(DriverState& state, Env& env,
                                                         Connection& connection);
  void encode(DriverState& state, const Send& send, Connection& connection) const;

  Roster roster_;
};

}  // namespace quorate
