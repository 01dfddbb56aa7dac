#include "sim/program/simulated/kept_snapshot.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/linux/cpu/page_files.h"
#include "sim/support/workers/usable_processors.h"

namespace quorate::sim::program {

namespace {

// For the simulator itself, the files of a run, and the clients.
constexpr std::uint64_t kBytesBesideNodes = 256 << 20;

// The least recently used comes first. It is never destroyed, as static objects may be in it.
std::vector<KeptSnapshot*>& kept_snapshots() {
  static auto* const all = new std::vector<KeptSnapshot*>;
  return *all;
}

}  // namespace

KeptSnapshot::~KeptSnapshot() { std::erase(kept_snapshots(), this); }

const Snapshot* KeptSnapshot::use() {
  if (!snapshot_) return nullptr;
  std::erase(kept_snapshots(), this);
  kept_snapshots().push_back(this);
  return &*snapshot_;
}

void KeptSnapshot::keep(Snapshot snapshot) {
  snapshot_ = std::move(snapshot);
  use();
  std::vector<KeptSnapshot*>& all = kept_snapshots();
  // The next warm-up needs room for its nodes and for their images.
  const auto needed_bytes = [&all] {
    std::uint64_t kept = PageFile::bytes_of_all(), largest = 0;
    for (const KeptSnapshot* const one : all) {
      const Snapshot::Size size = one->snapshot_ ? one->snapshot_->size() : Snapshot::Size();
      kept += size.beside_page_files;
      largest = std::max(largest, size.of_processes);
    }
    return kept + 2 * largest + kBytesBesideNodes;
  };
  while (all.size() > 1 && std::cmp_greater(needed_bytes(), memory_share())) {
    all.front()->snapshot_.reset();
    all.erase(all.begin());
  }
}

}  // namespace quorate::sim::program
