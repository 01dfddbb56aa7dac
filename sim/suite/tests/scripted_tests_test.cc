// `quorate test` on the tests of Python, Node and Java.
#include "sim/suite/tests/suites_fixture.h"

namespace scripted_tests_test {

TEST_CASE_FIXTURE(Suites, "pytest: its arguments stay as they are" * Needs{"pytest-3"}) {
  run("mkdir 'more tests' data");
  write("pytest.ini", "");
  write("conftest.py", "def pytest_addoption(parser): parser.addoption('--data')");
  write("more tests/test_sums.py", R"(import os, pytest, uuid
def test_sum(): assert 1 > 2
@pytest.mark.parametrize("key", [str(uuid.uuid4())])
def test_key(key): assert "PYTEST_PLUGINS" not in os.environ and "PYTHONPATH" not in os.environ
def test_other(): assert 0
)");
  write("test_skips.py", "import pytest\ndef test_db(): pytest.skip('no database')\n");
  write("test_gone.py", "import pytest\npytest.skip('no module', allow_module_level=True)\n");
  CHECK(sweep("--seeds 2 -- pytest-3 -q -k 'not other' --data data") == 1);
  CHECK(
      says("more tests/test_sums.py::test_sum   fails with every seed (2): "
           "test_sums.py:2: assert 1 > 2"));
  CHECK(says("test_gone.py   no module"));
  CHECK(says("4 tests: 1 failed, 2 skipped, 1 passed"));
  CHECK(run(printed_command()) == 1);
  CHECK(outcomes("--seeds 1 -- pytest-3 ../test_skips.py", "cd data;") ==
        "exit 4; ../test_skips.py::test_db skipped (no database)");
  write("test_skips.py", "import pytest\ndef test_db(): pytest.xfail('later')\n");
  CHECK(sweep("--seeds 1 -- pytest-3 test_skips.py") == 4);
}

TEST_CASE_FIXTURE(Suites, "pytest: a run begins after the collection, with its own chance" *
                              doctest::test_suite("smoke") * Needs{"pytest-3"}) {
  write("test_image.py", R"(import os, random, time
IMPORTED = time.time(), os.urandom(8).hex()
def test_it():
    assert time.time() - IMPORTED[0] < 5
    print("seen", IMPORTED[1], random.random())
)");
  const auto seen = [this](int seed) {
    CHECK(run_filtered("$Q run --test test_image.py::test_it --seed " + std::to_string(seed) +
                           " -- pytest-3 -s",
                       "grep -o 'seen.*'") == 0);
    return std::pair(out.substr(0, out.rfind(' ')), out.substr(out.rfind(' ') + 1));
  };
  const auto first = seen(1), second = seen(9);
  CHECK(first.first == second.first);
  CHECK(first.second != second.second);
}

TEST_CASE_FIXTURE(Suites, "python: random data of an import differs as the sweep goes on" *
                              Needs{"python3"}) {
  const auto write_tests = [this](const std::string& least) {
    write("t.py", R"(import random, unittest
drawn = random.Random().random()
class T(unittest.TestCase):
    def test_draw(self): self.assertGreater(drawn, )" +
                      least + R"()
    def test_other(self): pass
unittest.main()
)");
  };
  const std::string command = " --date 2030-01-01 --without together -- /usr/bin/python3 -B t.py";
  write_tests("0.09");
  CHECK(sweep("--seeds 8" + command) == 0);
  REQUIRE(sweep("--seeds 200 --fail-fast" + command) == 1);
  CHECK(run(printed_command()) == 1);

  write_tests("-1");
  CHECK(sweep("--seeds 1000..1007 --json" + command) == 0);
  CHECK_FALSE(says("repeated_imports"));
  CHECK(sweep("--seeds 40 --json" + command) == 0);
  const nlohmann::json whole = nlohmann::json::parse(out);
  CHECK(whole.at("scenarios").at(0).at("repeated_imports") == 24);
  CHECK(whole.at("failure_rate_below").dump().starts_with("0.17"));
  for (const std::string shard : {"1/2", "2/2"})
    CHECK(run("$Q test --jobs 2 --seeds 40 --results r --shard " + shard + command) == 0);
  CHECK(run("$Q merge r --json") == 0);
  for (const char* const key : {"digest", "failure_rate_below"})
    CHECK(nlohmann::json::parse(out).at(key) == whole.at(key));
}

TEST_CASE_FIXTURE(Suites, "python: no generator of an import is kept alive" * Needs{"python3"}) {
  write("t.py", R"(import random, unittest, weakref
dropped = weakref.ref(random.Random())
class T(unittest.TestCase):
    def test_freed(self): self.assertIsNone(dropped())
)");
  CHECK_MESSAGE(run("$Q test --seeds 2 --jobs 1 -- python3 -m unittest t") == 0, out);
}

TEST_CASE_FIXTURE(Suites, "python: each run seeds the generators that an import has left unused" *
                              Needs{"python3"}) {
  write("t.py", R"(import copy, random, unittest
unused, fixed = random.Random(), random.Random(7)
reseeded, original = random.Random(), random.Random()
reseeded.seed(7)
twin = copy.copy(original)
class T(unittest.TestCase):
    def test_draw(self): self.assertGreater(unused.random(), 0.09)
    def test_fixed(self):
        self.assertEqual([fixed.random(), reseeded.random()], 2 * [random.Random(7).random()])
    def test_twin(self): self.assertEqual(original.random(), twin.random())
unittest.main()
)");
  REQUIRE(
      sweep("--seeds 32 --date 2030-01-01 --without together --json -- /usr/bin/python3 -B t.py") ==
      1);
  for (const nlohmann::json& test : nlohmann::json::parse(out).at("scenarios"))
    CHECK((test.at("violations") > 0) == (test.at("file") == "T.test_draw"));
}

TEST_CASE_FIXTURE(Suites, "pytest: what happens beside its tests counts" * Needs{"pytest-3"}) {
  write("test_one.py", "def test_it(): pass\n");
  write("test_broken.py", "import none_such\n");
  CHECK(sweep("--seeds 1..1 -- pytest-3 --continue-on-collection-errors") == 1);
  write("test_broken.py", R"(import pytest
seen = []
def test_first(): seen.append(1)
def test_second(): seen and pytest.exit("enough", returncode=0)
)");
  CHECK(sweep("--seeds 1 -- pytest-3") == 4);
  CHECK(says("exits with 0 before its tests are over"));
}

TEST_CASE_FIXTURE(Suites,
                  "pytest: only the whole command has workers of xdist" * Needs{"pytest-3"}) {
  if (run("/usr/bin/python3 -c 'import xdist'") != 0) {
    MESSAGE("skipped: pytest-xdist is not installed");
    return;
  }
  write("test_two.py", "def test_a(worker_id): assert worker_id == 'master'\ndef test_b(): pass\n");
  CHECK(sweep("--seeds 1 -- pytest-3 -n 1") == 1);
  CHECK(says("test_two.py::test_a   1 of 1 seed fails"));
  CHECK(says("together with the other tests"));
}

TEST_CASE_FIXTURE(Suites, "unittest: modules and scripts" * Needs{"python3"}) {
  write("test_sums.py", R"(import unittest
class Sums(unittest.TestCase):
    def test_rows(self):
        for row in 1, 2:
            with self.subTest(row): self.assertEqual(row, 1)
    def test_right(self): pass
class Stored(unittest.TestCase):
    @classmethod
    def setUpClass(cls): raise unittest.SkipTest("no database")
    def test_load(self): pass
if __name__ == "__main__": unittest.main()
)");
  CHECK(
      outcomes("--seeds 2 -- python3 -m unittest") ==
      "exit 1; test_sums.Stored.test_load skipped (no database); test_sums.Sums.test_right passed; "
      "test_sums.Sums.test_rows failed; (all together) failed");
  CHECK(nlohmann::json::parse(out).at("failures").size() == 1);
  for (const std::string module : {"-munittest", "-Bm unittest", "-Bmunittest"})
    CHECK(outcomes("-- python3 " + module + " test_sums.Stored") ==
          "exit 4; test_sums.Stored.test_load skipped (no database)");
  CHECK(outcomes("-- python3 -W error test_sums.py Stored") ==
        "exit 4; Stored.test_load skipped (no database)");
  write("cycle.py", R"(import gc, unittest, weakref
class Cycle(unittest.TestCase): pass
cycle = Cycle(); cycle.own = cycle; seen = weakref.ref(cycle)
class Frees(unittest.TestCase):
    def test_it(self):
        self.assertIn(id(cycle), map(id, gc.get_objects()))
        del globals()["cycle"]; gc.collect(); self.assertIsNone(seen())
unittest.main()
)");
  CHECK(sweep("--seeds 2 -- python3 cycle.py") == 0);
  write("plain.py", "# unittest.main()\n");
  CHECK(outcomes("--seeds 1 -- python3 plain.py") == "exit 0; python3 passed");
}

TEST_CASE_FIXTURE(Suites, "node:test: files, suites and subtests" * Needs{"node"}) {
  write("a.test.js", R"(const { test, describe, it } = require("node:test");
    const assert = require("assert");
    test("(1 + 1) is 2", (t) => t.test("part", () => {}));
    describe("sums", () => {
      it("wrong", () => assert.equal(1, 2));
      it("later", { skip: "no database" }, () => {});
    });)");
  write("b.test.js", R"(require("node:test").test("wrong", () => {});)");
  CHECK(outcomes("--seeds 1 -- node --test") ==
        "exit 1; a.test.js::(1 + 1) is 2 passed; a.test.js::later skipped (no database); "
        "a.test.js::wrong failed; b.test.js::wrong passed; (all together) failed");
  CHECK(nlohmann::json::parse(out).at("failures").size() == 1);
  CHECK(sweep("--for 1ms -- node --test") == 1);  // its only run has listed the tests
  write("c.test.js", "throw new Error('broken');");
  CHECK(sweep("--seeds 1 -- node --test b.test.js c.test.js") == 1);
  write("c.test.js", "require('assert').ok(true);");
  CHECK(outcomes("--seeds 1 -- node --test c.test.js") == "exit 0; c.test.js:: passed");
  write("c.test.js", R"(require("node:test").test("leaves", () => process.exit(0));)");
  CHECK(sweep("--seeds 1 -- node --test c.test.js") == 4);
  CHECK(outcomes("--seeds 2 -- node b.test.js") == "exit 0; wrong passed");
}

TEST_CASE_FIXTURE(Suites, "node:test: an endless test costs only its own verdict" * Needs{"node"}) {
  write("a.test.js", R"(const { test } = require("node:test");
    test("endless", () => { for (;;); });
    test("next", () => {});)");
  write("b.test.js", R"(require("node:test").test("wrong", () => { throw Error("no"); });)");
  CHECK(outcomes("--seeds 1 -- node --test") ==
        "exit 1; a.test.js::endless undecided; a.test.js::next passed; b.test.js::wrong failed; "
        "(all together) undecided");
}

TEST_CASE_FIXTURE(Suites, "node:test: a namesake outside the pattern stays out" * Needs{"node"}) {
  write("a.test.js", R"(const { describe, it } = require("node:test");
    for (const kind of ["in memory [1]", "in memory [2]", "postgres"])
      describe(kind, () => {
        it("saves", () => { if (kind == "postgres") throw Error("no server"); });
        it("loads", () => { if (kind.endsWith("2]")) throw Error("stale"); });
      });)");
  const std::string command = " -- node --test --test-name-pattern='^in memory'";
  CHECK(outcomes("--seeds 1" + command) ==
        "exit 1; a.test.js::loads failed; a.test.js::saves passed; (all together) failed");
  CHECK(run("$Q run --seed 0 --test a.test.js::saves" + command) == 0);
}

TEST_CASE_FIXTURE(Suites, "node:test: a named test needs no list" * Needs{"node"}) {
  write("a.test.js", R"(require("node:test").test("flips", () => {
    if (Date.now() % 2) throw Error("odd " + Date.now()); });)");
  REQUIRE(sweep("--seeds 8 --failures saved -- node --test") == 1);
  const std::string failing_run = printed_command();
  write("b.test.js", "for (;;);");  // no list gets past this
  CHECK(run("$Q replay saved/*.json -- node --test") == 1);
  CHECK(run(failing_run) == 1);
  CHECK(run("$Q run --seed 0 --test a.test.js::flops -- node --test") == 2);
  CHECK(says("has no test \"a.test.js::flops\""));
}

