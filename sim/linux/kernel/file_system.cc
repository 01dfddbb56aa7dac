// What each sync makes durable, beyond the rules of the manual. All of this follows ext4.
//
// - An fsync() after overwrites within 4 ms of the previous write finds the modification time
//   unchanged. So it commits the journal only up to the change that gave the file its name.
// - An fdatasync() after mere overwrites commits the journal only up to the file's creation.
// - An overwrite with O_DIRECT is durable after the next sync of any file, which flushes the
//   drive's cache. A write to new blocks with O_DIRECT is durable once the journal is committed.
// - Stores to a shared mapping are noticed within 5 s, and from then on count as writes.
// - A failed sync is also reported to each other open descriptor of the file, and by syncfs(). Its
//   data still reaches the disk if the file has a writable mapping.
#include "sim/linux/kernel/file_system.h"

#include <sys/stat.h>

#include <algorithm>
#include <optional>
#include <set>

#include "core/base/check.h"
#include "core/base/mix.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/invariants.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kSector = 512;
constexpr Duration kKernelTick = milliseconds(4), kWriteOut = milliseconds(1);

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
// written after a lost truncation, unlike a lost extension, went to other blocks. Only the first
// `committed` changes can have new blocks or a new size.
void keep_in_any_order(Inode& file, InodeId id, const PowerLoss& loss, std::size_t committed) {
  const std::size_t count = file.unsynced.size(), sized = survivors(loss, id, committed);
  const std::uint64_t unit = loss.unordered_bytes;
  std::uint64_t size = file.durable_data.size(), seen_size = size;  // the latter by readers
  for (std::size_t i = 0; i < count; ++i) {
    const Inode::Change& change = file.unsynced[i];
    const bool extends = change.is_resize && change.offset >= seen_size;
    seen_size =
        change.is_resize ? change.offset : std::max(seen_size, change.offset + change.bytes.size());
    if (extends && i >= sized) continue;
    if (change.is_resize && i >= sized) {
      // It has cleared the rest of its last page in place.
      if (survivors(loss, ~std::uint64_t{id} << 1, 1) > 0)
        file.durable_data.write(change.offset,
                                std::string(page_up(change.offset) - change.offset, '\0'));
      break;
    }
    if (change.is_resize) file.durable_data.resize(size = change.offset);
    const std::uint64_t end = change.offset + change.bytes.size();
    if (i < sized) size = std::max(size, end);
    // Within the last page, which has its block, a write changes the size at once.
    if (i == sized && i < committed && change.offset < page_up(size) && end > page_up(size) &&
        survivors(loss, ~std::uint64_t{id}, 1) > 0)
      size = page_up(size);
    for (std::uint64_t done = 0; done < change.bytes.size();) {
      const std::uint64_t at = change.offset + done;
      const std::string_view part = std::string_view(change.bytes).substr(done, unit - at % unit);
      if ((i < committed || file.durable_data.pages().contains(page_down(at))) &&
          i < survivors(loss, (std::uint64_t{id} << 40) + at / unit + 1, count))
        file.durable_data.write(at, part);
      done += part.size();
    }
  }
  file.durable_data.resize(size);
}

// Linux writes whole pages, so a write also saves what a failed sync has left in its pages.
void add_failed_pages(Inode& file, Inode::Change& write) {
  if (file.failed_pages.empty() || write.bytes.empty()) return;
  const auto cached = [&file](std::uint64_t begin, std::uint64_t end) {
    std::string bytes(end - begin, '\0');
    file.data.read(begin, bytes);
    return bytes;
  };
  const std::uint64_t first = page_down(write.offset), end = write.offset + write.bytes.size();
  if (file.failed_pages.contains(page_down(end - 1)))
    write.bytes += cached(end, std::clamp(file.data.size(), end, page_up(end)));
  if (file.failed_pages.contains(first)) {
    write.bytes.insert(0, cached(first, write.offset));
    write.offset = first;
  }
  file.failed_pages.erase(file.failed_pages.lower_bound(first), file.failed_pages.lower_bound(end));
}

