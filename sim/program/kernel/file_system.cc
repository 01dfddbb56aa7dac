#include "sim/program/kernel/file_system.h"

#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "core/base/mix.h"
#include "reports/words.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kSector = 512;

void apply(const Inode::Change& change, Contents& to) {
  change.is_resize ? to.resize(change.offset) : to.write(change.offset, change.bytes);
}

// How many of `count` changes have reached the disk. `whose` makes the draw their own.
std::size_t survivors(const PowerLoss& loss, std::uint64_t whose, std::size_t count) {
  const std::uint64_t bits = mix(loss.noise + mix(whose));
  if (count == 0 || loss.survives_percent == 0) return 0;
  return static_cast<std::int64_t>(bits % 100) < loss.survives_percent ? count : bits / 100 % count;
}

// The changes up to some point, and a part of the write after it.
void keep_in_order(Inode& file, InodeId id, const PowerLoss& loss) {
  const std::size_t kept = survivors(loss, id, file.unsynced.size());
  for (std::size_t i = 0; i < kept; ++i) apply(file.unsynced[i], file.durable_data);
  if (kept == file.unsynced.size() || loss.survives_percent == 0) return;
  const Inode::Change& next = file.unsynced[kept];
  const std::uint64_t unit = loss.is_torn ? kSector : kPage;
  const std::uint64_t end =
      (next.offset + mix(loss.noise + id) % (next.bytes.size() + 1)) / unit * unit;
  if (end > next.offset)
    file.durable_data.write(next.offset, std::string_view(next.bytes).substr(0, end - next.offset));
}

// The size is as it was at some point, and each block as it was at a point of its own. What was
// written after a lost truncation went to other blocks.
void keep_in_any_order(Inode& file, InodeId id, const PowerLoss& loss) {
  const std::size_t count = file.unsynced.size(), sized = survivors(loss, id, count);
  const std::uint64_t unit = loss.unordered_bytes;
  std::uint64_t size = file.durable_data.size();
  for (std::size_t i = 0; i < count; ++i) {
    const Inode::Change& change = file.unsynced[i];
    if (change.is_resize && i >= sized) break;
    if (change.is_resize) file.durable_data.resize(size = change.offset);
    if (i < sized) size = std::max(size, change.offset + change.bytes.size());
    for (std::uint64_t done = 0; done < change.bytes.size();) {
      const std::uint64_t at = change.offset + done;
      const std::string_view part = std::string_view(change.bytes).substr(done, unit - at % unit);
      if (i < survivors(loss, (std::uint64_t{id} << 40) + at / unit + 1, count))
        file.durable_data.write(at, part);
      done += part.size();
    }
  }
  file.durable_data.resize(size);
}

bool are_equal(const Contents& a, const Contents& b) {
  const auto same = [](const auto& x, const auto& y) {
    return x.first == y.first && *x.second == *y.second;
  };
  return a.size() == b.size() && std::ranges::equal(a.pages(), b.pages(), same);
}

}  // namespace

FileSystem::FileSystem() : inodes_(1) {
  Inode& root = edit(create(S_IFDIR | 0755, {}));
  root.parent = kRoot;
  root.links = 1;
}

Inode& FileSystem::edit(InodeId id) {
  if (inodes_[id].use_count() > 1) inodes_[id] = std::make_shared<Inode>(*inodes_[id]);
  return *inodes_[id];
}

std::string FileSystem::path_of(InodeId id) const {
  std::string path;
  // The parents that a power loss has left behind in deleted directories can form a circle.
  for (std::size_t depth = 0; id > kRoot && depth < inodes_.size(); id = at(id).parent, ++depth)
    path.insert(0, '/' + at(id).name);
  return path.empty() ? "/" : path;
}

// ---- names

InodeId FileSystem::create(std::uint32_t mode, Time now) {
  Inode& inode = *inodes_.emplace_back(std::make_shared<Inode>());
  inode.mode = mode;
  inode.modified_at = now;
  return static_cast<InodeId>(inodes_.size() - 1);
}

void FileSystem::link(InodeId directory, const std::string& name, InodeId id, Time now) {
  change_name({0, now, id, 0, directory, {}, name});
}

void FileSystem::unlink(InodeId directory, const std::string& name, Time now) {
  change_name({0, now, at(directory).entries.at(name), directory, 0, name, {}});
}

void FileSystem::rename(InodeId from, const std::string& old_name, InodeId to,
                        const std::string& new_name, Time now) {
  change_name({0, now, at(from).entries.at(old_name), from, to, old_name, new_name});
}

