#include "sim/store/check/rehearsal.h"

#include <string>

#include "core/base/check.h"

namespace quorate::sim {

void Rehearsal::tear(const Wal& log, std::uint64_t drawn) {
  const std::size_t before = bytes_.size();
  const std::string text(record_format::kFixed, 'x');
  encode_record({log.generation(), log.last_lsn().next(), {}, 0, Op::set, text, text}, bytes_);
  bytes_.resize(before + drawn % (bytes_.size() - before));
}

Wal Rehearsal::recover(const Rules& rules, const SyncMark& mark, WalRecovery& found) {
  return Wal::recover_from(LogMirror(*this, begin_, begin_ + ByteCount(bytes_.size())), found, mark,
                           rules.covered_cuts());
}

void Rehearsal::cover(ByteCount /*begin*/, ByteCount end) { covered_to_ = end; }

ByteSpan Rehearsal::from(ByteCount offset) {
  QUORATE_CHECK(begin_ <= offset && offset <= covered_to_, "a log is read within its view");
  return ByteSpan(bytes_).subspan((offset - begin_).value(), (covered_to_ - offset).value());
}

void Rehearsal::fail(ByteCount offset) const {
  throw InvariantBroken("the intact record at byte " + std::to_string(offset.value()) +
                        " was taken for damaged");
}

}  // namespace quorate::sim
