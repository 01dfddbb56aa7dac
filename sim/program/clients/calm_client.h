// The system's client outside of a run. Each call waits for its answer.
#pragma once

#include "sim/program/clients/transport.h"

namespace quorate::sim::program {

// Its functions throw CannotRun.
class CalmClient {
 public:
  // `machines` must outlive this object. Their system must have a client of registers.
  explicit CalmClient(CalmMachines& machines)
      : machines_(machines), transport_(make_transport(machines, kFirstClient)) {}

  // After `timeout`, the reply is `unknown`, with no Reply::literal.
  Reply write(NodeId node, std::string key, std::string value, Duration timeout);
  Reply read(NodeId node, std::string key, Duration timeout);
  void hang_up() { transport_->hang_up(); }

 private:
  Reply ask(const Request& request, Duration timeout);

  CalmMachines& machines_;
  std::unique_ptr<ClientTransport> transport_;
};

}  // namespace quorate::sim::program
