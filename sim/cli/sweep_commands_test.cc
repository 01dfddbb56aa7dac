// `quorate sweep` and `quorate merge`, run as a CI job runs them.
#include <doctest/doctest.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/harness/commands/shell_fixture.h"

namespace sweep_commands_test {

using nlohmann::json;

// A mistake that breaks two checks within these seeds.
const std::string kTwoWays = "$Q sweep elected_swarm --seeds 40 --mistake elected_by_half ";
// One that breaks every run.
const std::string kBroken = "$Q sweep five.json --seeds 3 --mistake ok_before_quorum ";
const std::string kSound = "$Q sweep five.json --seeds 3 ";

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

struct Job : Shell {
  Job() { write("five.json", R"({"about": "Five writes."})"); }

  json result(const std::string& command, int exit_code = 0) {
    const int code = run(command + " --json");
    REQUIRE_MESSAGE(code == exit_code, command, err);
    return json::parse(out);
  }
  void refuses(const std::string& command, const std::string& why) {
    CHECK_MESSAGE(run(command) == 2, command);
    CHECK_MESSAGE(has(err, why), err);
  }
  // Of the one kept failure.
  std::string state_after(const std::string& command, int exit_code) {
    const json kept = result(command + " --failures kept", exit_code)["kept"];
    REQUIRE(kept.size() == 1);
    return kept[0]["state"];
  }
};

TEST_CASE("a mistake that shows in two ways has both in every report, each with its story") {
  Job job;
  job.has_details = true;
  const json sweep = job.result(kTwoWays + "--keep-going --junit junit --sarif sarif", 1);
  const json& failures = sweep["failures"];
  REQUIRE(failures.front()["check"] != failures.back()["check"]);
  job.run(kTwoWays + "--keep-going");
  std::size_t seeds = 0;
  for (const json& failure : failures) {
    seeds += failure["broken"][0]["seeds"].size();
    const std::string again =
        "replay elected_swarm --seed " + failure["broken"][0]["seeds"][0].dump() + " ";
    for (const std::string& report : {job.out, job.text_of("junit"), job.text_of("sarif")})
      CHECK((has(report, failure["check"]) && has(report, again)));
  }
  CHECK(seeds == sweep["violations"]);
}

TEST_CASE("a passing sweep says which faults it has injected, and so does a merge") {
  Job job;
  job.run(kSound);
  CHECK(has(job.out, "injected    no faults\n"));
  job.write("two.json", R"({"faults": [
      {"fault": "crash", "at_ms": 1, "node": "follower-1", "restart_after_ms": 1},
      {"fault": "corrupt", "at_ms": 1, "node": "leader", "peer": "follower-2"}]})");
  job.run("for n in 1 2; do $Q sweep two.json --seeds 5 --shard $n/2 --results r; done");
  CHECK(job.run("$Q merge r") == 0);
  CHECK(has(job.out, "injected    5 crashes, 5 corruptions\n"));

  json released = json::parse(job.text_of("r/shard-2-of-2.json"));
  CHECK(released.erase("injected") == 1);
  job.write("r/shard-2-of-2.json", released.dump());
  CHECK(job.run("$Q merge r") == 0);
  CHECK_FALSE(has(job.out, "injected"));
}

TEST_CASE("merged shards give the result and the kept failures of one sweep") {
  const auto timeless = [](json sweep) {
    for (const char* key : {"seconds", "shards"}) sweep.erase(key);
    for (json& scenario : sweep["scenarios"]) scenario.erase("seconds");
    return sweep;
  };
  Job job;
  const std::string sweep = kBroken + "two_competing_writes --failures kept ";
  const json whole = job.result(sweep, 1);
  job.run("mv kept whole; for n in 1 2 3; do " + sweep + "--shard $n/3 --results r; done");
  CHECK(job.run("test ! -e kept") == 0);  // shards do not write there
  CHECK(timeless(job.result("$Q merge r --failures kept", 1)) == timeless(whole));
  CHECK(job.run("diff -r kept whole") == 0);
}

TEST_CASE("a shard that is killed is named, even if it had finished the night before") {
  Job job;
  const std::string shard = "$Q sweep five.json --jobs 1 --results r --shard ";
  for (const std::string signal : {"KILL", "TERM"}) {
    CHECK(job.run(shard + "1/2 --for 1ms && " + shard + "2/2 --for 1ms && $Q merge r") == 0);
    job.run(shard +
            "2/2 --for 60s & while [ -e r/shard-2-of-2.json ]; do sleep 0.01; done; kill -" +
            signal + " $!; wait");
    CHECK(job.run("$Q merge r") == 4);
    CHECK(has(job.out, "\nINCOMPLETE: shard 2 of 2 did not finish\n"));
  }
  job.write("empty.json", "");
  CHECK(job.run("$Q merge r/shard-1-of-2.json empty.json") == 4);
}

