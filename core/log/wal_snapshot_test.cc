// Logs with snapshots, written in a little language:
//   "a b"    records with these values, of the generation the log lives in (1 at first)
//   "g2"     enters generation 2;  "v3" votes for node 3 there;  "<2" cuts back to LSN 2
//   "s4/2"   takes a snapshot up to LSN 4; of the records those up to LSN 2 may go
//   "p9"     takes one half of a snapshot up to LSN 9 from another node
//   "i9"     the other half, or all of it where none is there, and installs it
//   "drop"   drops what is needed no longer
// and told as "base | records | snapshot", such as "2 | c d | 4".
#include <doctest/doctest.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/base/crc32.h"
#include "core/log/wal.h"

using namespace quorate;
using namespace std::string_literals;

namespace wal_snapshot_test {
namespace {

constexpr std::size_t kChunk = 7;

std::string state_at(std::uint64_t lsn) {
  return "what the records add up to, up to " + std::to_string(lsn);
}

SnapshotId id_of(std::uint64_t lsn, Generation generation) {
  const std::string state = state_at(lsn);
  return {Lsn(lsn), generation, state.size(), crc32(as_bytes(state))};
}

void give(Wal& wal, const SnapshotId& id, std::uint64_t up_to) {
  const std::string state = state_at(id.lsn.value());
  for (std::uint64_t at = wal.partial() == id ? wal.partial_held() : 0; at < up_to; at += kChunk)
    wal.append_chunk(id, at, as_bytes(std::string_view(state).substr(at, kChunk)));
}

void write_word(Wal& wal, const std::string& word) {
  const std::uint64_t number = word.size() > 1 && word != "drop" ? std::stoull(word.substr(1)) : 0;
  if (word == "drop") return wal.drop_head();
  if (number == 0) {
    wal.append(std::max(wal.generation(), Generation(1)), ClientId(1), 1, Op::set, "k", word);
    return;
  }
  const SnapshotId given = id_of(number, std::max(wal.generation(), Generation(1)));
  switch (word[0]) {
    case 'g': return wal.enter(Generation(number));
    case 'v': return wal.vote(NodeId(static_cast<std::uint32_t>(number)));
    case '<': return wal.cut(Lsn(number));
    case 'p': return give(wal, given, given.size / 2);
    case 'i':
      give(wal, given, given.size);
      return wal.install_snapshot({given.generation, wal.voted_for()});
    default: break;
  }
  REQUIRE(word[0] == 's');
  const SnapshotId own = id_of(number, wal.generation_at(Lsn(number)));
  give(wal, own, own.size);
  wal.finish_snapshot(Lsn(std::stoull(word.substr(word.find('/') + 1))));
}

Wal& write(Wal& wal, const std::string& words) {
  std::istringstream in(words);
  for (std::string word; in >> word;) write_word(wal, word);
  return wal;
}

Wal log_of(const std::string& words) {
  Wal wal;
  return write(wal, words);
}

std::string tell(const Wal& wal) {
  std::string text = std::to_string(wal.base().value()) + " |";
  for (Lsn lsn = wal.base().next(); lsn <= wal.last_lsn(); lsn = lsn.next()) {
    const RecordView record = wal.record(lsn);
    REQUIRE(record.lsn == lsn);
    REQUIRE(record.generation == wal.generation_at(lsn));
    text += " " + std::string(record.value);
  }
  if (!wal.snapshot().is_none()) {
    text += " | " + std::to_string(wal.snapshot().lsn.value());
    Bytes state;
    wal.read_snapshot(state);
    REQUIRE(as_text(state) == state_at(wal.snapshot().lsn.value()));
  }
  return text;
}

Bytes bytes_of(const Wal& wal) {
  const ByteSpan bytes = wal.bytes(wal.begin(), wal.end());
  return {bytes.begin(), bytes.end()};
}

Wal read_again(const Wal& wal) {
  WalRecovery found;
  Wal again = Wal::recover(bytes_of(wal), found, wal.begin(), {.start = wal.needed_from()});
  CHECK((!found.torn() && !found.covered_break));
  CHECK(tell(Wal::recover(bytes_of(wal), found, wal.begin())) == tell(again));
  CHECK_FALSE(found.covered_break);
  CHECK(again.generation() == wal.generation());
  CHECK(again.voted_for() == wal.voted_for());
  CHECK(again.partial() == wal.partial());
  CHECK(again.partial_held() == wal.partial_held());
  return again;
}

}  // namespace

TEST_CASE("wal snapshot: logs with snapshots, read back, say the same") {
  struct Case {
    const char* words;
    const char* told;
  };
  for (const Case& row : {
           Case{"a b c d s4/2", "2 | c d | 4"},
           Case{"a b c d s4/4", "4 | | 4"},
           Case{"a b c d s4/0", "0 | a b c d | 4"},
           Case{"a b c d s3/2 e f", "2 | c d e f | 3"},
           Case{"a b s2/2 c d s4/3 e", "3 | d e | 4"},
           Case{"a b s2/1 c g2 d v3 s4/2 e", "2 | c d e | 4"},
           Case{"a b c <2 d s3/1", "1 | b d | 3"},
           Case{"a b g2 i9", "9 | | 9"},
           Case{"a b g2 i9 c d", "9 | c d | 9"},
           Case{"a b s2/2 g2 i9 c s10/9 d", "9 | c d | 10"},
           Case{"g2 i9 g3 v2 i20 c", "20 | c | 20"},
       }) {
    const std::string words = row.words;
    CAPTURE(words);
    Wal wal = log_of(words);
    CHECK(tell(read_again(wal)) == row.told);
    wal.drop_head();
    CHECK(tell(wal) == row.told);
    CHECK(tell(read_again(wal)) == row.told);
  }
}

TEST_CASE("wal snapshot: a log that goes on behind its snapshot, goes on after being read back") {
  Wal wal = log_of("a b c s3/3 drop d e");
  Wal again = read_again(wal);
  CHECK(tell(write(again, "f g2 g s7/5 drop h")) == "5 | f g h | 7");
  CHECK(tell(read_again(again)) == "5 | f g h | 7");
}

TEST_CASE("wal snapshot: before its head is dropped, the whole log can be read") {
  Wal wal = log_of("a b c d s4/4");
  CHECK(wal.base() == Lsn());
  CHECK(wal.record(Lsn(1)).value == "a");
  wal.drop_head();
  CHECK(wal.base() == Lsn(4));
  CHECK(wal.last_lsn() == Lsn(4));
}

TEST_CASE("wal snapshot: what was dropped and is there in part, is passed over") {
  const std::string words = "a b c d e g2 f s5/3 g";
  const Wal whole = log_of(words);
  Wal dropped = log_of(words);
  dropped.drop_head();
  REQUIRE(dropped.begin() > ByteCount());
  const Bytes file = bytes_of(whole);
  for (std::uint64_t zeros = 0; zeros <= dropped.begin().value(); ++zeros) {
    CAPTURE(zeros);
    Bytes partly = file;
    std::fill_n(partly.begin(), zeros, Byte{0});
    WalRecovery found;
    const Wal again = Wal::recover(partly, found);
    CHECK(tell(again) == tell(dropped));
    CHECK_FALSE(found.covered_break);
    CHECK(again.mark({}) == dropped.mark({}));
    CHECK(tell(Wal::recover(partly, found, {}, dropped.mark({}))) == tell(dropped));
  }
}

TEST_CASE("wal snapshot: torn anywhere in it, the log is what it was before") {
  for (const std::string words : {"a b c d", "a b s2/1 c d"}) {
    CAPTURE(words);
    const Wal before = log_of(words);
    const std::uint64_t begin = before.end().value();
    for (const std::string more : {" s4/3", " g2 i9"}) {
      const Bytes file = bytes_of(log_of(words + more));
      for (std::uint64_t size = begin; size < file.size(); ++size) {
        CAPTURE(size);
        WalRecovery found;
        const Wal torn = Wal::recover(
            Bytes(file.begin(), file.begin() + static_cast<std::ptrdiff_t>(size)), found);
        REQUIRE(torn.last_lsn() == Lsn(4));
        REQUIRE(torn.snapshot() == before.snapshot());
      }
    }
  }
}

TEST_CASE("wal snapshot: a damaged cut that the snapshot covers brings no records back") {
  Bytes file = bytes_of(log_of("a b x y z g2 <2 c d s3/1 e"));
  file[log_of("a b x y z g2").end().value()] ^= 1;
  WalRecovery found;
  CHECK(tell(Wal::recover(file, found)) == "3 | d e | 3");
}

TEST_CASE("wal snapshot: a break in the records that it covers loses nothing") {
  for (const auto& [words, told] : {std::pair{"a b c d s4/2 drop e", "4 | e | 4"},
                                    {"a b c d e s4/2 drop f", "4 | e f | 4"},
                                    {"a b c d e s4/0 f", "4 | e f | 4"},
                                    {"a b x g2 <2 c d s2/1 s3/1 drop v3 e", "3 | d e | 3"}}) {
    const Wal wal = log_of(words);
    const SyncMark mark = wal.mark({});
    REQUIRE(mark.covered_below > wal.begin());
    for (std::size_t at = 0; at < (mark.covered_below - wal.begin()).value(); ++at) {
      CAPTURE(at);
      Bytes file = bytes_of(wal);
      file[at] ^= 0x20;
      WalRecovery found;
      Wal read = Wal::recover(file, found, wal.begin(), mark);
      REQUIRE(tell(read) == told);
      REQUIRE((!found.torn() && found.loss == Loss() && found.broken_at == wal.end()));
      REQUIRE((found.covered_break >= wal.begin() &&
               found.covered_break <= wal.begin() + ByteCount(at)));
      REQUIRE(read.mark({}).start == mark.covered_below);
      REQUIRE(tell(Wal::recover(file, found, wal.begin(), read.mark({}))) == told);
      REQUIRE_FALSE(found.covered_break);
      write(read, "<" + std::to_string(read.snapshot().lsn.value())).forget_unwritten(wal.end());
      REQUIRE(tell(read) == told);
    }
  }
}

TEST_CASE("wal snapshot: after a break that it covers, a newer one need not be in the mark") {
  Wal wal = log_of("a b c d s4/1 drop e");
  const SyncMark mark = wal.mark({});
  Bytes file = bytes_of(write(wal, "f s5/2 g"));
  file[0] ^= 1;
  WalRecovery found;
  const Wal read = Wal::recover(file, found, wal.begin(), mark);
  CHECK(tell(read) == "5 | f g | 5");
  CHECK(tell(Wal::recover(file, found, wal.begin(), read.mark({}))) == "5 | f g | 5");
  CHECK_FALSE(found.covered_break);
}

TEST_CASE("wal snapshot: if it is broken as well, the log ends at its first break") {
  const Wal wal = log_of("a b c d s4/0 e");
  Bytes file = bytes_of(wal);
  file[wal.begin_of(Lsn(3)).value()] ^= 1;
  file[wal.snapshot_end().value() - 1] ^= 1;
  WalRecovery found;
  CHECK(tell(Wal::recover(file, found, {}, wal.mark({}))) == "0 | a b");
  CHECK((found.is_corrupt && found.broken_at == wal.begin_of(Lsn(3)) && !found.covered_break));
}

TEST_CASE("wal snapshot: a hole in place of records that it covers is a break") {
  const Wal wal = log_of("a b c d s4/1 drop e");
  for (const ByteCount hole_end : {wal.begin_of(Lsn(3)), wal.mark({}).covered_below}) {
    const ByteSpan rest = wal.bytes(hole_end, wal.end());
    WalRecovery found;
    CHECK(tell(Wal::recover({rest.begin(), rest.end()}, found, hole_end, wal.mark({}))) ==
          "4 | e | 4");
    CHECK(found.covered_break == wal.begin());
  }
}

TEST_CASE("wal snapshot: a break within it loses the whole log, which then begins at 0") {
  const Wal wal = log_of("a b c d s4/3 drop e");
  const Bytes file = bytes_of(wal);
  for (std::size_t at = (wal.end_of(Lsn(4)) - wal.begin()).value(); at < file.size(); ++at) {
    CAPTURE(at);
    Bytes damaged = file;
    damaged[at] ^= 0x20;
    WalRecovery found;
    Wal read = Wal::recover(damaged, found, wal.begin(), wal.mark({}));
    REQUIRE(found.loss.records == TailLoss::certain);
    const bool has_snapshot = wal.begin() + ByteCount(at) >= wal.snapshot_end();
    REQUIRE(tell(read) == (has_snapshot ? "3 | d | 4" : "0 |"));
    REQUIRE(read.mark({}).start == (has_snapshot ? wal.begin() : ByteCount()));
    REQUIRE(read.end() == (has_snapshot ? wal.snapshot_end() : ByteCount()));
    REQUIRE(tell(read_again(write(read, "i6 f"))) == "6 | f | 6");
  }
}

TEST_CASE("wal snapshot: a file that ends before its start is an empty log") {
  const Wal wal = log_of("a b c d s4/4");
  Bytes file = bytes_of(wal);
  file.resize(60);
  WalRecovery found;
  CHECK(Wal::recover(file, found, {}, wal.mark({})).end().is_none());
  CHECK((found.is_corrupt && found.torn()));
}

TEST_CASE("wal snapshot: a head that ends inside a value, takes no generation from it") {
  Bytes inner;
  encode_record({Generation(UINT64_MAX), Lsn(1), ClientId(1), 1, Op::set, "k", "v"}, inner);
  for (const bool is_snapshot_lost : {false, true}) {
    Wal wal = log_of("a");
    const ByteCount begin = wal.end() + ByteCount(10);
    wal.append(Generation(1), ClientId(1), 1, Op::set, "k", as_text(inner));
    const std::size_t chunk_at = (write(wal, "g2 v3 b").end() - begin).value();
    Bytes file = bytes_of(write(wal, "s3/1 c"));
    file.erase(file.begin(), file.begin() + static_cast<std::ptrdiff_t>(begin.value()));
    if (is_snapshot_lost) file[chunk_at] ^= 1;
    WalRecovery found;
    const Wal read = Wal::recover(file, found, begin);
    CHECK(read.generation() == Generation(is_snapshot_lost ? 0 : 2));
    CHECK(read.voted_for() == NodeId(is_snapshot_lost ? 0 : 3));
  }
}

TEST_CASE("wal snapshot: without a mark, a break in what it stands for loses nothing") {
  const Wal wal = log_of("a b c d e s4/2 drop f g");
  const std::uint64_t behind = (wal.end_of(Lsn(5)) - wal.begin()).value() - 1;  // in e
  Bytes file = bytes_of(wal);
  file[3] ^= 1;  // in c
  WalRecovery found;
  CHECK(tell(Wal::recover(file, found, wal.begin())) == "4 | e f g | 4");
  CHECK(found.covered_break == wal.begin_of(Lsn(3)));
  const SyncMark next = Wal::recover(file, found, wal.begin()).mark({});
  CHECK(tell(Wal::recover(file, found, wal.begin(), next)) == "4 | e f g | 4");
  file[behind] ^= 1;
  CHECK(tell(Wal::recover(file, found, wal.begin())) == "0 |");
}

TEST_CASE("wal snapshot: later ones can be read, although the log keeps a break that was passed") {
  const Wal wal = log_of("a b c d e s3/0 x");
  Bytes file = bytes_of(log_of("a b c d e s3/0 x g2 <5"));
  file[wal.begin_of(Lsn(6)).value()] ^= 1;
  WalRecovery found;
  Wal read = Wal::recover(file, found, {}, SyncMark::none(ByteCount(file.size())));
  write(read, "f s4/1 s5/2 g");
  CHECK(tell(Wal::recover(bytes_of(read), found, {}, read.mark({}))) == "5 | f g | 5");
  CHECK_FALSE(found.is_corrupt);
  const ByteCount end = write(read, "drop").end();
  write(read, "<6").forget_unwritten(end);  // as after a full disk, which reads the file again
  CHECK(tell(read) == "5 | f g | 5");
}

TEST_CASE("wal snapshot: a cut back to it, heals what is damaged before it") {
  const Wal wal = log_of("a b c d e s4/2 drop <4 f");
  Bytes file = bytes_of(wal);
  file[3] ^= 1;
  WalRecovery found;
  CHECK(tell(Wal::recover(file, found, wal.begin())) == "4 | f | 4");
  CHECK(!found.torn());
}

TEST_CASE("wal snapshot: in a stored log, a broken one is replaced by one that follows it") {
  const Wal wal = log_of("a b c d s4/3 drop e i6 f");
  Bytes file = bytes_of(wal);
  file[100] ^= 1;
  WalRecovery found;
  const Wal read = Wal::recover(file, found, wal.begin());
  CHECK(tell(read) == "6 | f | 6");
  CHECK(read.mark({}) == wal.mark({}));
}

TEST_CASE("wal snapshot: one half taken, is there after being read back, and can be gone on with") {
  Wal wal = log_of("a b p9");
  Wal again = read_again(wal);
  CHECK(again.partial_held() > 0);
  CHECK(tell(write(again, "i9")) == "9 | | 9");
  // One's own in between: the other is begun anew.
  CHECK(tell(log_of("a b p9 s2/2 drop i9 c")) == "9 | c | 9");
}

TEST_CASE("wal snapshot: its bytes, are read from anywhere") {
  const Wal wal = log_of("a s1/1");
  const std::string state = state_at(1);
  for (std::uint64_t from = 0; from < state.size(); ++from) {
    std::string read;
    while (from + read.size() < state.size())
      read += as_text(wal.snapshot_bytes(from + read.size()));
    CHECK(read == state.substr(from));
  }
}

TEST_CASE("wal snapshot: what the file did not take of it, is forgotten") {
  const ByteCount before = log_of("a b c").end();
  for (const std::string more : {" s3/2", " g2 i9"}) {
    Wal wal = log_of("a b c" + more);
    wal.forget_unwritten(before);
    CHECK(tell(wal) == "0 | a b c");
    CHECK(wal.end() == before);
  }
}

TEST_CASE("wal snapshot: where logs agree behind it, is asked within what is known") {
  const Wal wal = log_of("a g3 b c g5 d s4/3 drop e");  // base 3 of generation 3; d and e of 5
  CHECK(wal.last_of_generation(Generation(9), Lsn(9)) == Lsn(5));
  CHECK(wal.last_of_generation(Generation(4), Lsn(9)) == Lsn(3));
  CHECK(wal.last_of_generation(Generation(3), Lsn(2)) == Lsn(2));
  CHECK(wal.last_of_generation(Generation(2), Lsn(9)) == Lsn(2));  // before it: nobody knows
  CHECK(wal.generation_at(Lsn(3)) == Generation(3));
  CHECK(wal.generation_at(Lsn(2)) == Generation());
}

TEST_CASE("wal snapshot: a cut into what it stands for, is a broken invariant") {
  Wal wal = log_of("a b c s3/2 drop");
  CHECK_THROWS_AS(wal.cut(Lsn(2)), InvariantBroken);
  CHECK(tell(write(wal, "<3 d")) == "2 | c d | 3");
}

TEST_CASE("wal snapshot: a stored log that lost it may begin again behind a cut to LSN 0") {
  const Wal wal = log_of("a b c s3/0 d s4/4");
  Bytes file = bytes_of(wal);
  const std::size_t dropped = wal.needed_from().value();
  file[dropped] ^= 1;  // the newer snapshot's first chunk
  encode_record({Generation(1), Lsn(), ClientId(file.size()), 0, Op::cut, {}, {}}, file);
  append_bytes(file, bytes_of(log_of("a b")));
  for (const std::size_t begin : {dropped, std::size_t{0}}) {  // A power loss may undo a hole.
    const Bytes rest(file.begin() + static_cast<std::ptrdiff_t>(begin), file.end());
    WalRecovery found;
    const Wal read = Wal::recover(rest, found, ByteCount(begin));
    CHECK(tell(read) == "0 | a b");
    CHECK(tell(Wal::recover(rest, found, ByteCount(begin), read.mark({}))) == "0 | a b");
  }
}

// A file whose first `dropped` bytes turn into zeros after `reads` reads, as when its running
// member drops them.
struct ShrinkingFile final : StoredLog {
  struct Changed {};

