// Follows the log files of a real node, as `tail -F` does.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/support/text/line_assembler.h"

namespace quorate::sim::program::real {

// It keeps no file open, so the disk can be unmounted at any time.
class LogFiles {
 public:
  // `patterns` are paths in the sandbox, which may have a shell's wildcards. Whatever the files
  // contain now is skipped, since a crash may have damaged it.
  explicit LogFiles(std::vector<std::filesystem::path> patterns = {});

  // Returns the complete lines that were appended since the last call.
  std::vector<std::string> take_lines();

 private:
  struct File {
    std::filesystem::path path;
    ino_t inode = 0;
    off_t size = 0;
  };
  struct Progress {
    off_t offset = 0;
    LineAssembler lines;
  };

  std::vector<File> find_files() const;

  std::vector<std::filesystem::path> patterns_;
  std::map<ino_t, Progress> progress_;  // by inode, so that a renamed file is not read again
};

}  // namespace quorate::sim::program::real
