// After the faults every machine must come back, and no excuse lasts for ever.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::recovery_test {

class Recovery : public Programs {
 public:
  // Replays a scenario with these faults and further keys.
  int replay(const std::string& system, const std::string& faults, const std::string& more = "") {
    write("system.json", system);
    write("s.json", R"({"about": "A test.", "recover_within_ms": 8000, "faults": [)" + faults +
                        ']' + more + '}');
    return run("$Q replay s.json --system system.json");
  }
};

constexpr const char* kCrash =
    R"({"at_ms": 100, "fault": "crash", "node": "node-1", "kills": true, "restart_after_ms": 5})";

// One node that does `again` at each start but the first.
std::string node_that(const std::string& again, const std::string& keys) {
  return R"({"nodes": 1, "run": "sh -c 'if [ -e started ]; then )" + again +
         R"(; fi; touch started; exec sleep 9999'", )" + keys + '}';
}

TEST_CASE_FIXTURE(Recovery, "recovery: `restarts` does not excuse a command that keeps failing") {
  compile_main("abort();");
  const std::string keys = R"("restarts": true, "finally": "true")";
  for (const char* again :
       {"exit 1", "sleep 1; exit 1", "kill -ABRT $$", "{here}/node | cat; exit 0",
        "sh -c \\\"exit 1\\\" & exec sleep 0.1", "while :; do {here}/node; sleep 0.1; done",
        "rm b || { touch b; exit 0; }; exit 1"}) {
    CAPTURE(again);
    CHECK(replay(node_that(again, keys), kCrash) == 1);
    CHECK(says("eventually_up"));
    CHECK(says("node-1 keeps ending"));
  }
  // Periodic jobs, of which one fails once, and a command that fails twelve times and then stays
  // up.
  for (const char* again :
       {"exit 0", "sleep 99 & sleep 0.1; kill $!; exit 0", "sleep 99 & kill -9 $!; exit 0",
        "echo >>n; [ $(wc -l <n) != 3 ]; exit", "echo >>n; [ $(wc -l <n) -gt 12 ] || exit 1"})
    CHECK_MESSAGE(replay(node_that(again, keys), kCrash) == 0, again, out);
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a job's pause after each crash of its child is no recovery") {
  compile_main("abort();");
  const auto replay_job = [&](const std::string& work) {
    return replay(node_that(work + "; sleep 3; exit 0", R"("restarts": true, "finally": "true")"),
                  kCrash + std::string(R"(, {"at_ms": 7000, "fault": "pause", "node": "node-1",
                                             "for_ms": 1})"));
  };
  CHECK((replay_job("{here}/node") == 1 && says("node-1 keeps ending")));
  CHECK_MESSAGE(replay_job("echo >>n; [ $(wc -l <n) -gt 3 ] || {here}/node") == 0, out);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a child's panic counts wherever its text goes") {
  compile_main(R"(return fputs("panic: no log\n", stderr), 2;)");
  const auto replay_with = [&](const std::string& way) {
    return replay(
        node_that("{here}/node " + way + "; exit 0", R"("restarts": true, "finally": "true")"),
        kCrash);
  };
  for (const char* way : {"2>&1 | cat", "2>>log"}) {
    CHECK_MESSAGE(replay_with(way) == 1, way);
    CHECK(says("panic: no log"));
  }
  CHECK(replay_with("2>/dev/null") == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: so does a runtime error of the command itself") {
  compile_main(R"(fputs("loading... ", stderr);
      fputs("panic: runtime error: nil\n\ngoroutine 1 [running]:\nmain.f()\n\t/a.go:4\n", stderr);
      return 2;)");
  for (const std::string way : {"", "2>>log"}) {
    CHECK(replay(node_that("mkdir once && exec {here}/node " + way,
                           R"("restarts": true, "finally": "true")"),
                 kCrash) == 1);
    CHECK(says("panic: runtime error: nil (node on node-1"));
  }
}

TEST_CASE_FIXTURE(Recovery, "recovery: and the report of a sanitizer in a file of its own") {
  compile_main(R"(dprintf(creat("asan.1", 0600), "SUMMARY: AddressSanitizer: SEGV\n"); return 1;)");
  CHECK(
      replay(node_that("mkdir once && exec {here}/node", R"("restarts": true, "finally": "true")"),
             kCrash) == 1);
  CHECK(says("AddressSanitizer: SEGV"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a node that has failed gets each command of `test`") {
  make_server("", "if (*in == 'b') send(client, answer, 5, 0), exit(1)");
  write("ask", "exec 3<>/dev/tcp/$1/6379 && echo $2 >&3 && read -t 1 <&3; exit 0");
  std::string tests = R"("true", "true", "bash ./ask {node} b")";  // the third begins
  for (int n = 0; n < 9; ++n) tests += R"(, "bash ./ask {node} a")";
  write("system.json", R"({"nodes": 1, "restarts": true, "warm_up_ms": 10, "max_clients": 2,
      "recover_within_ms": 8000, "run": "./node", "test": [)" +
                           tests + "]}");
  CHECK(run("$Q replay calm --system system.json") == 1);
  CHECK(says("node-1 keeps ending"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a trial that fails names the ends that were excused") {
  write("system.json", R"({"nodes": 1, "restarts": true, "client": "resp://{address}:6379",
      "run": "sh -c 'exec /opt/absent'"})");
  CHECK(run("$Q sweep --system system.json") == 2);
  CHECK(says("/opt/absent: not found"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: `ready` is tried again within a short life") {
  CHECK(replay(R"({"nodes": 1, "restarts": true, "finally": "true", "ready": "test -e up",
      "run": "sh -c 'sleep 0.01; touch up; sleep 0.1; rm up'"})",
               kCrash) == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: each command of `test` must be answered again") {
  make_server(R"(const int is_again = mkdir("once", 0700) && argc > 1;)",
              R"(if (is_again && *in == 'b') break)");
  write("ask", "exec 3<>/dev/tcp/$1/6379 && echo $2 >&3 && read -t 1 <&3; exit 0");
  const auto replay_with = [&](const std::string& command) {
    return replay(R"({"nodes": 1, "warm_up_ms": 10, "run": ")" + command + R"(",
        "test": ["bash ./ask {node} a", "bash ./ask {node} b"]})",
                  kCrash);
  };
  CHECK(replay_with("./node") == 0);
  CHECK(replay_with("./node ignores_b") == 1);
  CHECK(says("no node answers the test (command 2)"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a node may call daemon()") {
  compile_main("return daemon(0, 0) || pause();");
  CHECK(replay(R"({"nodes": 1, "run": "./node", "finally": "true"})", kCrash) == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a daemon that listens outranks a helper with a session") {
  compile_main(R"(listen(socket(AF_INET, SOCK_STREAM, 0), 1);
      return fork() ? 0 : (usleep(50000), 1);)");
  CHECK(
      replay(R"({"nodes": 1, "run": "sh -c 'setsid sleep 9999 & {here}/node'", "finally": "true"})",
             "") == 1);
}

TEST_CASE_FIXTURE(Recovery, "recovery: what only looks like a crash is excused as an exit") {
  for (const std::string end :
       {"exit 139", "exit 141", "bash -c \\\"set -o pipefail; yes | true\\\"; exit",
        "echo kv.c:25:3: runtime error: no answer; exit 1"})
    CHECK_MESSAGE(replay(node_that("mkdir once && { " + end + "; }",
                                   R"("restarts": true, "finally": "true")"),
                         kCrash) == 0,
                  end, out, err);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a report from before SIGTERM is not why a node has ended" *
                                Needs{"/usr/bin/python3"}) {
  has_details = true;
  write("node.py", R"(import signal, sys, time, traceback
signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
try: assert False, "an optional setting"
except AssertionError: traceback.print_exc()
time.sleep(9999)
)");
  CHECK(replay(R"({"nodes": 1, "run": "/usr/bin/python3 -S ./node.py", "finally": "true"})",
               R"({"at_ms": 500, "fault": "stop", "node": "node-1", "restart_after_ms": 5})") == 0);
  CHECK(says("after SIGTERM"));
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a segfault counts until its handler is left for the program") {
  write("node.c", R"(#include <setjmp.h>
      #include <signal.h>
      #include <sys/stat.h>
      #include <unistd.h>
      sigjmp_buf back;
      char** words;
      void handle(int signal) { *words[1] == 'j' ? siglongjmp(back, 1) : execv(*words, words); }
      void leave(void) { volatile char untouched[65536]; _exit(1 + 0 * *untouched); }
      int main(int count, char** all) {
        words = all, signal(SIGSEGV, handle), sleep(1);
        if (mkdir("once", 0700)) pause();
        if (!sigsetjmp(back, 1)) *(volatile int*)0 = 0;
        sleep(1), leave();
      })");
  compile("node", "node.c");
  for (const auto& [way, code] : {std::pair{"jumps", 0}, {"executes", 1}})
    CHECK_MESSAGE(replay(R"({"nodes": 1, "restarts": true, "finally": "sleep 3", "run": "./node )" +
                             std::string(way) + "\"}",
                         "") == code,
                  out, err);
}

TEST_CASE_FIXTURE(Recovery, "recovery: each node may fail once under `finally`, however late") {
  make_server(R"(sleep(3);)", R"(if (mkdir("asked", 0700) == 0) exit(1))");
  write("ask", R"(for node in ${1//,/ }; do
      until exec 3<>/dev/tcp/$node/6379; do sleep 1; done
      echo >&3; read -r -u 3 || exit 1; done)");
  CHECK_MESSAGE(replay(
                    R"({"nodes": 5,
      "run": "sh -c 'echo >>n; [ $(wc -l <n) -gt 5 ] && exec {here}/node; exit 1'",
      "restarts": true, "finally": "bash {here}/ask {addresses}"})",
                    "") == 0,
                out, err);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a fault during a repeated `finally` restarts the limit") {
  write("life", R"(echo >>n; case $(wc -l <n) in
      [1-5]) exit 1;; 6) sleep 6; exit 1;; 7) sleep 14; sync n; sleep 0.1; exit 1;; esac
      sleep 999)");
  const std::string system =
      R"({"nodes": 1, "run": "sh ./life", "restarts": true, "finally": "sleep 7"})";
  CHECK((replay(system, "") == 1 && says("node-1 keeps ending")));
  CHECK(replay(system, R"({"fault": "pause", "node": "node-1", "for_ms": 1,
                           "after": {"node": "node-1", "did": "sync"}})") == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: long lives do not hide that each ends with an error") {
  CHECK(replay(node_that("sleep 6; exit 1", R"("restarts": true, "finally": "true")"),
               kCrash + std::string(
                            R"(, {"at_ms": 13000, "fault": "slow_disk",
        "node": "node-1", "for_ms": 1, "by_us": 1})")) == 1);
  CHECK(says("node-1 keeps ending"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a server that only exits with 0 is no periodic job") {
  make_server(R"(if (mkdir("lock", 0700)) return 0;)", "");
  CHECK(replay(R"({"nodes": 1, "run": "./node", "restarts": true, "finally": "true"})", kCrash) ==
        1);
  CHECK(says("node-1 keeps ending"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: nor is one that gives up after listen(), or in a pipe") {
  const auto replay_with = [&](const std::string& command) {
    return replay(R"({"nodes": 1, "restarts": true, "finally": "true", "run": ")" + command +
                      R"(", "init": "bash -c 'echo >/dev/tcp/{address}/6379'"})",
                  kCrash);
  };
  compile_main(R"(const int listener = socket(AF_INET, SOCK_STREAM, 0);
      setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
      bind(listener, &(struct sockaddr_in){AF_INET, htons(6379)}, 16), listen(listener, 9);
      if (mkdir("lock", 0700)) return usleep(1000 * atoi(argv[1])), atoi(argv[2]);
      for (;;) close(accept(listener, 0, 0));)");
  for (const char* command :
       {"./node 0 0", "sh -c '{here}/node 200 1 | cat'", "sh -c '{here}/node 200 255 | cat'"}) {
    CHECK_MESSAGE(replay_with(command) == 1, command);
    CHECK(says("node-1 keeps ending"));
    CHECK(says("node on node-1 has exited"));
  }
  for (const char* idles : {"./node 200 0", "sh -c '{here}/node 200 0 | cat'"})
    CHECK_MESSAGE(replay_with(idles) == 0, idles, out);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a warning counts the aborts that `restarts` has excused") {
  REQUIRE(replay(node_that("mkdir once && kill -ABRT $$", R"("restarts": true, )" + kKnocks),
                 kCrash) == 0);
  CHECK(run_filtered("$Q sweep s.json --system system.json --seeds 2",
                     "grep -A1 tolerated_abort") == 0);
  CHECK(says("`restarts` has excused 2 aborts"));
  CHECK(says(" replay s.json --seed "));
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a child that is left behind counts only if it is the daemon") {
  const std::string leaves = R"("sh -c '(sleep 0.1; exit 1) & sleep 999 & echo same'")";
  for (const std::string key : {"test", "agree", "ready", "init"})
    CHECK_MESSAGE(replay(R"({"nodes": 2, "run": "sleep 9999", "finally": "true", ")" + key +
                             "\": " + leaves + '}',
                         kCrash) == 0,
                  key, out, err);
  make_server(R"(if (fork()) return 0; alarm(atoi(argv[1]));)", "");
  for (const auto& [script, code] :
       {std::pair{"(sleep 0.2; exit 1) & {here}/node 999", 0}, {"sleep 999 & {here}/node 1", 1}})
    CHECK(replay(R"({"nodes": 1, "finally": "sleep 2", "run": "sh -c ')" + std::string(script) +
                     "'\"}",
                 kCrash) == code);
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a role that never stays up is a mistake of the system file") {
  write("system.json", R"({"finally": "true", "roles": {"db": {"run": "sleep 9999"},
      "worker": {"run": "sh -c 'echo bad config; exit 1'", "restarts": true}}})");
  CHECK(run("$Q sweep system.json --seeds 1") == 2);
  CHECK(says("worker-1 keeps ending"));
  CHECK(says("bad config"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: the ends of the warm-up count") {
  CHECK(replay(R"({"nodes": 1, "run": "sh -c 'sleep 3; exit 1'", "restarts": true,
                   "warm_up_ms": 7000, "finally": "true"})",
               "") == 1);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a node that fails only under load gets more of it") {
  const std::string system = R"({"nodes": 1, "run": "./node", "restarts": true,
      "test": "bash -c 'echo >/dev/tcp/{node}/6379; true'"})";
  make_server("", "abort()");
  CHECK(replay(system, "") == 1);
  CHECK(says("node-1 keeps ending"));
  for (const std::string check : {R"("test": "bash -c 'sleep 1; )", R"("finally": "bash -c ')"})
    CHECK(replay(R"({"nodes": 1, "run": "./node", "restarts": true, )" + check +
                     R"(echo >/dev/tcp/{node}/6379; sleep 0.5'"})",
                 "") == 1);
  make_server(R"(int n = open("n", O_CREAT | O_WRONLY | O_APPEND, 0644); write(n, "x", 1);)",
              "if (lseek(n, 0, SEEK_CUR) < 9) abort()");
  CHECK(replay(system, "") == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: clients go on asking a node that has failed") {
  compile("store", "tests/saboteur.c");
  const auto with_second = [this](const std::string& second) {
    return replay(R"({"clients_ask": "api", "client": "resp://{address}:7000", "roles": {
        "db": {"run": "./store serve none"},
        "api": {"nodes": 2, "run": "./store forward {address:db}", "restarts": true,
                "node-2": {"run": ")" +
                      second + "\"}}}}",
                  "", R"(, "workload": {"clients": 4, "writes": 8, "think_us": 20000})");
  };
  compile_main(R"(const int own = socket(AF_INET, SOCK_STREAM, 0);
      if (argc > 1 && open("once", O_CREAT | O_EXCL, 0644) < 0) execv(argv[1], argv + 1);
      setsockopt(own, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
      bind(own, &(struct sockaddr_in){AF_INET, htons(7000)}, 16), listen(own, 9), accept(own, 0, 0);
      abort();)");
  CHECK(with_second("./node") == 1);
  CHECK(says("api-2 keeps ending"));
  CHECK(with_second("./node ./store forward {address:db}") == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: that load has each kind of request") {
  make_server("", R"(if (strstr(in, "DEL")) send(client, ":0\r\n", 4, 0), abort();
                     if (strstr(in, "GET")) answer = "-ERR\r\n")");
  CHECK(replay(R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379",
                   "restarts": true, "deletes": true})",
               "", R"(, "network": {"split_percent": 0},
                   "workload": {"writes": 20, "deletes_percent": 10})") == 1);
  CHECK(says("node-1 keeps ending"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: that load has a cas also where the scenario draws none") {
  make_server(R"(if (open("once", O_CREAT | O_EXCL, 0644) >= 0) usleep(50000), abort();)",
              R"(if (strstr(in, "GET")) answer = "-ERR\r\n")");
  CHECK(replay(R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379",
                   "restarts": true, "cas": true})",
               "", R"(, "network": {"split_percent": 0},
                   "workload": {"writes": 5, "cas_percent": 0})") == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: that load ends its connections") {
  make_server(R"(if (open("once", O_CREAT | O_EXCL, 0644) >= 0) usleep(50000), abort();)",
              R"(if (strstr(in, "GET")) answer = "-ERR\r\n")");
  run("sed -i 's/close(client);/abort();/' node.c");
  compile("node", "node.c");
  CHECK(replay(R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379",
                   "restarts": true})",
               "", R"(, "network": {"split_percent": 0}, "workload": {"clients": 1})") == 1);
  CHECK(says("node-1 keeps ending"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a server that forgets or refuses writes when idle fails") {
  write("s.json", R"({"about": "A test.", "workload": {"writes": 3}})");
  for (const auto& [late, check] :
       {std::pair{"memset(values, 0, sizeof values);", "always_keeps_writes"},
        {"refuses = 1;", "eventually_serves"}}) {
    std::string store = kStore;
    store.replace(store.find("if (count == 3) strcpy"), 0, "if (count == 3 && refuses) continue;");
    write("node.c",
          "int refuses;\n" + store + "void* later(void* none) { sleep(60); " + late +
              "} int main() { pthread_t one; pthread_create(&one, 0, later, 0), serve(); }");
    compile("node", "node.c");
    write("system.json", R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379",
        "promises": "keeps_writes"})");
    CHECK(run("$Q replay s.json system.json --seed 14") == 0);
    CHECK(run("$Q replay s.json system.json --seed 15") == 1);
    CHECK(says(check));
  }
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a sanitizer's report of a child counts, also in the warm-up") {
  write("node.c", "int main(int argc) { return argc + 0x7fffffff; }");
  compile("node", "node.c", "-fsanitize=undefined -fno-sanitize-recover");
  for (const std::string keys : {"", R"(, "warm_up_ms": 100)"})
    CHECK(replay(R"({"nodes": 1, "run": "sh -c '{here}/node; exec sleep 999'", "finally": "true")" +
                     keys + '}',
                 "") == 1);
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: `finally` is over when it exits, whatever it leaves behind") {
  CHECK(replay(R"({"nodes": 1, "run": "sleep 9999", "finally": "sh -c 'sleep 9999 &'"})", "") == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a known failure of one script does not hide another's") {
  const auto sweep = [&](const std::string& first, const std::string& second) {
    write("a.sh", first);
    write("b.sh", second);
    write("system.json", R"({"run": "sleep 9999", "test": ["sh ./a.sh", "sh ./b.sh"]})");
    return run("$Q sweep calm system.json --seeds 1 --failures kept");
  };
  REQUIRE(sweep("exit 1", "exit 0") == 1);
  run(R"(sed -i 's/"known": false/"known": true/' kept/*)");
  CHECK(sweep("exit 0", "exit 1") == 1);
  CHECK(says("copy 1 (command 2): sh on client-1 has exited with code 1"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a known disagreement of one role does not hide another's") {
  const auto sweep = [&](const std::string& of_db) {
    write("system.json", R"({"run": "sleep 9999", "nodes": 2, "roles": {
        "cache": {"agree": "expr {id} + 5"}, "db": {"agree": ")" +
                             of_db + R"("}}})");
    return run("$Q sweep calm system.json --seeds 1 --failures kept");
  };
  REQUIRE(sweep("echo same") == 1);
  run(R"(sed -i 's/"known": false/"known": true/' kept/*)");
  CHECK(sweep("echo same") != 1);
  CHECK(sweep("expr {id} + 5") == 1);
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a periodic job does not make a refusal of long values a crash") {
  make_server("", R"(if (strlen(in) > 90) answer = "-ERR too long\r\n")");
  write("system.json", R"({"client": "resp://{address}:6379", "clients_ask": "db", "roles": {
      "db": {"run": "./node"}, "job": {"run": "sleep 20", "restarts": true}}})");
  run("$Q sweep calm system.json --seeds 1");
  CHECK(out.find("VIOLATED") == std::string::npos);
}

TEST_CASE_FIXTURE(Recovery, "recovery: that load reads stored values before it replaces them") {
  compile("store", "tests/saboteur.c");
  REQUIRE(replay(R"({"nodes": 1, "client": "resp://{address}:7000", "restarts": true, "run":
      "sh -c '[ -e once ] || { touch once; exit 1; }; exec {here}/store serve none'"})",
                 "", R"(, "workload": {"clients": 1, "writes": 8, "reads_percent": 50})") == 0);
  run("$Q replay s.json --system system.json --trace | grep -o ' [GS]ET k0.*: gets' | cut -c2");
  std::erase(out, '\n');
  CHECK(out.ends_with("GGGSSGSSGSSGS"));  // rounds: three of reads, three whole; the last write
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a server that ends with 0 now and then is there for `agree`") {
  const auto with_requests = [this](const std::string& count) {
    write("agree.sh", "for n in $(seq " + count + R"(); do
        until exec 3<>/dev/tcp/$1/6379; do sleep 0.1; done; echo >&3; head -1 <&3; done)");
    return replay(R"({"nodes": 2, "run": "./node", "restarts": true,
        "finally": "bash {here}/agree.sh {node}", "agree": "bash {here}/agree.sh {address}"})",
                  "");
  };
  make_server("int count = 0;", R"(if (++count == 5) send(client, "+OK\r\n", 5, 0), exit(0))");
  CHECK(with_requests("3") == 0);
  CHECK(out.find("`agree` was not judged") == out.npos);
  CHECK(with_requests("7") == 0);
  CHECK(says("`agree` was not judged"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a node must survive `agree`") {
  make_server("", R"(send(client, "+OK\n", 4, 0), abort())");
  CHECK(replay(R"({"nodes": 2, "run": "./node", "restarts": true,
      "agree": "bash -c 'exec 3<>/dev/tcp/{address}/6379; echo >&3; head -1 <&3'"})",
               "") == 1);
  CHECK(says("keeps ending"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: some seeds wait for a node's late timer") {
  const std::string system =
      R"({"nodes": 1, "run": "sh -c 'sleep 60; exit 1'", "finally": "true"})";
  CHECK(replay(system, "", R"(, "seed": 15)") == 1);
  CHECK(replay(system, "") == 0);
  for (const int hang_s : {30, 999}) {
    make_server("const time_t began = time(0);",
                "while (time(0) > began + " + std::to_string(hang_s) + ") pause()");
    CHECK(replay(text_of("system.json"), "", R"(, "seed": 15, "network": {"split_percent": 0},
        "workload": {"writes": 5})") == (hang_s == 30 ? 1 : 0));
  }
}

TEST_CASE_FIXTURE(Recovery, "recovery: `restarts` does not make a crash a limit on values") {
  make_server("",
              R"(if (strstr(in, "GET")) answer = "-ERR\r\n"; else if (strlen(in) == 98) abort())",
              R"(, "restarts": true)");
  CHECK(run("$Q sweep system.json --seeds 2 --jobs 1") == 1);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a periodic job may end before its `ready` does") {
  CHECK(replay(R"({"nodes": 1, "run": "sleep 0.01", "restarts": true, "ready": "sleep 0.5",
                   "finally": "true"})",
               "") == 0);
}

