// Who waits for a slow reader of the log? Not the node: what can't be taken now is dropped, and how
// many lines that were is said when there is room again.
//
// A descriptor may be a pipe to a program that hangs, or a terminal that is stopped by Ctrl-S. A
// write to it would hold up the loop of the whole node, and it would not even hear SIGTERM. The
// descriptor is not made non-blocking, since others have it, too. A pipe that poll calls writable
// has room for PIPE_BUF bytes; a terminal maybe for one, so it is opened anew, as one that never
// holds up.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/fd.h"

namespace quorate::cli {

class LineOutput {
 public:
  explicit LineOutput(int descriptor);

  // One line: when and who, and what. Once it can't be written any more nothing is (a closed pipe,
  // a full disk), and why has been said on standard error where that makes sense.
  void say(const std::string& head, const std::string& sentence);

 private:
  bool is_free();
  void push();

  int descriptor_;
  Fd terminal_;       // none: it is no terminal
  int fd_;            // of the two the one that is written to; -1: given up
  std::string rest_;  // of a line that could be written in part
  std::uint64_t dropped_ = 0;
};

}  // namespace quorate::cli
