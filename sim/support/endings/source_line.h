// The line of source that a message names, as failed assertions and sanitizers do.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::reports {

struct SourceLine {
  std::string file;
  std::uint32_t line = 0;  // from 1
};

// Returns the first "path/name.cc:17" in `text`. A file that is not C, C++ or Rust counts only at
// the start of the text.
std::optional<SourceLine> source_line_in(std::string_view text);

// Returns "log.cc:17", without the file's folder.
std::string line_text(const SourceLine& source);

// Parses a location such as "my src/log.go:12", and ignores any text after the line number.
std::optional<SourceLine> source_at(const std::string& place);

}  // namespace quorate::reports
