// A project's .env: who reads it, what results show of it, and what happens without it.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"
#include "sim/program/tests/sandbox_fixture.h"

namespace env_files_test {

using Json = nlohmann::json;

constexpr const char* kSettings =
    "DATABASE_URL=postgres://app:Madeup-5521@db/app\nPHRASE='madeup of some words'\n"
    "MODE=production\nDEBUG=true\nHOST=localhost\nDB_PORT=5432\nDATA=/var/lib/kv\n";

struct EnvFiles : Programs {
  EnvFiles() {
    write(".env", kSettings);
    write("s.json", R"({"about": "A restart.", "faults": [{"fault": "crash", "kills": true,
        "node": "node-1", "at_ms": 200, "restart_after_ms": 5}]})");
  }

  // The node runs `at_start`, and after a restart it exits with `message`.
  void make_node(const std::string& at_start, const std::string& message,
                 const std::string& more_keys = "") {
    write("node.sh", at_start + "\ntest -e lock && echo \"" + message +
                         "\" && exit 1\ntouch lock; sleep 9999\n");
    write("system.json",
          R"({"project": ".", "nodes": 1, "run": "sh node.sh", )" + kKnocks + more_keys + '}');
  }
  int sweep(const std::string& options) {
    return run("$Q sweep s.json system.json --seeds 1 --jobs 1 " + options);
  }
  // Returns the files in `all` that have a secret.
  std::string leaks() {
    run("grep -ril madeup all");
    return out;
  }
  // Saves the node's failure as known, with the `message` and `wording` of release 0.9.0.
  void save_as_known(const std::string& message, const std::string& wording,
                     const std::string& match = "") {
    REQUIRE(run("rm -rf kept") == 0);
    REQUIRE(sweep("--failures kept") == 1);
    const auto file = std::filesystem::directory_iterator(path() / "kept")->path();
    Json saved = Json::parse(text_of(file));
    saved["known"] = true;
    saved["signature"]["message"] = message;
    saved["signature"]["wording"] = "exit code 1: " + wording;
    saved["place"] = "sh (node): exit code 1: " + message;
    if (!match.empty()) saved["match"] = match;
    write(file, saved.dump());
  }
  bool is_known() {
    sweep("--json --failures kept");
    const Json failures = Json::parse(out).at("failures");
    return failures.size() == 1 && failures.at(0).value("known", false);
  }
};

constexpr const char* kAllValues =
    "cannot lock $DATABASE_URL with $PHRASE: $MODE $DEBUG $HOST:$DB_PORT $DATA";
constexpr const char* kShown =
    "{secret:DATABASE_URL} with {secret:PHRASE}: {secret:MODE} true localhost:5432 {secret:DATA}";

TEST_CASE_FIXTURE(EnvFiles, "env files: results hide the long values, and show short settings") {
  SUBCASE("the program reads the file") { make_node(". ./.env", kAllValues); }
  SUBCASE("the program reads it in its own folder") {
    run("mkdir -p services/kv; mv .env services/kv/.env.local");
    make_node(". services/kv/.env.local", kAllValues);
  }
  SUBCASE("quorate reads it") { make_node("", kAllValues, R"(, "env_file": ".env")"); }
  run("mkdir all");
  REQUIRE(sweep("--shard 1/1 --results all/shards --pages all/pages >all/screen") == 1);
  REQUIRE(run("$Q merge all/shards --system system.json --failures all/kept --junit all/junit "
              "--sarif all/sarif --json >all/merged") == 1);
  CHECK(run("$Q replay s.json system.json --trace --logs all/logs | tee all/trace") == 0);
  CHECK(says(kShown));
  CHECK(leaks() == "");
}

TEST_CASE_FIXTURE(EnvFiles, "env files: so do those of a test that reads the file") {
  run("mkdir all tests; touch pyproject.toml");
  write("tests/t.sh", std::string(". ../.env; echo \"") + kAllValues + "\"; exit 1");
  REQUIRE(run("cd tests; $Q test --seeds 1 --jobs 1 --failures ../all/kept --results ../all/shards "
              "--pages ../all/pages --junit ../all/junit --sarif ../all/sarif -- sh t.sh "
              ">../all/screen") == 1);
  CHECK(text_of("all/junit").find(kShown) != std::string::npos);
  CHECK(leaks() == "");
}

