#include "sim/support/json/text_file.h"

#include <doctest/doctest.h>

#include "sim/support/json/scenario_error.h"

namespace quorate::sim::reading::text_file_test {

using namespace std::string_literals;

// Returns the text of a file with these bytes, or the message after the file's name.
std::string read(const std::string& bytes, std::size_t largest = kLargestText) {
  const std::string name = "file";
  try {
    return text_from_bytes(bytes, name, largest);
  } catch (const ScenarioError& error) {
    return std::string(error.what()).substr(name.size());
  }
}

TEST_CASE("text file: the byte order mark and the kind of line end change nothing") {
  for (const std::string mark : {"", "\xEF\xBB\xBF"})
    for (const char* lines : {"é\n\n\tb\n", "é\r\n\r\n\tb\r\n", "é\r\r\tb\r", "é\n\r\tb\r\n"})
      CHECK(read(mark + lines) == "é\n\n\tb\n");
  CHECK(read("").empty());
  CHECK(read("\xEF\xBB\xBF").empty());
  CHECK(read("no line end") == "no line end");
}

TEST_CASE("text file: another encoding is refused with its place and cause") {
  for (const std::string& wide : {"\xFF\xFEx\0"s, "\xFE\xFF\0x"s, "x\0y\0"s, "\0x\0y"s})
    CHECK(read(wide).starts_with(": line 1, column 1: this is UTF-16"));
  for (const std::string end : {"\n", "\r\n", "\r"})
    CHECK(read("one" + end + "é: Caf\xE9") ==
          ": line 2, column 7: the byte 0xE9 is not UTF-8 here; save the file as UTF-8");
  CHECK(read("one\0"s) == ": line 1, column 4: a control character, the byte 0x00");
}

TEST_CASE("text file: a file above the limit is refused, even if its text is shorter") {
  CHECK(read("a\r\nb", 4) == "a\nb");
  CHECK(read("a\r\nb\r\nc", 4).ends_with("the text is larger than 4 bytes, the limit"));
}

TEST_CASE("text file: the lines of a file that must not be refused keep their other bytes") {
  CHECK(with_plain_lines("\xEF\xBB\xBF# Caf\xE9\r\nA=1\r") == "# Caf\xE9\nA=1\n");
}

}  // namespace quorate::sim::reading::text_file_test
