// The layout of the short reports, which must fit on one screen.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::reports {

// A failure should take about 24 lines, but more are better than a missing cause.
inline constexpr std::size_t kScreenLines = 33;
inline constexpr std::size_t kScreenColumns = 100;

// Returns the text as one printable line of at most `columns`, with "..." where it is cut. The
// padding of long values is abbreviated first.
std::string fitted(std::string_view text, std::size_t columns);

// Lines of a limited width. All text that is added becomes printable.
class Screen {
 public:
  // `label_columns` is the width of the labels of rows.
  explicit Screen(std::size_t columns, std::size_t label_columns = 0)
      : columns_(columns), label_columns_(label_columns) {}

  // Adds the label, and beside it the text on at most `most_lines` lines. Ignores an empty text.
  void row(std::string_view label, std::string_view text, std::size_t most_lines = 1);
  // Adds a row that is wrapped, and not cut unless it would fill half a screen.
  void wrap(std::string_view label, std::string_view text) { row(label, text, kScreenLines / 2); }
  // Adds a row of items, and breaks lines only between them.
  void list(std::string_view label, const std::vector<std::string>& items);
  // Adds a row that is never cut or wrapped, such as a command or a path. Ignores an empty text.
  void verbatim(std::string_view label, std::string_view text);
  void append(const Screen& other) {
    lines_.insert(lines_.end(), other.lines_.begin(), other.lines_.end());
  }
  void truncate(std::size_t most_lines);

  std::size_t size() const { return lines_.size(); }
  std::string text() const;

 private:
  std::string padded(std::string_view label) const;

  std::size_t columns_, label_columns_;
  std::vector<std::string> lines_;
};

}  // namespace quorate::reports
