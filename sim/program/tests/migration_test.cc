// The saved failures of every release are migrated by their first sweep. Those of linked replicas
// are in sim/guest/examples/outside_test.py.
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace migration_test {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr const char* kReleased = QUORATE_SOURCE_ROOT "/sim/cli/released/";

struct Sample {
  std::string path;  // of a file or a folder
  std::string sweep;
  int exit_code = 0;
};

std::vector<Sample> samples() {
  const std::string store = "sweep general_swarm --seeds 10 --mistake skips_crc",
                    python = "sweep calm --seeds 1 --system ",
                    losses = "sweep crashes power_cuts --seeds 10 --system ",
                    exits = "sweep crashes partitions --seeds 10 --system synced/crashes.json";
  std::vector<Sample> all{
      {"failure.json", "sweep five_records --seeds 1 --mistake ok_before_quorum", 1},
      {"program_failure.json", "sweep calm --seeds 1 --system memory.json", 1},
      {"0.3.0/failures", python + "0.3.0/system.json", 1},
      {"0.4.0/failures", python + "0.4.0/system.json", 1},
      {"0.4.0/known", python + "0.4.0/system.json"},
      {"0.4.0/test_failures", "test --seeds 20 @ -- ./late_ack", 1},
      {"0.5.0/failures", losses + "0.5.0/system.json", 1},
      {"0.5.0/known_exit", exits},
      {"0.5.0/known_test", "test --seeds 6 @ -- python3 -m unittest test_totals"},
      {"0.9.0/handled_panic/kept", "sweep two.json --seeds 1 --system panics.json", 1}};
  for (const std::string release :
       {"0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "1.0.0", "1.1.0"}) {
    all.push_back({release + "/known", losses + "0.5.0/system.json"});
    for (const Sample& one : {Sample{release + "/known_match", exits},
                              Sample{release + "/store_failure.json", store, 1},
                              Sample{release + "/fixed", losses + "0.5.0/system.json", 1}})
      if (fs::exists(kReleased + one.path)) all.push_back(one);
  }
  return all;
}

struct Released : Programs {
  Released() {
    REQUIRE(run("cp -r '" + std::string(kReleased) + ".' . && cp -r 0.5.0 synced") == 0);
    const std::string flags = "-O1 -static -nostdlib -fno-stack-protector";
    REQUIRE(run("cp 0.5.0/slots.c 0.5.0/test_totals.py 0.4.0/late_ack.c .") == 0);
    compile("0.5.0/slots", "slots.c", flags);
    compile("synced/slots", "slots.c", flags + " -DSYNCS");
  }

  // An @ in `command` is the place of the options.
  int sweep(std::string command) {
    if (command.find('@') == std::string::npos) command += " @";
    return run("PATH=/usr/bin:$PATH $Q " +
               command.replace(command.find('@'), 1, "--jobs 1 --failures kept"));
  }
  void take(const std::string& sample) {
    REQUIRE(run("rm -rf kept && mkdir kept && cp $(find " + sample + " -type f) kept") == 0);
  }
  std::map<std::string, std::string> files() const {
    std::map<std::string, std::string> all;
    for (const auto& entry : fs::directory_iterator(path() / "kept"))
      all[entry.path()] = text_of(entry.path());
    return all;
  }
};

TEST_CASE_FIXTURE(Released, "migration: each stored failure is migrated, and only once" *
                                Needs{"/usr/bin/python3"}) {
  compile("late_ack", "late_ack.c", "-g -DACKS_EARLY");
  write("memory.c", kStore + std::string("int main(void) { serve(); }"));
  compile("memory", "memory.c");
  write("memory.json", R"({"nodes": 2, "run": "./memory", "client": "resp://{address}:6379",
                           "promises": ["keeps_writes"]})");
  write("two.json", R"({"about": "Two.", "cluster": {"nodes": 2}})");
  write("panics.json", R"({"nodes": {"min": 1, "max": 3}, "warm_up_ms": 10,
      "run": "sh ./0.9.0/handled_panic/node.sh {addresses}", )" +
                           kKnocks + '}');
  REQUIRE(run("grep -rl '^ *\"check\"' *.json [01].* | grep -vcE 'pack|shard|replica|/results/'") ==
          0);
  std::ptrdiff_t unmigrated = std::stol(out);
  for (const Sample& sample : samples()) {
    CAPTURE(sample.path);
    take(sample.path);
    const auto before = files();
    CHECK_MESSAGE(sweep(sample.sweep) == sample.exit_code, out, err);
    const auto after = files();
    for (const auto& [file, text] : before) {
      const json old = json::parse(text), now = json::parse(after.at(file));
      CHECK_MESSAGE((now.value("grouping", 0) == 9 && now.contains("signature")), out);
      for (const char* const key : {"match", "symptoms", "shrunk"})
        CHECK(now.value(key, json()) == old.value(key, json()));
      CHECK(now.value("known", false) == old.value("known", false));
      CHECK(now.value("reason", "") == old.value("reason", ""));
      CHECK((now.at("place") == old.at("place") || says("renamed from")));
      --unmigrated;
    }
    CHECK(sweep(sample.sweep) == sample.exit_code);
    CHECK(out.find("renamed from") == std::string::npos);
    CHECK(files() == after);
  }
  CHECK(unmigrated == 0);
}

TEST_CASE_FIXTURE(Released, "migration: only a sweep or a merge that can write changes the file" *
                                doctest::test_suite("smoke")) {
  const std::string losses = "sweep crashes power_cuts --seeds 4 --system 0.5.0/system.json";
  take("0.6.0/known/stale_read.json");
  const auto before = files();
  if (::geteuid() != 0) {  // root can write anywhere
    REQUIRE(run("chmod a-w kept") == 0);
    for (int sweeps = 0; sweeps < 2; ++sweeps) CHECK((sweep(losses) == 0 && says("read-only")));
    REQUIRE(run("chmod u+w kept") == 0);
  }
  for (const char* const shard : {"1/2", "2/2"})
    CHECK(sweep(losses + " --results r --shard " + shard) == 0);
  CHECK(files() == before);
  CHECK(run("$Q merge r --failures kept --json") == 0);
  CHECK(json::parse(out).at("kept").at(0).at("migrated_from") == "a stale read");
  CHECK(json::parse(text_of("kept/stale_read.json")).at("place") == "a lost write (not synced)");
}

}  // namespace migration_test
