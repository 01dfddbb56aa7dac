// Checks a member's data folder with the recovery code of the core, without changing or locking it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/log/log_walk.h"
#include "core/log/snapshot_format.h"
#include "core/log/sync_mark.h"
#include "core/posix/member_file.h"
#include "core/wire/message.h"

namespace quorate::cli {

// Ordered by severity. A folder gets the verdict of its worst finding.
enum class FolderVerdict { passed, undecided, damaged };

struct FolderFinding {
  std::string name;  // such as "torn_tail"; store/cluster.md lists them
  FolderVerdict verdict = FolderVerdict::passed;
  std::string sentence;
  std::optional<ByteCount> offset = {};  // in the log
};

// The state that a member would recover from the log.
struct LogContents {
  Lsn base;  // The usable records are those after `base`, up to `last`.
  Lsn last;
  // The generation of the record at `last`.
  Generation last_generation;
  SnapshotId snapshot;
  Generation generation;
  NodeId voted_for;
  // From the log's founding record, which may not be committed.
  ClusterIdentity identity = {};
};

struct FolderCheck {
  static constexpr std::size_t kMostGaps = 5;

  std::string folder;
  std::optional<Claim> owner;
  ByteCount begin;  // The log has a hole before this offset.
  ByteCount size;
  std::optional<SyncMark> mark;
  std::optional<LogContents> contents;  // Nothing if the log is missing, or of a newer release.
  std::vector<LogPiece> gaps;           // In a damaged log, the first pieces that are not records.
  std::vector<FolderFinding> findings;

  FolderVerdict verdict() const;
};

// The member may be running. Throws PosixError if a file can't be read, or if this is not a folder
// of the store. The log is mapped, so a disk that can't deliver it raises SIGBUS.
FolderCheck check_folder(const std::string& folder);

// Visits the part of the log that the check has read. Errors are those of check_folder().
void walk_checked_log(const FolderCheck& check, const LogVisitor& visit);

}  // namespace quorate::cli
