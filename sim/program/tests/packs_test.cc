// --pack: a failure that replays where none of its programs are.
#include "sim/program/tests/images_fixture.h"
#include "sim/program/tests/sandbox_fixture.h"

namespace quorate::sim::program::packs_test {

// The project is in ./project, and the home folder is ./home.
class Packs : public Programs {
 public:
  // A build that can't must say so even if nothing fails, and not only once a pack is needed.
  int in_project(const std::string& command) {
    return run("export HOME=$PWD/home QUORATE_CACHE=$PWD/cache; mkdir -p home; cd project && " +
               command);
  }
  void make_race() {
    REQUIRE(run("mkdir project") == 0);
    compile("project/racer", "tests/racer.c", "-g");
    write("project/system.json", '{' + kKnocks + R"(, "run": "./racer", "nodes": 1})");
    write("project/s.json", R"({"about": "Drawn holds.", "random_faults": {"preemption":
        {"chance_percent": 100, "for_ms": 100, "by_us": 2000}}})");
  }
  // A test that fails if this script does.
  int pack_test(const std::string& script, const std::string& options = "") {
    run("mkdir -p project");
    write("project/t.sh", script);
    return in_project("TOKEN=hunter2hunter2 $Q test --seeds 1 --jobs 1 --pack ../p " + options +
                      " -- sh ./t.sh");
  }
  // Without the project, the home folder, the cache and the variables.
  int elsewhere(const std::string& words) {
    return run("rm -rf project home cache root; env -i HOME=$PWD/other PATH=/usr/bin:/bin $Q " +
               words);
  }
  std::string packed_digest() const {
    const std::string all = out + err, words = "with the digest ";
    REQUIRE_MESSAGE(all.find(words) != all.npos, all);
    return all.substr(all.find(words) + words.size(), 16);
  }
  bool has_in_pack(const std::string& text) {
    return run("tar -xOf p layer.tar.zst | zstd -d | cat - p | grep -qa '" + text + "'") == 0;
  }
};

TEST_CASE_FIXTURE(
    Packs, "packs: a sweep's race replays, and is explained and shrunk, without its programs") {
  if (!can_pack()) return;
  make_race();
  REQUIRE(in_project("$Q sweep s.json system.json --seeds 100 --jobs 1 --pack ../p") == 1);
  CHECK((says("/project\n      racer\n") && says(" libc.so.6")));
  const std::string digest = packed_digest();
  CHECK(elsewhere("replay p") == 1);
  CHECK((says(digest) && says("racer.c:")));
  CHECK(elsewhere("why p --runs 8 --for 1s --jobs 1") == 0);
  CHECK(elsewhere("shrink p --for 2s >small.json") == 0);
  CHECK(elsewhere("replay small.json --system p") == 1);
  for (const char* const words : {"sweep p", "replay p --real", "replay p --pack again"})
    CHECK(elsewhere(words) == 2);
}

TEST_CASE_FIXTURE(Packs, "packs: gdb has the symbols of the packed program" * Needs{"gdb"}) {
  if (!can_pack()) return;
  make_race();
  REQUIRE(in_project("$Q sweep s.json system.json --seeds 100 --jobs 1 --pack ../p") == 1);
  write("orders", "continue\nbacktrace\nquit\n");
  elsewhere("replay p --gdb <orders");
  CHECK(says("racer.c:"));
}

TEST_CASE_FIXTURE(Packs, "packs: the race of a test replays, too" * doctest::test_suite("smoke")) {
  if (!can_pack()) return;
  run("mkdir project");
  compile("project/late", "examples/late_ack.c", "-DACKS_EARLY");
  REQUIRE(in_project("$Q test --seeds 30 --jobs 1 --failures kept -- ./late") == 1);
  REQUIRE(in_project("$Q run --test kept/*.json --pack ../p -- ./late") == 1);
  const std::string digest = packed_digest();
  CHECK(run("ulimit -n 99; rm -r project; HOME=$PWD/other $Q replay p") == 1);
  CHECK((says(digest) && says("replay p ")));
  CHECK(elsewhere("shrink p --for 1s") == 0);
  CHECK(elsewhere("why p --runs 8 --for 1s --jobs 1") == 0);
}

