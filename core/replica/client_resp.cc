#include <quorate/resp.h>
#include <quorate/words.h>

#include "core/wire/resp.h"

namespace quorate::resp {

namespace {

std::string error(std::string_view text) {
  Bytes bytes;
  encode_error(bytes, text);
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

// Each try of each request gets one of the next four, so they are spelt out.
std::string ok() { return "+OK\r\n"; }

std::string value(std::optional<std::string_view> found) {
  if (!found) return "$-1\r\n";
  return ('$' + std::to_string(found->size())).append(kCrlf).append(*found).append(kCrlf);
}

std::string count(std::int64_t number) { return (':' + std::to_string(number)).append(kCrlf); }

std::string elsewhere(std::uint32_t leader) {
  std::string bytes;
  bytes.reserve(32);
  bytes.append("-NOTLEADER ask node ").append(std::to_string(leader)).append(kCrlf);
  return bytes;
}

std::string unknown() { return error("TIMEOUT it may have happened, or may yet"); }

std::string not_understood(std::string_view why) { return error("ERR " + std::string(why)); }

}  // namespace quorate::resp