TEST_CASE_FIXTURE(Recovery, "recovery: the `ready` of a periodic job gives its own verdict") {
  const std::string keys = R"("restarts": true, "finally": "true",
      "ready": "sh -c 'mkdir first || { rm -f beat; sleep 1; test -e beat; }'")";
  CHECK_MESSAGE(replay(node_that("touch beat; exit 0", keys), kCrash) == 0, out, err);
  CHECK(replay(node_that("exit 0", keys), kCrash) == 1);
  CHECK(says("node-1 is not ready again"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a periodic job does not cut `agree` short") {
  CHECK(replay(R"({"nodes": 2, "run": "sleep 0.1", "restarts": true,
                   "agree": "sh -c 'sleep 1; echo same'"})",
               "") == 0);
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a new voter must be ready, and is grouped by why it is not") {
  const auto place_with = [this](const std::string& code) {
    write("ready.sh", "[ ! -e new ] || exit " + code);
    CHECK(replay(R"({"nodes": 1, "spares": 1, "run": "sleep 9999", "actions": {"add": "true"},
        "join": "sh -c 'touch new; sleep 9999'", "ready": "sh ./ready.sh", "finally": "true"})",
                 R"({"at_ms": 10, "fault": "action", "name": "add", "node": "node-1"})",
                 R"(, "cluster": {"nodes": 2, "spares": 1})") == 1);
    run("$Q sweep s.json --system system.json --seeds 1 --json | grep '\"place\"'");
    return out;
  };
  CHECK(place_with("1") != place_with("7"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: `ready` must succeed again, and only then `finally` runs" *
                                doctest::test_suite("smoke")) {
  const std::string keys = R"("ready": "test ! -e busy", "finally": "true")";
  CHECK(replay(node_that("touch busy", keys), kCrash) == 1);
  CHECK(says("node-1 is not ready again within 8000 ms"));
  CHECK(replay(node_that("touch busy; sleep 7; rm busy", keys), kCrash) == 0);
  CHECK(run_filtered("$Q replay s.json --system system.json --trace", "grep 'starts `finally`'") ==
        0);
  CHECK(std::stod(out) > 7000);
}

TEST_CASE_FIXTURE(Recovery, "recovery: the crash that `finally` provokes does not excuse it") {
  make_server("", "abort()");
  CHECK(replay(R"({"nodes": 1, "run": "./node", "restarts": true,
      "finally": "bash -c 'exec 3<>/dev/tcp/{node}/6379; echo >&3; read -r -u 3'"})",
               "") == 1);
  CHECK(says("node-1 keeps ending"));
}

