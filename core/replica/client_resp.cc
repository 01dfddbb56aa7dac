#include <quorate/resp.h>
#include <quorate/words.h>

#include "core/wire/resp.h"

namespace quorate::resp {

namespace {

std::string encoded(auto encode, const auto&... arguments) {
  Bytes bytes;
  encode(bytes, arguments...);
  return std::string(as_text(bytes));
}

}  // namespace

Scan take_request(std::string& received, std::string& request) {
  RespArguments arguments;
  const RequestScan scan = scan_request(as_bytes(received), arguments);
  if (scan.status == RespStatus::incomplete) return Scan::incomplete;
  if (scan.status != RespStatus::whole) return Scan::malformed;
  request.clear();
  for (const std::string_view word : arguments) append_word(request, word);
  received.erase(0, scan.consumed);
  return Scan::whole;
}

std::string ok() { return encoded(encode_simple, "OK"); }

std::string value(std::optional<std::string_view> found) {
  return found ? encoded(encode_bulk, *found) : encoded(encode_nil, RespVersion::two);
}

std::string count(std::int64_t number) { return encoded(encode_integer, number); }

std::string elsewhere(std::uint32_t leader) {
  return encoded(encode_error, "NOTLEADER ask node " + std::to_string(leader));
}

std::string unknown() { return encoded(encode_error, "TIMEOUT it may have happened, or may yet"); }

std::string not_understood(std::string_view why) {
  return encoded(encode_error, "ERR " + std::string(why));
}

}  // namespace quorate::resp
