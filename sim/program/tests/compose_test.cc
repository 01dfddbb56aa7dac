// `quorate init` with a compose file.
#include <nlohmann/json.hpp>

#include "sim/program/tests/images_fixture.h"

namespace quorate::sim::program::compose_test {

using Json = nlohmann::json;

// In the form that `docker compose config --format json` writes.
constexpr const char* kProject = R"json({"name": "shop", "services": {
  "Migrate.x": {"build": {"context": "HERE"}, "entrypoint": [],
             "command": ["sh", "-c", "echo 'a b'"],
                "depends_on": {"db": {"condition": "service_healthy"}}},
  "api": {"build": {"context": "HERE"}, "command": ["--id", "{id}"], "entrypoint": null,
          "depends_on": {"Migrate.x": {"condition": "service_completed_successfully"}},
          "deploy": {"replicas": 2, "resources": {"limits": {"memory": "1"}}, "placement": {}},
          "links": ["db:database"], "networks": {"default": {"aliases": ["www"]}}, "user": "app",
          "ports": [{"target": 80}], "cap_add": ["NET_ADMIN"],
          "volumes": [{"type": "volume", "source": "data", "target": "/data"}]},
  "db": {"image": "postgres:17", "restart": "unless-stopped",
             "environment": {"PW": "s3cr$$t", "NONE": null},
         "healthcheck": {"test": ["CMD-SHELL", "pg_isready -U $$USER"], "interval": "5s"},
         "configs": [{"source": "note", "target": "/note"}],
             "secrets": [{"source": "pw", "target": "pw"}],
         "volumes": [{"type": "volume", "source": "data", "target": "/var/lib/postgresql/data"},
                     {"type": "bind", "source": "HERE/s.json", "target": "/etc/s",
             "read_only": true}]}},
  "configs": {"note": {"content": "hi $${x}"}}, "secrets": {"pw": {"file": "HERE/s.json"}}})json";

struct Compose : Programs {
  Compose() { write("s.json", R"({"about": "A test."})"); }
  int init(const std::string& project) {
    write("compose.json", project);
    return run(
        "sed -i \"s|HERE|$PWD|g\" compose.json; rm -f system.json; COLUMNS=999 $Q init "
        "compose.json");
  }
};

TEST_CASE_FIXTURE(Compose, "compose: each service becomes a role") {
  REQUIRE(init(kProject) == 0);
  Json system = Json::parse(text_of("system.json"));
  CHECK(system["roles"]["db"]["run"].get<std::string>().ends_with("sh {entrypoint} {cmd}"));
  system["roles"]["db"].erase("run");
  CHECK(system == Json::parse(R"json({"clients_ask": "api", "roles": {
      "migrate_x": {"image": "shop-Migrate.x", "run": "sh -c 'echo '\\''a b'\\'''",
             "after": ["db"], "once": true},
      "api": {"image": "shop-api", "run": "{entrypoint} --id '{\\id}'", "user": "app",
             "volumes": ["/data"],
              "after": ["migrate_x"], "nodes": 2},
      "db": {"image": "postgres:17", "env": {"PW": "s3cr$t"},
             "ready": "/bin/sh -c 'pg_isready -U $USER'",
             "mounts": {"/etc/s": "s.json", "/run/secrets/pw": "s.json"},
             "files": {"/note": "hi ${x}"},
             "volumes": ["/var/lib/postgresql/data"], "restarts": true,
             "without": ["power_loss", "disk_full"]}},
      "files": {"/etc/hosts": ["{address:migrate_x-1} Migrate.x", "{address:db-1} database",
                               "{address:api-1} www", "{address:api-2} www"]}})json"));
}

