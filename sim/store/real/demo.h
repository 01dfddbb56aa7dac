// The base of all demos: a local cluster whose events are printed while a script drives it.
#pragma once

#include <string>

#include "reports/model/result.h"
#include "sim/store/real/local_cluster.h"
#include "sim/store/real/story.h"

namespace quorate::cli {

class Demo {
 public:
  virtual ~Demo() = default;

  // Prints the introduction and runs the script. An unexpected outcome is the result's `failure`.
  // Throws Interrupted, PosixError, and what the sink throws.
  reports::DemoResult play(const std::vector<std::string>& about, const std::string& scenario);

 protected:
  Demo(const ClusterSettings& settings, LineSink sink);

  // Throws ClusterError when the cluster does not do what the demo is meant to show.
  virtual void script() = 0;

  static std::string key_of(std::uint32_t n) { return "record-" + std::to_string(n); }
  static std::string value_of(std::uint32_t n) { return "value-" + std::to_string(n); }
  std::string name(NodeId node) const { return cluster_.name_of(node); }

  void tell(const std::string& line);
  void kill(NodeId node);
  void stop(NodeId node);
  void restart(NodeId node);

  // These waits keep printing the cluster's events.
  RespAnswer await_answer(RespClient& client);
  void await_loss(NodeId observer, NodeId gone);
  void settle();

  reports::DemoResult result_;
  Story story_;
  LocalCluster cluster_;

 private:
  LineSink sink_;
};

}  // namespace quorate::cli
