#include "sim/support/json/text_file.h"

#include "sim/support/json/input_file.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/hex.h"
#include "sim/support/text/rune.h"

namespace quorate::sim::reading {

namespace {

std::string byte_in_hex(char c) {
  return "0x" + reports::in_hex(static_cast<unsigned char>(c), 2, reports::HexCase::upper);
}

// Serves only the message. Without a byte order mark, every other byte of ASCII is zero.
bool is_utf16(std::string_view text) {
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF")) return true;
  return text.size() > 1 && (text[0] == '\0') != (text[1] == '\0');
}

TextFault too_large(std::size_t largest) {
  return {0, "the text is larger than " + std::to_string(largest) + " bytes, the limit"};
}

}  // namespace

std::string read_text_file(const std::string& path, std::size_t largest) {
  return text_from_bytes(InputFile(path).read(largest + 1), path, largest);
}

std::string text_from_bytes(std::string_view bytes, const std::string& name, std::size_t largest) {
  // The limit is for the bytes, or else the beginning of a larger file could pass for all of it.
  if (bytes.size() > largest) refuse_text(bytes, name, too_large(largest));
  std::string text = with_plain_lines(bytes);
  if (const auto fault = find_text_fault(text, largest)) refuse_text(text, name, *fault);
  return text;
}

std::string_view without_byte_order_mark(std::string_view bytes) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  while (bytes.starts_with(kMark)) bytes.remove_prefix(kMark.size());
  return bytes;
}

std::string with_plain_lines(std::string_view bytes) {
  std::string_view rest = without_byte_order_mark(bytes);
  std::string text;
  for (std::size_t end = 0; (end = rest.find('\r')) != rest.npos;) {
    text.append(rest.substr(0, end)) += '\n';
    rest.remove_prefix(end + (rest.substr(end).starts_with("\r\n") ? 2 : 1));
  }
  return text += rest;
}

std::optional<TextFault> find_text_fault(std::string_view text, std::size_t largest) {
  if (text.size() > largest) return too_large(largest);
  if (is_utf16(text))
    return TextFault{
        0,
        "this is UTF-16, which some programs call Unicode, and not UTF-8; save the file as UTF-8"};
  for (std::size_t at = 0; at < text.size();) {
    const Rune rune = first_rune(text.substr(at));
    if (!rune.sound)
      return TextFault{
          at, "the byte " + byte_in_hex(text[at]) + " is not UTF-8 here; save the file as UTF-8"};
    if (text[at] == '\0') return control_character_at(text, at);
    at += rune.bytes;
  }
  return std::nullopt;
}

TextFault control_character_at(std::string_view text, std::size_t offset) {
  return {offset, "a control character, the byte " + byte_in_hex(text[offset])};
}

void refuse_text(std::string_view text, const std::string& name, const TextFault& fault,
                 std::size_t first_line) {
  std::size_t line = first_line, column = 1;
  for (const char c : text.substr(0, fault.offset)) {
    if (c == '\n') ++line;
    column = c == '\n' ? 1 : column + ((c & 0xC0) != 0x80 ? 1 : 0);
  }
  throw ScenarioError(name + ": line " + std::to_string(line) + ", column " +
                      std::to_string(column) + ": " + fault.cause);
}

}  // namespace quorate::sim::reading
