// Faults and requests that wait until a run has come close to a bug.
#include <format>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::near_misses_test {

constexpr const char* kOpensLog = R"(const int file = open("log", O_RDWR | O_CREAT, 0644);)";
constexpr const char* kStrand = R"({"fault": "strand", "at_ms": 0, "for_ms": 100})";

TEST_CASE("near misses: a confirmed write is stranded if it is in a file, but not synced") {
  Programs programs;
  programs.write_scenario(kStrand);
  for (const auto& [stores, is_stranded] :
       {std::pair{"write(file, in, 99)", true},
        {R"(for (char* at = in; *at; ++at) dprintf(file, "%02x", *at))", true},
        {R"(write(file, in, 99), unlink("log"))", false},
        {"write(file, in, 99), fsync(file)", false},
        {R"(write(file, "encrypted", 9))", false}}) {
    programs.make_server(kOpensLog, stores);
    programs.run("$Q replay s.json --system system.json --trace");
    CHECK_MESSAGE(programs.out.contains("but no node has synced it") == is_stranded, stores);
  }
}

// Three nodes, of which the first few store the first value of the workload at their start. Each
// answers any read with that value.
struct Copies : Programs {
  void build(int holders, const std::string& then_at_node_2 = "") {
    make_server(std::format(R"({} const int id = atoi(getenv("ID"));
        if (id <= {}) write(file, "c1.0............", 16), sync();
        if (id == 2 && fork() == 0) {{ usleep(200000); {}; fsync(file), exit(0); }})",
                            kOpensLog, holders, then_at_node_2),
                R"(if (strstr(in, "GET")) answer = "$16\r\nc1.0............\r\n")");
    write("system.json", R"({"nodes": 3, "run": "./node", "env": {"ID": "{id}"},
        "client": "resp://{address}:6379"})");
  }
  bool strands(const std::string& workload, const std::string& faults = kStrand) {
    write("s.json", R"({"network": {"split_percent": 0}, "workload": )" + workload +
                        R"(, "faults": [{"fault": "cut", "node": "node-3", "at_ms": 500}, )" +
                        faults + "]}");
    REQUIRE_MESSAGE(run("$Q replay s.json --system system.json --trace") < 2, err);
    return out.contains("it is durable only on node-1");
  }
};

TEST_CASE_FIXTURE(Copies, "near misses: a value is stranded when a node loses its copy later") {
  build(2, "ftruncate(file, 16)");
  CHECK_FALSE(strands(R"({"writes": 1})"));
  build(2, "ftruncate(file, 0)");
  CHECK(strands(R"({"writes": 1})"));
  CHECK_FALSE(strands(R"({"writes": 2})"));  // the newer write may be the reason
}

TEST_CASE_FIXTURE(Copies, "near misses: a value that is read is stranded without a confirmation") {
  build(2);
  CHECK_FALSE(strands(R"({"writes": 1, "reads_percent": 100})"));
  build(1);
  CHECK(strands(R"({"writes": 1, "reads_percent": 100})"));
}

TEST_CASE_FIXTURE(Copies, "near misses: the restarts of one strand do not set off the next") {
  build(1);
  REQUIRE(strands(R"({"writes": 1})", std::format("{0}, {0}", kStrand)));
  CHECK(out.find("ms  FAULT: a client knows") == out.rfind("ms  FAULT: a client knows"));
  CHECK(says("ms  FAULT: a client knows"));
}

TEST_CASE("near misses: a stranded key is read before it is overwritten") {
  Programs programs;
  programs.make_server(kOpensLog,
                       R"(if (strstr(in, "GET")) answer = "$-1\r\n"; else write(file, in, 99))");
  programs.write("s.json", std::format(R"({{"network": {{"split_percent": 0}}, "faults": [{}],
      "workload": {{"writes": 5, "think_us": 10000, "reads_percent": 1}}}})",
                                       kStrand));
  REQUIRE(programs.run("$Q replay s.json --system system.json --trace") == 1);
  CHECK(programs.out.find("GET k0: gets nothing") < programs.out.find("SET k0 c1.1"));
}

TEST_CASE("near misses: a confirmed write is read at once at a node that is cut off") {
  Programs programs;
  programs.make_server("", R"(if (strstr(in, "GET")) answer = "$-1\r\n")");
  programs.write("system.json", R"({"nodes": 3, "run": "./node", "leader": "never printed",
      "client": "resp://{address}:6379"})");
  const auto replay = [&](const std::string& node, int seed) {
    programs.write("s.json", R"({"network": {"split_percent": 0}, "workload": {"clients": 2,
        "writes": 1, "reads_percent": 1, "tests_old_leader_percent": 100}, "faults": [
        {"fault": "partition", "at_ms": 0, "for_ms": 500, "node": ")" +
                                 node + R"("}]})");
    programs.run("$Q replay s.json --system system.json --trace --seed " + std::to_string(seed));
  };
  for (const int seed : {1, 2, 3})
    for (const std::string number : {"1", "2", "3"}) {
      replay("node-" + number, seed);
      if (!programs.out.contains("client-1: asks 127.0.1." + number + ":6379: SET"))
        CHECK(programs.says("client-2: asks 127.0.1." + number + ":6379: GET"));
    }
}

