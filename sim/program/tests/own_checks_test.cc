// The keys `test`, `finally` and `agree`.
#include <algorithm>
#include <regex>
#include <set>

#include "sim/program/tests/programs_fixture.h"

namespace own_checks_test {

// `bank serve [split]` keeps two accounts that sum to 100; with `split` it stores one after the
// other. `bank move ADDRESS` makes transfers, and `bank audit ADDRESS` waits for an answer.
constexpr const char* kBank = R"(
  int money[2] = {100, 0};
  struct sockaddr_in place = {AF_INET, htons(7000)};
  if (*argv[1] == 's') {
    const int file = open("accounts", O_RDWR | O_CREAT | O_DSYNC, 0644);
    if (read(file, money, 8) < 8) money[0] = 100, pwrite(file, money, 8, 0);
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    bind(listener, &place, 16), listen(listener, 9);
    for (int client, amount;; close(client)) {
      setsockopt(client = accept(listener, 0, 0), SOL_SOCKET, SO_RCVTIMEO, &(long[]){0, 9000}, 16);
      if (recv(client, &amount, 4, MSG_WAITALL) < 4) continue;
      money[0] -= amount, money[1] += amount;
      if (argc > 2) pwrite(file, money, 4, 0);
      if (pwrite(file, money, 8, 0) < 8) return 1;
      send(client, money, 8, MSG_NOSIGNAL);
    }
  }
  const int moves = *argv[1] == 'm';
  inet_aton(argv[2], &place.sin_addr);
  for (int left = moves ? 5 : 1; left > 0; usleep(10000)) {
    const int server = socket(AF_INET, SOCK_STREAM, 0), amount = moves * (1 + arc4random() % 9);
    for (int option = SO_RCVTIMEO; option <= SO_SNDTIMEO; ++option)
      setsockopt(server, SOL_SOCKET, option, &(long[]){0, 300000}, 16);
    const int is_answered = connect(server, &place, 16) == 0 &&
        send(server, &amount, 4, MSG_NOSIGNAL) == 4 && recv(server, money, 8, MSG_WAITALL) == 8;
    if (is_answered && money[0] + money[1] != 100)
      return printf("the bank has %d, not 100\n", money[0] + money[1]), 1;
    left -= moves || is_answered;
    close(server);
  })";

class Own : public Programs {
 public:
  // Of nodes that only sleep, unless `keys` have their own `run`.
  void write_system(const std::string& keys) {
    const bool has_run = keys.find("\"run\"") != std::string::npos;
    write("system.json", (has_run ? "{" : R"({"run": "sleep 9999", )") + keys + '}');
  }
  int replay(const std::string& keys, const std::string& faults = "",
             const std::string& options = "--trace") {
    write_system(keys);
    write("s.json",
          R"({"about": "A test.", "recover_within_ms": 5000, "faults": [)" + faults + "]}");
    return run("$Q replay s.json --system system.json " + options);
  }
  // The first group of each match in the output.
  std::vector<std::string> all(const std::string& pattern) const {
    std::vector<std::string> found;
    const std::regex regex(pattern);
    for (std::sregex_iterator at(out.begin(), out.end(), regex), end; at != end; ++at)
      found.push_back((*at)[1]);
    return found;
  }
};

constexpr const char* kPause =
    R"({"at_ms": 10, "fault": "pause", "node": "node-1", "for_ms": 900})";

std::size_t distinct(const std::vector<std::string>& all) {
  return std::set(all.begin(), all.end()).size();
}

TEST_CASE_FIXTURE(Own, "own checks: a story counts no writes, and lists no tools of a script") {
  write_system(R"("nodes": 1, "run": "sleep 9999", "ready": "true", "test": "sleep 0.1",
                  "finally": "sh -c 'echo wrong | cat; exit 1'")");
  CHECK(run("$Q sweep system.json --seeds 1 --jobs 1") == 1);
  CHECK(says("(shrunk to no fault)"));
  CHECK(out.find("runs /") == out.npos);
}

TEST_CASE_FIXTURE(Own, "own checks: a story counts the writes of a client that never crashes") {
  write("client.sh", "while read request; do echo ok; done");
  write_system(R"("nodes": 1, "run": "sleep 9999", "client": "sh {here}/client.sh",
                  "without": "client_crash")");
  CHECK(run("$Q sweep system.json --seeds 1 --jobs 1") == 1);
  CHECK(says(" and no fault)"));
}

