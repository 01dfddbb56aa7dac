#include "sim/support/endings/source_line.h"

#include <charconv>
#include <filesystem>

#include "sim/support/text/strings.h"

namespace quorate::reports {

namespace {

// Returns the path with which `text` ends. It has a blank only if that is in an existing folder.
std::string_view last_path_in(std::string_view text) {
  text.remove_prefix(text.find_last_of("\t\n([\"'`") + 1);
  const std::size_t word = text.rfind(' ') + 1, root = text.rfind(" /") + 1,
                    slash = text.find('/', word);
  std::error_code none;
  const bool has_blank = root < word && text[root] == '/' && slash != text.npos &&
                         std::filesystem::is_directory(text.substr(root, slash - root), none);
  return text.substr(has_blank ? root : word);
}

}  // namespace

std::optional<SourceLine> source_line_in(std::string_view text) {
  for (auto colon = text.find(':'); colon != text.npos; colon = text.find(':', colon + 1)) {
    std::uint32_t line = 0;
    std::from_chars(text.data() + colon + 1, text.data() + text.size(), line);
    if (line == 0) continue;
    const std::string_view file = last_path_in(text.substr(0, colon));
    const std::size_t dot = file.rfind('.');
    if (file.size() == colon && dot != file.npos && text[dot + 1] >= 'a')
      return SourceLine{std::string(file), line};
    for (const std::string_view ending : {".c", ".cc", ".cpp", ".cxx", ".h", ".hh", ".hpp", ".rs"})
      if (file.ends_with(ending)) return SourceLine{std::string(file), line};
  }
  return {};
}

std::string line_text(const SourceLine& source) {
  return sim::without_folder(source.file) + ':' + std::to_string(source.line);
}

std::optional<SourceLine> source_at(const std::string& place) {
  for (std::size_t colon = 0; (colon = place.find(':', colon + 1)) != place.npos;) {
    std::uint32_t line = 0;
    std::from_chars(place.data() + colon + 1, place.data() + place.size(), line);
    if (line != 0) return SourceLine{place.substr(0, colon), line};
  }
  return {};
}

}  // namespace quorate::reports
