#include "core/base/tidy/checks.h"

#include <algorithm>
#include <sstream>

namespace quorate::tidy {

namespace {

constexpr int kMaxColumns = 100;
constexpr int kMaxFileLines = 800;  // a class is one file, however long; this is for two things

}  // namespace

Findings line_findings(std::string_view path, const std::string& text) {
  Findings findings;
  std::istringstream lines(text);
  std::string line;
  int number = 0;
  while (std::getline(lines, line)) {
    ++number;
    const auto columns =
        std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xc0) != 0x80; });
    if (columns > kMaxColumns)
      findings.push_back(place(path, number) + std::to_string(columns) + " columns; at most " +
                         std::to_string(kMaxColumns));
  }
  if (number > kMaxFileLines)
    findings.push_back(place(path, number) + std::to_string(number) + " lines; at most " +
                       std::to_string(kMaxFileLines) + ": if it is two things, make it two files");
  return findings;
}

}  // namespace quorate::tidy
