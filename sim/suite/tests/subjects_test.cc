// Each kind of subject with each command and each format of report.
#include <nlohmann/json.hpp>

#include "core/base/instrumented.h"
#include "sim/program/tests/programs_fixture.h"

namespace subjects_test {

using nlohmann::json;

// A subject whose first run fails.
struct Row {
  const char* name;
  std::string sweep;      // the command that sweeps it
  std::string arguments;  // name the subject, at the end of any command
  std::string file;       // where SARIF locates the failure
  int line;
  bool has_pack, has_explore;
  std::string program = "quorate";
};

const Row kRows[] = {
    {"the store", "sweep five.json", " --mistake ok_before_quorum", "five.json", 1, false, true},
    {"a system file", "sweep s.json", " system.json", "src/node.c", 4, true, true},
    {"a test command", "test", " -- ./unit 'two words'", "src/unit.c", 4, true, false},
    {"a hang", "sweep s.json", " hang.json", "src/hang.c", 7, true, true},
};
const Row kReplica{"a replica", "sweep small", "", "src/replica.cc", 4, false, true, "./replica"};

class Subjects : public Programs {
 public:
  Subjects() {
    run("mkdir src; git init -q; cp '" QUORATE_SOURCE_ROOT
        "/scenarios/five_records.json' five.json");
    write("store.h", kStore);
    write("src/node.c", R"(#include <assert.h>
        #include <store.h>
        int main(void) {
          assert(access("/data/lock", F_OK) != 0);
          creat("/data/lock", 0600), sync();
          serve();
        })");
    write("system.json", R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379"})");
    write_scenario(R"({"fault": "crash", "node": "node-1", "at_ms": 5, "restart_after_ms": 5})");
    // The program has the name of its test, and a key of kept failures among its bytes.
    write("src/unit.c", R"(#include <assert.h>
        const char* key = "\"check\"";
        int main(int argc, char** argv) {
          assert(argc != 2);
        })");
    write("src/hang.c", R"(#include <store.h>
        pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
        void* idle(void* nothing) { return nothing; }
        int main(void) {
          pthread_create(&(pthread_t){0}, 0, idle, 0);
          if (access("/data/lock", F_OK) == 0) pthread_mutex_lock(&lock);
          pthread_mutex_lock(&lock);
          creat("/data/lock", 0600), sync();
          serve();
        })");
    write("hang.json", R"({"nodes": 1, "run": "./hang", "client": "resp://{address}:6379",
                           "recover_within_ms": 1000})");
    REQUIRE_MESSAGE(run("for name in node hang unit; do "
                        "cc -w -g -I. -pthread -o $name src/$name.c || exit; done") == 0,
                    err);
  }

  bool can_link_replica() {
    if (quorate::kInstrumented || run("pkg-config libdeflate") != 0) {
      MESSAGE("skipped: the library has sanitizers, or libdeflate-dev is not installed");
      return false;
    }
    write("src/replica.cc", R"(#include <quorate/test.h>
        struct Shop : quorate::Replica {
          void on_request(quorate::Host&, const quorate::RequestId&, Text) override {
            *static_cast<volatile int*>(nullptr) = 1;
          }
          void start(quorate::Host&, std::span<const Text>) override {}
          void on_message(quorate::Host&, Node, Text) override {}
        };
        int main(int argc, char** argv) { return quorate::test_main<Shop>(argc, argv); })");
    expect(0, "c++ -std=c++20 -g -o replica src/replica.cc -I'" QUORATE_SOURCE_ROOT
              "/core/include' '" QUORATE_BUILD_ROOT
              "/sim/guest/libquorate.a' $(pkg-config --libs libdeflate libpcre2-8) -pthread -ldl");
    return true;
  }

  // The shell finds `quorate` by its name, as the commands in JSON need it.
  void expect(int code, const std::string& command) {
    const int got = run(
        "export PATH=${Q%/*}:$PATH QUORATE_CACHE=$PWD/cache; unset QUORATE_DETAILS; " + command);
    REQUIRE_MESSAGE(got == code, command, "\n", out, err);
  }
  bool has(const std::string& file, const std::string& part) const {
    return text_of(file).find(part) != std::string::npos;
  }
  std::string violated_check() const { return json::parse(out).at("violations").at(0).at("check"); }

