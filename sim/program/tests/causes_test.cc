// Whether the report of a hang or of a lost write names its cause.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace causes_test {
namespace {

// Keeps only k0, in a file. `store` and `recover` see `file`, and the value is in `kept`.
void make_store(Programs& programs, const std::string& recover, const std::string& store,
                const std::string& keys = "") {
  programs.make_server(R"(
      char kept[99] = "", reply[199];
      int file = open("log", O_RDWR | O_CREAT, 0644);)" +
                           recover + "; pread(file, kept, 98, 0);",
                       R"(if (sscanf(in, "*3 $3 SET $2 k0 $%*d %s", kept) == 1) {
         pwrite(file, kept, 98, 0);)" +
                           store + R"(;
       } else if (!strstr(in, "SET")) {
         const int has = *kept && strstr(in, "k0");
         sprintf(reply, has ? "$%zu\r\n%s\r\n" : "$-1\r\n", strlen(kept), kept);
         answer = reply;
       })",
                       keys);
}

// `code` is their main(), and sees the socket `peer` and the address `second` of node 2.
void make_two_nodes(Programs& programs, const std::string& code) {
  programs.write("node.c", Programs::kStore + std::string(R"(
    int main(int argc, char** argv) {
      struct sockaddr_in second = {AF_INET, htons(7000), {inet_addr(argv[2])}};
      int peer = socket(AF_INET, SOCK_STREAM, 0);
      char byte;)") + code + '}');
  programs.compile("node", "node.c", "-g");
  programs.write(
      "system.json",
      R"({"nodes": 2, "run": "./node {id} {address:2}", "client": "resp://{address:1}:6379"})");
}

// One client writes, the node suffers those faults and loses power, and the key is read.
void lose_write(Programs& programs, const std::string& more_faults = "") {
  programs.write("s.json",
                 R"({"about": "A test.", "network": {"split_percent": 0}, "reads_at_end": true,
      "workload": {"clients": 1, "keys": 1, "writes": 1, "reads_percent": 0}, "faults": [)" +
                     more_faults +
                     R"({"at_ms": 500, "fault": "crash", "node": "node-1", "restart_after_ms": 10,
          "survives_percent": 0}]})");
}

constexpr const char* kPromise = R"(, "promises": "keeps_writes")";

void replay(Programs& programs, const std::string& options = "") {
  CHECK_MESSAGE(programs.run("$Q replay s.json --system system.json " + options) == 1, programs.out,
                programs.err);
}

}  // namespace

TEST_CASE("causes: a lost write is followed to what took it, and is grouped by that") {
  struct Case {
    std::string recover, store, keys, faults, says, group;
  };
  for (const Case& one : std::vector<Case>{
           {"fsync(file)", "", "", "",
            "node-1: loses power: the value is gone from /data/log, as it was not synced",
            "not synced"},
           {"", "fsync(file)", R"(, "fsync_keeps_name": false)", "",
            "/data/log is gone with the value, as its directory was not synced",
            "its directory was not synced"},
           {"ftruncate(file, 0)", "fsync(file)", "", "",
            "sets the size of /data/log to 0: the value is gone\n", "its file was truncated"},
           {R"(pwrite(file, kept, 98, 0))", "fsync(file)", "", "", "at 0: the value is gone\n",
            "overwritten"},
           {R"(unlink("log"), file = open("log", O_RDWR | O_CREAT, 0644))", "fsync(file)", "", "",
            "removes /data/log: the value is gone\n", "its file was removed"},
           {"lseek(file, 0, SEEK_END) && close(file)", "fsync(file)", "", "",
            "in the end node-1 has it in /data/log", "still in a file"},
           {R"(creat("new", 0644), rename("new", "log"), file = open("log", O_RDWR))",
            "fsync(file)", "", "", "renames /data/new to /data/log: the value is gone\n",
            "lost with a rename"},
           {"sync()", "fsync(file)", "", R"({"at_ms": 0, "fault": "fail_sync", "node": "node-1"},)",
            "the value is gone from /data/log, as its sync had failed", "its sync had failed"},
           {R"(file = open("/dev/null", O_RDWR))", "", "", "", "no node has had it in a file",
            "not seen in any file"}}) {
    Programs programs;
    programs.has_details = true;
    make_store(programs, one.recover, one.store, kPromise + one.keys);
    lose_write(programs, one.faults);
    replay(programs);
    CHECK(programs.says(one.says));
    CHECK(programs.run("$Q sweep s.json --system system.json --seeds 1 --json") == 1);
    CHECK(programs.says("and is lost (" + one.group + ")\""));
  }
}