TEST_CASE("merge refuses what does not belong together, or is no result") {
  Job job;
  job.run(kSound + "--shard 1/2 --results a --commit c1");
  const auto beside = [](const std::string& sweep) { return sweep + " --json >b; $Q merge a b"; };
  job.refuses(beside(kSound + "--shard 2/2 --commit c2"),
              "the commit is c1 in one and c2 in the other");
  job.refuses(beside(kSound + "--shard 2/3 --commit c1"), "the count of shards is 2");
  job.refuses(beside(kSound + "--shard 2/2 --commit c1 --first-seed 9"), "seeds 9..11");
  job.refuses(beside(kBroken + "--shard 2/2 --commit c1"), "the mistake is none");
  job.refuses(beside(kSound + "--shard 1/2 --commit c1"), "both hold shard 1");
  job.write("five.json", R"({"about": "Six writes.", "workload": {"writes": 6}})");
  job.refuses(beside(kSound + "--shard 2/2 --commit c1"), "the fingerprint of five.json");
  job.refuses("$Q merge five.json", "five.json: /: this is not the result of a shard");
  job.refuses("head -c 99 b >cut; $Q merge cut", "cut: line ");
  job.refuses("sed 's/\"runs\": /&-/' b >bad; $Q merge bad", "bad: /runs: expected a whole number");
  job.refuses("mkdir none; $Q merge none", "no shard has left a result");
  job.refuses("$Q merge b --junit b", "named twice");
}

TEST_CASE("a kept failure is new, still fails, is mended, stays so, and comes back") {
  Job job;
  CHECK(job.state_after(kBroken + "--commit c1", 1) == "new");
  job.run("cp kept/*.json first");
  const json file = json::parse(job.text_of("first"));
  CHECK((file["scenario"] == "five.json" && file["commit"] == "c1"));
  CHECK(job.result("$Q replay kept/*.json --mistake ok_before_quorum",
                   1)["violations"][0]["check"] == file["check"]);
  CHECK(job.state_after(kBroken + "--commit c2", 1) == "still_failing");
  CHECK(job.run("cmp kept/*.json first") == 0);
  CHECK(job.state_after(kSound, 0) == "mended");
  CHECK(job.state_after(kSound, 0) == "still_mended");

  // Neither its scenario nor any seed of the sweep is needed for that.
  job.write("reads.json",
            R"({"about": "A read.", "workload": {"operations": [{"op": "get", "key": "a"}]}})");
  const std::string others =
      "rm -f five.json; $Q sweep reads.json --seeds 1 --mistake ok_before_quorum";
  CHECK(job.state_after(others, 1) == "failing_again");
  CHECK(json::parse(job.out)["violations"] == 0);
  CHECK(job.state_after(others, 1) == "still_failing");
}

TEST_CASE("a kept run that has ceased to show its failure stays, beside one new file") {
  Job job;
  const std::string path = job.result(kBroken + "--failures kept", 1)["kept"][0]["file"];
  const std::string text = job.text_of(path);
  json stale = json::parse(text);
  stale["scenario"] = "gone.json";
  stale.erase("shrunk");
  job.write(path, stale.dump());
  CHECK(job.state_after(kSound, 0) == "not_played");
  for (int sweep = 0; sweep < 2; ++sweep)
    CHECK(job.result(kBroken + "--failures kept", 1)["kept"].size() == 2);
  CHECK(json::parse(job.text_of(path))["scenario"] == "gone.json");
  CHECK(job.text_of(path.substr(0, path.rfind('.')) + "_2.json") == text);
}

TEST_CASE("a wrong expectation is mended by correcting its scenario") {
  Job job;
  job.write("five.json", R"({"about": "Five writes.", "expect": {"ok": 6}})");
  CHECK(job.state_after(kSound, 1) == "new");
  CHECK(job.state_after("sed -i s/6/5/ five.json; " + kSound, 0) == "mended");
}

