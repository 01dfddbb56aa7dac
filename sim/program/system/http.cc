#include "sim/program/system/http.h"

#include <arpa/inet.h>

#include <cctype>

#include "sim/json/json_text.h"
#include "sim/json/parse_number.h"
#include "sim/program/system/placeholders.h"

namespace quorate::sim::program {

namespace {

std::string percent_encoded(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF", kUnreserved = "-._~";
  std::string result;
  for (const char one : text)
    if (const auto byte = static_cast<unsigned char>(one);
        std::isalnum(byte) != 0 || kUnreserved.find(one) != kUnreserved.npos)
      result += one;
    else
      result += {'%', kDigits[byte / 16], kDigits[byte % 16]};
  return result;
}

std::string json_escaped(std::string_view text) {
  const std::string quoted = reading::json_line(text);
  return quoted.substr(1, quoted.size() - 2);
}

}  // namespace

std::optional<Endpoint> endpoint_of(const std::string& authority, long default_port) {
  const std::size_t colon = authority.rfind(':');
  const long port =
      colon == authority.npos ? default_port : std::strtol(&authority[colon + 1], nullptr, 10);
  std::string host = authority.substr(0, colon);
  if (host == "localhost") host = "127.0.0.1";
  if (host.starts_with("node-")) host.replace(0, 5, "127.0.1.");
  const in_addr_t address = ::inet_addr(host.c_str());
  if (port < 1 || port > UINT16_MAX || !host.starts_with("127.") || address == INADDR_NONE)
    return {};
  return Endpoint{Ip{ntohl(address)}, static_cast<std::uint16_t>(port)};
}

bool HttpRequest::go_to(std::string url) {
  url = url.substr(url.starts_with("http://") ? 5 : 0);
  url = url.substr(0, url.find('#'));
  const std::string path = target.substr(0, target.find('?'));
  if (url.starts_with("//")) {
    const std::size_t end = std::min(url.find_first_of("/?", 2), url.size());
    authority = url.substr(2, end - 2);
    target = (url[end] == '/' ? "" : "/") + url.substr(end);
  } else if (url.empty() || url.find(':') < url.find_first_of("/?")) {
    return false;  // such as https:
  } else {
    target =
        url[0] == '/' ? url : (url[0] == '?' ? path : path.substr(0, path.rfind('/') + 1)) + url;
  }
  server = endpoint_of(authority, 80).value_or(Endpoint());
  return server.is_set();
}

std::string HttpRequest::bytes(std::string_view key, std::string_view value) const {
  const auto filled = [&](const std::string& text, auto encoded) {
    return filled_late(filled_late(text, "key", encoded(key)), "value", encoded(value));
  };
  const auto [type, content] =
      body.starts_with('{') || body.starts_with('[')
          ? std::pair{"application/json", filled(body, json_escaped)}
      : body.find('=') < body.find(' ')
          ? std::pair{"application/x-www-form-urlencoded", filled(body, percent_encoded)}
          : std::pair{"text/plain", filled(body, std::identity())};
  std::string head = method + ' ' + filled(target, percent_encoded) + " HTTP/1.1\r\n";
  for (const auto& [name, text] : headers)
    head += name + ": " + filled(text, std::identity()) + "\r\n";
  const auto add_default = [&](const std::string& name, const std::string& text) {
    if (!reading::has_part(head, '\n' + name + ':')) head += name + ": " + text + "\r\n";
  };
  add_default("Host", authority);
  add_default("Connection", "close");
  if (!body.empty()) add_default("Content-Type", type);
  if (!body.empty() || method != "GET")
    head += "Content-Length: " + std::to_string(content.size()) + "\r\n";
  return head + "\r\n" + content;
}

std::string header_name(std::string name) {
  for (char& one : name) one = static_cast<char>(std::tolower(static_cast<unsigned char>(one)));
  return name;
}

std::optional<HttpResponse> scan_response(std::string_view in, bool is_all) {
  bool is_short = false;
  const auto take = [&](std::size_t size) {
    is_short = is_short || size > in.size();
    return std::exchange(in, in.substr(std::min(size, in.size()))).substr(0, size);
  };
  const auto take_line = [&] {
    const std::string_view line = take(std::min(in.find('\n'), in.size()) + 1);
    return std::string(line.substr(0, line.find_last_not_of(" \t\r\n") + 1));
  };
  HttpResponse response;
  auto& [status_line, status, headers, body] = response;
  do {
    headers.clear();
    status_line = take_line();
    const std::string code = status_line.substr(status_line.find(' ') + 1, 3);
    status = status_line.starts_with("HTTP/") ? parse_number<int>(code).value_or(0) : 0;
    for (std::string line; status != 0 && !(line = take_line()).empty();) {
      const std::string name = header_name(line.substr(0, line.find(':')));
      headers[name] = line.erase(0, line.find_first_not_of(": \t", name.size()));
    }
  } while (status / 100 == 1);
  // After a size that is no number, the response is never whole.
  if (status == 0 || status == 204) {
    body.clear();
  } else if (reading::has_part(headers["transfer-encoding"], "chunked")) {
    for (std::size_t size = 1; size > 0 && !is_short; take_line()) {
      const std::string line = take_line();
      size = parse_number<std::size_t>(line.substr(0, line.find(';')), 16).value_or(SIZE_MAX);
      body += take(size);
    }
  } else if (headers.contains("content-length")) {
    body = take(parse_number<std::size_t>(headers["content-length"]).value_or(SIZE_MAX));
  } else {
    body = take(is_all ? in.size() : SIZE_MAX);
  }
  return is_short ? std::nullopt : std::optional(response);
}

}  // namespace quorate::sim::program
