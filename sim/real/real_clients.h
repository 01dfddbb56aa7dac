// Who asks the real leader? The clients of a course: one connection each, one request at a time.
//
// They do what the simulated ones do (sim/client/client.h): dial again when a connection is over,
// give up after a patience, and never ask twice.
#pragma once

#include <string>
#include <utility>

#include "sim/real/real_askers.h"

namespace quorate::cli {

class RealClients final : public RealAskers {
 public:
  // `leader` ("host:port") need not listen yet.
  RealClients(const std::string& leader, Duration patience, const std::atomic<bool>* interrupted,
              Ended ended)
      : RealAskers(patience, interrupted, std::move(ended)), leader_(leader) {}

  void ask(const sim::CourseRequest& request, Time now) override;
  void poll(Time now) override;

 private:
  void send(Client& client, Time now);

  std::string leader_;
};

}  // namespace quorate::cli
