// How one client reaches the system: by RESP2, by HTTP, or through the user's own client program.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sim/harness/workload/request.h"
#include "sim/program/machines/machines.h"

namespace quorate::sim::program {

inline constexpr int kMostRedirects = 10;
inline constexpr std::size_t kLongestAnswer = 4 << 20;

struct Reply {
  enum class Kind : std::uint8_t {
    ok,
    no,       // a cas has found another value
    fail,     // it has not happened, and never will
    unknown,  // it may happen, even later
  };

  Kind kind = Kind::ok;
  std::optional<std::string> text = {};  // what follows `ok`, or the reason
  // Signs that the system file may describe an HTTP server wrongly:
  int ambiguous_status = 0;    // of a write that is unknown, since `confirmed` lacks this status
  std::string unmatched = {};  // a body that counts as no value, since `value` finds nothing in it
  bool is_misfit = false;  // a RESP answer of the wrong type; `text` names it, and holds no data
  // For people: the client's line; RESP's line, or its bulk string; HTTP's status and body.
  std::string literal = {};
};

// One request at a time. Functions throw CannotRun.
class ClientTransport {
 public:
  virtual ~ClientTransport() = default;

  // Request::node counts only if System::aims_clients(). The request must stay until its reply.
  virtual void ask(const Request& request) = 0;
  // To be called after each turn of its machine. Nothing: there is none yet.
  virtual std::optional<Reply> reply() = 0;
  // Ends its connection or its program. Returns whether the open request may have left.
  virtual bool hang_up() = 0;
  // Whether the last request was sent on to a place that a node has named.
  virtual bool was_redirected() const { return false; }
};

std::unique_ptr<ClientTransport> make_resp_transport(Machines& machines, Party client);
std::unique_ptr<ClientTransport> make_http_transport(Machines& machines, Party client);
std::unique_ptr<ClientTransport> make_program_transport(Machines& machines, Party client);

inline std::unique_ptr<ClientTransport> make_transport(Machines& machines, Party client) {
  if (machines.system().has_client_program()) return make_program_transport(machines, client);
  if (machines.system().speaks_http()) return make_http_transport(machines, client);
  return make_resp_transport(machines, client);
}

}  // namespace quorate::sim::program