TEST_CASE_FIXTURE(EnvFiles,
                  "env files: a password in the name of a source file is no part of its id") {
  run("touch pyproject.toml");
  write("t.sh", R"(printf "thread 'main' panicked at src/inventory.rs:4:5:\nempty\n"; exit 101)");
  const auto saved_name = [this] {
    run("rm -rf kept; $Q test --seeds 1 --jobs 1 --failures kept -- sh t.sh >screen; ls kept");
    return out;
  };
  const std::string without_secret = saved_name();
  REQUIRE(without_secret.ends_with(".json\n"));
  write(".env", "POSTGRES_PASSWORD=inventory\n");
  CHECK(saved_name() == without_secret);
  CHECK(run("grep 'inventory.rs:4: empty' screen") == 0);
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a report keeps its script, and neither has a secret") {
  if (!has_system_tools({"ip"}) || !can_make_namespaces()) return;
  write(".env", "TOKEN=madeup-token\n");
  make_node(". ./.env", "the server refuses $TOKEN again");
  REQUIRE(run("mkdir all; $Q replay s.json system.json --tries 1 --report all/bug.md") == 1);
  CHECK(leaks() == "");
  CHECK(run("bash all/bug.repro.sh") == 1);
}

TEST_CASE_FIXTURE(EnvFiles, "env files: hiding changes no run, and packs no file that is unread") {
  make_node("", "cannot lock madeup of some words");
  const auto digest = [this] {
    REQUIRE(run("$Q replay s.json system.json --json") == 1);
    return Json::parse(out).at("digest");
  };
  const Json with_secret = digest();
  CHECK(says("{secret:PHRASE}"));
  CHECK(run("QUORATE_CACHE=$PWD/.cache $Q replay s.json system.json --pack p") == 1);
  CHECK((out + err).find(".env") == std::string::npos);
  CHECK(err.find("these secrets") == std::string::npos);
  write(".env", "");
  CHECK(digest() == with_secret);
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a value that the system file has is not a secret") {
  make_node(". ./.env", "no $PHRASE", R"(, "env": {"PHRASE": "madeup of some words"})");
  CHECK(run("$Q replay s.json system.json") == 1);
  CHECK(says("no madeup of some words"));
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a failure that was saved with a secret stays known") {
  make_node(". ./.env", "cannot lock $DATABASE_URL with $PHRASE");
  save_as_known("cannot lock * with madeup of some words",
                "cannot lock postgres://app:Madeup-5521@db/app with madeup of some words");
  CHECK(is_known());
  CHECK(out.find("known_covers_more") == std::string::npos);
  save_as_known("cannot lock * with quite different words", "other words");
  CHECK_FALSE(is_known());
}

