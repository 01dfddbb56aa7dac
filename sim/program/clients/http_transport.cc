#include <cstring>

#include "sim/harness/workload/jobs.h"
#include "sim/program/clients/connection.h"
#include "sim/program/clients/http_interpreter.h"

namespace quorate::sim::program {

namespace {

// Lines, or a JSON list of texts. The workload refuses anything else, such as a list of objects.
Reply as_list_of_jobs(Reply reply) {
  if (!reply.unmatched.empty())
    return {.kind = Reply::Kind::unknown,
            .text = "the path `value` finds nothing in " + reply.unmatched,
            .literal = reply.literal};
  if (reply.kind == Reply::Kind::ok && reply.text)
    std::ranges::replace_if(
        *reply.text, [](char one) { return std::strchr("[]\"\r\n\t", one) != nullptr; }, ' ');
  return reply;
}

// Each request has a new connection. On a kept one that the server is closing, a write would end
// as unknown, and a server with one thread would serve no other client.
class HttpTransport final : public ClientTransport {
 public:
  HttpTransport(ClientAccess& machines, Party client)
      : system_(machines.system()),
        journal_(machines.journal()),
        client_(client),
        interpreter_(system_.http_client()),
        connection_(machines, client) {}

  void ask(const Request& request) override {
    const System::Node& node = system_.nodes[request.node.value() - 1];
    request_ = &request;
    http_ = request.is_write() ? node.http_write : node.http_read;
    redirects_ = 0;
    location_.clear();
    send();
  }

  std::optional<Reply> reply() override {
    Channel& channel = connection_.exchange();
    const bool has_ended = channel.state() != Channel::State::open;
    // A body without a length ends with its connection, so a node's crash could shorten a value.
    const bool is_all =
        request_->is_write() ? has_ended : channel.state() == Channel::State::closed;
    const bool is_whole = response_.read(channel.received(), is_all);
    if (!is_whole && !has_ended) return {};
    if (!is_whole || !connection_.has_sent()) return connection_.give_up("the answer is cut off");
    connection_.consume(channel.received().size());
    connection_.close();
    if (!request_->is_write() && interpreter_.means_no_value(response_)) return meaning();
    const std::optional<HttpRequest> next =
        response_.redirect_of(http_, request_->is_write(), system_.client_hosts);
    if (!next) return meaning();
    if (++redirects_ > kMostRedirects) return Reply{Reply::Kind::unknown, "too many redirects"};
    http_ = *next;
    location_ = response_.header("location");
    journal_.note(client_,
                  "follows a redirect (" + std::to_string(response_.status) + ") to " + location_);
    send();
    return {};
  }

  bool hang_up() override { return connection_.close(); }
  bool was_redirected() const override { return redirects_ > 0; }

 private:
  std::string_view key() const {
    return system_.has_jobs() ? workload::Jobs::submitted_by(request_->value)
                              : std::string_view(request_->key);
  }

  void send() {
    response_ = {};
    connection_.send(http_.server, http_.bytes(key(), request_->value));
  }

  Reply meaning() const {
    Reply reply = interpreter_.meaning_of(response_, request_->is_write(), key(), request_->value);
    reply.redirected_to = location_;
    return system_.has_jobs() ? as_list_of_jobs(reply) : reply;
  }

  const System& system_;
  Journal& journal_;
  const Party client_;
  const HttpInterpreter interpreter_;
  Connection connection_;
  const Request* request_ = nullptr;
  HttpRequest http_;
  HttpResponse response_;
  int redirects_ = 0;
  std::string location_;  // of the last redirect of this request
};

}  // namespace

std::unique_ptr<ClientTransport> make_http_transport(ClientAccess& machines, Party client) {
  return std::make_unique<HttpTransport>(machines, client);
}

}  // namespace quorate::sim::program
