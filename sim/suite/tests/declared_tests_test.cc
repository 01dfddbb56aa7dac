// `quorate test` on the tests of CTest and Meson.
#include "sim/suite/tests/suites_fixture.h"

namespace declared_tests_test {

struct Declared : Suites {
  void configure_cmake(const std::string& tests) {
    write("CMakeLists.txt",
          "cmake_minimum_required(VERSION 4.4)\nproject(p NONE)\nenable_testing()\n" + tests);
    REQUIRE_MESSAGE(run("cmake -G Ninja -B build") == 0, err);
  }
};

TEST_CASE_FIXTURE(Declared, "ctest: a flake has its test and assertion, and replays" *
                                Needs{"ctest"} * doctest::test_suite("smoke")) {
  write("coin.c", "#include <assert.h>\n#include <time.h>\nint main() { assert(time(0) % 2); }");
  compile("coin", "coin.c");
  configure_cmake("add_test(flip ${CMAKE_SOURCE_DIR}/coin)\nadd_test(fine true)");
  CHECK(sweep("--seeds 8 --pack flip.pack -- ctest --test-dir build") == 1);
  CHECK(says("\n  flip   "));
  CHECK(says("coin.c:3: Assertion"));
  CHECK(says("2 tests: 1 failed, 1 passed"));
  CHECK(run(printed_command()) == 1);
  CHECK(outcomes("--seeds 1 -- env A=1 ctest --test-dir build -E flip") == "exit 0; fine passed");
  CHECK(outcomes("--seeds 1 --whole -- ctest --test-dir build -E flip") == "exit 0; ctest passed");
  write("build/last.xml", "mine");
  CHECK(sweep("--seeds 1 -- ctest --test-dir build -E flip --output-junit last.xml") == 0);
  CHECK(text_of("build/last.xml") == "mine");
  CHECK(sweep("-- ctest --test-dir build -R none") == 2);
  run("rm coin");
  CHECK(sweep("-- ctest --test-dir build") == 2);
  CHECK(says("build it first"));
  CHECK(run("$Q replay flip.pack") == 1);
}

TEST_CASE_FIXTURE(Declared, "ctest: the properties of a test hold" * Needs{"ctest"}) {
  configure_cmake(R"(function(script name text)
      add_test(NAME ${name} COMMAND sh -c ${text})
      set_tests_properties(${name} PROPERTIES ${ARGN})
    endfunction()
    script(code "exit 9" SKIP_RETURN_CODE 9)
    script(db_down "rm db" FIXTURES_CLEANUP db)
    script(db_up "touch db" FIXTURES_SETUP db)
    script(db_use "test -e db" FIXTURES_REQUIRED db)
    script(exits "exit 9" SKIP_RETURN_CODE 9 WILL_FAIL ON)
    script(must+fail "false" WILL_FAIL ON)
    script(old "false" DISABLED ON)
    script(place "test -f \"$FILE\"" ENVIRONMENT FILE=CMakeLists.txt
           WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
    script(prints "echo bad" PASS_REGULAR_EXPRESSION good)
    script(skips "echo [SKIP]" SKIP_REGULAR_EXPRESSION SKIP)
    script(slow "sleep 9" TIMEOUT 5))");
  CHECK(outcomes("--seeds 1 -- ctest --test-dir build") ==
        "exit 1; code skipped (exit code 9); db_down passed; db_up passed; db_use passed; "
        "exits skipped (5 - exits (Skipped)); must+fail passed; place passed; prints failed; skips "
        "skipped ([SKIP]); slow failed");
  CHECK(says("not swept: 1 disabled test"));
}

TEST_CASE_FIXTURE(Declared, "ctest: a preset holds, and a test that needs another is told so" *
                                Needs{"ctest"}) {
  write("CMakePresets.json", R"({"version": 3,
      "configurePresets": [{"name": "ci", "binaryDir": "build"}],
      "testPresets": [{"name": "ci", "configurePreset": "ci", "environment": {"MODE": "ci"}}]})");
  configure_cmake("add_test(packs touch a)\nadd_test(unpacks rm a)\nadd_test(mode printenv MODE)");
  CHECK(outcomes("--seeds 1 --sarif sarif -- ctest --preset ci") ==
        "exit 1; mode passed; packs passed; unpacks failed");
  CHECK(says("passes as it was typed"));
  CHECK(text_of("sarif").find(R"("uri": "CMakeLists.txt")") != std::string::npos);
  CHECK(outcomes("--seeds 1 -- ctest --test-dir build -R unpacks") == "exit 1; unpacks failed");
  CHECK_FALSE(mentions("passes as it was typed"));
}

TEST_CASE_FIXTURE(Declared,
                  "ctest: behind a fixture, a known failure hides no other" * Needs{"ctest"}) {
  configure_cmake(R"(add_test(up true)
    add_test(orders sh ../orders.sh)
    add_test(down true)
    set_tests_properties(up PROPERTIES FIXTURES_SETUP db)
    set_tests_properties(orders PROPERTIES FIXTURES_REQUIRED db)
    set_tests_properties(down PROPERTIES FIXTURES_CLEANUP db))");
  run("mkdir kept");
  write("kept/late.json", R"({"check": "always_passes", "scenario": "orders", "seed": 0,
      "place": "orders: exit code 8: Errors while running CTest", "role": "orders",
      "grouping": 4, "version": "0.6.0", "known": true})");
  const auto sweep_script = [this](const std::string& script) {
    write("orders.sh", script);
    return sweep("--seeds 1 --json --failures kept -- ctest --test-dir build");
  };
  sweep_script("echo the report is late; exit 1");
  CHECK(nlohmann::json::parse(out).at("failures").at(0).at("known") == true);
  CHECK(nlohmann::json::parse(text_of("kept/late.json")).at("place") ==
        "orders: exit code 1: the report is late");
  REQUIRE(sweep_script("kill -SEGV $$") == 1);
  const std::string place = nlohmann::json::parse(out).at("failures").at(0).at("place");
  CHECK(place.starts_with("orders: Segmentation fault"));
}

