#include "core/replica/replica_log.h"

#include <stdexcept>
#include <utility>

#include "core/replica/replica_frame.h"

namespace quorate {

namespace {

void take_log(ByteSpan body, std::vector<std::string>& records) {
  records.clear();
  for (ReplicaFrame frame; scan_replica_frame(body, 0, frame) == ReplicaFrameScan::whole;
       body = body.subspan(frame.size))
    records.emplace_back(as_text(frame.body));
}

}  // namespace

bool ReplicaLog::open(Disk& disk, std::vector<std::string>& records) {
  const Result<Bytes> read = disk.read();
  if (!read) return false;
  const std::uint64_t begin = disk.begin().value();
  const ByteSpan file = read.value();
  // What was given back may be there still, or zeros, or the rest of a record: then the newest
  // whole log comes later. No other frame can stand there, since each knows its place.
  std::size_t sound = 0;
  bool is_sound = begin == 0;
  for (std::size_t at = 0; at < file.size();) {
    ReplicaFrame frame;
    if (scan_replica_frame(file.subspan(at), begin + at, frame) != ReplicaFrameScan::whole ||
        (!is_sound && frame.kind != ReplicaFrameKind::log)) {
      is_sound = false;
      ++at;
      continue;
    }
    is_sound = true;
    if (frame.kind == ReplicaFrameKind::log) {
      take_log(frame.body, records);
      begins_ = begin + at;
    } else {
      records.emplace_back(as_text(frame.body));
    }
    at += frame.size;
    sound = at;
  }
  written_ = begin + sound;
  if (sound < file.size() && written_ < disk.known_durable().value())
    throw std::runtime_error("the log is damaged at byte " + std::to_string(written_) +
                             ", within its synced part; the file is left as it is");
  return sound == file.size() || disk.cut(ByteCount(written_)).ok();
}

bool ReplicaLog::write(Disk& disk, const Bytes& frame) {
  if (!disk.append(frame)) return false;
  written_ += frame.size();
  ends_.push_back(written_);
  ++appends_;
  return true;
}

bool ReplicaLog::append(Disk& disk, std::string_view record) {
  Bytes frame;
  append_replica_frame(frame, ReplicaFrameKind::record, written_, as_bytes(record));
  return write(disk, frame);
}

bool ReplicaLog::replace(Disk& disk, std::span<const std::string_view> records) {
  Bytes log, frame;
  for (const std::string_view record : records)
    append_replica_frame(log, ReplicaFrameKind::record, 0, as_bytes(record));
  append_replica_frame(frame, ReplicaFrameKind::log, written_, log);
  const std::uint64_t begins = written_;
  if (!write(disk, frame)) return false;
  begins_ = begins;
  return true;
}

void ReplicaLog::sync(Disk& disk) {
  if (syncing_ || durable_ == written_) return;
  syncing_ = true;
  sync_covers_ = written_;
  disk.start_sync();
}

bool ReplicaLog::synced(Disk& disk) {
  syncing_ = false;
  const std::uint64_t before = std::exchange(durable_, sync_covers_);
  for (; !ends_.empty() && ends_.front() <= durable_; ends_.pop_front()) ++durable_appends_;
  if (begins_ > dropped_ && durable_ > begins_) {
    disk.drop(ByteCount(begins_));
    dropped_ = begins_;
  }
  return durable_ > before;
}

}  // namespace quorate
