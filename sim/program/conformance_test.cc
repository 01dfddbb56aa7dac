// The programs of conformance/ print the same in the simulator as on the real kernel.
#include "sim/program/programs_fixture.h"

TEST_CASE("conformance: calls give the results that Linux gives") {
  for (const std::string name : {"files", "sockets", "processes"}) {
    Programs programs;
    programs.compile("node", "conformance/" + name + ".c");
    programs.compile("fixed", "conformance/" + name + ".c", "-static");
    REQUIRE(programs.run("mkdir real && cd real && ../node </dev/null") == 0);
    const std::string real = programs.out;
    CHECK(real.size() > 500);
    for (const char* how : {"-- ./node", "--isolate --no-patch -- ./node", "-- ./fixed"}) {
      CAPTURE(name);
      CAPTURE(std::string(how));
      programs.run(Programs::kAlone + std::string(how) +
                   " | sed -n '/^$/q; s/^[^|]*node-1: [a-z]*| //p'");
      CHECK(programs.out == real);
    }
  }
}
