// The key `choose`: settings that the seeds draw.
#include "sim/program/system/choices.h"

#include <set>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::choices_test {

// Its node aborts at its restart if its file `limit` has 100, whatever its `mode`.
class Settings : public Programs {
 public:
  explicit Settings(const std::string& choose = R"({"limit": [2, 100], "mode": ["a", "b"]})") {
    compile_main(R"(int limit = 0;
        fscanf(fopen("limit", "r"), "%d", &limit);
        if (limit == 100 && access("began", F_OK) == 0) abort();
        fsync(creat("began", 0600)), pause();)");
    write("system.json", R"({"nodes": 1, "run": "./node {mode}", "files": {"limit": "{limit}"},
        "finally": "true", "choose": )" +
                             choose + '}');
    write_scenario(R"({"fault": "crash", "node": "node-1", "at_ms": 50, "restart_after_ms": 1})");
  }
};

TEST_CASE("choices: there are few combinations, and they have every value") {
  CHECK(combinations_of({}).size() == 1);
  CHECK(combinations_of({{"a", {"1", "2"}}, {"b", {"x", "y", "z"}}}).size() == 6);
  const Choices many{{"a", {"1", "2", "3"}}, {"b", {"4", "5", "6"}}, {"c", {"7", "8"}}};
  const std::vector<TextsByName> all = combinations_of(many);
  CHECK(std::set(all.begin(), all.end()).size() == kMostCombinations);
  CHECK(words_of_choice(all.front()) == "a = 1, b = 4, c = 7");
  std::set<std::string> values;
  for (const TextsByName& one : all)
    for (const auto& [name, value] : one) values.insert(value);
  CHECK(values.size() == 8);
}

TEST_CASE("choices: no two switches are tied to each other") {
  const std::vector<TextsByName> all =
      combinations_of({{"a", {"0", "1"}}, {"b", {"0", "1"}}, {"c", {"0", "1"}}});
  CHECK(std::set(all.begin(), all.end()).size() == kMostCombinations);
  for (const auto& [one, other] : {std::pair{"a", "b"}, {"a", "c"}, {"b", "c"}}) {
    std::set<std::string> pairs;
    for (const TextsByName& row : all) pairs.insert(row.at(one) + row.at(other));
    CHECK(pairs.size() == 4);
  }
}

TEST_CASE_FIXTURE(Programs, "choices: one combination is no evidence for another, also in shards") {
  make_server(R"(if (*argv[1] == 'b') pause();)", "");
  write("system.json", R"({"nodes": 1, "run": "./node {mode}", "choose": {"mode": ["a", "b"]},
      "test": "bash -c '(exec 3<>/dev/tcp/{node}/6379 && echo >&3 && read <&3); true'"})");
  write_scenario("");
  const std::string words = "test has judged nothing with the settings mode = b: no node has sent";
  CHECK(run("$Q sweep system.json s.json --seeds 12") == 4);
  CHECK(says(words));
  run("for shard in 1 2; do $Q sweep system.json s.json --seeds 12 --shard $shard/2 --results r; "
      "done");
  CHECK(run("$Q merge r --system system.json") == 4);
  CHECK(says(words));
}

TEST_CASE_FIXTURE(Programs, "choices: values are as short as each combination needs them") {
  std::string store = kStore;
  for (std::size_t at = 0; (at = store.find("[99]")) != store.npos;)
    store.replace(at, 4, "[80000]");
  store.replace(store.find("%98s"), 4, "%s");
  store.replace(store.find("size < 99"), 9, R"(size < atoi(getenv("MOST")))");
  write("store.c", store + "int main(void) { serve(); }");
  compile("store", "store.c");
  write("system.json", R"({"nodes": 1, "run": "./store", "client": "resp://{address}:6379",
      "without": "crash", "env": {"MOST": "{most}"}, "choose": {"most": [64000, 500]}})");
  CHECK(run("$Q sweep system.json bad_disks --seeds 6") == 0);
  CHECK(says("values of more than 16 bytes"));
}

TEST_CASE_FIXTURE(Settings, "choices: a failure names its own, and is kept with the first values") {
  CHECK(run("$Q sweep s.json --system system.json --seeds 20 --keep-going --failures kept") == 1);
  CHECK(says("with limit = 100, mode = "));
  CHECK(run(R"(grep '"choose": {"limit": "100", "mode": "a"}' kept/*)") == 0);
  CHECK(run("$Q replay kept/*.json --system system.json") == 1);
  CHECK(run("sed -i 's/\"100\"/2/' kept/*; $Q replay kept/* --seed 99 --system system.json") == 0);
}

TEST_CASE("choices: the summary names the settings that no run has had") {
  Settings settings(R"({"limit": [2], "mode": ["a", "b"]})");
  settings.run("$Q sweep s.json --system system.json --seeds 1 | grep -c 'the settings limit = 2'");
  CHECK(settings.out == "1\n");
  // Undecided, since its `finally` notices no drill.
  CHECK(settings.run("$Q sweep s.json --system system.json --seeds 20") == 4);
  CHECK(settings.out.find("the settings") == std::string::npos);
}

TEST_CASE("choices: a mistake in the key is named") {
  for (const auto& [choose, cause] : std::map<std::string, std::string>{
           {R"({"limit": []})", "give 1 to 6 values"},
           {R"({"limit": [1, 2, 3, 4, 5, 6, 7]})", "each costs a warm-up"},
           {R"({"limit": [[1]]})", "a value is a text, a number, true or false"},
           {R"({"data": [1]})", "one of quorate's own placeholders"},
           {R"({"Limit": [1]})", "only small letters"}}) {
    Settings settings(choose);
    CHECK(settings.run("$Q replay s.json --system system.json") == 2);
    CHECK(settings.says(cause));
  }
  Settings unused(R"({"limit": [2], "mode": [1], "size": [1, 2]})");
  CHECK(unused.run("$Q replay s.json --system system.json") == 0);
  CHECK(unused.says("no command, file or variable has {size}"));
}

}  // namespace quorate::sim::program::choices_test
