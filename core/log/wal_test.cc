// Each test writes a log in this little language, does something to its file, and reads it back:
//   "a b c"     three records with these values, of the generation the log lives in (1 at first)
//   "g2"        enters generation 2
//   "<2"        cuts: only the records up to LSN 2 count any longer
// What is read back is told in the same words: "a b@2 | in 3 | torn 7", or "a | lost at 49" if the
// log breaks before its mark.
#include "core/log/wal.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "core/base/check.h"

namespace wal_test {

using namespace quorate;
using namespace std::string_literals;

namespace {

void write_word(Wal& wal, const std::string& word) {
  if (word[0] == 'g') return wal.enter(Generation(std::stoull(word.substr(1))));
  if (word[0] == '<') return wal.cut(Lsn(std::stoull(word.substr(1))));
  wal.append(std::max(wal.generation(), Generation(1)), ClientId(1), 1, Op::set, "k", word);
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

Bytes file_of(const Wal& wal) {
  const ByteSpan bytes = wal.bytes(ByteCount(), wal.end());
  return {bytes.begin(), bytes.end()};
}
Bytes file_of(const std::string& words) { return file_of(log_of(words)); }

std::string tell(const Wal& wal) {
  std::string text;
  for (std::uint64_t n = 1; n <= wal.last_lsn().value(); ++n) {
    const RecordView record = wal.record(Lsn(n));
    REQUIRE(record.lsn == Lsn(n));
    REQUIRE(record.generation == wal.generation_at(Lsn(n)));
    REQUIRE(record.generation >= wal.generation_at(Lsn(n - 1)));
    text += std::string(n > 1 ? " " : "") + std::string(record.value);
    if (record.generation > Generation(1)) text += "@" + std::to_string(record.generation.value());
  }
  if (wal.generation() > wal.last_generation() && wal.generation() > Generation(1))
    text += " | in " + std::to_string(wal.generation().value());
  return text;
}

std::string tell(const WalRecovery& found) {
  if (found.is_corrupt) return " | lost at " + std::to_string(found.broken_at.value());
  if (found.loss.records == TailLoss::certain) return " | in repair";
  return found.torn() ? " | torn " + std::to_string(found.torn_bytes.value()) : "";
}

// By default nothing of the file is known to be synced.
std::string recovered(Bytes file, const SyncMark& mark = {}) {
  WalRecovery found;
  const Wal wal = Wal::recover(std::move(file), found, {}, mark);
  return tell(wal) + tell(found);
}

// The whole file was synced.
std::string synced(const Bytes& file) {
  return recovered(file, {ByteCount(file.size()), {}, Generation(1)});
}

// The same under a mark of the folder formats 2 to 4.
std::string upgraded(const Bytes& file) {
  return recovered(file,
                   {.offset = ByteCount(file.size()), .search_below = ByteCount(file.size())});
}

// Appends a repair as stored logs have it: a cut that names the LSN to get back, and then records.
Bytes repaired(Bytes file, std::uint64_t keep, std::uint64_t until, const std::string& values) {
  Byte value[sizeof(until)];
  store_le(value, until);
  encode_record({Generation(1),
                 Lsn(keep),
                 ClientId(file.size()),
                 keep == 0 ? 0U : 1U,
                 Op::cut,
                 {},
                 as_text(value)},
                file);
  std::istringstream in(values);
  for (std::string word; in >> word;)
    encode_record({Generation(1), Lsn(++keep), ClientId(1), 1, Op::set, "k", word}, file);
  return file;
}

// Where each record of the file lies: all records, also notes and what was cut. Ends with its size.
std::vector<std::size_t> places(const Bytes& file) {
  std::vector<std::size_t> begins;
  std::size_t at = 0;
  while (at < file.size()) {
    begins.push_back(at);
    at += scan_record(ByteSpan(file).subspan(at)).size;
  }
  begins.push_back(at);
  return begins;
}

Bytes flipped(Bytes file, std::size_t at, int bits = 0xff) {
  file[at] = static_cast<Byte>(file[at] ^ bits);
  return file;
}

Bytes part(const Bytes& file, std::size_t from, std::size_t to) {
  return {file.begin() + static_cast<std::ptrdiff_t>(from),
          file.begin() + static_cast<std::ptrdiff_t>(to)};
}

Bytes joined(Bytes first, const Bytes& second) {
  append_bytes(first, second);
  return first;
}

// The file of these words with the record at that place (0, 1, ...) damaged.
Bytes damaged_file(const std::string& words, std::size_t place) {
  const Bytes file = file_of(words);
  return flipped(file, places(file)[place] + 20);
}

// A log "a b", the record of a client whose value holds records with right CRCs and places, "d".
// They say that this node lives in the last generation of all, has voted for node 7 there, and has
// lost nothing.
Bytes file_with_forged_records() {
  Wal wal = log_of("a b");
  const Generation last(~std::uint64_t{0});
  Bytes value;
  const auto forge = [&](Op op, Lsn lsn, std::uint64_t sequence) {
    const std::uint64_t place = wal.end().value() + record_format::kFixed + 1 + value.size();
    encode_record({last, lsn, ClientId(place), sequence, op, {}, {}}, value);
  };
  forge(Op::set, Lsn(~std::uint64_t{0}), 1);
  forge(Op::generation, Lsn(2), 7);
  forge(Op::cut, Lsn(2), 1);
  wal.append(Generation(1), ClientId(1), 1, Op::set, "k", as_text(value));
  return file_of(write(wal, "d"));
}

struct Lcg {
  std::uint64_t state = 1;
  std::size_t below(std::size_t bound) {
    state = state * 6364136223846793005u + 1442695040888963407u;
    return static_cast<std::size_t>(state >> 33) % bound;
  }
};

constexpr std::size_t kSize = record_format::kFixed + 2;  // of a record with a key and value of 1

}  // namespace

// ---- whole

TEST_CASE("wal: a whole file, comes back as it was written") {
  CHECK(recovered(file_of("")) == "");
  CHECK(recovered(file_of("a")) == "a");
  CHECK(recovered(file_of("a b c")) == "a b c");
  CHECK(recovered(file_of("g1 a g2 b g5 c")) == "a b@2 c@5");
}

TEST_CASE("wal: a generation entered, is remembered though nothing was written in it") {
  CHECK(tell(log_of("g1 a g7")) == "a | in 7");
  CHECK(recovered(file_of("g1 a g7")) == "a | in 7");
  CHECK(recovered(file_of("g7")) == " | in 7");
}

TEST_CASE("wal: a cut, takes back what came after, also behind later records") {
  CHECK(recovered(file_of("a b c <1")) == "a");
  CHECK(recovered(file_of("a b c <1 d e")) == "a d e");
  CHECK(recovered(file_of("a b c <0 d")) == "d");
  CHECK(recovered(file_of("a b c <3")) == "a b c");
  CHECK(recovered(file_of("g1 a b g2 <1 c g3 <1 d")) == "a d@3");
}

TEST_CASE("wal: where records lie, is told for each of them") {
  const Wal wal = log_of("g1 a b g2 <1 c");
  CHECK(wal.end_of(Lsn(1)) == ByteCount(47 + kSize));
  CHECK(wal.end_of(Lsn(2)) == wal.end());
  CHECK(wal.record_bytes(Lsn(2)).size() == kSize);
  CHECK(wal.generation_at(Lsn()) == Generation());
  CHECK(wal.generation_at(Lsn(2)) == Generation(2));
}

TEST_CASE("wal: the last of a generation, is found also where the generation is unknown") {
  const Wal wal = log_of("g2 a b g4 c g6 d");
  const auto last_of = [&wal](std::uint64_t generation, std::uint64_t at_most) {
    return wal.last_of_generation(Generation(generation), Lsn(at_most)).value();
  };
  CHECK(last_of(1, 9) == 0);
  CHECK(last_of(2, 9) == 2);
  CHECK(last_of(3, 9) == 2);
  CHECK(last_of(5, 9) == 3);
  CHECK(last_of(9, 9) == 4);
  CHECK(last_of(9, 2) == 2);
  CHECK(last_of(4, 0) == 0);
  CHECK(last_of(9, ~std::uint64_t{0}) == 4);
}

TEST_CASE("wal: a run of records, ends at the limit, at a note between them, and at the last") {
  const Wal wal = log_of("a b c d g2 e");
  const auto run = [&wal](std::uint64_t first, std::size_t bytes) {
    return wal.run_from(Lsn(first), ByteCount(bytes)).value();
  };
  CHECK(run(1, 3 * kSize) == 3);
  CHECK(run(1, 3 * kSize - 1) == 2);
  CHECK(run(1, 0) == 1);  // one record travels however large it is
  CHECK(run(2, 99 * kSize) == 4);
  CHECK(run(5, 99 * kSize) == 5);
}

TEST_CASE("wal: what breaks its invariants, is refused") {
  Wal wal = log_of("g3 a");
  const Bytes other = file_of("x y");
  CHECK_THROWS_AS(wal.append(Generation(2), ClientId(), 0, Op::set, "k", "v"), InvariantBroken);
  CHECK_THROWS_AS(wal.append(Generation(3), ClientId(), 0, Op::cut, "", ""), InvariantBroken);
  CHECK_THROWS_AS(wal.enter(Generation(3)), InvariantBroken);
  CHECK_THROWS_AS(wal.cut(Lsn(2)), InvariantBroken);
  CHECK_THROWS_AS(wal.append_shipped(read_record(other), other), InvariantBroken);
  CHECK(tell(wal) == "a@3");
}

// ---- torn

TEST_CASE("wal: torn at every byte of the last record, ends before it") {
  const Bytes file = file_of("a b ccc");
  const std::size_t last = places(file)[2];
  CHECK(recovered(part(file, 0, last)) == "a b");
  for (std::size_t size = last + 1; size < file.size(); ++size)
    CHECK(recovered(part(file, 0, size)) == "a b | torn " + std::to_string(size - last));
}

TEST_CASE("wal: a note torn at every byte, has not happened") {
  for (const char* note : {"g2", "<1"}) {
    const Bytes file = file_of("g1 a b "s + note);
    const std::size_t last = places(file)[3];
    for (std::size_t size = last + 1; size < file.size(); ++size)
      CHECK(recovered(part(file, 0, size)) == "a b | torn " + std::to_string(size - last));
  }
}

TEST_CASE("wal: a broken last record is torn beyond the mark, and lost before it") {
  const Bytes file = file_of("a b c");
  for (std::size_t at = places(file)[2]; at < file.size(); ++at) {
    CHECK(recovered(flipped(file, at), {ByteCount(2 * kSize)}) == "a b | torn 49");
    CHECK(synced(flipped(file, at)) == "a b | lost at 98");
  }
}

TEST_CASE("wal: a torn file that was cut, goes on behind the last sound record") {
  const Bytes file = file_of("a b ccc");
  WalRecovery found;
  Wal wal = Wal::recover(part(file, 0, file.size() - 1), found);
  write(wal, "d e");
  CHECK(recovered(file_of(wal)) == "a b d e");
}

TEST_CASE("wal: zeros behind the log, are a torn tail however many") {
  for (const std::size_t zeros : {1u, 7u, 8u, 46u, 47u, 48u, 4096u})
    CHECK(recovered(joined(file_of("a b"), Bytes(zeros))) == "a b | torn " + std::to_string(zeros));
  CHECK(recovered(Bytes(100)) == " | torn 100");
}

// ---- corrupt

TEST_CASE("wal: a log ends at its first break, and the mark alone says whether that is a loss") {
  const Bytes file = file_of("g1 a b g2 <1 c d");
  const std::vector<std::size_t> begins = places(file);
  for (std::size_t at = 0; at < file.size(); ++at) {
    CAPTURE(at);
    const ByteCount broken(*(std::ranges::upper_bound(begins, at) - 1));
    for (const std::size_t marked : begins) {
      WalRecovery found;
      const Wal wal = Wal::recover(flipped(file, at, 1 << at % 8), found, {},
                                   {ByteCount(marked), {}, Generation(1)});
      REQUIRE((wal.end() == broken && found.broken_at == broken));
      REQUIRE(found.loss == Loss{broken.value() < marked ? TailLoss::certain : TailLoss::none});
    }
  }
}

TEST_CASE("wal: intact records that do not continue the log are a break") {
  const Bytes file = file_of("a b c d");
  const auto then = [&file](const Bytes& rest) { return joined(part(file, 0, 2 * kSize), rest); };
  CHECK(synced(then(part(file, kSize, 3 * kSize))) == "a b | lost at 98");
  CHECK(synced(then(part(file, 3 * kSize, 4 * kSize))) == "a b | lost at 98");
  CHECK(synced(then(joined(Bytes(512), part(file, 2 * kSize, 3 * kSize)))) == "a b | lost at 98");
  CHECK(synced(then(file_of("g9 x"))) == "a b | lost at 98");
  CHECK(synced(joined(file_of("g5 a"), part(file, kSize, 2 * kSize))) == "a@5 | lost at 96");
}

TEST_CASE("wal: records within a broken value say nothing about the log") {
  const Bytes file = file_with_forged_records();
  const std::vector<std::size_t> at = places(file);
  for (std::size_t byte = at[2]; byte < at[3]; ++byte) {
    REQUIRE(synced(flipped(file, byte)) == "a b | lost at 98");
    REQUIRE(recovered(part(file, 0, byte + 1), {}).starts_with("a b"));
  }
}

TEST_CASE("wal: the mark keeps the promises and the loss, also when an append is refused") {
  const Bytes file = damaged_file("g1 a g7 b", 1);
  const SyncMark mark{ByteCount(file.size()), {}, Generation(7), NodeId(3)};
  WalRecovery found;
  Wal wal = Wal::recover(file, found, {}, mark);
  REQUIRE(found.loss == Loss{TailLoss::certain, false});
  const SyncMark next = wal.mark(found.loss);
  CHECK(next == SyncMark{ByteCount(47), found.loss, Generation(7), NodeId(3)});
  write(wal, "g8 x <0 g9").forget_unwritten(next.offset);
  CHECK(wal.mark(found.loss) == next);
  CHECK(recovered(file_of(wal), next) == " | in 7 | in repair");
}

TEST_CASE("wal: a break under a mark without a generation takes the promises, too") {
  const Bytes file = damaged_file("g1 a g7", 2);
  WalRecovery found;
  Wal::recover(file, found, {}, {ByteCount(file.size())});
  CHECK(found.loss == Loss{TailLoss::certain, true});
}

// ---- logs that were repaired in place

TEST_CASE("wal: a cut that keeps only what lies before a break lets a stored log continue") {
  const Bytes broken = damaged_file("a b c d", 2);
  CHECK(upgraded(broken) == "a b | lost at 98");
  CHECK(upgraded(repaired(broken, 2, 4, "c d e")) == "a b c d e");
  CHECK(upgraded(repaired(broken, 1, 4, "x y z")) == "a x y z");
  CHECK(upgraded(repaired(broken, 3, 4, "d")) == "a b | lost at 98");
  CHECK(upgraded(damaged_file("g1 a b c <2 g2 d <3 e", 4)) == "a b c | lost at 194");
}

TEST_CASE("wal: an unfinished repair in a stored log is a certain loss, once") {
  const Bytes file = repaired(damaged_file("a b c d", 1), 1, 4, "b");
  CHECK(upgraded(file) == "a b | in repair");
  const ByteCount size(file.size());
  CHECK(recovered(file, {size, {}, Generation(1), {}, {}, size}) == "a b");
}

TEST_CASE("wal: the search behind a break covers only the bytes from before the upgrade") {
  const Bytes stored = repaired(damaged_file("a b c", 1), 1, 3, "b c");
  WalRecovery found;
  Wal wal = Wal::recover(stored, found);
  const SyncMark mark = write(wal, "d e <3 f").mark({});
  REQUIRE(mark.search_below == ByteCount(stored.size()));
  CHECK(recovered(file_of(wal), mark) == "a b c f");
  CHECK(recovered(flipped(file_of(wal), stored.size()), mark) ==
        "a b c | lost at " + std::to_string(stored.size()));
  CHECK(Wal::recover(file_of("a b <1 c"), found).mark({}).search_below.is_none());
}

// ---- the disk refused

TEST_CASE("wal: a log that the file took only in part, becomes what it was there") {
  const std::vector<std::string> words{"g1", "a",  "b",  "g2", "<1", "c",
                                       "d",  "g3", "<2", "e",  "f",  "h"};
  std::vector<std::pair<ByteCount, std::string>> stages;
  Wal wal;
  for (const std::string& word : words) {
    stages.emplace_back(wal.end(), tell(wal));
    write(wal, word);
  }
  for (const auto& [end, text] : stages) {
    Wal shortened = wal;
    shortened.forget_unwritten(end);
    CHECK(tell(shortened) == text);
    CHECK(shortened.end() == end);
  }
}

TEST_CASE("wal: a record that the file refused, takes its generation with it") {
  Wal wal = log_of("a");
  const ByteCount written = wal.end();
  wal.append(Generation(2), ClientId(1), 1, Op::set, "k", "b");
  wal.forget_unwritten(written);
  CHECK(wal.generation() == Generation(1));
}

TEST_CASE("wal: a file that is ahead of its mirror, is a broken invariant") {
  Wal wal = log_of("a");
  CHECK_THROWS_AS(wal.forget_unwritten(wal.end() + ByteCount(1)), InvariantBroken);
}

// ---- the live log and the recovered one

TEST_CASE("wal: shipped records, end up as they were at their sender") {
  const Wal leader = log_of("g1 a b g3 c");
  Wal follower = log_of("g3");
  for (std::uint64_t n = 1; n <= 3; ++n)
    follower.append_shipped(leader.record(Lsn(n)), leader.record_bytes(Lsn(n)));
  CHECK(tell(follower) == "a b c@3");
  CHECK(recovered(file_of(follower)) == "a b c@3");
}

TEST_CASE(
    "wal: a shipped record of a newer generation, is the log's generation as after a "
    "restart") {
  const Wal leader = log_of("g3 a");
  Wal follower = log_of("g1");
  follower.append_shipped(leader.record(Lsn(1)), leader.record_bytes(Lsn(1)));
  WalRecovery found;
  CHECK(Wal::recover(file_of(follower), found).generation() == Generation(3));
  CHECK((follower.generation() == Generation(3)));
}

TEST_CASE("wal: any history of writes, is what recovery reads back at each of its steps") {
  Lcg lcg;
  for (int round = 0; round < 300; ++round) {
    Wal wal;
    for (int step = 0; step < 12; ++step) {
      const std::size_t choice = lcg.below(8);
      const std::string keep = std::to_string(lcg.below(wal.last_lsn().value() + 1));
      if (choice < 4)
        write(wal, std::string(1 + lcg.below(40), 'v'));
      else if (choice == 4)
        write(wal, "g" + std::to_string(wal.generation().value() + 1 + lcg.below(3)));
      else
        write(wal, "<" + keep);
      REQUIRE(recovered(file_of(wal)) == tell(wal));
    }
  }
}

TEST_CASE("wal: a sealed record never moves, and a run ends with its segment") {
  Wal wal;
  const auto append = [&wal](int records) {
    for (; records > 0; --records) {
      const ByteCount written = wal.end();
      wal.append(Generation(1), ClientId(), 0, Op::set, "k", "vv");  // 50 bytes
      wal.seal(written, ByteCount(200));
    }
  };
  append(5);
  const Byte* const first = wal.record_bytes(Lsn(1)).data();
  append(95);
  CHECK(wal.record_bytes(Lsn(1)).data() == first);
  CHECK(wal.run_from(Lsn(2), ByteCount(1000)) == Lsn(4));
  CHECK(wal.run_from(Lsn(5), ByteCount(1000)) == Lsn(8));

  const ByteCount end = wal.end();
  wal.cut(Lsn(3));
  wal.forget_unwritten(end);  // reads all segments anew
  REQUIRE(wal.last_lsn() == Lsn(100));
  for (Lsn lsn(1); lsn <= wal.last_lsn(); lsn = lsn.next()) CHECK(wal.record(lsn).lsn == lsn);
}

TEST_CASE("wal: unsynced sectors that are lost in any order are a torn tail, at any alignment") {
  for (std::size_t padding = 0; padding < 512; ++padding) {
    Wal wal;
    wal.append(Generation(1), ClientId(), 0, Op::set, "", std::string(padding, 'p'));
    const ByteCount durable = wal.end();
    wal.append(Generation(1), ClientId(), 0, Op::set, std::string(600, 'k'), std::string(600, 'v'));
    for (int n = 0; n < 30; ++n) wal.append(Generation(1), ClientId(), 0, Op::del, "key", "");
    const ByteSpan whole = wal.bytes(ByteCount(), wal.end());
    for (unsigned lost = 1; lost < 16; ++lost) {  // a bit for each sector
      Bytes file(whole.begin(), whole.end());
      for (std::size_t at = durable.value(); at < file.size(); ++at)
        if ((lost >> (at / 512) & 1) != 0) file[at] = 0;
      const ByteCount intact(
          static_cast<std::uint64_t>(std::ranges::mismatch(file, whole).in1 - file.begin()));
      if (intact == wal.end()) continue;
      WalRecovery found;
      const Wal left = Wal::recover(file, found, {}, {durable});
      REQUIRE((found.torn() && found.loss == Loss()));
      REQUIRE((left.end() <= intact && intact < wal.end_of(left.last_lsn().next())));
      Wal::recover(file, found, {}, {wal.end()});
      REQUIRE(found.is_corrupt);
    }
  }
}

}  // namespace wal_test
