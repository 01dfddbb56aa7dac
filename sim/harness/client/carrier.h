// Delivers clients' requests to nodes that the world's pipes don't reach. Each client has at most
// one request open.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/harness/workload/request.h"

namespace quorate::sim {

class Carrier {
 public:
  virtual ~Carrier() = default;

  // Sends one try to Request::node. `request` stays valid until it is answered or its client hangs
  // up.
  virtual void send(const Request& request) = 0;
  // Resets `client`, abandoning its open try if it has one. Returns whether that try may already
  // have been sent.
  virtual bool hang_up(std::uint32_t client) = 0;
  // Returns when the client's last pause ends. The client's timeout does not run during a pause.
  virtual Time paused_until(std::uint32_t client) const = 0;

  // Set by Clients, and called with the answer to each try. Outcome::error means that the try has
  // had no effect, and never will.
  std::function<void(std::uint32_t client, const Answer&)> answered;
};

}  // namespace quorate::sim
