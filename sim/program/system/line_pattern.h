// A POSIX extended regular expression, to be found in lines of output.
#pragma once

#include <regex.h>

#include <array>
#include <string>

namespace quorate::sim::program {

class LinePattern {
 public:
  static constexpr int kWithMatch = REG_EXTENDED;

  // An empty one is found nowhere.
  explicit LinePattern(const std::string& pattern, int flags = REG_EXTENDED | REG_NOSUB)
      : is_empty_(pattern.empty()), error_(::regcomp(&compiled_, pattern.c_str(), flags)) {}
  LinePattern(const LinePattern&) = delete;
  LinePattern& operator=(const LinePattern&) = delete;
  ~LinePattern() {
    if (error_ == 0) ::regfree(&compiled_);
  }

  // Empty if the pattern is valid.
  std::string problem() const {
    std::array<char, 100> words{};
    if (error_ != 0) ::regerror(error_, &compiled_, words.data(), words.size());
    return words.data();
  }
  bool is_in(const std::string& line) const {
    return !is_empty_ && error_ == 0 && ::regexec(&compiled_, line.c_str(), 0, nullptr, 0) == 0;
  }
  // The first one, or the empty text. Requires kWithMatch.
  std::string match_in(const std::string& line) const {
    regmatch_t match{};
    if (is_empty_ || error_ != 0 || ::regexec(&compiled_, line.c_str(), 1, &match, 0) != 0)
      return {};
    return {line.begin() + match.rm_so, line.begin() + match.rm_eo};
  }

 private:
  regex_t compiled_{};
  bool is_empty_;
  int error_;
};

}  // namespace quorate::sim::program
