// How does a log last? One file, `log`, in a folder that belongs to this process alone.
//
// - The folder is locked (flock on its file LOCK) from construction to destruction, so that two
//   processes can't write one log; the lock falls with its process, however that ends.
// - An append is whole or nothing: what a full disk took of it is cut off again.
// - A sync is an fdatasync on a thread of its own, and the loop learns of its end by done_fd(); or,
//   where it says so, it is left to the loop (leave_syncs()), on its own thread.
// - What is dropped becomes a hole in the file, so that an offset stays what it is; after a start
//   the file is read from its first byte on that isn't one.
// - A second file remembers how far the log was synced (durable_mark.h). For a member of the store,
//   syncing that file is the second step of each sync.
// - A failed sync stays failed: the kernel may have dropped what it could not write and call it
//   clean, so a second try would succeed and mean nothing (PostgreSQL's fsyncgate). Each later one
//   is told as failed, without a call; and read() looks past the kernel's copy, at what the disk
//   has, or the next process would build on bytes that are gone.
// - With synced = false nothing is ever made durable: start_sync() is done at once, with no
//   fdatasync. That is for benchmarks only: a node that says OK so can lose what it said OK to.
#pragma once

#include <quorate/env.h>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "core/base/fd.h"
#include "core/log/log_mirror.h"
#include "core/posix/durable_mark.h"
#include "core/posix/mapped_log.h"
#include "core/posix/sync_worker.h"

namespace quorate {

struct FileDiskSettings {
  std::string folder;  // must exist
  bool synced = true;
  std::function<int(int fd)> sync;  // instead of fdatasync, for tests; returns 0 or an errno
  std::function<int(int fd, ByteCount before)> punch;  // the same, instead of fallocate
  // Only for a member of the store: returns the mark of the sync that is beginning.
  std::function<SyncMark()> mark = {};
  // Called before the disk counts as full. Returns whether it has removed other files.
  std::function<bool()> remove_spare_files = {};
};

class FileDisk final : public Disk {
 public:
  // Locks the folder, opens or makes the file, and syncs the folder. Throws PosixError, which names
  // the folder.
  explicit FileDisk(const FileDiskSettings& settings);
  ~FileDisk() override;

  ByteCount begin() const override { return begin_; }
  ByteCount known_durable() const override { return known_durable_; }
  Result<Bytes> read() override;
  // Like read(), but the bytes stay in the file. Nothing if its file system can't map it. Call it
  // once; the mirror must not outlive the disk.
  std::optional<LogMirror> map();
  Status append(ByteSpan bytes) override;
  bool has_room(ByteCount bytes) override;
  // For a member of the store, first saves what may have been durable (discarded_bytes.h).
  Status cut(ByteCount size) override;
  // Punches a hole, where the file system can do that; where it can't, the file only grows. A large
  // hole is left to punch_next(), unless its room is needed sooner.
  void drop(ByteCount before) override;
  void start_sync() override;

  // From now on start_sync() leaves the sync to whoever asks take_left(): when that says so, he
  // calls sync_here(), and then tell_ended() with what it has returned.
  void leave_syncs(bool left) { left_ = left; }
  bool is_sync_left() const { return due_; }
  bool take_left() { return std::exchange(due_, false); }
  // 0 or an errno. Meanwhile another thread may do all else.
  int sync_here();
  void tell_ended(int error) { ended_ = error; }

  // Becomes readable when a sync is over; -1 where that is known at once.
  int done_fd() const { return worker_ ? worker_->done_fd() : -1; }
  // A sync is over that nobody needs to wait for: take_done() has its result now.
  bool is_done_at_once() const { return at_once_ || ended_; }
  // Whether the sync succeeded, once; nothing while it is under way.
  std::optional<bool> take_done();

  // For a clean stop: blocks until the whole file is synced, and its mark with it. After a failure
  // the mark stays where it is. No sync may be started later.
  void sync_tail();

  // Unless the mark is synced with the log, writes down how far the last sync reached. Call it when
  // the answers that waited have left.
  void update_mark();
  const StoredMark& found_mark() const { return found_mark_; }
  // For a member of the store: durably stores the mark with which it starts. Throws PosixError.
  void start_with(const SyncMark& mark);
  // What became of the bytes that cut() had to save; empty: there were none.
  const std::string& discarded() const { return discarded_; }
  ByteCount size() const { return size_; }

  // Punches a part of a large hole, if one is due: a punch blocks appends for about 1 ms per MiB,
  // on whichever thread it is made. Returns when to call again.
  Time punch_next(Time now);

  // Why the last call that failed did so; empty: none has.
  const std::string& last_error() const { return last_error_; }

 private:
  void lock_folder();
  void open_log();
  void open_mark();
  ErrorKind failed(const char* what, int error, const char* file = "log");
  bool cut_back(ByteCount size);
  Status try_append(ByteSpan bytes);
  bool reserve(ByteCount bytes);
  bool remove_spare_files() const;
  // Returns whether the hole has grown.
  bool punch(ByteCount before);

  FileDiskSettings settings_;
  Fd folder_;
  Fd lock_;
  Fd log_;
  std::optional<MappedLog> mapped_;
  DurableMark mark_;
  StoredMark found_mark_;
  SyncMark sync_mark_;  // of the last sync that has begun, or of the start
  std::atomic<bool> has_mark_failed_ = false;
  std::string discarded_;
  bool lacks_mark_ = false;  // until the first sync has shown what is durable
  ByteCount known_durable_;  // at the start
  ByteCount sync_covers_;
  std::optional<ByteCount> unmarked_;  // synced up to there, and not in the mark yet
  ByteCount begin_;
  ByteCount size_;
  ByteCount dropped_;  // the hole is to grow up to there
  ByteCount size_at_punch_;
  Time next_punch_;
  bool syncing_ = false;
  bool left_ = false;         // see leave_syncs()
  bool due_ = false;          // a sync was left, and not taken yet
  std::optional<int> ended_;  // how one that was left has ended
  bool sync_failed_ = false;
  bool can_drop_ = true;         // the file system has not said no
  bool broken_ = false;          // the file may end with a part of an append
  std::optional<bool> at_once_;  // the result of a sync that took no time
  std::string last_error_;
  std::unique_ptr<SyncWorker> worker_;  // its thread ends before the file is closed
};

}  // namespace quorate
