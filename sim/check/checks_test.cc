// The list of checks against their files, the clauses, and the tables of the manual.
// QUORATE_WRITE_PAGES=1 rewrites those tables.
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>

#include "sim/check/checker.h"
#include "sim/check/clauses.h"

using namespace quorate::sim;

namespace checks_test {

std::string in_sim(const std::string& path) { return QUORATE_SOURCE_ROOT "/sim/" + path; }

std::string page(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(in_sim(path)).rdbuf();
  return text.str();
}

// The table that begins with `head` has these rows.
void check_table(const std::string& path, const std::string& head, const std::string& rows) {
  std::string text = page(path);
  REQUIRE(text.find(head) != std::string::npos);
  const std::size_t begin = text.find(head) + head.size();
  const std::size_t size = (text + "\n").find("\n\n", begin - 1) + 1 - begin;
  if (std::getenv("QUORATE_WRITE_PAGES") != nullptr)
    std::ofstream(in_sim(path)) << text.replace(begin, size, rows);
  else
    CHECK_MESSAGE(text.substr(begin, size) == rows, "stale: run with QUORATE_WRITE_PAGES=1");
}

TEST_CASE("checks: each is in the file of its name, and each such file is in the list") {
  std::multiset<std::string> listed, files;
  for (const About& check : all_checks()) listed.insert(std::string(check.name) + ".h");
  for (const auto& file : std::filesystem::directory_iterator(in_sim("check"))) {
    const std::string name = file.path().filename();
    if (name.ends_with(".h") && (name.starts_with("always_") || name.starts_with("eventually_")))
      files.insert(name);
  }
  CHECK(listed == files);
}

TEST_CASE("checks: the clauses have the titles of the fault model, and each has a check") {
  std::map<std::string, std::string> titles, owed, checked;
  std::istringstream lines(page("fault/README.md"));
  for (std::string line; std::getline(lines, line);) {  // "- **S3, logs agree.** Two logs"
    const std::size_t comma = line.find(", ");
    if (line.starts_with("- **S") || line.starts_with("- **L"))
      titles[line.substr(4, comma - 4)] = line.substr(comma + 2, line.find(".**") - comma - 2);
  }
  for (const Clause& clause : clauses_owed()) owed.emplace(clause.number, clause.says);
  for (const About& check : all_checks())
    if ((check.kinds & kOwnNodes) != 0 || check.clause[0] != 0)
      checked.emplace(check.clause, clause_says(check.clause));
  CHECK(owed == titles);
  CHECK(checked == titles);
  CHECK(clause_says("B1").empty());
}

TEST_CASE("checks: the tables of the manual are made from the list") {
  const char* const leaders[] = {"", "fixed", "elected", "both"};
  std::map<std::string, About> by_name;
  for (const About& check : all_checks()) by_name.emplace(check.name, check);
  std::string own, guests;
  for (const auto& [name, check] : by_name) {
    if ((check.kinds & kOwnNodes) != 0)
      own += "| `" + name + "` | " + check.clause + " | " + leaders[check.kinds & kOwnNodes] +
             " | " + check.sentence + " |\n";
    if ((check.kinds & kGuests) != 0) guests += "| `" + name + "` | " + check.sentence + " |\n";
  }
  check_table("fault/README.md",
              "| check | clause | leader | what must hold |\n|---|---|---|---|\n", own);
  check_table("guest/README.md", "| check | what must hold |\n|---|---|\n", guests);
}

}  // namespace checks_test
