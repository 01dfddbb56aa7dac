#include "sim/program/clients/connection.h"

namespace quorate::sim::program {

namespace {

Reply meaning_of(const RespReply& reply, const Request& request) {
  using enum Reply::Kind;
  const std::string text(reply.text);
  if (reply.kind == RespKind::error) {
    for (const std::string_view code : {"NOTLEADER", "READONLY", "MOVED", "ASK ", "LOADING"})
      if (text.starts_with(code)) return {fail, text};
    return {.kind = unknown, .text = text, .is_error = true};
  }
  if (reply.kind == RespKind::array) return {ok, "(an array)"};  // which no workload accepts
  if (reply.kind == RespKind::integer)  // Kvrocks answers the CAS of a missing key with -1
    return request.words.empty() ? Reply{reply.integer > 0 ? ok : no}
                                 : Reply{ok, std::to_string(reply.integer)};
  const bool is_bare = reply.kind == RespKind::simple ? text == "OK" : reply.kind == RespKind::nil;
  return is_bare ? Reply() : Reply{ok, text};
}

const char* name_of_type(RespKind kind) {
  switch (kind) {
    case RespKind::simple: return "a simple string";
    case RespKind::integer: return "an integer";
    case RespKind::bulk: return "a bulk string";
    case RespKind::nil: return "nil";
    case RespKind::array: return "an array";
    default: return "an error";
  }
}

std::string misfit_words(const RespReply& reply, const Request& request) {
  using Expected = OperationRow::Reply;
  const Expected expected = row_of(request.op).reply;
  return std::string(verb_of(request)) + " is answered with " + name_of_type(reply.kind) +
         ", but the client needs " +
         (expected == Expected::ok      ? "+OK"
          : expected == Expected::count ? "an integer"
                                        : "a bulk string or nil");
}

// Some servers send short values as simple strings. "+OK" may be the answer to another request.
bool may_be_value(const RespReply& reply, const Request& request) {
  return request.op == OperationKind::get && reply.kind == RespKind::simple && reply.text != "OK";
}

// Where the error "MOVED SLOT HOST:PORT", or ASK, points. Without a host it is that of `asked`.
std::optional<Endpoint> redirect_of(const RespReply& reply, const Endpoint& asked,
                                    std::string_view hosts) {
  if (reply.kind != RespKind::error ||
      !(reply.text.starts_with("MOVED ") || reply.text.starts_with("ASK ")))
    return {};
  const std::string place(reply.text.substr(reply.text.rfind(' ') + 1));
  return endpoint_of(place.starts_with(':') ? to_text(asked.ip) + place : place, hosts, asked.ip);
}

class RespTransport final : public ClientTransport {
 public:
  RespTransport(ClientAccess& machines, Party client)
      : system_(machines.system()),
        journal_(machines.journal()),
        client_(client),
        connection_(machines, client) {}

  void ask(const Request& request) override {
    request_ = &request;
    redirects_ = 0;
    send(system_.nodes[request.node.value() - 1].server, false);
  }

  std::optional<Reply> reply() override {
    constexpr std::size_t kLongestArray = 4096;  // bytes that are waited for: nobody reads them
    const Channel& channel = connection_.exchange();
    const std::string_view in = channel.received();
    RespReply parsed{.kind = RespKind::array, .text = {}};
    const ReplyScan scan = scan_reply(as_bytes(in), parsed);
    const bool is_whole = scan.status == RespStatus::whole;
    if (scan.status == RespStatus::malformed)
      return connection_.give_up("the answer does not fit: " + std::string(scan.reason));
    if (!is_whole && (!in.starts_with('*') || in.size() <= kLongestArray)) {
      if (channel.state() == Channel::State::open) return {};
      return connection_.give_up("the connection has ended");
    }
    if (is_whole && std::exchange(is_asking_, false)) {
      connection_.consume(scan.consumed);
      return reply();
    }
    if (!connection_.has_sent()) return connection_.give_up("the answer comes before the request");
    const bool is_misfit = !fits(parsed, *request_);
    if (is_misfit && !may_be_value(parsed, *request_)) {
      Reply misfit = connection_.give_up(misfit_words(parsed, *request_));
      misfit.is_misfit = true;
      return misfit;
    }
    Reply result = is_misfit ? Reply{.kind = Reply::Kind::unknown,
                                     .text = misfit_words(parsed, *request_),
                                     .is_misfit = true,
                                     .possible_value = std::string(parsed.text)}
                             : meaning_of(parsed, *request_);
    if (redirects_ > 0) result.redirected_to = to_text(connection_.server());
    result.literal = parsed.kind == RespKind::bulk ? parsed.text : in.substr(0, in.find('\r'));
    const std::optional<Endpoint> next =
        redirect_of(parsed, connection_.server(), system_.client_hosts);
    const bool needs_asking = parsed.text.starts_with("ASK ");
    if (is_whole)
      connection_.consume(scan.consumed);
    else
      connection_.close();
    if (!next || ++redirects_ > kMostRedirects) return result;
    journal_.note(client_, "follows a redirect to " + to_text(*next));
    send(*next, needs_asking);
    return {};
  }

  bool hang_up() override { return connection_.close(); }
  bool was_redirected() const override { return redirects_ > 0; }

 private:
  void send(const Endpoint& to, bool is_asking) {
    Buffer bytes;
    is_asking_ = is_asking;
    if (is_asking) encode_request(bytes, {"ASKING"});
    encode(*request_, bytes);
    connection_.send(to, std::string(as_text(bytes.bytes())));
  }

  const System& system_;
  Journal& journal_;
  const Party client_;
  Connection connection_;
  const Request* request_ = nullptr;
  int redirects_ = 0;
  bool is_asking_ = false;  // the next answer is that to ASKING
};

}  // namespace

std::unique_ptr<ClientTransport> make_resp_transport(ClientAccess& machines, Party client) {
  return std::make_unique<RespTransport>(machines, client);
}

}  // namespace quorate::sim::program
