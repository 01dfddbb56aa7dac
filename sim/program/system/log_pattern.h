// A pattern of `log_lines`: a regular expression whose placeholders pick a term, or an index and an
// entry, out of a line.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/support/json/line_pattern.h"

namespace quorate::sim::program {

enum class LogKind : std::uint8_t { leads, applied };
inline constexpr std::array kLogKinds{LogKind::leads, LogKind::applied};

// Returns its key within `log_lines`.
constexpr const char* key_of(LogKind kind) { return kind == LogKind::leads ? "leads" : "applied"; }

class LogPattern {
 public:
  // The views point into the line.
  struct Match {
    std::string_view whole;
    std::uint64_t number = 0;       // {term} or {index}
    std::string_view entry, group;  // empty if the pattern lacks them
  };

  LogPattern(LogKind kind, std::string_view pattern);

  // Returns what is wrong with the pattern, or an empty string. A wrong pattern matches nothing.
  const std::string& problem() const { return problem_; }
  std::optional<Match> match(const std::string& line) const;
  // Returns the total length of the pattern's words that occur in the line, in any case.
  std::uint64_t nearness_of(const std::string& line) const;

 private:
  // The numbers of the groups that stand for one placeholder: one in each alternative that has it.
  using Groups = std::vector<std::string>;  // the names of a placeholder's groups in `compiled_`

  const char* name_of_number() const { return kind_ == LogKind::leads ? "term" : "index"; }
  // Appends the group for "NAME" or "NAME:EXPRESSION" to `expression`, or sets the problem.
  void add_placeholder(std::string_view placeholder, std::string& expression);

  LogKind kind_;
  Groups number_, entry_, group_;
  std::optional<LinePattern> compiled_;
  std::vector<std::string> words_;
  std::string problem_;
};

}  // namespace quorate::sim::program