TEST_CASE_FIXTURE(Suites,
                  "node:test: the command of one test may fail as a whole" * Needs{"node"}) {
  write("sum.js", "exports.unused = () => {\n  return 1;\n};");
  write("a.test.js", R"(require("./sum"); require("node:test").test("right", () => {});)");
  CHECK(outcomes("--seeds 1 -- node --test --experimental-test-coverage "
                 "--test-coverage-functions=100") ==
        "exit 1; a.test.js::right passed; (all together) failed");
}

TEST_CASE_FIXTURE(Suites, "junit: methods, with their parameters" * Needs{"javac"}) {
  if (run("test -e /usr/share/java/junit-platform-console.jar") != 0) {
    MESSAGE("skipped: JUnit 5 is not installed");
    return;
  }
  write("SumTest.java", R"(import org.junit.jupiter.api.*;
    class SumTest {
      @Test void wrong(TestInfo info) { Assertions.assertEquals(1, 2); }
      @Test @Disabled("no database") void later() {}
      @Nested class Inner { @RepeatedTest(2) void right() {} }
    })");
  const std::string path =
      " -cp .$(printf ':/usr/share/java/%s.jar' junit-platform-console junit-jupiter-engine "
      "junit-jupiter-api junit-platform-reporting picocli) ";
  REQUIRE_MESSAGE(run("javac" + path + "SumTest.java") == 0, err);
  CHECK(outcomes("--seeds 1 -- java -XX:TieredStopAtLevel=1" + path +
                 "org.junit.platform.console.ConsoleLauncher -c SumTest") ==
        "exit 1; SumTest#later skipped (no database); "
        "SumTest#wrong(org.junit.jupiter.api.TestInfo) failed; SumTest$Inner#right passed; "
        "(all together) failed");
  CHECK(nlohmann::json::parse(out).at("failures").size() == 1);

  write("SlowTest.java", R"(import org.junit.jupiter.api.*;
    class SlowTest {
      @Test void endless() { for (long n = 1; n != 0;) n += 2; }
      @Test void right() {}
    })");
  REQUIRE_MESSAGE(run("javac" + path + "SlowTest.java") == 0, err);
  const std::string slow = " -- java -XX:TieredStopAtLevel=1" + path +
                           "org.junit.platform.console.ConsoleLauncher -c SlowTest";
  CHECK(outcomes("--seeds 1" + slow) ==
        "exit 4; SlowTest#endless undecided; SlowTest#right passed; (all together) undecided");
  CHECK(run("$Q run --seed 0 --test 'SlowTest#left'" + slow) == 2);
}