TEST_CASE_FIXTURE(Compose, "compose: what is not carried over is listed, and no value is printed") {
  REQUIRE(init(kProject) == 0);
  for (const char* const words :
       {"cap_add of api", "ports of api", "deploy.resources of api", "healthcheck.interval of db",
        "the volume data of api, db", "docker compose build", "\"finally\""})
    CHECK(says(words));
  CHECK((out + err).find("s3cr") == std::string::npos);
  CHECK(run("$Q init compose.json") == 2);  // it overwrites nothing
}

TEST_CASE_FIXTURE(Compose, "compose: so is a key that is carried over only in part") {
  REQUIRE(init(R"({"services": {
      "a": {"image": "postgrest/postgrest:12", "restart": "on-failure:3",
             "healthcheck": {"test": ["NONE"]},
            "volumes": [{"type": "tmpfs", "target": "/run"},
             {"type": "bind", "source": "HERE", "target": "/in"}]},
      "b": {"image": "redis-worker", "depends_on": {"off": {}},
            "volumes": [{"type": "bind", "source": "HERE", "target": "/out", "read_only": true}]},
      "c": {"image": "c", "scale": 2,
             "volumes": [{"type": "volume", "source": "v", "target": "/v"}]},
      "off": {"image": "off", "deploy": {"replicas": 0}}}})") == 0);
  for (const char* const words :
       {"on-failure of a", "healthcheck.disable of a", "volumes.read_only of b",
        "the volume . of a, b", "the volume v of c", "every key of off"})
    CHECK(says(words));
  CHECK(run("grep -E 'without|off|postmaster' system.json") == 1);
}

TEST_CASE_FIXTURE(Compose, "compose: a dependency is also known by the name of its service") {
  REQUIRE(init(R"({"services": {"redis": {"image": "redislabs/redismod"},
                                "redis-worker": {"image": "worker"}}})") == 0);
  CHECK(run("test $(grep -c power_loss system.json) = 1") == 0);
}

TEST_CASE_FIXTURE(Compose, "compose: the primary of numbered replicas is no dependency") {
  REQUIRE(init(R"({"services": {"master": {"image": "redis"}, "db": {"image": "mysql"},
      "replica1": {"image": "redis"}, "replica2": {"image": "redis"}}})") == 0);
  const Json roles = Json::parse(text_of("system.json"))["roles"];
  CHECK_FALSE(roles["master"].contains("without"));
  CHECK(roles["db"].contains("without"));
}

TEST_CASE_FIXTURE(Compose, "compose: a file in another form is refused") {
  CHECK(init(R"({"roles": {}})") == 2);
  CHECK(init(R"({"services": {"a": {"image": "a", "environment": ["A=1"]}}})") == 2);
  CHECK(says("/services/a/environment: this is not as `docker compose config"));
}

TEST_CASE_FIXTURE(Compose, "compose: YAML is read by docker's own tool") {
  write("compose.yaml", "services: {a: {image: b}}");
  run("mkdir tools");
  const std::string init = "PATH=$PWD/tools $Q init compose.yaml";
  CHECK(run(init) == 2);
  CHECK(says("docker compose config --format json"));
  write("tools/docker-compose", R"(#!/bin/sh
      [ "$1" = version ] || [ "$*" = '--file compose.yaml config --format json' ] &&
             echo '{"services": {"a": {"image": "b"}}}')");
  CHECK(run("chmod +x tools/*; " + init) == 0);
  CHECK(Json::parse(text_of("system.json"))["roles"]["a"]["image"] == "b");
}

TEST_CASE_FIXTURE(Compose, "compose: if all services have profiles, the error names them") {
  write("compose.yaml",
        "services: {db: {image: a, profiles: [data]}, web: {image: b, profiles: [front]}}");
  write("docker-compose", R"(#!/bin/sh
      case $* in *'config --profiles') echo data; echo front;; *) echo '{"services": {}}';; esac)");
  CHECK(run("chmod +x docker-compose; PATH=$PWD $Q init compose.yaml") == 2);
  CHECK((says("COMPOSE_PROFILES") && says("data,front")));
  CHECK((init(R"({"services": {}})") == 2 && says("COMPOSE_PROFILES")));
  CHECK(init(R"({"services": {"db": {"image": "a", "profiles": ["data"]}}})") == 0);
  CHECK(out.find("profiles of") == std::string::npos);
}

