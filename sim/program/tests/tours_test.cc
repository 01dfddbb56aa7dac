// The tours are runs of the default sweep, and other commands take their sites from a cache.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::tours_test {

using Json = nlohmann::json;

class Toured : public Programs {
 public:
  Toured() {
    compile("store", "tests/saboteur.c");
    write_system("./store serve none");
  }

  void write_system(const std::string& command, const std::string& keys = "") {
    write("system.json", R"({"nodes": 1, "client": "resp://{address}:7000", "max_writes": 10,
        "max_value_bytes": 16, "run": ")" +
                             command + '"' + keys + '}');
  }
  Json result_of(const std::string& command) {
    run("QUORATE_CACHE=$PWD/cache $Q " + command + " --system system.json --json");
    REQUIRE_MESSAGE(!out.empty(), err);
    return Json::parse(out);
  }
  // Returns the digest, and whether the command has made the tours and stored their sites.
  std::pair<std::string, bool> replay() {
    run("touch -c -d 2001-01-01 cache/preflight/*");
    const std::string digest = result_of("replay struck_sites --seed 3").at("digest");
    run("find cache -type f -newermt 2002-01-01");
    return {digest, !out.empty()};
  }
};

TEST_CASE_FIXTURE(Toured, "tours: they count once, with any number of jobs and shards") {
  const Json whole = result_of("sweep --seeds 1 --jobs 1");
  const Json& tour = whole.at("scenarios").back();
  CHECK(tour.at("file") == "each_restart");
  CHECK(tour.at("runs") == 4);
  for (const std::string shard : {"1/2", "2/2"})
    result_of("sweep --seeds 1 --jobs 2 --results parts --shard " + shard);
  const Json merged = result_of("merge parts");
  for (const char* key : {"verdict", "runs", "digest"}) CHECK(merged.at(key) == whole.at(key));
  CHECK(result_of("sweep struck_sites --seeds 2 --jobs 2").at("runs") == 2);
}

TEST_CASE_FIXTURE(Toured, "tours: one that fails ends the sweep, and its seed replays it") {
  write_system("./store serve {bug}", R"(, "choose": {"bug": ["none", "aborts_at_sigterm"]})");
  const Json result = result_of("sweep --seeds 9 --jobs 2");
  CHECK(result.at("runs") <= 5);
  const Json& failed = result.at("scenarios").back().at("first");
  CHECK(result_of("replay each_restart --seed " + failed.at("seed").dump()).at("digest") ==
        failed.at("digest"));
  CHECK(result_of("sweep --seeds 9 --jobs 1").at("runs") == result.at("runs"));
}

TEST_CASE_FIXTURE(Toured, "tours: a failure of the first run does not wait for them") {
  write_system("./store serve exits_at_restart");
  const Json result = result_of("sweep --seeds 9 --jobs 1");
  CHECK(result.at("violations") == 1);
  CHECK(result.at("scenarios").back().at("runs") == 0);
}

TEST_CASE_FIXTURE(Toured, "tours: a replay repeats them only if something has changed") {
  write("start.sh", "[ -e ${0%/*}/extra ] && sync; exec ${0%/*}/store serve none # 1");
  write("token", "1");
  write_system("sh ./start.sh",
               R"(, "secrets": {"t": "token"}, "env": {"A": "{secret:t}", "B": "old"})");
  const auto [digest, has_toured] = replay();
  CHECK(has_toured);
  run("rm -r cache");
  result_of("sweep struck_sites --seeds 1 --jobs 2");
  CHECK(replay() == std::pair(digest, false));
  run("truncate -s -9 cache/preflight/*");
  CHECK(replay() == std::pair(digest, true));
  run("mv cache kept; touch -d 2001-01-01 cache");  // which can't be written to
  CHECK(replay() == std::pair(digest, false));
  run("rm cache; mv kept cache");
  for (const char* change :
       {"touch extra", "sed -i s/old/new/ system.json", "echo 2 >token", "strip store",
        "cp -p start.sh old; sed s/1/2/ old >start.sh; touch -r old start.sh"}) {
    CAPTURE(change);
    CHECK_FALSE(replay().second);
    run(change);
    CHECK(replay().second);
  }
}

}  // namespace quorate::sim::program::tours_test
