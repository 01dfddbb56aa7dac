// The values that the nodes of a compose file get. If docker-compose is installed, `init` uses it,
// and the expected values are checked against it. Otherwise a script gives those values.
#include <nlohmann/json.hpp>

#include "sim/program/system/compose_forms_fixture.h"
#include "sim/program/system/interpolation.h"
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::compose_values_test {

using Json = nlohmann::json;

struct ComposeValues : Programs {
  ComposeValues() {
    has_compose = run("docker-compose version --short | grep -v '^1[.]'") == 0;
    write("show.sh",
          "#!/bin/sh\n{ env; for word; do echo \"[$word]\"; done; } >/data/shown\n"
          "exec sleep 9999\n");
    run("chmod +x show.sh; mkdir tools");
    make_root_for_host();
  }

  static Json project_of(const Json& service) { return {{"services", {{"db", service}}}}; }

  // `given` has the keys that Compose makes of the service `written`.
  void init(Json written, Json given, const std::string& options = "") {
    written["image"] = given["image"] = "./root";
    write("compose.yaml", project_of(written).dump());
    if (has_compose) {
      REQUIRE_MESSAGE(run(shell + " docker-compose config --format json") == 0, err);
      const Json real = Json::parse(out).at("services").at("db");
      for (const auto& [key, value] : given.items()) CHECK(real.at(key) == value);
    } else {
      written.merge_patch(overriding);
      write("written", project_of(written).dump());
      write("given", project_of(given).dump());
      write("tools/docker", R"(#!/bin/sh
          case $* in *--no-interpolate) cat written;; *) cat given;; esac)");
      run("chmod +x tools/docker");
    }
    REQUIRE_MESSAGE(run("rm -f system.json; PATH=$PWD/tools:$PATH " + shell +
                        " $Q init compose.yaml " + options) == 0,
                    err);
    Json system = Json::parse(text_of("system.json"));
    Json& role = system["roles"]["db"];
    role["mounts"] = {{"/usr", "/usr"}};
    role["volumes"] = {"/data"};
    std::string words = role.value("run", "{entrypoint}");
    role["run"] = words.replace(0, words.find('}') + 1, "{here}/show.sh");
    system["finally"] = "true";
    write("system.json", system.dump());
  }

  // Returns the node's variables, and then each of its arguments in brackets.
  std::string shown() {
    REQUIRE_MESSAGE(
        run("rm -rf files; " + shell + " $Q replay calm system.json --files files") == 0, out, err);
    return '\n' + text_of("files/db-1/data/shown");
  }
  bool gets(const std::string& lines) {
    const std::string all = shown();
    if (all.find('\n' + lines + '\n') == all.npos) MESSAGE(all);
    return all.find('\n' + lines + '\n') != all.npos;
  }

  bool has_compose = false;
  std::string shell;                 // variables for each command
  Json overriding = Json::object();  // what other files add to the service
};

TEST_CASE_FIXTURE(ComposeValues, "compose values: a node gets what Compose makes of each form") {
  Json written, given;
  for (const auto& [form, value] : kComposeForms) {
    const std::string name = 'V' + std::to_string(written.size());
    written[name] = form;
    given[name] = with_double_dollars(value);
  }
  shell = "env -u LINES -u MODE SHELLS=shell BOTH=shell";
  write(".env", kDotenvOfForms);
  init({{"environment", written}}, {{"environment", given}});
  CHECK_FALSE(std::filesystem::exists(path() / ".quorate-secrets"));
  const std::string all = shown();
  for (int nth = 0; const auto& [form, value] : kComposeForms) {
    CHECK_MESSAGE(all.find("\nV" + std::to_string(nth++) + '=' + value + '\n') != all.npos,
                  std::string(form), all);
  }

  for (const std::string line : kRefusedLines) {
    write(".env", "ONE=1\n" + line + '\n');
    CHECK_MESSAGE((run("$Q replay calm system.json") == 2 && says(".env, line 2")), line);
    if (has_compose)
      CHECK_MESSAGE(run("docker-compose config 2>&1 | grep 'failed to read'") == 0, line);
  }
}

