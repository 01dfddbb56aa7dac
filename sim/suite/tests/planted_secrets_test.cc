// Plants a secret in each source, runs each command that writes, and searches all that it wrote.
#include <map>

#include "sim/harness/world/choice.h"
#include "sim/program/tests/sandbox_fixture.h"
#include "sim/suite/tests/suites_fixture.h"

namespace planted_secrets_test {

// A file, and its line around the secret. No name suggests a password.
struct Source {
  const char *file, *before, *after;
};

constexpr Source kFoundSources[] = {
    {".env", "ALPHA=", ""},
    {".env", "BRAVO: ", ""},
    {".env", "CHARLIE=\"", "\" # a comment"},
    {".env", "DELTA=", "\t# a comment"},
    {".env", "ECHO=postgres://app:", "@db/shop"},
    {".env.local", "FOXTROT=${UNSET:-", "}"},
    {"prod.env", "export GOLF='", "'"},
    {"services/api/.env", "HOTEL=", ""},
    {".envrc", "export PORT=1 INDIA=", "; export OTHER=2"},
    {".envrc", "set -x JULIET ", ""},
};
constexpr Source kSourcesOfSystem[] = {{"settings", "KILO=", ""},
                                       {"listed", "LIMA=", ""},
                                       {"whole", "", ""},
                                       {"composed", "MIKE=", ""}};

struct PlantedSecrets : Suites {
  // Each secret is a plain word, a phrase or a token, and the file `leak` has them all.
  void plant(unsigned seed, bool is_for_system) {
    std::uint64_t count = std::uint64_t{seed} << 32;
    const auto draw = [&] {
      const std::string_view letters[] = {"abcdefghijklmnopqrstuvwxyz", "aeiklmnost-",
                                          "ABCxyz0123456789_"};
      const std::string_view from = letters[quorate::mix(++count) % 3];
      std::string& secret = secrets.emplace_back("z");
      for (const std::uint64_t size = 8 + quorate::mix(++count) % 8; secret.size() < size;)
        secret += from[quorate::mix(++count) % from.size()];
      return secret;
    };
    secrets.clear();
    std::map<std::string, std::string> files;
    for (const auto& [file, before, after] : kFoundSources)
      files[file] += before + draw() + after + '\n';
    if (is_for_system)
      for (const auto& [file, before, after] : kSourcesOfSystem)
        files[file] += before + draw() + after + '\n';
    shell = "export NOVEMBER=" + draw();
    shell += " OSCAR=redis://:" + draw() + "@cache; ";
    for (const std::string& secret : secrets) files["leak"] += secret + ' ';
    run("rm -rf all project; mkdir -p all project/services/api; touch project/pyproject.toml");
    for (const auto& [file, text] : files) write("project/" + file, text);
  }

  // Runs quorate in the project. `words` has the folder for its files as $A.
  void fails(const std::string& words) {
    const std::string screen = "$A/screen" + std::to_string(++commands);
    const int code = run(shell + "A=$PWD/all; cd project; $Q " + words + " >" + screen +
                         " 2>&1; code=$?; cat " + screen + "; exit $code");
    REQUIRE_MESSAGE(code == 1, words, '\n', out);
  }

  void check_nothing_leaks(const std::string& report = "junit.xml") {
    for (const std::string& secret : secrets) {
      run("grep -rlF -- " + secret + " all");
      CHECK_MESSAGE(out == "", secret, " is the secret ", &secret - secrets.data());
    }
    // The programs have printed them, and the reports quote that.
    CHECK(run("grep -F '{secret:HOTEL}' all/" + report) == 0);
  }

  void write_all_formats(const std::string& sweep, const std::string& subject) {
    fails(sweep +
          " --seeds 1 --jobs 1 --details --failures $A/kept --results $A/shards --pages "
          "$A/pages --junit $A/junit.xml --sarif $A/sarif.json " +
          subject);
    fails("merge $A/shards --json --junit $A/merged.xml --failures $A/merged");
    fails("replay $A/kept/*.json --trace --details --picture $A/run.svg --page $A/run.html " +
          subject);
    fails("replay $A/kept/*.json --json " + subject);
    run(shell +
        "A=$PWD/all; cd project; for verb in shrink why; do $Q $verb $A/kept/*.json --for 1s " +
        subject + " >$A/$verb 2>&1; done");
  }