  void cover(ByteCount, ByteCount) override {}
  ByteSpan from(ByteCount offset) override {
    if (reads-- == 0) std::fill_n(bytes.begin(), dropped, Byte());
    return ByteSpan(bytes).subspan(offset.value());
  }
  [[noreturn]] void fail(ByteCount) const override { throw Changed(); }

  Bytes bytes;
  std::size_t dropped = 0;
  int reads = 0;
};

TEST_CASE("wal snapshot: one that is dropped during a reading is read whole, or the file fails") {
  const Wal written = log_of("a b c d s4/2 e f s6/6 g");
  int failures = 0;
  for (std::size_t kept = 0; kept < written.end().value(); kept += 23)
    for (int reads = 0; reads < 60; ++reads) {
      ShrinkingFile file;
      append_bytes(file.bytes, written.bytes(ByteCount(), written.end()));
      file.dropped = file.bytes.size() - kept;
      file.reads = reads;
      try {
        WalRecovery found;
        const Wal wal = Wal::outline(LogMirror(file, ByteCount(1), written.end()), found);
        Bytes state;
        wal.read_snapshot(state);
        if (!state.empty()) CHECK(as_text(state) == state_at(wal.snapshot().lsn.value()));
      } catch (const ShrinkingFile::Changed&) {
        ++failures;
      }
    }
  CHECK(failures > 0);
}

}  // namespace wal_snapshot_test
