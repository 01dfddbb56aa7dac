// The simulated kernel's hooks: three models that decide delays and faults, and two listeners.
#pragma once

#include "sim/linux/kernel/hardware.h"
#include "sim/linux/kernel/kernel_observer.h"
#include "sim/linux/kernel/kernel_trace.h"

namespace quorate::sim::program {

// The pointers are never null, and own nothing. The defaults inject no faults and record nothing.
struct KernelHooks {
  LinkModel* links = calm<LinkModel>();
  DiskModel* disks = calm<DiskModel>();
  TimeModel* timing = calm<TimeModel>();
  KernelObserver* observer = calm<KernelObserver>();
  KernelTrace* trace = calm<KernelTrace>();

 private:
  template <class Hook>
  static Hook* calm() {
    static Hook defaults;
    return &defaults;
  }
};

}  // namespace quorate::sim::program
