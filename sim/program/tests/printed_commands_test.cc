// The commands that quorate recommends for programs, run exactly as they are printed.
#include <set>
#include <sstream>

#include "sim/program/tests/programs_fixture.h"

namespace printed_commands_test {

// Those on lines of their own, and those in backquotes.
std::set<std::string> commands_in(const std::string& text) {
  std::set<std::string> commands;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t at = line.find(QUORATE_BINARY " ");
    if (at != line.npos) commands.insert(line.substr(at, line.find('`', at) - at));
  }
  return commands;
}

// Runs the command, and then each one that it has printed. Those may pass or show a violation.
void check_printed(Programs& programs, const std::string& command, std::size_t at_least) {
  CAPTURE(command);
  programs.run(command);
  const std::set<std::string> commands = commands_in(programs.out + programs.err);
  CHECK_MESSAGE(commands.size() >= at_least, programs.out, programs.err);
  for (const std::string& printed : commands)
    CHECK_MESSAGE(programs.run(printed) < 2, printed, "\n", programs.err);
}

TEST_CASE("printed commands: each names the system as the user has, and works") {
  Programs programs;
  programs.make_server("", R"(if (strstr(in, "GET")) answer = "$-1\r\n")");
  programs.write("s 1.json", R"({"about": "A write is forgotten.", "network": {"split_percent": 0},
      "workload": {"clients": 1, "keys": 1, "writes": 9, "reads_percent": 50}})");
  REQUIRE(programs.run("mv system.json 'my system.json'") == 0);
  std::string system = " --system 'my system.json' --without stall";
  SUBCASE("by a file") {}
  SUBCASE("by options") { system = " --nodes 1 --client resp://{address}:6379 -- ./node '{id} x'"; }
  check_printed(programs, "$Q scenarios" + system, 1);
  check_printed(programs, "$Q replay calmm" + system, 1);
  check_printed(programs, "$Q sweep 's 1.json' --seeds 1 --jobs 1 --history seen" + system, 4);
}

TEST_CASE("printed commands: a shrunk scenario that passes offers a sweep of other seeds") {
  Programs programs;
  REQUIRE(programs.run("$Q shrink crc_failure_reship --mistake skips_crc >smaller.json") == 0);
  check_printed(programs, "$Q replay smaller.json", 1);
}

TEST_CASE("printed commands: the list of scenarios marks those that a default sweep runs") {
  Programs programs;
  programs.make_server("", R"(if (strstr(in, "GET")) answer = "-BUSY\r\n")");
  REQUIRE(programs.run_filtered("$Q scenarios system.json", "sed -n 's/ (default)$//p' | sort") ==
          0);
  const std::string marked = programs.out;
  CHECK(programs.says("power_cuts\n"));
  REQUIRE(programs.run_filtered("$Q sweep system.json --seeds 1 --jobs 1 --keep-going --json",
                                "sed -n 's/^      \"file\": \"\\(.*\\)\",/\\1/p' | sort -u | "
                                "grep -v each_restart") == 1);  // which has only its own few seeds
  CHECK(programs.out == marked);
}

}  // namespace printed_commands_test