TEST_CASE_FIXTURE(Compose, "compose: an image that one service builds is not pulled for another") {
  REQUIRE(init(R"({"services": {"admin": {"image": "adminer:4"}, "cron": {"image": "shop"},
      "web": {"image": "shop", "build": {"context": "HERE"}}, "worker": {"image": "shop"}}})") ==
          0);
  CHECK((says("pull adminer:4, or") && says("Build shop with")));
}

TEST_CASE_FIXTURE(Compose, "compose: an override file counts, and outside values stay outside") {
  // The tool's answers are in the forms of Compose 5.
  write("resolved",
        R"json({"services": {"a": {"image": "x", "command": ["sh", "-c", "x hush$$1 $$y"],
      "environment": {"FILE": "hush2", "OWN": "a$$b", "SH": "hush3", "URL": "p://hush$$1@h:80"},
      "healthcheck": {"test": ["CMD-SHELL", "ping hush$$1"]}, "configs": [{"source": "c"}]}},
      "configs": {"c": {"content": "a hush$$1"}}})json");
  write("written", R"json({"services": {"a": {"image": "x", "command": "sh -c 'x ${PW} $$y'",
      "environment": ["URL=p://${PW:?no}@h:${PORT:-80}", "SH", "OWN=a$$b"],
      "healthcheck": {"test": "ping $PW"}}}, "configs": {"c": {"content": "a ${PW}"}}})json");
  write("docker-compose", R"(#!/bin/sh
      case $* in *--no-interpolate) /bin/cat written;;
                 '--file compose.yaml --file compose.override.yaml '*) /bin/cat resolved;; esac)");
  run("chmod +x docker-compose; echo 'services:' | tee compose.yaml compose.override.yaml");
  const std::string init = "PATH=$PWD PW='hush$1' SH=hush3 COLUMNS=999 $Q init ";
  REQUIRE(run(init + "compose.yaml") == 0);
  CHECK((says("and compose.override.yaml") && says("does: PORT, PW, PW_2, SH.") &&
         says("ignores: FILE.")));
  CHECK((out + err + text_of("system.json")).find("hush") == std::string::npos);
  CHECK(Json::parse(text_of("system.json"))["roles"]["a"] == Json::parse(R"json({"image": "x",
      "run": "{entrypoint} sh -c 'x {secret:PW} $y'", "ready": "/bin/sh -c 'ping {secret:PW}'",
      "env": {"FILE": "{secret:FILE}", "OWN": "a$b", "SH": "{secret:SH}",
              "URL": "p://{secret:PW_2}@h:{secret:PORT}"},
              "files": {"/c": "a {secret:PW}"}})json"));
  run("cd .quorate-secrets; stat -c %a .; cat .gitignore system.env");
  CHECK(out == "700\n*\nFILE=\"hush2\"\n");

  write(".env", "# For development.\r\nCOMPOSE_FILE=compose.yaml:dev.yaml\r\n");
  REQUIRE(run(init + "--out open.json --not-secret PW,SH,PORT,TYPO compose.yaml") == 0);
  CHECK(says("has the name \"TYPO\""));
  CHECK(says("COMPOSE_FILE is set, but was ignored"));
  const Json open = Json::parse(text_of("open.json"));
  CHECK(open["secrets"] == Json{{"FILE", ".env,.quorate-secrets/open.env#FILE"}});
  CHECK(open["roles"]["a"]["env"]["URL"] == "p://hush$1@h:80");
}