TEST_CASE_FIXTURE(Own, "own checks: a sweep finds money that a bank loses in a crash") {
  has_details = true;
  compile_main(kBank);
  const std::string bank = R"("nodes": 1, "failover_ms": 100, "run": "./node serve)";
  const std::string checks = R"(", "test": "./node move {node}", "finally": "./node audit {node}")";
  write_system(bank + checks);
  const std::string sweep = "$Q sweep system.json --seeds " + std::to_string(is_thorough() ? 8 : 2);
  REQUIRE(run(sweep + " --jobs 1 --json") == 0);
  const std::vector<std::string> digests = all(R"("digest": "(\w+))");
  CHECK(digests.size() > 5);
  CHECK(all("(/random_faults)").size() <= 1);  // no file is truncated for crashes_in_repairs
  CHECK(all("(has sent it a byte)").empty());
  REQUIRE(run(sweep + " --jobs 2 --json") == 0);
  CHECK(all(R"("digest": "(\w+))") == digests);

  write_system(bank + " split" + checks + R"(, "without": "pause")");
  REQUIRE(run("$Q sweep crashes --system system.json --seeds 200") == 1);
  CHECK(says(", not 100 ("));
  CHECK(says("node| the bank has"));
  const std::string found = " crashes --system system.json --seed " + all("seed (\\d+)\n").at(0);
  REQUIRE(run("$Q shrink" + found + " >smaller.json") == 0);
  CHECK(run("$Q replay smaller.json --system system.json") == 1);
  CHECK(says(", not 100 ("));
  CHECK(run("grep -c '\"fault\"' smaller.json") == 0);
  CHECK(std::stoi(out) <= 2);  // a second crash may only shift the time
  if (!is_thorough()) return;
  CHECK(run("$Q why smaller.json --system system.json --runs 8") == 0);
  CHECK(says("\n  needed "));
}

TEST_CASE_FIXTURE(Own, "own checks: copies start again during the faults, each with its own id" *
                           doctest::test_suite("smoke")) {
  REQUIRE(replay(R"("test": "echo I am {id} at {node} of {each:{id}}")", kPause) == 0);
  const std::vector<std::string> ids = all("I am (\\d+) at 127.0.1.[123] of 1,2,3\n");
  CHECK(ids.size() > 8);
  CHECK(distinct(ids) == ids.size());
  CHECK(std::ranges::count(ids, std::to_string(ids.size())) == 1);
  CHECK(distinct(all("I am \\d+ at (\\S+)")) == 3);
  CHECK(distinct(all("(client-\\d): starts copy")) == 2);
  CHECK(says(", on the side of node-"));
  CHECK(std::stoi(all("(\\d+)\\.\\d+ ms  client-.: starts copy").back()) < 1100);

  REQUIRE(replay(R"("test": "true", "max_clients": 1)") == 0);
  CHECK(distinct(all("(client-\\d): starts copy")) == 1);
}

TEST_CASE_FIXTURE(Own, "own checks: each copy has its own randomness, also in Python") {
  if (run("test -x /usr/bin/python3") != 0) {
    MESSAGE("skipped: Python is not installed");
    return;
  }
  REQUIRE(replay(R"x("test": "/usr/bin/python3 -Sc 'import random; print(random.random())'")x",
                 kPause) == 0);
  const std::vector<std::string> drawn = all("python3\\| (\\S+)");
  CHECK(drawn.size() > 8);
  CHECK(distinct(drawn) == drawn.size());
}

TEST_CASE_FIXTURE(Own, "own checks: a copy that fails is a violation, and one that stays is not") {
  has_details = true;
  CHECK(replay(R"("test": "sh -c '[ {id} != 3 ] || { echo two holders >&2; exit 7; }'")", kPause,
               "") == 1);
  CHECK(says("the test fails: two holders (copy 3: sh on client-"));
  CHECK(says("has exited with code 7)"));
  CHECK(says("always_test_passes"));
  CHECK(replay(R"("test": "sh -c 'kill -SEGV $$'")", "", "") == 1);
  CHECK(says("was ended by signal 11"));

  CHECK(replay(R"("test": "sh -c 'sleep 5.5; exit 1'")", kPause, "") == 1);
  CHECK(replay(R"("test": "sh -c 'sleep 7; exit 1'")", kPause, "") == 0);
  write_system(R"("test": "sleep 99")");
  CHECK(run("$Q sweep s.json --system system.json --seeds 2") == 4);
  CHECK(says("2 runs: a copy of the test still ran"));
  CHECK(says("no node has sent it a byte"));
}

TEST_CASE_FIXTURE(Own, "own checks: a test that reaches no node has judged nothing") {
  write_system(R"("test": "bash -c 'echo >/dev/tcp/{node}/1; true'")");
  CHECK(run("$Q sweep calm --system system.json --seeds 1") == 4);
  CHECK(says("test has judged nothing: no node has sent it a byte"));
}

