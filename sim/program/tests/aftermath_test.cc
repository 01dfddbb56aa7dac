// What a cluster may still do after a removal or the faults: abort, refuse actions, or keep
// electing.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace aftermath_test {

using Json = nlohmann::json;

struct Aftermath : Programs {
  void act(int at_ms, const std::string& name, const std::string& subject) {
    scenario["faults"].push_back({{"fault", "action"},
                                  {"at_ms", at_ms},
                                  {"name", name},
                                  {"node", "node-1"},
                                  {"subject", subject}});
  }
  // Each node runs the script with its number as $1, and then sleeps. Returns the names of the
  // violated checks and the warnings.
  std::string sweep(const std::string& script = "") {
    write("node.sh", script + "\nexec sleep 999\n");
    write("system.json", system.dump());
    write("s.json", scenario.dump());
    const int code = run("$Q sweep s.json system.json --seeds 2 --jobs 1 --no-shrink --json");
    REQUIRE_MESSAGE((code <= 1 || code == 4), out, err);
    result = Json::parse(out);
    std::string names;
    for (const Json& failure : result["failures"]) names += failure.at("check").get<std::string>();
    for (const Json& warning : result["warnings"]) names += warning.at("name").get<std::string>();
    return names;
  }

  Json system = Json::parse(R"({"run": "sh ./node.sh {id}", )" + kKnocks + '}');
  Json scenario = Json::parse(R"({"about": "A test.", "faults": []})");
  Json result;
};

TEST_CASE_FIXTURE(Aftermath, "aftermath: a removed node may exit, but not abort") {
  system["actions"]["remove"] = "mkdir tried";
  act(10, "remove", "node-1");
  CHECK(sweep("sleep 0.1; [ ! -e tried ] || exit 1") == "");
  CHECK(sweep("sleep 0.1; [ ! -e tried ] || kill -ABRT $$") == "always_alive");
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: a node whose removal was refused is an ordinary member") {
  const std::string exits = "sleep 0.1; [ ! -e tried ] || exit 1";
  system["refusals"] = "not now";
  system["actions"]["remove"] = "sh -c 'mkdir tried; echo not now; exit 1'";
  act(10, "remove", "node-1");
  CHECK(sweep() == "");
  CHECK(sweep(exits) == "always_alive");
  // The first of two removals may have happened.
  system["actions"]["remove"] = "sh -c 'mkdir tried || echo not now; exit 1'";
  act(50, "remove", "node-1");
  CHECK(sweep(exits) == "");
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: an action that keeps failing is a warning with a run") {
  system["spares"] = 1;
  scenario["cluster"] = {{"nodes", 4}, {"spares", 1}};
  act(10, "add", "node-4");
  system["actions"]["add"] = "sh -c 'echo error: a change is in progress; exit 1'";
  REQUIRE(sweep() == "failing_action");
  CHECK(says("a change is in progress"));
  CHECK(result["scenarios"][0]["warned"][0]["seed"] == 0);
  CHECK(run("$Q replay s.json --system system.json --seed 0") == 0);
  CHECK(says("warning[failing_action]"));
  system["refusals"] = "in progress";
  CHECK(sweep() == "");
  system["actions"]["add"] = "sleep 999";
  CHECK(sweep() == "failing_action");
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: the warning quotes an action's answer, with its numbers") {
  system["spares"] = 1;
  scenario["cluster"] = {{"nodes", 4}, {"spares", 1}};
  act(10, "add", "node-4");
  write("add.sh", "echo the last member, at $(date +%N); echo curl: error: 400 >&2; exit 22");
  system["actions"]["add"] = "sh ./add.sh";
  REQUIRE(sweep() == "failing_action");
  CHECK((says("the last member, at ") && says("; curl: error: 400")));
  CHECK(run("$Q replay s.json --system system.json --trace --show faults") == 0);
  CHECK(says("the operator repeats"));
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: an action may need another node, or more time") {
  act(10, "tidy", "node-1");
  for (const char* command : {"test {id} = 3", "test -e late"}) {
    system["actions"]["tidy"] = command;
    CHECK(sweep("sleep 5; : >late") == "");
    CHECK(result["not_looked_at"].dump().find("tidy") == std::string::npos);
  }
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: an addition is not repeated after the node's removal") {
  system["spares"] = 1;
  system["actions"] = {{"add", "false"}, {"remove", "true"}};
  scenario["cluster"] = {{"nodes", 4}, {"spares", 1}};
  act(10, "add", "node-4");
  act(100, "remove", "node-4");
  CHECK(sweep() == "");
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: elections must stop") {
  const auto elections = [](int count, const std::string& term) {
    return "[ $1 = 1 ] && for n in $(seq " + std::to_string(count) + "); do sleep 0.5; echo won " +
           term + "; done";
  };
  system["leader"] = "won";
  CHECK(sweep(elections(99, "$n")) == "endless_elections");
  CHECK(sweep(elections(5, "$n")) == "");
  system["log_lines"]["leads"] = "won {term}";
  CHECK(sweep(elections(99, "$n")) == "endless_elections");
  CHECK(sweep(elections(99, "1")) == "");
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: merged shards have the warnings and runs of one sweep") {
  system["log_lines"] = {{"leads", "won {term}"}, {"applied", "apply {index}: {entry}"}};
  system["actions"]["tidy"] = "false";
  act(10, "tidy", "node-1");
  REQUIRE(sweep("[ $1 = 1 ] && for n in $(seq 999); do sleep 0.5; echo won $n; done") ==
          "failing_action"
          "endless_elections"
          "unmatched_pattern");
  const std::string shard = "$Q sweep s.json system.json --seeds 2 --jobs 1 --json --shard ";
  REQUIRE(run(shard + "1/2 >1.json && " + shard + "2/2 >2.json") == 0);
  for (const std::string files : {"1.json 2.json", "2.json 1.json"}) {
    REQUIRE(run("$Q merge --json " + files) == 4);
    const Json merged = Json::parse(out);
    CHECK(merged.at("warnings") == result.at("warnings"));
    CHECK(merged["scenarios"][0].at("warned") == result["scenarios"][0].at("warned"));
  }
}

TEST_CASE_FIXTURE(Aftermath, "aftermath: a pass shows the message of an excused abort") {
  compile_main(R"(usleep(100000);
      if (write(creat("log", 0600), calloc(1, 99999), 99999) < 99999)
        fputs("fatal: the log is torn\n", stderr), abort();
      pause();)");
  scenario["faults"].push_back(
      {{"fault", "disk_full"}, {"node", "node-2"}, {"at_ms", 50}, {"for_ms", 100}});
  system["run"] = "./node";
  system["drills"] = "cut_off";
  CHECK(sweep() == "");
  write("result.json", out);
  CHECK(run("$Q merge result.json") == 0);
  CHECK(says("after an error of its disk: fatal: the log is torn"));
}

}  // namespace aftermath_test
