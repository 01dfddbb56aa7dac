#include "core/protocol/state_machine.h"

#include <doctest/doctest.h>

#include <string>

using namespace quorate;

namespace {

// The answer to a record for the key k; with a session if `client` is not 0.
std::string answer_to(StateMachine& machine, Op op, std::string_view value,
                      std::uint64_t client = 0) {
  const WriteResult result =
      machine.apply({Generation(1), Lsn(1), ClientId(client), 1, op, "k", value}).result;
  if (result.kind != ReplyKind::count) return std::string(to_text(result.kind));
  return std::to_string(static_cast<std::int64_t>(result.count));
}

}  // namespace

TEST_CASE("state machine: an incr takes only integers in their shortest form") {
  StateMachine machine;
  CHECK(answer_to(machine, Op::incr, "-3") == "-3");
  for (const std::string text :
       {"", "-", "-0", "01", "+1", " 1", "1 ", "1e3", "9223372036854775808"}) {
    answer_to(machine, Op::set, text);
    CHECK(answer_to(machine, Op::incr, "1") == "not_an_integer");
    CHECK(*machine.kv().find("k") == text);
  }
}

TEST_CASE("state machine: an incr reaches both ends of 64 bits, and no further") {
  StateMachine machine;
  CHECK(answer_to(machine, Op::incr, "9223372036854775807") == "9223372036854775807");
  CHECK(answer_to(machine, Op::incr, "1") == "overflow");
  CHECK(answer_to(machine, Op::incr, "-9223372036854775808") == "-1");
  CHECK(answer_to(machine, Op::incr, "-9223372036854775807") == "-9223372036854775808");
  CHECK(answer_to(machine, Op::incr, "-1") == "overflow");
}

TEST_CASE("state machine: an append creates its key, and fills it up to the longest value") {
  StateMachine machine;
  answer_to(machine, Op::set, "gone");
  answer_to(machine, Op::del, "");
  CHECK(answer_to(machine, Op::append, "") == "0");
  REQUIRE(machine.kv().find("k") != nullptr);
  CHECK(answer_to(machine, Op::append, std::string(record_format::kMaxValue - 1, 'v')) ==
        "1048575");
  CHECK(answer_to(machine, Op::append, "ab") == "too_long");
  CHECK(answer_to(machine, Op::append, "a") == "1048576");
}

TEST_CASE("state machine: an append does not change a snapshot that is being written") {
  StateMachine machine;
  answer_to(machine, Op::set, "a");
  machine.kv().begin_walk();
  answer_to(machine, Op::append, "b");
  CHECK(machine.kv().walk()->value == "a");
}

TEST_CASE("state machine: a retry gets its sum or its error again, also from a snapshot") {
  StateMachine machine(sound_rules(), 8);
  answer_to(machine, Op::incr, "-5", 1);
  answer_to(machine, Op::append, "x", 2);
  answer_to(machine, Op::incr, "1", 3);
  answer_to(machine, Op::set, "7");
  Bytes snapshot;
  machine.encode(snapshot);
  StateMachine restored(sound_rules(), 8);
  REQUIRE(restored.restore(snapshot));
  CHECK(answer_to(restored, Op::incr, "-5", 1) == "-5");
  CHECK(answer_to(restored, Op::append, "x", 2) == "3");
  CHECK(answer_to(restored, Op::incr, "1", 3) == "not_an_integer");
  CHECK(*restored.kv().find("k") == "7");
}
