// The faults and actions that only programs have: damage, stops, upgrades, members, clients.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::lives_test {

// Node 1 serves from memory. Each node first runs `at_start`, with its arguments.
void make_system(Programs& programs, const std::string& at_start, const std::string& keys) {
  programs.write("node.c", Programs::kStore +
                               ("void end(int signal) { _exit(1); } int main(int argc, char** "
                                "argv) { setlinebuf(stdout);" +
                                at_start) +
                               "; serve(); }");
  programs.compile("node", "node.c");
  programs.write(
      "system.json",
      R"({"run": "./node old {addresses}", "client": "resp://{address:1}:6379")" + keys + '}');
}

int replay(Programs& programs, const std::string& faults, const std::string& keys = "") {
  programs.write(
      "s.json",
      R"({"about": "A test.", "workload": {"writes": 10, "think_us": 300000}, "faults": [)" +
          faults + ']' + keys + '}');
  return programs.run("$Q replay s.json system.json --trace");
}

bool lacks(const Programs& programs, const std::string& part) {
  return programs.out.find(part) == std::string::npos;
}

std::string at_restart(const std::string& node, const std::string& fault, int at_ms = 100) {
  const std::string both =
      R"({"at_ms": )" + std::to_string(at_ms) + R"(, "node": ")" + node + R"(", "fault": )";
  return both + fault + "}, " + both + R"("crash", "kills": true, "restart_after_ms": 1})";
}

// It stores 9,000 letters, and at later starts says what is left of them.
constexpr const char* kKeepsLetters = R"(
    char text[9001] = "";
    const int file = open("letters", O_RDWR | O_CREAT, 0644);
    int size = read(file, text, 9000), zeros = 0, others = 0;
    for (int i = 0; i < size; ++i) zeros += text[i] == 0, others += text[i] != 0 && text[i] != 'w';
    printf("%s, %s zeros, %d others\n", size < 9000 ? "short" : "whole",
           zeros > 100 ? "many" : "no", others);
    if (size == 0 && argv[1][0] == 'o') write(file, memset(text, 'w', 9000), 9000), fsync(file);
    else if (size < 9000 || zeros + others > 0) raise(SIGSEGV))";

TEST_CASE("damage: a node of the minority finds its file damaged, and may then end in any way") {
  Programs programs;
  make_system(
      programs, kKeepsLetters,
      R"(, "join": "./node new", "promises": ["survives_damage", "serves_without_minority"])");
  for (const auto& [fault, found] :
       {std::pair{R"("damage_disk")", "whole, no zeros, 1 others"},
        {R"("damage_disk", "how": "zeros")", "whole, many zeros, 0 others"},
        {R"("damage_disk", "how": "tail")", "short, no zeros, 0 others"}}) {
    CHECK(replay(programs, at_restart("node-2", fault) + ',' + at_restart("node-3", fault, 200)) ==
          0);
    CHECK(programs.says(found));
    CHECK(programs.says("node on node-2 was ended by signal 11"));
    CHECK(lacks(programs, "node on node-3 was ended"));
  }
  // An empty disk is no damaged one.
  CHECK(replay(programs, at_restart("node-2", R"("wipe_disk")")) == 1);
  CHECK((programs.says("starts with `join`") && programs.says("was ended by signal 11")));
}

TEST_CASE("damage: sendfile() gets EIO like any read") {
  Programs programs;
  make_system(programs, R"(
      const int file = open("file", O_RDWR | O_CREAT, 0644), null = open("/dev/null", O_WRONLY);
      write(file, "x", 1);
      for (int i = 0; i < 50; ++i, usleep(1000))
        if (sendfile(null, file, &(off_t){0}, 1L) < 0) perror("file"))",
              R"(, "promises": "survives_damage")");
  CHECK(replay(programs, R"({"at_ms": 5, "node": "node-2", "fault": "fail_read"})") == 0);
  CHECK(programs.says("file: Input/output error"));
}

TEST_CASE("damage: a read and a write get EIO" * doctest::test_suite("smoke")) {
  Programs programs;
  make_system(programs, R"(
      const int file = open("file", O_RDWR | O_CREAT, 0644);
      for (int i = 0; i < 50; ++i, usleep(1000))
        if (pwrite(file, "x", 1, 0) < 0 || pread(file, (char[1]){}, 1, 0) < 0) perror("file"))",
              R"(, "promises": "survives_damage")");
  for (const std::string verb : {"read", "write"}) {
    CHECK(replay(programs, R"({"at_ms": 5, "node": "node-2", "fault": "fail_)" + verb + "\"}") ==
          0);
    CHECK(programs.says("node-2: gets EIO for a " + verb));
    CHECK(programs.says("file: Input/output error"));
  }
}

