#include "reports/text/screen.h"

#include <algorithm>

#include "sim/support/text/utf8.h"

namespace quorate::reports {

namespace {

constexpr std::string_view kEllipsis = "...";

// Workloads make a value long by appending dots.
std::string without_padding(std::string_view text) {
  std::string out;
  for (const char c : printable(text))
    if (c != '.' || !out.ends_with(kEllipsis)) out += c;
  return out;
}

// Returns how many bytes fit into `columns`. A word is split only if it takes half of them.
std::size_t bytes_that_fit(std::string_view text, std::size_t columns) {
  std::size_t end = 0;
  for (; columns > 0 && end < text.size(); --columns) end += first_rune(text.substr(end)).bytes;
  const std::size_t blank = text.rfind(' ', end);
  return end < text.size() && blank != text.npos && blank > end / 2 ? blank : end;
}

}  // namespace

std::string fitted(std::string_view text, std::size_t columns) {
  std::string line = without_padding(text);
  if (columns_of(line) <= columns) return line;
  line.resize(bytes_that_fit(line, columns - std::min(columns, kEllipsis.size())));
  line.erase(line.find_last_not_of(" .,;:") + 1);
  return line.append(kEllipsis);
}

void Screen::row(std::string_view label, std::string_view text, std::size_t most_lines) {
  std::string prefix = padded(label), rest = without_padding(text);
  const std::size_t indent = std::min(columns_of(prefix), columns_ - 1), room = columns_ - indent;
  for (; most_lines > 1 && columns_of(rest) > room; --most_lines) {
    const std::size_t end = bytes_that_fit(rest, room);
    lines_.push_back(prefix + rest.substr(0, end));
    rest.erase(0, rest.find_first_not_of(' ', end));
    prefix.assign(indent, ' ');
  }
  if (!rest.empty()) lines_.push_back(prefix + fitted(rest, room));
}

void Screen::list(std::string_view label, const std::vector<std::string>& items) {
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::string more = "; " + printable(items[i]);
    if (i > 0 && columns_of(lines_.back() + more) <= columns_)
      lines_.back() += more;
    else
      lines_.push_back(fitted(padded(i == 0 ? label : "") + items[i], columns_));
  }
}

void Screen::verbatim(std::string_view label, std::string_view text) {
  if (!text.empty()) lines_.push_back(padded(label) + printable(text));
}

void Screen::truncate(std::size_t most_lines) { lines_.resize(std::min(size(), most_lines)); }

std::string Screen::text() const {
  std::string out;
  for (const std::string& line : lines_) out += line + '\n';
  return out;
}

std::string Screen::padded(std::string_view label) const {
  std::string out = printable(label);
  return out.append(label_columns_ - std::min(label_columns_, columns_of(out)), ' ');
}

}  // namespace quorate::reports