TEST_CASE("near misses: a read at a node that is cut off is not abandoned if answers are timed") {
  Programs programs;
  programs.make_server("", R"(if (strstr(in, "GET")) usleep(200000), answer = "$-1\r\n")");
  programs.write("system.json", R"({"nodes": 3, "run": "./node", "leader": "never printed",
      "answers_within_ms": 1000, "client": "resp://{address}:6379"})");
  programs.write("s.json", R"({"network": {"split_percent": 0}, "workload": {"clients": 2,
      "writes": 1, "reads_percent": 1, "tests_old_leader_percent": 100}, "faults": [
      {"fault": "partition", "at_ms": 0, "for_ms": 500, "node": "node-3"}]})");
  programs.run("$Q replay s.json --system system.json --trace");
  CHECK(programs.says("client-2: asks 127.0.1.3:6379: GET"));
  CHECK(programs.says("client-2: GET k0: gets nothing"));
}

TEST_CASE("near misses: one write at a new leader serves all reads at the old one") {
  Programs programs;
  programs.make_server(R"(const int id = atoi(argv[1]);
      if (id < 3 && fork() == 0) usleep(id * 300000), puts("leads"), exit(0);)",
                       R"(dprintf(client, strstr(in, "GET") ? "-BUSY\r\n" : "+OK\r\n"); break)");
  programs.write("system.json", R"({"nodes": 3, "run": "./node {id}", "leader": "leads",
      "warm_up_ms": 400, "client": "resp://{address}:6379"})");
  programs.write("s.json", R"({"network": {"split_percent": 0}, "workload": {"clients": 2,
      "writes": 1, "reads_percent": 1, "tests_old_leader_percent": 100}, "faults": [
      {"fault": "cut", "node": "node-3", "at_ms": 1000}]})");
  programs.run("$Q replay s.json --system system.json --trace");
  const std::string& out = programs.out;
  constexpr const char* kRead = "client-2: asks 127.0.1.1:6379: GET";
  constexpr const char* kWrite = "client-2: asks 127.0.1.2:6379: SET";
  CHECK(out.find(kRead) < out.rfind(kRead));
  CHECK(out.find(kWrite) < out.find(kRead));
  CHECK(out.rfind(kWrite) == out.find(kWrite));
}

TEST_CASE("near misses: a hold spares the dial, so that a later message overtakes the held one") {
  Programs programs;
  programs.compile_main(R"(
    setlinebuf(stdout);
    const struct sockaddr_in first = {AF_INET, htons(7000), {htonl(0x7f000101)}};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (*argv[1] == '1') {
      bind(listener, &first, 16), listen(listener, 9);
      for (char in[9] = "";;) {
        const int peer = accept(listener, 0, 0);
        if (fork() == 0) read(peer, in, 8), printf("%s\n", in), exit(0);
      }
    }
    for (int nth = 1; nth < 3; ++nth) {
      const int peer = socket(AF_INET, SOCK_STREAM, 0);
      usleep(50000), connect(peer, &first, 16), dprintf(peer, "word %d", nth);
    }
    pause();)");
  programs.write("system.json", R"({"nodes": 2, "run": "./node {id} {address}",
      "test": "true"})");
  programs.write("s.json", R"({"network": {"split_percent": 0}, "faults": [
      {"fault": "hold", "node": "node-2", "at_ms": 10, "by_us": 200000}]})");
  programs.run("$Q replay s.json --system system.json --trace");
  REQUIRE(programs.says("word 1"));
  CHECK(programs.out.find("word 2") < programs.out.find("word 1"));
}

TEST_CASE("near misses: a hold on an idle link does not delay the final checks") {
  Programs programs;
  programs.make_server("", R"(if (strstr(in, "ask")) {
      const int peer = socket(AF_INET, SOCK_STREAM, 0);
      setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 100000}, 16);
      connect(peer, &(struct sockaddr_in){AF_INET, htons(6379), {htonl(0x7f000102)}}, 16);
      if (write(peer, "ping", 4), read(peer, in, 9) < 0) answer = "late\n";
    })");
  programs.write("check.sh", R"(exec 3<>/dev/tcp/127.0.1.1/6379; echo ask >&3; read word <&3
      [ "$word" != late ])");
  programs.write("system.json", R"({"nodes": 2, "run": "./node", "warm_up_ms": 10,
      "finally": "bash {here}/check.sh"})");
  programs.write("s.json", R"({"network": {"split_percent": 0}, "faults": [
      {"fault": "hold", "node": "node-1", "at_ms": 10, "by_us": 200000}]})");
  CHECK_MESSAGE(programs.run("$Q replay s.json --system system.json") == 0, programs.out);
}

}  // namespace quorate::sim::program::near_misses_test
