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

#include "sim/check/black_box_checker.h"
#include "sim/store/check/store_checker.h"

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
  for (const auto& [folder, checks] :
       {std::pair("check", black_box_checks()), std::pair("store/check", store_checks())}) {
    std::multiset<std::string> listed, files;
    for (const About& check : checks) listed.insert(std::string(check.name) + ".h");
    for (const auto& file : std::filesystem::directory_iterator(in_sim(folder))) {
      const std::string name = file.path().filename();
      if (name.ends_with(".h") && (name.starts_with("always_") || name.starts_with("eventually_")))
        files.insert(name);
    }
    CHECK(listed == files);
  }
}

TEST_CASE("checks: the clauses have the titles of the fault model, and each has a check") {
  std::map<std::string, std::string> titles, listed, checked;
  std::istringstream lines(page("docs/store/guarantees.md"));
  for (std::string line; std::getline(lines, line);) {  // "- **S3, logs agree.** Two logs"
    const std::size_t comma = line.find(", ");
    if (line.starts_with("- **S") || line.starts_with("- **L"))
      titles[line.substr(4, comma - 4)] = line.substr(comma + 2, line.find(".**") - comma - 2);
  }
  for (const Clause& clause : store_clauses()) listed.emplace(clause.number, clause.says);
  for (const About& check : store_checks()) checked.emplace(check.clause, listed.at(check.clause));
  CHECK(listed == titles);
  CHECK(checked == titles);
  for (const Clause& clause : black_box_clauses())
    CHECK(clause.says == titles.at(std::string(clause.number)));
}

std::map<std::string, About> by_name(std::span<const About> checks) {
  std::map<std::string, About> sorted;
  for (const About& check : checks) sorted.emplace(check.name, check);
  return sorted;
}

TEST_CASE("checks: the tables of the manual are made from the lists") {
  const char* const leaders[] = {"both", "fixed", "elected"};
  std::string own, common;
  for (const auto& [name, check] : by_name(store_checks())) {
    CHECK(check.tier != Tier::none);
    own += "| `" + name + "` | " + std::string(to_text(check.tier)) + " | " + check.clause + " | " +
           leaders[check.leader] + " | " + check.sentence + " |\n";
  }
  for (const auto& [name, check] : by_name(black_box_checks()))
    common += "| `" + name + "` | " + check.sentence + " |\n";
  check_table("docs/store/guarantees.md",
              "| check | tier | clause | leader | what must hold |\n|---|---|---|---|---|\n", own);
  check_table("docs/faults.md", "| check | what must hold |\n|---|---|\n", common);
}

}  // namespace checks_test
