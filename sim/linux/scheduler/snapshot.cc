#include "sim/linux/scheduler/snapshot.h"

#include "sim/linux/cpu/memory_use.h"

namespace quorate::sim::program {

namespace {

Snapshot::Size size_of_snapshot(const Kernel& kernel,
                                const std::map<std::pair<Party, int>, Image>& images) {
  Snapshot::Size size;
  for (const auto& [whose, image] : images) {
    const std::uint64_t parked =
        image.parked.is_here() ? 0 : MemoryUse::proportional_bytes(image.parked.files().folder());
    size.beside_page_files += parked;
    size.of_processes += parked;
    for (const auto& [at, region] : image.regions) size.of_processes += image.saved.size_of(at);
  }
  for (const auto& [party, machine] : kernel.machines)
    for (InodeId id = FileSystem::kRoot; id < machine.disk.end(); ++id)
      size.beside_page_files += machine.disk.at(id).data.pages().size() * kPage;
  return size;
}

}  // namespace

bool Snapshot::is_possible(const Kernel& kernel) {
  for (const auto& [party, machine] : kernel.machines)
    for (const auto& [pid, process] : machine.processes)
      if (process.space.use_count() > 1) return false;
  return true;
}

Snapshot Snapshot::of(const Kernel& kernel) {
  Snapshot snapshot;
  snapshot.kernel_ = kernel;
  for (auto& [party, machine] : snapshot.kernel_.machines)
    for (auto& [pid, process] : machine.processes)
      if (process.space)
        snapshot.images_[{party, pid}] = std::exchange(process.space, {})->image(true);
  snapshot.size_ = size_of_snapshot(kernel, snapshot.images_);
  return snapshot;
}

Kernel Snapshot::restore() const {
  Kernel kernel = kernel_;
  for (const auto& [party, machine] : kernel.machines) machine.disk.reset_mirrors();
  for (const auto& [whose, image] : images_)
    kernel.machines.at(whose.first).processes.at(whose.second).space =
        std::make_shared<Space>(image, kernel.mechanics);
  return kernel;
}

}  // namespace quorate::sim::program