TEST_CASE_FIXTURE(Packs,
                  "packs: a variable's value is left out, unless it is asked for" * Needs{"zstd"}) {
  if (!can_pack()) return;
  REQUIRE(pack_test("echo \"[$TOKEN]\"; echo end; false") == 1);
  packed_digest();
  CHECK(!has_in_pack("hunter2"));
  CHECK((elsewhere("replay p") == 1 && says("[]")));

  CHECK((pack_test("echo \"[$TOKEN]\"; false") == 1 && says("another failure than the saved one")));
  CHECK(pack_test(R"(test -z "$TOKEN")") == 1);
  CHECK((says("nothing to pack") && says("--pack-also takes others") && text_of("p").empty()));
  CHECK(pack_test(R"(test -z "$TOKEN")", "--pack-also TOKEN") == 1);
  CHECK(has_in_pack("hunter2"));
  CHECK(elsewhere("replay p") == 1);
}

TEST_CASE_FIXTURE(Packs, "packs: a test in the home folder itself does not bring its hidden files" *
                             Needs{"zstd"}) {
  if (!can_pack()) return;
  run("mkdir -p home/.ssh project; echo swordfish >home/.ssh/key");
  write("home/t.sh", "cat .ssh/key >/dev/null 2>&1; echo end; false");
  REQUIRE(in_project("cd ~; $Q test --seeds 1 --jobs 1 --pack ../p -- sh ./t.sh") == 1);
  CHECK((has_in_pack("echo end") && !has_in_pack("swordfish")));
}

TEST_CASE_FIXTURE(Packs, "packs: so are files of the home folder, and those that nobody reads" *
                             Needs{"zstd"}) {
  if (!can_pack()) return;
  run("mkdir -p home/.ssh project; echo swordfish >home/.ssh/key; echo marmalade >project/notes");
  REQUIRE(pack_test("{ ls . ~; cat ~/.ssh/key; } >/dev/null 2>&1; echo end; false") == 1);
  CHECK(says("/home/.ssh; --pack-also"));
  CHECK((has_in_pack("notes") && !has_in_pack("marmalade") && !has_in_pack("swordfish")));

  CHECK(pack_test("! cat ~/.ssh/key") == 1);
  CHECK((says("the run may need files") && text_of("p").empty()));
  CHECK(pack_test("! cat ~/.ssh/key", "--pack-also ../home/.ssh") == 1);
  CHECK((elsewhere("replay p") == 1 && says("swordfish")));
}

TEST_CASE_FIXTURE(Packs, "packs: a machine's image needs neither its folder nor its archive" *
                             Needs{"busybox"}) {
  if (!can_pack()) return;
  make_busybox_root(*this);
  run("mkdir project; mv root project");
  write("s.json", R"({"about": "A test."})");
  write("project/system.json", R"({"nodes": 1, "image": "./root", "user": "app", "finally": "true",
      "run": "sh -c 'sleep 3; id; cat /etc/group >&2; exit 3'", "failover_ms": 2000})");
  REQUIRE(in_project("$Q replay ../s.json system.json --pack ../p") == 1);
  const std::string digest = packed_digest();
  CHECK((elsewhere("replay p") == 1 && says(digest) && says("uid=70(app)")));
}

// Returns a command line that sends SIGTERM to `command` as soon as `file` exists. On a busy
// machine the command may have finished by then.
std::string interrupted_at(const std::string& file, const std::string& command) {
  return "{ " + command + " & } && until ls " + file +
         " || ! kill -0 $!; do :; done >/dev/null 2>&1; kill $!; wait $!";
}

TEST_CASE_FIXTURE(Packs, "packs: an interrupt leaves no part of the pack, here or in the cache") {
  if (!can_pack()) return;
  REQUIRE(run("mkdir project; cd project; head -c 9000000 /dev/urandom >input; "
              "printf '#!/bin/sh\\ncat input >/dev/null; exit 1' >t; chmod +x t") == 0);
  // While the layer is compressed, and while the draft is replayed.
  for (const auto& [command, file] : {std::pair{"$Q run --test t", "../cache/scratch/*/layer*"},
                                      {"$Q run --test t", "p.*"},
                                      {"$Q test --seeds 1 --jobs 1", "p.*"}}) {
    INFO(std::string(file));
    const int code = in_project(interrupted_at(file, command + std::string(" --pack p -- ./t")));
    CHECK_MESSAGE((code == 1 || code == 128 + SIGTERM), err);
    in_project("rm -f p; find . ../cache/scratch -mindepth 1 | sort");
    CHECK(out == "./input\n./t\n");
  }
}

