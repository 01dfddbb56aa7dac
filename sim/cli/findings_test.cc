// A sweep loses no finding when it is killed, and forgets none when its seed changes its meaning.
#include <doctest/doctest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/harness/commands/shell_fixture.h"

namespace findings_test {

using nlohmann::json;

// Its first run fails.
const std::string kBroken = "$Q sweep five.json --mistake ok_before_quorum --jobs 1 --commit c1 ";
// Its failure needs a certain fault, so most seeds pass.
const std::string kSwarm = "$Q sweep general_swarm --mistake skips_crc --jobs 1 --commit c1 ";

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

struct Night : Shell {
  Night() { write("five.json", R"({"about": "Five writes."})"); }

  json parsed(const std::string& file) const { return json::parse(text_of(file)); }

  json result(const std::string& command, int exit_code) {
    const int code = run(command + " --json");
    REQUIRE_MESSAGE(code == exit_code, command, err);
    return json::parse(out);
  }

  // Starts the command, waits until `condition` holds, and sends the signals.
  int stop(const std::string& command, const std::string& signals,
           const std::string& condition = "grep -q ': found ' log") {
    return run("rm -f log; " + command + " >report 2>log & for i in $(seq 3000); do " + condition +
               " && break; sleep 0.01; done; for s in " + signals +
               "; do kill -$s $!; done; wait $!");
  }

  // The one file of the folder `kept`.
  std::string kept() const {
    const std::filesystem::directory_iterator files(path() / "kept");
    REQUIRE(files != std::filesystem::directory_iterator());
    return "kept/" + files->path().filename().string();
  }

  // Makes both runs of the kept failure pass, as a change to the code may.
  void change_runs(const std::string& sweep) {
    json file = parsed(kept());
    file["shrunk"] = {{"about", "No fault."}};
    file.erase("unshrunk");
    for (file["seed"] = 0; run(sweep + "--seeds 1 --first-seed " + file["seed"].dump()) != 0;)
      file["seed"] = file["seed"].get<int>() + 1;
    write(kept(), file.dump());
    passing_seed = "--seeds 1 --first-seed " + file["seed"].dump() + " ";
  }

