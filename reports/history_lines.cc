#include "reports/history_lines.h"

#include <array>
#include <charconv>

#include "reports/json_put.h"
#include "reports/utf8.h"

namespace quorate::reports {

namespace {

constexpr std::string_view kBytes = "bytes:";
constexpr std::array<const char*, 4> kTypes{"invoke", "ok", "fail", "info"};
constexpr std::array<const char*, 5> kKinds{"read", "write", "cas", "incr", "append"};

bool is_plain(std::string_view text) {
  if (text.starts_with(kBytes)) return false;
  while (!text.empty()) {
    const Rune rune = first_rune(text);
    if (!rune.sound) return false;
    text.remove_prefix(rune.bytes);
  }
  return true;
}

Json json_of(std::string_view text) {
  if (is_plain(text)) return std::string(text);
  constexpr char kDigits[] = "0123456789abcdef";
  std::string hex(kBytes);
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    hex += kDigits[byte >> 4];
    hex += kDigits[byte & 15];
  }
  return hex;
}

Json json_of(const std::optional<std::string_view>& text) {
  return text ? json_of(*text) : Json(nullptr);
}

Json number_or_word(std::string_view text) {
  std::int64_t number = 0;
  const bool is_number =
      std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc();
  return is_number ? Json(number) : json_of(text);
}

}  // namespace

std::string bytes_of_history_text(std::string_view text) {
  if (!text.starts_with(kBytes) || text.size() % 2 != 0) return std::string(text);
  std::string bytes;
  for (const char* at = text.data() + kBytes.size(); at != text.data() + text.size(); at += 2) {
    unsigned char byte = 0;
    if (std::from_chars(at, at + 2, byte, 16).ptr != at + 2) return std::string(text);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

void append_history_line(std::string& to, const HistoryEvent& event) {
  Json json = Json::object();
  json["process"] = event.process;
  json["type"] = kTypes[static_cast<std::size_t>(event.type)];
  json["f"] = kKinds[static_cast<std::size_t>(event.f)];
  json["key"] = json_of(event.key);
  json["value"] = json_of(event.value);
  if (event.f == HistoryF::cas)
    json["value"] = Json::array({json_of(event.from), json_of(event.value)});
  if (event.f == HistoryF::incr && event.value) json["value"] = number_or_word(*event.value);
  if (!event.result.empty()) json["result"] = number_or_word(event.result);
  if (event.swapped) json["swapped"] = *event.swapped;
  if (event.found) json["found"] = *event.found;
  json["time"] = event.time_us;
  to += json.dump();
  to += '\n';
}

}  // namespace quorate::reports
