// The lines that a program has printed, as the readers of its output see them.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

using Lines = std::deque<std::string>;

// A view of lines, which must outlive it. Each line out of range is empty.
class Output {
 public:
  // `source_folder` is where code_at() looks for the program's sources. Empty disables code_at().
  explicit Output(const Lines& lines, std::string source_folder = {})
      : lines_(lines), source_folder_(std::move(source_folder)) {}

  std::size_t size() const { return lines_.size(); }
  std::string_view operator[](std::size_t nth) const {
    return nth < size() ? lines_[nth] : std::string_view();
  }
  // Returns line `nth` without blanks at its ends.
  std::string text(std::size_t nth) const;
  bool is_indented(std::size_t nth) const;
  // Returns the number of the first line at or after `from` that contains one of `marks`.
  std::optional<std::size_t> find(std::size_t from, StringList marks) const;
  // Returns the source code at a location such as "log_test.go:12", or "" if the file is not found.
  std::string code_at(std::string_view source) const;

 private:
  const Lines& lines_;
  std::string source_folder_;
};

// Returns the first source location in `text`, such as "src/log.cc:12", or "".
std::string source_in(std::string_view text);

}  // namespace quorate::sim::endings