  void check_reports(const Row& row, const std::string& check) const {
    CHECK((has("out.xml", "<failure") && has("out.xml", check)));
    const json result = json::parse(text_of("out.sarif")).at("runs").at(0).at("results").at(0);
    const json& location = result.at("locations").at(0).at("physicalLocation");
    CHECK(result.at("ruleId") == check);
    CHECK(location.at("artifactLocation").at("uri") == row.file);
    CHECK(location.at("region").at("startLine") == row.line);
  }

  // `arguments` name the subject of the failure in `file`.
  void check_commands_on_one_run(const std::string& program, const std::string& file,
                                 const std::string& arguments, const std::string& check) {
    expect(1,
           "rm -f *.html; " + program + " replay " + file + " --trace --page run.html" + arguments);
    CHECK((says("VIOLATED") && has("run.html", check)));
    expect(0, program + " why " + file + " --runs 8 --jobs 1 --json --page why.html" + arguments);
    CHECK(
        (violated_check() == check && json::parse(out).contains("why") && has("why.html", check)));
    expect(0, program + " shrink " + file + " --jobs 1" + arguments + " >small.json");
    expect(1, program + " replay small.json --json" + arguments);
    CHECK(violated_check() == check);
    expect(1, json::parse(out).at("repro"));
  }

  void check_each_command(const Row& row) {
    const std::string& program = row.program;
    const std::string sweep = program + ' ' + row.sweep + " --seeds 1 --jobs 1";
    const std::string reports = " --junit out.xml --sarif out.sarif";
    expect(1, sweep + reports + " --json --results results --failures kept --pages pages" +
                  row.arguments);
    const json failure = json::parse(out).at("failures").at(0), &first = failure.at("first");
    const std::string check = failure.at("check");
    check_reports(row, check);
    CHECK(has(first.at("page"), check));
    expect(1, first.at("repro"));
    expect(0, first.at("shrink"));

    expect(1, "rm out.*; " + program + " merge results" + reports);
    check_reports(row, check);
    check_commands_on_one_run(program, "kept/*.json", row.arguments, check);
    expect(row.has_explore ? 1 : 2, program + " explore small.json --jobs 1" + row.arguments);

    expect(1, sweep + row.arguments + " >report");
    expect(1, "eval \"$(grep -Eo -m1 '(quorate|./replica) (replay|run) .*' report)\"");

    if (!can_pack()) return;
    expect(row.has_pack ? 1 : 2, sweep + " --pack pack" + row.arguments);
    if (!row.has_pack) return;
    expect(1, "rm node hang unit; quorate replay pack");
    check_commands_on_one_run(program, "pack", " --system pack", check);
    for (const std::string command : {"sweep", "explore", "merge", "bench"}) {
      expect(2, "quorate " + command + " pack");
      CHECK(says("only replay, why and shrink"));
    }
  }
};

TEST_CASE_FIXTURE(Subjects, "subjects: each works with each command and each format of report") {
  for (const Row& row : kRows) {
    SUBCASE(row.name) { check_each_command(row); }
  }
  SUBCASE(kReplica.name) {
    if (can_link_replica()) check_each_command(kReplica);
  }
}

