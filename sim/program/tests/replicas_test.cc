// Bugs of replicas that no single answer shows: conflicts, stuck followers and large catch-ups.
#include "sim/program/tests/programs_fixture.h"

namespace replicas_test {

constexpr const char* kAgree = R"("promises": ["keeps_writes", "replicas_agree"])";
constexpr const char* kApplied = R"("log_lines": {"applied": "applied {index}: {entry}"})";
constexpr const char* kSpares = R"("spares": 2, "actions": {"add": "true"})";

struct Pullers : Programs {
  Pullers() { compile("puller", "tests/puller.c"); }

  void make(const std::string& variant, const std::string& keys) {
    write("system.json", R"({"client": "resp://{address}:6379", "without": "crash", )" + keys +
                             R"(, "run": "./puller {id} )" + variant + R"( {each( ):{address}}"})");
  }
  int sweep(const std::string& arguments) {
    return run("$Q sweep system.json --jobs 1 " + arguments);
  }
  int replay(const std::string& faults) {
    write("s.json", R"({"checks_each_node": true, "reads_at_end": true,
        "workload": {"writes": 8, "think_ms": 50, "reads_percent": 40}, "faults": [)" +
                        faults + "]}");
    return run("$Q replay s.json system.json");
  }
};

TEST_CASE_FIXTURE(Pullers, "replicas: crossed writes must end alike, but any of them may win") {
  make("any_arrival", kAgree);
  CHECK(sweep("partitions --seeds 5") == 1);
  CHECK(says("the nodes have different values"));
  for (const char* const variant : {"any_newest", "any_once"}) {
    make(variant, kAgree);
    CHECK_MESSAGE(sweep("partitions --seeds 5 --json") == 0, variant, out, err);
    CHECK(says("replicas_agree (conflicts)"));
  }
}

TEST_CASE_FIXTURE(Pullers, "replicas: a member must apply new entries, if it does without faults") {
  const std::string cut =
      R"({"fault": "partition", "node": "node-3", "at_ms": 250, "for_ms": 2000})";
  make("gives_up", kApplied);
  CHECK(replay("") == 0);
  CHECK(replay(cut) == 1);
  CHECK((says("eventually_catches_up") && says("node-3 stays at index")));
  for (const char* const variant : {"sound", "witness"}) {
    make(variant, kApplied);
    CHECK_MESSAGE(replay(cut) == 0, variant, out, err);
  }
}

TEST_CASE_FIXTURE(Pullers,
                  "replicas: if nothing looks at the followers, a sweep and init name the key") {
  make("gives_up", R"("nodes": 3)");
  CHECK(sweep("partitions --seeds 1") == 0);
  CHECK((says("(log_lines.applied)") && says("much data")));
  CHECK(run("$Q init --measure system.json") == 0);
  CHECK(says(R"("applied": "applied {index})"));
}

TEST_CASE_FIXTURE(Pullers, "replicas: some runs begin with enough data to fill a batch") {
  make("skips", kSpares);
  CHECK(sweep("changing_members --seeds 8") == 1);
  CHECK((says("nth == *pulled") && says("MB of data")));
  make("sound", kSpares);
  CHECK(sweep("changing_members --seeds 8 --json") == 0);
  CHECK(says("MB of data in 1,000 keys"));
  make("overflows", kSpares);  // It takes the data, and ends only at a later write.
  CHECK(sweep("changing_members --seeds 8") == 1);
  CHECK((says("stored_bytes()") && says("MB of data")));
  make("few_slots", kSpares);
  CHECK(sweep("changing_members --seeds 8") == 0);
  CHECK(says("could not begin with data"));
}

TEST_CASE_FIXTURE(Pullers, "replicas: slow ones get less data, and quick ones get all of it") {
  write("s.json", R"({"cluster": {"warm_up": 4}, "checks_each_node": true, "reads_at_end": true,
      "recover_within_ms": 10000, "workload": {"writes": 4}})");
  const auto has_all_data = [this](const std::string& variant, const std::string& keys) {
    make(variant, keys + R"(, "recover_within_ms": 10000, "max_value_bytes": 16)");
    CHECK_MESSAGE(sweep("s.json --seeds 1 --no-shrink --json") != 1, variant, keys, out);
    CHECK(says("of data in "));
    return out.find("of data in 1,000 keys") != out.npos;
  };
  CHECK_FALSE(has_all_data("any_slow", kAgree));
  CHECK(has_all_data("any_newest", kAgree));
  CHECK_FALSE(has_all_data("slow", kApplied));
  CHECK(has_all_data("witness", kApplied));
  CHECK(has_all_data("periodic", kApplied));
  CHECK_FALSE(has_all_data("slow", R"("agree": "cat /tmp/count")"));
  CHECK(has_all_data("sound", R"("agree": "echo {address}")"));
  // The run has to report this one.
  make("slow_stops", kApplied);
  CHECK(run("$Q replay s.json system.json") == 1);
  CHECK(says("stays at index 70"));
}

TEST_CASE_FIXTURE(Pullers, "replicas: a member that works off a backlog is not stuck") {
  // The followers need five seconds for these writes.
  const auto replay_backlog = [this](const std::string& variant, int limit_ms) {
    make(variant, kApplied);
    write("s.json", R"({"checks_each_node": true, "workload": {"writes": 100, "think_ms": 0},
        "faults": [{"fault": "pause", "node": "node-3", "at_ms": 500, "for_ms": 10}],
        "recover_within_ms": )" +
                        std::to_string(limit_ms) + '}');
    return run("$Q replay s.json system.json");
  };
  CHECK_MESSAGE(replay_backlog("slow", 1000) == 0, out, err);
  for (const std::string variant : {"slow_stops", "trails"}) {
    CHECK_MESSAGE(replay_backlog(variant, 1000) == 1, variant, out, err);
    CHECK(says("stays at index"));
  }
  CHECK(replay_backlog("slow", 300) == 1);
  CHECK(says("gets no further than index"));
}

