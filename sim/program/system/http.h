// The requests of the built-in HTTP client, as a system file describes them. Each uses a new
// connection.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/linux/interface/addresses.h"

namespace quorate::sim::program {

// Resolves HOST[:PORT] by `hosts`, the text of /etc/hosts. Returns nullopt unless the result is
// 127.x.y.z, and a port is known. A name with several addresses means `preferred` if that is one of
// them, and otherwise the first. 0.0.0.0 means `preferred`.
std::optional<Endpoint> endpoint_of(const std::string& authority, std::string_view hosts,
                                    Ip preferred, long default_port = 0);

struct HttpRequest {
  std::string method, body;  // body and target may have {key} and {value}, for filled_late()
  std::string authority = {}, target = {};
  Endpoint server = {};
  std::map<std::string, std::string> headers = {};  // from the user; they may have {key} too

  // Points the request at `url`, which may be relative to the current URL. Returns false if `url`
  // does not name a simulated server.
  bool go_to(std::string url, std::string_view hosts = {});
  std::string content_type() const;  // guessed from the body; used unless a header gives the type
  std::string bytes(std::string_view key, std::string_view value) const;
};

// What the HTTP status codes of a system mean.
struct HttpMeanings {
  std::vector<std::int64_t> missing{404}, refused, confirmed;
  std::string confirmed_body, missing_body;  // regular expressions; empty: any body will do
  // The signs of refusal that the trial has seen for stored values: see body_signs.h. It is no key.
  std::vector<std::uint64_t> harmless_signs;
};

// The placeholder path that `quorate init` writes into a request for the user to fill in.
inline constexpr std::string_view kPathToFillIn = "/FILL_IN";

// A part of a request, with {key} and {value} spelled out.
std::string as_in_system_file(const std::string& part);

// The name of a header in lower case.
std::string header_name(std::string name);

}  // namespace quorate::sim::program