void FileSystem::change_name(Rename rename) {
  if (rename.from != 0) {
    edit(rename.from).entries.erase(rename.old_name);
    edit(rename.from).modified_at = rename.at;
    --edit(rename.id).links;
  }
  if (rename.to != 0) {
    const InodeId replaced = std::exchange(edit(rename.to).entries[rename.new_name], rename.id);
    if (replaced != 0) --edit(replaced).links;
    edit(rename.to).modified_at = rename.at;
    Inode& inode = edit(rename.id);
    ++inode.links;
    inode.parent = rename.to;
    inode.name = rename.new_name;
  }
  rename.number = ++renames_made_;
  renames_.push_back(std::move(rename));
}

// ---- bytes

std::size_t FileSystem::read(InodeId id, std::uint64_t offset, std::span<char> to) const {
  const Inode& file = at(id);
  if (offset >= file.data.size()) return 0;
  to = to.first(std::min<std::uint64_t>(to.size(), file.data.size() - offset));
  file.mirror ? file.mirror->read(offset, to) : file.data.read(offset, to);
  return to.size();
}

void FileSystem::write(InodeId id, std::uint64_t offset, std::string_view bytes, Time now) {
  if (at(id).mirror) at(id).mirror->write(offset, bytes);
  change_data(id, {now, false, offset, std::string(bytes)});
}

void FileSystem::resize(InodeId id, std::uint64_t size, Time now) {
  if (at(id).mirror) at(id).mirror->resize(size);
  change_data(id, {now, true, size, {}});
}

void FileSystem::change_data(InodeId id, Inode::Change change) {
  if ((written_ += change.bytes.size()) > kMostWritten)
    throw CannotRun("a node writes more than 1 GiB in one run, which is the simulator's limit");
  Inode& file = edit(id);
  apply(change, file.data);
  file.modified_at = change.at;
  file.unsynced.push_back(std::move(change));
}

// ---- mapped files

const Mirror& FileSystem::mirror(InodeId id) {
  if (!at(id).mirror) edit(id).mirror = std::make_shared<Mirror>(at(id).data);
  return *at(id).mirror;
}

void FileSystem::drop_mirrors(Time now) {
  for (InodeId id = kRoot; id < inodes_.size(); ++id) {
    if (!at(id).mirror) continue;
    if (at(id).links > 0) collect_mapped_writes(id, now);
    edit(id).mirror.reset();
  }
}

void FileSystem::reset_mirrors() const {
  for (const auto& inode : inodes_)
    if (inode && inode->mirror) inode->mirror->assign(inode->data);
}

void FileSystem::collect_mapped_writes(InodeId id, Time now) {
  if (!at(id).mirror) return;
  const Inode& file = edit(id);
  file.mirror->find_changes(file.data, [&](std::uint64_t offset, std::string_view bytes) {
    change_data(id, {now, false, offset, std::string(bytes)});
  });
}

// ---- syncs

FileSystem::Mark FileSystem::mark(InodeId id, Time now) {
  collect_mapped_writes(id, now);
  return {at(id).settled + at(id).unsynced.size(), renames_made_};
}

void FileSystem::settle(Inode& file, std::uint64_t changes) {
  if (changes <= file.settled) return;
  const auto end = file.unsynced.begin() + (changes - std::exchange(file.settled, changes));
  std::for_each(file.unsynced.begin(), end, [&](auto& one) { apply(one, file.durable_data); });
  file.unsynced.erase(file.unsynced.begin(), end);
}

void FileSystem::settle(const Rename& rename) {
  if (rename.from != 0) edit(rename.from).durable_entries.erase(rename.old_name);
  if (rename.to != 0) edit(rename.to).durable_entries[rename.new_name] = rename.id;
}

// A rename between two directories is atomic, so it takes along what came before it in the other.
void FileSystem::sync_directory(InodeId id, std::uint64_t up_to) {
  std::set<InodeId> synced{id};
  std::set<std::uint64_t> numbers;
  for (auto one = renames_.rbegin(); one != renames_.rend(); ++one) {
    if (one->number > up_to || !(synced.contains(one->from) || synced.contains(one->to))) continue;
    numbers.insert(one->number);
    if (one->from != 0 && one->to != 0) synced.insert({one->from, one->to});
  }
  for (const Rename& rename : renames_)
    if (numbers.contains(rename.number)) settle(rename);
  std::erase_if(renames_, [&](const Rename& rename) { return numbers.contains(rename.number); });
}

