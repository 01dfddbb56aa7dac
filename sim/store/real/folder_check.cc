#include "sim/store/real/folder_check.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "core/posix/durable_mark.h"
#include "core/posix/log_reader.h"
#include "core/posix/posix_error.h"
#include "core/posix/small_file.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/config.h"
#include "core/protocol/founding.h"
#include "core/protocol/replicated_log.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

constexpr const char* kTornTail = "torn_tail";

std::string at_byte(ByteCount offset) { return "at byte " + std::to_string(offset.value()); }

// `wal` is the outline of the file. Its bytes can't be read afterwards.
ClusterIdentity identity_in(const Wal& wal, LogReader& file) {
  if (const auto state = decoded_snapshot(wal, StateDecoder(kIdentityKey)))
    if (const std::string* const value = state->kv.find(kIdentityKey))
      return parse_identity(*value);
  ClusterIdentity identity;
  walk_log(file.mirror(wal.begin(), wal.end()), [&](const LogPiece& piece) {
    const RecordView& record = piece.record;
    if (piece.kind != LogPiece::Kind::record) return true;
    if (is_founding(record) && record.lsn <= wal.last_lsn() &&
        wal.generation_at(record.lsn) == record.generation)
      identity = parse_identity(record.value);
    return true;  // A later record may have replaced this one.
  });
  return identity;
}

// One pass over a folder.
class FolderReading {
 public:
  explicit FolderReading(const std::string& folder) { check_.folder = folder; }

  // The mark is read before the log, which a running member extends first.
  FolderCheck read() && {
    read_owner();
    read_mark();
    if (is_there(path_of("log")))
      read_log();
    else if (is_claimed_)
      add("missing_log", FolderVerdict::damaged, "The file `log` is gone.");
    else
      refuse("it has no file `log` or `member`");
    return std::move(check_);
  }

 private:
  std::string path_of(const char* name) const { return check_.folder + "/" + name; }

  [[noreturn]] void refuse(const std::string& reason) const {
    throw PosixError(check_.folder + ": this is not the data folder of a member: " + reason);
  }

  void add(const char* name, FolderVerdict verdict, const std::string& sentence,
           std::optional<ByteCount> offset = {}) {
    check_.findings.push_back({name, verdict, sentence, offset});
  }

  // Opening a named pipe would block, and DurableMark takes an unreadable file for a damaged one.
  void require_readable(const char* name) const {
    if (!is_there(path_of(name))) return;
    std::error_code error;
    if (!std::filesystem::is_regular_file(path_of(name), error) && !error)
      refuse("its `" + std::string(name) + "` is not a regular file");
    head_of(path_of(name), 1);
  }

  void read_owner() {
    require_readable("member");
    const MemberFile file = read_member_file(check_.folder);
    is_claimed_ = file.state != MemberFile::State::missing;
    if (file.state == MemberFile::State::intact) check_.owner = file.claim;
    if (file.state == MemberFile::State::damaged)
      add("damaged_member", FolderVerdict::damaged, "The file `member` is corrupted.");
    if (file.state == MemberFile::State::newer)
      add("newer_format", FolderVerdict::undecided, "A newer release wrote the file `member`.");
    if (check_.owner && check_.owner->cluster == kServedCluster)
      refuse("it belongs to node " + std::to_string(check_.owner->id.value()) +
             " of a program that calls serve()");
  }

  void read_mark() {
    require_readable("durable");
    std::error_code no_log;
    const std::uintmax_t size = std::filesystem::file_size(path_of("log"), no_log);
    const StoredMark stored = DurableMark(check_.folder).read(ByteCount(no_log ? 0 : size));
    mark_ = stored.mark;
    if (stored.is_intact())
      check_.mark = mark_;
    else if (stored.state == StoredMark::State::damaged)
      add("damaged_mark", FolderVerdict::damaged, "The file `durable` is corrupted.");
    else if (check_.owner && check_.owner->has_crc)
      add("missing_mark", FolderVerdict::undecided,
          "The file `durable` is missing, so the log may have lost its end. A cluster with "
          "\"synced\": false does not keep that file.");
  }

