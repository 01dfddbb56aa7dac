// The driver's part for clients: it parses their requests, gives each to the node in its turn, and
// writes the answers in the order of the requests.
//
// A client's connection buffers at most one request, and kMaxWaiting bytes of those that wait
// behind others. It is read from only while its answers leave. All calls require that the node has
// started.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/env/client_protocol.h"
#include "core/env/driver_state.h"

namespace quorate {

class ClientIo {
 public:
  // A client may have so many writes under way on one connection before it is made to wait.
  static constexpr std::uint32_t kMaxUnanswered = 128;
  // What may have come of a client and wait for its turn behind them, in bytes and in pieces: each
  // request's timeout may count from its arrival, so it has to be seen when that is.
  static constexpr std::size_t kMaxWaiting = std::size_t{1} << 20;
  static constexpr std::size_t kMaxArrivals = 256;
  // A client that has had no answer for this long gives its large buffers back. Freeing them after
  // each answer made reads of 500 KB three times slower.
  static constexpr Duration kIdle = milliseconds(100);

  explicit ClientIo(std::vector<std::string> addresses) : addresses_(std::move(addresses)) {}

  // Reads what the bounds allow, and takes the requests whose turn has come.
  [[gnu::noinline]] static void hear(DriverState& state, Env& env, Connection& connection);
  // Performs the replies of the effects, and clears them.
  [[gnu::noinline]] void reply_all(DriverState& state) const;
  // Call it when all of a client's answers have left. Its further requests then wait for resume().
  void flushed(const Connection& connection, Time now);
  bool may_resume() const { return !resumed_.empty(); }
  [[gnu::noinline]] void resume(DriverState& state, Env& env);
  // Does nothing before shrink_at().
  void shrink_idle_buffers(DriverState& state);
  Time shrink_at() const { return shrink_at_; }

 private:
  static void take_what_came(DriverState& state, Env& env, Connection& connection);
  static bool take_requests(DriverState& state, Env& env, Connection& connection);
  static bool must_wait(const DriverState& state, const Connection& connection,
                        const Command& command);
  static bool has_answered_last(const DriverState& state, const Connection& connection);
  static Duration time_waited(Connection& connection, Time now, std::size_t size);
  static Duration uncounted(const Connection& connection, Time now, Duration waited);
  static bool may_ask(const DriverState& state, const Connection& connection);
  static Command understand(DriverState& state, Env& env, const Connection& connection,
                            const RespArguments& arguments);
  static void take_request(DriverState& state, Connection& connection, const Command& command,
                           std::size_t size);
  void reply(DriverState& state, const Reply& reply) const;
  static void answer(DriverState& state, Connection& connection, ByteSpan bytes);

  std::vector<std::string> addresses_;
  std::vector<std::uint32_t> resumed_;  // The slots of the clients that may go on.
  Time shrink_at_ = Time::never();
};

}  // namespace quorate
