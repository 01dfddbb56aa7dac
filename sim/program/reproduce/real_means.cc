#include "sim/program/reproduce/real_means.h"

#include "core/base/add_once.h"
#include "sim/program/reproduce/real_steps.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr const char* kLosesPages = ", and has kept its pages from the disk";

void add_write_back(const RealPlan& plan, std::vector<std::string>& to) {
  for (const RecordedRun::Change& loss : plan.recorded->changes) {
    if (!plan.writes_back || loss.kind != RecordedRun::Change::Kind::power_loss) continue;
    add_once(to, "has chosen which files the kernel writes back before a power loss");
    for (const HarmedFile& file : loss.harmed) {
      if (file.grown_to > 0)
        add_once(to, "has itself put an unsynced part of the end of " + file.path +
                         " on the disk, as the simulated file system had");
      if (!file.kept_pages.empty())
        add_once(to, "has itself put " + reports::counted(file.kept_pages.size(), "unsynced page") +
                         " of " + file.path +
                         " on the disk, as the simulated drive had; a drive may do so");
    }
  }
}

}  // namespace

std::vector<std::string> done_by_kernel(const RealPlan& plan) {
  using enum FaultKind;
  std::vector<std::string> all;
  for (const FaultEntry& fault : plan.scenario.faults) {
    if (fault.fault == crash && !fault.kills)
      add_once(all, "has decided, as ext4, which unsynced data was on the disk at a power loss");
    else if (row_of(fault.fault).is_real_signal)
      add_once(all, "has killed, stopped or paused processes, by real signals");
  }
  return all;
}

std::vector<std::string> done_by_quorate(const RealPlan& plan) {
  using enum FaultKind;
  std::vector<std::string> all;
  for (const auto& [nth, call] : plan.failed_calls)
    add_once(all, "has made " + words_of(call.what) +
                      (call.result > 0                ? " write only a part"
                       : call.error == CallError::eio ? " return EIO"
                                                      : " return ENOSPC") +
                      (call.what.is_sync() ? kLosesPages : ""));
  for (const FaultEntry& fault : plan.scenario.faults) {
    if (fault.fault == fail_sync)
      add_once(all, std::string("has made a sync return EIO") + kLosesPages);
    if (fault.fault == fail_write) add_once(all, "has made a write return EIO");
    if (fault.fault == disk_full)
      add_once(all,
               "has returned ENOSPC from the calls that the simulated disk refused; the real disk "
               "was not full, and a full one may refuse others");
    if (row_of(fault.fault).destroys_data)
      add_once(all, "has changed the files as in the simulation");
    if (fault.fault == slow_disk) add_once(all, "has delayed syncs");
    if ((row_of(fault.fault).takes("peer") && fault.fault != action) ||
        fault.fault == client_partition)
      add_once(all, "has dropped or delayed packets, or reset connections");
  }
  if (!plan.holds.empty()) add_once(all, "has held threads after their calls, as a debugger does");
  if (plan.rounds > 0)
    add_once(all, "has injected the faults in " + reports::counted(plan.rounds, "round") +
                      ", for up to twice as long, and at each node in turn");
  add_write_back(plan, all);
  return all;
}

}  // namespace quorate::sim::program
