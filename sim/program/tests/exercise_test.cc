// Grades exercise_solution.c and its mistakes, with the commands of sim/docs/own_solution.md.
#include <doctest/doctest.h>

#include <map>
#include <string>

#include "sim/program/tests/programs_fixture.h"

namespace exercise_test {
namespace {

class Teacher : public Programs {
 public:
  Teacher() { REQUIRE(run("cp -r '" QUORATE_SOURCE_ROOT "/scenarios/exercise'/* .") == 0); }

  void build(const std::string& folder, const std::string& mistake) {
    REQUIRE(run("mkdir -p " + folder) == 0);
    compile(folder + "/repl", "tests/exercise_solution.c", "-DMISTAKE=" + mistake);
  }

  // Returns the contents of the page's first code block after `heading` with this language.
  std::string block(const std::string& heading, const std::string& language) {
    const std::string page = text_of(QUORATE_SOURCE_ROOT "/sim/docs/own_solution.md");
    const std::string opening = "```" + language + '\n';
    const std::size_t fence = page.find(opening, page.find(heading));
    REQUIRE(fence != std::string::npos);
    const std::size_t begin = fence + opening.size();
    return page.substr(begin, page.find("```", begin) - begin);
  }

  int follow(const std::string& heading) {
    return run("PATH=\"${Q%/*}:$PATH\"\n" + block(heading, "bash"));
  }
};

}  // namespace

TEST_CASE_FIXTURE(Teacher, "exercise: a correct solution passes, without a warning") {
  build(".", "NONE");
  CHECK(follow("## Grade one") == 0);
  CHECK(out.ends_with("passed: 140 runs of 14 scenarios, no violation in system.json\n"));
  CHECK(run("$Q sweep system.json mistakes --seeds 100") == 0);  // some of these let a client idle
}

TEST_CASE_FIXTURE(Teacher, "exercise: a quorum that is too small gets the page's report") {
  build(".", "QUORUM_IS_HALF");
  CHECK(follow("## Grade one") == 1);
  CHECK(says(block("## Grade one", "text")));
}

TEST_CASE_FIXTURE(Teacher,
                  "exercise: the first scenario that fails names the mistake" * Needs{"jq"}) {
  const std::map<std::string, std::string> scenarios{
      {"FORGETS_VALUES", "00_fails_without_faults"},
      {"SUBTRACTS_TIME_TWICE", "01_timeout_too_short"},
      {"OK_BEFORE_QUORUM", "02_ok_before_quorum"},
      {"QUORUM_IS_HALF", "03_quorum_below_2_of_2"},
      {"QUORUM_IS_TWO", "04_quorum_below_3_of_4"},
      {"QUORUM_IS_ALL", "05_waits_for_every_follower"},
      {"NO_LSN_CHECK", "06_counts_old_ack"},
      {"NO_CRC_CHECK", "07_accepts_corrupted_record"},
      {"COUNTS_CRC_FAILURE", "07_accepts_corrupted_record"},
      {"IGNORES_CRC_FAILURE", "08_does_not_ship_again"},
      {"COUNTS_DUPLICATES", "09_counts_follower_twice"},
      {"NO_TIMEOUT", "10_no_timeout"},
      {"OK_AT_TIMEOUT", "11_ok_at_timeout"},
      {"TIMEOUT_RESTARTS", "12_timeout_restarts"},
      {"REUSES_LSN", "13_reuses_lsn_after_timeout"}};
  for (const auto& [mistake, scenario] : scenarios) build("solutions/" + mistake, mistake);
  build("solutions/NONE", "NONE");
  REQUIRE(run("mkdir 'solutions/no program'") == 0);

  REQUIRE(follow("## Grade a class") == 0);
  for (const auto& [mistake, scenario] : scenarios)
    CHECK_MESSAGE(says("solutions/" + mistake + "/\tviolated\tmistakes/" + scenario + ".json\n"),
                  mistake);
  CHECK(says("solutions/NONE/\tpassed\n"));
  CHECK(says("solutions/no program/\tdoes not run"));
}

}  // namespace exercise_test