TEST_CASE_FIXTURE(Declared, "ctest: the words after -- are the tests', and none runs for real" *
                                Needs{"ctest"}) {
  write("t.sh", "touch ran; test \"$*\" = '-R x -U -D'");
  configure_cmake(R"(add_test(plain sh ${CMAKE_SOURCE_DIR}/t.sh)
    add_test(by_ctest sh ${CMAKE_SOURCE_DIR}/t.sh)
    set_tests_properties(by_ctest PROPERTIES FAIL_REGULAR_EXPRESSION never))");
  CHECK(outcomes("--seeds 1 -- ctest --test-dir build -- -R x -U -D") ==
        "exit 0; by_ctest passed; plain passed");
  sweep("--seeds 1 -- ctest --test-dir build --output-log");  // it lacks its value
  CHECK_FALSE(std::filesystem::exists(path() / "build/ran"));
}

TEST_CASE_FIXTURE(Declared, "ctest: tests that --for leaves out have not passed" * Needs{"ctest"}) {
  configure_cmake("foreach(n RANGE 99)\nadd_test(t${n} /bin/true)\nendforeach()");
  CHECK(sweep("--for 1ms -- ctest --test-dir build") == 4);
  CHECK(says("could run; --for gives it more time"));
}

TEST_CASE_FIXTURE(Suites, "meson: it builds and selects, and its keywords hold" * Needs{"meson"}) {
  write("meson.build", R"(project('p')
    sh = find_program('sh')
    made = custom_target('made', output: 'made', command: ['touch', '@OUTPUT@'])
    test('built', sh, args: ['-c', 'test -f "$FILE"'], env: ['FILE=made'], depends: made)
    test('must', sh, args: ['-c', 'false'], should_fail: true)
    test('must', sh, args: ['-c', 'true'], should_fail: true)
    test('place', sh, args: ['-c', 'test -f meson.build'], workdir: meson.current_source_dir())
    test('skips', sh, args: ['-c', 'exit 77'])
    test('tap_cut', sh, args: ['-c', 'echo 1..2; echo ok'], protocol: 'tap')
    test('tap_right', sh, args: ['-c', 'echo 1..1; printf log >&2; echo ok'], protocol: 'tap')
    test('tap_wrong', sh, args: ['-c', 'echo not ok 1 sum'], protocol: 'tap'))");
  REQUIRE_MESSAGE(run("meson setup build") == 0, out);
  CHECK(outcomes("--seeds 1 -- meson test -C build") ==
        "exit 1; built passed; must passed; must #2 failed; place passed; skips skipped (exit code "
        "77); tap_cut failed; tap_right passed; tap_wrong failed");
  CHECK(outcomes("--seeds 1 -- meson test place", "cd build;") == "exit 0; place passed");
  CHECK(outcomes("--seeds 1 -- meson test -C build -- place") == "exit 0; place passed");
  CHECK(sweep("-- meson test -C none") == 2);
}

TEST_CASE_FIXTURE(Suites, "meson: it runs a test with an unknown keyword itself" * Needs{"meson"}) {
  // Before 1.11 the only such keyword is a protocol.
  write("meson.build", R"(project('p')
    sh = find_program('sh')
    is_new = meson.version().version_compare('>=1.11')
    more = is_new ? {'expected_exitcode': 2} : {'protocol': 'rust'}
    test('right[1]', sh, args: ['-c', is_new ? 'exit 2' : 'echo test a ... ok'], kwargs: more)
    test('wrong', sh, args: ['-c', 'echo test a ... FAILED'], kwargs: more))");
  REQUIRE_MESSAGE(run("meson setup build") == 0, out);
  const auto run_test = [this](const std::string& name) {
    return run("$Q run --seed 0 --test \"$(meson test -C build --no-rebuild --list | grep " + name +
               ")\" -- meson test -C build");
  };
  CHECK(run_test("right") == 0);
  CHECK(run_test("wrong") == 1);
  CHECK(says("the test fails: exit code 0"));
}

}  // namespace declared_tests_test
