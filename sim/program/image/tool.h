// Runs one of the user's tools, such as docker, without a shell.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace quorate::sim::program {

struct ToolResult {
  bool has_succeeded = false;
  std::string output, errors;

  // Its first line of errors that is no warning, for a message.
  std::string complaint() const;
};

// Nothing: there is no such program on the PATH.
std::optional<ToolResult> ask_tool(std::vector<std::string> words);

}  // namespace quorate::sim::program
