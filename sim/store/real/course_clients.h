// The clients that repeat the requests of a simulated run (its *course*, see course.h) on a real
// cluster, and record their history.
//
// They behave like the simulated ones (sim/harness/client). Each has one request at a time, and
// tries one node after the other until it is answered or times out. With a session it repeats a
// failed request under the same number; without one it never sends a request twice. A request that
// names a node gets one try, at that node. There are no threads: poll() drives all clients.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/store/real/course.h"
#include "sim/store/real/resp_client.h"

namespace quorate::cli {

// A write that was answered OK.
struct DoneWrite {
  std::uint64_t session = 0;
  std::uint64_t sequence = 0;
  std::string what;  // "client 1's set of x"
};

class CourseClients {
 public:
  struct Settings {
    std::vector<std::string> addresses;  // by node; the nodes need not be listening yet
    Duration timeout;                    // the timeout of one request, including its retries
    const std::atomic<bool>* interrupted = nullptr;
    Duration longest_try = timeout;  // after which a client with a session leaves a silent node
  };
  // Gets the outcome of each request, as a string formatted by decided.h.
  using Listener = std::function<void(const sim::CourseRequest& request, const std::string& words)>;

  CourseClients(Settings settings, Listener listener)
      : settings_(std::move(settings)), listener_(std::move(listener)) {}

  bool is_idle(std::uint32_t client) const;
  bool all_idle() const;
  // Requires an idle client.
  void ask(const sim::CourseRequest& request);
  void poll();

  const std::string& history() const { return history_; }  // as `quorate check` reads it
  const std::vector<DoneWrite>& done() const { return done_; }

 private:
  struct Client {
    sim::CourseRequest request;
    bool is_idle = true;
    std::optional<RespClient> connection;
    std::size_t node = 0;            // index of the address
    bool is_sent = false;            // the current try is waiting for its answer
    bool may_have_happened = false;  // an earlier try may have taken effect
    Time tries_at;
    Time gives_up_at;

    bool has_session() const { return !request.session.is_none(); }
  };

  void advance(Client& client);
  void send(Client& client);
  void receive(Client& client, const RespAnswer& answer);
  void retry(Client& client);
  void give_up(Client& client);
  void end(Client& client, const sim::Answer& answer);

  Settings settings_;
  Listener listener_;
  std::map<std::uint32_t, Client> clients_;
  std::string history_;
  std::vector<DoneWrite> done_;
};

}  // namespace quorate::cli
