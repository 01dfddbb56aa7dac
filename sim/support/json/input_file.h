// A file or a pipe that a user has named, open for reading.
#pragma once

#include <cstddef>
#include <string>

#include "core/base/fd.h"

namespace quorate::sim::reading {

// Every call may throw ScenarioError "name: cause".
class InputFile {
 public:
  explicit InputFile(std::string path);
  // Reads standard input. Avoids std::cin, which treats a signal or an error as the end of input.
  InputFile() : name_("standard input") {}

  // The next `most` bytes; fewer only at the end of the file.
  std::string read(std::size_t most);
  const std::string& name() const { return name_; }

 private:
  std::string name_;
  Fd fd_;                   // closed for standard input
  bool is_at_end_ = false;  // remembered, because a terminal reports the end only once
};

}  // namespace quorate::sim::reading
