#include "core/replica/replica_log.h"

#include <algorithm>
#include <utility>

namespace quorate {

namespace {

void take_log(ByteSpan body, ReplicaLog::Records& records) {
  records.clear();
  for (ReplicaFrame frame; scan_replica_frame(body, 0, frame) == ReplicaFrameScan::whole;
       body = body.subspan(frame.size))
    records.emplace_back(as_text(frame.body));
}

}  // namespace

bool ReplicaLog::open(Disk& disk, Records& records) {
  const Result<Bytes> read = disk.read();
  if (!read) return false;
  const std::uint64_t begin = disk.begin().value();
  const ByteSpan file = read.value();
  const std::uint64_t end = begin + file.size();
  const std::uint64_t durable = std::min(disk.known_durable().value(), end);
  const auto add_gap = [&] {
    records.emplace_back();
    if (!damaged_at_) damaged_at_ = std::max(written_, begin);
  };
  // What was given back may be there still, or zeros, or the rest of a record: then the newest
  // whole log comes later. No other frame can stand there, since each knows its place.
  for (std::uint64_t at = begin; at < end;) {
    ReplicaFrame frame;
    const bool is_whole =
        scan_replica_frame(file.subspan(at - begin), at, frame) == ReplicaFrameScan::whole;
    if (is_whole && frame.kind == ReplicaFrameKind::log) {
      take_log(frame.body, records);
      damaged_at_.reset();
      begins_ = at;
    } else if (is_whole && (at == written_ || at <= durable)) {
      if (at != written_) add_gap();
      records.emplace_back(as_text(frame.body));
    } else {
      ++at;
      continue;
    }
    written_ = at += frame.size;
  }
  if (written_ < durable) add_gap();
  written_ = std::max({written_, durable, begin});
  has_tail_ = written_ < end;
  may_fail_ = written_ == 0;
  return damaged_at_ || drop_tail(disk);  // a log that is refused is left as it is
}

bool ReplicaLog::drop_tail(Disk& disk) {
  has_tail_ = has_tail_ && !disk.cut(ByteCount(written_));
  return !has_tail_;
}

bool ReplicaLog::write(Disk& disk, ReplicaFrameKind kind, ByteSpan body) {
  frame_.clear();
  append_replica_frame(frame_, kind, written_, body);
  if (!drop_tail(disk) || !disk.append(frame_.bytes())) return false;
  written_ += frame_.size();
  ++appends_;
  return true;
}

bool ReplicaLog::append(Disk& disk, std::string_view record) {
  return write(disk, ReplicaFrameKind::record, as_bytes(record));
}

bool ReplicaLog::replace(Disk& disk, std::span<const std::string_view> records) {
  Bytes log;
  for (const std::string_view record : records)
    append_replica_frame(log, ReplicaFrameKind::record, 0, as_bytes(record));
  const std::uint64_t begins = written_;
  if (!write(disk, ReplicaFrameKind::log, log)) return false;
  begins_ = begins;
  return true;
}

void ReplicaLog::sync(Disk& disk) {
  if (syncing_ || durable_ == written_) return;
  syncing_ = true;
  sync_covers_ = written_;
  sync_covers_appends_ = appends_;
  disk.start_sync();
}

bool ReplicaLog::synced(Disk& disk) {
  syncing_ = false;
  may_fail_ = true;
  const std::uint64_t before = std::exchange(durable_, sync_covers_);
  durable_appends_ = sync_covers_appends_;
  if (begins_ > dropped_ && durable_ > begins_) {
    disk.drop(ByteCount(begins_));
    dropped_ = begins_;
  }
  return durable_ > before;
}

// The page cache may call the lost bytes clean, so the next append cuts them off.
bool ReplicaLog::sync_failed() {
  syncing_ = false;
  if (!std::exchange(may_fail_, false)) return false;
  written_ = durable_;
  appends_ = durable_appends_;
  begins_ = dropped_;
  has_tail_ = true;
  return true;
}

}  // namespace quorate
