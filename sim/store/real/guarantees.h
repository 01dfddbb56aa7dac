// The guarantees that are checked on a real cluster with elections, whichever nodes were leaders.
//
// Each function returns a sentence that describes the violation, without a period, or an empty
// string. The clauses are those of sim/docs/store/guarantees.md.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/store/real/course_clients.h"
#include "sim/store/real/local_cluster.h"

namespace quorate::cli {

// L1: these nodes hold the same log, and it is not empty.
std::string differing_logs(const LocalCluster& cluster, const std::vector<NodeId>& nodes);
// S1: each write that was answered OK is in the log.
std::string lost_write(const Wal& log, std::span<const DoneWrite> done);
// S15: the history is linearizable.
std::string contradiction_in(const std::string& history);

}  // namespace quorate::cli
