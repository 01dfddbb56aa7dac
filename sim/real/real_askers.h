// Who asks the real nodes? What a play needs of its clients, whatever the profile.
//
// Client 1, 2, ..., each with one request at a time. One thread; poll() moves them on.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/time.h"
#include "sim/real/course.h"
#include "sim/real/resp_client.h"

namespace quorate::cli {

class RealAskers {
 public:
  // `words` as of sim/real/decided.h.
  using Ended = std::function<void(const sim::CourseRequest& request, const std::string& words)>;

  virtual ~RealAskers() = default;
  bool is_idle(std::uint32_t client) const {
    return client > clients_.size() || !clients_[client - 1].request;
  }
  bool all_idle() const {
    return std::all_of(clients_.begin(), clients_.end(),
                       [](const Client& client) { return !client.request; });
  }
  // Requires that this client is idle.
  virtual void ask(const sim::CourseRequest& request, Time now) = 0;
  // What has come, who gives up, who dials again.
  virtual void poll(Time now) = 0;

 protected:
  static constexpr Duration kConnects = milliseconds(1000);  // on loopback, at once

  struct Client {
    std::optional<sim::CourseRequest> request;
    std::optional<RespClient> connection;
    bool is_sent = false;
    Time tries_at;
    Time gives_up_at;
    // With a session:
    bool may_have_happened = false;
    std::size_t node = 0;  // which one it asks
    std::uint64_t sequence = 0;
  };

  // A client gives up `patience` after the request.
  RealAskers(Duration patience, const std::atomic<bool>* interrupted, Ended ended)
      : interrupted_(interrupted), patience_(patience), ended_(std::move(ended)) {}

  Client& begin(const sim::CourseRequest& request, Time now) {
    if (clients_.size() < request.client) clients_.resize(request.client);
    Client& client = clients_[request.client - 1];
    QUORATE_CHECK(!client.request, "a client has one request at a time");
    client.request = request;
    client.is_sent = false;
    client.tries_at = now;
    client.gives_up_at = now + patience_;
    return client;
  }
  void end(Client& client, const std::string& words) {
    const sim::CourseRequest request = *std::exchange(client.request, {});
    ended_(request, words);
  }

  const std::atomic<bool>* interrupted_;
  std::vector<Client> clients_;

 private:
  Duration patience_;
  Ended ended_;
};

}  // namespace quorate::cli
