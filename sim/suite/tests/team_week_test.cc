// A team marks a bug as known. Its sweeps stay green through new seeds, edits, other flags, another
// folder and other variables, and turn red with a second bug.
#include "core/base/config/config.h"
#include "sim/suite/tests/suites_fixture.h"

namespace team_week_test {

using Json = nlohmann::json;

struct Team : Suites {
  bool has(const std::string& tool) {
    if (run("command -v " + tool) == 0) return true;
    MESSAGE("skipped: ", tool, " is not installed");
    return false;
  }
  void must(const std::string& line) { REQUIRE_MESSAGE(run(line) == 0, out, err); }
  void mark_known() { must(R"(sed -i 's/"known": false/"known": true/' kept/*)"); }

  // Each day has new seeds. Returns the groups that are not known, a line each.
  std::string sweep_day(const std::string& before = "") {
    constexpr int kSeeds = 12;
    const int code =
        run("top=$PWD; " + before + " $Q test --jobs 1 --json --without together " +
            "--failures $top/kept --sarif $top/o.sarif --seeds " + std::to_string(day * kSeeds) +
            ".." + std::to_string((day + 1) * kSeeds - 1) + " -- " + command);
    ++day;
    REQUIRE_MESSAGE(code <= 1, out, err);
    failures = Json::parse(out).at("failures");
    std::string news;
    for (const Json& failure : failures)
      if (!failure.value("known", false)) news += failure.value("place", "") + '\n';
    CHECK_MESSAGE(code == (news.empty() ? 0 : 1), out);
    return news;
  }

  std::string location_in_sarif() {
    must("cat o.sarif");
    const Json place =
        Json::parse(out)["runs"][0]["results"][0]["locations"][0]["physicalLocation"];
    return place.at("artifactLocation").value("uri", "") + ':' +
           place.at("region").at("startLine").dump();
  }

  // The known bug is in `orders`, at that line of the file. The line marked FRIDAY adds the second
  // one, in `refunds`. Both fail in the same way, within a standard library.
  void week(const std::string& file, int line, const std::string& build,
            const std::string& other_build) {
    must(build);
    const std::string first = sweep_day();
    REQUIRE_MESSAGE(failures.size() == 1, first);
    CHECK_MESSAGE(first.find("orders, called by") != first.npos, first);
    CHECK(location_in_sarif() == file + ':' + std::to_string(line));
    mark_known();

    must("sed -i '1s/^/\\n\\n/' " + file + " && " + build);
    CHECK(sweep_day() == "");
    must("mkdir -p ci/17 && cp -r src ci/17 && cd ci/17 && " + other_build);
    CHECK(sweep_day("cd ci/17 && GITHUB_REPOSITORY=acme/queue JOB=load_orders") == "");

    must("sed -i 's,[#/]* FRIDAY ,,' " + file + " && " + build);
    const std::string second = sweep_day();
    CHECK_MESSAGE(second.find("refunds, called by") != second.npos, second);
    CHECK_MESSAGE(second.find("orders") == second.npos, second);
    for (const Json& failure : failures) CHECK_FALSE(failure.contains("proposed_match"));
  }

  Team() { must("mkdir src"); }

