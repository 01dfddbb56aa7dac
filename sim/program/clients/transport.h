// How one client reaches the system: by RESP2, by HTTP, or through the user's own client program.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/workload/request.h"
#include "sim/program/machines/machines.h"

namespace quorate::sim::program {

inline constexpr int kMostRedirects = 10;
inline constexpr std::size_t kLongestAnswer = 4 << 20;

struct Reply {
  enum class Kind : std::uint8_t {
    ok,
    no,       // a cas has found another value
    fail,     // the request has not taken effect, and never will
    unknown,  // the request may take effect, even later
  };

  Kind kind = Kind::ok;
  std::optional<std::string> text = {};  // what follows `ok`, or the reason
  // Signs that the system file may describe an HTTP server wrongly:
  int ambiguous_status = 0;    // the status that made a write unknown, since `confirmed` lacks it
  std::string unmatched = {};  // a body that counts as no value, since `value` finds nothing in it
  bool is_guessed = false;     // `kind` rests on words in the body, which no key explains
  // For a write whose answer may or may not refuse it. These three are as in WriteSigns.
  std::string ambiguity = {};
  std::vector<std::uint64_t> ambiguous_signs = {};
  bool may_be_ids = false;
  // A node has answered a built-in client with an error, other than a timeout or a redirect.
  bool is_error = false;
  bool is_unavailable = false;  // the HTTP status is 503
  bool is_misfit = false;  // a RESP answer of the wrong type; `text` describes it without its data
  // The answer as reports show it: the client program's line, the RESP line or bulk string, or the
  // HTTP status and body.
  std::string literal = {};
  std::string redirected_to = {};  // the last redirect that was followed, as the node has named it
  // With `is_misfit`: the RESP simple string that answered a read. It counts as the value read only
  // if some client has written that string.
  std::string possible_value = {};
};

// Carries one request at a time. Its functions throw CannotRun.
class ClientTransport {
 public:
  virtual ~ClientTransport() = default;

  // Sends `request`, which must stay valid until its reply. Request::node is used only if
  // System::aims_clients().
  virtual void ask(const Request& request) = 0;
  // Returns the reply once there is one. Call it whenever the client's machine has run.
  virtual std::optional<Reply> reply() = 0;
  // Ends the connection or the client programs. Returns whether the open request may have been
  // sent.
  virtual bool hang_up() = 0;
  // Notes that the last request has failed without reaching its node, although that is up. A client
  // program may be unable to reconnect, so it is ended once another node is asked.
  virtual void doubt() {}
  // Ends the client programs for nodes that have not been asked for a long time.
  virtual void end_idle_programs() {}
  // Returns whether the last request was redirected to an address that a node has named.
  virtual bool was_redirected() const { return false; }
};

std::unique_ptr<ClientTransport> make_resp_transport(ClientAccess& machines, Party client);
std::unique_ptr<ClientTransport> make_http_transport(ClientAccess& machines, Party client);
std::unique_ptr<ClientTransport> make_program_transport(ClientAccess& machines, Party client);

inline std::unique_ptr<ClientTransport> make_transport(ClientAccess& machines, Party client) {
  if (machines.system().has_client_program()) return make_program_transport(machines, client);
  if (machines.system().speaks_http()) return make_http_transport(machines, client);
  return make_resp_transport(machines, client);
}

}  // namespace quorate::sim::program