TEST_CASE_FIXTURE(ComposeValues, "compose values: a default is not frozen, and needs no .env") {
  std::string at_init;
  SUBCASE("if .env had the same value") { write(".env", "SYNC=" + (at_init = "always")); }
  SUBCASE("if it had another") { write(".env", "SYNC=" + (at_init = "never")); }
  SUBCASE("if there was none") { at_init = "always"; }
  init({{"environment", {{"SYNC", "${SYNC:-always}"}}}}, {{"environment", {{"SYNC", at_init}}}});
  write(".env", "SYNC=${SYNC_MODE:-rarely}\n");
  CHECK(gets("SYNC=rarely"));
  run("rm .env");
  CHECK(gets("SYNC=always"));
  CHECK(err.find(".env") == std::string::npos);
  shell = "SYNC=often";
  CHECK((gets("SYNC=often") && says("SYNC comes from your shell")));
}

TEST_CASE_FIXTURE(ComposeValues, "compose values: a variable that was set must stay set") {
  write(".env", "PW=one\nBARE=two\n");
  init({{"environment", {"URL=p://${PW}@db${OPTIONAL}", "BARE"}}},
       {{"environment", {{"URL", "p://one@db"}, {"BARE", "two"}}}});
  write(".env", "PW=three\nBARE=four\nOPTIONAL=/x\n");
  CHECK((gets("URL=p://three@db/x") && gets("BARE=four")));
  write(".env", "BARE=four\n");
  CHECK((run("$Q replay calm system.json") == 2 && says("does not set PW")));
  run("rm .env");
  CHECK((run("$Q replay calm system.json") == 2 && says("no file \".env\"")));
  shell = "PW=five BARE=six";
  CHECK(gets("URL=p://five@db"));
}

TEST_CASE_FIXTURE(ComposeValues,
                  "compose values: a command has as many words as Compose gives it") {
  init({{"command", R"(serve ${FLAGS:--a -b} "${NAME:-x y}" --say="\"$$1\" ${NAME:-x y}" $MORE)"}},
       {{"command", {"serve", "-a", "-b", "x y", "--say=\"$$1\" x y"}}});
  CHECK(gets("[serve]\n[-a]\n[-b]\n[x y]\n[--say=\"$1\" x y]"));
  write(".env", "FLAGS=-c\nNAME=z\nMORE=one 'two three'\n");
  CHECK(shown().ends_with("[serve]\n[-c]\n[z]\n[--say=\"$1\" z]\n[one]\n[two three]\n"));
}

TEST_CASE_FIXTURE(ComposeValues, "compose values: each command reads a service's `env_file`") {
  write(".env", "BASE=one\n");
  write("a.conf", "URL=p://${BASE}\nLEVEL=low\nDEBUG=true\n");
  write("b.conf", "LEVEL: high\n");
  shell = "LEVEL=shell";
  init({{"env_file", {"a.conf", "b.conf"}}},
       {{"environment", {{"URL", "p://one"}, {"LEVEL", "high"}, {"DEBUG", "true"}}}});
  write(".env", "BASE=madeup-two\n");
  write("b.conf", "LEVEL: higher\n");
  CHECK((gets("URL=p://madeup-two") && gets("LEVEL=higher")));
  CHECK(run("$Q replay calm system.json --exec 'sh -c \"echo $URL $LEVEL $DEBUG\"'") == 0);
  CHECK(says("{secret:URL} {secret:LEVEL} true"));
  for (const std::string file : {".env", "a.conf"}) {
    CHECK(run("mv " + file + " away; $Q replay calm system.json") == 2);
    CHECK(says("no file \"" + file));
    run("mv away " + file);
  }
}

TEST_CASE_FIXTURE(ComposeValues, "compose values: an optional `env_file` may come and go") {
  write("a.conf", "LEVEL=low\n");
  write("local.conf", "LEVEL=high\nFLAG=1\n");
  init({{"env_file", {"a.conf", {{"path", "local.conf"}, {"required", false}}}}},
       {{"environment", {{"LEVEL", "high"}, {"FLAG", "1"}}}});
  CHECK((gets("LEVEL=high") && gets("FLAG=1")));
  run("rm local.conf");
  CHECK((gets("LEVEL=low") && gets("FLAG=")));
}

TEST_CASE_FIXTURE(ComposeValues,
                  "compose values: a short one of the shell is hidden, but no default") {
  write("system.json",
        R"({"nodes": 1, "run": "sleep 999", "finally": "true", "secrets": {"A": ".env#${A:-none}",
      "B": ".env#${B:-always}"}, "env": {"A": "{secret:A}", "B": "{secret:B}"}})");
  CHECK(run("A=madeup B=always $Q replay calm system.json --exec 'sh -c \"echo $A $B\"'") == 0);
  CHECK(says("{secret:A} always"));
}