TEST_CASE("damage: it needs the promise, and no client may see it") {
  Programs programs;
  std::string store = Programs::kStore;
  store.replace(store.find("char values[1000][99]"), 21,
                "#include <sys/mman.h>\nchar (*values)[99]");
  programs.write("node.c", store + R"(int main(void) {
      const int file = open("values", O_RDWR | O_CREAT, 0644);
      ftruncate(file, 99000), values = mmap(0, 99000, PROT_WRITE, MAP_SHARED, file, 0);
      serve(); })");
  programs.compile("node", "node.c");
  const auto verdict = [&](const std::string& promise) {
    programs.write("system.json",
                   R"({"run": "./node {address}", "client": "resp://{address:1}:6379",
            "promises": ["keeps_writes")" +
                       promise + "]}");
    return replay(programs, at_restart("node-1", R"("damage_disk")", 1000));
  };
  CHECK(verdict("") == 2);
  CHECK(programs.says("does not promise `survives_damage`"));
  CHECK(verdict(R"(, "survives_damage")") == 1);
  CHECK(programs.says("a value that nobody wrote"));
  CHECK(replay(programs, at_restart("node-1", R"("damage_disk", "among_last": 2)")) == 2);
}

TEST_CASE("stops: SIGTERM may end a node or be ignored, but must not make it crash") {
  Programs programs;
  const std::string stop =
      R"({"at_ms": 100, "fault": "stop", "node": "node-2", "restart_after_ms": 7})";
  make_system(programs, "", "");
  CHECK(replay(programs, stop) == 0);
  CHECK(programs.says(" 107.000 ms  node-2: starts"));
  make_system(programs, "signal(SIGTERM, SIG_IGN)", R"(, "failover_ms": 100)");
  CHECK(replay(programs, stop) == 0);
  CHECK(programs.says("1100.000 ms  node-2: is killed, as it has not ended"));
  make_system(programs, "signal(SIGTERM, (void*)8)", "");
  CHECK(replay(programs, stop) == 1);
}

TEST_CASE("upgrades: a node keeps the second command over later restarts") {
  Programs programs;
  make_system(programs, "puts(argv[1])", R"(, "upgrade": {"run": "./node new"})");
  replay(programs, R"({"at_ms": 100, "fault": "upgrade", "node": "node-2", "restart_after_ms": 1},
      {"at_ms": 200, "fault": "power_cut", "node": "node-2", "peer": "node-3", "for_ms": 1})");
  programs.run(
      "$Q replay s.json system.json --trace | grep -o 'node-[23]: node| .*' | sort -s -k1,1 | cut "
      "-d' ' -f3 | xargs");
  CHECK(programs.out == "old new new old old\n");
}

constexpr const char* kMembers =
    R"(, "spares": 1, "rejoins": true, "join": "./node joins {addresses}",
    "leader": "old 1", "actions": {"add": "true", "remove": "test {subject} != 2"})";
constexpr const char* kTellsItsStart = R"(
    char host[9];
    gethostname(host, 9);
    printf("%s %c, %s disk: %s\n", argv[1], host[5], mkdir("used", 0700) ? "used" : "empty",
           argv[2]))";

std::string action(int at_ms, const std::string& name, const std::string& more) {
  return R"({"fault": "action", "node": "node-1", "at_ms": )" + std::to_string(at_ms) +
         R"(, "name": ")" + name + "\", " + more + '}';
}

TEST_CASE("members: a spare starts when it is added, and a node that has left comes back empty") {
  Programs programs;
  make_system(programs, kTellsItsStart, kMembers);
  CHECK(replay(programs,
               action(100, "add", R"("subject": "node-4")") + ',' +
                   action(300, "remove", R"("subject": "node-3", "shutdown_after_ms": 50)") + ',' +
                   action(500, "add", R"("subject": "node-3")"),
               R"(, "cluster": {"nodes": 4, "spares": 1})") == 0);
  CHECK(lacks(programs, " 0.000 ms  node-4: starts"));
  CHECK(programs.says("joins 4, empty disk: 127.0.1.1,127.0.1.2,127.0.1.3\n"));
  CHECK(programs.says("node-3 has left, and is shut down"));
  CHECK(programs.says("joins 3, empty disk"));
}

TEST_CASE("members: a spare that is promoted without an addition starts, so that the run can end") {
  Programs programs;
  make_system(programs, kTellsItsStart, R"(, "spares": 1, "join": "./node joins {addresses}",
      "max_calls": 200000, "actions": {"add": "true", "promote": "true"})");
  CHECK(replay(programs, action(100, "promote", R"("subject": "node-4")"),
               R"(, "cluster": {"nodes": 4, "spares": 1})") == 0);
  CHECK(programs.says("joins 4, empty disk"));
}

