#include "sim/program/clients/connection.h"

namespace quorate::sim::program {

namespace {

Reply meaning_of(const RespReply& reply, const Request& request) {
  using enum Reply::Kind;
  const std::string text(reply.text);
  if (reply.kind == RespKind::error) {
    for (const std::string_view code : {"NOTLEADER", "READONLY", "MOVED", "LOADING"})
      if (text.starts_with(code)) return {fail, text};
    return {unknown, text};
  }
  if (reply.kind == RespKind::array) return {ok, "(an array)"};  // which no workload accepts
  if (reply.kind == RespKind::integer)
    return request.words.empty() ? Reply{reply.integer == 0 ? no : ok}
                                 : Reply{ok, std::to_string(reply.integer)};
  const bool is_bare = reply.kind == RespKind::simple ? text == "OK" : reply.kind == RespKind::nil;
  return is_bare ? Reply() : Reply{ok, text};
}

class RespTransport final : public ClientTransport {
 public:
  RespTransport(Machines& machines, Party client)
      : system_(machines.system()), connection_(machines, client) {}

  void ask(const Request& request) override {
    request_ = &request;
    Buffer bytes;
    encode(request, bytes);
    connection_.send(system_.nodes[request.node.value() - 1].server,
                     std::string(as_text(bytes.bytes())));
  }

  std::optional<Reply> reply() override {
    Channel& channel = connection_.exchange();
    RespReply parsed;
    const ReplyScan scan = scan_reply(as_bytes(channel.received()), parsed);
    if (scan.status == RespStatus::incomplete && channel.state() == Channel::State::open) return {};
    if (scan.status == RespStatus::incomplete)
      return connection_.give_up("the connection has ended");
    if (scan.status != RespStatus::whole || !connection_.has_sent() || !fits(parsed, *request_))
      return connection_.give_up("the answer does not fit");
    const Reply result = meaning_of(parsed, *request_);
    channel.consume(scan.consumed);
    return result;
  }

  bool hang_up() override { return connection_.close(); }

 private:
  const System& system_;
  Connection connection_;
  const Request* request_ = nullptr;
};

}  // namespace

std::unique_ptr<ClientTransport> make_resp_transport(Machines& machines, Party client) {
  return std::make_unique<RespTransport>(machines, client);
}

}  // namespace quorate::sim::program
