// The rules for the body of a 2xx response.
//
// If the outermost JSON object has `err` or `error...` set, or "ok": false, the outcome of a write
// is unknown, unless there is `confirmed_body`. `success` counts like `ok`, as does a `status` or
// `result` of `ok`, `success`, `error` or `fail...`. An error that is empty, null, false or 0 does
// not count. A read with an error has failed, unless the path `value` finds a value. body_signs.h
// has the ambiguous cases.
#include "sim/program/clients/http_interpreter.h"

#include <algorithm>
#include <sstream>

#include "core/base/parse_number.h"
#include "sim/program/clients/body_signs.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program {

namespace {

constexpr int kRequestTimeout = 408, kServiceUnavailable = 503, kGatewayTimeout = 504;

Reply error_for_value(const std::string& body) {
  return {Reply::Kind::unknown, "an error instead of a value: " + body};
}

// The value at a path such as /node/value. Many servers deny success for a missing key, so a denial
// is an error only if the user has said what a missing key looks like.
Reply value_at(const std::string& path, const std::string& body, bool knows_missing_body) try {
  const reading::JsonValue whole = reading::parse_json(body, "the answer");
  const reading::JsonValue* at = &whole;
  std::istringstream steps(path.substr(1));
  for (std::string step; at != nullptr && std::getline(steps, step, '/');) {
    const std::size_t index = parse_number<std::size_t>(step).value_or(SIZE_MAX);
    if (at->list() != nullptr && index < at->list()->size())
      at = &(*at->list())[index];
    else
      at = at->object() != nullptr ? find(*at->object(), step) : nullptr;
  }
  if (at != nullptr && !at->is_null()) {
    const std::string value = at->text() != nullptr ? *at->text() : json_line(*at);
    if (!value.empty()) return {Reply::Kind::ok, value};
  }
  const bool is_denied = denies(body);
  if (has_error(body) || (is_denied && knows_missing_body)) return error_for_value(body);
  return {.unmatched = at == nullptr ? body : "", .is_guessed = is_denied};
} catch (const ScenarioError&) {
  return {Reply::Kind::unknown, "the path `value` needs JSON, but the answer is " + body};
}

bool has_status(const HttpResponse& response, const std::vector<std::int64_t>& statuses) {
  return std::ranges::contains(statuses, response.status);
}

std::string trimmed_body(const HttpResponse& response) {
  return response.body.substr(0, response.body.find_last_not_of("\r\n") + 1);
}

}  // namespace

HttpInterpreter::HttpInterpreter(const System::HttpClient& client)
    : client_(client),
      confirmed_body_(client.statuses.confirmed_body),
      missing_body_(client.statuses.missing_body) {}

bool HttpInterpreter::means_no_value(const HttpResponse& response) const {
  return has_status(response, client_.statuses.missing) &&
         (client_.statuses.missing_body.empty() || missing_body_.is_in(trimmed_body(response)));
}

Reply HttpInterpreter::meaning_of(const HttpResponse& response, bool is_write, std::string_view key,
                                  std::string_view value) const {
  Reply reply = outcome_of(response, is_write, key, value);
  reply.is_error = reply.kind != Reply::Kind::ok && response.status / 100 != 3 &&
                   !has_status(response, {kRequestTimeout, kGatewayTimeout});
  reply.is_unavailable = response.status == kServiceUnavailable;
  reply.literal = std::to_string(response.status) + ' ' +
                  response.body.substr(0, response.body.find_last_not_of('\n') + 1);
  return reply;
}

Reply HttpInterpreter::outcome_of(const HttpResponse& response, bool is_write, std::string_view key,
                                  std::string_view value) const {
  if (!is_write && means_no_value(response)) return {};
  const std::string body = trimmed_body(response);
  const bool is_2xx = response.status / 100 == 2;
  if (has_status(response, client_.statuses.confirmed) ? is_write || is_2xx
                                                       : is_2xx && !response.is_ambiguous()) {
    if (is_write) return outcome_of_write(body, key, value);
    if (body.empty() || body == "{}") return {};
    if (!client_.value_path.empty())
      return value_at(filled_late(client_.value_path, "key", key), body,
                      !client_.statuses.missing_body.empty());
    return has_error(body) ? error_for_value(body) : Reply{Reply::Kind::ok, body};
  }
  const std::string why =
      response.status_line + ": " +
      (response.status / 100 == 3 ? "a redirect is not followed: " + response.header("location")
                                  : body);
  if (has_status(response, client_.statuses.refused)) return {Reply::Kind::fail, why};
  return {Reply::Kind::unknown, why, is_write && response.is_ambiguous() ? response.status : 0};
}

// Requires a status that confirms the write.
Reply HttpInterpreter::outcome_of_write(const std::string& body, std::string_view key,
                                        std::string_view value) const {
  if (client_.statuses.confirmed_body.empty()) {
    const WriteSigns signs = signs_in(body, key, value, client_.statuses.harmless_signs);
    if (!signs.refuses && signs.ambiguous.empty()) return {};
    return {.kind = Reply::Kind::unknown,
            .text = "the answer has an error (see `confirmed_body`): " + body,
            .is_guessed = true,
            .ambiguity = signs.ambiguity,
            .ambiguous_signs = signs.ambiguous,
            .may_be_ids = signs.may_be_ids};
  }
  if (confirmed_body_.is_in(body)) return {};
  return {Reply::Kind::unknown, "`confirmed_body` is not in the answer: " + body};
}

}  // namespace quorate::sim::program