TEST_CASE("causes: a lost rename is the cause, whatever happens to the temporary file") {
  const std::string store = R"(const int copy = creat("new", 0644);
      write(copy, kept, 98), fsync(copy), close(copy), rename("new", "db"))";
  const std::string load = R"(; sync(), pread(open("db", O_RDONLY), kept, 98, 0))";
  for (const std::string fate : {"", R"(creat("new", 0644))", R"(unlink("new"))",
                                 R"(write(open("new", O_WRONLY), kept, 98))"}) {
    Programs programs;
    make_store(programs, R"(file = open("/dev/null", O_RDWR);)" + fate + load, store, kPromise);
    lose_write(programs);
    CHECK(programs.run("$Q sweep s.json --system system.json --seeds 1 --json") == 1);
    CHECK_MESSAGE(programs.says("and is lost (its directory was not synced)\""), fate);
  }
}

TEST_CASE("causes: a value is not gone if the file that replaces its own has it, too") {
  Programs programs;
  programs.has_details = true;
  make_store(programs, R"(char old[99] = "";
      const int copy = open("new", O_RDWR | O_CREAT, 0644);
      write(copy, old, read(file, old, 98)), fsync(copy), rename("new", "log");
      file = open("log", O_WRONLY))",
             "fsync(file), sync()", kPromise);
  lose_write(programs);
  replay(programs);
  CHECK(programs.says("in the end node-1 has it in /data/log"));
  CHECK(programs.out.find("is gone") == std::string::npos);
}

TEST_CASE("causes: a lost value that only a read has shown was never confirmed") {
  Programs programs;
  // In its first life it answers only one write.
  make_store(programs, "int writes = lseek(file, 0, SEEK_END) > 0 ? -99 : 0",
             "if (++writes > 1) break; fsync(file)");
  programs.write("s.json", R"({"about": "A test.", "network": {"split_percent": 0},
      "workload": {"clients": 1, "keys": 1, "writes": 5, "reads_percent": 30}, "faults": [
      {"at_ms": 2000, "fault": "crash", "node": "node-1", "restart_after_ms": 10,
       "survives_percent": 0}]})");
  CHECK(programs.run("$Q sweep s.json --system system.json --seeds 1 --json") == 1);
  CHECK(programs.says("a lost write (never confirmed)"));
}

TEST_CASE("causes: a sweep's short story shows the write, the power loss and the read") {
  Programs programs;
  make_store(programs, "", "", kPromise);
  lose_write(programs);
  REQUIRE(programs.run("$Q sweep s.json --system system.json --seeds 1") == 1);
  CAPTURE(programs.out);
  std::size_t at = 0;
  for (const char* const words :
       {"the value is there, not synced", "gets OK", "loses power", "gets nothing"})
    CHECK((at = programs.out.find(words, at)) != std::string::npos);
}

