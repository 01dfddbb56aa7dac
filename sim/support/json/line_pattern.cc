#include "sim/support/json/line_pattern.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <string_view>

#include "sim/support/json/parse_number.h"

namespace quorate::sim {

namespace {

// Rewrites a pattern for regcomp().
class PosixPattern {
 public:
  // `needs_match`: it matters where a match ends, and not only whether there is one.
  PosixPattern(std::string_view pattern, bool needs_match)
      : rest_(pattern), needs_match_(needs_match) {
    if (pattern.find('\b') != pattern.npos)
      problem = R"(it has a backspace; in JSON the end of a word is "\\b")";
    while (!rest_.empty() && problem.empty()) read_part();
  }

  std::string text;
  std::size_t groups = 0;
  bool ends_in_brackets = false;
  std::string problem;  // empty: there is none

 private:
  struct Shorthand {
    char letter;
    std::string_view members;  // as they stand in brackets
  };
  static constexpr std::array<Shorthand, 3> kClasses{
      {{'d', "0-9"}, {'w', "[:alnum:]_"}, {'s', "[:space:]"}}};
  static constexpr std::array<Shorthand, 5> kControls{
      {{'t', "\t"}, {'n', "\n"}, {'r', "\r"}, {'f', "\f"}, {'e', "\x1b"}}};

  // Empty if the table lacks that letter.
  static std::string members_of(const auto& table, int letter) {
    const auto row = std::ranges::find(table, letter, &Shorthand::letter);
    return row == table.end() ? "" : std::string(row->members);
  }
  // As it stands in brackets, where a backslash escapes nothing.
  static std::string member(char byte) {
    const bool is_special = std::string_view("[]^-").find(byte) != std::string_view::npos;
    return is_special ? std::string{'[', '.', byte, '.', ']'} : std::string(1, byte);
  }

  std::string_view take(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  bool skip(std::string_view part) { return rest_.starts_with(part) && !take(part.size()).empty(); }
  void refuse(const std::string& what) { problem = what + " is not supported"; }

  void read_part() {
    if (rest_.size() > 1 && skip("\\")) return read_escape();
    if (skip("[")) return read_brackets();
    if (skip("(?:")) {
      has_unnumbered_group_ = true;
      text += '(';
      ++groups;
      return;
    }
    if (rest_.starts_with("(?")) return refuse(std::string(take(3)));
    const char first = take(1).front();
    text += first;
    if (first == '(') ++groups;
    const bool repeats = std::string_view("*+?}").find(first) != std::string_view::npos;
    if (repeats && skip("?") && needs_match_) refuse(std::string("the lazy ") + first + '?');
  }

  // After the backslash.
  void read_escape() {
    const auto letter = static_cast<unsigned char>(rest_.front());
    const bool is_reference = letter >= '1' && letter <= '9';
    if (is_reference && has_unnumbered_group_) return refuse("a backreference after (?:");
    if (std::isalnum(letter) == 0 || is_reference || letter == 'b' || letter == 'B') {
      text.append("\\").append(take(1));
    } else if (const std::string all = members_of(kClasses, std::tolower(letter)); !all.empty()) {
      take(1);
      text += (std::isupper(letter) != 0 ? "[^" : "[") + all + ']';
    } else {
      text += '[' + read_escaped_members() + ']';
    }
  }

  // After the backslash. Returns what it stands for in brackets.
  std::string read_escaped_members() {
    const char letter = take(1).front();
    if (std::isalnum(static_cast<unsigned char>(letter)) == 0) return member(letter);
    if (letter == 'x' && rest_.size() >= 2)
      if (const auto code = parse_number<unsigned>(take(2), 16); code.value_or(0) != 0)
        return member(static_cast<char>(*code));
    const std::string members = members_of(kClasses, letter) + members_of(kControls, letter);
    const bool works_outside = std::string_view("DWSbB").find(letter) != std::string_view::npos;
    if (members.empty()) refuse(std::string{'\\', letter} + (works_outside ? " in brackets" : ""));
    return members;
  }

  // After the opening bracket.
  void read_brackets() {
    text += skip("^") ? "[^" : "[";
    if (skip("]")) text += ']';
    while (!rest_.empty() && rest_.front() != ']' && problem.empty()) {
      if (rest_.starts_with("[:") || rest_.starts_with("[.") || rest_.starts_with("[=")) {
        const std::size_t end = rest_.find(std::string{rest_[1], ']'}, 2);
        text += take(end == rest_.npos ? 1 : end + 2);
      } else if (is_escape_in_brackets()) {
        const bool is_class = !members_of(kClasses, rest_[1]).empty();
        take(1);
        text += read_escaped_members();
        if (is_class && skip("-")) text += member('-');  // a class begins no range
      } else {
        text += take(1);
      }
    }
    ends_in_brackets = rest_.empty();
    text += take(1);
  }

  // POSIX writes a backslash as [\], and Perl a bracket as [\]].
  bool is_escape_in_brackets() const {
    if (rest_.size() < 2 || rest_.front() != '\\') return false;
    return rest_[1] != ']' || rest_.find(']', 2) < first_unescaped_opening();
  }
  std::size_t first_unescaped_opening() const {
    std::size_t at = rest_.find('[');
    while (at != rest_.npos && rest_[at - 1] == '\\') at = rest_.find('[', at + 1);
    return at;
  }

  std::string_view rest_;
  bool needs_match_;
  bool has_unnumbered_group_ = false;
};

}  // namespace

LinePattern::LinePattern(const std::string& pattern, int flags) {
  const PosixPattern posix(pattern, (flags & REG_NOSUB) == 0);
  problem_ = posix.problem;
  if (pattern.empty() || !problem_.empty()) return;
  const int error = ::regcomp(&compiled_, posix.text.c_str(), flags);
  is_compiled_ = error == 0;
  std::array<char, 100> words{};
  if (!is_compiled_) ::regerror(error, &compiled_, words.data(), words.size());
  problem_ = words.data();
}

std::vector<std::optional<std::string_view>> LinePattern::groups_in(const std::string& line) const {
  std::vector<regmatch_t> matches(compiled_.re_nsub + 1);
  if (!is_compiled_ || ::regexec(&compiled_, line.c_str(), matches.size(), matches.data(), 0) != 0)
    return {};
  std::vector<std::optional<std::string_view>> groups(matches.size());
  for (std::size_t nth = 0; nth < matches.size(); ++nth)
    if (const auto [begin, end] = matches[nth]; begin >= 0)
      groups[nth].emplace(line.data() + begin, line.data() + end);
  return groups;
}

std::string LinePattern::to_posix(std::string_view pattern) {
  return PosixPattern(pattern, /*needs_match=*/false).text;
}

std::size_t LinePattern::count_groups(std::string_view pattern) {
  return PosixPattern(pattern, /*needs_match=*/false).groups;
}

bool LinePattern::ends_in_brackets(std::string_view beginning) {
  return PosixPattern(beginning, /*needs_match=*/false).ends_in_brackets;
}

}  // namespace quorate::sim
