// Each example, run as its user would.
#include <doctest/doctest.h>

#include <filesystem>
#include <string>

#include "sim/console/shell_fixture.h"

namespace {

const std::string& folder() {
  static const std::string path =
      (std::filesystem::path(QUORATE_BINARY).parent_path().parent_path() / "guest/examples")
          .string();
  return path;
}

struct Example : Shell {
  explicit Example(const std::string& name) {
    std::filesystem::create_symlink(folder() + "/example_" + name, path() / name);
  }
  bool says(std::string_view part) const {
    INFO(out);
    return out.find(part) != std::string::npos;
  }
};

}  // namespace

TEST_CASE("examples: the first one loses a read after a crash, and shrinks to that crash") {
  Example first("first");
  CHECK(first.run("./first") == 1);
  CHECK(first.says("GET k0: gets nothing"));
  CHECK(first.run("./first shrink small --seed 5 >smaller.json; ./first replay smaller.json") == 1);
  CHECK(first.text_of("smaller.json").find("\"fault\": \"crash\"") != std::string::npos);
}

TEST_CASE("examples: a picture shows the messages, the crash and the violation") {
  Example first("first");
  CHECK(first.run("./first replay small --seed 5 --picture -") == 1);
  CHECK(first.out.starts_with("<"));
  CHECK(first.says(">0 SET k0 c1.0<"));
  CHECK(first.says("node-1 loses power"));
  CHECK(first.says("(always_linearizable)"));
  CHECK(first.run("./first replay small --picture run.png") == 2);
}

TEST_CASE("examples: a Server's own framing and recovery meet damage and torn tails") {
  Example mirror("mirror");
  CHECK(mirror.run("./mirror sweep --seeds 20 --json") == 0);
  CHECK(mirror.says("a torn tail"));
  CHECK(mirror.says("a damaged message"));
  CHECK(mirror.run("TRUSTS_FILE=1 ./mirror sweep power_cuts") == 1);
}

TEST_CASE("examples: the replicated log is sound") {
  Example log("log");
  CHECK(log.run("./log sweep --seeds 20") == 0);
  CHECK(log.says("no violation"));
  CHECK_FALSE(log.says("a change of leader"));
}

TEST_CASE("examples: the register is sound, and without its write back it is not") {
  Example one("register");
  CHECK(one.run("./register sweep --seeds 50") == 0);
  CHECK(one.run("NO_WRITE_BACK=1 ./register sweep --seeds 5000") == 1);
  CHECK(one.says("always_linearizable"));
}

TEST_CASE("examples: C-Raft loses a write that it has confirmed") {
  if (!std::filesystem::exists(folder() + "/example_craft")) {
    MESSAGE("not run: libraft-dev is not installed");
    return;
  }
  Example craft("craft");
  CHECK(craft.run("./craft sweep stale_tails --seeds 20000") == 1);
  CHECK(craft.says("always_"));
}