TEST_CASE("causes: a known loss hides no loss of another kind, and shrinking keeps its kind") {
  Programs programs;
  const auto sweep = [&](const std::string& recover, const std::string& store) {
    make_store(programs, recover, store, kPromise);
    return programs.run("$Q sweep s.json --system system.json --seeds 2 --failures kept --json");
  };
  lose_write(programs);
  REQUIRE(sweep("", "") == 1);
  CHECK(programs.says("(not synced)"));
  REQUIRE(programs.run(R"(sed -i 's/"known": false/"known": true/' kept/*)") == 0);
  CHECK_MESSAGE(sweep("", "") == 4, programs.out);  // the known failure ends all runs
  CHECK(sweep("ftruncate(file, 0)", "fsync(file)") == 1);
  CHECK(programs.says("(its file was truncated)"));

  // Without the power loss this one would lose the value by its truncation.
  make_store(programs, "ftruncate(file, 0)", "", kPromise);
  programs.write("s.json", R"({"about": "A test.", "network": {"split_percent": 0},
      "reads_at_end": true, "workload": {"clients": 1, "keys": 1, "writes": 1, "reads_percent": 0},
      "faults": [
      {"at_ms": 500, "fault": "crash", "node": "node-1", "restart_after_ms": 10,
       "survives_percent": 0},
      {"at_ms": 600, "fault": "stop", "node": "node-1", "restart_after_ms": 10}]})");
  programs.run("$Q shrink s.json --system system.json >small.json");
  CHECK(programs.run("$Q sweep small.json --system system.json --seeds 1 --json") == 1);
  CHECK(programs.says("(not synced)"));
}

TEST_CASE("causes: the trail has a later loss in the value's file, which may hide the value") {
  Programs programs;
  programs.has_details = true;
  // It refuses a log that has lost the byte after its record.
  make_store(programs, R"(if (lseek(file, 0, SEEK_END) == 98) file = open("/dev/null", O_RDWR))",
             R"(fsync(file), pwrite(file, "!", 1, 98))", kPromise);
  lose_write(programs);
  replay(programs);
  const std::string trail = programs.out.substr(programs.out.find("The missing value"));
  CHECK(trail.find("loses unsynced changes of /data/log, which had 99 bytes and now has 98") <
        trail.find("in the end node-1 has it in /data/log at byte 0\n"));
  CHECK(programs.says("in the end node-1 has it in /data/log at byte 0\n"));
}

TEST_CASE("causes: the trail follows a lost entry of a log") {
  Programs programs;
  programs.compile("saboteur", "tests/saboteur.c");
  programs.write("system.json", R"({"nodes": 1, "run": "./saboteur serve skips_sync",
      "client": "resp://{address}:7000", "workload": "log"})");
  programs.write("s.json", R"({"about": "A test.", "workload": {"keys": 1, "writes": 20},
      "faults": [{"at_ms": 500, "fault": "crash", "node": "node-1", "restart_after_ms": 10,
                  "survives_percent": 0}]})");
  replay(programs);
  CHECK(programs.says("loses power: the value is gone from /data/log, as it was not synced"));
}

TEST_CASE("causes: `follow` picks one order out of messages, log lines and files") {
  Programs programs;
  programs.has_details = true;
  programs.make_server(R"(const int file = creat("orders", 0644);)",
                       R"(write(file, in, strlen(in)), dprintf(1, "charges %s", in))");
  programs.write("buy.sh", R"(exec 3<>/dev/tcp/node-1/6379
      for n in 7 $(seq 90); do echo order-$n >&3; read answer <&3; done
      echo order-7 was charged twice; exit 1)");
  programs.write("system.json",
                 R"({"nodes": 1, "run": "./node {address}", "finally": "bash ./buy.sh",
                                    "follow": "order-\\d+"})");
  programs.write_scenario("");
  replay(programs);
  CHECK(programs.says("order-7 on the disks"));
  CHECK(programs.says("in the end node-1 has it in /data/orders at byte 0"));
  programs.write("report", programs.out);
  programs.run("grep -c 'charges order-7$' report; grep -c 'sends to node-1: order-7\\b' report");
  CHECK(programs.out == "2\n2\n");
}