TEST_CASE("members: a removal that has failed shuts nothing down, but its node need not serve") {
  Programs programs;
  make_system(programs, kTellsItsStart + std::string("; if (host[5] == '2') sleep(1), exit(1)"),
              kMembers);
  CHECK(replay(programs, "") == 1);
  CHECK(replay(programs,
               action(100, "remove", R"("subject": "node-2", "shutdown_after_ms": 50)")) == 0);
  CHECK(lacks(programs, "has left"));
}

TEST_CASE("members: a spare may give up, but not for ever once it is a voter") {
  Programs programs;
  programs.has_details = true;
  const auto verdict = [&](const std::string& gives_up, const std::string& add) {
    make_system(programs, "if (*argv[1] == 'j') " + gives_up, "");
    programs.write("system.json", R"({"run": "./node old {address}", "join": "./node joins",
        "client": "resp://{address}:6379", "nodes": 1, "spares": 1, "actions": {"add": ")" +
                                      add + "\"}}");
    programs.write("s.json", R"({"about": "A test.", "cluster": {"nodes": 2, "spares": 1},
        "workload": {"clients": 4, "writes": 40, "think_us": 300000}, "faults": [)" +
                                 action(0, "add", R"("subject": "node-2")") + "]}");
    return programs.run_without_reads(
        "$Q sweep s.json system.json --seeds 4 --allow failing_action");
  };
  const std::string later = "signal(SIGALRM, end), alarm(2)";
  CHECK(verdict("exit(1)", "false") == 0);
  CHECK(programs.says("no spare has ever stayed up"));
  CHECK(verdict("exit(1)", "true") == 1);
  CHECK(programs.says("node-2 keeps ending"));
  CHECK(verdict(later, "false") == 0);
  CHECK(lacks(programs, "no spare has ever stayed up"));
  CHECK(programs.says(R"(the action "add": it has never succeeded)"));
  CHECK(verdict(later, "true") == 1);
  CHECK(programs.says("on node-2 has exited with code 1"));
}

TEST_CASE("clients: one reads at the old leader after it has written at the new one") {
  Programs programs;
  make_system(programs, R"(if (*argv[1] < '3') usleep(300000 * (*argv[1] - '1')), puts("leads"))",
              "");
  programs.write("system.json", R"({"run": "./node {id} {address}", "leader": "leads",
      "client": "resp://{address}:6379"})");
  programs.write("s.json", R"({"about": "A test.", "workload": {"clients": 2, "writes": 1,
      "reads_percent": 1, "tests_old_leader_percent": 100},
      "faults": [{"at_ms": 1000, "fault": "cut", "node": "node-3"}]})");
  CHECK(programs.run("$Q replay s.json system.json --trace") == 1);
  CHECK(programs.says("client-2: asks 127.0.1.2:6379: SET"));
  CHECK(programs.says("client-2: asks 127.0.1.1:6379: GET"));
}

TEST_CASE("late threads: with priorities, one thread can run far ahead of another") {
  Programs programs;
  programs.compile_main(R"(
      static int last, streak, longest;
      void* work(void* whose) {
        for (int i = 0; i < 3000; ++i, getppid()) {
          streak = last == (long)whose ? streak + 1 : 0, last = (long)whose;
          if (streak > longest) longest = streak;
        }
        printf("longest %d\n", longest), exit(0);
      }
      pthread_create(&(long){0}, 0, work, 1), work(0);)");
  programs.run(
      "for seed in $(seq 15); do $Q replay calm --seed $seed --nodes 1 --trace --client "
      "resp://{address}:1 -- ./node | grep -om1 'longest .*'; done | cut -c9- | sort -n | tail -1");
  CHECK(std::stoi(programs.out) > 300);
}

TEST_CASE("clients: a paused one is answered late, and one that is cut off or killed gives up") {
  Programs programs;
  make_system(programs, "", "");
  const auto suffer = [&](const std::string& fault) {
    return replay(programs, R"({"at_ms": 10, "client": 1, "for_ms": 5000, "fault": "client_)" +
                                fault + "\"}");
  };
  CHECK(suffer("pause") == 0);
  CHECK(programs.says("client-1: is paused until 5,010"));
  CHECK(lacks(programs, "no answer"));
  CHECK(suffer("partition") == 0);
  CHECK(programs.says("no answer"));
  CHECK(suffer("crash") == 0);
  CHECK(programs.says("client-1: is killed"));
  make_system(programs, "", R"(, "actions": {"look": {"request": "GET x"}})");
  CHECK(suffer("pause") == 2);
  CHECK(programs.says("also sends the operator's requests"));
  CHECK(replay(programs, R"({"at_ms": 1, "client": 2, "for_ms": 1, "fault": "client_pause"})") ==
        2);
  CHECK(programs.says("the last client is 1"));
}

