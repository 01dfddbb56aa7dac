// Each test applies writes in this little language: "x=1 y=2 -x".
#include "core/protocol/kv.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "core/base/mix.h"

namespace kv_test {

using namespace quorate;

namespace {

RecordView set(std::string_view key, std::string_view value) {
  return {Generation(1), Lsn(1), ClientId(), 0, Op::set, key, value};
}
RecordView del(std::string_view key) {
  return {Generation(1), Lsn(1), ClientId(), 0, Op::del, key, {}};
}

// Good until the next one.
RecordView cas(std::string_view key, std::optional<std::string_view> from, std::string_view to) {
  static Bytes value;
  value.clear();
  encode_cas({from, to}, value);
  return {Generation(1), Lsn(1), ClientId(), 0, Op::cas, key, as_text(value)};
}

Kv& apply(Kv& kv, const std::string& writes) {
  std::istringstream in(writes);
  for (std::string word; in >> word;) {
    const std::size_t is = word.find('=');
    if (word[0] == '-')
      kv.apply(del(std::string_view(word).substr(1)));
    else
      kv.apply(set(std::string_view(word).substr(0, is), std::string_view(word).substr(is + 1)));
  }
  return kv;
}

std::string tell(const Kv& kv) {
  std::string text;
  for (const auto* entry : kv.in_order())
    text += (text.empty() ? "" : " ") + entry->key + "=" + entry->value;
  return text;
}

std::string after(const std::string& writes) {
  Kv kv;
  return tell(apply(kv, writes));
}

}  // namespace

TEST_CASE("kv: writes of several keys, are all there in the order of the keys") {
  CHECK(after("") == "");
  CHECK(after("b=2 a=1 c=3") == "a=1 b=2 c=3");
}

TEST_CASE("kv: two writes of one key, leave the later one") {
  CHECK(after("x=1 x=22 x=3") == "x=3");
}

TEST_CASE("kv: a del, removes its key and says so, and removes nothing twice") {
  Kv kv;
  apply(kv, "x=1 y=2");
  CHECK(kv.apply(del("x")) == 1);
  CHECK(kv.apply(del("x")) == 0);
  CHECK(tell(kv) == "y=2");
  CHECK(kv.apply(set("x", "3")) == 0);
  CHECK(tell(kv) == "x=3 y=2");
}

TEST_CASE("kv: a compare and set, writes where the value is the one it expects") {
  Kv kv;
  apply(kv, "x=1 e=");
  CHECK(kv.apply(cas("x", "2", "3")) == 0);
  CHECK(kv.apply(cas("x", "1", "3")) == 1);
  CHECK(kv.apply(cas("x", "1", "4")) == 0);
  CHECK(kv.apply(cas("y", "", "5")) == 0);  // not there is no empty value
  CHECK(kv.apply(cas("e", "", "6")) == 1);
  CHECK(tell(kv) == "e=6 x=3");
}

TEST_CASE("kv: a compare and set that expects nothing, writes where the key is not there") {
  Kv kv;
  apply(kv, "x=");
  CHECK(kv.apply(cas("x", {}, "1")) == 0);
  CHECK(kv.apply(cas("y", {}, "2")) == 1);
  CHECK(kv.apply(cas("y", {}, "3")) == 0);
  CHECK(tell(kv) == "x= y=2");
}

TEST_CASE("kv: an unknown key, is found nowhere, and an empty value is one") {
  Kv kv;
  apply(kv, "x=");
  CHECK(kv.find("y") == nullptr);
  REQUIRE(kv.find("x") != nullptr);
  CHECK(kv.find("x")->empty());
}

TEST_CASE("kv: keys and values of any bytes, are kept apart") {
  Kv kv;
  const std::string zero(1, '\0');
  kv.apply(set("", "empty"));
  kv.apply(set(zero, zero + zero));
  CHECK(*kv.find("") == "empty");
  CHECK(*kv.find(zero) == zero + zero);
}

TEST_CASE("kv: cleared, it is as new") {
  Kv kv;
  apply(kv, "x=1 y=2").clear();
  CHECK(kv.size() == 0);
  CHECK(tell(apply(kv, "z=3")) == "z=3");
}

TEST_CASE("kv: the same writes on two nodes, give the same state") {
  CHECK(after("x=1 y=2 -x x=3 -z") == after("y=9 x=1 y=2 -x x=3"));
}

TEST_CASE("kv: what was removed or cleared, leaves its memory to new entries, but for long texts") {
  Kv kv;
  kv.apply(set("a", std::string(100, 'x')));
  const char* const memory = kv.find("a")->data();
  CHECK(tell(apply(kv, "-a b=2")) == "b=2");
  CHECK(kv.find("b")->data() == memory);
  kv.clear();
  CHECK(kv.find("b") == nullptr);
  CHECK(tell(apply(kv, "c=3")) == "c=3");
  CHECK(kv.find("c")->data() == memory);
  kv.apply(set("c", std::string(2000, 'x')));
  kv.clear();
  CHECK(apply(kv, "d=4").find("d")->capacity() < 100);
}

TEST_CASE("kv: keys that come and go at random, are what a map says of them") {
  Kv kv;
  std::map<std::string, std::string> expected;
  for (std::uint64_t n = 0; n < 5000; ++n) {
    const std::string key = "key " + std::to_string(mix(n) % 100);
    const std::string value = std::to_string(n);
    if (mix(n) % 3 == 0) {
      REQUIRE(kv.apply(del(key)) == static_cast<int>(expected.erase(key)));
    } else {
      kv.apply(set(key, value));
      expected[key] = value;
    }
    REQUIRE(kv.size() == expected.size());
  }
  std::string text;
  for (const auto& [key, value] : expected) text += (text.empty() ? "" : " ") + key + "=" + value;
  CHECK(tell(kv) == text);
}

TEST_CASE("kv: two states are equal, if they have the same keys with the same values") {
  Kv one, two, other, more;
  CHECK(apply(one, "a=1 b=2 c=3") == apply(two, "c=3 a=9 x=1 b=2 -x a=1"));
  CHECK_FALSE(one == apply(other, "a=1 b=2 c=4"));
  CHECK_FALSE(one == apply(more, "a=1 b=2 d=3"));
  CHECK_FALSE(one == apply(two, "d=4"));
}

TEST_CASE("kv: entries in order are in the order of their keys' bytes, whatever those are") {
  const std::string bytes("\0\1a\x7f\x80\xff", 6);
  std::vector<std::string> keys;
  // All texts of up to three of these bytes, behind beginnings that are longer than a word.
  for (const std::string& begin : {std::string(), std::string("a longer beginning")})
    for (std::size_t n = 0; n < 343; ++n) {
      std::string key = begin;
      for (std::size_t rest = n; rest > 0; rest /= 7)
        if (rest % 7 > 0) key += bytes[rest % 7 - 1];
      keys.push_back(key);
    }
  for (const std::size_t from : {std::size_t{0}, keys.size() / 2}) {  // the second half shares one
    std::vector<std::string> sorted(keys.begin() + static_cast<std::ptrdiff_t>(from), keys.end());
    Kv kv;
    for (const std::string& key : sorted) kv.set(key, "v");
    std::sort(sorted.begin(), sorted.end());
    sorted.erase(std::unique(sorted.begin(), sorted.end()), sorted.end());
    std::vector<std::string> told;
    for (const Kv::Entry* entry : kv.in_order()) told.push_back(entry->key);
    CHECK(told == sorted);
  }
}

}  // namespace kv_test
