// Which lines of a program's output tell why it ended?
#include "sim/workers/death.h"

#include <doctest/doctest.h>

using namespace quorate::sim;

TEST_CASE(
    "death: the last words are a sanitizer's, an assertion's, or those "
    "of an exception") {
  CHECK(last_words("") == "");
  CHECK(last_words("log: one\nlog: two\n\n") == "log: two");
  CHECK(last_words("t: a.cc:3: int f(): Assertion `x' failed.\nlog: more\n") ==
        "t: a.cc:3: int f(): Assertion `x' failed.");
  CHECK(last_words("terminate called after throwing an instance of 'std::out_of_range'\n"
                   "  what():  vector::at\n") ==
        "terminate called after throwing an instance of 'std::out_of_range', "
        "what():  vector::at");
  CHECK(last_words("==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x602\n"
                   "SUMMARY: AddressSanitizer: heap-use-after-free a.cc:3 in "
                   "f()\n==7==ABORTING\n") ==
        "AddressSanitizer: heap-use-after-free a.cc:3 in f()");
  CHECK(last_words("a.cc:3:5: runtime error: division by zero\nSUMMARY: "
                   "UndefinedBehavior...\n") == "a.cc:3:5: runtime error: division by zero");
}

TEST_CASE("death: a failed REQUIRE is told by its line, not by the exception that it throws") {
  CHECK(last_words("a.cc:9: FATAL ERROR: REQUIRE( x == 1 ) is NOT correct!\n"
                   "  values: REQUIRE( 2 == 1 )\n\nterminate called after throwing an instance of "
                   "'doctest::detail::TestFailureException'\n")
            .starts_with("a.cc:9: FATAL ERROR: REQUIRE( x == 1 ) is NOT correct!"));
}

TEST_CASE("death: what a program has reported and survived, is a complaint") {
  CHECK(complaint("log: a runtime error: none\nall is well\n") == "");
  CHECK(complaint("log\na.cc:3:5: runtime error: division by zero\nlog\n") ==
        "a.cc:3:5: runtime error: division by zero");
  CHECK(complaint("a.cc:9: Failure\nExpected equality of these values:\n  1\n  "
                  "2\n\n") == "a.cc:9: Failure; Expected equality of these values:; 1; 2");
  CHECK(complaint("a.cc:9: ERROR: CHECK( x == 1 ) is NOT correct!\n  values: "
                  "CHECK( 2 == 1 )\n") ==
        "a.cc:9: ERROR: CHECK( x == 1 ) is NOT correct!; values: CHECK( 2 == 1 "
        ")");
  CHECK(complaint("a.cc:9: FAILED:\n  CHECK( x == 1 )\nwith expansion:\n  2 == 1\n") ==
        "a.cc:9: FAILED:; CHECK( x == 1 ); with expansion:; 2 == 1");
}

TEST_CASE("death: a place is told in one line, whatever the message") {
  CallSite place;
  CHECK(words(place) == "");
  place.enter(3, 1'000'007, "on_timer");
  CHECK(words(place) == "node-3 in on_timer() at 1000.007 ms");
  place.enter(3, 0, "on_message", std::string_view("a\0\n\"", 4), 2);
  CHECK(words(place) == "node-3 in on_message(\"a\\x00\\x0a\\\"\" from node-2) at 0.000 ms");
  place.enter(1, 0, "on_request", std::string(1000, 'x'));
  CHECK(words(place) == "node-1 in on_request(\"" + std::string(CallSite::kMostMessage, 'x') +
                            "...\") at 0.000 ms");
  place.leave();
  CHECK(words(place) == "");
}