TEST_CASE_FIXTURE(Compose, "compose: numbered services of one image are one role") {
  REQUIRE(init(R"({"services": {"admin": {"image": "adminer", "ports": [{"target": 80}]},
      "kv1": {"image": "etcd", "environment": {"ALL": "x", "ID": "1"}},
      "kv2": {"image": "etcd", "environment": {"ALL": "x", "ID": "2"}, "hostname": "two",
              "depends_on": {"kv1": {"condition": "service_healthy"}}},
      "v1": {"image": "redis:6"}, "v2": {"image": "redis:7"}}})") == 0);
  const Json system = Json::parse(text_of("system.json"));
  CHECK(system["roles"].size() == 4);
  CHECK(system["roles"]["kv"] == Json::parse(R"({"image": "etcd", "nodes": 2, "env": {"ALL": "x"},
      "node-1": {"hostname": "kv1", "env": {"ID": "1"}},
      "node-2": {"hostname": "two", "env": {"ID": "2"}}})"));
  CHECK(system["files"]["/etc/hosts"] == Json::array({"{address:kv-2} kv2"}));
  CHECK((says("kv1, kv2 are one cluster") && says("Requests go to kv.") && says("start together")));
}

TEST_CASE_FIXTURE(Compose, "compose: order, jobs and volumes are as its specification says") {
  REQUIRE(init(R"({"services": {"db": {"image": "x", "tmpfs": ["/run:size=1m"]},
      "web": {"image": "x", "depends_on": {"db": {"condition": "service_healthy"}},
              "volumes": [{"type": "volume", "target": "/app/lib"},
                          {"type": "bind", "source": "HERE", "target": "/app"}]},
      "seed": {"image": "x", "restart": "on-failure",
               "depends_on": {"web": {"condition": "service_started"}}},
      "worker": {"image": "x", "restart": "on-failure",
                 "depends_on": {"db": {"condition": "service_started"}}}}})") == 0);
  CHECK(Json::parse(text_of("system.json"))["roles"] == Json::parse(R"({
      "db": {"image": "x", "tmpfs": ["/run"]}, "worker": {"image": "x", "restarts": true},
      "web": {"image": "x", "after": ["db"], "mounts": {"/app": ".", "/app/lib": "{image}"}},
      "seed": {"image": "x", "after": ["db"], "once": true}})"));
  CHECK(says("seed is a one-time job"));
}

TEST_CASE_FIXTURE(Images,
                  "compose: members that count from 0 keep their names" * Needs{"busybox"}) {
  write("root/start",
        "sleep 2.5; echo $HOSTNAME $(cat /etc/hostname; busybox hostname; "
        "busybox grep -w kv-1 /etc/hosts).; sleep 99");
  write("compose.json", R"({"services": {"kv-0": {"image": "./root", "command": ["sh", "/start"]},
      "kv-1": {"image": "./root", "command": ["sh", "/start"]}}})");
  REQUIRE(run(R"($Q init compose.json &&
             sed -i 's/"clients_ask"/"finally": "true", &/' system.json)") == 0);
  CHECK(run("$Q replay s.json system.json --trace") == 0);
  CHECK(says("kv-0 kv-0 kv-0 127.0.1.2 kv-1 kv_node-2 kv_node."));
}

TEST_CASE_FIXTURE(Images, "compose: its words reach the programs as they are" * Needs{"busybox"}) {
  write("compose.json",
        R"json({"services": {"a": {"image": "./root", "restart": "always", "container_name": "box",
      "environment": {"A": "{address} $${id} {here} 'x'"},
      "command": ["sh", "-c",
             "sleep 2.5; echo \"$$A\" \"$$0\" $$(cat /etc/hosts); sleep 99",
             "{id} > \\"]}}})json");
  REQUIRE(run(R"($Q init compose.json &&
             sed -i 's/"clients_ask"/"finally": "true", &/' system.json)") == 0);
  CHECK(run("$Q replay s.json system.json --trace") == 0);
  CHECK((says(R"({address} ${id} {here} 'x' {id} > \)") && says("127.0.1.1 box")));
}

}  // namespace quorate::sim::program::compose_test
