// Faults that aim at the sites of programs, and what a sweep says of those.
#include <nlohmann/json.hpp>

#include "sim/program/tests/follow_fixture.h"

namespace quorate::sim::program::sites_test {

// Each request syncs the log, and every fifth one the index. Only a restart syncs the file
// `marker`.
class Sites : public Programs {
 public:
  explicit Sites(const std::string& more_keys = "") {
    make_server(R"(int requests = 0;
        int put(const char* name) {
          const int file = open(name, O_WRONLY | O_CREAT | O_APPEND, 0600);
          const int result = file < 0 || write(file, (char[4096]){0}, 4096) < 0 || fsync(file);
          if (result) perror(name);
          return close(file), result;
        }
        void append(void) { put("log.1"); }
        void checkpoint(void) { put("index"); }
        if (access("log.1", F_OK) == 0) put("marker");)",
                R"(append(); if (++requests % 5 == 0) checkpoint())",
                R"(, "promises": [], "max_clients": 1, "max_value_bytes": 16)" + more_keys);
  }

  // Of 20 writes under that fault. Returns the exit code.
  int trace(const std::string& fault) {
    write("s.json", R"({"about": "A test.", "network": {"split_percent": 0},
        "workload": {"clients": 1, "writes": 20, "think_us": 1000},
        "faults": [{"node": "node-1", "at_ms": 0, )" +
                        fault + "}]}");
    return run(
        "$Q replay s.json --system system.json --trace >trace; code=$?; cat trace; exit $code");
  }
  // How many lines of the trace have `text`, up to the first that has `end`.
  int count_before(const std::string& text, const std::string& end) {
    run("sed '/" + end + "/q' trace | grep -c '" + text + "'");
    return std::stoi(out);
  }
};

TEST_CASE_FIXTURE(Sites, "sites: a crash follows the nth call whose name begins with those words" *
                             doctest::test_suite("smoke")) {
  CHECK(trace(R"("fault": "crash", "restart_after_ms": 1, "site": "fsync index", "nth": 2)") == 0);
  CHECK(says("right after fsync index"));
  CHECK(count_before("has synced /data/log.1", "FAULT") == 10);
  CHECK(count_before("has synced /data/index", "FAULT") == 2);
  trace(R"("fault": "crash", "restart_after_ms": 1, "site": "fsync ind")");
  CHECK(says("no call has met the site of a listed fault"));
  CHECK(count_before("FAULT", "digest") == 0);
  CHECK(trace(R"("fault": "crash", "site": "sink index")") == 2);
  CHECK(says("no system call"));
}

TEST_CASE("sites: a pause and an action follow their call, too") {
  Sites sites(R"(, "actions": {"tidy": "true"})");
  for (const std::string fault : {R"("pause", "for_ms": 5)", R"("action", "name": "tidy")"}) {
    CHECK(sites.trace(R"("site": "fsync index", "nth": 2, "fault": )" + fault) == 0);
    CHECK(sites.count_before("has synced /data/log.1", "FAULT") == 10);
    CHECK(sites.count_before("has synced /data/index", "FAULT") == 2);
  }
}

TEST_CASE_FIXTURE(Followers, "sites: seeds draw them for pauses, partitions and upkeep") {
  write_system("sound");
  REQUIRE(run(R"(sed -i 's/"actions": {/&"tidy": "true", /' system.json)") == 0);
  for (const std::string fault : {R"("pause": {"for_ms": 50,)", R"("partition": {"for_ms": 50,)",
                                  R"("black_hole": {"for_ms": 50,)", R"("action": {)"}) {
    write("s.json", R"({"about": "A test.", "workload": {"writes": 30}, "random_faults": {
        "follows_tours": true, )" +
                        fault + R"("chance_percent": 100, "site_percent": 100}}})");
    REQUIRE_MESSAGE(run("$Q sweep s.json --system system.json --seeds 4 --jobs 1 --json") == 0,
                    err);
    const auto faults = nlohmann::json::parse(out).at("scenarios").at(0).at("aimed_at_sites");
    CHECK(faults.at("drawn") == 4);
    CHECK(faults.at("injected") >= 2);
  }
}

