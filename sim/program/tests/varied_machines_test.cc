// What differs between machines and between seeds: pids, warm-ups, and the errors of a dead peer.
#include <nlohmann/json.hpp>
#include <set>

#include "sim/program/tests/programs_fixture.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::varied_machines_test {

using Values = std::set<std::string>;

struct Printers : Programs {
  void make_system(const std::string& code, const std::string& keys) {
    compile_main(code + "; for (;;) pause();");
    write("system.json", R"({"run": "./node {id}", "finally": "sleep 0.1", )" + keys + '}');
  }

  // Returns all that the nodes print after "got " in the runs of these seeds.
  Values printed(const std::string& seeds, const std::string& scenario_keys = "") {
    write("s.json", R"({"about": "A test.")" + scenario_keys + '}');
    run("for seed in " + seeds +
        "; do $Q replay s.json --system system.json --seed $seed --trace; done | "
        "sed -n 's/.*| got //p'");
    const auto lines = split_lines(out);
    return {lines.begin(), lines.end()};
  }
};

// It draws a number within the warm-up, and prints it afterwards.
const std::string kDraws =
    R"(unsigned drawn; getentropy(&drawn, 4), usleep(550000), dprintf(1, "got %u\n", drawn))";
const std::string kWarmNode = R"("nodes": 1, "warm_up_ms": 500)";

TEST_CASE_FIXTURE(Printers, "varied machines: nodes have different pids, also after a restart") {
  make_system(R"(dprintf(1, "got %d\n", getpid()))", R"("nodes": 3)");
  const std::string restart =
      R"(, "faults": [{"fault": "power_cut", "node": "node-1", "at_ms": 5, "for_ms": 2}])";
  CHECK(printed("1", restart).size() == 6);
  CHECK(printed("1", restart + R"(, "cluster": {"distinct_pids": false})") ==
        Values{"100", "1100"});
}

// Returns the key `faults`, with four kills or four power losses.
std::string four_crashes(const std::string& kills) {
  std::string faults;
  for (const char* const at : {"20", "40", "60", "80"})
    faults += R"(,{"fault": "crash", "node": "node-1", "restart_after_ms": 1, "kills": )" + kills +
              R"(, "at_ms": )" + at + '}';
  return R"(, "faults": [)" + faults.substr(1) + ']';
}

TEST_CASE_FIXTURE(Printers, "varied machines: only a reboot lets a pid return") {
  make_system(R"(fork(), dprintf(1, "got %d\n", getpid()))", R"("nodes": 1)");
  CHECK(printed("1", four_crashes("true")).size() == 10);
  CHECK(printed("1", four_crashes("false")) == Values{"100", "101", "1100", "1101"});
}

TEST_CASE_FIXTURE(Printers, "varied machines: a node does not get the pid of its `setup`") {
  make_system(R"(dprintf(1, "got %d\n", system("kill -0 $(cat pid) 2>&-") == 0))",
              R"("nodes": 1, "setup": "sh -c 'echo $$ >pid'")");
  CHECK(printed("1") == Values{"0"});
}

TEST_CASE_FIXTURE(Printers, "varied machines: each start from a checkpoint knows its own pid") {
  // The C library keeps the id of the thread, as the owner of the mutexes that it locks.
  const std::string keeps = R"(
      const int early = getpid();
      pthread_mutex_t lock = {0};
      lock.__data.__kind = 1, pthread_mutex_lock(&lock);)";
  const std::string checks = R"(
      usleep(1);
      if (early == getpid() && lock.__data.__owner == early && pthread_mutex_unlock(&lock) == 0)
        dprintf(1, "got %s\n", text))";
  const std::string formats = R"(sprintf(text, "%d", early);)";
  const auto count_calls_of = [this](const std::string& call) {
    run("$Q replay s.json --system system.json --trace --calls | grep -c '] " + call + "('");
    return std::stoi(out);
  };
  make_system("char text[20];" + keeps + "usleep(1);" + formats + checks, R"("nodes": 1)");
  CHECK(printed("1", four_crashes("true")).size() == 5);
  CHECK(count_calls_of("set_tid_address") == 0);

  INFO("a checkpoint must not have the digits of its pid, so it ends before getpid()");
  make_system("char text[20];" + keeps + formats + checks, R"("nodes": 1)");
  CHECK(printed("1", four_crashes("true")).size() == 5);
  CHECK(count_calls_of("set_tid_address") == 0);
  CHECK(count_calls_of("getpid") == 2 + 3 * 2);
}

