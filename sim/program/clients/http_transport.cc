#include <cstring>
#include <sstream>

#include "sim/harness/workload/jobs.h"
#include "sim/program/clients/connection.h"
#include "sim/program/clients/http_response.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/parse_number.h"

namespace quorate::sim::program {

namespace {

// Some servers report errors with the status 200, as in {"error": "not the leader"}.
bool reports_error(const reading::JsonValue& value) {
  const reading::Words none{"null", "false", "0", R"("")", "[]", "{}"};
  return value.object() != nullptr &&
         std::ranges::any_of(*value.object(), [&](const reading::JsonMember& member) {
           const std::string key = header_name(member.key);
           return (key == "err" || key.starts_with("error")) &&
                  std::ranges::count(none, json_line(member.value)) == 0;
         });
}

bool body_reports_error(const std::string& body) try {
  return body.starts_with('{') && reports_error(reading::parse_json(body, "the answer"));
} catch (const ScenarioError&) {
  return false;
}

// The value at a path such as /node/value.
Reply value_at(const std::string& path, const std::string& body) try {
  const reading::JsonValue whole = reading::parse_json(body, "the answer");
  const reading::JsonValue* at = &whole;
  bool has_error = false;
  std::istringstream steps(path.substr(1));
  for (std::string step; at != nullptr && std::getline(steps, step, '/');) {
    has_error = has_error || reports_error(*at);
    const std::size_t index = parse_number<std::size_t>(step).value_or(SIZE_MAX);
    if (at->list() != nullptr && index < at->list()->size())
      at = &(*at->list())[index];
    else
      at = at->object() != nullptr ? find(*at->object(), step) : nullptr;
  }
  if (at == nullptr)
    return has_error ? Reply{Reply::Kind::unknown, "an error in place of a value: " + body}
                     : Reply{.unmatched = body};
  const std::string value = at->text() != nullptr ? *at->text()
                            : at->is_null()       ? ""
                                                  : json_line(*at);
  return value.empty() ? Reply() : Reply{Reply::Kind::ok, value};
} catch (const ScenarioError&) {
  return {Reply::Kind::unknown, "the path `value` needs JSON, but the answer is " + body};
}

// Lines, or a JSON list of texts. The workload refuses anything else, such as a list of objects.
Reply as_list_of_jobs(Reply reply) {
  if (!reply.unmatched.empty())
    return {Reply::Kind::unknown, "the path `value` finds nothing in " + reply.unmatched};
  if (reply.kind == Reply::Kind::ok && reply.text)
    std::ranges::replace_if(
        *reply.text, [](char one) { return std::strchr("[]\"\r\n\t", one) != nullptr; }, ' ');
  return reply;
}

// Each request has a new connection. On a kept one that the server is closing, a write would end
// as unknown, and a server with one thread would serve no other client.
class HttpTransport final : public ClientTransport {
 public:
  HttpTransport(Machines& machines, Party client)
      : system_(machines.system()),
        journal_(machines.journal()),
        client_(client),
        confirmed_body_(system_.http_client().statuses.confirmed_body),
        missing_body_(system_.http_client().statuses.missing_body),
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
    if (!request_->is_write() && means_no_value()) return with_literal({});
    const std::optional<HttpRequest> next =
        response_.redirect_of(http_, request_->is_write(), system_.roles);
    if (!next) return with_literal(system_.has_jobs() ? as_list_of_jobs(meaning()) : meaning());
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
  void send() {
    response_ = {};
    const std::string job(workload::Jobs::submitted_by(request_->value));
    connection_.send(http_.server,
                     http_.bytes(system_.has_jobs() ? job : request_->key, request_->value));
  }

  Reply with_literal(Reply reply) const {
    const std::string& body = response_.body;
    reply.literal =
        std::to_string(response_.status) + ' ' + body.substr(0, body.find_last_not_of('\n') + 1);
    reply.redirected_to = location_;
    return reply;
  }

  bool is_among(const std::vector<std::int64_t>& statuses) const {
    return std::ranges::count(statuses, response_.status) > 0;
  }

  std::string trimmed_body() const {
    return response_.body.substr(0, response_.body.find_last_not_of("\r\n") + 1);
  }

  bool means_no_value() const {
    const HttpMeanings& meanings = system_.http_client().statuses;
    return is_among(meanings.missing) &&
           (meanings.missing_body.empty() || missing_body_.is_in(trimmed_body()));
  }

  // Requires a status that confirms the write.
  Reply meaning_of_write(const std::string& body) const {
    if (system_.http_client().statuses.confirmed_body.empty())
      return {.has_error_in_body = body_reports_error(body)};
    if (confirmed_body_.is_in(body)) return {};
    return {Reply::Kind::unknown, "`confirmed_body` is not in the answer: " + body};
  }

  Reply meaning() const {
    const std::string body = trimmed_body();
    const bool is_write = request_->is_write(), is_2xx = response_.status / 100 == 2;
    if (is_among(system_.http_client().statuses.confirmed) ? is_write || is_2xx
                                                           : is_2xx && !response_.is_ambiguous()) {
      if (is_write) return meaning_of_write(body);
      if (body.empty() || body == "{}") return {};
      if (system_.http_client().value_path.empty()) return {Reply::Kind::ok, body};
      return value_at(filled_late(system_.http_client().value_path, "key", request_->key), body);
    }
    const std::string why =
        response_.status_line + ": " +
        (response_.status / 100 == 3 ? "a redirect is not followed: " + response_.header("location")
                                     : body);
    if (is_among(system_.http_client().statuses.refused)) return {Reply::Kind::fail, why};
    return {Reply::Kind::unknown, why, is_write && response_.is_ambiguous() ? response_.status : 0};
  }

  const System& system_;
  Journal& journal_;
  const Party client_;
  const LinePattern confirmed_body_, missing_body_;
  Connection connection_;
  const Request* request_ = nullptr;
  HttpRequest http_;
  HttpResponse response_;
  int redirects_ = 0;
  std::string location_;  // of the last redirect of this request
};

}  // namespace

std::unique_ptr<ClientTransport> make_http_transport(Machines& machines, Party client) {
  return std::make_unique<HttpTransport>(machines, client);
}

}  // namespace quorate::sim::program
