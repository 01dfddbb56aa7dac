// The simulated kernel's surroundings: three models that decide, and two listeners.
#pragma once

#include "sim/linux/kernel/hardware.h"
#include "sim/linux/kernel/kernel_observer.h"
#include "sim/linux/kernel/kernel_trace.h"

namespace quorate::sim::program {

// None is null or owned. The defaults are a calm world that watches nothing.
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
