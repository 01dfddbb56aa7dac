// `quorate test` on the tests of Go, Rust and C++, and on their build tools.
#include "sim/suite/tests/suites_fixture.h"

namespace compiled_tests_test {

class GoTests : public Suites {
 public:
  // Keeps Go's cache, and puts quorate's into this folder.
  static inline const std::string kCaches = "GOCACHE=$(go env GOCACHE) XDG_CACHE_HOME=$PWD/cache ";

  GoTests() { write("go.mod", "module sums\n"); }
  void write_package(const std::string& name, const std::string& text) {
    run("mkdir -p " + name);
    write(name + "/a_test.go", "package p; import \"testing\"; " + text);
  }
  void build(const std::string& text) {
    write_package("p", text);
    REQUIRE_MESSAGE(run("go test -vet=off -c ./p") == 0, err);
  }
};

TEST_CASE_FIXTURE(GoTests, "go: -exec, with coverage, subtests and goroutines" * Needs{"go"}) {
  write("sum.go", "package sums\nfunc Sum() int { return 2 }");
  write("sum_test.go", R"(package sums
    import "testing"
    func TestGood(t *testing.T) { Sum() }
    func TestStuck(t *testing.T) { select {} }
    func TestParts(t *testing.T) {
      defer t.Log("closing")
      t.Run("a", func(t *testing.T) {})
      t.Run("b", func(t *testing.T) { t.Fatal("wrong sum") })
    })");
  CHECK(run(kCaches + "go test -vet=off -coverprofile profile -run 'Good|Parts/a' "
                      "-exec \"$Q test --seeds 2 --\"") == 0);
  CHECK(says("6 runs of 2 tests: 2 passed"));
  CHECK(text_of("profile").ends_with(" 1 1\n"));
  const std::string kept = " -- cache/quorate/*/sums.test";
  CHECK(sweep("--seeds 2" + kept) == 1);
  CHECK(says("TestParts   fails with every seed (2): sum_test.go:8: wrong sum (in TestParts/b)"));
  CHECK(says("sums.TestStuck at sum_test.go:4"));
  CHECK(says("2 failed, 1 passed"));
  CHECK(out.find("(all together)") == out.npos);  // its failures are those of the two tests
  CHECK(run("$Q run --test TestStuck --time-limit 1s" + kept + " -test.timeout 1h") == 1);
  CHECK(says("1 goroutine [select (no cases)]"));
  CHECK(sweep(kept + " -test.run None") == 2);
  CHECK(sweep("--seeds 1" + kept + " -test.run Parts/none") == 4);
  run("$Q run" + kept + " -test.run Good");
  CHECK(err.empty());
}

TEST_CASE_FIXTURE(GoTests, "go: after a timeout the test's goroutine comes first" * Needs{"go"}) {
  build(R"(func worker() { select {} }
    func TestStuck(t *testing.T) { go worker(); <-make(chan int) })");
  CHECK(sweep("--seeds 1 -- ./p.test -test.timeout 1s") == 1);
  REQUIRE(says(".worker at "));
  CHECK(out.find(".TestStuck at ") < out.find(".worker at "));
  CHECK_FALSE(mentions("goroutine [running]"));
}

TEST_CASE_FIXTURE(GoTests, "go: QUORATE_CACHE says where the test program is kept" *
                               doctest::test_suite("smoke") * Needs{"go"}) {
  write_package("p", "func TestGood(t *testing.T) {}");
  CHECK(run(kCaches + "QUORATE_CACHE=$PWD/own $Q test --seeds 1 -- go test -vet=off ./p") == 0);
  CHECK(run("test -x own/*/p.test -a ! -e cache/quorate") == 0);
}

TEST_CASE_FIXTURE(GoTests, "go: tests that fail only together, or only alone" * Needs{"go"}) {
  build(R"(import "time"
    var owner string
    func own(t *testing.T) {
      t.Parallel(); owner = t.Name(); time.Sleep(time.Second)
      if owner != t.Name() { t.Error("taken") }
    }
    func TestLeft(t *testing.T) { own(t) }
    func TestRight(t *testing.T) { own(t) }
    var isSetUp bool
    func TestFirst(t *testing.T) { isSetUp = true }
    func TestSecond(t *testing.T) { if !isSetUp { t.Fatal("not set up") } })");
  CHECK(sweep("--seeds 1 --first-seed 7 --junit junit.xml -- ./p.test -test.run 'Left|Right'") ==
        1);
  CHECK(says("that is in runs together with the other tests; alone it has passed 1 run"));
  CHECK(says(" --test '(all together)' --seed 0 "));
  CHECK(text_of("junit.xml").find("together with") != std::string::npos);
  CHECK(run(printed_command()) == 1);
  CHECK(sweep("--seeds 2 --without together -- ./p.test -test.run 'Left|Right'") == 0);
  CHECK(sweep("--seeds 16 -- ./p.test -test.run 'Left|Right'") == 1);
  CHECK(says("only together with the other tests"));
  CHECK(sweep("--seeds 2 -- ./p.test -test.run 'First|Second'") == 1);
  CHECK_FALSE(mentions("only alone"));
  CHECK(sweep("--seeds 5 -- ./p.test -test.run 'First|Second'") == 1);
  CHECK(says("only alone: it passes together with the others"));
}

TEST_CASE_FIXTURE(GoTests, "go: tests with one message share an entry" * Needs{"go"}) {
  build(R"(func elect(t *testing.T, term int) { t.Fatal("no leader in term", term) }
    func TestA(t *testing.T) { elect(t, 1) }
    func TestB(t *testing.T) { elect(t, 2) }
    func TestC(t *testing.T) { t.Fatal("no leader in term 3") })");
  CHECK(sweep("--seeds 1 -- ./p.test") == 1);
  CHECK(says("the same message in 1 other test (see --details): TestB\n\n  TestC   "));
  CHECK(sweep("--seeds 1 --details -- ./p.test") == 1);
  CHECK(says("\n  TestB   1 of 1 seed fails"));
}

TEST_CASE_FIXTURE(GoTests, "go: a known flake is known also among the others" * Needs{"go"}) {
  build(R"(import "time"
    func TestCheck(t *testing.T) { if time.Now().Unix() % 3 == 0 { t.Error("unlucky") } }
    func TestPanic(t *testing.T) { if time.Now().Unix() % 3 == 1 { panic("unlucky") } }
    func TestSound(t *testing.T) {})");
  CHECK(sweep("--seeds 20 --without together --failures kept -- ./p.test") == 1);
  run(R"(sed -i 's/"known": false/"known": true/' kept/*)");
  CHECK(outcomes("--seeds 20 --failures kept -- ./p.test") ==
        "exit 0; TestCheck known; TestPanic known; TestSound passed; (all together) known");
}

TEST_CASE_FIXTURE(GoTests, "go: a test that is skipped, or never ends, is no pass" * Needs{"go"}) {
  build(R"(import ("fmt"; "os"; "syscall")
    func TestMain(m *testing.M) {
      if os.Getenv("GATE") != "" { fmt.Println("no database, so no tests"); return }
      if code := m.Run(); os.Getenv("DROP") == "" { os.Exit(code) }
    }
    func TestSkips(t *testing.T) { fmt.Print("half a line"); t.Skip("no database") }
    func TestRows(t *testing.T) { t.Run("a", func(t *testing.T) { t.Skip("no rows") }) }
    func TestProbes(t *testing.T) { syscall.Syscall(syscall.SYS_SWAPOFF, 0, 0, 0); t.SkipNow() }
    func TestSound(t *testing.T) {}
    func TestWrong(t *testing.T) { t.Fatal("wrong") }
    func TestLeaves(t *testing.T) { syscall.Exit(0) })");
  CHECK(outcomes("--junit junit.xml -- ./p.test -test.run 'Skips|Rows'") ==
        "exit 4; TestRows skipped (no rows); TestSkips skipped (no database); "
        "(all together) skipped (no rows)");
  CHECK(text_of("junit.xml").find(R"(<skipped message="no database"/>)") != std::string::npos);
  CHECK(sweep("--seeds 40 -- ./p.test -test.run 'Probes|Sound'") == 0);
  CHECK(says("TestProbes   the simulator lacks what it has asked for: swapoff"));
  CHECK(says("82 runs of 2 tests: 1 skipped, 1 passed"));
  CHECK(sweep("--seeds 1 -- ./p.test -test.run 'Sound|Leaves'") == 4);
  CHECK(says("exits with 0 before its tests are over"));
  CHECK(run("GATE=1 $Q test -- ./p.test") == 4);
  CHECK(says("the program has run no test: no database, so no tests"));
  CHECK(run("DROP=1 $Q test --seeds 1 -- ./p.test -test.run Wrong") == 1);
}

TEST_CASE_FIXTURE(GoTests, "go: what fails beside the checks of the tests counts" * Needs{"go"}) {
  build(R"(import ("os"; "strconv"; "time")
    var hasRun bool
    func TestMain(m *testing.M) {
      code := m.Run()
      if forced, err := strconv.Atoi(os.Getenv("CODE")); err == nil && code != 0 { code = forced }
      os.Exit(code)
    }
    func TestA(t *testing.T) { hasRun = true }
    func TestB(t *testing.T) { if hasRun { t.Error("old") } }
    func TestSlow(t *testing.T) { time.Sleep(11 * time.Minute) })");
  const std::string both = " $Q test --seeds 2 --failures kept -- ./p.test -test.run 'A|B'";
  CHECK(run("CODE=0" + both) == 1);
  run(R"(sed -i 's/"known": false/"known": true/' kept/*)");
  CHECK(run(both) == 0);
  CHECK(run("CODE=7" + both) == 1);
  CHECK(says("exit code 7"));
  CHECK(run(kCaches + "$Q test --seeds 1 -- go test -vet=off -run Slow ./p") == 1);
  CHECK(says("has not ended after 600,000.000 ms"));
}

TEST_CASE_FIXTURE(GoTests, "go: the results of a test's child are not its own" * Needs{"go"}) {
  build(R"(import ("os"; "os/exec")
    func TestCrash(t *testing.T) {
      if os.Getenv("CHILD") != "" { t.Fatal("child") }
      child := exec.Command(os.Args[0], "-test.v")
      child.Env, child.Stdout = []string{"CHILD=1"}, os.Stdout
      if child.Run() == nil { t.Fail() }
    })");
  CHECK(outcomes("--seeds 1 -- ./p.test") == "exit 0; TestCrash passed");
}

TEST_CASE_FIXTURE(GoTests, "go: `go test` is one sweep of all its packages" * Needs{"go"}) {
  write_package("one", R"(import "os"
    func TestFolder(t *testing.T) { if _, e := os.Stat("a_test.go"); e != nil { t.Fatal(e) } })");
  write_package("none", "var _ testing.T");
  write_package("two/deep", R"(import "os"
    func TestA(t *testing.T) {}
    func TestB(t *testing.T) { if os.Getppid() == 1 /* simulated */ { t.Fatal("wrong") } })");
  REQUIRE(run("go test -vet=off ./...") == 0);  // so Go has cached results
  CHECK(outcomes("--seeds 2 --junit junit.xml -- go test -vet=off ./...", kCaches) ==
        "exit 1; one.TestFolder passed; two/deep.TestA passed; two/deep.TestB failed; "
        "two/deep.(all together) failed");
  CHECK(text_of("junit.xml").find(R"(name="one.TestFolder")") != std::string::npos);
  CHECK(run(kCaches + "$Q test --seeds 2 -- go test -vet=off -run B ./...") == 1);
  CHECK(run(kCaches + printed_command()) == 1);
  CHECK(says("a_test.go:3: wrong"));
  CHECK_FALSE(mentions("variables differ"));
  CHECK(run(kCaches + "$Q test -- go test -vet=off ./none") == 4);
  write_package("none",
                "func TestMain(m *testing.M) {}; func TestNever(t *testing.T) { t.Fail() }");
  CHECK(run(kCaches + "$Q test -- go test -vet=off ./none") == 4);
  write_package("none",
                "func TestAsks(t *testing.T) { if _, has := t.Deadline(); !has { t.Fail() } }");
  CHECK(run(kCaches + "$Q test --seeds 1 -- go test -vet=off ./none") == 0);
  write_package("none", "not Go");
  CHECK(run(kCaches + "$Q test -- go test ./none") == 2);
  CHECK(sweep(R"(--seeds 1 -- printf 'ok  \tsums\t(cached)\n')") == 4);
}

TEST_CASE_FIXTURE(GoTests, "go: a package that can't list its tests fails alone" * Needs{"go"}) {
  write_package("bad", R"(func init() { panic("no settings") }; func TestA(t *testing.T) {})");
  write_package("good", "func TestB(t *testing.T) {}");
  CHECK(outcomes("--seeds 1 -- go test -vet=off ./...", kCaches) ==
        "exit 1; bad.(all) failed; good.TestB passed");
  CHECK(says("panic: no settings"));
  CHECK(outcomes("--seeds 1 -- go test -vet=off ./good -shrot", kCaches).starts_with("exit 2"));
  write_package("bad", "func TestA(t *testing.T) {}");
  CHECK(run(std::string(kCaches) + "$Q run --test 'bad.(all)' -- go test -vet=off ./...") == 0);
}

TEST_CASE_FIXTURE(Suites, "rust: its tests, and a list for another runner" * Needs{"rustc"}) {
  write("sums.rs", R"(#[test] fn sum() { assert!(1 > 2, "wrong sum") }
    #[test] fn sum_of_none() { println!("FAILED") }
    #[test] #[ignore] fn sum_of_all() {}
    #[test] fn other() { panic!() })");
  REQUIRE(run("rustc --test sums.rs") == 0);
  CHECK(sweep("--seeds 2 -- ./sums sum -q --test-threads 1") == 1);
  CHECK(says("sum   fails with every seed (2): sums.rs:1: "));
  CHECK(says("3 tests: 1 failed, 1 skipped, 1 passed"));
  CHECK(outcomes("--seeds 1 -- ./sums --exact sum other") ==
        "exit 1; other failed; sum failed; (all together) failed");
  CHECK(nlohmann::json::parse(out).at("failures").size() == 2);
  CHECK(sweep("-- ./sums --list --format terse none") == 0);
  CHECK(out == "sum_of_none: test\n");
}

TEST_CASE_FIXTURE(Suites, "rust: a doctest that fails natively shows its panic" * Needs{"cargo"}) {
  write("Cargo.toml",
        "[package]\nname = \"sums\"\nversion = \"1.0.0\"\n[lib]\npath = \"lib.rs\"\n");
  write("lib.rs", "//! ```\n//! panic!(\"wrong sum\");\n//! ```\n");
  CHECK(run("RUST_BACKTRACE=full $Q test -- cargo test --offline --doc") == 2);
  CHECK(mentions("wrong sum"));
  CHECK(mentions("`cargo test --tests`"));
}

TEST_CASE_FIXTURE(Suites, "rust: `cargo test` is one sweep of all its targets" * Needs{"cargo"}) {
  run("mkdir src tests");
  write("Cargo.toml", "[package]\nname = \"the-sums\"\nversion = \"1.0.0\"\n");
  write("src/lib.rs", "/// ```\n/// assert!(true);\n/// ```\npub fn f() {}\n#[test] fn unit() {}");
  write("src/main.rs", "fn main() {}");
  write("tests/whole.rs", R"(#[test] fn wrong() { panic!("{}", env!("CARGO_PKG_NAME")) })");
  const std::string cache = "XDG_CACHE_HOME=$PWD/cache ";
  CHECK(outcomes("--seeds 2 -- cargo --offline test", cache) ==
        "exit 1; the_sums/whole::wrong failed; the_sums::unit passed");
  CHECK(run(cache + "$Q test --seeds 2 -- cargo test --offline wrong") == 1);
  CHECK(run(cache + printed_command()) == 1);
  CHECK(run("CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER=env $Q test -- cargo test --lib") == 2);
  CHECK(says("its configuration has a runner"));
}

TEST_CASE_FIXTURE(Suites, "googletest: filters, skips, shards and an early exit") {
  if (run("pkgconf gtest_main") != 0) {
    MESSAGE("skipped: GoogleTest is not installed");
    return;
  }
  write("g.cc", R"(#include <gtest/gtest.h>
    TEST(Sum, Wrong) { EXPECT_GT(1, 2); }
    TEST(Sum, Right) {}
    TEST(Skip, Itself) { GTEST_SKIP() << "no <disk>"; }
    TEST(Skip, DISABLED_Old) { FAIL(); }
    TEST(Other, Leaves) { exit(0); }
    struct Gate : testing::Environment { void SetUp() { if (getenv("GATE")) GTEST_SKIP(); } };
    auto gate = testing::AddGlobalTestEnvironment(new Gate);)");
  REQUIRE(run("c++ g.cc -o g $(pkgconf --libs gtest_main)") == 0);
  CHECK(sweep("--seeds 2 -- ./g '--gtest_filter=Sum.*'") == 1);
  CHECK(says("Sum.Wrong   fails with every seed (2): g.cc:2: Expected: (1) > (2)"));
  CHECK(says("2 tests: 1 failed, 1 passed"));
  CHECK(outcomes("-- ./g '--gtest_filter=Skip.*' --gtest_color=yes") ==
        "exit 4; Skip.DISABLED_Old skipped (disabled); Skip.Itself skipped (no <disk>); "
        "(all together) skipped (no <disk>)");
  CHECK(outcomes("--seeds 1 -- ./g '--gtest_filter=Sum.*'",
                 "GTEST_TOTAL_SHARDS=2 GTEST_SHARD_INDEX=0") == "exit 1; Sum.Wrong failed");
  CHECK(sweep("--seeds 1 -- ./g '--gtest_filter=*Right:*Leaves'") == 4);
  CHECK(outcomes("-- ./g '--gtest_filter=*Wrong'", "GATE=1") ==
        "exit 4; Sum.Wrong skipped (a global set-up has skipped it)");
}

TEST_CASE_FIXTURE(Suites, "doctest: any name selects just its own test") {
  write("d.cc", R"(#include <doctest/doctest.h>
    TEST_CASE("get") {}
    TEST_CASE("GET") { CHECK(1 > 2); }
    TEST_CASE("") {}
    TEST_CASE("a, *\tcaf\xe9\nb") { CHECK(false); }
    TEST_CASE("get") {}
    TEST_CASE("old" * doctest::skip()) { CHECK(false); })");
  if (run("c++ -DDOCTEST_CONFIG_IMPLEMENT_WITH_MAIN d.cc -o d") != 0) {
    MESSAGE("skipped: doctest is not installed");
    return;
  }
  CHECK(outcomes("--seeds 1 -- ./d") ==
        R"(exit 1; (no name) passed; GET failed; a, *\tcaf\xE9\nb failed; get passed; )"
        "get #2 passed; old skipped (doctest::skip()); (all together) failed");
  CHECK(sweep("--seeds 2 -- ./d '-tc=a*,none' -r=xml") == 1);
  CHECK(says("fails with every seed (2): d.cc:5: CHECK( false ) is NOT correct"));
  CHECK(run(printed_command()) == 1);
}

TEST_CASE_FIXTURE(Suites, "catch2: its tests have names, unless a stored failure has none") {
  write("c.cc", R"(#include <catch2/catch.hpp>
    TEST_CASE("sum, [wrong]", "[sums]") { CHECK(1 > 2); }
    TEST_CASE("-sum", "[sums]") { SECTION("a") {} SECTION("b") {} }
    TEST_CASE("other") { CHECK(false); }
    TEST_CASE("exclude:x", "[sums]") {}
    TEST_CASE("othe*", "[sums]") {})");
  if (run("c++ c.cc -o c -lCatch2WithMain") != 0) {
    MESSAGE("skipped: Catch2 2 is not installed");
    return;
  }
  CHECK(outcomes("--seeds 1 -- ./c '[sums]' -r compact") ==
        "exit 1; -sum passed; exclude:x passed; othe* skipped (its name selects other tests, too, "
        "so it runs only together with the others); sum, [wrong] failed; (all together) failed");
  CHECK(sweep("--seeds 2 --whole --failures kept -- ./c other") == 1);
  CHECK(says("c.cc:4: "));
  CHECK(outcomes("--seeds 1 --failures kept -- ./c other") == "exit 1; c failed");
  CHECK(run("$Q run --test c -- ./c other") == 1);
}

}  // namespace compiled_tests_test
