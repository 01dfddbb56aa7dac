// What a cluster can tell about the cause of a violation, beyond the events of the run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/clue.h"
#include "reports/model/difference.h"
#include "reports/model/short_story.h"
#include "sim/harness/spec/node_set.h"
#include "sim/harness/world/seen_threads.h"

namespace quorate::sim {

struct FailureDetails {
  std::vector<HeldThread> holds;
  std::vector<ThreadWait> waits;                   // where the threads of a hung cluster wait
  std::vector<reports::Clue> trail;                // what happened to RunOptions::followed_value
  std::optional<std::vector<std::string>> output;  // if set, reported instead of the run's events
  std::uint64_t focus = 0;  // the event at which things went wrong; 0: it is not known
  // The nodes that have the followed value in a file at the end, and those that ever had it in one.
  NodeSet have_value = 0, had_value = 0;
  // Full stacks, including idle threads; only for a FailureMatch.
  std::vector<CodeStack> all_stacks = {};
  bool is_deadlock = false;          // none of `waits` can end
  bool has_lossy_datagrams = false;  // nodes have sent datagrams that the network may lose
  std::vector<reports::ShortStory::Node> nodes = {};  // only if the run has no verdict
  std::string first_data = {};            // describes the data with which the run began, if any
  reports::Differences differences = {};  // see Cluster::differences()
};

}  // namespace quorate::sim