TEST_CASE_FIXTURE(Programs, "replicas: a warm-up keeps no old versions of a replaced file") {
  make_server("", R"(static char all[1 << 18];
      const int file = open("/data/new", O_WRONLY | O_CREAT, 0600);
      write(file, all, sizeof all), close(file), rename("/data/new", "/data/all");
      if (strstr(in, "GET")) answer = "$-1\r\n")",
              R"(, "max_value_bytes": 16, "without": "crash")");
  write("s.json", R"({"cluster": {"warm_up": 4}, "network": {"split_percent": 0},
      "workload": {"writes": 1}})");
  write("peak.py", R"(import resource, subprocess, sys
subprocess.run(sys.argv[1:])
print("MiB:", resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024))");
  // AddressSanitizer would keep the freed versions for a while.
  run("ASAN_OPTIONS=$ASAN_OPTIONS:quarantine_size_mb=1 "
      "python3 peak.py $Q sweep s.json --system system.json --seeds 1 --jobs 1 --json");
  REQUIRE(says("of data in "));
  CHECK(std::stoi(out.substr(out.rfind(' '))) < 150);  // all versions together have 250 MiB
}

TEST_CASE_FIXTURE(Pullers, "replicas: a shrink drops data that the failure does not need") {
  make("gives_up", kApplied);
  write("s.json", R"({"cluster": {"warm_up": 4}, "checks_each_node": true,
      "faults": [{"fault": "partition", "node": "node-3", "for_ms": 2000}]})");
  CHECK(sweep("s.json --seeds 1 --no-shrink") == 1);
  CHECK(says("MB of data"));
  CHECK(sweep("s.json --seeds 1") == 1);
  CHECK(out.find("of data") == out.npos);
}

TEST_CASE_FIXTURE(Pullers, "replicas: a leader whose removal has failed is still asked") {
  for (const std::string remove : {"false", "sleep 9999"}) {
    make("sound", R"("actions": {"remove": ")" + remove + "\"}");
    CHECK_MESSAGE(replay(R"({"fault": "action", "name": "remove", "node": "node-2",
                             "subject": "node-1", "at_ms": 60})") == 0,
                  out);
  }
}

// The systems of the folder `systems`.
struct SmallSystems : Programs {
  SmallSystems() {
    REQUIRE(run("cp '" QUORATE_SOURCE_ROOT "'/sim/program/tests/systems/*.py .") == 0);
  }

  void make(const std::string& command, const std::string& keys) {
    write("system.json", R"({"warm_up_ms": 500, "run": "python3 ./)" + command + R"(",
        "client": {"write": "PUT http://{address}:8080/{key} {value}",
                   "read": "GET http://{address}:8080/{key}", "refused": [503]}, )" +
                             keys + '}');
  }

  // Adds node 4 and node 5, which behave as handover.py says. Each action exits with `code`.
  int add_nodes(const std::string& fourth, const std::string& fifth, const std::string& promises,
                int code, const std::string& further_faults = "") {
    const std::string node = "handover.py {address} {address:1}";
    const std::string action = "\"sh -c 'exit " + std::to_string(code) + "'\"";
    write("join",
          "[ $1 = 4 ] && way=" + fourth + " || way=" + fifth + "\nexec python3 $2 $3 $4 $way\n");
    make(node,
         R"("spares": 2, "join": "sh ./join {id} ./handover.py {address} {address:1}",
        "without": "crash", "actions": {"add": )" +
             action + R"(, "remove": )" + action + R"(}, "promises": )" + promises);
    write("s.json", R"({"cluster": {"nodes": 5, "spares": 2}, "reads_at_end": true,
        "tests_recovery": true, "workload": {"writes": 6, "reads_percent": 0}, "faults": [
        {"fault": "action", "name": "add", "node": "node-1", "subject": "node-4", "at_ms": 500},
        {"fault": "action", "name": "add", "node": "node-1", "subject": "node-5", "at_ms": 1500})" +
                        further_faults + "]}");
    return run("$Q replay s.json system.json");
  }
};

