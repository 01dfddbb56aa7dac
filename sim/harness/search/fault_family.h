// The family under which a sweep's report counts each kind of fault.
#pragma once

#include "reports/model/fault_counts.h"
#include "sim/harness/spec/fault_kinds.h"

namespace quorate::sim {

constexpr reports::FaultFamily fault_family(FaultKind kind) {
  using Family = reports::FaultFamily;
  switch (kind) {
    case FaultKind::crash:
    case FaultKind::power_cut:
    case FaultKind::stop:
    case FaultKind::upgrade:
    case FaultKind::kill_process:
    case FaultKind::client_crash: return Family::crash;
    case FaultKind::partition:
    case FaultKind::cut:
    case FaultKind::black_hole:
    case FaultKind::drop:
    case FaultKind::churn:
    case FaultKind::seesaw:
    case FaultKind::strand:
    case FaultKind::client_partition: return Family::partition;
    case FaultKind::corrupt:
    case FaultKind::inject_ack:
    case FaultKind::damage_disk:
    case FaultKind::wipe_disk:
    case FaultKind::foreign_folder: return Family::corruption;
    case FaultKind::delay:
    case FaultKind::hold:
    case FaultKind::late_news:
    case FaultKind::congestion:
    case FaultKind::slow_disk:
    case FaultKind::slow_node: return Family::delay;
    case FaultKind::pause:
    case FaultKind::freeze:
    case FaultKind::stall:
    case FaultKind::preemption:
    case FaultKind::client_pause: return Family::pause;
    case FaultKind::disk_full:
    case FaultKind::fail_sync:
    case FaultKind::fail_read:
    case FaultKind::fail_write:
    case FaultKind::fail_call: return Family::io_error;
    case FaultKind::clock_step:
    case FaultKind::wake_up: return Family::clock;
    case FaultKind::action: break;
  }
  return Family::action;
}

}  // namespace quorate::sim
