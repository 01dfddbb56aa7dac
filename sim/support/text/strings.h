// General functions on strings. They work on bytes, and do not depend on the locale. Comparisons
// are case-sensitive unless the name says otherwise.
#pragma once

#include <deque>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim {

using StringList = std::initializer_list<std::string_view>;

bool contains_any(std::string_view text, StringList parts);
bool starts_with_any(std::string_view text, StringList prefixes);
// Only the case of ASCII letters is ignored.
bool contains_ignoring_case(std::string_view text, std::string_view part);

constexpr char ascii_lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
std::string ascii_lower(std::string_view text);

// Returns `text` without the spaces, tabs and carriage returns at its ends.
std::string_view trimmed(std::string_view text);

// Returns the trimmed text after the first `open`, up to the next `close` or else to the end.
// Returns an empty string if there is no `open`.
std::string between(std::string_view text, std::string_view open, std::string_view close = "\n");

// Returns the part after the last slash, or all of a path that has none.
std::string without_folder(std::string_view path);

std::string without_digits(std::string text);

// Returns the lines without their line feeds. The last line need not end with one.
std::deque<std::string> split_lines(std::string_view text);

std::string join(const std::vector<std::string>& parts, std::string_view separator);

// Returns `text` with a backslash before each character that is in `special`.
std::string with_backslashes(std::string_view text, std::string_view special);

}  // namespace quorate::sim
