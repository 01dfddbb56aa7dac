// The functions of FileSystem by which real files show in it, and are copied when they change.
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/file_system.h"

namespace quorate::sim::program {

namespace {

void fill_from(const InstalledFile& real, Inode& copy) {
  copy.origin = &real;
  copy.target = real.target;
  if (S_ISDIR(real.mode)) copy.under = &real;
  if (!S_ISREG(real.mode)) return;
  if (real.size > FileSystem::kMostWritten)
    throw CannotRun(real.path + " is too large to be changed in a run");
  const std::vector<char> bytes = real.items<char>(0, real.size);
  copy.data.write(0, {bytes.data(), bytes.size()});
  copy.durable_data = copy.data;
  if (!bytes.empty()) copy.extents.add(0, bytes.size());
}

}  // namespace

void FileSystem::mount(InodeId id, const InstalledFile& real, bool copies_on_write) {
  Inode& inode = edit(id);
  if (S_ISDIR(real.mode))
    inode.under = &real;
  else
    fill_from(real, inode);
  inode.copies_on_write = copies_on_write && S_ISDIR(real.mode);
  for (const auto& [name, entry] : inode.entries) inode.copied.insert(name);
  copies_[real.number] = id;
  mounts_.push_back(id);
}

InodeId FileSystem::copy_of(const InstalledFile& real) const {
  const auto copy = copies_.find(real.number);
  return copy == copies_.end() ? 0 : copy->second;
}

InodeId FileSystem::nearest_copy(const InstalledFile& real) const {
  if (copies_.empty()) return 0;
  for (const InstalledFile* file = &real; file != nullptr; file = file->parent)
    if (const InodeId copy = copy_of(*file)) return copy;
  return 0;
}

bool FileSystem::may_change(const InstalledFile& real) const {
  const InodeId above = real.parent == nullptr ? 0 : nearest_copy(*real.parent);
  return above != 0 && at(above).copies_on_write;
}

std::vector<const InstalledFile*> FileSystem::changed_originals() const {
  std::vector<const InstalledFile*> all;
  for (const auto& [number, id] : copies_) {
    const Inode& copy = at(id);
    if (copy.under != nullptr && copy.modified_ns != 0)
      all.push_back(copy.under);
    else if (copy.origin != nullptr &&
             (copy.changed_in_tick >= 0 || copy.links == 0 || copy.name != copy.origin->name()))
      all.push_back(copy.origin);
  }
  return all;
}

InodeId FileSystem::copy_up(const InstalledFile& real) {
  if (const InodeId copy = copy_of(real)) return copy;
  if (!may_change(real)) return 0;
  const InodeId directory = copy_up(*real.parent), id = create(real.mode);
  Inode &copy = edit(id), &parent = edit(directory);
  fill_from(real, copy);
  copy.owner = real.owner.value_or(parent.owner);
  copy.links = 1;
  copy.parent = directory;
  copy.name = real.name();
  copy.copies_on_write = S_ISDIR(real.mode);
  parent.copied.insert(copy.name);
  parent.entries[copy.name] = parent.durable_entries[copy.name] = id;
  return copies_[real.number] = id;
}

}  // namespace quorate::sim::program
