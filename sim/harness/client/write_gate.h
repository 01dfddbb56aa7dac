// Makes clients read a key before they overwrite it, since the write might repair the key unseen.
#pragma once

#include <string_view>

#include "sim/harness/workload/request.h"

namespace quorate::sim {

class WriteGate {
 public:
  virtual ~WriteGate() = default;

  // Returns the key that a client must read instead of sending `write`, or "" if it may send it.
  virtual std::string_view key_to_read_before(const Request& write) const = 0;
  // Returns how long a client waits after `read`, if that has failed or has not let its write pass.
  virtual Duration pause_after(const Request& read) const = 0;
};

}  // namespace quorate::sim