TEST_CASE_FIXTURE(Suites, "mocha, jest and vitest: each failed test is named, with its assertion") {
  for (const std::string name : {"mocha", "jest", "vitest"}) {
    CAPTURE(name);
    run("grep -v '^=> ' '" QUORATE_SOURCE_ROOT "/sim/support/endings/samples/" + name +
        ".txt' >output");
    CHECK(sweep("--seeds 1 -- sh -c 'cat output; exit 1'") == 1);
    for (const char* const part : {".js:4: ", "adds up)", "still open (in ", "is late)"})
      CHECK(says(part));
    CHECK_FALSE(mentions("exit code"));
    CHECK(says("also in that run: "));
    CHECK(out.find("1 of 1 seed fails") == out.rfind("1 of 1 seed fails"));
  }
}

TEST_CASE_FIXTURE(Suites, "java: a deadlock fails, with its stacks" * Needs{"javac"}) {
  write("Stuck.java", R"(public class Stuck {
      static void nap(long ms) { try { Thread.sleep(ms); } catch (Exception e) {} }
      static void move(Object a, Object b) { synchronized (a) { nap(99); synchronized (b) {} } }
      public static void main(String[] how) throws Exception {
        if (how[0].equals("waits")) new java.util.concurrent.CountDownLatch(1).await();
        new Thread(() -> move("a", "b")).start();
        if (how[0].equals("cycle")) new Thread(() -> move("b", "a")).start();
        nap(999999999);
      }
    })");
  REQUIRE_MESSAGE(run("javac Stuck.java") == 0, err);
  CHECK(sweep("--seeds 1 -- java Stuck cycle") == 1);
  CHECK(says("deadlock: "));
  CHECK(says("is BLOCKED (on object monitor)\n      Stuck.move at Stuck.java:3"));
  CHECK(run("$Q run --test java --seed 0 --time-limit 5s -- java Stuck waits") == 1);
  CHECK(says("deadlock: "));
  CHECK(says("Stuck.main at Stuck.java:5"));
  CHECK(run("$Q run --test java --seed 0 --time-limit 5s -- java Stuck sleeps") == 1);
  CHECK(says("it has not ended"));
}

