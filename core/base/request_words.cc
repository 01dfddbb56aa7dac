#include <quorate/words.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "core/base/parse_number.h"

namespace quorate {

namespace {

bool is_blank(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

// What the backslash at `at` stands for; leaves `at` at its last character.
char escaped(std::string_view text, std::size_t& at) {
  const char c = at + 1 < text.size() ? text[++at] : '\\';
  if (c == 'n') return '\n';
  if (c == 'r') return '\r';
  if (c == 't') return '\t';
  if (c != 'x' || at + 2 >= text.size()) return c;
  const auto byte = parse_number<unsigned char>(text.substr(at + 1, 2), 16);
  if (!byte) return c;
  at += 2;
  return static_cast<char>(*byte);
}

// How a byte is written. A word of plain bytes needs no quotes.
enum Spelling : std::uint8_t { kPlain, kQuoted, kEscaped };

constexpr auto kSpellings = [] {
  std::array<Spelling, 256> all{};
  for (std::size_t byte = 0; byte < ' '; ++byte) all[byte] = kEscaped;
  all[0x7f] = all['"'] = all['\\'] = kEscaped;
  all[' '] = all['\''] = kQuoted;
  return all;
}();

// Where the run of bytes from `at` on ends that are spelt no harder than `most`.
std::size_t end_of_run(std::string_view text, std::size_t at, Spelling most) {
  while (at < text.size() && kSpellings[static_cast<unsigned char>(text[at])] <= most) ++at;
  return at;
}

void append_quoted(std::string& to, std::string_view word) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  to += '"';
  for (std::size_t at = 0;; ++at) {
    const std::size_t begin = std::exchange(at, end_of_run(word, at, kQuoted));
    to.append(word, begin, at - begin);
    if (at == word.size()) break;
    const auto byte = static_cast<unsigned char>(word[at]);
    if (byte == '"' || byte == '\\')
      to += {'\\', word[at]};
    else
      to += {'\\', 'x', kDigits[byte >> 4], kDigits[byte & 15]};
  }
  to += '"';
}

// Adds the rest of a word that has more than plain bytes. Returns its end.
std::size_t read_rest(std::string_view request, std::size_t at, std::string& word) {
  for (char quote = 0; at < request.size() && (quote != 0 || !is_blank(request[at])); ++at) {
    const char c = request[at];
    if (quote == 0 && (c == '"' || c == '\''))
      quote = c;
    else if (c == quote && quote != 0)
      quote = 0;
    else
      word += c == '\\' && quote == '"' ? escaped(request, at) : c;
  }
  return at;
}

std::string joined_words(const auto& words) {
  std::size_t size = 0;
  for (const auto& word : words) size += word.size() + 1;
  std::string request;
  if (size > request.capacity() + 1) request.reserve(size + size / 4);  // some have quotes
  for (const auto& word : words) append_word(request, word);
  return request;
}

// Takes a number and the blank after it from the front of `text`; 0 if there is none.
std::uint64_t take_number(std::string_view& text) {
  std::uint64_t number = 0;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  if (!text.starts_with(' ')) return 0;
  text.remove_prefix(1);
  return number;
}

}  // namespace

std::vector<std::string> words(std::string_view request) {
  std::vector<std::string> words;
  words.reserve(static_cast<std::size_t>(std::ranges::count(request, ' ')) + 1);
  for (std::size_t at = 0; at < request.size(); ++at) {
    if (is_blank(request[at])) continue;
    // Most words are plain, and most others are plain text in one pair of quotes.
    const std::size_t begin = at + (request[at] == '"' ? 1 : 0);
    const std::size_t end = end_of_run(request, begin, begin == at ? kPlain : kQuoted);
    if (begin == at)
      at = read_rest(request, end, words.emplace_back(request.data() + begin, end - begin));
    else if (end < request.size() && request[end] == '"')
      at = read_rest(request, end + 1, words.emplace_back(request.data() + begin, end - begin));
    else
      at = read_rest(request, at, words.emplace_back());
  }
  return words;
}

void append_word(std::string& request, std::string_view word) {
  if (!request.empty()) request += ' ';
  if (!word.empty() && end_of_run(word, 0, kPlain) == word.size())
    request += word;
  else
    append_quoted(request, word);
}

std::string request_of(const std::vector<std::string>& words) { return joined_words(words); }
std::string request_of(std::initializer_list<std::string_view> words) {
  return joined_words(words);
}

OnceRequest split_once(std::string_view request) {
  constexpr std::string_view kPrefix = "ONCE ";
  if (!request.starts_with(kPrefix)) return {.command = request};
  std::string_view rest = request.substr(kPrefix.size());
  const std::uint64_t client = take_number(rest);
  const std::uint64_t serial = take_number(rest);
  return client == 0 || serial == 0 ? OnceRequest{.command = request}
                                    : OnceRequest{client, serial, rest};
}

}  // namespace quorate
