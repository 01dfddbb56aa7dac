// Decides what an HTTP response means, by the table in sim/docs/reference/programs.md.
#pragma once

#include <string_view>

#include "sim/program/clients/http_response.h"
#include "sim/program/clients/transport.h"
#include "sim/support/json/line_pattern.h"

namespace quorate::sim::program {

class HttpInterpreter {
 public:
  // `client` must outlive this object.
  explicit HttpInterpreter(const System::HttpClient& client);

  // Returns whether the response to a read says that the key has no value. Even a redirect may.
  bool means_no_value(const HttpResponse& response) const;
  // Returns the outcome of a request for `key` whose last response this is. A write has a `value`.
  Reply meaning_of(const HttpResponse& response, bool is_write, std::string_view key,
                   std::string_view value = {}) const;

 private:
  Reply outcome_of(const HttpResponse& response, bool is_write, std::string_view key,
                   std::string_view value) const;
  Reply outcome_of_write(const std::string& body, std::string_view key,
                         std::string_view value) const;

  const System::HttpClient& client_;
  const LinePattern confirmed_body_, missing_body_;
};

}  // namespace quorate::sim::program
