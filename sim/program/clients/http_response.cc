#include "sim/program/clients/http_response.h"

#include <utility>

#include "core/base/parse_number.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

bool HttpResponse::read(std::string_view in, bool is_all) {
  if (in.size() < seen_) return false;  // a reset has taken bytes back
  in.remove_prefix(std::exchange(seen_, in.size()));
  const auto take = [&](std::size_t most) {
    return std::exchange(in, in.substr(std::min(most, in.size()))).substr(0, most);
  };
  while (!in.empty() && part_ != Part::none) {
    if (part_ == Part::rest) {
      body += take(in.size());
    } else if (part_ == Part::chunk || part_ == Part::sized_body) {
      const std::string_view bytes = take(left_);
      body += bytes;
      left_ -= bytes.size();
      if (left_ == 0) part_ = part_ == Part::chunk ? Part::chunk_end : Part::none;
    } else {
      line_ += take(std::min(in.find('\n'), in.size()) + 1);
      if (!line_.ends_with('\n')) break;
      line_.erase(line_.find_last_not_of(" \t\r\n") + 1);
      part_ = read_line(std::exchange(line_, {}));
    }
  }
  return part_ == Part::none || (part_ == Part::rest && is_all);
}

HttpResponse::Part HttpResponse::read_line(const std::string& line) {
  if (part_ == Part::status) {
    headers_.clear();
    status_line = line;
    const std::string code = line.substr(line.find(' ') + 1, 3);
    status = line.starts_with("HTTP/") ? parse_number<int>(code).value_or(0) : 0;
    return status == 0 ? Part::none : Part::header;
  }
  if (part_ == Part::chunk_size) {
    left_ =
        parse_number<std::size_t>(line.substr(0, line.find_first_of("; ")), 16).value_or(SIZE_MAX);
    return left_ == 0 ? Part::trailer : Part::chunk;
  }
  if (part_ == Part::chunk_end) return Part::chunk_size;
  if (part_ == Part::trailer) return line.empty() ? Part::none : Part::trailer;
  if (line.empty()) return after_headers();
  const std::string name = header_name(line.substr(0, line.find(':')));
  headers_[name] = line.substr(std::min(line.find_first_not_of(": \t", name.size()), line.size()));
  return Part::header;
}

HttpResponse::Part HttpResponse::after_headers() {
  if (status / 100 == 1) return Part::status;
  if (status == 204 || status == 304) return Part::none;
  if (contains_ignoring_case(header("transfer-encoding"), "chunked")) return Part::chunk_size;
  if (!headers_.contains("content-length")) return Part::rest;
  left_ = parse_number<std::size_t>(header("content-length")).value_or(SIZE_MAX);
  return left_ == 0 ? Part::none : Part::sized_body;
}

std::string HttpResponse::header(const std::string& name) const {
  return headers_.contains(name) ? headers_.at(name) : "";
}

std::optional<HttpRequest> HttpResponse::redirect_of(const HttpRequest& request, bool is_write,
                                                     std::string_view hosts) const {
  if ((status < 301 || status > 303) && status != 307 && status != 308) return {};
  HttpRequest next = request;
  if (!next.go_to(header("location"), hosts)) return {};
  // On 127.0.0.1 only their ports tell the nodes apart.
  const Endpoint &from = request.server, &to = next.server;
  const bool is_same_node =
      from.ip == Ip::localhost || to.ip == Ip::localhost ? from.port == to.port : from.ip == to.ip;
  if (is_write && (status == 303 || (status == 302 && is_same_node))) return {};
  if (status == 303) {  // RFC 9110, 15.4.4
    next.method = "GET";
    next.body.clear();
  }
  return next;
}

}  // namespace quorate::sim::program
