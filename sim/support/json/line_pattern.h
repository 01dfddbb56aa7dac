// A regular expression of PCRE2, to be found in lines of output.
//
// It works on bytes. A dot matches a line feed, and $ only the end of the text. As in grep, \< and
// \> match the edges of a word, {,5} is a count, and a - after \d, \s or \w begins no range.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bad_input.h"

namespace quorate::sim {

// A search has reached the limit on backtracking, which is the same on every machine.
struct CostlyPattern : BadInput {
  using BadInput::BadInput;
};

// All searches throw CostlyPattern.
class LinePattern {
 public:
  // An empty pattern matches no line.
  explicit LinePattern(const std::string& pattern) : LinePattern(pattern, pattern) {}
  // For a pattern that was made from what the user has `written`, which errors then quote.
  LinePattern(const std::string& pattern, const std::string& written);

  // Empty if the pattern is valid.
  std::string problem() const { return problem_; }
  bool is_in(const std::string& line) const { return !groups_in(line).empty(); }
  // Returns the first match in `line`, or "".
  std::string match_in(const std::string& line) const;
  // Returns the first match, followed by what each group in parentheses has matched, if anything.
  // Empty if there is no match.
  std::vector<std::optional<std::string_view>> groups_in(const std::string& line) const;
  // Returns the index in groups_in() of the group (?<NAME>...). REQUIRES: the pattern has it.
  std::size_t group_named(const std::string& name) const;

  // Returns a pattern that matches exactly `text`.
  static std::string literal(std::string_view text);
  // Returns a valid pattern as `grep -Pz` needs it.
  static std::string for_grep(std::string_view pattern);
  // Returns whether the beginning of a pattern leaves a set of characters open, as "a[bc" does.
  static bool ends_in_brackets(std::string_view beginning);

 private:
  struct Compiled;

  std::shared_ptr<const Compiled> compiled_;  // null if the pattern is empty or wrong
  std::string problem_;
};

}  // namespace quorate::sim