  void read_log() {
    require_readable("log");
    LogReader log(path_of("log"));
    log.drop_cached_pages();
    check_.begin = log.hole_end();
    check_.size = log.size();
    WalRecovery found;
    const Wal wal = Wal::outline(log.mirror(check_.begin), found, mark_);
    if (!is_claimed_ && !log.size().is_none() && !found.unknown_at && wal.end().is_none() &&
        !has_record(LogReader(path_of("log")).mirror(check_.begin)))
      refuse("it has no file `member`, and its `log` has no record of the store");
    if (found.unknown_at)
      return add("newer_format", FolderVerdict::undecided,
                 "A newer release wrote the record " + at_byte(*found.unknown_at) + ".",
                 found.unknown_at);
    if (!ReplicatedLog::can_read(wal, NodeConfig().max_sessions))
      return add("newer_format", FolderVerdict::undecided, "A newer release wrote the snapshot.");
    check_.contents = {wal.base(),     wal.last_lsn(),   wal.last_generation(),
                       wal.snapshot(), wal.generation(), wal.voted_for()};
    if (!check_.owner || rules_of(check_.owner->cluster).elects())
      check_.contents->identity = identity_in(wal, log);
    // With a mark, what follows a break beyond it was never synced, intact or not.
    const bool is_broken_within =
        (found.is_corrupt || !check_.mark) && has_record(log.mirror(found.broken_at));
    if (is_broken_within) find_gaps(log.mirror(found.broken_at));
    judge_log(found, is_broken_within);
  }

  void judge_log(const WalRecovery& found, bool is_broken_within) {
    const std::string where = at_byte(found.broken_at);
    if (found.covered_break)
      add("covered_break", FolderVerdict::passed,
          "The log is corrupted " + at_byte(*found.covered_break) +
              ", in records that its snapshot covers. That loses nothing, but check the disk.",
          found.covered_break);
    if (is_broken_within)
      add("damaged_log", FolderVerdict::damaged,
          "The log is corrupted: its usable part ends " + where + ".", found.broken_at);
    else if (found.is_corrupt)
      add("lost_tail", FolderVerdict::damaged,
          "The log was synced up to byte " + std::to_string(mark_.offset.value()) + ", but " +
              (found.broken_at == check_.size ? "ends " : "breaks ") + where + ".",
          found.broken_at);
    else if (found.loss.records == TailLoss::certain)
      add("unfinished_repair", FolderVerdict::damaged,
          "The member has not yet recovered the records that it lost earlier.");
    const bool is_unknown = mark_.loss.records == TailLoss::unknown;
    if (mark_.loss.is_behind || (is_unknown && check_.contents->last.is_none()))
      add("catching_up", FolderVerdict::undecided,
          "The member is catching up: it may not have all records of its cluster yet.");
    else if (is_unknown)
      add("missing_mark", FolderVerdict::undecided,
          "The member has started without an exact file `durable`, and has not yet caught up.");
    if (found.torn() && !found.is_corrupt && !is_broken_within)
      add(kTornTail, FolderVerdict::passed,
          "The log ends with an unfinished write of " +
              reports::counted((check_.size - found.broken_at).value(), "byte") + " " + where +
              ", which a start removes. That is normal after a crash, and while the member runs.",
          found.broken_at);
  }

  void find_gaps(const LogMirror& file) {
    walk_log(file, [&](const LogPiece& piece) {
      if (piece.kind != LogPiece::Kind::record) check_.gaps.push_back(piece);
      return check_.gaps.size() < FolderCheck::kMostGaps;
    });
  }

  FolderCheck check_;
  SyncMark mark_;  // what recovery is given
  bool is_claimed_ = false;
};

// Returns the findings that a sound member never causes, however busy it is.
std::vector<std::pair<std::string, std::optional<ByteCount>>> damage_of(const FolderCheck& check) {
  std::vector<std::pair<std::string, std::optional<ByteCount>>> damage;
  for (const FolderFinding& finding : check.findings)
    if (finding.name != kTornTail) damage.emplace_back(finding.name, finding.offset);
  return damage;
}

}  // namespace

FolderVerdict FolderCheck::verdict() const {
  FolderVerdict worst = FolderVerdict::passed;
  for (const FolderFinding& finding : findings) worst = std::max(worst, finding.verdict);
  return worst;
}

// A running member may drop the head of its log during a reading, which then sees zeros in place of
// records. So damage counts only if the next reading finds it again.
FolderCheck check_folder(const std::string& folder) {
  constexpr int kMostReadings = 20;  // A reading is far quicker than writing the same bytes.
  FolderCheck previous;
  for (int reading = 0; reading < kMostReadings; ++reading) {
    try {
      FolderCheck check = FolderReading(folder).read();
      const auto damage = damage_of(check);
      if (damage.empty() || (check.begin == previous.begin && damage == damage_of(previous)))
        return check;
      previous = std::move(check);
    } catch (const DiskError&) {  // A record has changed since its CRC was checked.
      previous = {};
    }
  }
  throw PosixError(folder + ": the log changes faster than it can be read; stop the member first");
}

void walk_checked_log(const FolderCheck& check, const LogVisitor& visit) {
  if (check.size.is_none()) return;
  LogReader log(check.folder + "/log");
  walk_log(log.mirror(check.begin, check.size), visit);
}

}  // namespace quorate::cli