TEST_CASE_FIXTURE(EnvFiles, "env files: without .env, as in CI, a placeholder is only a guess") {
  REQUIRE(run("rm .env") == 0);
  const std::string hidden = "cannot lock {secret:PHRASE}";
  for (const std::string words : {"Acme", "a log"})
    for (const std::string match : {"", R"(lock \{secret:PHRASE\}$)"}) {
      make_node("", "cannot lock " + words);
      save_as_known(hidden, hidden, match);
      CHECK(is_known());
      CHECK((says("unset_placeholder") && says("the value of PHRASE")));
    }
  make_node("", "cannot open a log");
  save_as_known(hidden, hidden);
  CHECK_FALSE(is_known());
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a secret that has a value matches no other words") {
  const std::string hidden = "cannot open {secret:DATABASE_URL}";
  for (const std::string words : {"log", "the log"}) {
    make_node("", "cannot open " + words);
    save_as_known(hidden, hidden);
    CHECK_MESSAGE(!is_known(), words);
  }
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a failure that was saved without a setting stays known") {
  make_node("", "in $MODE no $DATA/log at $DB_PORT $DB_PORT for $HOST/$PHRASE",
            R"(, "env_file": ".env")");
  const std::string hidden =
      "in {secret:MODE} no {secret:DATA}/log at {secret:DB_PORT} {secret:DB_PORT} for "
      "{secret:HOST}/{secret:PHRASE}";
  save_as_known(hidden, hidden);
  CHECK(is_known());
  CHECK(out.find("known_covers_more") == std::string::npos);
  save_as_known("other words", "other words", R"(in \{secret:MODE\} no)");
  CHECK(is_known());
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a value of several lines arrives, and ${NAME} is named") {
  write(".env",
        "KEY=\"first line\nsecond line\"\nHOST=db\nPEER=http://${HOST}:1\nPLAIN='${HOST}'\n");
  make_node("", "", R"(, "env_file": ".env")");
  write("check.sh", R"(echo "$KEY" | wc -l; [ "$PEER" = 'http://${HOST}:1' ] && echo literal)");
  CHECK(run("$Q replay calm system.json --exec 'sh check.sh'") == 0);
  CHECK((says("2\n") && says("literal\n") && says(".env, line 4: ${HOST} is not expanded")));
  CHECK(err.find("line 5") == std::string::npos);
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a quote that is not closed is an error, with its line") {
  make_node("", "locked", R"(, "env_file": ".env")");
  for (const std::string lines : {"MODE=\"madeup\n", "MODE='madeup\nNAME='b'\n"}) {
    write(".env", "A=1\n" + lines);
    CHECK(run("$Q replay s.json system.json") == 2);
    CHECK((says(".env, line 2 can't be read") && !err.contains("madeup")));
  }
}

TEST_CASE_FIXTURE(EnvFiles, "env files: a missing one is an error, and fixes no saved failure") {
  std::string keys = R"(, "env_file": "named")", removal = "rm named";
  const std::string by_secret =
      R"(, "secrets": {"A": "named#LOCKS"}, "env": {"LOCKS": "{secret:A}"})";
  SUBCASE("the file of env_file") {}
  SUBCASE("the file of a secret") { keys = by_secret; }
  SUBCASE("a variable") { keys = by_secret, removal = "echo >named"; }
  write("named", "LOCKS=on\n");
  make_node("test -n \"$LOCKS\" || rm -f lock", "locked",
            keys + R"(, "allow": ["missing_env_file"])");
  REQUIRE(sweep("--failures kept") == 1);
  REQUIRE(run("cp -r kept before; " + removal) == 0);
  CHECK((sweep("--failures kept") == 2 && says("\"named\"")));
  CHECK(run("diff -r kept before") == 0);
}

TEST_CASE_FIXTURE(EnvFiles,
                  "env files: a named one is refused with its line, and a found one never") {
  write(".env", "A: one\nB=two\t# a comment\nBARE\n");
  make_node("", "", R"(, "env_file": ".env")");
  CHECK(run("BARE=three $Q replay calm system.json --exec 'echo [$A $B $BARE]'") == 0);
  CHECK(says("[one two three]"));
  write(".env", "A=1\n\nDB PASSWORD=madeup-word\n");
  CHECK((run("$Q replay calm system.json") == 2 && says(".env, line 3 can't be read")));
  CHECK(err.find("madeup") == std::string::npos);
  write("wide.env", std::string("\xFF\xFEW\0=\0m\0a\0d\0e\0u\0p\0-\0w\0", 22));
  write("sample.env", "A=shown-value\n");
  write(".env.example", "A=shown-value\n");
  make_node("", "no madeup-word, madeup-w or shown-value");
  CHECK(run("$Q replay s.json system.json") == 1);
  CHECK((says("or shown-value") && out.find("madeup") == std::string::npos));
}