// Nothing: they are equal as far as both go.
std::optional<std::uint64_t> first_difference(const Contents& a, const Contents& b) {
  std::optional<std::uint64_t> first;
  const std::uint64_t size = std::min(a.size(), b.size());
  for (const auto& [one, other] : {std::pair{&a, &b}, {&b, &a}})
    for (const auto& [at, page] : one->pages()) {
      const auto same = other->pages().find(at);
      if (at >= first.value_or(size)) break;
      if (same != other->pages().end() && same->second == page) continue;
      Contents::Page there{};
      other->read(at, there);
      if (there == *page) continue;
      const std::uint64_t differs = at + (std::ranges::mismatch(*page, there).in1 - page->begin());
      if (differs < std::min(at + kPage, first.value_or(size))) first = differs;
    }
  return first;
}

std::vector<std::uint64_t> overwritten_pages(const Contents& before, const Contents& after) {
  std::vector<std::uint64_t> offsets;
  for (const auto& [at, page] : before.pages())
    if (const auto later = after.pages().find(at);
        later != after.pages().end() && later->second != page)
      offsets.push_back(at);
  return offsets;
}

// What a power loss has made of a file. Empty: it has left all of it.
std::string damage_of(const Contents& before, const Contents& after) {
  std::string words;
  if (before.size() != after.size())
    words = "had " + reports::counted(before.size(), "byte") + " and now has " +
            reports::grouped(after.size());
  if (const std::optional<std::uint64_t> at = first_difference(before, after)) {
    char byte = 0;
    after.read(*at, {&byte, 1});
    words += (words.empty() ? "keeps its " + reports::counted(after.size(), "byte") + ", but has "
                            : ", with ") +
             (byte == 0 ? "zeros" : "old data") + " at byte " + reports::grouped(*at);
  } else if (after.size() > before.size()) {  // a truncation is undone
    char byte = 0;
    after.read(before.size(), {&byte, 1});
    if (byte == 0) words += ", with zeros at byte " + reports::grouped(before.size());
  }
  return words;
}

}  // namespace

FileSystem::FileSystem() : inodes_(1) {
  Inode& root = edit(create(S_IFDIR | 0755));
  root.parent = kRoot;
  root.links = 1;
}

