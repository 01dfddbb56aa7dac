#include "sim/store/check/store_checker.h"

namespace quorate::sim {

namespace {

constexpr Clause kClauses[] = {
    {"S1", "nothing that was OK'd is lost"},
    {"S2", "an ack is true"},
    {"S3", "logs agree"},
    {"S4", "reads are true"},
    {"S5", "an unknown fate stays unknown"},
    {"S6", "every wait ends"},
    {"S7", "recovery is honest"},
    {"S8", "a corrupted record is shipped again"},
    {"S9", "buffers are bounded"},
    {"S10", "acks that have arrived are used"},
    {"S11", "answers come in order"},
    {"S12", "one vote, one leader"},
    {"S13", "what is committed stays"},
    {"S14", "the high-water mark is backed"},
    {"S15", "the history is linearizable"},
    {"S16", "a node that can't win starts no generation"},
    {"S17", "a leader has a majority"},
    {"S18", "a snapshot equals the log that it replaces"},
    {"S19", "a refusal has a cause"},
    {"S20", "a sound peer is heard"},
    {"S21", "a stranger does no harm"},
    {"S22", "a costly step has a cause"},
    {"S23", "a node takes its share of requests"},
    {"S25", "a node knows its disk"},
    {"S26", "a vote is earned"},
    {"S27", "an answer counts for its own question"},
    {"S28", "a read is confirmed"},
    {"S29", "space and time are given back"},
    {"S30", "a lost tail is doubted"},
    {"S31", "clusters stay apart"},
    {"S32", "a promise outlives the disk"},
    {"S33", "a leader announces the log that it has"},
    {"S34", "a sync is recorded"},
    {"S35", "a ready node has its data"},
    {"S36", "a fragment is known as one"},
    {"S37", "an only copy stays"},
    {"L1", "the cluster recovers"},
    {"L2", "requests succeed again"},
    {"L3", "a healthy majority commits"},
    {"L4", "no work waits for a timer"},
    {"L5", "a healthy quorum answers promptly"},
    {"L6", "a healed node takes part"},
    {"L7", "a sound leader stays"},
};

}  // namespace

std::span<const Clause> store_clauses() { return kClauses; }

}  // namespace quorate::sim