TEST_CASE_FIXTURE(Own, "own checks: `finally` runs once, after the faults and the last copy") {
  has_details = true;
  REQUIRE(replay(R"("test": "sleep 2", "finally": "echo over")", kPause) == 0);
  const std::vector<std::string> times = all("(\\d+)\\.\\d+ ms  client-.: echo\\| over");
  REQUIRE(times.size() == 1);
  CHECK(std::stoi(times[0]) >= 2000 + 6 * 300);

  CHECK(replay(R"("finally": "sh -c 'echo a lock is left; false'")", kPause, "") == 1);
  CHECK(says("`finally` fails: a lock is left (sh on client-"));
  CHECK(all("(What the threads wait for)").empty());
  CHECK(replay(R"("finally": "sh -c 'echo waiting; sleep 99'")", kPause, "") == 1);
  CHECK(says("`finally` does not end within 5000 ms; last output: waiting"));
  CHECK(all("(What the threads wait for)").empty());  // the nodes only sleep
}

TEST_CASE_FIXTURE(Own, "own checks: `finally` follows a client's requests, in a lane of its own") {
  write("node.c", std::string(kStore) + "int main() { serve(); }");
  compile("node", "node.c");
  CHECK(replay(R"("nodes": 1, "run": "./node", "client": "resp://{address}:6379",
                  "finally": "bash -c 'echo hello >/dev/tcp/{node}/6379; false'")",
               "", "--trace --page page.html") == 1);
  CHECK(says("gets OK"));
  CHECK(out.substr(0, out.find("starts `finally`")).rfind("gets OK") ==
        out.substr(0, out.find("VIOLATED")).rfind("gets OK"));
  CHECK(text_of("page.html").find(R"("lanes":["node-1","client-1","client-2"])") !=
        std::string::npos);
  CHECK(run("$Q replay s.json --system system.json --picture run.svg") == 1);
  CHECK(text_of("run.svg").find(">client-2<") != std::string::npos);
}

TEST_CASE_FIXTURE(
    Own, "own checks: the end is judged if the promises allow it, and again after a late fault") {
  const std::string gone = R"({"at_ms": 10, "fault": "crash", "node": "node-2"})";
  const std::string keys = R"("finally": "false", "agree": "false", "promises": )";
  CHECK(replay(R"("agree": "false", "promises": "survives_minority")", gone) == 0);
  CHECK(says("too few nodes were left to recover"));
  CHECK(replay(keys + R"("serves_without_minority")", gone) == 1);

  // Its first start has the id 1.
  const auto with_finally = [this](const std::string& test) {
    return replay(R"("run": "sh -c 'sleep 3; echo >file; sleep 999'",
                     "finally": "sh -c 'sleep 2; [ )" +
                      test + R"( ]'")",
                  R"({"fault": "crash", "node": "node-1", "restart_after_ms": 9,
                      "after": {"node": "node-1", "did": "append"}})");
  };
  CHECK(with_finally("{id} = 1") == 1);
  CHECK(with_finally("{id} != 1") == 0);
  CHECK(says("a late fault struck while `finally` ran, so it was run again"));
}

TEST_CASE_FIXTURE(Own, "own checks: a node whose disk has failed is restarted before the end") {
  CHECK(replay(R"("run": "sh -c 'echo 1 >state; sleep 0.1; sync state || echo 0 >state; sleep 999'",
                  "agree": "cat state")",
               R"({"at_ms": 10, "fault": "fail_sync", "node": "node-1"})") == 0);
  CHECK(says("is stopped by an operator before the last checks"));
}

