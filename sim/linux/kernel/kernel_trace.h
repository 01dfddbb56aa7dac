// The simulated kernel's lines in the trace of a run. A run is the same with and without them.
#pragma once

#include <cstdint>
#include <string>

#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

struct Loss;

// What a line of the trace is about.
enum class Topic : std::uint8_t {
  other,
  change,  // a change to a disk
  sync,
  routine,
  trouble,  // an event that often causes a failure
};

// Its functions may be called only if `is_traced`.
class KernelTrace {
 public:
  virtual ~KernelTrace() = default;

  // Adds a line.
  virtual void note(Party /*machine*/, const std::string& /*text*/, Topic /*topic*/) {}
  // A file has lost changes: by a failed sync if `is_of_sync`, and otherwise by a power loss.
  virtual void note_loss(Party /*machine*/, const Loss& /*loss*/, bool /*is_of_sync*/) {}
  // A connection between two machines has been made, or has ended.
  virtual void note_connection(Party machine, Party /*remote*/, const std::string& text,
                               bool /*is_reset*/) {
    note(machine, text, Topic::routine);
  }
  // Called when bytes enter a link. Returns an id to pass to carried() as `ticket`, or 0.
  virtual std::uint64_t note_message(Party /*from*/, Party /*to*/, const std::string& /*bytes*/,
                                     bool /*is_damaged*/) {
    return 0;
  }
  // The ticket's bytes have arrived or are lost. `is_queued`: their connection is not accepted yet.
  virtual void carried(std::uint64_t /*ticket*/, bool /*has_arrived*/, bool /*is_queued*/) {}
  // Returns the number of the machine's last event in the trace.
  virtual std::uint64_t last_event(Party /*machine*/) const { return 0; }

  bool is_traced = false;
  bool traces_calls = false;
};

}  // namespace quorate::sim::program
