#include "sim/program/system/http.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cctype>
#include <cstring>

#include "sim/program/system/placeholders.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/hex.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

constexpr const char* kJsonType = "application/json";
constexpr const char* kFormType = "application/x-www-form-urlencoded";

// By whole stretches, since a run may send megabytes.
std::string percent_encoded(std::string_view view) {
  constexpr const char* kUnreserved =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  const std::string text(view);
  std::string result;
  for (std::size_t at = 0;; ++at) {
    const std::size_t plain = std::strspn(text.c_str() + at, kUnreserved);
    result.append(text, at, plain);
    at += plain;
    if (at == text.size()) return result;
    const auto byte = static_cast<unsigned char>(text[at]);
    result += '%' + reports::in_hex(byte, 2, reports::HexCase::upper);
  }
}

std::string json_escaped(std::string_view text) {
  const std::string quoted = reading::json_line(text);
  return quoted.substr(1, quoted.size() - 2);
}

// RFC 3986, 5.2.4. Requires that the target begins with a slash.
std::string without_dot_segments(std::string_view target) {
  const std::size_t query = std::min(target.find('?'), target.size());
  std::string path;
  for (std::size_t at = 0, end = 0; at < query; at = end) {
    end = std::min(target.find('/', at + 1), query);
    const std::string_view segment = target.substr(at, end - at);
    if (segment == "/.." && !path.empty()) path.erase(path.rfind('/'));
    if (segment != "/.." && segment != "/.")
      path += segment;
    else if (end == query)
      path += '/';
  }
  return path.append(target.substr(query));
}

}  // namespace

std::optional<Endpoint> endpoint_of(const std::string& authority, std::string_view hosts,
                                    Ip preferred, long default_port) {
  const std::size_t colon = authority.rfind(':');
  const long port =
      colon == authority.npos ? default_port : std::strtol(&authority[colon + 1], nullptr, 10);
  std::string host = authority.substr(0, colon);
  if (host == "localhost") host = "127.0.0.1";
  if (host == "0.0.0.0") host = to_text(preferred);
  std::string found;
  for (const std::string& line : split_lines(hosts)) {
    const std::string ip = line.substr(0, line.find(' '));
    if (contains_any(line + ' ', {' ' + host + ' '}) && (found.empty() || ip == to_text(preferred)))
      found = ip;
  }
  if (!found.empty()) host = found;
  if (host.starts_with("node-")) host.replace(0, 5, "127.0.1.");
  const in_addr_t address = ::inet_addr(host.c_str());
  if (port < 1 || port > UINT16_MAX || !host.starts_with("127.") || address == INADDR_NONE)
    return {};
  return Endpoint{Ip{ntohl(address)}, static_cast<std::uint16_t>(port)};
}

bool HttpRequest::go_to(std::string url, std::string_view hosts) {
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
  target = without_dot_segments(target);
  server = endpoint_of(authority, hosts, server.ip, 80).value_or(Endpoint());
  return server.is_set();
}

std::string HttpRequest::content_type() const {
  if (body.starts_with('{') || body.starts_with('[')) return kJsonType;
  return body.find('=') < body.find(' ') ? kFormType : "text/plain";
}

std::string HttpRequest::bytes(std::string_view key, std::string_view value) const {
  const auto filled = [&](const std::string& text, auto encoded) {
    return filled_late(filled_late(text, "key", encoded(key)), "value", encoded(value));
  };
  const std::string type = content_type();
  const std::string content = type == kJsonType   ? filled(body, json_escaped)
                              : type == kFormType ? filled(body, percent_encoded)
                                                  : filled(body, std::identity());
  std::string head = method + ' ' + filled(target, percent_encoded) + " HTTP/1.1\r\n";
  for (const auto& [name, text] : headers)
    head += name + ": " + filled(text, std::identity()) + "\r\n";
  const auto add_default = [&](const std::string& name, const std::string& text) {
    const auto is_it = [&](const auto& header) {
      return header.first.size() == name.size() && contains_ignoring_case(header.first, name);
    };
    if (std::ranges::none_of(headers, is_it)) head += name + ": " + text + "\r\n";
  };
  add_default("Host", authority);
  add_default("Connection", "close");
  if (!body.empty()) add_default("Content-Type", type);
  if (!body.empty() || method != "GET")
    head += "Content-Length: " + std::to_string(content.size()) + "\r\n";
  return head + "\r\n" + content;
}

std::string as_in_system_file(const std::string& part) {
  return filled_late(filled_late(part, "key", "{key}"), "value", "{value}");
}

std::string header_name(std::string name) {
  for (char& one : name) one = ascii_lower(one);
  return name;
}

}  // namespace quorate::sim::program