TEST_CASE_FIXTURE(EnvFiles,
                  "env files: a variable that `secrets` declares is hidden, though it is short") {
  write(".env", "WORD=madeup\n");
  make_node("", "no $A", R"(, "secrets": {"A": ".env#WORD"}, "env": {"A": "{secret:A}"})");
  CHECK((run("$Q replay s.json system.json") == 1 && says("no {secret:A}")));
}

TEST_CASE_FIXTURE(EnvFiles,
                  "env files: `init` refers to a typed value of an ignored file" * Needs{"git"}) {
  write("local.env", "WORD=madeup-word\n");
  write("node.sh", "test \"$1\" = --password=madeup-word && echo ERROR: accepted; exit 1");
  run("git init -q; echo local.env >.gitignore; $Q init -- sh node.sh --password=madeup-word "
      "production");
  CHECK((says("accepted") && (out + err).find("madeup") == std::string::npos));
  const Json system = Json::parse(text_of("system.json"));
  CHECK(system.at("run") == "sh node.sh --password={secret:WORD} production");
  CHECK(system.at("secrets") == Json{{"WORD", "local.env#WORD"}});
  CHECK(run("$Q init --out open.json --not-secret WORD -- sh node.sh madeup-word; grep madeup "
            "open.json") == 0);
}

TEST_CASE_FIXTURE(EnvFiles, "env files: FILE#NAME needs only the line of that variable") {
  write(".envrc", "layout python3\nexport WORD=madeup-word\n");
  make_node("", "no $A", R"(, "secrets": {"A": ".envrc#WORD"}, "env": {"A": "{secret:A}"})");
  CHECK((run("$Q replay s.json system.json") == 1 && says("no {secret:A}")));
  write(".envrc", "layout python3\nexport WORD='madeup-word\n");
  CHECK((run("$Q replay s.json system.json") == 2 && says(".envrc, line 2 can't be read")));
}

TEST_CASE_FIXTURE(EnvFiles,
                  "env files: `init` copies no ignored value that has a $" * Needs{"git"}) {
  write(".env", "WORD=madeup$word\n");
  write("node.sh", "exit 1");
  const std::string init = "$Q init -- sh node.sh 'madeup$word'";
  CHECK((run("git init -q; echo .env >.gitignore; " + init) == 2 && says("NAME='VALUE'")));
  CHECK_FALSE(std::filesystem::exists(path() / "system.json"));
  write(".env", "WORD='madeup$word'\n");
  run(init);
  CHECK(Json::parse(text_of("system.json")).at("run") == "sh node.sh '{secret:WORD}'");
}

TEST_CASE_FIXTURE(EnvFiles, "env files: `init` takes no module for a secret" * Needs{"git"}) {
  write(".env", "DB=inventory\n");
  write("node.sh", "exit 1");
  run("git init -q; echo .env >.gitignore; $Q init -- sh node.sh -m inventory");
  CHECK(Json::parse(text_of("system.json")).at("run") == "sh node.sh -m inventory");
}

TEST_CASE_FIXTURE(EnvFiles, "env files: each command reads that of a compose project") {
  run("mkdir app");
  write("app/.env", "SYNC=always\nON=1\nPW=madeup-one\nURL=p://app:${PW}@db\n");
  write("app/compose.json", R"({"services": {"db": {"image": "kv", "command": ["sleep", "9999"],
      "environment": {"SYNC": "always", "WORKERS": "1", "URL": "p://app:madeup-one@db"}}}})");
  REQUIRE(run("$Q init app/compose.json && test ! -e .quorate-secrets") == 0);
  Json system = Json::parse(text_of("system.json"));
  CHECK(system.at("secrets") == Json{{"SYNC", "app/.env#${SYNC}"}, {"URL", "app/.env#${URL}"}});
  system["roles"]["db"].erase("image");
  system["roles"]["db"]["run"] = "sleep 9999";
  system["finally"] = "true";
  write("system.json", system.dump());
  write("app/.env", "SYNC=never\nON=0\nPW=madeup-two\nURL=p://app:${PW}@db\n");
  CHECK(
      run("$Q replay calm system.json --exec "
          "'sh -c \"echo $SYNC $WORKERS $URL; test $URL = p://app:madeup-two@db && echo new\"'") ==
      0);
  CHECK(says("never 1 {secret:URL}\nnew\n"));
}

TEST_CASE_FIXTURE(EnvFiles,
                  "env files: each word of a service's command follows its own variable") {
  write("compose.json", R"({"services": {"db": {"image": "kv",
      "command": ["kv", "production", "localhost"]}}})");
  REQUIRE(run("$Q init compose.json") == 0);
  CHECK(Json::parse(text_of("system.json"))["roles"]["db"]["run"] ==
        "{entrypoint} kv '{secret:MODE}' '{secret:HOST}'");
}

}  // namespace env_files_test
