// The last few lines of all processes of a machine, for an error message where there is no trace.
#pragma once

#include <deque>
#include <string>
#include <string_view>

namespace quorate::sim::program {

class OutputTail {
 public:
  void hear(std::string_view process, std::string_view line);
  // Returns the lines, each indented and preceded by a line feed. If they begin in the middle of a
  // failure's report, such as in its stack, the report's headline comes first.
  std::string text() const;

 private:
  std::deque<std::string> lines_;
  std::deque<std::string> processes_;  // the process that has printed each line
};

}  // namespace quorate::sim::program