  std::vector<std::string> secrets;
  std::string shell;
  int commands = 0;
};

TEST_CASE_FIXTURE(PlantedSecrets, "planted secrets: no output of a test has one") {
  for (unsigned seed = 1; seed <= (is_thorough() ? 10 : 1); ++seed) {
    CAPTURE(seed);
    plant(seed, /*is_for_system=*/false);
    write("project/t.sh", "echo \"login failed: $(cat leak)\"; exit 1");
    write_all_formats("test", "-- sh t.sh --all=\"$(cat leak)\" $(cat leak)");
    check_nothing_leaks();
  }
}

TEST_CASE_FIXTURE(PlantedSecrets, "planted secrets: no output of a system has one") {
  for (unsigned seed = 1; seed <= (is_thorough() ? 10 : 1); ++seed) {
    CAPTURE(seed);
    plant(seed, /*is_for_system=*/true);
    write("project/node.sh", R"sh(test -e lock && echo "login failed: $(cat leak)" && exit 1
        touch lock; sync; for word in $(cat leak); do echo "HI $word" >/dev/udp/node-2/9; done
        echo "uses $(cat leak)"; sleep 9999)sh");
    write("project/system.json", R"({"project": ".", "nodes": 2, "run": "bash node.sh {address}",
        "env_file": "settings", "secrets": {"A": "listed#LIMA", "B": "whole",
          "C": "composed#${MIKE}", "D": "composed#${NOVEMBER}",
          "E": "composed#${OSCAR:-none}"}, )" +
                                     kKnocks + '}');
    write("project/s.json", R"({"about": "A restart.", "faults": [{"fault": "crash", "kills": true,
        "node": "node-1", "at_ms": 200, "restart_after_ms": 5}]})");
    write_all_formats("sweep s.json", "system.json");
    fails("replay s.json system.json --logs $A/logs");
    CHECK(
        run(shell +
            "cd project; $Q replay s.json system.json --exec 'cat leak' --at 100ms >../all/exec") ==
        0);
    if (has_system_tools({"ip"}) && can_make_namespaces())
      fails("replay s.json system.json --tries 1 --report $A/bug.md");
    check_nothing_leaks();
  }
}

TEST_CASE_FIXTURE(PlantedSecrets, "planted secrets: nor has that of a system on the command line") {
  plant(1, /*is_for_system=*/false);
  write("project/node.sh", "echo \"login failed: $*\"; sleep 0.5; exit 1");
  run(shell +
      "cd project; $Q sweep calm --seeds 1 --jobs 1 --junit ../all/junit.xml --pages ../all/pages "
      "--results ../all/shards --nodes 1 --client resp://{address}:1 --run \"sh ./node.sh $(cat "
      "leak)\" >../all/screen 2>&1");
  CHECK(run("grep 'need these variables.*NOVEMBER' all/screen && grep -F '\"$NOVEMBER\"' "
            "all/screen") == 0);
  check_nothing_leaks("screen");
}

TEST_CASE_FIXTURE(PlantedSecrets,
                  "planted secrets: the parameter of a test has no password" * Needs{"pytest-3"}) {
  plant(1, /*is_for_system=*/false);
  shell += "export API_TOKEN=" + secrets.emplace_back("madeup-token") + " STAGE=development; ";
  write("project/test_it.py", R"(import os, pytest
values = [os.environ[name] for name in ("OSCAR", "API_TOKEN", "STAGE")]
values += [line[5:-1] for line in open(".env") if line.startswith("ECHO=")]
@pytest.mark.parametrize("value", ["+".join(values)])
def test_login(value): raise RuntimeError(open("leak").read()))");
  write_all_formats("test", "-- pytest-3 -p no:cacheprovider test_it.py");
  check_nothing_leaks();
  CHECK(run("grep -F '+{secret:API_TOKEN}+development+{secret:ECHO}]' all/junit.xml") == 0);
}

TEST_CASE_FIXTURE(Suites, "planted secrets: a saved test keeps its name" * Needs{"pytest-3"}) {
  write("test_it.py", R"(import pytest
@pytest.mark.parametrize("url", ["p://app:madeup@db"])
def test_parse(url): assert False)");
  const std::string test = " $Q test --seeds 1 --jobs 1 --failures kept -- pytest-3 test_it.py";
  REQUIRE(run(test) == 1);
  REQUIRE(run("URL=p://app:madeup@db" + test) == 1);
  run("ls kept/*.json | wc -l");
  CHECK(out == "1\n");
}

TEST_CASE_FIXTURE(PlantedSecrets, "planted secrets: a report cuts no line amid one") {
  if (!has_system_tools({"ip"}) || !can_make_namespaces()) return;
  write(".env", "TOKEN=madeup-" + std::string(400, 'z') + '\n');
  write("node.sh", R"sh(. ./.env; test -e lock && echo "error: bad token $TOKEN" && exit 1
      touch lock; sync; sleep 9999)sh");
  write("system.json", R"({"project": ".", "nodes": 2, "run": "bash node.sh", )" + kKnocks + '}');
  write("s.json", R"({"about": "A restart.", "faults": [{"fault": "crash", "kills": true,
      "node": "node-1", "at_ms": 200, "restart_after_ms": 5}]})");
  REQUIRE(run("$Q replay s.json system.json --tries 1 --report bug.md") == 1);
  CHECK(run("grep -F 'bad token {secret:TOKEN}' bug.md") == 0);
  CHECK_MESSAGE(run("grep madeup bug.*") == 1, out);
}

