// A reader drops what is retired in its kind of file, and nothing else.
#include "sim/support/json/retired.h"

#include <doctest/doctest.h>

#include "sim/support/json/json_text.h"

namespace quorate::sim::reading::retired_test {

namespace {

std::string read_as(UsersFile kind, const std::string& text) {
  return json_line(without_retired(kind, parse_json(text, "test")));
}

}  // namespace

TEST_CASE("retired: a key is dropped only at its path, and in its kind of file") {
  const std::string text = R"({"has_identity": 1, "cluster": {"has_identity": true, "nodes": 3}})";
  CHECK(read_as(UsersFile::scenario, text) == R"({"has_identity": 1, "cluster": {"nodes": 3}})");
  CHECK(read_as(UsersFile::system, text) == text);
}

TEST_CASE("retired: a key of a scenario is dropped from each of its variations, too") {
  CHECK(read_as(UsersFile::scenario, R"({"variations": [{"cluster": {"has_identity": true}},
                {"cluster": {"doubt_timeout_ms": 5, "nodes": 3}}]})") ==
        R"({"variations": [{"cluster": {}}, {"cluster": {"nodes": 3}}]})");
}

TEST_CASE("retired: a word is dropped from its list, and takes the key along if it was alone") {
  CHECK(read_as(UsersFile::system, R"({"allow": ["vanished_failure", "few_seeds"]})") ==
        R"({"allow": ["few_seeds"]})");
  CHECK(read_as(UsersFile::system, R"({"allow": ["vanished_failure"]})") == "{}");
  CHECK(read_as(UsersFile::system, R"({"allow": "counts_added_requests"})") == "{}");
}

TEST_CASE("retired: a malformed file is left to its reader") {
  for (const std::string text : {"7", R"({"cluster": 7})", R"({"allow": []})", R"({"allow": [7]})"})
    for (const UsersFile kind : {UsersFile::scenario, UsersFile::system})
      CHECK(read_as(kind, text) == text);
}

}  // namespace quorate::sim::reading::retired_test
