// Arbitrary bytes and secrets, from each kind of subject to each format of report.
#include <set>

#include "sim/harness/world/choice.h"
#include "sim/suite/tests/suites_fixture.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace foreign_text_test {

using nlohmann::json;

struct Subject {
  const char* name;
  std::string program, sweep;
  std::string arguments;  // name the subject, at the end of any command
  std::string shown;      // what its reports must have
};

// The store has no code of the user's, so its bytes are in the name of a file. Neither the store
// nor a replica can be given a secret.
const Subject kSubjects[] = {
    {"the store", "$Q", "sweep five*.json", " --mistake ok_before_quorum", "five"},
    {"a replica", "HABIT=throws_noise ./habits", "sweep small", "", "noise"},
    {"a system", "$Q", "sweep s.json", " system.json", "{secret:PW}"},
    {"a test", "PW=$(cat pw) $Q", "test", " -- sh fail.sh", "$PW"},
};

struct ForeignText : Suites {
  ForeignText() {
    run("ln -s ${Q%/*}/../guest/habits .");
    write("noise", "noise");
    write("pw", "madeup-password\n");
    write("fail.sh",
          R"(printf 'app:%s@db.local:5432 says ' "$PW"; cat "${0%fail.sh}noise"; echo; exit 1)");
    write("node.sh", R"(test -e lock && exec sh "${0%node.sh}fail.sh"
        touch lock; sync; echo "uses $PW"; echo "USES $PW" >/dev/udp/node-2/9; sleep 9999)");
    write("system.json", R"({"nodes": 2, "run": "bash ./node.sh {address}",
        "env": {"PW": "{secret:PW}"}, "secrets": {"PW": "pw"}, )" +
                             kKnocks + '}');
    write("s.json", R"({"about": "A restart.", "faults": [
        {"fault": "crash", "node": "node-1", "at_ms": 200, "restart_after_ms": 5}]})");
  }

  // Writes the files `noise` and `pw`, and returns the letters of that password.
  std::string draw_inputs(unsigned seed) {
    std::uint64_t count = std::uint64_t{seed} << 32;
    const auto draw = [&count] { return quorate::mix(++count); };
    std::string noise = "noise \xFF<&\"\x1b[2J", letters;
    for (auto left = draw() % 200; left > 0; --left) noise += static_cast<char>(draw());
    std::erase(noise, '\n');
    while (letters.size() < 10) letters += static_cast<char>('a' + draw() % 26);
    write("noise", noise);
    write("pw", letters + (seed % 2 == 0 ? "/7 <x>" : ""));
    run("rm -f five*; cp '" QUORATE_SOURCE_ROOT
        "/scenarios/five_records.json' "
        "\"five$(tr -d '/\\000' <noise | head -c 30).json\"");
    return letters;
  }

  // Fills the folder `all`.
  void write_all_formats(const Subject& subject) {
    const auto fails = [&](const std::string& command, const std::string& output) {
      const int code = run("NOISE=$(cat noise) " + subject.program + ' ' + command + " >all/" +
                           output + " 2>>all/errors");
      REQUIRE_MESSAGE(code == 1, command, text_of("all/errors"));
    };
    run("rm -rf all; mkdir all");
    fails(subject.sweep +
              " --seeds 1 --jobs 1 --failures all/kept --results all/shards --pages all/pages "
              "--junit all/junit.xml --sarif all/sarif.json" +
              subject.arguments,
          "screen");
    fails("merge all/shards --json", "merged.json");
    fails("replay all/kept/*.json --trace --details --picture all/run.svg" + subject.arguments,
          "trace");
  }

  void check_file(const std::filesystem::path& file, const std::string& secret) const {
    CAPTURE(file);
    const std::string text = text_of(file);
    CHECK(text.find(secret) == std::string::npos);
    if (file.extension() == ".json") {
      CHECK(json::accept(text));
      return;
    }
    for (std::string& line : quorate::sim::split_lines(text)) {
      std::erase(line, '\t');
      if (quorate::reports::printable(line) != line) FAIL_CHECK(line.substr(0, 200));
    }
  }

  int sweep_system() {
    return run("$Q sweep s.json system.json --seeds 1 --jobs 1 --json --failures kept");
  }
  json only_failure() const { return json::parse(out).at("failures").at(0); }
};

