// A regular expression, to be found in lines of output.
//
// The syntax is POSIX extended, with the shorthands that Perl, Python and Go share: \d, \w, \s,
// their capitals, \b, \B, \t, \xHH and (?:...). Constructs that POSIX would interpret differently
// are refused.
#pragma once

#include <regex.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim {

class LinePattern {
 public:
  static constexpr int kWithMatch = REG_EXTENDED;

  // An empty pattern matches no line.
  explicit LinePattern(const std::string& pattern, int flags = REG_EXTENDED | REG_NOSUB);
  LinePattern(const LinePattern&) = delete;
  LinePattern& operator=(const LinePattern&) = delete;
  ~LinePattern() {
    if (is_compiled_) ::regfree(&compiled_);
  }

  // Empty if the pattern is valid.
  std::string problem() const { return problem_; }
  bool is_in(const std::string& line) const {
    return is_compiled_ && ::regexec(&compiled_, line.c_str(), 0, nullptr, 0) == 0;
  }
  // Returns the first match in `line`, or "". Requires the flags kWithMatch.
  std::string match_in(const std::string& line) const {
    regmatch_t match{};
    if (!is_compiled_ || ::regexec(&compiled_, line.c_str(), 1, &match, 0) != 0) return {};
    return {line.begin() + match.rm_so, line.begin() + match.rm_eo};
  }
  // Returns the first match, followed by what each group in parentheses has matched, if anything.
  // Empty if there is no match. Requires kWithMatch.
  std::vector<std::optional<std::string_view>> groups_in(const std::string& line) const;

  // Returns a valid pattern in plain POSIX extended syntax, for other programs to search with.
  static std::string to_posix(std::string_view pattern);
  // Returns how many groups are opened in a pattern, or in its beginning. (?:...) counts, too.
  static std::size_t count_groups(std::string_view pattern);
  // Returns whether the beginning of a pattern leaves a set of characters open, as "a[bc" does.
  static bool ends_in_brackets(std::string_view beginning);

 private:
  regex_t compiled_{};
  bool is_compiled_ = false;
  std::string problem_;
};

}  // namespace quorate::sim