TEST_CASE("a sweep for a time begins where it is told, or at a seed of its commit") {
  Job job;
  const auto first_seed = [&job](const std::string& options) -> std::uint64_t {
    return job.result("$Q sweep five.json --for 1ms " + options)["first_seed"];
  };
  CHECK(first_seed("--seeds 500..") == 500);
  CHECK(first_seed("--first-seed 7 --commit c1") == 7);
  CHECK(first_seed("--commit c1") == first_seed("--commit c1"));
  CHECK(first_seed("--commit c1") != first_seed("--commit c2"));
  CHECK(first_seed("--commit c1") < std::uint64_t{1} << 53);
  job.write("git", "#!/bin/sh\necho c1\n");
  CHECK(job.result("chmod +x git; PATH=$PWD $Q sweep five.json --for 1ms")["commit"] == "c1");
  CHECK(job.result("PATH=$PWD/none GITHUB_SHA=c2 $Q sweep five.json --for 1ms")["commit"] == "c2");
}

const std::string kSmallSwarm = R"({"about": "Some records are corrupted.",
  "random_faults": {"window_ms": 3, "corrupt": {"chance_percent": 50}}})";

TEST_CASE("shard results and a kept failure of commit e8e1cd2 are read as they are") {
  Job job;
  job.has_details = true;
  const std::string released = "'" QUORATE_SOURCE_ROOT "/sim/cli/released'/";
  const json merged = job.result("$Q merge " + released + "shard_?.json", 1);
  CHECK((merged["runs"] == 10 && merged["violations"] == 10));
  CHECK(job.run("$Q merge " + released + "shard_?.json") == 1);
  CHECK(has(job.out, "S1 of the fault model: nothing that was"));
  CHECK(job.run("$Q replay " + released + "failure.json --mistake ok_before_quorum") == 1);
  CHECK(job.run("$Q replay " + released + "failure.json") == 0);
}

TEST_CASE("a needed probe that was never reached is exit code 5") {
  Job job;
  CHECK(job.run(kSound + "--need-probe sometimes_write_ok --results r") == 0);
  CHECK(job.result(kSound + "--need-probes", 5)["verdict"] == "probes_missed");
  CHECK(job.run("$Q merge r --need-probes") == 5);
  CHECK(has(job.out, "PROBES MISSED: no run reached sometimes_"));
  CHECK(job.run(kBroken + "--need-probes") == 1);
}

TEST_CASE("options that can't work are refused before the sweep") {
  Job job;
  const std::string night = "$Q sweep five.json --for 8h ";
  job.refuses("$Q sweep five.json --seeds 5..", "has no end");
  job.refuses(kSound + "--first-seed 18446744073709551613", "go beyond the last one");
  job.refuses(night + "--seeds 5.. --first-seed 3", "both say where to begin");
  job.refuses(night + "--shard 1/2 --need-probes", "give it to `merge`");
  job.refuses(night + "--need-probe sometimes_writ_ok", "sometimes_write_ok");
  job.refuses(night + "--failures .", "five.json: /: this is not a saved failure");
  job.refuses(night + "--failures five.json", "--failures: ");
  job.refuses(night + "--results five.json", "--results: ");
  job.refuses(night + "--results r --failures r/", "the same folder");
  job.refuses(night + "--junit x --sarif x", "named twice");
}

TEST_CASE("the job on the page has at most eight lines, and works for two nights") {
  Job job;
  job.has_details = true;
  job.run("sed -n '/^# sweep.sh/,/^```/p' '" QUORATE_SOURCE_ROOT
          "/sim/docs/reference/shards.md' | sed '$d'");
  CHECK(std::count(job.out.begin(), job.out.end(), '\n') <= 8);
  job.write("sweep.sh", job.out);
  // All four machines are this one, and `quorate` has a bug on demand.
  job.write("ssh", "#!/bin/sh\nshift; exec sh -c \"$*\"\n");
  job.write("quorate",
            "#!/bin/sh\n[ $1 = sweep ] || BUG=\nexec '" QUORATE_BINARY "' \"$@\" $BUG\n");
  job.run(
      "chmod +x ssh quorate; mkdir scenarios; mv five.json scenarios;"
      "sed -i 's/--for [0-9]*[mh]/--seeds 4/' sweep.sh");
  const std::string bug = "BUG=--mistake=ok_before_quorum ";
  const std::string script = "PATH=$PWD:$PATH sh sweep.sh ";

  CHECK(job.run(script + "pull-request") == 0);
  CHECK(job.run(bug + script + "night") == 1);
  CHECK((has(job.out, "4 of 4 finished") && has(job.out, "\n  new  failures/always_")));
  CHECK(
      (has(job.text_of("quorate.xml"), "<failure") && has(job.text_of("quorate.sarif"), "ruleId")));
  CHECK(job.run(bug + script + "pull-request") == 1);
  CHECK(has(job.out, "\n  still failing  failures/always_"));
  CHECK(job.run(script + "night") == 0);
  CHECK(has(job.out, "\n  fixed  failures/always_"));
}

}  // namespace sweep_commands_test
