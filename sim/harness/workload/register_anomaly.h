// Classifies a non-linearizable register history as a stale read, a lost write and so on.
//
// A read that misses a write is a stale read. It gets a graver name only if there is evidence,
// since the run may end before anything shows whether the write is lost permanently.
#pragma once

#include <quorate/units.h>

#include <optional>
#include <span>

#include "core/base/ids.h"
#include "sim/harness/linear/history.h"

namespace quorate::sim::workload {

// What is known of an operation beside its request and answer.
struct OperationSpan {
  std::uint32_t client = 0;
  Time began_at;
  Time ended_at;
  bool is_final = false;
  NodeId node = {};          // the node that answered
  std::uint32_t life = 0;    // how often that node had gone down by then
  bool spans_crash = false;  // the node went down meanwhile, maybe after it had answered
};

struct RegisterAnomaly {
  enum class Kind : std::uint8_t {
    stale_read,
    lost_write,     // no later read finds the write, and a final read misses it
    came_back,      // a node that had shown the newer write returns to the older one
    refused_write,  // a read finds a write that was reported as failed
    invented_value,
  };

  Kind kind = Kind::stale_read;
  linear::OpId read = 0;               // the wrong read, or a cas that has swapped
  linear::OpId found = linear::kNone;  // the write whose value `read` has found
  // A write or read with another value, which had ended before `read` began.
  linear::OpId newer = linear::kNone;
  // The write is lost; or no later read finds it, and the node that misses it once had it.
  bool may_be_lost = false;
  bool is_found_later = false;  // a read that has ended after `read` began has found the write
};

// Classifies a `contradiction` that linear::Judge has found. Returns nothing if no kind fits, the
// key has updates, or the value that was read has several possible writers.
std::optional<RegisterAnomaly> anomaly_in(const linear::History& history,
                                          std::span<const OperationSpan> spans,
                                          std::span<const linear::OpId> contradiction);

}  // namespace quorate::sim::workload