  std::string passing_seed;
};

json timeless(json sweep) {
  sweep.erase("seconds");
  for (json& scenario : sweep["scenarios"]) scenario.erase("seconds");
  return sweep;
}

TEST_CASE("whatever signal ends a sweep, the failure that it has named is in all of its files") {
  for (const std::string signals : {"TERM TERM", "TERM HUP TERM", "HUP", "KILL"}) {
    CAPTURE(signals);
    Night night;
    const int code = night.stop(
        kBroken + "--for 10m --failures kept --results r --junit junit --sarif sarif", signals);
    CHECK(has(night.text_of("log"), "quorate: found always_ok_is_on_quorum in five.json, seed "));
    CHECK(night.parsed(night.kept())["check"] == "always_ok_is_on_quorum");
    CHECK(has(night.text_of("junit"), "type=\"always_ok_is_on_quorum\""));
    CHECK(night.parsed("sarif")["runs"][0]["results"][0]["ruleId"] == "always_ok_is_on_quorum");
    CHECK(night.run("$Q merge r") == 1);
    CHECK(night.run("$Q replay kept/*.json --mistake ok_before_quorum") == 1);
    if (signals != "KILL") CHECK((code == 1 && has(night.text_of("report"), "VIOLATED")));
  }
}

TEST_CASE("a killed sweep leaves no report that looks like a pass") {
  Night night;
  night.write("junit", R"(<testsuites name="of the night before"/>)");
  night.stop("$Q sweep five.json --for 10m --jobs 1 --junit junit", "KILL", "grep -q xml junit");
  CHECK(has(night.text_of("junit"), "<error message=\"the sweep was interrupted\"/>"));
}

TEST_CASE("a report that goes to a stream is written once") {
  Night night;
  night.run(kBroken + "--seeds 3 --failures kept --junit /dev/stdout | grep -c '<?xml'");
  CHECK(night.out == "1\n");
}

TEST_CASE("a failure that a sweep had no time to shrink is shrunk by the next one") {
  Night night;
  night.stop(kBroken + "--for 10m --failures kept", "TERM");
  CHECK_FALSE(night.parsed(night.kept()).contains("shrunk"));
  SUBCASE("by a sweep") {}
  SUBCASE("by a shard") {
    night.run(kBroken + "--seeds 1 --failures kept --shard 1/1 --results r");
    night.run("$Q merge r --failures kept");
    CHECK(night.parsed(night.kept()).contains("shrunk"));
  }
  night.run(kBroken + "--seeds 1 --failures kept");
  CHECK(night.parsed(night.kept())["shrunk"]["cluster"]["followers"] == 1);
}

TEST_CASE("a kept failure that is not shrunk says which scenario it lacks") {
  Night night;
  night.write("a.json", R"({"check": "c", "place": "p", "scenario": "gone.json", "seed": 1})");
  CHECK(night.run("$Q replay a.json") == 2);
  CHECK(has(night.err, "a.json: this failure is not shrunk, so it needs its scenario: gone.json"));
  CHECK(night.run("mv a.json gone.json; $Q replay gone.json") == 2);
  CHECK(has(night.err, "in a circle"));
}

TEST_CASE("a shard that is run again goes on where it was killed, to the same result") {
  Night night;
  const std::string shard = kSwarm + "five.json --seeds 6000 --shard 2/3 --results r";
  const json whole = night.result(shard, 1);
  night.stop(shard, "KILL");
  const json part = night.parsed("r/shard-2-of-3.json");
  REQUIRE(part["runs"] < whole["runs"]);
  CHECK(timeless(night.result(shard, 1)) == timeless(whole));
  CHECK(has(night.err, "quorate: continuing r/shard-2-of-3.json after "));
}

TEST_CASE("a shard begins anew, and says why, unless sweep and code are the same") {
  Night night;
  const std::string shard = kBroken + "--results r --for ";
  night.stop(shard + "10m", "TERM");
  const json part = night.parsed("r/shard-1-of-1.json");
  const auto after = [&](const char* pointer, const json& value) {
    json changed = part;
    changed[json::json_pointer(pointer)] = value;
    night.write("r/shard-1-of-1.json", changed.dump());
    night.result(shard + "1ms", 1);
    return night.err;
  };
  CHECK(has(after("/commit", "c0"), "can't be continued: the commit is c0 in one and c1"));
  CHECK(has(after("/resume/build", "1"), "another build"));
  CHECK(has(after("/resume", nullptr), "another build"));
  CHECK(has(after("/resume/samples/0/digest", "1"), "no longer the same runs"));
  CHECK(has(after("/failures/0/first/digest", "1"), "no longer the same runs"));
  CHECK(has(after("/runs", "many"), "beginning anew: r/shard-1-of-1.json: /runs: "));
  // The time that it has had counts.
  CHECK(has(after("/seconds", 1), "continuing"));
  CHECK(json::parse(night.out)["runs"] == part["runs"]);
}

TEST_CASE("the histories of a continued shard include those from before the interruption") {
  Night night;
  night.stop(kBroken + "--results r --for 10m", "TERM");
  night.run(kBroken + "--results r --for 1ms --history seen");
  CHECK(has(night.err, "continuing"));
  CHECK(night.run("grep -q invoke seen/*.jsonl") == 0);
}

TEST_CASE("a kept failure whose runs have changed is found again near them, and keeps them") {
  Night night;
  night.result(kSwarm + "--seeds 20 --failures kept", 1);
  night.change_runs(kSwarm);
  const std::string file = night.kept(), second = file.substr(0, file.rfind('.')) + "_2.json";
  const json saved = night.parsed(file)["shrunk"];
  CHECK(night.run(kSwarm + night.passing_seed + "--failures kept --junit junit") == 1);
  CHECK(night.parsed(file)["shrunk"] == saved);
  CHECK(has(night.out, second + " (new, with this run)"));
  CHECK_FALSE(has(night.text_of("junit"), "<skipped"));
  CHECK(has(night.out, "still failing"));
  CHECK(has(night.out, "no longer the same run; the failure was found again near it"));
  CHECK(night.run("$Q replay " + file + " --mistake skips_crc") == 1);
  CHECK_FALSE(
      night.result("$Q replay " + second + " --mistake skips_crc", 1).contains("other_run"));

  CHECK(night.run(kSwarm + night.passing_seed + "--failures kept") == 1);
  CHECK(has(night.out, second + " (still failing)"));
  CHECK(has(night.out, file + " (changed: passes, but"));
}

TEST_CASE("the original run is tried first, even if its scenario is gone") {
  Night night;
  night.result(kSwarm + "--seeds 20 --failures kept", 1);
  json file = night.parsed(night.kept());
  file["shrunk"] = {{"about", "No fault."}};
  SUBCASE("by its name") { file.erase("unshrunk"); }
  SUBCASE("as it was saved") { file["scenario"] = "gone.json"; }
  night.write(night.kept(), file.dump());
  CHECK(night.result("$Q replay kept/*.json --mistake skips_crc", 1)["other_run"]["similar_runs"] ==
        1);
}

TEST_CASE("a fixed failure is searched most at first, and shards divide that search") {
  Night night;
  night.result(kBroken + "--seeds 1 --failures kept", 1);
  const std::string sweep = "$Q sweep five.json --seeds 3 --jobs 1 --failures kept";
  for (const char* const shard : {"1/3", "2/3", "3/3"}) {
    const json part = night.result(sweep + " --results r --shard " + shard, 0);
    CHECK((part["kept"][0]["nearby_runs"] == 500 && part["kept"][0]["state"] == "changed"));
    CHECK(part["warnings"].empty());
  }
  const json merged = night.result("$Q merge r --failures kept", 0)["kept"][0];
  CHECK((merged["state"] == "mended" && merged["nearby_runs"] == 1500));
  const json later = night.result(sweep, 0)["kept"][0];
  CHECK((later["state"] == "still_mended" && later["nearby_runs"] == 750));
}

TEST_CASE("the replay of a corrected expectation claims no search") {
  Night night;
  night.write("a.json", R"({"workload": {"writes": 5}, "expect": {"ok": 2}})");
  night.result("$Q sweep a.json --seeds 1 --failures kept", 1);
  CHECK(night.run("sed -i s/2/5/ a.json && $Q replay kept/*.json") == 0);
  CHECK_FALSE(has(night.out + night.err, "similar run"));
}

TEST_CASE("a failure that passes is fixed, with a count and without a warning") {
  Night night;
  night.result(kBroken + "--seeds 1 --failures kept", 1);
  json file = night.parsed(night.kept());
  file["rare"] = true;
  night.write(night.kept(), file.dump());
  CHECK(night.run("$Q sweep five.json --seeds 1 --failures kept") == 0);
  CHECK(has(night.out, "passes, and so do 1,500"));
  CHECK(night.parsed(night.kept())["mended"] == true);
}

TEST_CASE("each commit tries other similar runs, and a failing one is replayed without a search") {
  Night night;
  night.result(kSwarm + "--seeds 20 --failures kept", 1);
  night.change_runs(kSwarm);
  const auto seed_in = [&night](const std::string& commit) {
    night.run("$Q sweep general_swarm --mistake skips_crc --failures kept " + night.passing_seed +
              "--commit " + commit + "; rm kept/*_2.json");
    return night.out.substr(night.out.find(" --seed 7"), 18);
  };
  const std::string seed = seed_in("a1");
  CHECK(seed != seed_in("b2"));
  CHECK(night.run("$Q replay --mistake skips_crc " + night.kept() + seed) == 1);
  CHECK_FALSE(has(night.err, "similar runs"));
}

TEST_CASE("results, kept failures, JUnit and SARIF carry the version") {
  Night night;
  night.run("$Q --version");
  const std::string version = night.out.substr(0, night.out.size() - 1);
  night.run(kBroken + "--seeds 2 --failures kept --results r --junit junit --sarif sarif");
  CHECK(night.parsed("r/shard-1-of-1.json")["version"] == version);
  CHECK(night.parsed(night.kept())["version"] == version);
  CHECK(has(night.text_of("junit"), "name=\"version\" value=\"" + version + '"'));
  CHECK(night.parsed("sarif")["runs"][0]["tool"]["driver"]["semanticVersion"] == version);

  json other = night.result(kBroken + "--seeds 2 --shard 1/2", 1);
  other["version"] = "9.0.0";
  night.write("other.json", other.dump());
  night.run(kBroken + "--seeds 2 --shard 2/2 --json >own.json");
  CHECK(night.run("$Q merge other.json own.json") == 2);
  CHECK(has(night.err, "the version of quorate is 9.0.0 in one"));
}

TEST_CASE("a kept failure of commit e8e1cd2 still fails, and passes after a fix") {
  Night night;
  night.has_details = true;
  const std::string released = "'" QUORATE_SOURCE_ROOT "/sim/cli/released/failure.json'";
  night.run("mkdir kept; cp " + released + " kept");
  CHECK(night.result(kBroken + "--seeds 1 --failures kept", 1)["kept"][0]["state"] ==
        "still_failing");
  CHECK(night.run("$Q sweep five.json --seeds 1 --failures kept") == 0);
  CHECK(has(night.out, "fixed  kept/failure.json  found at e8e1cd2 by an earlier quorate\n"));
}

TEST_CASE("a failure that 0.7.0 to 0.9.0 have saved still fails, and is known without a warning") {
  for (const std::string release : {"0.7.0", "0.8.0", "0.9.0"}) {
    CAPTURE(release);
    Night night;
    night.run("mkdir kept; cp '" QUORATE_SOURCE_ROOT "/sim/cli/released/" + release +
              "/store_failure.json' kept");
    CHECK(night.run("$Q replay kept/*.json --mistake skips_crc") == 1);
    json file = night.parsed(night.kept());
    file["known"] = true;
    night.write(night.kept(), file.dump());
    CHECK(night.result(kSwarm + "--seeds 10 --failures kept", 0)["warnings"].empty());
    if (release != "0.7.0") continue;
    // Its name was one sentence of the check, and it accepts no other.
    CHECK(night.result(kSwarm + "--seeds 10 --failures kept", 0)["warnings"].empty());
    CHECK(night.run("$Q sweep kip_101_same_offset_another_message general_swarm --seeds 3 "
                    "--mistake follower_keeps_its_own --failures kept") == 1);
  }
}

TEST_CASE("the reports of a test program have its name, and point into its source") {
  Night night;
  const std::filesystem::path first =
      std::filesystem::path(QUORATE_BINARY).parent_path() / "../guest/examples/example_first";
  CHECK(night.run("'" + first.string() + "' sweep small --junit junit --sarif sarif") == 1);
  CHECK(has(night.text_of("junit"), "<testsuite name=\"example_first sweep\""));
  CHECK(has(night.text_of("junit"), "name=\"small\" classname=\"example_first.sweep\""));
  const json location = night.parsed("sarif")["runs"][0]["results"][0]["locations"][0];
  const std::string uri = location["physicalLocation"]["artifactLocation"]["uri"];
  CHECK(uri.ends_with("sim/guest/examples/first.cc"));
  night.run("sed -n " + location["physicalLocation"]["region"]["startLine"].dump() +
            "p '" QUORATE_SOURCE_ROOT "/sim/guest/examples/first.cc'");
  CHECK(has(night.out, "test_main"));
}

TEST_CASE("SARIF has paths from the root of the repository, wherever the sweep is started") {
  Night night;
  night.run(
      "mkdir .git build tests; mv five.json tests; cd build;"
      "$Q sweep ../tests/five.json --mistake ok_before_quorum --sarif ../sarif");
  const json location = night.parsed("sarif")["runs"][0]["results"][0]["locations"][0];
  CHECK(location["physicalLocation"]["artifactLocation"]["uri"] == "tests/five.json");
}

}  // namespace findings_test
