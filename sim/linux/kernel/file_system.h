// A machine's disk: the files that readers see, their durable state, and the unsynced changes.
//
// A sync of a file makes its bytes and size durable. As on ext4, changes of names and sizes reach
// the disk in the order of one journal, and a sync commits that journal. With `is_strict` there is
// no journal: each file and each directory needs a sync of its own. sim/docs/reference/machine.md
// says which unsynced changes survive a power loss. Copies of a file system are cheap, and share
// only the memory of mapped files (mirror.h) and the SharedFiles.
//
// A truncation clears the rest of its last page in place. With `disk.page_sectors`, that page may
// survive while the new size is lost, so that synced bytes return as zeros.
//
// With `disk.page_sectors`, ext4's protection of a replaced file (auto_da_alloc) has a gap: when
// the sync of another file commits the journal within 1 ms of the rename or close, the file may
// have zeros until the next commit.
#pragma once

#include <quorate/units.h>
#include <sys/stat.h>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/linux/kernel/contents.h"
#include "sim/linux/kernel/extents.h"
#include "sim/linux/kernel/installed_files.h"
#include "sim/linux/kernel/mirror.h"

namespace quorate::sim::program {

using InodeId = std::uint32_t;  // 0: none

inline constexpr std::uint32_t kUser = 1000;  // the user and group id on a machine without an image

// The files of /dev, /proc and /sys that are not plain text.
enum class Special : std::uint8_t {
  none,
  null,
  zero,
  full,
  random,
  assertions,
  generated,  // a file or link whose text is computed, or a directory that never changes
  // Directories with an entry for each process id, thread id or descriptor.
  processes,
  threads,
  descriptors,
};

struct Inode {
  struct Change {
    Time at;
    std::uint64_t offset = 0;  // where `bytes` are written; for a resize, the new size
    std::string bytes;
    bool is_resize = false;
    bool is_journaled = false;  // the file's size or blocks change too
    std::uint64_t number = 0;   // the position among all changes of the file system
    bool needs_blocks = false;
    bool has_new_time = true;  // the file's timestamp changes, at most once per kernel tick
  };
  using Entries = std::map<std::string, InodeId, std::less<>>;

  std::uint32_t mode = 0;
  FileOwner owner{kUser, kUser};
  std::uint32_t links = 0;
  InodeId number = 0;  // the inode number that programs see; unlike an id, it is reused
  InodeId parent = 0;  // the directory that has `name`, the file's latest name
  std::string name;
  std::uint64_t named_by = 0;    // the number of the last change to one of its names
  std::uint64_t created_by = 0;  // the number of the change that gave it its first name
  std::int64_t modified_ns = 0;  // by the wall clock, since the simulated epoch
  std::int64_t accessed_ns = 0;  // on the same clock; reads do not update it, as with noatime
  Special special = Special::none;
  std::string target;  // of a symbolic link

  Contents data, durable_data;
  std::vector<Change> unsynced;
  std::set<std::uint64_t> failed_pages;  // marked clean by a failed sync, but not on the disk
  bool has_failed_sync = false;          // since the last power loss
  std::int64_t changed_in_tick = -1;
  bool is_rewritten = false;  // truncated to nothing, and not closed since
  bool is_released = false;   // see FileSystem::release()
  Extents extents;
  std::shared_ptr<Mirror> mirror;
  bool may_have_stores = false;  // a mapping of the mirror has been writable
  // Numbers of open files: the last one that was mapped with MAP_SHARED, and those that have yet to
  // report a failed sync.
  std::uint64_t mapped_by = 0;
  std::set<std::uint64_t> untold;

  Entries entries, durable_entries;
  // A real directory whose files appear in this one, as in an overlay, unless `entries` hides them.
  const InstalledFile* under = nullptr;
  // The real file of which this is a copy; programs see its inode number.
  const InstalledFile* origin = nullptr;
  bool has_own_mode = false;     // a program has called chmod() on it
  bool is_in_memory = false;     // as in /run: takes no disk space, and is lost at a power loss
  bool is_mount_point = false;   // it stays when the tmpfs above it is emptied
  bool copies_on_write = false;  // the files of `under` may be changed, which copies them
  std::set<std::string, std::less<>> copied;  // names in `under` that are no longer visible