TEST_CASE_FIXTURE(Suites, "pytest: only the whole command measures coverage" * Needs{"pytest-3"}) {
  if (run("/usr/bin/python3 -c 'import pytest_cov'") != 0) {
    MESSAGE("skipped: pytest-cov is not installed");
    return;
  }
  write("pytest.ini", "[pytest]\naddopts = --cov=. --cov-fail-under=100\n");
  write("test_two.py", R"(import pytest, sys
def test_traced(): print("traced:", sys.gettrace() is not None)
@pytest.mark.no_cover
def test_other(): pass
def test_fixture(cov): cov.switch_context("own")
)");
  CHECK(run("$Q run --test test_two.py::test_fixture -- pytest-3") == 0);
  CHECK(run("$Q run --test test_two.py::test_traced -- pytest-3 -s") == 0);
  CHECK(says("traced: False"));
  CHECK(run("$Q run --test test_two.py::test_other -- pytest-3 -s") == 0);
  run("$Q run --test '(all together)' --seed 0 -- pytest-3 -s");
  CHECK(says("traced: True"));
}

TEST_CASE_FIXTURE(Suites, "python: a deadlock shows its lines of Python" * Needs{"python3"}) {
  write("test_stuck.py", R"(import queue, threading, unittest
def work(jobs): jobs.get()
class Stuck(unittest.TestCase):
    def test_it(self):
        threading.Thread(target=work, args=[queue.Queue()]).start()
        threading.Event().wait()
)");
  CHECK(sweep("--seeds 1 --failures kept -- /usr/bin/python3 -m unittest") == 1);
  CHECK(says("\n      test_it at test_stuck.py:6\n    python3 ["));
  CHECK(says("\n      work at test_stuck.py:2\n"));
  CHECK_FALSE(mentions("PyThread"));
  CHECK(run("grep waiting kept/*") == 1);  // files of earlier releases have the same group
}

}  // namespace scripted_tests_test
