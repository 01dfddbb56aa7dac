// Assertions in the JSON lines of Antithesis's SDKs.
#include "sim/program/output/assertions.h"

#include "sim/harness/world/cannot_run.h"
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::assertions_test {

constexpr auto kMet = Observation::Kind::assertion;

// `flags`: those of "condition", "hit" and "must_hit" that are true, by their first letters.
std::string line_of(const std::string& type, const std::string& message, std::string_view flags) {
  const auto flag = [&](char letter) {
    return flags.find(letter) != flags.npos ? "true" : "false";
  };
  return R"({"antithesis_assert": {"assert_type": ")" + type + R"(", "message": ")" + message +
         R"(", "condition": )" + flag('c') + R"(, "hit": )" + flag('h') + R"(, "must_hit": )" +
         flag('m') +
         R"(, "details": {"term": 4}, "location": {"file": "raft/log.go", "begin_line": 17}}})";
}

std::string failure_of(const std::string& line) {
  Assertions assertions;
  assertions.read(line, "server", "node-2");
  Verdict verdict;
  assertions.report(verdict, Time());
  return verdict.sound() ? "" : verdict.violated()->sentence;
}

// A system whose nodes run `script`, in which $OUT is the file for assertions, and then sleep.
class Asserting : public Programs {
 public:
  Asserting() {
    write("failed", line_of("always", "the log grows", "hm") + '\n');
    write("declared", line_of("sometimes", "a snapshot is sent", "m") + '\n' +
                          line_of("reachability", "a node starts", "m") + '\n');
    write("met", line_of("reachability", "a node starts", "chm") + '\n');
  }
  void write_system(const std::string& script, const std::string& keys = kKnocks) {
    write("node.sh", "cd \"$1\"; OUT=$ANTITHESIS_OUTPUT_DIR/sdk.jsonl\n" + script + "\nsleep 999");
    write("system.json", R"({"nodes": 1, "run": "sh ./node.sh {here}", )" + keys + '}');
  }
  int replay() { return run("$Q replay calm --system system.json --trace"); }
  int sweep(const std::string& options = "") {
    return run("$Q sweep calm --system system.json --seeds 2 " + options);
  }
};

TEST_CASE("assertions: only a failed always and a reached unreachable are violations") {
  CHECK(failure_of(line_of("always", "it holds", "hm")) ==
        R"(raft/log.go:17: an assertion fails: it holds (server on node-2; details: {"term": 4}))");
  CHECK(failure_of(line_of("always", "if reached", "h")).find("fails") != std::string::npos);
  CHECK(failure_of(line_of("reachability", "no way", "h"))
            .starts_with("raft/log.go:17: unreachable code is reached: no way"));
  for (const std::string& line :
       {line_of("always", "a", "chm"), line_of("always", "a", "m"), line_of("sometimes", "a", "hm"),
        line_of("reachability", "a", ""), line_of("reachability", "a", "chm")})
    CHECK(failure_of(line).empty());
}

TEST_CASE("assertions: sometimes and reachable are counted from their declaration on") {
  Assertions assertions;
  for (const std::string& line :
       {line_of("sometimes", "a", "m"), line_of("sometimes", "a", "hm"),
        line_of("sometimes", "b", "chm"), line_of("reachability", "c", "chm"),
        line_of("reachability", "c", "chm"), line_of("reachability", "never", ""),
        std::string(R"({"antithesis_setup": {"status": "complete"}})"), std::string(" ")})
    assertions.read(line, "server", "node-1");
  CHECK(assertions.observations ==
        Observations{{{kMet, "a"}, 0}, {{kMet, "b"}, 1}, {{kMet, "c"}, 2}});
}

TEST_CASE("assertions: an always that must be hit is a probe, too") {
  Assertions assertions;
  for (const std::string& line : {line_of("always", "idle", "m"), line_of("always", "held", "chm"),
                                  line_of("always", "or unreachable", "")})
    assertions.read(line, "server", "node-1");
  CHECK(assertions.observations == Observations{{{kMet, "held"}, 1}, {{kMet, "idle"}, 0}});
}

TEST_CASE("assertions: what the SDKs write need not be strict JSON") {
  const std::string failed = line_of("always", "it holds", "hm");
  for (const std::string& value : std::vector<std::string>{
           "NaN", "-Infinity", "-nan", "1e999", "{\"\xff\\\"}\": 1}", R"("\udc80")",
           R"(1, "term": 2)", std::string(99, '[') + std::string(99, ']')}) {
    CAPTURE(value);
    CHECK(failure_of(std::string(failed).replace(failed.find('4'), 1, value))
              .ends_with(value + "})"));
  }
  CHECK(failure_of(R"({"antithesis_guidance": {"left": inf}})" + failed + '\r') ==
        failure_of(failed));
  CHECK(failure_of(line_of("always", "\xff\\u0041", "h")).find("fails: ?A") != std::string::npos);
}

TEST_CASE("assertions: a line that can't be read leaves the run without a verdict") {
  const std::string failed = line_of("always", "a", "h");
  for (const std::string& line : std::vector<std::string>{
           "7", R"({"antithesis_assert": 1})",
           R"({"antithesis_assert": {"assert_type": "always"}})", line_of("never", "a", "h")})
    CHECK_THROWS_AS(failure_of(line), CannotRun);
  for (std::size_t size = 1; size < failed.size(); ++size) {
    CHECK_THROWS_AS(failure_of(failed.substr(0, size)), CannotRun);
    CHECK_THROWS_AS(failure_of(failed.substr(0, size) + failed), CannotRun);
  }
}