TEST_CASE_FIXTURE(Own, "own checks: `agree` is repeated until all nodes print the same") {
  REQUIRE(replay(R"("run": "sh -c 'sleep $((2 + {id})); echo same >state; sleep 999'",
                    "agree": "sh -c 'echo {id} >&2; cat state'")") == 0);
  CHECK(all("(node-3): `agree` prints: same").size() == 1);
  CHECK(all("(node-1): `agree` prints: same").size() > 1);
  CHECK(replay(R"("agree": "echo {address}:80 node-{id} of {addresses}")") == 0);
  CHECK(replay(R"("agree": "seq 30000")", "", "") == 0);
}

TEST_CASE_FIXTURE(Own, "own checks: a disagreement shows who printed what") {
  has_details = true;
  CHECK(replay(R"("agree": "sh -c 'seq 30000; echo hash $(({id} / 3))'")", "", "") == 1);
  CHECK(says(R"(the nodes still disagree 5000 ms after the faults: node-1 prints "hash 0", )"
             R"(node-2 prints "hash 0", node-3 prints "hash 1")"));
  CHECK(replay(R"("agree": "printf %02000d {id}")", "", "") == 1);
  CHECK(says(R"(node-2 prints "...000)"));
  CHECK(replay(R"("agree": "echo {address}0")", "", "") == 1);
  CHECK(replay(R"("agree": "sh -c 'echo no quorum >&2; [ {id} != 2 ]'")", "", "") == 1);
  CHECK(says("`agree` keeps failing: no quorum (sh on node-2 has exited with code 1)"));
  CHECK(replay(R"x("agree": "sh -c 'sleep $(({id} / 3 * 99))'")x", "", "") == 1);
  CHECK(says("`agree` does not end on node-3 within 5000 ms"));
  CHECK(all("(What the threads wait for)").empty());  // the nodes only sleep
}

TEST_CASE_FIXTURE(Own, "own checks: a failing `agree` shows its standard output") {
  CHECK(replay(R"("agree": "sh -c 'echo no table kv{id}; [ {id} != 2 ]'")", "", "") == 1);
  CHECK(says(R"(exited with code 1: on node-2 it prints "no table kv2")"));
  CHECK(replay(R"("agree": "sh -c 'echo connecting; sleep 99'")", "", "") == 1);
  CHECK(says(R"(on node-1 it prints "connecting")"));
  CHECK(replay(R"("agree": "sh -c 'echo first; seq 30000; printf \"\\033last\"; false'")", "",
               "") == 1);
  CHECK((says("\"first 1 2") && says("last\"") && out.find('\033') == std::string::npos));
}

TEST_CASE_FIXTURE(Own, "own checks: a thread in an ordinary sync is not shown as stuck") {
  write("flusher.c", R"(#include <fcntl.h>
      #include <unistd.h>
      int main() {
        for (const int file = open("log", O_WRONLY | O_CREAT, 0600);; fdatasync(file))
          pwrite(file, "x", 1, 0);
      })");
  compile("flusher", "flusher.c", "-g");
  write_system(R"("nodes": 2, "run": "./flusher", "agree": "echo {id}", "recover_within_ms": 100,
                  "warm_up_ms": 10)");
  write("slow.json", R"({"about": "Syncs take 5 ms.", "disk": {"sync": 5000}})");
  CHECK(run("$Q replay slow.json --system system.json") == 1);
  CHECK(says("the nodes still disagree"));
  CHECK(all("(has waited in fdatasync)").empty());
}

TEST_CASE_FIXTURE(Own, "own checks: what needs a client is refused without one") {
  for (const auto& [keys, words] : {
           std::pair{R"("client": "true")", "either \"test\" or \"client\""},
           {R"("cas": true)", "/cas: this needs a \"client\""},
           {R"("answers_within_ms": 5)", "needs a \"client\""},
           {R"("promises": "keeps_writes")", "\"keeps_writes\" needs a \"client\""},
           {R"("actions": {"save": {"request": "SAVE"}})", "needs a resp:// client"},
           {R"("agree": ["true"])", "must be a text"},
       }) {
    CHECK(replay(R"("test": "true", )" + std::string(keys)) == 2);
    CHECK(says(words));
  }
  write_system(R"("test": "true", "agree": "true")");
  REQUIRE(run("$Q checks --system system.json") == 0);
  CHECK(all("(always_test_passes|always_agrees_at_end|always_assertions_hold)").size() == 3);
  CHECK(all("(linearizable|always_finally_passes)").empty());
}

TEST_CASE_FIXTURE(Own, "own checks: a test that fails at once is a violation, too") {
  write_system(R"("test": "sh -c 'echo no such module; exit 1'")");
  CHECK(run("$Q sweep system.json") == 1);
  CHECK(says("the test fails: no such module"));
}

TEST_CASE_FIXTURE(Programs,
                  "own checks: one early try of a test that then pauses shows no outage") {
  write("ask", R"(ask() { (exec 3<>/dev/tcp/$1/6379 && echo >&3 && read <&3); }
      ask $1 || { sleep 7; ask $1; }; true)");
  write("s.json", R"({"about": "A test.", "recover_within_ms": 5000, "faults": [
      {"at_ms": 100, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1}]})");
  // The node needs 6 s for its restart, of which the last fault's own copies wait 5, or for ever.
  for (const auto& [seconds, code] : {std::pair{"6", 0}, {"999", 1}}) {
    make_server(R"(if (access("began", F_OK) == 0) sleep(atoi(argv[1])); creat("began", 0600);)",
                "");
    write("system.json", R"({"nodes": 1, "test": "bash {here}/ask {node}", "run": "./node )" +
                             std::string(seconds) + "\"}");
    CHECK_MESSAGE(run("$Q replay s.json system.json") == code, out, err);
    if (code == 1) CHECK(says("no node answers the test"));
  }
}

}  // namespace own_checks_test
