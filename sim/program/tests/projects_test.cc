// Systems with the key `project`: the nodes' view of the user's files, and their shell.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"
#include "sim/support/system/result_mark.h"

namespace quorate::sim::program::projects_test {

using Json = nlohmann::json;

class InProject : public Programs {
 public:
  void write_system(const std::string& line, const Json& keys = Json::object()) {
    Json system{{"project", "."}, {"nodes", 1}, {"run", line}, {"finally", "sleep 1"}};
    system.merge_patch(keys);
    write("system.json", system.dump());
  }
  int replay(const std::string& faults = "", const std::string& options = "--trace") {
    write_scenario(faults);
    return run("$Q replay s.json system.json " + options);
  }
  bool lacks(const std::string& part) const { return (out + err).find(part) == std::string::npos; }
};

constexpr const char* kPowerLoss =
    R"({"fault": "crash", "node": "node-1", "at_ms": 100, "restart_after_ms": 5})";

TEST_CASE_FIXTURE(InProject, "projects: each machine writes anywhere, to its own disk") {
  REQUIRE(run("mkdir state && echo old >state/log") == 0);
  write_system(
      "mkdir -p /opt/quorate-app && echo {id} | tee -a state/log >/opt/quorate-app/id && sleep 99",
      {{"nodes", 2},
       {"agree", "test \"$(cat state/log /opt/quorate-app/id | xargs)\" = 'old {id} {id}' && pwd"},
       {"ready", "test -s /opt/quorate-app/id"},
       {"finally", "test $(cat state/log) = old"}});
  CHECK_MESSAGE(replay("", "--files copy") == 0, out, err);
  CHECK(text_of("copy/node-2/opt/quorate-app/id") == "2\n");
  CHECK(text_of("state/log") == "old\n");
  CHECK_FALSE(std::filesystem::exists("/opt/quorate-app"));
  replay("", "--exec 'cd state && xargs <log'");
  CHECK((says("old 1") && says("old 2")));
}

TEST_CASE_FIXTURE(InProject, "projects: a line means what it means in bash") {
  write("show", "#!/bin/sh\nprintf '<%s>' \"$@\" \"$A\" \"${PWD##*/}\"; echo\n");
  write("headless", "show \"$@\"\n");
  REQUIRE(run("mkdir n1 tools && chmod +x show headless && cp show tools") == 0);
  const std::string variables = "HOME=$PWD/n1 PATH=$PWD/tools:$PATH ";
  for (const std::string line :
       {R"(A=1 show 'a $b' "c  d" '' e=f)", "cd n1 && ../show x", "./headless y", "exec ./show z",
        R"(show ~/db ${PORT:-80} "[\"a\"]" n{1,2} hea* # comment)", "show a\\ b | cat"}) {
    write("line", line);
    REQUIRE(run(variables + "bash line") == 0);
    const std::string native = out;
    write_system(line);
    run(variables + "$Q replay calm system.json --trace");
    CHECK_MESSAGE(says("| " + native), line);
  }
}

TEST_CASE_FIXTURE(InProject, "projects: a secret stays one word, within any quotes") {
  write("token", "a 'b' \"$(exit 1)\"; c");
  write_system("sleep 99", {{"secrets", {{"T", "token"}}},
                            {"finally", R"sh(for t in {secret:T} '{secret:T}' "{secret:T}"; do
                         [ "$t" = "$(cat {here}/token)" ] || exit 1; done)sh"}});
  CHECK_MESSAGE(replay() == 0, out, err);
}

TEST_CASE_FIXTURE(InProject, "projects: plain words start from a snapshot, and input stays open") {
  write_system("cat");
  CHECK(replay(kPowerLoss, "--trace --calls") == 0);
  CHECK((says("brk(") && lacks("bash") && lacks("libc.so")));
}

TEST_CASE_FIXTURE(InProject, "projects: a shell hides neither SIGTERM nor the server's end") {
  write("node.c", kStore + std::string(R"(
    int code;
    void stop(int) { write(2, "stops\n", 6), _exit(0); }
    void end(int) { code ? _exit(code) : abort(); }
    int main(int argc, char** argv) {
      signal(SIGTERM, stop), signal(SIGALRM, end);
      if (argc > 1) code = atoi(argv[1]), ualarm(200000, 0);
      serve();
    })"));
  compile("node", "node.c");
  for (const std::string rest : {" && true", " | cat", " &"}) {
    CAPTURE(rest);
    write_system("cd . && ./node" + rest);
    CHECK(replay(R"({"fault": "stop", "node": "node-1", "at_ms": 100, "restart_after_ms": 5})") ==
          0);
    CHECK(says("node| stops"));
    write_system("./node 3" + rest);
    CHECK((replay() == 1 && says("has exited with code 3")));
    write_system("./node 0" + rest);
    CHECK((replay() == 1 && says("node on node-1 was ended by signal 6")));
  }
}

TEST_CASE_FIXTURE(InProject,
                  "projects: make and a redirection keep the server's last words" * Needs{"make"}) {
  write("Makefile", "node:\n\t@cd . && cat absent.conf\n");
  for (const std::string line : {"make node", "cat absent.conf >log 2>&1 && true"}) {
    write_system(line);
    CHECK((replay() == 1 && says("last output: cat: absent.conf") && lacks("future")));
  }
}

TEST_CASE_FIXTURE(InProject, "projects: on a shared 127.0.0.1 the host's name reaches a peer") {
  make_server("", "");
  write_system("./node", {{"nodes", 2},
                          {"node-2", {{"run", "sleep 0.1; true </dev/tcp/$HOSTNAME/6379 && cat"}}},
                          {"finally", "sleep 1; true </dev/tcp/$(uname -n)/6379"}});
  CHECK_MESSAGE(replay() == 0, out, err);
}

TEST_CASE_FIXTURE(InProject, "projects: faults harm what a node has written, and nothing else") {
  write("conf", "intact\n");
  write_system("echo has $(cat conf log); touch conf; echo entry >>log; ./copy 99",
               {{"nodes", 3}, {"setup", "cp /bin/sleep copy"}, {"promises", "survives_damage"}});
  const std::string kill =
      R"({"fault": "crash", "node": "node-1", "at_ms": 100, "kills": true, "restart_after_ms": 5})";
  CHECK((replay(kill) == 0 && says("has intact entry")));
  CHECK((replay(kPowerLoss) == 0 && lacks("has intact entry") && lacks("has\n")));
  replay(R"({"fault": "wipe_disk", "node": "node-1", "at_ms": 99},)" + kill);
  CHECK((says("has an empty disk") && lacks("has intact entry") && lacks("has\n")));
  for (const std::string seed : {"1", "2", "3", "4"}) {
    replay(R"({"fault": "damage_disk", "node": "node-1", "at_ms": 99},)" + kill,
           "--trace --seed " + seed);
    CHECK(says("has a corrupted file: log "));
  }
}

TEST_CASE_FIXTURE(InProject, "projects: leftover data is named, and can be hidden") {
  compile("saboteur", "tests/saboteur.c");
  REQUIRE(run("mkdir -p old/wal && touch log old/wal/1") == 0);
  Json keys{{"client", "resp://{address}:7000"}, {"finally", nullptr}, {"max_value_bytes", 16}};
  const std::string line = "rm -f old/wal/1; ./saboteur serve none";
  const std::string sweep = "$Q sweep calm system.json --seeds 1 --jobs 1 --deny all";
  write_system(line, keys);
  CHECK((run(sweep) == 5 && says("warning[leftover_data]") && says(R"(["log", "old/wal/1"])")));
  keys["hide"] = {"l?g", "old/", "absent"};
  write_system(line, keys);
  CHECK_MESSAGE(run(sweep) == 0, out, err);  // and the drill of lost data is noticed
  for (const auto& [wrong, complaint] : {std::pair{R"({"hide": ".."})", "the project itself"},
                                         {R"({"hide": "a", "project": null})", "this needs"},
                                         {R"({"project": "log"})", "there is no folder"}}) {
    write_system("cat", Json::parse(wrong));
    CHECK((replay() == 2 && says(complaint)));
  }
}

TEST_CASE_FIXTURE(InProject, "projects: results do not change a run that lists the project") {
  write("probe", "");
  mark_as_result(path() / "probe");
  if (!is_marked_as_result(path() / "probe")) {
    MESSAGE("skipped: no privilege to set extended attributes");
    return;
  }
  write_system("ls -R; cat");
  replay("", "--json");
  const Json digest = Json::parse(out).at("digest");
  REQUIRE(replay("", "--logs more/logs --page run.html >said.txt") == 0);
  REQUIRE(replay("", "--files files") == 0);
  replay("", "--json");
  CHECK(Json::parse(out).at("digest") == digest);
}

TEST_CASE_FIXTURE(InProject, "projects: Python's imports do not see unrelated files" *
                                 Needs{"/usr/bin/python3"}) {
  write("kv.py", "import colorsys\nprint(id([]))\ninput()\n");
  for (const std::string arguments : {"kv.py", "-m kv"}) {
    write_system("/usr/bin/python3 " + arguments);
    replay("", "--json");
    const Json digest = Json::parse(out).at("digest");
    REQUIRE(run("touch $(mktemp -d keptXXXX)/failure.json && mktemp noteXXXX") == 0);
    replay("", "--json");
    CHECK(Json::parse(out).at("digest") == digest);
  }
}

TEST_CASE_FIXTURE(InProject, "projects: a pack has only what the run has read" * Needs{"zstd"}) {
  REQUIRE(run("mkdir -p app/many && cd app && echo 3 >code && echo x | tee unread stale && "
              "cd many && seq 3000 | xargs touch") == 0);
  write_system("sleep 0.1; test -e stale || exit $(cat ~/code)",
               {{"project", "app"}, {"hide", "st*"}});
  REQUIRE_MESSAGE(
      run("HOME=$PWD/app $Q replay calm system.json --pack f.pack --pack-also app") == 1, err);
  CHECK((says(" code") && lacks("unread") && lacks("Of 3,")));
  CHECK((run("rm -r app && $Q replay f.pack") == 1 && says("exited with code 3")));
}

}  // namespace quorate::sim::program::projects_test
