#include "sim/store/real/relay_stream.h"

#include <algorithm>
#include <utility>

namespace quorate::cli {

void RelayStream::add(ByteSpan bytes, Time now, RelayFaults& faults) {
  if (lost_) return;
  buffer_.append(bytes);
  while (!place_lost_) {
    const FrameScan scan = scan_frame(ByteSpan(std::as_const(buffer_).bytes()).subspan(scanned_));
    if (scan.status == FrameStatus::incomplete) return;
    if (scan.status == FrameStatus::damaged) {
      place_lost_ = true;
      break;
    }
    const std::span<Byte> frame = buffer_.bytes().subspan(scanned_, scan.size);
    wait(scan.size, now + faults.meet(direction_, scan, frame));
  }
  if (buffer_.size() > scanned_) wait(buffer_.size() - scanned_, now);
}

void RelayStream::wait(std::size_t size, Time at) {
  last_at_ = std::max(last_at_, at);
  waiting_.push_back({size, last_at_});
  scanned_ += size;
}

void RelayStream::lose_all() {
  lost_ = true;
  buffer_.clear();
  waiting_.clear();
  ready_ = scanned_ = 0;
}

ByteSpan RelayStream::ready(Time now) {
  while (!waiting_.empty() && waiting_.front().at <= now) {
    ready_ += waiting_.front().size;
    waiting_.pop_front();
  }
  // The half of a frame that will never be whole is no frame, and goes on too.
  if (end_ != StreamEnd::none && waiting_.empty()) ready_ = scanned_ = buffer_.size();
  return std::as_const(buffer_).bytes().first(ready_);
}

void RelayStream::left(std::size_t count) {
  buffer_.consume(count);
  ready_ -= count;
  scanned_ -= count;
}

}  // namespace quorate::cli