TEST_CASE_FIXTURE(
    Recovery, "recovery: a `finally` that fails with a node is repeated, also after many ends") {
  has_details = true;
  make_server(R"(const int starts = open("starts", O_WRONLY | O_CREAT | O_APPEND, 0600);
      if (write(starts, "x", 1) && lseek(starts, 0, SEEK_CUR) < 9) return 1;)",
              R"(if (mkdir("asked", 0700) == 0) exit(1))");
  CHECK_MESSAGE(replay(R"({"nodes": 1, "run": "./node", "restarts": true,
      "finally": "bash -c 'exec 3<>/dev/tcp/{node}/6379; echo >&3; read -r -u 3'"})",
                       "") == 0,
                out, err);
  CHECK(says("and was repeated"));
}

TEST_CASE_FIXTURE(Recovery, "recovery: `finally` runs after the loss of a minority") {
  const auto system = [](const std::string& finally) {
    return R"({"run": "sleep 9999", "promises": "survives_minority", "finally": ")" + finally +
           "\"}";
  };
  const std::string loss = R"({"at_ms": 10, "fault": "crash", "node": "node-2"})";
  CHECK(replay(system("false"), loss) == 1);
  CHECK(replay(system("false"), loss + R"(, {"at_ms": 20, "fault": "crash", "node": "node-3"})") ==
        0);
  CHECK(replay(system("true"), loss) == 0);
  CHECK(run("$Q sweep s.json --system system.json --seeds 1") == 4);  // `true` notices no drill
  CHECK(says("survives_minority: 1 "));
}

