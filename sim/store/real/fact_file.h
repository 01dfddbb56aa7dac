// The in-memory file through which the members of a local cluster report their decisions (Facts) to
// the parent process.
//
// All members append to one file, so none ever waits for the reader. Both sides are the same
// executable, so the file holds raw NodeFact structs. A member writes at the end of its turn, when
// its messages may have been answered already: the facts of one node are in order, but an effect on
// one node can precede its cause on another (story.h sorts that out).
#pragma once

#include <quorate/units.h>

#include <vector>

#include "core/base/fd.h"
#include "core/protocol/facts.h"

namespace quorate::cli {

// SIGKILL can cut a write short at the end of a page. The page size is a multiple of this struct's
// size, so no fact is torn.
struct alignas(64) NodeFact {
  NodeId node;
  Time at;  // CLOCK_MONOTONIC, which all processes share
  Fact fact;
};

// A member's side: gathers the facts of a turn and appends them with one write.
class FactWriter {
 public:
  // If `fd` is -1, facts are discarded. Does not take ownership of `fd`.
  explicit FactWriter(int fd) : fd_(fd) {}

  void add(const NodeFact& fact) {
    if (fd_ >= 0) facts_.push_back(fact);
  }
  // After a failed write all further facts are dropped.
  void flush();

 private:
  int fd_;
  std::vector<NodeFact> facts_;
};

// The parent's side. Throws PosixError.
class FactFile {
 public:
  FactFile();

  int fd() const { return fd_.get(); }
  // The facts appended since the last call. Never waits.
  std::vector<NodeFact> read_new();

 private:
  Fd fd_;
  off_t offset_ = 0;
};

}  // namespace quorate::cli