void FileSystem::sync(InodeId id, Mark up_to, bool with_name) {
  if (S_ISDIR(at(id).mode))
    sync_directory(id, up_to.renames);
  else
    settle(edit(id), up_to.changes);
  for (; with_name && id > kRoot && at(id).links > 0; id = at(id).parent)
    sync_directory(at(id).parent, up_to.renames);
}

// The size is in the file system's journal, which has not failed.
void FileSystem::fail_sync(InodeId id, Mark up_to) {
  Inode& file = edit(id);
  std::uint64_t size = file.durable_data.size();
  for (std::uint64_t i = 0; file.settled + i < up_to.changes; ++i) {
    Inode::Change& change = file.unsynced[i];
    size = change.is_resize ? change.offset : std::max(size, change.offset + change.bytes.size());
    change = {change.at, true, size, {}};
  }
  settle(file, up_to.changes);
}

void FileSystem::sync_all(Time now) {
  for (const Rename& rename : renames_) settle(rename);
  renames_.clear();
  for (InodeId id = kRoot; id < inodes_.size(); ++id)
    if (const Mark all = mark(id, now); all.changes > at(id).settled) settle(edit(id), all.changes);
}

// ---- power loss

std::vector<std::string> FileSystem::lose_power(const PowerLoss& loss, Time now) {
  std::vector<std::string> lost;
  for (InodeId id = kRoot; id < inodes_.size(); ++id) lose_data(id, loss, now, lost);
  lose_names(loss, now, lost);
  for (InodeId id = kRoot + 1; id < inodes_.size(); ++id) edit(id).links = 0;
  reopen(kRoot);
  return lost;
}

void FileSystem::lose_data(InodeId id, const PowerLoss& loss, Time now,
                           std::vector<std::string>& lost) {
  if (!S_ISREG(at(id).mode) || mark(id, now).changes == 0) return;
  Inode& file = edit(id);
  const auto is_old = [now](const Inode::Change& change) { return change.at + kWriteBack <= now; };
  settle(file, file.settled + std::ranges::count_if(file.unsynced, is_old));
  loss.unordered_bytes == 0 ? keep_in_order(file, id, loss) : keep_in_any_order(file, id, loss);
  if (file.links > 0 && !are_equal(file.data, file.durable_data))
    lost.push_back("unsynced changes of " + path_of(id) + ", which had " +
                   reports::counted(file.data.size(), "byte") + " and now has " +
                   reports::grouped(file.durable_data.size()));
  file.data = file.durable_data;
  file.unsynced.clear();
  file.settled = 0;
}

// Each directory keeps its changes up to some point.
void FileSystem::lose_names(const PowerLoss& loss, Time now, std::vector<std::string>& lost) {
  std::map<InodeId, std::size_t> left;
  for (const Rename& rename : renames_)
    for (const InodeId directory : std::set{rename.from, rename.to})
      left[directory] += rename.at + kWriteBack > now ? 1 : 0;
  for (auto& [directory, count] : left) count = survivors(loss, directory, count);
  for (const Rename& rename : renames_) {
    std::set directories{rename.from, rename.to};
    directories.erase(0);
    const bool is_old = rename.at + kWriteBack <= now;
    const bool survives =
        is_old || std::ranges::all_of(directories, [&](InodeId one) { return left[one] > 0; });
    if (!is_old)
      for (const InodeId one : directories) left[one] = survives ? left[one] - 1 : 0;
    if (survives) {
      settle(rename);
      continue;
    }
    const std::string from = path_of(rename.from) + '/' + rename.old_name;
    const std::string to = path_of(rename.to) + '/' + rename.new_name;
    lost.push_back((rename.from == 0 ? "the name " + to
                    : rename.to == 0 ? "the removal of " + from
                                     : "the rename of " + from + " to " + to) +
                   ", as its directory was not synced");
  }
  renames_.clear();
}

void FileSystem::reopen(InodeId directory) {
  Inode& opened = edit(directory);
  if (opened.is_in_memory) opened.durable_entries.clear();
  opened.entries = opened.durable_entries;
  for (const auto& [name, id] : opened.entries) {
    Inode& inode = edit(id);
    inode.parent = directory;
    inode.name = name;
    if (++inode.links == 1 && S_ISDIR(inode.mode)) reopen(id);
  }
}

}  // namespace quorate::sim::program
