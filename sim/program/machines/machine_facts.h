// What the test may ask about the machines of a run.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

// The number of processes for each program or command line.
using ProcessCounts = std::map<std::string, std::size_t>;

// A process of a known test framework (known_frameworks.h) that has failed.
struct FailedFramework {
  std::vector<std::string> words;  // its command line
  bool is_under_bash = false;
};

class MachineFacts {
 public:
  virtual ~MachineFacts() = default;

  // Returns whether any of the node's own commands has a process.
  virtual bool is_running(NodeId node) const = 0;
  // Returns the processes of the node's own commands.
  virtual ProcessCounts processes_of(NodeId node) const = 0;
  // Returns whether a client's present command has made a socket that can reach other machines.
  virtual bool has_used_network(Party machine) const = 0;
  // Returns whether the node's programs have changed its disk since the set-up.
  virtual bool has_written(NodeId node) const = 0;
  // Returns the time by which TCP has retransmitted what the partitions have blocked.
  virtual Time connections_resume_at() const = 0;
  // Returns the end of the client's last pause.
  virtual Time paused_until(Party client) const = 0;

  // ---- what only a simulator can see; the defaults are for a backend that can't

  // Returns whether the node has written more than scratch files.
  virtual bool has_data(NodeId node) const { return has_written(node); }
  // Returns whether the node listened on a socket before its last start, but has not since. Unless
  // `has_waited`, also returns true if it accepted connections before that start, but has not
  // since. Returns false if this is unknown.
  virtual bool has_given_up_serving(NodeId /*node*/, bool /*has_waited*/) const { return false; }
  // Returns a clause that says why a run has no verdict, such as "; the programs have asked for
  // ...", or an empty string.
  virtual std::string caveat() const { return {}; }
  // Returns whether a program on the machine was refused a call that the simulator lacks, and has
  // not been seen to do without it.
  virtual bool may_need_more(Party /*machine*/) const { return false; }
  // Returns the first framework that has failed in the machine's latest copy of `test`, or in
  // `finally`, and whose command line has not succeeded since.
  virtual std::optional<FailedFramework> failed_framework(Party /*machine*/) const { return {}; }
};

}  // namespace quorate::sim::program