TEST_CASE_FIXTURE(Recovery, "recovery: a node that is added again, or wiped, may not crash") {
  const auto action = [](const std::string& at_ms, const std::string& name) {
    return R"({"fault": "action", "node": "node-1", "subject": "node-3", "at_ms": )" + at_ms +
           R"(, "name": ")" + name + "\"}";
  };
  const auto system = [](const std::string& join) {
    return R"({"run": "sleep 9999", "finally": "true", "rejoins": true, "join": "sh -c ')" + join +
           R"('", "actions": {"add": "true", "remove": "true"},
           "promises": ["survives_damage", "serves_without_minority"]})";
  };
  const std::string rejoin = action("10", "remove") + ',' + action("100", "add");
  const std::string wipe = R"({"at_ms": 50, "fault": "wipe_disk", "node": "node-3"},
      {"at_ms": 50, "fault": "crash", "node": "node-3", "restart_after_ms": 5})";
  for (const std::string& faults : {rejoin, wipe}) {
    CHECK(replay(system("sleep 1; kill -ABRT $$"), faults) == 1);
    CHECK(replay(system("sleep 9999"), faults) == 0);
  }
  // A voter must come up, but a node that has lost its data may decline.
  CHECK(replay(system("exit 1"), rejoin) == 1);
  CHECK(replay(system("exit 1"), wipe) == 0);
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: a probe for io_uring excuses no segfault, and not for long") {
  compile_main(R"(
    syscall(425, 8, 0);
    if (*argv[1] == 's') *(volatile int*)0 = 0;
    return sleep(atoi(argv[1])), 1;)");
  const auto ends = [&](const std::string& how) {
    return replay(R"({"nodes": 1, "finally": "true", "run": "./node )" + how + "\"}", "");
  };
  CHECK(ends("0") == 4);
  CHECK(ends("1") == 1);
  CHECK(ends("segfault") == 1);
}

