// A list of names with their descriptions, one line for each.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/support/text/utf8.h"

namespace quorate::reports {

// Each description is cut to what fits. A very long name does not indent the other rows.
inline std::string name_list(const std::vector<std::pair<std::string, std::string>>& rows,
                             std::size_t columns) {
  constexpr std::string_view kMore = " ...";
  constexpr std::size_t kWidestName = 32;
  std::size_t width = 0;
  for (const auto& [name, about] : rows)
    width = std::max(width, std::min(name.size(), kWidestName));
  std::string text;
  for (const auto& [name, about] : rows) {
    const std::size_t gap = 2 + width - std::min(width, name.size());
    std::string line = printable(name + std::string(gap, ' ') + about);
    if (line.size() > columns)
      line = line.substr(0, line.rfind(' ', std::max(columns - kMore.size(), name.size())))
                 .append(kMore);
    text += line + '\n';
  }
  return text;
}

}  // namespace quorate::reports
