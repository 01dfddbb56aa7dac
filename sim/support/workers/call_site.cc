#include "sim/support/workers/call_site.h"

#include "sim/support/text/hex.h"

namespace quorate::sim {

namespace {

CallSite unread;

std::string in_ms(std::int64_t us) {
  const std::string behind = std::to_string(us % 1000);
  return std::to_string(us / 1000) + "." + std::string(3 - behind.size(), '0') + behind + " ms";
}

}  // namespace

CallSite* call_site = &unread;

std::string quoted_bytes(std::string_view bytes, bool is_whole) {
  std::string text = "\"";
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      text += {'\\', c};
    } else if (byte >= 0x20 && byte < 0x7f) {
      text += c;
    } else {
      text += "\\x" + reports::in_hex(byte, 2);
    }
  }
  return text + (is_whole ? "\"" : "...\"");
}

std::string words(const CallSite& place) {
  if (place.node == 0) return {};
  std::string about;
  if (place.message_bytes > 0) {
    const std::size_t kept = std::min<std::size_t>(place.message_bytes, CallSite::kMostMessage);
    about = quoted_bytes({place.message, kept}, kept == place.message_bytes);
  }
  if (place.from != 0)
    about += (about.empty() ? "from node-" : " from node-") + std::to_string(place.from);
  return "node-" + std::to_string(place.node) + " in " + place.call + "(" + about + ") at " +
         in_ms(place.at_us);
}

}  // namespace quorate::sim