TEST_CASE_FIXTURE(SmallSystems, "replicas: a leader whose addition has failed is asked, too") {
  for (const std::string promises : {R"("keeps_writes")", R"(["linearizable", "keeps_writes"])"})
    CHECK_MESSAGE(add_nodes("idles", "leads", promises, 1) == 0, promises, out, err);
}

TEST_CASE_FIXTURE(SmallSystems, "replicas: an empty outsider does not hide an outage") {
  CHECK(add_nodes("idles", "blocks", R"("keeps_writes")", 1) == 1);
  CHECK(says("no read succeeds"));
}

TEST_CASE_FIXTURE(SmallSystems, "replicas: a copy on a removed node does not hide a loss") {
  CHECK(add_nodes("idles", "forgets", R"("keeps_writes")", 0, R"(,
      {"fault": "action", "name": "remove", "node": "node-5", "subject": "node-1",
       "at_ms": 2500})") == 1);
  CHECK(says("is lost"));
}

TEST_CASE_FIXTURE(SmallSystems, "replicas: a removed leader's copy decides nothing") {
  write("s.json", R"({"reads_at_end": true, "tests_recovery": true, "recover_within_ms": 30000,
      "workload": {"writes": 6, "reads_percent": 0}, "faults": [{"at_ms": 500,
      "fault": "action", "name": "remove", "node": "node-2", "subject": "node-1"}]})");
  const auto replay = [this](const std::string& successor, const std::string& seconds) {
    write("remove", "sleep " + seconds + "; curl -s -X PUT -d x http://$1:8080/leave");
    make("successor.py {address} {address:1} {address:2} " + successor,
         R"("without": "crash", "promises": ["linearizable", "keeps_writes"],
            "actions": {"remove": "sh ./remove {address:subject}"})");
    return run("$Q replay s.json system.json");
  };
  for (const std::string seconds : {"0", "0.05"}) {
    CHECK_MESSAGE(replay("inherits", seconds) == 0, seconds, out, err);
    CHECK_MESSAGE((replay("forgets", seconds) == 1 && says("lost")), seconds, out, err);
  }
  CHECK_MESSAGE((replay("stays", "0") == 1 && says("lost")), out, err);
}

TEST_CASE_FIXTURE(SmallSystems, "replicas: a stale read names skew if needed, and the promise") {
  write("s.json", R"({"clock": {"skew_us": 100000000}, "workload": {"writes": 10, "keys": 1,
      "think_ms": 300, "reads_percent": 50, "clients": 3},
      "faults": [{"fault": "crash", "node": "node-2", "at_ms": 1, "restart_after_ms": 1}]})");
  const auto sweep = [this] {
    return run("$Q sweep s.json --system system.json --seeds 20 --jobs 1");
  };
  for (const std::string when : {"always", "restarted"}) {
    make("stamps.py {address} {address:1} " + when, R"("nodes": 2)");
    REQUIRE_MESSAGE(sweep() == 1, out, err);
    CHECK(says(when == "always" ? "no fault" : "1 fault"));
    CHECK(says("clocks that differ"));
    CHECK(out.contains("eventually consistent") == (when == "always"));  // not after a crash
  }
  make("backups.py 9 {address} {address:1}", R"("nodes": 2)");
  write("s.json", R"({"workload": {"writes": 10, "reads_percent": 50, "clients": 3}})");
  REQUIRE_MESSAGE(sweep() == 1, out, err);
  CHECK(says("eventually consistent"));
  CHECK(out.find("clocks that differ") == out.npos);
}

TEST_CASE_FIXTURE(Pullers, "replicas: a screen has the end of a line, and the caller of a wait") {
  make("freezes", R"("actions": {"backup": {"request": "FREEZE"}})");
  CHECK(replay(R"({"fault": "action", "name": "backup", "node": "node-1", "at_ms": 60})") == 1);
  CHECK((says("monitor_wait < wait_until_thawed") && says("for a backup")));
}

TEST_CASE_FIXTURE(Pullers, "replicas: a story has the latest of many faults") {
  make("gives_up", kApplied);
  std::string harmless;
  for (int at_ms = 0; at_ms < 200; at_ms += 10)
    harmless += R"({"fault": "pause", "node": "node-3", "for_ms": 1, "at_ms": )" +
                std::to_string(at_ms) + "},";
  CHECK(replay(harmless +
               R"({"fault": "partition", "node": "node-3", "at_ms": 250, "for_ms": 2000})") == 1);
  CHECK(says("nothing gets through"));
}

}  // namespace replicas_test
