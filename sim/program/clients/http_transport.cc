#include <sstream>

#include "sim/json/json_text.h"
#include "sim/json/parse_number.h"
#include "sim/program/clients/connection.h"
#include "sim/program/system/placeholders.h"

namespace quorate::sim::program {

namespace {

// The text or number at a path such as /node/value. Null is the empty text.
std::optional<std::string> text_at(const std::string& path, const std::string& json) try {
  const reading::JsonValue whole = reading::parse_json(json, "the answer");
  const reading::JsonValue* at = &whole;
  std::istringstream steps(path.substr(1));
  for (std::string step; std::getline(steps, step, '/');) {
    const std::size_t index = parse_number<std::size_t>(step).value_or(SIZE_MAX);
    if (at->list() != nullptr && index < at->list()->size())
      at = &(*at->list())[index];
    else if (at->object() == nullptr || (at = find(*at->object(), step)) == nullptr)
      return {};
  }
  return at->text() != nullptr ? *at->text() : at->is_null() ? "" : json_line(*at);
} catch (const ScenarioError&) {
  return {};
}

// Each request has a new connection. On a kept one that the server is closing, a write would end
// as unknown, and a server with one thread would serve no other client.
class HttpTransport final : public ClientTransport {
 public:
  HttpTransport(Machines& machines, Party client)
      : system_(machines.system()), connection_(machines, client) {}

  void ask(const Request& request) override {
    const System::Node& node = system_.nodes[request.node.value() - 1];
    request_ = &request;
    http_ = request.is_write() ? node.http_write : node.http_read;
    redirects_ = 0;
    send();
  }

  std::optional<Reply> reply() override {
    constexpr int kMostRedirects = 10;
    Channel& channel = connection_.exchange();
    const bool has_ended = channel.state() != Channel::State::open;
    // A body without a length ends with its connection, so a node's crash could shorten a value.
    const bool is_all =
        request_->is_write() ? has_ended : channel.state() == Channel::State::closed;
    std::optional<HttpResponse> response = scan_response(channel.received(), is_all);
    if (!response && !has_ended) return {};
    if (!response || !connection_.has_sent()) return connection_.give_up("the answer is cut off");
    channel.consume(channel.received().size());
    connection_.close();
    // After 303 a write may have happened.
    const int status = response->status;
    if (status != 301 && status != 302 && status != 307 && status != 308 &&
        (status != 303 || request_->is_write()))
      return meaning_of(*response);
    const std::string& location = response->headers["location"];
    if (++redirects_ > kMostRedirects || !http_.go_to(location))
      return Reply{Reply::Kind::unknown, "a redirect is not followed: " + location};
    send();
    return {};
  }

  bool hang_up() override { return connection_.close(); }

 private:
  void send() { connection_.send(http_.server, http_.bytes(request_->key, request_->value)); }

  Reply meaning_of(const HttpResponse& response) const {
    const std::string body = response.body.substr(0, response.body.find_last_not_of("\r\n") + 1);
    const std::string& path = system_.value_path;
    if (response.status == 404 && !request_->is_write()) return {};
    if (response.status / 100 != 2)
      return {Reply::Kind::unknown, response.status_line + ": " + body};
    if (request_->is_write() || body.empty()) return {};
    const auto value = path.empty() ? body : text_at(filled_late(path, "key", request_->key), body);
    if (!value) return {Reply::Kind::unknown, "the path `value` finds nothing in " + body};
    return value->empty() ? Reply() : Reply{Reply::Kind::ok, value};
  }

  const System& system_;
  Connection connection_;
  const Request* request_ = nullptr;
  HttpRequest http_;
  int redirects_ = 0;
};

}  // namespace

std::unique_ptr<ClientTransport> make_http_transport(Machines& machines, Party client) {
  return std::make_unique<HttpTransport>(machines, client);
}

}  // namespace quorate::sim::program