TEST_CASE("causes: a hang opens at the reset of a connection that is never made again") {
  Programs programs;
  make_two_nodes(programs, R"(
      if (*argv[1] == '2') bind(peer, (void*)&second, 16), listen(peer, 9), accept(peer, 0, 0);
      else usleep(9999), connect(peer, (void*)&second, 16), read(peer, &byte, 1);
      pause();)");
  programs.write_scenario(R"({"at_ms": 500, "fault": "cut", "node": "node-1", "peer": "node-2"})");
  replay(programs, "--json");
  const nlohmann::json violation = nlohmann::json::parse(programs.out).at("violations").at(0);
  const nlohmann::json& reset = violation.at("waits").at(0);
  CHECK(reset.at("words").get<std::string>().starts_with("node-1: has no connection with node-2"));
  CHECK(violation.at("event") == reset.at("event"));
}

TEST_CASE("causes: a node that waits on a dead connection, while a new one waits in its backlog") {
  Programs programs;
  make_two_nodes(programs, R"(
      if (*argv[1] == '2') {
        bind(peer, (void*)&second, 16), listen(peer, 9);
        for (int one;; close(one))
          for (one = accept(peer, 0, 0); write(one, "!", 1) == 1 && read(one, &byte, 1) > 0;);
      }
      usleep(9999), connect(peer, (void*)&second, 16), read(peer, &byte, 1), serve();)");
  programs.write_scenario(
      R"({"at_ms": 500, "fault": "crash", "node": "node-1", "restart_after_ms": 10})");
  replay(programs, "--json --page page.html");
  const nlohmann::json violation = nlohmann::json::parse(programs.out).at("violations").at(0);
  const nlohmann::json& waits = violation.at("waits");
  REQUIRE(waits.size() == 3);
  CHECK(waits[1].at("words").get<std::string>().ends_with("whose other end has not accepted it"));
  CHECK(programs.says("node-2: node [203] has waited in read() since "));
  CHECK(programs.says(", for a connection with node-1 whose other end has lost power"));
  CHECK(waits[0].at("stack").at(0).get<std::string>().starts_with("main at node.c:"));
  CHECK(waits[2].at("words") ==
        "node-2: a connection from node-1 waits in the backlog of port 7000, and is not accepted");
  CHECK(violation.at("event") == waits[0].at("event"));
  CHECK(programs.text_of("page.html").find("whose other end has lost power") != std::string::npos);
}

TEST_CASE("causes: threads that wait for each other's mutex, and one that has ended") {
  Programs programs;
  programs.has_details = true;
  programs.write("node.c", Programs::kStore + std::string(R"(
    pthread_mutex_t locks[2];
    void* lock_both(void* first) {
      pthread_mutex_lock(&locks[(long)first]), usleep(999), pthread_mutex_lock(&locks[!first]);
    }
    int main(void) {
      pthread_t other;
      pthread_create(&other, 0, lock_both, 0), pthread_create(&other, 0, (void*)getpid, 0);
      lock_both((void*)1);
    })"));
  programs.compile("node", "node.c", "-g");
  programs.write("system.json",
                 R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379"})");
  programs.write_scenario("");
  replay(programs);
  CHECK(programs.says("for a mutex that thread 101 holds"));
  CHECK(programs.says("for a mutex that thread 100 holds"));
  CHECK(programs.says("thread 102 of node ended at"));
}

TEST_CASE("causes: the story has a request that arrived in pieces, if it was answered too early") {
  Programs programs;
  programs.has_details = true;
  make_store(programs, "", "");
  programs.write("s.json", R"({"about": "A test.", "network": {"split_percent": 100},
      "workload": {"clients": 1, "keys": 1, "writes": 9, "reads_percent": 50}})");
  programs.run("$Q replay s.json --system system.json");
  CHECK(programs.says("before it has read the rest of a request that the network has split"));
}

}  // namespace causes_test