Inode& FileSystem::edit(InodeId id) {
  if (is_shared(id)) return (*shared_)[id - kSharedRoot];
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

// Commands from a README often keep their data below /tmp, and so may the project itself. But each
// JVM has its statistics there.
bool FileSystem::is_scratch(InodeId id) const {
  const std::string path = path_of(id);
  if (!project_folder.empty()) return path.starts_with("/tmp/hsperfdata_");
  return path.starts_with("/tmp/") || path.starts_with("/var/tmp/");
}

// ---- names

InodeId FileSystem::create(std::uint32_t mode, InodeId directory) {
  if (is_shared(directory)) {
    const auto id = static_cast<InodeId>(kSharedRoot + shared_->size());
    Inode& inode = shared_->emplace_back();
    inode.mode = mode;
    inode.number = id;
    inode.is_in_memory = true;
    return id;
  }
  Inode& inode = *inodes_.emplace_back(std::make_shared<Inode>());
  inode.mode = mode;
  inode.number =
      free_numbers_.empty() ? end() - 1 : free_numbers_.extract(free_numbers_.begin()).value();
  return end() - 1;
}

void FileSystem::share(std::shared_ptr<SharedFiles> files, InodeId directory,
                       const std::string& name) {
  shared_ = std::move(files);
  if (shared_->empty()) {
    Inode& root = edit(create(S_IFDIR | 0777, kSharedRoot));
    root.links = 1;
    root.parent = directory;
    root.name = name;
  }
  edit(directory).entries[name] = kSharedRoot;
}

// On the strict disk its name may come back beside the next file with that number. A mapped file
// and a working directory may still be in use.
void FileSystem::release(InodeId id, bool is_mapped) {
  if (is_shared(id)) return;  // another machine may have it open
  edit(id).extents = {};
  edit(id).is_released = true;
  if (is_mapped) return;
  edit(id).mirror.reset();
  edit(id).may_have_stores = false;
  if (!is_strict && !S_ISDIR(at(id).mode)) free_numbers_.insert(at(id).number);
}

void FileSystem::link(InodeId directory, const std::string& name, InodeId id, Time now) {
  change_name({0, now, id, 0, directory, {}, name});
}

void FileSystem::unlink(InodeId directory, const std::string& name, Time now) {
  change_name({0, now, at(directory).entries.at(name), directory, 0, name, {}});
}

void FileSystem::rename(InodeId from, const std::string& old_name, InodeId to,
                        const std::string& new_name, Time now) {
  Record record{0, now, at(from).entries.at(old_name), from, to, old_name, new_name};
  // ext4 writes out a file that replaces another, if it lacks blocks: its option auto_da_alloc.
  if (!is_strict && at(to).entries.contains(new_name)) {
    const Mark data = mark(record.id, {}, now);
    record.writes_out = std::ranges::any_of(at(record.id).unsynced, &Inode::Change::needs_blocks);
    if (record.writes_out) record.data = data;
  }
  change_name(std::move(record));
}

void FileSystem::exchange(InodeId from, const std::string& old_name, InodeId to,
                          const std::string& new_name, Time now) {
  change_name({0,
               now,
               at(from).entries.at(old_name),
               from,
               to,
               old_name,
               new_name,
               {},
               at(to).entries.at(new_name)});
}

void FileSystem::change_name(Record record) {
  edit(record.id).named_by = record.number = ++changes_made_;
  if (at(record.id).created_by == 0) edit(record.id).created_by = record.number;
  const auto give = [&](InodeId directory, const std::string& name, InodeId id) {
    if (const InodeId replaced = std::exchange(edit(directory).entries[name], id); replaced != 0)
      --edit(replaced).links;
    Inode& inode = edit(id);
    ++inode.links;
    inode.parent = directory;
    inode.name = name;
    inode.named_by = record.number;
  };
  if (record.from != 0) {
    edit(record.from).entries.erase(record.old_name);
    --edit(record.id).links;
  }
  if (record.to != 0) give(record.to, record.new_name, record.id);
  if (record.exchanged != 0) give(record.from, record.old_name, record.exchanged);
  if (!is_shared(record.id)) journal_.push_back(std::move(record));
}

// ---- bytes

std::size_t FileSystem::read(InodeId id, std::uint64_t offset, std::span<char> to) const {
  const Inode& file = at(id);
  if (offset >= file.data.size()) return 0;
  to = to.first(std::min<std::uint64_t>(to.size(), file.data.size() - offset));
  file.mirror ? file.mirror->read(offset, to) : file.data.read(offset, to);
  return to.size();
}

void FileSystem::write(InodeId id, std::uint64_t offset, std::string bytes, Time now) {
  if (at(id).mirror) at(id).mirror->write(offset, bytes);
  change_data(id, {now, offset, std::move(bytes)});
}

void FileSystem::resize(InodeId id, std::uint64_t size, Time now) {
  if (at(id).mirror) at(id).mirror->resize(size);
  if (size == 0 && at(id).data.size() > 0) edit(id).is_rewritten = true;
  change_data(id, {now, size, {}, true});
  add_to_journal({.file = id, .changes = changes_made_, .scope = {.end = 0}}, now);  // no bytes
}

void FileSystem::shorten_last_write(InodeId id, std::uint64_t kept, Contents before) {
  Inode& file = edit(id);
  Inode::Change& write = file.unsynced.back();
  const std::uint64_t cut = write.offset + kept, end = write.offset + write.bytes.size();
  write.bytes.resize(kept);
  apply(write, before);
  file.data = std::move(before);
  if (!file.mirror) return;
  std::string old(std::clamp(file.data.size(), cut, end) - cut, '\0');
  file.data.read(cut, old);
  file.mirror->write(cut, old);
  file.mirror->resize(file.data.size());
}

// Whole pages are taken from the file by the journal. The edges are written like any other bytes.
void FileSystem::fill_with_zeros(InodeId id, std::uint64_t begin, std::uint64_t end, Time now) {
  static constexpr Contents::Page kZeros{};
  collect_mapped_writes(id, now);
  const Contents& data = edit(id).data;
  end = std::min(end, data.size());
  for (auto page = data.pages().lower_bound(page_down(begin));
       begin < end && page != data.pages().end() && page->first < end; ++page) {
    const std::uint64_t from = std::max(begin, page->first);
    const std::string_view zeros(kZeros.data(), std::min(end, page->first + kPage) - from);
    // A log may punch its whole dropped prefix again and again.
    if (std::string_view(page->second->data() + from % kPage, zeros.size()) != zeros)
      write(id, from, std::string(zeros), now);
  }
  const Scope pages{.begin = page_up(begin), .end = page_down(end)};
  if (pages.begin < pages.end) add_to_journal({id, ++changes_made_, 0, pages}, now);
}

void FileSystem::change_data(InodeId id, Inode::Change change) {
  if ((written_ += change.bytes.size()) > kMostWritten)
    throw CannotRun("a node writes more than 1 GiB in one run, which is the simulator's limit");
  Inode& file = edit(id);
  change.number = ++changes_made_;
  const auto shape = [&] { return std::pair(file.data.size(), file.data.pages().size()); };
  const auto before = shape();
  const auto [begin, end] = file.extent_of(change.offset, change.bytes.size());
  // Pages of zeros are not stored, so only the extents show that those fill a hole.
  const std::uint64_t inner_end = std::max(begin, std::min(end, file.data.size()));
  const bool fills_hole = file.extents.bytes_within(begin, inner_end) < inner_end - begin;
  if (!change.is_resize) file.extents.add(begin, end);
  if (change.is_resize && change.offset <= file.data.size())
    file.extents.remove(change.offset, UINT64_MAX);
  apply(change, file.data);
  change.is_journaled = change.is_resize || fills_hole || shape() != before;
  change.needs_blocks = shape().second > before.second;
  const std::int64_t tick = change.at.us() / kKernelTick.us();
  change.has_new_time = std::exchange(file.changed_in_tick, tick) != tick;
  add_failed_pages(file, change);
  if (!is_shared(id)) file.unsynced.push_back(std::move(change));
}

// ---- mapped files

const Mirror& FileSystem::mirror(InodeId id) {
  if (!at(id).mirror) edit(id).mirror = std::make_shared<Mirror>(at(id).data);
  has_mirrors_ = true;
  return *at(id).mirror;
}

void FileSystem::collect_stores(Time stored_at) {
  for (InodeId id = kRoot; id < inodes_.size(); ++id)
    if (at(id).mirror && at(id).links > 0 && !at(id).is_in_memory)
      collect_mapped_writes(id, stored_at);
}

void FileSystem::drop_mirrors(Time stored_at) {
  for (InodeId id = kRoot; id < inodes_.size(); ++id) {
    if (!at(id).mirror) continue;
    if (at(id).links > 0) collect_mapped_writes(id, stored_at);
    edit(id).mirror.reset();
    edit(id).may_have_stores = false;
  }
  has_mirrors_ = false;
}

void FileSystem::reset_mirrors() const {
  for (const auto& inode : inodes_)
    if (inode && inode->mirror) inode->mirror->assign(inode->data);
}

void FileSystem::collect_mapped_writes(InodeId id, Time now) {
  // bbolt, LMDB and the store map their files only for reading. Comparing those at each sync took
  // most of a run with a log of 10 MB.
  if (!at(id).may_have_stores) return;
  const Inode& file = edit(id);
  file.mirror->find_changes(file.data, [&](std::uint64_t offset, std::string_view bytes) {
    change_data(id, {now, offset, std::string(bytes)});
  });
}

// ---- syncs

// ext4 commits its journal as far as the file is in it. fdatasync() does not wait for the file's
// new time, nor for a rename.
FileSystem::Mark FileSystem::mark(InodeId id, Scope scope, Time now) {
  collect_mapped_writes(id, now);
  const Inode& file = at(id);
  scope.begin = page_down(scope.begin);
  if (scope.end != UINT64_MAX) scope.end = page_up(scope.end);
  const auto commits = [&](const auto& change) {
    if (!change.is_resize && change.offset >= scope.end) return false;
    return change.is_journaled || (change.has_new_time && !scope.is_data_only);
  };
  const bool commits_all = S_ISDIR(file.mode) || std::ranges::any_of(file.unsynced, commits);
  const std::uint64_t name = scope.is_data_only ? file.created_by : file.named_by;
  return {id, changes_made_, commits_all ? changes_made_ : name, scope, 0, now};
}

// If it fails, the size still changes: that is in the journal, which has not failed.
void FileSystem::settle(const Mark& up_to, bool fails) {
  if (at(up_to.file).unsynced.empty()) return;
  Inode& file = edit(up_to.file);
  Contents& durable = file.durable_data;
  std::vector<Inode::Change> left;  // outside of the scope
  auto one = file.unsynced.begin();
  for (; one != file.unsynced.end() && one->number <= up_to.changes; ++one) {
    if (one->is_resize) {
      durable.resize(one->offset);
      std::erase_if(left, [&](const auto& earlier) { return earlier.offset >= one->offset; });
      for (Inode::Change& earlier : left)
        earlier.bytes.resize(std::min(earlier.bytes.size(), one->offset - earlier.offset));
      continue;
    }
    const std::uint64_t end = one->offset + one->bytes.size();
    const std::uint64_t from = std::clamp(up_to.scope.begin, one->offset, end);
    const std::uint64_t to = std::clamp(up_to.scope.end, one->offset, end);
    if (from == to) {
      left.push_back(std::move(*one));
      continue;
    }
    if (fails) {
      durable.resize(std::max(durable.size(), to));
      for (std::uint64_t page = page_down(from); page < to; page += kPage)
        file.failed_pages.insert(page);
    } else {
      const std::string_view bytes = one->bytes;
      durable.write_sharing(from, bytes.substr(from - one->offset, to - from), file.data);
    }
    for (const auto& [first, size] : {std::pair{one->offset, from - one->offset}, {to, end - to}})
      if (size > 0)
        left.push_back({one->at, first, one->bytes.substr(first - one->offset, size), false,
                        one->is_journaled, one->number, one->needs_blocks});
  }
  file.unsynced.insert(file.unsynced.erase(file.unsynced.begin(), one),
                       std::make_move_iterator(left.begin()), std::make_move_iterator(left.end()));
}

void FileSystem::settle(const Record& record) {
  if (record.from != 0) edit(record.from).durable_entries.erase(record.old_name);
  if (record.to != 0) edit(record.to).durable_entries[record.new_name] = record.id;
  if (record.exchanged != 0) edit(record.from).durable_entries[record.old_name] = record.exchanged;
  if (record.data) settle(*record.data);
}

void FileSystem::add_to_journal(const Mark& data, Time now) {
  if (is_shared(data.file)) return;
  if (!is_strict) journal_.push_back({changes_made_, now, data.file, 0, 0, {}, {}, data});
}

void FileSystem::commit(std::uint64_t up_to) {
  auto one = journal_.begin();
  for (; one != journal_.end() && one->number <= up_to; ++one) settle(*one);
  journal_.erase(journal_.begin(), one);
}

// A rename between two directories is atomic, so it takes along what came before it in the other.
void FileSystem::sync_directory(InodeId id, std::uint64_t up_to) {
  std::set<InodeId> synced{id};
  std::set<std::uint64_t> numbers;
  for (auto one = journal_.rbegin(); one != journal_.rend(); ++one) {
    if (one->number > up_to || !(synced.contains(one->from) || synced.contains(one->to))) continue;
    numbers.insert(one->number);
    if (one->from != 0 && one->to != 0) synced.insert({one->from, one->to});
  }
  for (const Record& record : journal_)
    if (numbers.contains(record.number)) settle(record);
  std::erase_if(journal_, [&](const Record& record) { return numbers.contains(record.number); });
}

// A commit does not wait for them. Such a file has its size, but until the next commit a
// power loss that keeps pages in any order may leave zeros in it.
void FileSystem::overtake_write_outs(const Mark& sync) {
  for (std::size_t nth = 0; nth < journal_.size() && journal_[nth].number <= sync.journal; ++nth) {
    Record& record = journal_[nth];
    if (!record.writes_out || record.at + kWriteOut <= sync.began_at) continue;
    const Mark data = std::exchange(record.data, {}).value();
    settle({.file = data.file, .changes = data.changes, .scope = {.end = 0}});
    Inode& file = edit(data.file);
    for (const Inode::Change& write : file.unsynced)
      if (write.number <= data.changes)
        file.durable_data.resize(
            std::max(file.durable_data.size(), write.offset + write.bytes.size()));
    ++changes_made_;
    add_to_journal(data, sync.began_at);
    journal_.back().is_overtaken = true;
  }
}

void FileSystem::sync(const Mark& up_to) {
  settle(up_to);
  overtake_write_outs(up_to);
  if (!at(up_to.file).is_in_memory) flush_drive(up_to.changes);
  if (!is_strict)
    commit(up_to.journal);
  else if (S_ISDIR(at(up_to.file).mode))
    sync_directory(up_to.file, up_to.journal);
  const std::vector<Inode::Change>& left = at(up_to.file).unsynced;
  if (up_to.scope.begin == 0 && up_to.scope.end == UINT64_MAX)
    QUORATE_CHECK(left.empty() || left.front().number > up_to.changes || left.front().bytes.empty(),
                  "a sync covers all earlier writes to its file");
}

void FileSystem::fail_sync(const Mark& up_to) {
  settle(up_to, true);
  Inode& file = edit(up_to.file);
  file.has_failed_sync = true;
  for (Inode::Change& later : file.unsynced) add_failed_pages(file, later);
}

void FileSystem::show_disk(InodeId id, std::uint64_t offset, std::span<char> bytes) const {
  const Inode& file = at(id);
  const std::uint64_t end = offset + bytes.size();
  for (auto page = file.failed_pages.lower_bound(page_down(offset));
       page != file.failed_pages.end() && *page < end; ++page) {
    const std::uint64_t from = std::max(*page, offset), to = std::min(*page + kPage, end);
    const std::span<char> part = bytes.subspan(from - offset, to - from);
    std::ranges::fill(part, '\0');
    file.durable_data.read(from, part.first(std::clamp(file.durable_data.size(), from, to) - from));
  }
}

void FileSystem::drop_failed_page(InodeId id, std::uint64_t page) {
  std::string bytes(std::clamp(at(id).data.size(), page, page + kPage) - page, '\0');
  if (bytes.empty()) return;
  show_disk(id, page, bytes);
  Inode& file = edit(id);
  file.data.write(page, bytes);
  if (file.mirror) file.mirror->write(page, bytes);
  file.failed_pages.erase(page);
}

void FileSystem::sync_all(Time now) {
  commit(changes_made_);
  for (InodeId id = kRoot; id < inodes_.size(); ++id) settle(mark(id, {}, now));
  drive_cache_.clear();
}

void FileSystem::drop_released_contents() {
  for (InodeId id = kRoot; id < end(); ++id)
    if (at(id).is_released && at(id).links == 0 && !at(id).mirror)
      edit(id).data = edit(id).durable_data = {};
}

// ext4 writes a file out when it is closed after a truncation to nothing: auto_da_alloc again.
void FileSystem::close(InodeId id, Time now) {
  if (!at(id).is_rewritten) return;
  edit(id).is_rewritten = false;
  if (is_strict || at(id).unsynced.empty()) return;
  add_to_journal({id, ++changes_made_}, now);
  journal_.back().writes_out = true;
}

// ---- direct writes

// The write can't be durable without the file's size and blocks as they are now.
FileSystem::Mark FileSystem::mark_direct(InodeId id, std::uint64_t offset,
                                         std::uint64_t size) const {
  const std::vector<Inode::Change>& all = at(id).unsynced;
  const auto last = std::ranges::find_if(all.rbegin(), all.rend(), &Inode::Change::is_journaled);
  return {id, changes_made_, last == all.rend() ? 0 : last->number, {true, offset, offset + size}};
}

// An overwrite only needs a flush of the drive. New blocks belong to the file once the journal says
// so.
void FileSystem::complete_direct(const Mark& write, Time now) {
  if (is_strict) return;
  ++changes_made_;
  if (write.journal == write.changes)
    add_to_journal(write, now);
  else
    drive_cache_[changes_made_] = write;
}

void FileSystem::flush_drive(std::uint64_t up_to) {
  while (!drive_cache_.empty() && drive_cache_.begin()->first <= up_to) {
    const Mark write = drive_cache_.extract(drive_cache_.begin()).mapped();
    commit(write.journal);
    settle(write);
  }
}

// ---- power loss

std::vector<Loss> FileSystem::lose_power(const PowerLoss& loss, Time now) {
  std::uint64_t committed = 0;
  for (const Record& record : journal_) {
    if (record.at + kWriteBack <= now) committed = record.number;
    if (record.is_overtaken && loss.unordered_bytes == 0) settle(record);
  }
  commit(committed);
  if (is_strict)
    keep_names_by_directory(loss);
  else if (const std::size_t kept = survivors(loss, 0, journal_.size()); kept > 0)
    committed = journal_[kept - 1].number;
  commit(committed);
  flush_drive(committed);  // as each commit does
  drive_cache_.clear();
  assert_synced_names();
  std::vector<Loss> lost;
  for (InodeId id = kRoot; id < inodes_.size(); ++id) lose_data(id, loss, now, lost);
  for (const Record& record : std::exchange(journal_, {})) {
    if (record.from == 0 && record.to == 0) continue;
    // A file that has come and gone since the last sync.
    if (record.to == 0 ? !at(record.from).durable_entries.contains(record.old_name)
                       : record.from == 0 && at(record.id).links == 0)
      continue;
    const std::string from = path_of(record.from) + '/' + record.old_name;
    const std::string to = path_of(record.to) + '/' + record.new_name;
    lost.push_back({record.id, (record.from == 0 ? "the name " + to
                                : record.to == 0 ? "the removal of " + from
                                                 : "the rename of " + from + " to " + to) +
                                   ", as its directory was not synced"});
  }
  for (InodeId id = kRoot + 1; id < inodes_.size(); ++id)
    if (at(id).links > 0) edit(id).links = 0;
  free_numbers_.clear();
  reopen(kRoot);
  return lost;
}

// Each directory keeps its changes up to a point of its own. Those that are lost stay in the list.
void FileSystem::keep_names_by_directory(const PowerLoss& loss) {
  std::map<InodeId, std::size_t> left;
  for (const Record& record : journal_)
    for (const InodeId directory : std::set{record.from, record.to}) ++left[directory];
  for (auto& [directory, count] : left) count = survivors(loss, directory, count);
  for (Record& record : std::exchange(journal_, {})) {
    std::set directories{record.from, record.to};
    directories.erase(0);
    const bool survives =
        std::ranges::all_of(directories, [&](InodeId one) { return left[one] > 0; });
    for (const InodeId one : directories) left[one] = survives ? left[one] - 1 : 0;
    survives ? settle(record) : journal_.push_back(std::move(record));
  }
}

void FileSystem::lose_data(InodeId id, const PowerLoss& loss, Time now, std::vector<Loss>& lost) {
  if (at(id).data.size() + at(id).unsynced.size() == 0) return;
  Inode& file = edit(id);
  std::uint64_t written_back = 0;
  for (const Inode::Change& change : file.unsynced)
    if (change.at + kWriteBack <= now) written_back = change.number;
  settle(Mark{id, written_back});
  const SyncedBytes promised(file);
  const auto is_uncommitted = [&](const Inode::Change& change) {
    return change.is_journaled && change.number >= journal_.front().number;
  };
  const std::size_t committed =
      is_strict || journal_.empty()
          ? file.unsynced.size()
          : std::ranges::find_if(file.unsynced, is_uncommitted) - file.unsynced.begin();
  const Contents synced = file.unsynced.empty() ? Contents() : file.durable_data;
  if (loss.unordered_bytes == 0) {
    file.unsynced.resize(committed);
    keep_in_order(file, id, loss);
  } else {
    keep_in_any_order(file, id, loss, committed);
  }
  promised.assert_kept(file.data, file.durable_data);
  const bool was_on_disk = file.links > 0 && file.parent != 0 && !file.is_in_memory;
  if (const std::string words = was_on_disk ? damage_of(file.data, file.durable_data) : "";
      !words.empty())
    lost.push_back({id, "unsynced changes of " + path_of(id) + ", which " + words,
                    overwritten_pages(synced, file.durable_data)});
  file.data = file.durable_data;
  file.unsynced.clear();
  file.failed_pages.clear();
  file.has_failed_sync = false;
  for (const auto& [offset, page] : file.data.pages())  // a removal or truncation may be undone
    file.extents.add(offset, std::min(offset + kPage, file.data.size()));
}

// Requires that the journal has just the changes that a power loss undoes.
void FileSystem::assert_synced_names() const {
  std::set<InodeId> unsynced;
  for (const Record& record : journal_) unsynced.insert({record.from, record.to});
  for (InodeId id = kRoot; id < inodes_.size(); ++id) {
    const Inode& file = at(id);
    if (file.links == 0 || !file.is_stored() || file.parent == 0 || unsynced.contains(file.parent))
      continue;
    const auto is_in = [&](const Inode::Entries& entries) {
      const auto found = entries.find(file.name);
      return found != entries.end() && found->second == id;
    };
    QUORATE_CHECK(is_in(at(file.parent).entries) == is_in(at(file.parent).durable_entries),
                  "a synced name survives a power loss");
  }
}

void FileSystem::reopen(InodeId directory) {
  Inode& opened = edit(directory);
  if (opened.is_in_memory)
    std::erase_if(opened.durable_entries,
                  [this](const auto& entry) { return !at(entry.second).is_mount_point; });
  opened.entries = opened.durable_entries;
  for (const auto& [name, id] : opened.entries) {
    Inode& inode = edit(id);
    inode.parent = directory;
    inode.name = name;
    if (++inode.links == 1 && S_ISDIR(inode.mode)) reopen(id);
  }
}

}  // namespace quorate::sim::program
