// The encoded strings were made with base64 and xxd.
#include "sim/program/simulated/stored_text.h"

#include <doctest/doctest.h>

namespace quorate::sim::program::stored_text_test {

TEST_CASE("stored text: is found plain and in hex, but not as the beginning of a longer name") {
  CHECK(StoredText("c1.1", Encoding::plain).find_in("k0 c1.12 k1 c1.1", "2") == 12);
  CHECK(StoredText("c1.1", Encoding::hex).find_in("63312e3132 63312e31", "2") == 11);
  CHECK(StoredText("c1.1", Encoding::hex).find_in("63312e3132") == 0);
  CHECK(StoredText("c1.1", Encoding::upper_hex).find_in("x63312E31") == 1);
  CHECK_FALSE(StoredText("c1.1", Encoding::hex).find_in("c1.1 63312e32"));
}

TEST_CASE("stored text: is found in Base64 at each alignment, by all its bits") {
  // Each has "c1.1" after none, one or two other bytes, and at its end or before an "x".
  for (const char* const stored :
       {"YzEuMQ==", "YzEuMQ", "YzEuMXg=", "a2MxLjE=", "a2MxLjF4", "azBjMS4x", "azBjMS4xeA=="}) {
    CAPTURE(stored);
    const std::string record = std::string(R"({"value":")") + stored + R"("})";
    const auto finds = [&](const char* text, const char* not_next = "") {
      return StoredText(text, Encoding::base64).find_in(record, not_next).has_value();
    };
    CHECK(finds("c1.1", "2"));
    for (const char* const other : {"c1.0", "c1.2", "s1.1", "C1.1", "c1.12"})
      CHECK_FALSE(finds(other));
    CHECK(finds("c1.1", "x") != finds("c1.1x"));
  }
}

TEST_CASE("stored text: only the beginning of a long one is sought") {
  const std::string value = "c2.7" + std::string(9000, '.');
  CHECK(StoredText(value, Encoding::plain).find_in(value.substr(0, 40)) == 0);
}

}  // namespace quorate::sim::program::stored_text_test