  // Returns whether this is a regular file on the disk that a program has written, unlike those
  // that a machine begins with.
  bool is_stored() const {
    return S_ISREG(mode) && modified_ns != 0 && !is_in_memory && special == Special::none &&
           (origin == nullptr || changed_in_tick >= 0);
  }
  // Returns the range that a write needs allocated: whole pages, except at the end of the file.
  std::pair<std::uint64_t, std::uint64_t> extent_of(std::uint64_t offset, std::size_t size) const {
    return {page_down(offset),
            std::min(page_up(offset + size), std::max(data.size(), offset + size))};
  }
};

struct PowerLoss {
  std::int64_t survives_percent = 0;  // the chance that a file or directory loses nothing
  bool is_torn = false;               // a write may end at any sector, not only at a page
  std::uint64_t unordered_bytes = 0;  // blocks of this size are written in any order; 0: in order
  std::uint64_t noise = 0;
};

// The changes that a file lost in a power loss or a failed sync.
struct Loss {
  InodeId file = 0;
  std::string words;
  std::vector<std::uint64_t> kept_pages = {};  // the offsets of unsynced overwrites that survive
};

class FileSystem {
 public:
  static constexpr InodeId kRoot = 1;
  // Linux writes dirty pages back after 30 seconds, and looks for them every 5.
  static constexpr Duration kWriteBack = milliseconds(35'000);
  static constexpr Duration kWriteBackPeriod = milliseconds(5'000);
  static constexpr std::uint64_t kMostWritten = std::uint64_t{1} << 30;  // in one run

  struct Scope {
    bool is_data_only = false;                  // as for fdatasync()
    std::uint64_t begin = 0, end = UINT64_MAX;  // the sync covers the pages that hold this range
  };
  // The changes that a sync makes durable when it completes: those whose sequence numbers are at
  // most `changes` (for the file's data) or `journal` (for the journal).
  struct Mark {
    InodeId file = 0;
    std::uint64_t changes = 0;
    std::uint64_t journal = 0;
    Scope scope = {};
    std::uint64_t opened_as = 0;  // the number of the open file that is being synced
    Time began_at = {};
    bool is_doomed = false;  // a fault will make this sync fail
  };

  FileSystem();

  const Inode& at(InodeId id) const {
    return is_shared(id) ? (*shared_)[id - kSharedRoot] : *inodes_[id];
  }
  // The ids of unshared inodes are in [kRoot, end()). An inode stays when its last name is gone.
  InodeId end() const { return static_cast<InodeId>(inodes_.size()); }
  // Returns the inode for changes that are durable at once, such as modes and times.
  Inode& edit(InodeId id);
  std::string path_of(InodeId id) const;

  // ---- names. These functions do not validate their arguments.

  // Creates an inode without a name. The inode is shared if `directory` is.
  InodeId create(std::uint32_t mode, InodeId directory = 0);
  // Frees the disk space and, where that is safe, the number of an inode. Requires that the inode
  // has no name and is not open.
  void release(InodeId id, bool is_mapped = false);
  void link(InodeId directory, const std::string& name, InodeId id, Time now);
  void unlink(InodeId directory, const std::string& name, Time now);
  void rename(InodeId from, const std::string& old_name, InodeId to, const std::string& new_name,
              Time now);
  void exchange(InodeId from, const std::string& old_name, InodeId to, const std::string& new_name,
                Time now);

  // ---- real files

  // Makes inode `id` show the files of the folder `real`, or have the bytes of the file `real`.
  void mount(InodeId id, const InstalledFile& real, bool copies_on_write);
  // Returns the inode that is the copy or mount of `real`, or 0.
  InodeId copy_of(const InstalledFile& real) const;
  // Returns copy_of() for `real` or else for the nearest folder above it that has one, or 0.
  InodeId nearest_copy(const InstalledFile& real) const;
  bool may_change(const InstalledFile& real) const;
  // Replaces `real` and the folders above it by durable copies. Returns the copy of `real`, or 0 if
  // the file is read-only.
  InodeId copy_up(const InstalledFile& real);
  // Returns the real files and folders that programs have written to, renamed or removed.
  std::vector<const InstalledFile*> changed_originals() const;
  const std::vector<InodeId>& mounts() const { return mounts_; }

  // ---- a folder in memory that several machines share. No fault affects it.

  using SharedFiles = std::deque<Inode>;
  static bool is_shared(InodeId id) { return id >= kSharedRoot; }
  // Links the shared folder into `directory` as `name`. `directory` must be the same id on all
  // machines that share `files`.
  void share(std::shared_ptr<SharedFiles> files, InodeId directory, const std::string& name);
  bool has_shared_files() const { return shared_ != nullptr; }

  // ---- bytes

  std::size_t read(InodeId id, std::uint64_t offset, std::span<char> to) const;
  // Throws CannotRun once the total of all writes exceeds kMostWritten.
  void write(InodeId id, std::uint64_t offset, std::string bytes, Time now);
  void resize(InodeId id, std::uint64_t size, Time now);
  // Keeps only `kept` bytes of the file's last change, which must be a write. `before` is the
  // file's contents before that write.
  void shorten_last_write(InodeId id, std::uint64_t kept, Contents before);
  // Does not change the size.
  void fill_with_zeros(InodeId id, std::uint64_t begin, std::uint64_t end, Time now);

  // ---- mapped files

  const Mirror& mirror(InodeId id);
  bool has_mirrors() const { return has_mirrors_; }
  // Records programs' stores to shared mappings as unsynced changes, subject to normal write-back.
  void collect_stores(Time stored_at);
  // The same for one file.
  void collect_mapped_writes(InodeId id, Time now);
  // Collects the stores, and frees the mirrors. Call it when no process is left.
  void drop_mirrors(Time stored_at);
  // Undoes what other copies of the file system have written to the mirrors. Requires that this
  // copy was made right after sync_all().
  void reset_mirrors() const;

  // ---- durability

  Mark mark(InodeId id, Scope scope, Time now);
  void sync(const Mark& up_to);
  // Returns what a write with O_DIRECT sends to the drive. Call it right after that write.
  Mark mark_direct(InodeId id, std::uint64_t offset, std::uint64_t size) const;
  // Records that a write with O_DIRECT has reached the drive's cache.
  void complete_direct(const Mark& write, Time now);
  void close(InodeId id, Time now);
  // Fails a sync. Readers still see its changes, but only a later write to the same page takes them
  // to the disk.
  void fail_sync(const Mark& up_to);
  // These two replace the pages of failed syncs by what the disk has. show_disk() does so in
  // `bytes`, which were read from `offset`. drop_failed_page() does so for all readers, as when
  // the cache evicts the page at that offset.
  void show_disk(InodeId id, std::uint64_t offset, std::span<char> bytes) const;
  void drop_failed_page(InodeId id, std::uint64_t page);
  void sync_all(Time now);
  // Frees the memory of released files. Requires that all is synced, so that none can come back.
  void drop_released_contents();
  // Requires drop_mirrors(). Returns a sentence for each thing that is lost.
  std::vector<Loss> lose_power(const PowerLoss& loss, Time now);

  // Returns whether the file is temporary, and so is not a part of a node's data.
  bool is_scratch(InodeId id) const;

  // Where the commands of a system with a Project start; otherwise empty.
  std::string project_folder;
  // Only a test's disk has these. Its programs can't change / and kSystemFolders, except within
  // these folders.
  std::vector<std::string> users_folders;
  bool is_of_test() const { return !users_folders.empty(); }
  bool is_strict = false;  // change it only while all is synced

 private:
  static constexpr InodeId kSharedRoot = 1 << 30;

  // An entry of the journal. It removes a name, adds one, or does both. If it does neither, it
  // changes a file's size or blocks.
  struct Record {
    std::uint64_t number = 0;
    Time at;
    InodeId id = 0;
    InodeId from = 0, to = 0;  // directories
    std::string old_name, new_name;
    std::optional<Mark> data = {};  // file data that becomes durable with the record
    InodeId exchanged = 0;          // in an exchange: the inode that gets `old_name`
    bool writes_out = false;        // ext4 has only begun to write `data`
    bool is_overtaken = false;      // see overtake_write_outs()
  };

  void change_name(Record record);
  void change_data(InodeId id, Inode::Change change);
  void add_to_journal(const Mark& data, Time now);
  void overtake_write_outs(const Mark& sync);
  void flush_drive(std::uint64_t up_to);
  void settle(const Mark& up_to, bool fails = false);
  void settle(const Record& record);
  void commit(std::uint64_t up_to);
  void sync_directory(InodeId id, std::uint64_t up_to);
  void keep_names_by_directory(const PowerLoss& loss);
  void lose_data(InodeId id, const PowerLoss& loss, Time now, std::vector<Loss>& lost);
  void assert_synced_names() const;
  void reopen(InodeId directory);

  std::vector<std::shared_ptr<Inode>> inodes_;
  std::vector<Record> journal_;  // unsynced
  // Completed overwrites with O_DIRECT, by the value of `changes_made_` at their completion.
  std::map<std::uint64_t, Mark> drive_cache_;
  std::set<InodeId> free_numbers_;
  std::map<std::uint64_t, InodeId> copies_;  // by InstalledFile::number
  std::vector<InodeId> mounts_;
  std::shared_ptr<SharedFiles> shared_;
  std::uint64_t changes_made_ = 0;
  std::uint64_t written_ = 0;
  bool has_mirrors_ = false;
};

}  // namespace quorate::sim::program
