// The list of differences from the user's machine, in each report of a failure without faults.
#include "sim/suite/tests/suites_fixture.h"

namespace differences_test {

constexpr const char* kHeading = "Differences from your machine";

struct Differing : Suites {
  // Returns "kind subject; kind subject" for the JSON of a run.
  static std::string listed_in(const nlohmann::json& result) {
    std::string text;
    for (const nlohmann::json& one : result.value("differences", nlohmann::json::array())) {
      CHECK_FALSE(one.value("remedy", "").empty());
      text += (text.empty() ? "" : "; ") + one.value("kind", "") + ' ' + one.value("subject", "");
    }
    return text;
  }
  std::string of_test(const std::string& command) {
    REQUIRE_MESSAGE(sweep("--seeds 2 --json -- " + command) == 1, command, out, err);
    return listed_in(nlohmann::json::parse(out).at("failures").at(0).at("first"));
  }
  std::string of_replay(int exit_code) {
    REQUIRE_MESSAGE(run("$Q replay calm --system system.json --json") == exit_code, out, err);
    return listed_in(nlohmann::json::parse(out));
  }
  int sweep_system() { return run("$Q sweep calm --system system.json --seeds 1 --jobs 1"); }
};

// C code that sends a datagram, and outlives the error.
std::string sends_to(const std::string& address) {
  return R"(const int beacon = socket(AF_INET, SOCK_DGRAM, 0);
      setsockopt(beacon, SOL_SOCKET, SO_BROADCAST, &(int){1}, sizeof(int));
      sendto(beacon, "", 1, 0, &(struct sockaddr_in){AF_INET, htons(7), {inet_addr(")" +
         address + R"(")}}, 16);
      usleep(200000), getppid();)";
}

TEST_CASE_FIXTURE(Differing, "differences: a test lists a refusal that it has outlived") {
  for (const auto& [address, listed] : {std::pair{"239.7.7.7", "group_traffic multicast"},
                                        {"255.255.255.255", "group_traffic broadcast"},
                                        {"127.255.255.255", "group_traffic broadcast"},
                                        {"192.0.2.1", "outside_address 192.0.2.1"},
                                        {"127.0.0.1", ""}}) {
    compile_main(sends_to(address) + "return 1;");
    CHECK(of_test("./node") == listed);
  }
  compile_main(sends_to("239.7.7.7") + "return 1;");
  sweep("--seeds 2 --sarif found.sarif -- ./node");
  CHECK(text_of("found.sarif").find("lacks multicast") != std::string::npos);
  compile_main(R"(struct sockaddr_in6 group = {AF_INET6, htons(7)};
      inet_pton(AF_INET6, "ff02::1", &group.sin6_addr);
      sendto(socket(AF_INET6, SOCK_DGRAM, 0), "", 1, 0, &group, sizeof group);
      syscall(101, 0), usleep(200000), getppid();
      return 1;)");
  CHECK(of_test("./node") == "group_traffic multicast; refused_call ptrace");
  CHECK(sweep("--seeds 2 -- ./node") == 1);
  CHECK(says("The simulator lacks multicast."));
  CHECK(run(printed_command()) == 1);
  CHECK(says("The simulator lacks multicast."));
}

TEST_CASE_FIXTURE(Differing, "differences: a flaky test lists no refusal that it has outlived") {
  compile_main(sends_to("239.7.7.7") + "return arc4random() % 2;");
  CHECK(sweep("--seeds 12 -- ./node") == 1);
  CHECK(says("of 12 seeds fail"));
  CHECK_FALSE(mentions(kHeading));
}

TEST_CASE_FIXTURE(Differing, "differences: a port is listed only if nothing has ever had it") {
  const std::string connects = R"(
      const struct sockaddr_in at = {AF_INET, htons(6379), {inet_addr("127.0.0.1")}};
      const int server = socket(AF_INET, SOCK_STREAM, 0);
      if (argc > 1) bind(server, &at, sizeof at), listen(server, 1), close(server);
      return connect(socket(AF_INET, SOCK_STREAM, 0), &at, sizeof at) != 0;)";
  compile_main(connects);
  CHECK(of_test("./node") == "unserved_port 6379");
  CHECK(of_test("./node listens").empty());
}