TEST_CASE_FIXTURE(Sites, "sites: one call fails, with the error that was asked for") {
  trace(R"("fault": "fail_call", "site": "fsync index")");
  CHECK(says("node gets EIO for fsync() of index"));
  CHECK(count_before("Input/output error", "digest") == 1);
  trace(R"("fault": "fail_call", "site": "write log.*", "error": "ENOSPC", "nth": 3)");
  CHECK(says("log.1: No space left on device"));
  CHECK(count_before("has synced /data/log.1", "No space") == 2);
  // Linux has no such error for this call.
  trace(R"("fault": "fail_call", "site": "close", "error": "ENOSPC")");
  CHECK(count_before("gets ENOSPC", "digest") == 0);
  CHECK(trace(R"("fault": "fail_call", "error": "ENOSPC", "keeps_cache": true)") == 2);
  CHECK(says("has no effect with ENOSPC"));
}

TEST_CASE("sites: a file that exists fails to open only on request") {
  for (const bool is_asked : {false, true}) {
    Sites sites(is_asked ? R"(, "fails_opens": true)" : "");
    sites.trace(R"("fault": "fail_call", "site": "openat log.*", "nth": 2)");
    CHECK(sites.count_before("log.1: Input/output error", "digest") == (is_asked ? 1 : 0));
  }
}

TEST_CASE("sites: an error is left out with the fault that it resembles") {
  Sites sites(R"(, "without": "disk_full")");
  CHECK(sites.trace(R"("fault": "fail_call", "error": "ENOSPC")") == 2);
  CHECK(sites.says("the system is tested without `disk_full`"));
  sites.run(
      "for seed in $(seq 12); do $Q replay struck_sites --system system.json --seed $seed --trace; "
      "done | grep -o 'will fail with [A-Z]*' | sort -u");
  CHECK(sites.out == "will fail with EIO\n");
}

TEST_CASE_FIXTURE(Sites, "sites: threads are held at one site only") {
  trace(R"("fault": "stall", "for_ms": 900, "by_us": 5000, "site": "write index")");
  CHECK(count_before("is held for", "digest") > 0);
  CHECK(count_before("is held for.* after write()", "digest") ==
        count_before("is held for", "digest"));
  CHECK(count_before("is held for", "digest") <= 4);
}

TEST_CASE_FIXTURE(Sites,
                  "sites: a sweep strikes all, those of recovery too, in any number of jobs") {
  const std::string sweep = "$Q sweep system.json struck_sites --details --keep-going ";
  run(sweep + "--seeds 1");
  CHECK(says("Sites that were never struck"));
  CHECK(says("crash: fsync marker < put"));
  const std::string summary = " | grep -E '^(digest|sites|Sites)'";
  run(sweep + "--seeds 200" + summary);
  CHECK(says("struck by crash "));
  CHECK_MESSAGE(out.find("never") == std::string::npos, out);
  const std::string compared = sweep + "--seeds " + std::to_string(some_of(200));
  run(compared + " --jobs 1" + summary);
  const std::string alone = out;
  run(compared + " --jobs 2" + summary);
  CHECK(out == alone);
  run("for shard in 1 2; do " + compared + " --shard $shard/2 --results results; done " +
      ">/dev/null; $Q merge results --details --system system.json" + summary);
  CHECK(out == alone);
}