  std::string command;
  int day = 0;
  Json failures;
};

TEST_CASE_FIXTURE(Team, "team: a week in C++") {
  write("src/shop.cc", R"(#include <sys/random.h>
    #include <algorithm>
    int items[4], loaded, *volatile missing;
    namespace shop {
    static void load_orders(int count) { std::copy(items, items + count, missing), ++loaded; }
    static void load_refunds(int count) { std::copy(items, items + count, missing), --loaded; }
    [[gnu::noinline]] void load(unsigned way) {
      if (way % 3 == 0) load_orders(1 + way % 4);
      // FRIDAY if (way % 3 == 1) load_refunds(1 + way % 4);
    }
    }
    int main() { unsigned way; getrandom(&way, sizeof way, 0), shop::load(way); })");
  command = "./shop";
  week("src/shop.cc", 5, "c++ -g -o shop src/shop.cc", "c++ -g -O2 -o shop src/shop.cc");
}

TEST_CASE_FIXTURE(Team, "team: a week with optimised lambdas") {
  if (!QUORATE_HAS_LIBDW) {
    MESSAGE("skipped: quorate was built without libdw");
    return;
  }
  write("src/shop.cc", R"(#include <sys/random.h>
    #include <functional>
    int* volatile missing; std::function<void(unsigned)> handlers[2]; unsigned loaded;
    void orders() { handlers[0] = [](unsigned way) { if (way % 3 == 0) ++*missing; }; }
    void refunds() { handlers[1] = [](unsigned way) {
      // FRIDAY if (way % 3 == 1) --*missing;
    }; }
    [[gnu::noinline]] void load(unsigned way) { for (auto& one : handlers) one(way), ++loaded; }
    int main() { unsigned way; getrandom(&way, sizeof way, 0), orders(), refunds(), load(way); })");
  command = "./shop";
  week("src/shop.cc", 4, "c++ -g -O2 -o shop src/shop.cc", "c++ -g -o shop src/shop.cc");
}

TEST_CASE_FIXTURE(Team, "team: a week with deadlocks in Go") {
  if (!has("go")) return;
  write("src/go.mod", "module example.org/acme/queue\ngo 1.18\n");
  write("src/shop.go", R"(package main
    import ("crypto/rand"; "sync")
    func orders(done *sync.WaitGroup) { <-make(chan int); done.Done() }
    func refunds(done *sync.WaitGroup) { <-make(chan int); done.Done() }
    func main() {
      way, done := []byte{0}, sync.WaitGroup{}
      rand.Read(way)
      if way[0]%3 == 0 { done.Add(1); go orders(&done) }
      // FRIDAY if way[0]%3 == 1 { done.Add(1); go refunds(&done) }
      done.Wait()
    })");
  command = "./shop";
  const std::string build = "(cd src && GOCACHE=$PWD/../cache go build -o ../shop)";
  const auto deadlock_of = [](const std::string& function) {
    return "shop: fatal error: all goroutines are asleep - deadlock!, waiting in main.main and " +
           function + '\n';
  };
  must(build);
  CHECK(sweep_day() == deadlock_of("main.orders"));
  mark_known();
  must("sed -i '1s/^/\\n/' src/shop.go && " + build);
  CHECK(sweep_day() == "");
  must("sed -i 's,// FRIDAY ,,' src/shop.go && " + build);
  CHECK(sweep_day() == deadlock_of("main.refunds"));
}

TEST_CASE_FIXTURE(Team, "team: a crash stays known in a renamed file, but not in a second one") {
  const std::string load = "static void load(void) { *(volatile int*)0 = 1; }\n";
  write("src/orders.c", load + "void (*orders)(void) = load;");
  write("src/refunds.c", load + "void (*refunds)(void) = load;");
  write("src/main.c", R"(#include <time.h>
    extern void (*orders)(void), (*refunds)(void);
    int main(void) {
      if (time(0) % 3 == 0) orders();
      // FRIDAY if (time(0) % 3 == 1) refunds();
    })");
  command = "./a";
  const std::string build = "cc -g -o a src/*.c";
  must(build);
  CHECK(sweep_day() == "a: src/orders.c: Segmentation fault, in load, called by main\n");
  mark_known();
  must("mv src/orders.c src/baskets.c && " + build);
  CHECK(sweep_day() == "");
  must("sed -i 's,// FRIDAY ,,' src/main.c && " + build);
  CHECK(sweep_day() == "a: src/refunds.c: Segmentation fault, in load, called by main\n");
}

TEST_CASE_FIXTURE(Team, "team: a week in Go") {
  if (!has("go")) return;
  write("src/go.mod", "module example.org/acme/queue\ngo 1.18\n");
  write("src/shop_test.go", R"(package queue
    import ("crypto/rand"; "regexp"; "testing")
    func load_orders(torn string) { regexp.MustCompile(torn) }
    func load_refunds(torn string) { regexp.MustCompile(torn) }
    func TestLoad(t *testing.T) {
      way := []byte{0}
      rand.Read(way)
      if way[0]%3 == 0 { load_orders("(a[b"[:1+way[0]%4]) }
      // FRIDAY if way[0]%3 == 1 { load_refunds("(a[b"[:1+way[0]%4]) }
    })");
  command = "./shop";
  const std::string build = "cd src && GOCACHE=$PWD/../cache go test -vet=off -c -o ../shop ";
  week("src/shop_test.go", 3, build, build + "-gcflags='-N -l' -ldflags=-s");
}

TEST_CASE_FIXTURE(Team, "team: a week in Python") {
  if (!has("/usr/bin/python3")) return;
  write("src/shop.py", R"(import json, os
def load_orders(torn): json.loads(torn)
def load_refunds(torn): json.loads(torn)
way = os.urandom(1)[0]
if way % 3 == 0: load_orders('{"a": 1}'[:way % 8])
# FRIDAY if way % 3 == 1: load_refunds('{"a": 1}'[:way % 8])
)");
  command = "/usr/bin/python3 -S src/shop.py";
  week("src/shop.py", 2, "true", "true");
}

TEST_CASE_FIXTURE(Team, "team: a known crash stays known if its caller becomes a tail call" *
                            doctest::test_suite("smoke")) {
  write("a.c", R"(#include <time.h>
    int* volatile missing;
    __attribute__((noinline)) void trim(void) { *missing = 1; }
    __attribute__((noinline)) void compact(void) { trim(); }
    int main(void) { if (time(0) % 2) compact(); })");
  command = "./a";
  compile("a", "a.c");
  CHECK(sweep_day() == "a: Segmentation fault, in trim, called by compact\n");
  mark_known();
  for (const char* const flags : {"-O2", "-g"}) {
    compile("a", "a.c", flags);
    CHECK_MESSAGE(sweep_day() == "", flags);
  }
}

TEST_CASE_FIXTURE(Team, "team: another assert() on the line of a known one is new") {
  write("a.c", R"(#include <assert.h>
    #include <time.h>
    int main(void) { assert(time(0) % 2); })");
  command = "./a";
  compile("a", "a.c");
  CHECK(sweep_day() == "a: a.c:3: Assertion `time(0) % 2' failed.\n");
  mark_known();
  // Up to grouping 3 the place had only the line.
  must(R"(sed -i '/"place"/s/: Assertion.*"/"/; s/"grouping": 9/"grouping": 3/' kept/*)");
  must("sed -i '1s/^/\\n/' a.c");
  compile("a", "a.c");
  CHECK(sweep_day() == "");
  must("sed -i 's/% 2/% 2 != 0/' a.c");
  compile("a", "a.c");
  CHECK(sweep_day() == "a: a.c:4: Assertion `time(0) % 2 != 0' failed.\n");
}

TEST_CASE_FIXTURE(Team, "team: a value is hidden in a message, and the failure stays known") {
  compile_main(R"(if (time(0) % 2) return puts("postgres has closed the connection"), 1;)");
  command = "./node";
  sweep_day("PGUSER=postgres");
  CHECK_FALSE(mentions("postgres"));
  CHECK(run("grep -r postgres kept o.sarif") == 1);
  mark_known();
  CHECK(run("PGUSER= $Q test --jobs 1 --seeds 12 --failures kept -- ./node") == 4);
  CHECK(says("warning[unset_placeholder]"));
  CHECK(sweep_day("PGUSER=postgres") == "");
  CHECK(run("grep -r postgres kept") == 1);
  must("rm -r kept");
  sweep_day("PGUSER=");
  must(R"(sed -i 's/"known": false/"known": true, "match": "postgres has"/' kept/*)");
  CHECK(sweep_day("PGUSER=postgres") == "");
}

TEST_CASE_FIXTURE(Team, "team: SARIF points to the failed check, in its folder") {
  SUBCASE("as GoogleTest and Go print it") {
    write("src/a_test.cc", "");
    write("src/a_test.go", "");
    write("google.txt", "src/a_test.cc:2: Failure\nno\n\n 1 FAILED TEST\n");
    write("src/go.txt", "--- FAIL: TestA (0.00s)\n    a_test.go:7: got 1, want 2\nFAIL\n");
    command = "sh -c 'cat *.txt; exit 1'";
    if (!has("git")) return;
    must("git init -q");
    sweep_day();
    CHECK(location_in_sarif() == "src/a_test.cc:2");
    sweep_day("rm -r kept; cd src;");
    CHECK(location_in_sarif() == "src/a_test.go:7");
    sweep_day("rm -r kept; git add src; mv src/go.txt google.txt;");
    CHECK(location_in_sarif() == "src/a_test.go:7");
  }
  SUBCASE("of unittest, outside of the standard library") {
    if (!has("/usr/bin/python3")) return;
    write("src/a_test.py",
          "import json, unittest\nclass A(unittest.TestCase):\n"
          "  def test_a(self): json.loads('')\n");
    CHECK(sweep("--seeds 1 --sarif o.sarif -- /usr/bin/python3 -m unittest src/a_test.py") == 1);
    CHECK(location_in_sarif() == "src/a_test.py:3");
  }
}

}  // namespace team_week_test
