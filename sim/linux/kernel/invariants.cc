#include "sim/linux/kernel/invariants.h"

#include <algorithm>
#include <cstring>
#include <map>

#include "core/base/check.h"
#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

SyncedBytes::SyncedBytes(const Inode& file)
    : size_(file.unsynced.empty() ? file.data.size() : file.durable_data.size()) {
  for (const Inode::Change& change : file.unsynced) {
    if (change.is_resize) size_ = std::min(size_, change.offset);
    if (!change.bytes.empty()) unsynced_.add(change.offset, change.offset + change.bytes.size());
  }
  if (file.has_failed_sync) size_ = 0;  // Linux then promises nothing.
}

void SyncedBytes::assert_kept(const Contents& seen, const Contents& left) const {
  static constexpr Contents::Page kHole{};
  QUORATE_CHECK(left.size() >= size_, "a file's synced size survives a power loss");
  for (const auto& [at, page] : seen.pages()) {
    if (at >= size_) break;
    const std::uint64_t end = std::min(at + kPage, size_);
    if (unsynced_.bytes_within(at, end) > 0) continue;
    const auto found = left.pages().find(at);
    const Contents::Page& kept = found == left.pages().end() ? kHole : *found->second;
    QUORATE_CHECK(&kept == page.get() || std::memcmp(kept.data(), page->data(), end - at) == 0,
                  "synced bytes survive a power loss");
  }
}

void assert_references(const Machine& machine) {
  std::map<FileNumber, int> references;
  for (const auto& [pid, process] : machine.processes)
    for (const Descriptor& descriptor : process.descriptors) ++references[descriptor.file];
  for (const auto& [id, thread] : machine.threads)
    for (const HeldFile& held : thread.wait.held) ++references[held.file];
  for (const auto& [number, count] : references)
    QUORATE_CHECK(number == 0 || machine.files.contains(number), "a file in use is open");
  for (const auto& [number, file] : machine.files)
    QUORATE_CHECK(file.descriptors == references[number] ||
                      (file.descriptors > references[number] && machine.has_loose_references),
                  "an open file counts its references");
}

}  // namespace quorate::sim::program