TEST_CASE_FIXTURE(Programs,
                  "sites: an overwrite of several pages is torn often, among many sites") {
  make_server(
      R"(static char pages[2][4096];
      const int table = open("table", O_RDWR | O_CREAT, 0600);
      if (read(table, pages, 8192) == 8192 && pages[0][0] && pages[1][0] &&
          pages[0][0] != pages[1][0])
        abort();)",
      R"(for (char name[] = "a"; *name < 'u'; ++*name) {
        const int file = open(name, O_WRONLY | O_CREAT | O_APPEND, 0600);
        write(file, "x", 1), close(file);
      }
      memset(pages, pages[0][0] % 100 + 1, 8192), pwrite(table, pages, 8192, 0), fsync(table))",
      R"(, "promises": [], "max_clients": 1, "max_value_bytes": 16, "without": "fail_call")");
  run("$Q sweep system.json struck_sites --seeds 100 --keep-going --jobs 1 --json");
  CHECK(nlohmann::json::parse(out).at("violations") >= 8);
}

TEST_CASE_FIXTURE(Followers,
                  "sites: a fault hits the node that has its site, and again as a sync begins") {
  write_system("sound");
  const auto replay = [this](const std::string& faults) {
    write("s.json",
          R"({"about": "A test.", "workload": {"writes": 8}, "faults": [)" + faults + "]}");
    return run("$Q replay s.json --system system.json --trace");
  };
  const std::string at_site = R"({"node": "actor", "at_ms": 0, "site": "fsync", )";
  replay(at_site + R"("fault": "crash", "kills": true, "restart_after_ms": 1},
      {"fault": "crash", "node": "actor", "restart_after_ms": 2,
       "after": {"since": "site", "did": "syncing"}})");
  CHECK(says("node-1 is killed, back in 1 ms, right after fsync"));
  CHECK(says("node-1 loses power, back in 2 ms"));
  replay(at_site + R"("fault": "fail_call"})");
  CHECK(says("a call of some node will fail"));
  CHECK(says("gets EIO for fsync()"));
  CHECK(replay(at_site + R"("fault": "stall", "for_ms": 1, "by_us": 1})") == 2);
}

TEST_CASE_FIXTURE(Programs,
                  "sites: those of a stripped program in Go have its functions, also in a PIE" *
                      Needs{"go"}) {
  write("a.go", R"(package main
    import "syscall"
    func save(file int) { syscall.Fsync(file) }
    func main() {
      file, _ := syscall.Open("log", syscall.O_CREAT|syscall.O_WRONLY, 0600)
      save(file)
      for { syscall.Pause() }
    })");
  write("system.json", R"({"nodes": 1, "run": "./a", "warm_up_ms": 0, "finally": "sleep 0.1"})");
  write("s.json", R"({"about": "A test.", "faults": [{"fault": "crash", "kills": true,
      "node": "node-1", "at_ms": 0, "restart_after_ms": 1, "site": "fsync log < main.save"}]})");
  const std::string replay = "$Q replay s.json --system system.json --trace";
  const std::string note = "a has no function table of Go";
  for (const std::string flags : {"-buildmode=pie -ldflags='-s -w -linkmode=external'",
                                  "-buildmode=pie -ldflags='-s -w'", "-ldflags='-s -w'"}) {
    CAPTURE(flags);
    REQUIRE_MESSAGE(run("GOCACHE=$PWD/cache go build " + flags + " a.go") == 0, err);
    CHECK(run(replay) == 0);
    CHECK(says("right after fsync log < main.save"));
    CHECK(out.find(note) == out.npos);
  }
  run("sed -i s/gopclntab/elsewhere/ a && " + replay);
  CHECK(says(note));
}

TEST_CASE_FIXTURE(Followers, "sites: most faults are injected in a cluster whose nodes differ") {
  write_system("sound");
  run("$Q sweep system.json struck_sites --seeds 30 --keep-going --jobs 1 --json");
  const auto faults = nlohmann::json::parse(out).at("scenarios").at(0).at("aimed_at_sites");
  CHECK(faults.at("drawn") >= 30);
  CHECK(faults.at("injected").get<int>() * 4 >= faults.at("drawn").get<int>() * 3);
}

}  // namespace quorate::sim::program::sites_test