TEST_CASE_FIXTURE(Asserting, "assertions: one that stdio has not flushed counts, on a full disk") {
  compile_main(R"(
    char line[999];
    fgets(line, sizeof line, fopen(argv[1], "r"));
    usleep(20000);
    FILE* const out = fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "w");
    const int file = fileno(out);
    if (fchmod(file, 0644) || ftruncate(file, 0) || lseek(file, 0, SEEK_END) || fsync(file) ||
        truncate(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), 0))
      return 1;
    fputs(line, out);
    pause();)");
  write("system.json", R"({"nodes": 1, "run": "./node ./failed", "finally": "true"})");
  write("s.json", R"({"about": "A test.", "faults": [
      {"at_ms": 1, "fault": "fail_sync", "node": "node-1"},
      {"at_ms": 1, "fault": "disk_full", "node": "node-1", "for_ms": 900}]})");
  CHECK(run("$Q replay s.json --system system.json --trace") == 1);
  CHECK(says("raft/log.go:17: an assertion fails: the log grows (node on node-1"));
  CHECK(says("always_assertions_hold"));
  CHECK(out.find("sdk.jsonl") == std::string::npos);
}

TEST_CASE_FIXTURE(Asserting, "assertions: any command may assert, also before time 0") {
  const std::string fails = R"("sh -c 'cat {here}/failed >>$ANTITHESIS_SDK_LOCAL_OUTPUT'")";
  for (const std::string key : {"setup", "init", "client", "test", "finally", "agree"}) {
    CAPTURE(key);
    write_system("", '"' + key + "\": " + fails +
                         (key == "setup" || key == "init" ? R"(, "finally": "true")" : ""));
    CHECK(sweep() == 1);
    CHECK(says("an assertion fails: the log grows"));
  }
  write_system("cat failed >$OUT", kKnocks + R"(, "env": {"ANTITHESIS_OUTPUT_DIR": "/tmp"})");
  CHECK(sweep() == 0);
}

TEST_CASE_FIXTURE(Asserting, "assertions: lines come in pieces, from several processes") {
  write_system(R"sh(
    say() { printf %s "$1" >>$OUT; sleep 0.1; printf "%s$3" "$2" >>$OUT; }
    rm -f $OUT
    (say "$(cut -c-30 met)" "$(cut -c31- met)" '\n') &
    (sleep 0.05; say "$(cut -c-30 failed)" "$(cut -c31- failed)"))sh");
  CHECK(replay() == 1);
  CHECK(says("meets the assertion: a node starts"));
  CHECK(says("an assertion fails: the log grows"));
  CHECK(out.find("ignored") == std::string::npos);
}

TEST_CASE_FIXTURE(Asserting, "assertions: a sweep names what was never met") {
  has_details = true;
  write_system("cat declared met >$OUT");
  CHECK(sweep() == 0);
  CHECK(says("1 of 2 reached"));
  CHECK(says("[unmet_assertion]: no run has met the assertion: a snapshot is sent\n\n"));
  CHECK(sweep("--need-probe 'assertion: a node starts'") == 0);
}

TEST_CASE_FIXTURE(Asserting, "assertions: endless bytes and lines meet a limit") {
  write_system("cat /dev/zero >$OUT");
  CHECK(replay() == 4);
  CHECK(says("the limit of 1 MiB for a line of assertions"));
  write_system("yes '' >$OUT");
  CHECK(replay() == 4);
  CHECK(says("the limit of 250,000 lines"));
}

TEST_CASE_FIXTURE(Asserting, "assertions: a known one hides no other of the same line") {
  has_details = true;
  write("second", line_of("always", "it's all there", "hm") + '\n');
  write_system("cat failed >$OUT");
  CHECK(sweep("--failures kept") == 1);
  run(R"(sed -i 's/"known": false/"known": true/; s/"reason": "/&bug 17/' kept/*)");
  CHECK(sweep("--failures kept") == 0);
  CHECK(says("the log grows: known (bug 17); 2 runs failed this way\n"));
  write_system("cat failed second >$OUT");
  CHECK(sweep("--failures kept >report") == 1);
  for (const char* again : {"grep -m1 'replay calm' report | sh",
                            "$Q replay $(grep -L 'bug 17' kept/*) --system system.json"}) {
    CHECK(run(again) == 1);
    CHECK(says("an assertion fails: it's all there (cat on node-1"));
  }
}

TEST_CASE_FIXTURE(Asserting, "assertions: SARIF points to the line" * Needs{"git"}) {
  write_system("cat failed >$OUT");
  REQUIRE(run("git init -q . && mkdir raft && touch raft/log.go && git add raft") == 0);
  CHECK(sweep("--sarif found.sarif") == 1);
  CHECK(text_of("found.sarif").find(R"("uri": "raft/log.go")") != std::string::npos);
  CHECK(text_of("found.sarif").find(R"("startLine": 17)") != std::string::npos);
}

}  // namespace quorate::sim::program::assertions_test
