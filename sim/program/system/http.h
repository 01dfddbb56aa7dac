// HTTP/1 for the built-in client, with one request on each connection.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/program/system/addresses.h"

namespace quorate::sim::program {

// Of HOST[:PORT]. Nothing unless the host is 127.x.y.z, node-N or localhost, and there is a port.
std::optional<Endpoint> endpoint_of(const std::string& authority, long default_port = 0);

struct HttpRequest {
  std::string method, body;  // body and target may have {key} and {value}, for filled_late()
  std::string authority = {}, target = {};
  Endpoint server = {};
  std::map<std::string, std::string> headers = {};  // the user's, likewise with {key}

  // The URL may be relative to the present one. False: it is not that of a simulated server.
  bool go_to(std::string url);
  std::string bytes(std::string_view key, std::string_view value) const;
};

// What a system's statuses mean.
struct HttpMeanings {
  std::vector<std::int64_t> missing{404}, refused, confirmed;
};

// The name of a header in lower case.
std::string header_name(std::string name);

struct HttpResponse {
  std::string status_line;
  int status = 0;                              // 0: this is no HTTP
  std::map<std::string, std::string> headers;  // by names in lower case
  std::string body;
};

// The final response at the start of `in`. Nothing: it is not whole. `is_all`: no more will come.
std::optional<HttpResponse> scan_response(std::string_view in, bool is_all);

}  // namespace quorate::sim::program