TEST_CASE_FIXTURE(Differing, "differences: a low port is listed, but not that of a connection") {
  compile_main(R"(struct sockaddr_in at = {AF_INET, htons(atoi(argv[1])), {inet_addr("127.0.0.1")}};
      const int server = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
      if (argc > 2) return bind(socket(AF_INET, SOCK_DGRAM, 0), &at, sizeof at) == 0;
      bind(server, &at, sizeof at), listen(server, 1), connect(client, &at, sizeof at);
      getsockname(client, &at, &(socklen_t){sizeof at});
      return connect(socket(AF_INET, SOCK_STREAM, 0), &at, sizeof at) != 0;)");
  CHECK(of_test("./node 1023") == "low_port 1023");
  CHECK(of_test("./node 53 udp") == "low_port 53");
  CHECK(of_test("./node 1024").empty());
  write("system.json", R"({"nodes": 1, "run": "./node 80", "agree": "true"})");
  CHECK(of_replay(1).empty());
}

TEST_CASE_FIXTURE(Differing, "differences: a test can start its database, as the remedy says" *
                                 Needs{"redis-server"}) {
  CHECK(of_test("redis-cli ping") == "unserved_port 6379");
  CHECK(sweep("--seeds 2 -- sh -c 'redis-server & sleep 1; redis-cli ping'") == 0);
}

TEST_CASE_FIXTURE(Differing, "differences: a system folder is read-only, or starts empty") {
  CHECK(of_test("mkdir -p /var/log/kv") == "read_only_folder /var/log/kv");
  CHECK(of_test("sh -c 'echo >>/etc/passwd'") == "read_only_folder /etc/passwd");
  CHECK(of_test("cat /var/lib/kv/data") == "empty_folder /var/lib/kv/data");
  // Neither the host nor the output has the first, and the test makes the second itself.
  CHECK(
      of_test("sh -c 'test -e /run/no_such_file || cat /var/tmp/own || mkdir /var/tmp/own; false'")
          .empty());

  write("system.json", R"({"nodes": 1, "run": "sh -c 'echo >/var/log/kv/log'", "agree": "true"})");
  CHECK(of_replay(1) == "empty_folder /var/log/kv/log");
  CHECK(sweep_system() == 2);
  CHECK(says("/var/log/kv/log is missing"));
  CHECK(run("$Q init --out new.json -- sh -c 'echo >/var/log/kv/log'") == 2);
  CHECK(says("/var/log/kv/log is missing"));
  write("system.json", R"({"nodes": 1, "run": "mkdir /usr/kv", "agree": "true", "warm_up_ms": 9})");
  CHECK(sweep_system() == 2);
  CHECK(says("/usr/kv can't be written"));
}

TEST_CASE_FIXTURE(Differing, "differences: a daemon misses its user, or its folder in /run") {
  CHECK(of_test("chown daemon .") == "missing_user daemon");
  CHECK(of_test("sh -c 'echo unknown user no_such_customer; false'").empty());
  write("system.json", R"({"nodes": 1, "setup": "mkdir /run/kv", "agree": "true",
      "run": "sh -c 'echo >/run/kv/pid && sleep 99'"})");
  write("s.json", R"({"faults": [
      {"fault": "crash", "node": "node-1", "at_ms": 9, "restart_after_ms": 1}]})");
  CHECK(of_replay(0).empty());
  CHECK(run("$Q replay s.json --system system.json") == 1);
  CHECK((says("/run/kv/pid is missing") && says("A power loss empties /run")));
  write("system.json", R"({"nodes": 1, "agree": "true",
      "run": "sh -c 'cat /run/optional/token; mkdir once && sync && sleep 99'"})");
  CHECK(run("$Q replay s.json --system system.json") == 1);
  CHECK_FALSE(mentions(kHeading));
}

TEST_CASE_FIXTURE(Differing,
                  "differences: the likeliest come first, and the screen has only four") {
  compile_main(R"(syscall(101, 0), syscall(167, 0), syscall(168, 0), syscall(169, 0);
      mkdir("/etc/kv", 0755), usleep(200000), getppid();
      if (mkdir("/usr/kv", 0755) != 0) perror("/usr/kv");
      return 1;)");
  CHECK(of_test("./node").starts_with("read_only_folder /usr/kv; read_only_folder /etc/kv; "));
  CHECK(sweep("--seeds 1 -- ./node") == 1);
  CHECK(says("(and 2 less likely ones)"));
}

