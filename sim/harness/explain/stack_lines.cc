#include "sim/harness/explain/stack_lines.h"

namespace quorate::sim {

std::vector<std::string> stack_lines(const endings::Frames& frames, std::size_t most) {
  std::vector<std::string> lines;
  bool has_places = false;
  for (const endings::Frame& frame : frames) {
    if (frame.origin == endings::Origin::runtime || lines.size() == most) continue;
    has_places = has_places || frame.source;
    lines.push_back(frame.label);
  }
  if (!lines.empty() && !has_places && most == kCrashFrames)
    lines.emplace_back("(compile with -g for files and lines)");
  return lines;
}

}  // namespace quorate::sim