TEST_CASE_FIXTURE(Packs, "packs: an interrupt leaves all of a copy of --files, or nothing") {
  write("t", "#!/bin/sh\nfor i in $(seq 2000); do echo >f$i; done; sleep 1");
  write("system.json", R"({"nodes": 1, "run": "sh -c '{here}/t; sleep 99'", "test": "true"})");
  for (const std::string command :
       {"$Q run --test t --files copy -- ./t", "$Q replay calm system.json --files copy"}) {
    CAPTURE(command);
    const int code = run("chmod +x t; " + interrupted_at("copy/*", command));
    CHECK_MESSAGE((code == 0 || code == 128 + SIGTERM), err);
    run("find copy -name 'f[1-9]*' | wc -l; rm -rf copy");
    CHECK_MESSAGE((out == "0\n" || out == "2000\n"), out);
  }
}

TEST_CASE_FIXTURE(Packs, "packs: bad input is named, and costs no file") {
  if (!can_pack()) return;
  make_race();
  write("notes", "mine");
  CHECK(in_project("$Q replay calm system.json --pack ../notes") == 2);
  CHECK((says("is not a pack") && text_of("notes") == "mine"));
  write("about", "A pack begins with quorate-failure.json.");
  CHECK(in_project("$Q sweep calm system.json --seeds 1 --pack ../about") == 2);
  CHECK(!text_of("about").empty());
  CHECK(in_project("$Q replay calm system.json --pack ../p") == 2);
  CHECK(says("nothing to pack"));
  CHECK(in_project("$Q replay calm system.json --pack ../p --pack-also NO_SUCH_NAME") == 2);
  CHECK(run("$Q replay five_records --pack p") == 2);

  REQUIRE(in_project("$Q sweep s.json system.json --seeds 100 --jobs 1 --pack ../p") == 1);
  for (const char* const size : {"600", "20000"}) {
    run(std::string("head -c ") + size + " p >cut");
    CHECK((run("HOME=$PWD/other $Q replay cut") == 2 && err.starts_with("quorate: ")));
  }
  CHECK(in_project("$Q sweep calm system.json --seeds 1 --pack ../p") == 0);
  CHECK(text_of("p").empty());
}

TEST_CASE_FIXTURE(Packs,
                  "packs: secrets are named, and a report leaves them out" * Needs{"busybox"}) {
  if (!can_pack()) return;
  make_busybox_root(*this);
  write(".env", "FROM_FILE=\"hush it's\"\n");
  write("key.txt", "hush-key\n");
  write("s.json", R"({"about": "A test."})");
  write("compose.json", R"({"secrets": {"key": {"file": "key.txt"}}, "services": {"web": {
      "image": "./root", "environment": {"FROM_SHELL": "hush-shell", "MODE": "plain"},
      "command": ["sh", "-c", "echo ERROR: $$0 $$FROM_SHELL $$(cat /run/secrets/key); sleep 99",
                  "hush it's"], "secrets": [{"source": "key"}]}}})");
  REQUIRE(run(R"(FROM_SHELL=hush-shell $Q init compose.json && ! grep hush system.json &&
      sed -i 's/"clients_ask"/"finally": "false", "recover_within_ms": 100, &/' system.json)") ==
          0);
  const std::string replay = "QUORATE_CACHE=$PWD/cache $Q replay ";
  CHECK(run_filtered(replay + "s.json system.json --pack p", "tr '\\n' ' '") == 1);
  CHECK((says("FROM_SHELL, MODE.") && says("FROM_FILE, FROM_SHELL.") && says("key.txt")));
  CHECK(run(replay + "p") == 1);
  CHECK(says("runs its maker's programs"));
  if (!can_run_real_images()) return;
  CHECK(run(replay + "s.json system.json --tries 1 --report bug.md") == 1);
  CHECK((says("MODE") && says("FROM_FILE")));
  CHECK(run("! grep hush bug.md && grep MODE=plain bug.md && grep secret:FROM_FILE bug.md") == 0);
  CHECK(run(replay + "s.json system.json --tries 1 --report bug.md --report-secrets") == 1);
  CHECK(run("grep FROM_SHELL=hush-shell bug.md && grep hush-key bug.md") == 0);
}

TEST_CASE_FIXTURE(Packs,
                  "packs: private files are named, and a pack that fails keeps the verdict") {
  if (!can_pack()) return;
  REQUIRE(run("mkdir project && cd project && echo A=b | tee .env >key && chmod 600 key") == 0);
  CHECK(pack_test("cat .env key; false") == 1);
  const std::string warning = err.substr(std::min(err.find("private files"), err.size()));
  CHECK((warning.find("/.env") != warning.npos && warning.find("/key") != warning.npos));
  CHECK(in_project("QUORATE_CACHE=/dev/null/a $Q test --seeds 1 --pack ../p -- sh ./t.sh") == 1);
}

}  // namespace quorate::sim::program::packs_test
