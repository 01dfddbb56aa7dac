// The fault kill_process, and what may follow it.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::lost_processes_test {

// The process that writes to `beat` is killed. Every other one only waits.
class LostProcess : public Programs {
 public:
  int replay(const std::string& commands, const std::string& more_keys = "") {
    write("beat.sh", "while sleep 0.02; do echo >beat; done");
    write("system.json", R"({"nodes": 1, "finally": "true", "failover_ms": 20, "run": )" +
                             commands + more_keys + '}');
    write("s.json", R"({"about": "A test.", "faults": [{"fault": "kill_process", "node": "node-1",
        "at_ms": 50, "for_ms": 300, "site": "write beat"}]})");
    return run("$Q replay s.json --system system.json --trace");
  }
  // A parent that does this whenever its worker has ended.
  int replay_with_parent(const std::string& after_end) {
    compile_main(R"(for (;;) {
        if (fork() == 0)
          for (const int beat = creat("beat", 0600);; usleep(20000)) write(beat, "", 1);
        wait(0);)" +
                 after_end + ";}");
    return replay(R"("./node")");
  }
  bool has(const std::string& text) const { return out.find(text) != std::string::npos; }
};

TEST_CASE_FIXTURE(LostProcess, "lost processes: a node that replaces it keeps running" *
                                   doctest::test_suite("smoke")) {
  CHECK(replay_with_parent("") == 0);
  CHECK(says("gets SIGKILL"));
  CHECK(!has("lacks a process"));
}

TEST_CASE_FIXTURE(LostProcess, "lost processes: a node may refuse all work until its restart") {
  compile_main(R"(for (unlink("fenced");; creat("fenced", 0600)) {
      if (fork() == 0)
        for (const int beat = creat("beat", 0600);; usleep(20000)) write(beat, "", 1);
      wait(0);
    })");
  CHECK(replay(R"("./node")", R"(, "ready": "test ! -e fenced")") == 0);
  CHECK(says("before the last checks: it has lost a process"));
}

TEST_CASE_FIXTURE(LostProcess,
                  "lost processes: a write that is cut short moves a shared offset less") {
  compile_main(R"(const int log = creat("log", 0600);
      if (fork() == 0) usleep(9000), write(log, (char[20000]){0}, 20000), pause();
      wait(0);
      dprintf(1, "the offset is %s\n",
              lseek(log, 0, SEEK_CUR) == lseek(log, 0, SEEK_END) ? "right" : "wrong");
      pause();)");
  write("system.json", R"({"nodes": 1, "finally": "true", "run": "./node"})");
  write("s.json", R"({"about": "A test.", "faults": [{"fault": "kill_process", "node": "node-1",
      "at_ms": 0, "for_ms": 300, "site": "write log", "torn": true}]})");
  CHECK(run("$Q replay s.json --system system.json --trace") == 0);
  CHECK(says("is killed within that write"));
  CHECK(says("the offset is right"));
}

TEST_CASE_FIXTURE(LostProcess, "lost processes: a node may end on purpose, but not by a segfault") {
  has_details = true;
  CHECK(replay_with_parent("exit(1)") == 0);
  CHECK(says("after the kill of one of its processes"));
  CHECK(replay_with_parent("*(volatile int*)0 = 0") == 1);
  CHECK(says("always_alive"));
}

TEST_CASE_FIXTURE(LostProcess, "lost processes: the excuse ends with the node's next start") {
  compile_main(R"(if (access("beat", F_OK) == 0) return 3;
      if (fork() == 0)
          for (const int beat = creat("beat", 0600);; usleep(20000)) write(beat, "", 1);
      return wait(0), 1;)");
  CHECK(replay(R"("./node")") == 1);
  CHECK(says("has exited with code 3"));
}

TEST_CASE_FIXTURE(LostProcess,
                  "lost processes: an operator restarts a node that replaces nothing") {
  CHECK(replay_with_parent("pause()") == 0);
  CHECK(says("is stopped by an operator: it lacks a process that it had before the kill"));
}

TEST_CASE_FIXTURE(LostProcess, "lost processes: later processes do not hide that one is missing") {
  write("start.sh", R"(
      (sleep 0.05; echo >first; exec sleep 999) &
      while true; do (sleep 0.1; echo >second; exec sleep 999); done)");
  write("system.json",
        R"({"nodes": 1, "finally": "true", "failover_ms": 20, "run": "sh ./start.sh"})");
  write("s.json", R"({"about": "A test.", "faults": [
      {"fault": "kill_process", "node": "node-1", "at_ms": 0, "for_ms": 300, "site": "write first"},
      {"fault": "kill_process", "node": "node-1", "at_ms": 0, "for_ms": 300,
       "site": "write second"}]})");
  CHECK(run("$Q replay s.json --system system.json --trace") == 0);
  CHECK(says("it lacks a process that it had before the kill"));
  run("sed -i 's/: 20,/: 200,/' system.json; $Q replay s.json --system system.json --trace");
  CHECK(says("it has lost a process as it started"));
}

TEST_CASE_FIXTURE(LostProcess, "lost processes: one of several commands is started again alone") {
  CHECK(replay(R"(["sleep 999", "sh ./beat.sh"])") == 0);
  CHECK(says("that command is started again"));
}

TEST_CASE_FIXTURE(LostProcess,
                  "lost processes: the default sweep has them only where they can be") {
  const auto has_swarm = [this](const std::string& start, const std::string& keys) {
    make_server(start, "", R"(, "promises": [])" + keys);
    run("$Q sweep system.json --seeds 1 --keep-going --json");
    return has(R"("file": "lost_processes")");
  };
  const std::string forks = "if (fork() == 0) pause();";
  CHECK(has_swarm(forks, ""));
  CHECK(!has_swarm("", ""));
  CHECK(!has_swarm(forks, R"(, "without": "kill_process")"));
}

}  // namespace quorate::sim::program::lost_processes_test
