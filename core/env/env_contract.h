// What must every Env do, simulated or real? The contract of env.h as clauses that each backend
// runs.
//
// For tests only. A backend derives from EnvStage and passes one to check_env_contract(). Each
// clause is a SUBCASE, so it has a stage of its own. What only a simulator can do (power lost, a
// sync that fails, a partition) is no part of it. Where env.h leaves a choice, a clause takes
// either.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/env/env_stage.h"

namespace quorate {

namespace env_clauses {

// What is behind the place is there, where it was; what is before is there, or zeros, or not.
inline void expect_dropped(Disk& disk, const Bytes& dropped, const Bytes& kept) {
  const Result<Bytes> read = disk.read();
  REQUIRE(read.ok());
  const std::size_t begin = disk.begin().value();
  REQUIRE(begin <= dropped.size());
  REQUIRE(begin + read.value().size() == dropped.size() + kept.size());
  const ByteSpan bytes(read.value());
  CHECK(Bytes(bytes.end() - static_cast<std::ptrdiff_t>(kept.size()), bytes.end()) == kept);
  for (std::size_t at = begin; at < dropped.size(); ++at)
    REQUIRE((bytes[at - begin] == 0 || bytes[at - begin] == dropped[at]));
}

inline void check_clock(EnvStage& stage) {
  SUBCASE("the clock: within a turn, stands still") {
    Env env = stage.env(kOne);
    const Time now = env.clock.now();
    Bytes work(100'000);
    std::fill(work.begin(), work.end(), Byte{1});
    CHECK(env.clock.now() == now);
  }
  SUBCASE("the clock: from turn to turn, goes on and never back") {
    Time last = stage.env(kOne).clock.now();
    const Time first = last;
    Wire wire = connect(stage);
    for (int n = 0; n < 20; ++n) {
      wire.one.say("x");
      wire.two.hear(static_cast<std::size_t>(n) + 1);
      const Time now = stage.env(kOne).clock.now();
      REQUIRE(now >= last);
      last = now;
    }
    CHECK(last > first);
  }
}

inline void check_sockets(EnvStage& stage) {
  SUBCASE("sockets: a dial to who listens, connects both") {
    Wire wire = connect(stage);
    wire.one.say("to two");
    wire.two.say("to one");
    CHECK(wire.two.hear(6) == "to two");
    CHECK(wire.one.hear(6) == "to one");
  }
  SUBCASE("sockets: a dial to nobody, is told and nothing comes of it") {
    const int before = stage.told(kOne);
    const Result<SocketId> dialed = stage.env(kOne).sockets.dial(kNobody);
    if (!dialed) return;  // known at once: that is final, and nothing is told later
    REQUIRE(stage.goes_on_until([&] { return stage.told(kOne) > before; }));
    End end(stage, kOne, dialed.value());
    end.listen();
    CHECK(end.heard() == "");
    end.close();
  }
  SUBCASE("sockets: a number, is never used again, though its slot is") {
    std::vector<SocketId> numbers;
    for (int n = 0; n < 20; ++n) {
      Wire wire = connect(stage);
      CHECK(slot_of(wire.one.socket()) < 100);  // a small number: it indexes a table
      numbers.push_back(wire.one.socket());
      wire.one.close();
      REQUIRE(wire.two.ends());
    }
    std::sort(numbers.begin(), numbers.end());
    CHECK(std::adjacent_find(numbers.begin(), numbers.end()) == numbers.end());
    CHECK_FALSE(numbers.front().is_none());
  }
  SUBCASE("sockets: with nothing there, a read would block") {
    Wire wire = connect(stage);
    CHECK(wire.one.listen() == ErrorKind::would_block);
    CHECK(wire.two.listen() == ErrorKind::would_block);
    wire.one.say("x");
    CHECK(wire.one.listen() == ErrorKind::would_block);  // it doesn't hear itself
  }
  SUBCASE("sockets: bytes that arrive, are told to who would read them") {
    Wire wire = connect(stage);
    REQUIRE(wire.two.listen() == ErrorKind::would_block);
    const int before = stage.told(kTwo);
    wire.one.say("x");
    REQUIRE(stage.goes_on_until([&] { return stage.told(kTwo) > before; }));
    wire.two.listen();
    CHECK(wire.two.heard() == "x");
  }
  SUBCASE("sockets: what is written, arrives in order and whole") {
    Wire wire = connect(stage);
    const std::string text = long_text(100'000);
    for (std::size_t at = 0; at < text.size(); at += 1777) wire.one.say(text.substr(at, 1777));
    CHECK(wire.two.hear(text.size()) == text);
  }
  SUBCASE("sockets: a small room, is filled again and again") {
    Wire wire = connect(stage);
    const std::string text = long_text(200);
    wire.one.say(text);
    CHECK(wire.two.hear(text.size(), 1) == text);
  }
  SUBCASE("sockets: both ways at once, do not mix") {
    Wire wire = connect(stage);
    const std::string there = long_text(30'000);
    const std::string back(there.rbegin(), there.rend());
    for (std::size_t at = 0; at < there.size(); at += 500) {
      wire.one.say(there.substr(at, 500));
      wire.two.say(back.substr(at, 500));
    }
    CHECK(wire.two.hear(there.size()) == there);
    CHECK(wire.one.hear(back.size()) == back);
  }
  SUBCASE("sockets: a full connection, would block, and tells when there is room") {
    Wire wire = connect(stage);
    std::string text;  // more than any machine buffers
    const std::string piece = long_text(100'000);
    for (int n = 0; n < 160; ++n) text += piece + std::to_string(n);
    std::size_t sent = 0;
    const auto push = [&] {
      while (sent < text.size()) {
        const Result<std::size_t> taken =
            wire.one.write(as_bytes(std::string_view(text).substr(sent)));
        if (!taken) return taken.error();
        sent += taken.value();
      }
      return ErrorKind::closed;
    };
    // It fills up, maybe in several turns: the other side's machine takes a part, too.
    REQUIRE(stage.goes_on_until([&] { return push() == ErrorKind::would_block; }));
    CHECK((sent > 0 && sent < text.size()));
    const int before = stage.told(kOne);
    REQUIRE(stage.goes_on_until([&] {
      wire.two.listen(65'536);
      return stage.told(kOne) > before;  // there is room again
    }));
    push();
    CHECK(wire.two.hear(sent, 65'536) == text.substr(0, sent));
  }
  SUBCASE("sockets: closed, ends for the other side behind all that was written") {
    Wire wire = connect(stage);
    const std::string text = long_text(20'000);
    wire.one.say(text);
    wire.one.close();
    REQUIRE(wire.two.ends());
    CHECK(wire.two.heard() == text);
    CHECK(wire.two.listen() == ErrorKind::closed);  // and stays so
  }
  SUBCASE("sockets: a write to who is gone, is taken or says closed") {
    Wire wire = connect(stage);
    wire.two.close();
    REQUIRE(wire.one.ends());
    for (int n = 0; n < 5; ++n) {
      const Result<std::size_t> taken = wire.one.write(as_bytes("x"));
      CHECK((taken.ok() || taken.error() == ErrorKind::closed));
    }
    wire.one.close();
  }
  SUBCASE("sockets: two connections of the same nodes, are apart") {
    Wire first = connect(stage);
    Wire second = connect(stage);
    CHECK(first.one.socket() != second.one.socket());
    first.one.say("first");
    second.one.say("second");
    CHECK(second.two.hear(6) == "second");
    CHECK(first.two.hear(5) == "first");
    first.one.close();
    REQUIRE(first.two.ends());
    second.one.say("!");
    CHECK(second.two.hear(7) == "second!");
  }
  SUBCASE("sockets: a process that dies, ends its connections") {
    Wire wire = connect(stage);
    stage.restart(kTwo);
    CHECK(wire.one.ends());
    wire.one.close();
    connect(stage).one.say("again");
  }
}

inline void check_disk(EnvStage& stage) {
  SUBCASE("the disk: what is appended, can be read at once and in order") {
    File file(stage);
    CHECK(file.bytes().empty());
    file.append(record(1, "a")).append(record(2, "b"));
    CHECK(file.bytes() == record(1, "a") + record(2, "b"));
  }
  SUBCASE("the disk: a cut, drops what is behind it, and appends go on from there") {
    File file(stage);
    const Bytes first = record(1, "a");
    file.append(first).append(record(2, "b")).cut(first.size());
    CHECK(file.bytes() == first);
    file.append(record(2, "c"));
    CHECK(file.bytes() == first + record(2, "c"));
    file.cut(0);
    CHECK(file.bytes().empty());
  }
  SUBCASE("the disk: the largest record, is taken whole") {
    File file(stage);
    const Bytes large = record(1, long_text(record_format::kMaxValue));
    CHECK(file.append(large).append(record(2, "b")).bytes() == large + record(2, "b"));
  }
  SUBCASE("the disk: a sync, is told when it is done, and another can begin") {
    File file(stage);
    for (std::uint64_t lsn = 1; lsn <= 3; ++lsn) {
      file.append(record(lsn, "v"));
      file.sync();
    }
    file.sync();  // of nothing new
    CHECK(file.bytes() == record(1, "v") + record(2, "v") + record(3, "v"));
  }
  SUBCASE("the disk: an append while a sync is under way, is kept") {
    File file(stage);
    file.append(record(1, "a"));
    const int before = stage.told(kTwo);
    stage.env(kTwo).disk.start_sync();
    file.append(record(2, "b"));
    REQUIRE(stage.goes_on_until([&] { return stage.told(kTwo) > before; }));
    file.sync();
    CHECK(file.bytes() == record(1, "a") + record(2, "b"));
  }
  SUBCASE("the disk: a head that is dropped, leaves what follows where it was") {
    File file(stage);
    Bytes head;
    for (std::uint64_t lsn = 1; lsn <= 40; ++lsn) head = head + record(lsn, long_text(1000));
    file.append(head);
    file.append(record(41, "a"));
    stage.env(kTwo).disk.drop(ByteCount(head.size()));
    file.append(record(42, "b"));
    file.sync();
    expect_dropped(stage.env(kTwo).disk, head, record(41, "a") + record(42, "b"));
    stage.restart(kTwo);
    expect_dropped(stage.env(kTwo).disk, head, record(41, "a") + record(42, "b"));
  }
  SUBCASE("the disk: a process that dies, loses nothing that it appended") {
    File file(stage);
    file.append(record(1, "a"));
    file.sync();
    file.append(record(2, "b"));  // never synced: the machine has it all the same
    stage.restart(kTwo);
    CHECK(stage.env(kTwo).disk.read().value() == record(1, "a") + record(2, "b"));
  }
}

}  // namespace env_clauses

inline void check_env_contract(EnvStage& stage) {
  env_clauses::check_clock(stage);
  env_clauses::check_sockets(stage);
  env_clauses::check_disk(stage);
}

}  // namespace quorate
