// The disks of ordinary programs under faults, as the user of `quorate` sees them.
#include "sim/program/programs_fixture.h"

namespace {

// Keeps each key in a file, which it syncs if `syncs` holds. It never syncs the directory.
void make_file_server(Programs& programs, const std::string& syncs, const std::string& more_keys) {
  programs.make_server("",
                       R"(
    char verb[9], key[30], value[30] = "", found[50];
    const int words = sscanf(in, "%*s %*s %8s %*s %29s %*s %29s", verb, key, value);
    const int file = open(key, words == 3 ? O_WRONLY | O_CREAT : O_RDONLY, 0644);
    if (words == 3 && write(file, value, strlen(value)) > 0 && )" +
                           syncs + R"() fsync(file);
    if (words == 2 && read(file, value, 29) <= 0) answer = "$-1\r\n";
    else if (words == 2) sprintf(found, "$%zu\r\n%s\r\n", strlen(value), value), answer = found;
    close(file))",
                       R"(, "promises": "keeps_writes", "max_clients": 1)" + more_keys);
}

}  // namespace

TEST_CASE("disks: the default is ext4, and a violation on the strict disk says if it needs that") {
  Programs programs;
  programs.write_scenario(
      R"({"at_ms": 100, "fault": "crash", "node": "node-1", "restart_after_ms": 1})");
  const std::string sweep = "$Q sweep s.json --system system.json --seeds 2 --jobs 1";
  make_file_server(programs, "1", "");
  CHECK(programs.run(sweep) == 0);
  CHECK(programs.says("stricter than ext4"));
  for (const auto& [syncs, remark] :
       {std::pair{"1", "this needs the strict disk"}, {"0", "fails on ext4, too"}}) {
    make_file_server(programs, syncs, R"(, "fsync_keeps_name": false)");
    CHECK(programs.run(sweep + " --json") == 1);
    CHECK(programs.says(remark));
  }
}

TEST_CASE("disks: a failure that release 0.2.0 kept is replayed on the disk that it had") {
  Programs programs;
  make_file_server(programs, "1", "");
  programs.write_scenario("");
  REQUIRE(programs.run("mkdir kept && cp '" QUORATE_SOURCE_ROOT
                       "/sim/cli/released/program_failure.json' kept/old.json && "
                       "sed 's/\"nodes\": 1/\"nodes\": 2/' system.json >two.json && "
                       "sed 's/\"run\"/\"fsync_keeps_name\": true, &/' two.json >ext4.json") == 0);
  CHECK(programs.run("$Q replay kept/old.json --system two.json") == 1);
  CHECK(programs.run("$Q sweep s.json --system two.json --seeds 1 --failures kept") == 1);
  CHECK(programs.run("$Q shrink kept/old.json --system two.json >smaller.json; "
                     "$Q replay smaller.json --system two.json") == 1);
  CHECK(programs.run("$Q replay kept/old.json --system ext4.json") == 0);
  // One that is kept today has had ext4.
  make_file_server(programs, "0", "");
  CHECK(programs.run("$Q sweep crashes --system system.json --jobs 1 --failures new") == 1);
  make_file_server(programs, "1", "");
  CHECK(programs.run("$Q replay new/*.json --system system.json") == 0);
}
