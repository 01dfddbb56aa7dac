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

// The first "path/name.cc:17" in the text. A file of another language counts only at its start.
std::optional<SourceLine> source_line_in(std::string_view text);

// Reads a place such as "my src/log.go:12", and ignores what follows its line.
std::optional<SourceLine> source_at(const std::string& place);

}  // namespace quorate::reports