TEST_CASE_FIXTURE(ComposeValues,
                  "compose values: no value of an ignored file is in the system file" *
                      Needs{"git"}) {
  const std::string key = R"(madeup "\n$ key)";
  overriding = {
      {"environment", {{"KEY", with_double_dollars(key)}, {"URL", "p://madeup@${PEER:-db}"}}},
      {"command", {"serve", "--password", "madeup-word", "--token=madeup-token"}}};
  write("compose.override.yaml", project_of(overriding).dump());
  run("git init -q; echo compose.override.yaml >.gitignore");
  init({{"environment", {{"OWN", "public"}}}, {"command", {"serve"}}},
       {{"environment",
         {{"KEY", with_double_dollars(key)}, {"OWN", "public"}, {"URL", "p://madeup@db"}}},
        {"command", overriding["command"]}});
  CHECK((out + err + text_of("system.json")).find("madeup") == std::string::npos);
  CHECK(run("grep public system.json && grep 'serve --password' system.json") == 0);
  run("stat -c %a .quorate-secrets; git status --short .quorate-secrets");
  CHECK(out == "700\n");
  write(".env", "PEER=other\n");
  CHECK((gets("KEY=" + key) && gets("URL=p://madeup@other") && gets("[madeup-word]")));
  CHECK(gets("[--token=madeup-token]"));
  CHECK(run("$Q replay calm system.json --exec 'echo is madeup-token'") == 0);
  CHECK(says("is {secret:db_command"));
}

TEST_CASE_FIXTURE(ComposeValues,
                  "compose values: git tells whether those of a further file are public" *
                      Needs{"git"}) {
  overriding = {{"environment",
                 {{"KEY", "madeup-key"},
                  {"TEXT", "it's \"a\" b\tc\nd"},
                  {"PYTHON", "3.1"},
                  {"MODE", "493"},
                  {"DAY", "2024-01-02 00:00:00 +0000 UTC"}}}};
  write("more.yaml", R"(services:
  db:
    environment:
      KEY: madeup-key
      PYTHON: 3.10
      MODE: 0755
      DAY: 2024-01-02
      TEXT: "it's \"a\"
        b\tc\nd"
)");
  const auto is_written = [this] {
    init({{"extends", {{"file", "more.yaml"}, {"service", "db"}}}}, overriding);
    CHECK(gets("KEY=madeup-key"));
    const std::string system = text_of("system.json");
    CHECK(system.contains("madeup-key") == !system.contains("secret:"));
    return system.contains("madeup-key");
  };
  CHECK(is_written());  // there is no repository
  run("git init -q");
  CHECK(is_written());
  write(".gitignore", "more.yaml\n");
  CHECK_FALSE(is_written());

  if (!has_compose) return;
  write("compose.yaml", "include: [more.yaml]\nservices: {api: {image: api, command: [shown]}}\n");
  REQUIRE_MESSAGE(
      run("echo '    image: db' >>more.yaml; rm system.json; $Q init compose.yaml") == 0, err);
  CHECK(run("grep shown system.json && ! grep madeup system.json") == 0);
}

TEST_CASE_FIXTURE(ComposeValues, "compose values: a pack has those that came from the shell") {
  if (!can_pack()) return;
  write("system.json", R"({"nodes": 1, "run": "sleep 999", "secrets": {"A": ".env#${A:-right}"},
      "finally": "test {secret:A} = right"})");
  const std::string replay = "QUORATE_CACHE=$PWD/cache $Q replay ";
  REQUIRE_MESSAGE(run("A=wrong " + replay + "calm system.json --pack p") == 1, err);
  CHECK(run(replay + "p") == 1);
}

}  // namespace quorate::sim::program::compose_values_test