TEST_CASE_FIXTURE(Differing, "differences: what runtimes probe for does not bury a true bug" *
                                 Needs{"python3"} * Needs{"node"}) {
  CHECK(of_test("python3 -c 'import getpass, socket; socket.getaddrinfo(\"localhost\", 1);"
                "getpass.getuser(); assert False'")
            .empty());
  CHECK(of_test("node -e 'os.cpus(); throw Error()'").empty());
}

TEST_CASE_FIXTURE(Differing,
                  "differences: a cluster that needs multicast or broadcast is undecided") {
  for (const std::string name : {"multicast", "broadcast"}) {
    const std::string address = name == "multicast" ? "239.7.7.7" : "255.255.255.255";
    CAPTURE(name);
    make_server(sends_to(address), R"(answer = "-NO peer\r\n")");
    CHECK(sweep_system() == 4);
    CHECK(says("The simulator lacks " + name + '.'));
    CHECK(of_replay(1) == "group_traffic " + name);
    CHECK(run("$Q init --measure system.json") == 4);
    CHECK(says("The simulator lacks " + name + '.'));

    compile_main(sends_to(address) + "argc > 1 ? exit(1) : pause();");
    write("system.json", R"({"nodes": 2, "run": "./node", "agree": "od -N8 /dev/urandom"})");
    CHECK(sweep_system() == 4);
    CHECK(says("no node has reached another"));
    write("system.json", R"({"run": "./node quits", "agree": "true", "warm_up_ms": 900})");
    CHECK(sweep_system() == 4);
    CHECK(says("The simulator lacks " + name + '.'));
  }
  compile_main(sends_to("127.0.0.1") + R"(
      const struct sockaddr_in all = {AF_INET, htons(7), {INADDR_BROADCAST}};
      return sendto(beacon, "", 1, 0, &all, sizeof all) < 0;)");
  write("system.json", R"({"run": "./node", "agree": "true"})");
  CHECK(of_replay(4) == "group_traffic broadcast");
}

TEST_CASE_FIXTURE(Differing, "differences: a cluster that does without multicast has its verdict") {
  compile_main(sends_to("239.7.7.7") + R"(
      const struct sockaddr_in peer = {AF_INET, htons(7), {inet_addr("127.0.1.1")}};
      for (;; usleep(100000)) sendto(beacon, "", 1, 0, &peer, sizeof peer);)");
  write("system.json", R"({"nodes": 2, "run": "./node", "agree": "od -N8 /dev/urandom"})");
  CHECK(sweep_system() == 1);
  CHECK(says("The simulator lacks multicast."));
  write("system.json", R"({"nodes": 2, "run": "./node", "agree": "echo same"})");
  CHECK(run("$Q replay calm --system system.json") == 0);
  CHECK_FALSE(mentions("multicast"));

  make_server(sends_to("239.7.7.7") + R"(if (access("began", F_OK) == 0) abort();
      creat("began", 0644);)",
              "");
  write_scenario(
      R"({"at_ms": 300, "fault": "crash", "kills": true,
          "node": "node-1", "restart_after_ms": 1})");
  CHECK(run("$Q replay s.json --system system.json") == 1);
  CHECK(says("FAULT"));
  CHECK_FALSE(mentions(kHeading));
}

TEST_CASE_FIXTURE(Differing, "differences: the port of a node that has ended is not a cause") {
  compile_main(R"(const struct sockaddr_in at = {AF_INET, htons(5432), {inet_addr("127.0.0.1")}};
      if (*argv[1] == '1') connect(socket(AF_INET, SOCK_STREAM, 0), &at, sizeof at);
      *argv[1] == *argv[2] ? usleep(9000) : pause();
      return 1;)");
  write("system.json", R"({"nodes": 2, "run": "./node {id} 1", "agree": "true"})");
  CHECK(of_replay(1) == "unserved_port 5432");
  write("system.json", R"({"nodes": 2, "run": "./node {id} 2", "agree": "true"})");
  CHECK(of_replay(1).empty());
}

}  // namespace differences_test