TEST_CASE_FIXTURE(Printers, "varied machines: Python keeps its imports for each new pid" *
                                Needs{"/usr/bin/python3"}) {
  write("node.py", R"(import os, signal, threading
early = os.getpid()
os.sched_yield()
if early == os.getpid() == threading.main_thread().native_id: print("got", early, flush=True)
signal.pause())");
  write("system.json",
        R"({"nodes": 1, "run": "/usr/bin/python3 ./node.py", "finally": "sleep 0.1"})");
  CHECK(printed("1", four_crashes("true")) == Values{"100", "1100", "1101", "1102", "1103"});
  run("$Q replay s.json --system system.json --trace --calls | grep -c 'openat(.*/threading.*pyc'");
  CHECK(out == "1\n");
}

TEST_CASE_FIXTURE(Printers, "varied machines: the seeds share four warm-ups") {
  make_system(kDraws, kWarmNode);
  CHECK(printed("0 3 16").size() == 1);
  CHECK(printed("0 4 8 12").size() == 4);
  CHECK(printed("0 4", R"(, "cluster": {"warm_up": 2})") == printed("8"));
}

TEST_CASE_FIXTURE(Printers, "varied machines: a costly warm-up is the only one") {
  make_system("usleep(1); for (int i = 0; i < 60000; ++i) umask(0);" + kDraws, kWarmNode);
  CHECK(printed("0 4").size() == 1);
}

TEST_CASE_FIXTURE(Printers, "varied machines: a further warm-up that fails does not end a sweep") {
  const auto with_init = [this](const std::string& check) {
    make_system("unsigned drawn; if (argc == 1) { getentropy(&drawn, 4);" + check + R"(;
          return write(creat("drawn", 0600), &drawn, 4) != 4; }
        usleep(550000), read(open("drawn", O_RDONLY), &drawn, 4), dprintf(1, "got %u\n", drawn))",
                kWarmNode + R"(, "init": "./node")");
  };
  with_init("");
  const Values first = printed("0");
  REQUIRE(first.size() == 1);
  with_init("if (drawn != " + *first.begin() + "u) return 1");
  CHECK(printed("4") == first);
  run("$Q sweep s.json --system system.json --seeds 8 --jobs 1 --json");
  CHECK(nlohmann::json::parse(out).at("runs") == 8);
  CHECK(says("the first warm-up was used"));
}

TEST_CASE_FIXTURE(Printers, "varied machines: some seeds have no route to a machine that is off") {
  make_system(R"(struct sockaddr_in peer = {AF_INET, htons(1), inet_addr("127.0.1.2")};
      if (*argv[1] == '1')
        sleep(1), connect(socket(AF_INET, SOCK_STREAM, 0), &peer, 16), dprintf(1, "got %m\n"))",
              R"("nodes": 2)");
  const std::string outage = R"(, "faults": [
      {"fault": "crash", "node": "node-2", "at_ms": 5, "restart_after_ms": 6000},
      {"fault": "pause", "node": "node-2", "at_ms": 9000, "for_ms": 1}])";
  CHECK(printed("1 2 3 4 5", outage) == Values{"Connection refused", "No route to host"});
  CHECK(printed("1 2 3 4 5", outage + R"(, "network": {"unreachable_percent": 0})") ==
        Values{"Connection refused"});
}

}  // namespace quorate::sim::program::varied_machines_test
