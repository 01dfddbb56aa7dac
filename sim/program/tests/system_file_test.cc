// System files as people write them.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::system_file_test {

// Runs one node that no client reaches. Returns the exit code.
int trace_with(Programs& programs, const std::string& keys, const std::string& folder = ".") {
  programs.write(folder + "/system.json", R"({"client": "resp://{address}:1", )" + keys + '}');
  return programs.run("$Q replay calm --trace --system \"" + folder + "/system.json\"");
}

TEST_CASE("system file: one in which only the nodes have a command needs no --system") {
  Programs programs;
  programs.write("own.json", R"({"nodes": 1, "node-1": {"run": "sleep 999"}, "test": "true"})");
  CHECK(programs.run("$Q replay calm own.json") == 0);
}

TEST_CASE("system file: a command that needs a shell, or can't start, is refused with the cause") {
  Programs programs;
  programs.write("plain.sh", "#!/bin/sh\n");
  programs.write("dos.sh", "#!/bin/sh\r\ntrue\r\n");
  programs.write("marked.sh", "\xEF\xBB\xBF#!/bin/sh\n");
  REQUIRE(programs.run("chmod +x dos.sh marked.sh") == 0);
  for (const auto& [command, complaint] :
       {std::pair{R"("echo a > b")", "sh -c"},
        {R"("cat a | wc")", "sh -c"},
        {R"("cd sub && ./node")", "sh -c"},
        {R"("true ; true")", "sh -c"},
        {R"("true 2>&1")", "sh -c"},
        {R"("$HOME/node")", "{here}"},
        {R"("./plain.sh")", "chmod +x"},
        {R"("./dos.sh")", "CRLF"},
        {R"("./marked.sh")", "byte order mark"},
        {R"(["echo", "-n", "a"])", "a list is several commands"}}) {
    CHECK(trace_with(programs, R"("run": )" + std::string(command)) == 2);
    CHECK(programs.says(complaint));
  }
  programs.write("compose.yml", "# Two containers.\nservices:\n  db: {image: redis}\n");
  CHECK(programs.run("$Q sweep --system compose.yml") == 2);
  CHECK(programs.says("looks like YAML"));
}

TEST_CASE("system file: words and braces that are not meant for quorate are passed on") {
  Programs programs;
  for (const auto& [words, printed] :
       {std::pair{R"('>' \\| >secret -exec {} ;)", "> | >secret -exec {} ;"},
        {R"('${id} {\\id} {{id}} ${x:-{id}} {\\b} {i} {')",
         R"(${id} {id} {1} ${x:-1} {\b} {i} {)"}}) {
    trace_with(programs, R"("nodes": 1, "run": "echo )" + std::string(words) + '"');
    CHECK(programs.says("echo| " + std::string(printed) + '\n'));
    CHECK(programs.err.empty());
  }
  programs.run(Programs::kAlone + std::string("-- echo '&&' a"));
  CHECK(programs.says("echo| && a\n"));
}

TEST_CASE("system file: a misspelt placeholder is named") {
  Programs programs;
  trace_with(programs, R"("run": "echo {addres}")");
  CHECK(programs.says(
      R"("{addres}" is no placeholder, and stays as it is; did you mean "{address}"?)"));
  CHECK(programs.says("echo| {addres}"));
}

TEST_CASE("system file: a role in the wrong place of a placeholder, or in capitals, is named") {
  Programs programs;
  const auto trace = [&](const std::string& words) {
    trace_with(programs, R"("roles": {"db": {"run": "sh -c 'sleep 9999' )" + words + R"("}})");
  };
  for (const auto& [words, meant] : {std::pair{"{db:address}", "{address:db}"},
                                     {"{DB-1.address}", "{address:db-1}"},
                                     {"{each:DB:{address}}", "{each:db:TEXT}"},
                                     {"{each:db}", "{each:db:TEXT}"}}) {
    trace(words);
    CHECK(programs.says("did you mean \"" + std::string(meant) + "\"?"));
  }
  trace("{each:db:{address}} {each:DB://{address}} {host:address} '${db:address}' {db:5432}");
  CHECK(programs.err == "");
}

TEST_CASE("system file: variables are those of the system, of the node and of the command") {
  Programs programs;
  trace_with(programs, R"("nodes": 2, "env": {"A": "n{id}", "B": "all", "C": "all"},
      "node-2": {"env": {"B": "own"}}, "run": "C=c sh -c 'echo $A $B $C; sleep 99'")");
  CHECK(programs.says("sh| n1 all c\n"));
  CHECK(programs.says("sh| n2 own c\n"));
}

TEST_CASE("system file: a program from the user's PATH does not take another one for itself") {
  Programs programs;
  if (programs.run("/usr/bin/python3 -m venv --without-pip env") != 0) {
    MESSAGE("skipped: python3 is not installed");
    return;
  }
  REQUIRE(programs.run("cd env/lib/*/site-packages && echo 'print(\"mine\")' >mine.py") == 0);
  for (const std::string name : {"python3", "python"}) {
    CHECK(programs.run("PATH=$PWD/env/bin:$PATH $Q run -- " + name + " -c 'import mine'") == 0);
    CHECK(programs.says("mine\n"));
  }
  programs.run("PATH=/bin $Q run -- sh -c 'echo I am $0'");
  CHECK(programs.says("I am sh\n"));
}

TEST_CASE("system file: {here} is its folder, whatever that is called") {
  Programs programs;
  REQUIRE(programs.run("mkdir -p \"it's here/sub\" && echo found >\"it's here/sub/x\"") == 0);
  trace_with(programs, R"("nodes": 1, "run": "grep -rh . {here}/sub")", "it's here");
  CHECK(programs.says("grep| found\n"));
  trace_with(programs, R"("nodes": 1, "run": "grep -rh . ./sub")", "it's here");
  CHECK(programs.run("$Q sweep \"it's here/system.json\"") == 2);
  CHECK(programs.says(R"("project": ".")"));
}

TEST_CASE("system file: init is tried until it succeeds, once and with the servers up") {
  Programs programs;
  const std::string server = R"(sleep(2), creat("up", 0644);)";
  const std::string request = R"(if (access("once", F_OK) != 0) abort())";
  programs.make_server(server, request, R"(, "init": ["test -e up", "mkdir once"])");
  programs.write_scenario(
      R"({"at_ms": 5, "fault": "crash", "node": "node-1", "restart_after_ms": 1})");
  CHECK(programs.run_without_reads("$Q sweep s.json system.json --seeds 3") == 0);
  programs.make_server(server, request, R"(, "init": "cat never")");
  CHECK(programs.run("$Q sweep s.json system.json") == 2);
  CHECK(programs.says("`init` fails again and again: cat on node-1 has exited with code 1"));
  CHECK(programs.says("never: No such file"));
}

TEST_CASE("system file: a secret has the same value however an editor has saved its line") {
  Programs programs;
  programs.write("system.json", R"({"nodes": 1, "run": "sleep 999", "secrets": {"PW": "pw"},
      "finally": "test {secret:PW} = swordfish"})");
  for (const std::string saved : {"swordfish", "swordfish\n\n", "\uFEFFswordfish\r\n"}) {
    programs.write("pw", saved);
    CHECK_MESSAGE(programs.run("$Q replay calm system.json") == 0, saved);
  }
}

