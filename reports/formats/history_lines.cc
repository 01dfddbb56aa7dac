#include "reports/formats/history_lines.h"

#include <array>
#include <charconv>

#include "core/base/parse_number.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/hex.h"
#include "sim/support/text/utf8.h"

namespace quorate::reports {

namespace {

using sim::reading::JsonObject;
using sim::reading::JsonValue;

constexpr std::string_view kBytes = "bytes:";
constexpr std::array<const char*, 4> kTypes{"invoke", "ok", "fail", "info"};

bool is_plain(std::string_view text) {
  if (text.starts_with(kBytes)) return false;
  while (!text.empty()) {
    const Rune rune = first_rune(text);
    if (!rune.sound) return false;
    text.remove_prefix(rune.bytes);
  }
  return true;
}

JsonValue bytes_json(std::optional<std::string_view> text) {
  if (!text || is_plain(*text)) return text;
  std::string hex(kBytes);
  for (const char c : *text) hex += in_hex(static_cast<unsigned char>(c), 2);
  return hex;
}

JsonValue number_or_word(std::string_view text) {
  std::int64_t number = 0;
  const bool is_number =
      std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc();
  return is_number ? number : bytes_json(text);
}

void add_register(JsonObject& json, const HistoryEvent& event) {
  JsonValue value = bytes_json(event.value);
  if (event.f == OperationKind::cas) value = sim::reading::JsonList{bytes_json(event.from), value};
  if (event.f == OperationKind::incr && event.value) value = number_or_word(*event.value);
  json.insert(
      json.end(),
      {{"f", row_of(event.f).history_word}, {"key", bytes_json(event.key)}, {"value", value}});
  if (!event.result.empty()) json.push_back({"result", number_or_word(event.result)});
  if (event.swapped) json.push_back({"swapped", event.swapped});
  if (event.found) json.push_back({"found", event.found});
}

void add_text(JsonObject& json, const HistoryEvent& event) {
  const bool begins = event.type == HistoryType::invoke;
  if (begins) json.push_back({"request", bytes_json(event.request)});
  if (begins && event.is_final) json.push_back({"final", JsonValue{true}});
  if (event.type == HistoryType::ok) json.push_back({"answer", bytes_json(event.result)});
  if (!begins) json.push_back({"node", event.node});
}

}  // namespace

std::string bytes_of_history_text(std::string_view text) {
  if (!text.starts_with(kBytes) || text.size() % 2 != 0) return std::string(text);
  std::string bytes;
  for (std::size_t at = kBytes.size(); at < text.size(); at += 2) {
    const auto byte = parse_number<unsigned char>(text.substr(at, 2), 16);
    if (!byte) return std::string(text);
    bytes += static_cast<char>(*byte);
  }
  return bytes;
}

void append_history_line(std::string& to, const HistoryEvent& event) {
  JsonObject json{{"process", event.process},
                  {"type", kTypes[static_cast<std::size_t>(event.type)]}};
  (event.request.empty() ? add_register : add_text)(json, event);
  json.push_back({"time", event.time_us});
  to += json_in(sim::reading::JsonLayout::compact, std::move(json)) + '\n';
}

}  // namespace quorate::reports