TEST_CASE_FIXTURE(ForeignText,
                  "foreign text: no format has a secret, or a byte that would harm it") {
  for (unsigned seed = 1; seed <= (is_thorough() ? 20 : 2); ++seed) {
    const std::string secret = draw_inputs(seed);
    for (const Subject& subject : kSubjects) {
      INFO(std::string(subject.name), ", seed ", seed);
      write_all_formats(subject);
      for (const auto& entry : std::filesystem::recursive_directory_iterator(path() / "all"))
        if (entry.is_regular_file()) check_file(entry.path(), secret);
      for (const char* const file : {"all/screen", "all/junit.xml", "all/merged.json"})
        CHECK(text_of(file).find(subject.shown) != std::string::npos);
    }
  }
}

TEST_CASE_FIXTURE(ForeignText, "foreign text: a known failure stays known with another secret") {
  write("fail.sh", "echo \"cannot open app:$PW@db: it is locked\"; exit 1");
  run("mkdir kept");
  write("kept/a.json",
        R"json({"check": "always_alive", "scenario": "s.json", "seed": 1, "known": true,
      "place": "sh (node): exit code 1: cannot open app:madeup-password@db: it is locked",
      "role": "node", "grouping": 4, "version": "0.6.0"})json");
  std::set<std::string> ids;
  for (const char* const password : {"madeup-password", "madeup-4711", "madeup of 4 words"}) {
    write("pw", password);
    sweep_system();
    CHECK(only_failure().at("known") == true);
    CHECK((out + text_of("kept/a.json")).find("madeup") == std::string::npos);
    ids.insert(only_failure().value("id", ""));
  }
  CHECK(ids.size() == 1);

  const std::string test = " $Q test --seeds 1 --jobs 1 --json --failures tests -- sh fail.sh";
  REQUIRE(run("PW=first-password" + test) == 1);
  const json id = only_failure().at("id");
  REQUIRE(run("rm tests/*; PW=second-password" + test) == 1);
  CHECK(only_failure().at("id") == id);
  run(R"(sed -i 's/"known": false/"known": true/' tests/*; PW=other-password)" + test);
  CHECK(only_failure().at("known") == true);
}

TEST_CASE_FIXTURE(
    ForeignText,
    "foreign text: a word that was hidden by chance is known only with that password") {
  write("fail.sh", "echo 'cannot reach postgres'; exit 1");
  write("pw", "postgres");
  sweep_system();
  run(R"(sed -i 's/"known": false/"known": true/' kept/*)");
  for (const std::string password : {"postgres", "madeup-password"}) {
    write("pw", password);
    sweep_system();
    CHECK(only_failure().value("known", false) == (password == "postgres"));
    CHECK_FALSE(mentions("known_covers_more"));
  }
}

TEST_CASE_FIXTURE(ForeignText, "foreign text: a long line that is cut within a secret hides it") {
  write("fail.sh", R"(printf '%990s%s\n' token= "$PW"; exit 1)");
  CHECK(run("$Q replay s.json system.json --logs logs; cat logs/*") == 0);
  CHECK(mentions("token={secret:PW}..."));
  CHECK_FALSE(mentions("madeup"));
}

TEST_CASE_FIXTURE(ForeignText, "foreign text: an output that keeps secrets says so") {
  CHECK(run("$Q replay s.json system.json --files files --history history") == 1);
  CHECK(says("--files may have the values of these secrets: PW"));
  CHECK(says("--history may have the values of these secrets: PW"));
}

TEST_CASE_FIXTURE(ForeignText, "foreign text: the complaint about a first start has no secret") {
  run(R"(sed -i 's|"env"|"setup": "sh ./fail.sh", &|' system.json)");
  CHECK(sweep_system() > 1);
  CHECK(says("{secret:PW}"));
  CHECK_FALSE(mentions("madeup"));
}

}  // namespace foreign_text_test