TEST_CASE("system file: without crashes no swarm starts a node twice, and the sweep says so") {
  Programs programs;
  programs.has_details = true;
  // Node 1 serves from memory. The nodes claim to lead in turn, and none survives a restart.
  programs.write("node.c", std::string(Programs::kStore) + R"(
    int file;
    void* claim(void* id) {
      for (usleep(*(char*)id % 4 * 30000);; usleep(90000))
        if (puts("leads") < 0 || write(file, "x", 1) < 0 || fsync(file) < 0) exit(1);
    }
    int main(int argc, char** argv) {
      if ((file = open("began", O_WRONLY | O_CREAT | O_EXCL, 0644)) < 0) abort();
      sync(), pthread_create(&(pthread_t){0}, 0, claim, argv[1]), serve();
    })");
  programs.compile("node", "node.c");
  const std::string keys =
      R"({"run": "./node {id}", "client": "resp://{address:1}:6379", "leader": "leads",
          "allow": "idle_node")";
  programs.write("all.json", keys + '}');
  programs.write("system.json", keys + R"(, "without": "crash"})");
  CHECK(programs.run("$Q sweep system.json --seeds 12 --without clock_step") == 0);
  CHECK(programs.says("`without` disables: crash, disk_full, fail_sync,"));
  CHECK(programs.says("clock_step"));
  CHECK(programs.out.find("power_cuts") == std::string::npos);
  // Apart from its ending, a swarm of partitions crashes no node.
  CHECK(programs.run("$Q scenarios partitions all.json | "
                     R"(sed -E 's/(final_restart_percent": )[0-9]+/\10/' >partitions.json && )"
                     "$Q sweep partitions.json all.json --seeds 40") == 0);
  CHECK(programs.run("$Q sweep union_swarm all.json --seeds 12 --without pause") == 1);
  CHECK(programs.says("--without pause"));

  programs.write_scenario(R"({"at_ms": 5, "fault": "crash", "node": "node-1"})");
  CHECK(programs.run("$Q replay s.json system.json") == 2);
  CHECK(programs.says("the system is tested without this fault"));
  CHECK(programs.run("$Q sweep all.json --without crashes") == 2);
  CHECK(programs.says("there is no fault \"crashes\""));
  CHECK(programs.run("$Q sweep general_swarm --without crash") == 2);
}

}  // namespace quorate::sim::program::system_file_test
