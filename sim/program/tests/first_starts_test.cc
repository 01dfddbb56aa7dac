// Failures in a warm-up, and the runs that skip it.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::first_starts_test {

using Json = nlohmann::json;

class Founders : public Programs {
 public:
  Founders() { compile("saboteur", "tests/saboteur.c"); }

  // Each node runs that C code, and then a sound server.
  void start_with(const std::string& code) {
    compile_main(code + R"(; execl("./saboteur", "saboteur", "serve", "none", NULL);)");
  }
  int sweep(const std::string& how, const Json& keys = Json::object()) {
    Json system{{"project", "."},
                {"nodes", 1},
                {"run", "./node {id}"},
                {"warm_up_ms", 500},
                {"client", "resp://{address:1}:7000"},
                {"max_value_bytes", 16}};
    system.merge_patch(keys);
    write("system.json", system.dump());
    return run("$Q sweep system.json --jobs 1 --no-shrink " + how);
  }
};

TEST_CASE_FIXTURE(Founders, "first starts: an end in any one warm-up is an ordinary failure") {
  const std::string draw = "unsigned drawn; getentropy(&drawn, 4);";
  for (const std::string seed : {"0", "4"}) {
    start_with(draw + R"(dprintf(1, "drew %u\n", drawn))");
    REQUIRE(sweep("calm --seeds 1") == 0);
    run("$Q replay calm system.json --trace --seed " + seed + " | sed -n 's/.*drew //p'");
    const std::string condition = "if (drawn == " + out + ')';
    for (const std::string end : {"abort()", "exit(1)"}) {
      start_with(draw + condition + end);
      REQUIRE_MESSAGE(sweep("calm --seeds 8 --json") == 1, out, err);
      CHECK(Json::parse(out).at("failures").at(0).at("check") == "always_alive");
      CHECK(run("$Q replay calm system.json --go-on --seed " + seed) == 1);
    }
  }
}

TEST_CASE_FIXTURE(Founders,
                  "first starts: a command that can't start is bad input, a crash is not") {
  start_with("abort()");
  for (const int warm_up_ms : {0, 500}) {
    CHECK(sweep("calm --seeds 1", {{"warm_up_ms", warm_up_ms}}) == 1);
    CHECK(sweep("calm", {{"warm_up_ms", warm_up_ms}, {"run", "cat absent.conf"}}) == 2);
    CHECK(says("absent.conf"));
  }
}

TEST_CASE_FIXTURE(Founders, "first starts: two leaders in the warm-up are a violation") {
  start_with(R"(dprintf(1, "leads in 7\n"))");
  CHECK(sweep("calm --seeds 1", {{"nodes", 2}, {"log_lines", {{"leads", "leads in {term}"}}}}) ==
        1);
  CHECK(says("always_one_leader"));
}

TEST_CASE_FIXTURE(Founders, "first starts: `without` does not fix a saved failure") {
  start_with(R"(if (access("id", F_OK)) write(creat("id", 0600), "7", 1);
                if (read(open("id", O_RDONLY), &argc, 1) != 1) exit(1))");
  REQUIRE(sweep("calm --seeds 1") == 0);
  REQUIRE(run("$Q sweep system.json early_crashes --seeds 20 --jobs 1 --failures kept") == 1);
  REQUIRE(run("cat kept/*.json") == 0);
  Json unshrunk = Json::parse(out);
  unshrunk.erase("shrunk");
  REQUIRE(run("mkdir whole") == 0);
  write("whole/file.json", unshrunk.dump());
  for (const std::string folder : {"kept", "whole"})
    for (const char* const fault : {"first_start", "crash"}) {
      CHECK(sweep("calm --seeds 1 --failures " + folder + " --without " + fault) == 0);
      CHECK_MESSAGE(says("not run"), folder, fault, out);
    }
}

TEST_CASE_FIXTURE(Founders,
                  "first starts: some runs skip the warm-up, or the sweep says that none has") {
  start_with(R"(if (access("id", F_OK)) write(creat("id", 0600), "7", 1);
                if (read(open("id", O_RDONLY), &argc, 1) != 1) exit(1))");
  const std::string how = "early_crashes --seeds 20";
  CHECK((sweep(how + " --failures kept") == 1 && says("first_start")));
  CHECK(run("$Q replay kept/*.json --system system.json") == 1);
  CHECK((sweep(how + " --without first_start --json") == 0 && says("the first start: ")));
  for (const Json& keys :
       {Json{{"without", "first_start"}}, Json{{"init", "true"}}, Json{{"warm_up_ms", 60'000}}})
    CHECK((sweep(how + " --json", keys) == 0 && says("the first start: ")));
  CHECK((sweep(how, {{"without", "first_start"}, {"warm_up_ms", nullptr}}) == 2 &&
         says("first_start needs `warm_up_ms`")));
  CHECK((sweep(how + " --without first_start", {{"warm_up_ms", nullptr}}) == 2 &&
         says("first_start needs `warm_up_ms`")));
  start_with("");
  CHECK((sweep(how + " --json") == 0 && out.find("the first start") == out.npos));
}

TEST_CASE_FIXTURE(Founders, "first starts: a node may give up on its peers, but not for ever") {
  start_with(R"(struct sockaddr_in first = {AF_INET, htons(7000), inet_addr("127.0.1.1")};
      if (*argv[1] == '2' &&
          (usleep(50000), connect(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), &first, 16)))
        exit(1))");
  write("s.json",
        R"({"cluster": {"first_start": true}, "workload": {"reads_percent": 50}, "faults": [
      {"fault": "crash", "kills": true, "node": "node-1", "at_ms": 5, "restart_after_ms": 200}]})");
  CHECK((sweep("s.json --seeds 2 --json --allow idle_node", {{"nodes", 2}}) == 0 &&
         says("while it was joining")));
  start_with(R"(if (*argv[1] == '2' && open("once", O_CREAT | O_EXCL, 0600) < 0) exit(1))");
  REQUIRE(run("sed -i s/node-1/node-2/ s.json") == 0);
  CHECK((sweep("s.json --seeds 1", {{"nodes", 2}}) == 1 && says("always_alive")));
}

}  // namespace quorate::sim::program::first_starts_test