TEST_CASE_FIXTURE(Recovery, "recovery: a crash on a long value is a violation, and no limit") {
  make_server("", R"(if (strstr(in, "$1100")) *(volatile int*)0 = 0)", R"(, "without": "crash")");
  CHECK(run("$Q sweep system.json --seeds 1") == 1);
  CHECK(says("Segmentation fault"));
  CHECK(run("$Q replay calm --system system.json") == 1);
}

TEST_CASE_FIXTURE(Recovery,
                  "recovery: `agree` says what it has forgiven, and counts for each role") {
  const std::string split = R"({"run": "sleep 9999", "agree": "echo the leader is {address}")";
  CHECK(replay(split + R"(, "agree_exactly": true})", "") == 1);
  CHECK(replay(split + '}', "") == 0);
  run("$Q sweep s.json --system system.json --seeds 1");
  CHECK(says("differed in each node's own address"));
  CHECK(replay(R"({"run": "sleep 9999", "nodes": 2,
      "roles": {"mute": {"agree": "true"}, "loud": {"agree": "echo same"}}})",
               "") == 0);
  CHECK(run("$Q sweep s.json --system system.json --seeds 1") == 4);
  CHECK(says("agree on mute has judged nothing"));
}

}  // namespace quorate::sim::program::recovery_test
