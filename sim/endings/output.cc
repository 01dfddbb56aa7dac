#include "sim/endings/output.h"

#include <algorithm>
#include <fstream>

#include "reports/source_line.h"

namespace quorate::sim::endings {

Lines split_lines(std::string_view text) {
  Lines lines;
  while (!text.empty()) {
    lines.emplace_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(lines.back().size() + 1, text.size()));
  }
  return lines;
}

std::string Output::text(std::size_t nth) const { return std::string(trimmed((*this)[nth])); }

bool Output::is_indented(std::size_t nth) const {
  return begins_with_any((*this)[nth], {" ", "\t"});
}

std::optional<std::size_t> Output::find(std::size_t from, Marks marks) const {
  for (; from < size(); ++from)
    if (has_any(lines_[from], marks)) return from;
  return {};
}

std::string Output::code_at(std::string_view source) const {
  const std::optional<reports::SourceLine> place = reports::source_line_in(source);
  if (!place || source_folder_.empty()) return {};
  std::ifstream file(place->file.starts_with('/') ? place->file
                                                  : source_folder_ + '/' + place->file);
  std::string code;
  for (std::uint32_t nth = 0; nth < place->line; ++nth)
    if (!std::getline(file, code)) return {};
  return code;
}

bool has_any(std::string_view text, Marks marks) {
  return std::ranges::any_of(marks, [&](auto mark) { return text.find(mark) != text.npos; });
}

bool begins_with_any(std::string_view text, Marks marks) {
  return std::ranges::any_of(marks, [&](auto mark) { return text.starts_with(mark); });
}

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

std::string between(std::string_view text, std::string_view open, std::string_view close) {
  const std::size_t begin = text.find(open);
  if (begin == text.npos) return {};
  text.remove_prefix(begin + open.size());
  return std::string(trimmed(text.substr(0, text.find(close))));
}

std::string without_folder(std::string_view path) {
  return std::string(path.substr(path.rfind('/') + 1));
}

std::string source_in(std::string_view text) {
  const std::optional<reports::SourceLine> source = reports::source_line_in(text);
  return source ? source->file + ':' + std::to_string(source->line) : "";
}

}  // namespace quorate::sim::endings