TEST_CASE_FIXTURE(Suites, "planted secrets: a printed command names its variables, and works") {
  run("mkdir inventory; echo APP=inventory >.env");
  write("inventory/t.sh", R"(test "$1" != --token=madeup-token)");
  const std::string shell = "export API_TOKEN=madeup-token; ";
  REQUIRE(run(shell + "$Q test --seeds 1 --jobs 1 -- sh inventory/t.sh --token=$API_TOKEN") == 1);
  CHECK(says("need these variables in your shell: API_TOKEN\n"));
  const std::string command = printed_command();
  CHECK(command.ends_with(R"( -- sh inventory/t.sh --token="$API_TOKEN")"));
  CHECK(run(shell + command) == 1);
  CHECK((run(command) == 2 && says("needs the variable API_TOKEN")));
  CHECK(run("$Q run --test t --variables 0000,API_TOKEN -- ./no-such-program") == 2);
  CHECK(says("needs the variable API_TOKEN"));
}

TEST_CASE_FIXTURE(Suites, "planted secrets: the name of a folder or of a module is none") {
  run("mkdir inventory; touch inventory/main.py; echo 'exit 1' >t.sh");
  const std::string words = " -- sh t.sh inventory inventory.main:app -m unittest";
  REQUIRE(run("PROJECT=inventory JOB=unittest $Q test --seeds 1 --jobs 1" + words) == 1);
  CHECK(printed_command().ends_with(words));
}

TEST_CASE_FIXTURE(Suites, "planted secrets: shards may have an argument under different names") {
  write("t.sh", "exit 0");
  const std::string test = " $Q test --seeds 2 --jobs 1 --results shards --shard ";
  REQUIRE(run("STAGE=integration" + test + "1/2 -- sh t.sh integration") == 0);
  REQUIRE(run("JOB=integration" + test + "2/2 -- sh t.sh integration") == 0);
  CHECK_MESSAGE(run("$Q merge shards") == 0, err);
  REQUIRE(run("JOB=acceptance" + test + "2/2 -- sh t.sh acceptance") == 0);
  CHECK(run("$Q merge shards") == 2);
}

TEST_CASE_FIXTURE(Suites,
                  "planted secrets: a typed URL's password is hidden, and a pack's argument") {
  write("t.sh", R"(echo "login failed: $*"; exit 1)");
  const std::string shell = "export QUORATE_CACHE=$PWD/cache API_TOKEN=madeup-token; ",
                    test = shell + "$Q test --seeds 1 --jobs 1 ",
                    words = " -- sh t.sh $API_TOKEN p://app:madeup-word@db";
  REQUIRE(run(test + words) == 1);
  CHECK((says(R"(app:"$URL_PASSWORD"@db)") && (out + err).find("madeup") == std::string::npos));
  if (!can_pack()) return;
  write(".env", "PIN=madeup7\n");
  REQUIRE(run(test + "--pack p" + words + " madeup7") == 1);
  CHECK(run("rm .env; QUORATE_CACHE=$PWD/cache $Q replay p") == 1);
  CHECK_MESSAGE((out + err).find("madeup") == std::string::npos, out, err);
  CHECK(run("QUORATE_CACHE=$PWD/cache $Q replay p --json") == 1);
  CHECK_MESSAGE((out + err).find("madeup") == std::string::npos, out, err);
  REQUIRE(run("export DB=p://app:madeup-word@db; " + test + "--pack q -- sh t.sh $DB") == 1);
  CHECK_MESSAGE(run("QUORATE_CACHE=$PWD/cache $Q replay q") == 1, err);
}

TEST_CASE_FIXTURE(Suites, "planted secrets: only its owner may read a copy of a private file") {
  write("t.sh", "cat .env >copy; exit 1");
  REQUIRE(run("umask 022; echo A=b >.env; $Q run --test sh --files files -- sh t.sh") == 1);
  run("stat -c %a files");
  CHECK(out == "700\n");
  if (!can_pack()) return;
  REQUIRE(
      run("umask 022; QUORATE_CACHE=$PWD/cache $Q test --seeds 1 --jobs 1 --pack p -- sh t.sh") ==
      1);
  run("stat -c %a p");
  CHECK(out == "600\n");
}

}  // namespace planted_secrets_test
