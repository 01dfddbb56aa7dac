#include "sim/support/text/wording.h"

#include <algorithm>
#include <array>

#include "sim/support/text/hex.h"
#include "sim/support/text/rune.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::reading {

namespace {

constexpr std::size_t kLongestTextShown = 40;
constexpr std::size_t kLongestWordCompared = 64;

bool is_control(char32_t c) { return c < 0x20 || c == 0x7f || changes_direction(c); }

std::string escaped(char32_t c) {
  if (c == '\n') return "\\n";
  if (c == '\r') return "\\r";
  if (c == '\t') return "\\t";
  return "\\u" + reports::in_hex(c, 4);
}

// Optimal string alignment: rows of the classic table, two of them kept for the exchanged pairs.
// Requires both words to be at most kLongestWordCompared bytes long.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  using Row = std::array<std::size_t, kLongestWordCompared + 1>;
  Row before{}, above{}, row{};
  for (std::size_t j = 0; j <= b.size(); ++j) above[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const bool same = ascii_lower(a[i - 1]) == ascii_lower(b[j - 1]);
      row[j] = std::min({above[j] + 1, row[j - 1] + 1, above[j - 1] + (same ? 0U : 1U)});
      if (i > 1 && j > 1 && ascii_lower(a[i - 1]) == ascii_lower(b[j - 2]) &&
          ascii_lower(a[i - 2]) == ascii_lower(b[j - 1]))
        row[j] = std::min(row[j], before[j - 2] + 1);
    }
    before = above;
    above = row;
  }
  return above[b.size()];
}

}  // namespace

std::string shown(std::string_view text, std::size_t at_most) {
  std::size_t end = text.size();
  if (end > at_most) {
    end = at_most;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
  }
  std::string result;
  for (std::string_view rest = text.substr(0, end); !rest.empty();) {
    const Rune rune = first_rune(rest);
    if (rune.sound && is_control(rune.code))
      result += escaped(rune.code);
    else
      result += rest.substr(0, rune.bytes);
    rest.remove_prefix(rune.bytes);
  }
  if (end < text.size()) result += "...";
  return result;
}

std::string both_ends(std::string_view text, std::size_t at_most) {
  std::string whole = shown(text, SIZE_MAX / 2);
  if (whole.size() <= at_most) return whole;
  const auto start_of_character = [&whole](std::size_t at) {
    while ((whole[at] & 0xC0) == 0x80) ++at;
    return at;
  };
  return whole.substr(0, start_of_character(at_most * 2 / 5)) + "..." +
         whole.substr(start_of_character(whole.size() - at_most * 3 / 5));
}

std::string spelled_out(std::string_view bytes) {
  constexpr std::size_t kShortestText = 3;
  if (bytes.find('\0') == std::string_view::npos) return std::string(bytes);
  std::string result;
  while (!bytes.empty()) {
    const auto count = [bytes](auto is_such) {
      return static_cast<std::size_t>(std::ranges::find_if_not(bytes, is_such) - bytes.begin());
    };
    const std::size_t zeros = count([](char c) { return c == '\0'; });
    const std::size_t text = count([](char c) { return c >= ' ' && c <= '~' && c != '"'; });
    const auto first = static_cast<unsigned char>(bytes.front());
    if (!result.empty()) result += ' ';
    if (text >= kShortestText)
      result.append("\"").append(bytes.substr(0, text)).append("\"");
    else
      result += reports::in_hex(first, 2);
    if (zeros > 1) result.append("*").append(std::to_string(zeros));
    bytes.remove_prefix(text >= kShortestText ? text : std::max<std::size_t>(zeros, 1));
  }
  return result;
}

std::string in_quotes(std::string_view text) { return '"' + shown(text, kLongestTextShown) + '"'; }

std::string joined(std::span<const std::string_view> words) {
  std::string result;
  for (const std::string_view word : words) {
    if (!result.empty()) result += ", ";
    result += word;
  }
  return result;
}

std::string_view nearest(std::string_view word, std::span<const std::string_view> known) {
  if (word.empty() || word.size() > kLongestWordCompared) return {};
  std::string_view best;
  std::size_t best_distance = std::max<std::size_t>(1, word.size() / 3) + 1;
  for (const std::string_view candidate : known) {
    if (candidate.size() > kLongestWordCompared) continue;
    const std::size_t distance = edit_distance(word, candidate);
    if (distance < best_distance && distance < candidate.size()) {
      best = candidate;
      best_distance = distance;
    }
  }
  if (!best.empty() || word.size() < 3) return best;
  for (const std::string_view candidate : known)
    if (candidate.starts_with(word)) return candidate;
  return {};
}

std::string did_you_mean(std::string_view word, std::span<const std::string_view> known) {
  const std::string_view meant = nearest(word, known);
  return meant.empty() ? std::string() : "; did you mean \"" + std::string(meant) + "\"?";
}

std::string did_you_mean_one_of(std::string_view word, std::span<const std::string_view> known) {
  constexpr std::size_t kMost = 4;
  constexpr std::size_t kShortestPart = 3;
  Words near;
  if (const std::string_view best = nearest(word, known); !best.empty()) near.push_back(best);
  for (const std::string_view name : known)
    if (near.size() < kMost && word.size() >= kShortestPart && contains_ignoring_case(name, word) &&
        std::find(near.begin(), near.end(), name) == near.end())
      near.push_back(name);
  std::string text;
  for (const std::string_view name : near)
    text += std::string(text.empty()          ? ""
                        : name == near.back() ? " or "
                                              : ", ") +
            '"' + std::string(name) + '"';
  return text.empty() ? text : "; did you mean " + text + "?";
}

}  // namespace quorate::sim::reading
