// Each example, run as its user would.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <string>

#include "core/base/thorough_fixture.h"
#include "sim/harness/commands/shell_fixture.h"

namespace {

const std::string& folder() {
  static const std::string path =
      (std::filesystem::path(QUORATE_BINARY).parent_path().parent_path() / "guest/examples")
          .string();
  return path;
}

std::string some_seeds(int all) { return " --seeds " + std::to_string(some_of(all)); }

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
  CHECK(first.says(">1 SET k0 c1.1<"));
  CHECK(first.says("node-1 loses power"));
  CHECK(first.says("(always_linearizable)"));
  CHECK(first.run("./first replay small --picture run.png") == 2);
}

TEST_CASE("examples: a trace survives a node that starts, dials and crashes in one step") {
  Example log("log");
  CHECK(log.run("./log replay union_swarm --seed 5 --trace") == 0);
  CHECK(log.says("FAULT: node-1 loses power"));
}

TEST_CASE("examples: a Server's own framing and recovery meet damage and torn tails") {
  Example mirror("mirror");
  CHECK(mirror.run("./mirror sweep --seeds 20 --json") == 0);
  CHECK(mirror.says("a torn tail"));
  CHECK(mirror.says("a damaged message"));
  CHECK(mirror.run("TRUSTS_FILE=1 ./mirror sweep power_cuts") == 1);
}

TEST_CASE("examples: shards of a test program merge to one sweep, whose failures are kept") {
  Example first("first");
  first.has_details = true;
  const std::string sweep = "./first sweep small --first-seed 3 --seeds 40 --failures kept ";
  const std::string timeless = " | grep -vE '^(time|speed|shards) '";
  first.run(sweep + "--sarif whole.sarif" + timeless + "; mv kept whole");
  const std::string whole = first.out;
  CHECK(first.says("\n  new  kept/always_linearizable-"));
  first.run("for n in 1 2 3; do " + sweep + "--shard $n/3 --results r; done");
  first.run("./first merge r --failures kept --sarif merged.sarif" + timeless);
  CHECK(first.out == whole);
  CHECK(first.run("diff -r kept whole && cmp merged.sarif whole.sarif") == 0);
  CHECK(first.run("$Q merge r") == 1);
  CHECK(first.run("set kept/*; ./first replay $1") == 1);

  Example log("log");
  log.has_details = true;
  CHECK(log.run("./log sweep small --seeds 1 --failures " + (first.path() / "kept").string()) == 0);
  CHECK(log.says("\n  fixed  "));
}

TEST_CASE("examples: a sweep can insist on the probes that its program lists") {
  Example mirror("mirror");
  mirror.write("calm.json", R"({"about": "No faults."})");
  CHECK(mirror.run("./mirror sweep calm.json --seeds 2 --need-probes") == 5);
  CHECK(mirror.says("no run reached a damaged message, a torn tail"));
  CHECK(mirror.run("./mirror sweep --shard \"$UNSET\"") == 2);
  CHECK(Example("first").run("./first --need-probes") == 2);  // it lists none
}

TEST_CASE("examples: the replicated log is sound") {
  Example log("log");
  CHECK(log.run("./log sweep" + some_seeds(20)) == 0);
  CHECK(log.says("no violation"));
  CHECK_FALSE(log.says("a change of leader"));
}

TEST_CASE("examples: the register is sound, and without its write back it is not") {
  Example one("register");
  CHECK(one.run("./register sweep" + some_seeds(50)) == 0);
  if (!is_thorough()) return;
  CHECK(one.run("NO_WRITE_BACK=1 ./register sweep --seeds 5000") == 1);
  CHECK(one.says("always_linearizable"));
}

TEST_CASE("examples: C-Raft loses a write that it has confirmed") {
  if (!std::filesystem::exists(folder() + "/example_craft")) {
    MESSAGE("skipped: libraft-dev is not installed");
    return;
  }
  Example craft("craft");
  CHECK(craft.run("./craft sweep short_reigns") == 1);
  CHECK(craft.says("always_applied_alike"));
}

TEST_CASE("examples: gdb stops in the replica at the violation, and one turn earlier" *
          Needs{"gdb"}) {
  Example first("first");
  first.run(
      "printf 'earlier\\n' | ./first replay small --seed 5 --gdb 2>&1 | grep '^The "
      "turn\\|^Breakpoint'");
  REQUIRE(std::ranges::count(first.out, '\n') == 4);
  const std::size_t second = first.out.find("The turn", 1);
  CHECK(first.out.substr(0, second).find("on_request") != std::string::npos);
  CHECK(first.out.find("on_", second) != std::string::npos);
  CHECK(first.out.substr(0, first.out.find('\n')) !=
        first.out.substr(second, first.out.find('\n')));
}