TEST_CASE_FIXTURE(Subjects, "subjects: a file or an option of another subject is named as such") {
  expect(1, "quorate test --seeds 1 --jobs 1 --failures tests -- ./unit x");
  expect(1, "quorate sweep s.json system.json --seeds 1 --jobs 1 --failures programs");
  write("no_run.json", R"({"nodes": 1, "command": "./node", "client": "resp://{address}:6379"})");
  write("guess.json", R"({"nodes": 3, "client": 1, "faults": []})");
  const std::pair<std::string, std::string> cases[] = {
      {"why tests/*.json", "needs the test's command"},
      {"replay tests/*.json system.json", "needs the test's command"},
      {"sweep tests", "needs the test's command"},
      {"shrink programs/*.json", "needs their system file"},
      {"sweep no_run.json", "/command"},
      {"replay calm no_run.json", "/command"},
      {"replay guess.json", "/nodes"},
      {"sweep ./unit", "quorate test -- ./unit"},
      {"sweep -- ./unit x", "quorate test -- ./unit x"},
      {"replay system.json", "name a scenario"},
      {"replay five.json s.json", "\"s.json\" is not expected"},
      {"run five.json", "quorate replay five.json"},
      {"run system.json", "quorate sweep system.json"},
      {"replay five.json --whole", "need the test's command"},
      {"replay other -- ./unit", "has no test \"other\""},
      {"replay unit --real -- ./unit", "not a test"},
      {"replay unit --without crash -- ./unit", "but no \"crash\""},
      {"replay calm system.json --mistake skips_crc", "no mistakes"},
  };
  for (const auto& [arguments, message] : cases) {
    expect(2, "quorate " + arguments);
    const bool is_said = says(message);
    CHECK_MESSAGE(is_said, err);
  }
}

TEST_CASE_FIXTURE(Subjects, "subjects: a report names no file that does not exist") {
  const auto location_of = [this](const std::string& arguments) -> std::string {
    expect(1, "quorate test --seeds 1 --jobs 1 --junit out.xml --sarif out.sarif " + arguments);
    const json all = json::parse(text_of("out.sarif"))["runs"][0]["results"][0]["locations"];
    return all.empty() ? ""
                       : all[0].at("physicalLocation").at("artifactLocation").value("uri", "?");
  };
  write("check.sh", "exit 1");
  CHECK(location_of("-- false").empty());
  CHECK_FALSE(has("out.xml", " file="));
  CHECK(location_of("--failures kept -- false").starts_with("kept/"));
  CHECK(location_of("-- sh check.sh") == "check.sh");
  CHECK(has("out.xml", R"( file="check.sh")"));
}

TEST_CASE_FIXTURE(Subjects, "subjects: `why` gives a test new random choices") {
  compile_main("char byte; getentropy(&byte, 1); return byte & 1;");
  expect(1,
         "quorate test --seeds 16 --jobs 1 --without stall,preemption --failures kept -- ./node");
  expect(0, "quorate why kept/*.json --runs 16 --jobs 1 --json -- ./node");
  const json at_start = json::parse(out).at("why").at("chances").at(0);
  CHECK(at_start.at("failed") < 16);
}

TEST_CASE_FIXTURE(Subjects,
                  "subjects: the replay of a skipped test has no verdict" * Needs{"python3"}) {
  write("lazy.py",
        "import unittest\nclass T(unittest.TestCase):\n"
        "  def test_a(self): self.skipTest('no database')\n");
  expect(4, "quorate replay lazy.T.test_a -- python3 -m unittest lazy");
  CHECK(says("no database"));
}

TEST_CASE_FIXTURE(Subjects, "subjects: the printed command of a script keeps its line breaks" *
                                doctest::test_suite("smoke")) {
  expect(1, "$Q test --seeds 1 --jobs 1 -- sh -c 'true\nexit 3\n' >report");
  expect(1, R"(grep -o -m1 "$Q run .*" report | bash)");
  CHECK(says("the test fails"));
}

TEST_CASE_FIXTURE(Subjects, "subjects: an interrupted sweep leaves the way to its pack and pages") {
  if (!can_pack()) return;
  for (const Row& row : {kRows[1], kRows[2]}) {
    expect(1, "rm -rf kept pages pack log; quorate " + row.sweep +
                  " --for 1h --jobs 1 --failures kept --pages pages --pack pack" + row.arguments +
                  " 2>log & until grep -q found log || ! kill -0 $!; do sleep 0.02; done; "
                  "kill $!; wait $!");
    CHECK_MESSAGE(!has("log", "shrunk"), text_of("log"));
    expect(0, "eval \"$(grep -E '^  quorate .* --pa(ck|ge) ' log)\"; ls pages/always_*.html");
    expect(1, "quorate replay pack");
  }
}

}  // namespace subjects_test