TEST_CASE("late threads: `stall` and `slow_node` make answers late, and excuse that") {
  Programs programs;
  make_system(programs, "", R"(, "answers_within_ms": 5)");
  for (const std::string fault : {"stall", "slow_node"}) {
    programs.write("s.json",
                   R"({"about": "A test.", "workload": {"writes": 200}, "faults": [{"at_ms": 0,
        "for_ms": 2000, "by_us": 200000, "node": "node-1", "fault": ")" +
                       fault + "\"}]}");
    CHECK(programs.run("$Q replay s.json system.json --trace") == 0);
    CHECK(programs.says("no answer"));
  }
}

TEST_CASE("answers in time: a slow disk or network of the simulator accuses no node") {
  Programs programs;
  programs.has_details = true;
  const auto replay_with = [&](const std::string& on_request, const std::string& hardware) {
    programs.make_server(R"(const int file = creat("log", 0644);)", on_request,
                         R"(, "answers_within_ms": 20)");
    programs.write("s.json", R"({"about": "A test.",
        "workload": {"clients": 1, "writes": 9, "think_us": 100000}, )" +
                                 hardware + '}');
    return programs.run("$Q replay s.json system.json");
  };
  const std::string store = "write(file, in, 9), fsync(file), fsync(file)";
  const std::string whole = R"("network": {"split_percent": 0}, )";
  for (const std::string& slow :
       {whole + R"("disk": {"sync": 12000})",
        std::string(R"("network": {"split_percent": 0, "delay": 6000})")}) {
    CHECK(replay_with(store, slow) == 0);
    CHECK(programs.says("disks or the network were too slow for this limit"));
    CHECK(programs.says("`answers_within_ms` was not required"));
  }
  CHECK(replay_with(store, whole + R"("disk": {"sync": 1000})") == 0);
  CHECK(programs.out.find("answers_within_ms: nothing") == std::string::npos);
  CHECK(replay_with("usleep(20000)", whole + R"("disk": {"sync": 1000})") == 1);
}

TEST_CASE("answers in time: a node that is down excuses no other, with any aimed client") {
  Programs programs;
  programs.make_server("", R"(if (*in != '*') answer = "HTTP/1.1 204 OK\r\n\r\n";
                              if (time(0) % 10 == 2) sleep(3))");
  programs.write("client.sh",
                 "while read a; do [ $(date +%S)$1 = 02127.0.1.1 ] && sleep 3; echo ok; done");
  for (const std::string client : {R"("resp://{address:1}:6379")", R"("sh ./client.sh {node}")",
                                   R"({"write": "PUT http://node-1:6379/{key}/{value}",
            "read": "GET http://node-1:6379/{key}"})"}) {
    programs.write(
        "system.json",
        R"({"nodes": 2, "run": "./node", "answers_within_ms": 500, "client": )" + client + '}');
    programs.write("s.json", R"({"about": "A test.", "network": {"split_percent": 0},
        "workload": {"writes": 30, "think_us": 100000, "stays_percent": 0,
                     "asks_leader_percent": 0},
        "faults": [{"at_ms": 1, "fault": "crash", "node": "node-2", "restart_after_ms": 9000}]})");
    CHECK(programs.run("$Q replay s.json system.json") == 1);
    CHECK(programs.says("always_answers_in_time"));
  }
}

TEST_CASE("the first run: it names the address at which a node listens in vain") {
  Programs programs;
  programs.compile_main(R"(const int s = socket(AF_INET, SOCK_STREAM, 0);
      bind(s, &(struct sockaddr_in){AF_INET, htons(6379), inet_addr("127.0.0.1")}, 16);
      listen(s, 9), pause();)");
  CHECK(programs.run("$Q sweep --nodes 1 --client resp://{address}:6379 -- ./node") == 2);
  CHECK(programs.says("node-1 listens on 127.0.0.1:6379, but the client asks 127.0.1.1:6379"));
}

TEST_CASE("children: a segfault in the warm-up is a violation, too") {
  Programs programs;
  make_system(programs, "if (!fork()) raise(SIGSEGV)", R"(, "warm_up_ms": 10)");
  CHECK(programs.run("$Q sweep system.json") == 1);
  CHECK(programs.says("was ended by signal 11"));
}

}  // namespace quorate::sim::program::lives_test
