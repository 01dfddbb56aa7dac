// Reads the text files that users write: UTF-8, with or without a byte order mark, and with LF,
// CRLF or CR at the ends of lines. No other encoding is read.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::sim::reading {

inline constexpr std::size_t kLargestText = std::size_t{4} << 20;  // bytes

// Returns the text of a file or a pipe, without the mark, and with LF as its only line end. Throws
// ScenarioError "path: cause", or "path: line 3, column 7: cause".
std::string read_text_file(const std::string& path, std::size_t largest = kLargestText);

// The same for the bytes of the file `name`, which the caller has read.
std::string text_from_bytes(std::string_view bytes, const std::string& name,
                            std::size_t largest = kLargestText);

// ---- the steps of these functions, for streams and for files that must not be refused

std::string_view without_byte_order_mark(std::string_view bytes);

// Removes the mark, and replaces CRLF and CR by LF. Accepts any bytes.
std::string with_plain_lines(std::string_view bytes);

struct TextFault {
  std::size_t offset = 0;  // in bytes; the text's size when something is missing at its end
  std::string cause;
};

// Finds more than `largest` bytes, an encoding other than UTF-8, or a zero byte.
std::optional<TextFault> find_text_fault(std::string_view text, std::size_t largest);

// Returns the fault for the control character at `offset`.
TextFault control_character_at(std::string_view text, std::size_t offset);

// Throws ScenarioError "name: line 3, column 7: cause". A column is a character, not a byte.
[[noreturn]] void refuse_text(std::string_view text, const std::string& name,
                              const TextFault& fault, std::size_t first_line = 1);

}  // namespace quorate::sim::reading
