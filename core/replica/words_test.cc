#include <doctest/doctest.h>
#include <quorate/registers.h>
#include <quorate/words.h>

using namespace quorate;

using Words = std::vector<std::string>;

TEST_CASE("words: blanks divide them, and quotes keep blanks") {
  CHECK(words("SET k0 c1.3") == Words{"SET", "k0", "c1.3"});
  CHECK(words("  SET\tgreeting \"good morning\"  ") == Words{"SET", "greeting", "good morning"});
  CHECK(words("a 'b c' \"\"") == Words{"a", "b c", ""});
  CHECK(words("").empty());
}

TEST_CASE("words: within double quotes a backslash means what it does in redis-cli") {
  CHECK(words(R"("a\nb\x41\"\\\q")") == Words{"a\nbA\"\\q"});
  CHECK(words(R"('a\n')") == Words{"a\\n"});
}

TEST_CASE("words: a request of any words is divided into the same ones") {
  const std::string any_bytes("\0\x01\x7f\xff \"'\\\n", 9);
  for (const Words& all : {Words{"SET", "k", "v"}, Words{"", "x y", any_bytes}, Words{"'", "\\"}})
    CHECK(words(request_of(all)) == all);
  CHECK(request_of({"SET", "k", "two words"}) == "SET k \"two words\"");
}

TEST_CASE("words: a request with ONCE takes effect once, also after a snapshot") {
  using quorate::Registers;
  Registers registers;
  registers.apply("SET k \"a\\nb\"");
  CHECK(registers.apply("ONCE 7 2 DEL k").count == 1);
  registers.apply("SET k again");
  Registers loaded;
  loaded.load(registers.save());
  CHECK(loaded.save() == registers.save());
  CHECK(loaded.apply("ONCE 7 2 DEL k").count == 1);
  CHECK(loaded.apply("ONCE 7 1 DEL k").kind == Registers::Answer::Kind::unknown);
  CHECK(loaded.apply("GET k").value == "again");
  for (const char* plain : {"ONCE", "ONCE 7 DEL k", "ONCE 0 1 DEL k", "ONCE 7 x DEL k", "GET k"})
    CHECK(quorate::split_once(plain).command == plain);
}
