// The exceptions thrown while running a real cluster, and a helper for their messages.
#pragma once

#include <quorate/units.h>

#include <atomic>
#include <stdexcept>
#include <string>

namespace quorate::cli {

// A member is unreachable, has died or did not do what was expected. what() is one line.
class ClusterError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Thrown after Ctrl-C, so that the program cleans up and exits.
class Interrupted : public std::runtime_error {
 public:
  Interrupted() : std::runtime_error("interrupted") {}
};

inline void throw_if_interrupted(const std::atomic<bool>* interrupted) {
  if (interrupted != nullptr && interrupted->load()) throw Interrupted();
}

inline std::string ms_text(Duration span) { return std::to_string(span.us() / 1000) + " ms"; }

}  // namespace quorate::cli
