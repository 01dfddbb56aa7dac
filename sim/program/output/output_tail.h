// The last few lines of all processes of a machine, for an error message where there is no trace.
#pragma once

#include <deque>
#include <string>
#include <string_view>

namespace quorate::sim::program {

class OutputTail {
 public:
  void hear(std::string_view process, std::string_view line);
  // Returns the lines, each indented and preceded by a line feed.
  std::string text() const;

 private:
  std::deque<std::string> lines_;
};

}  // namespace quorate::sim::program
