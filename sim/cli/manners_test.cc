// Does quorate behave as a user expects of any program: colours, pipes, files that it writes, and
// files as people and their editors save them?
#include <doctest/doctest.h>

#include <pty.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <string>

#include "sim/harness/commands/shell_fixture.h"

namespace manners_test {
namespace {

class Folder : public Shell {
 public:
  Folder() {
    write("five.json",
          R"({"about": "Five writes of one client, one by one, so that a long sentence is filled.",
 "workload": {"writes": 5}})");
    write("many.json",
          R"({"about": "So many that no pipe holds them.", "workload": {"writes": 900}})");
  }
  bool said(const std::string& words) const { return err.find(words) != std::string::npos; }
  bool has(const std::string& words) const { return out.find(words) != std::string::npos; }
};

// What such a command line writes to a terminal of 60 columns.
std::string on_a_terminal(const Shell& shell, const std::string& command) {
  int master = -1, slave = -1;
  winsize size{};
  size.ws_row = 24;
  size.ws_col = 60;
  REQUIRE(openpty(&master, &slave, nullptr, nullptr, &size) == 0);
  const pid_t child = fork();
  if (child == 0) {
    dup2(slave, STDOUT_FILENO);
    dup2(slave, STDERR_FILENO);
    close(master);
    close(slave);
    const std::string line =
        "cd '" + shell.path().string() + "' && Q='" QUORATE_BINARY "'; " + command;
    execl("/bin/sh", "sh", "-c", line.c_str(), nullptr);
    _exit(127);
  }
  close(slave);
  std::string shown;
  char room[4096];
  for (ssize_t got = 0; (got = read(master, room, sizeof(room))) > 0;)
    shown.append(room, static_cast<std::size_t>(got));
  close(master);
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  return shown;
}

bool has_escapes(const std::string& text) { return text.find('\x1b') != std::string::npos; }

// As Windows' editors save "Unicode".
std::string utf16(const std::string& text) {
  std::string wide = "\xFF\xFE";
  for (const char c : text) wide += std::string{c, '\0'};
  return wide;
}

}  // namespace

// ---- terminals

TEST_CASE("manners: a terminal gets one screen of scenarios, the lesson's first") {
  const Folder folder;
  const std::string screen = on_a_terminal(folder, "$Q scenarios");
  CHECK(screen.starts_with("five_records "));
  CHECK(std::ranges::count(screen, '\n') < 24);
  for (const std::string all : {"--all", "--json", "| cat"})
    CHECK(on_a_terminal(folder, "$Q scenarios " + all).find("raft_figure_8") != std::string::npos);
}

TEST_CASE("manners: help COMMAND is COMMAND --help") {
  Folder folder;
  CHECK(folder.run("$Q help sweep >a && $Q sweep --help >b && cmp a b") == 0);
  CHECK(folder.run("$Q help >a && $Q --help >b && cmp a b") == 0);
  CHECK(folder.run("$Q help swep") == 2);
  CHECK(folder.said("did you mean \"sweep\"?"));
}

TEST_CASE("manners: colours are shown on a terminal unless somebody objects") {
  const Folder folder;
  CHECK(has_escapes(on_a_terminal(folder, "TERM=xterm $Q replay five.json")));
  CHECK(has_escapes(on_a_terminal(folder, "NO_COLOR= TERM=xterm $Q replay five.json")));
  CHECK_FALSE(has_escapes(on_a_terminal(folder, "NO_COLOR=1 TERM=xterm $Q replay five.json")));
  CHECK_FALSE(has_escapes(on_a_terminal(folder, "TERM=dumb $Q sweep five.json --for 300ms")));
}

TEST_CASE("manners: sentences are filled to the width of a narrow terminal") {
  const Folder folder;
  CHECK(on_a_terminal(folder, "NO_COLOR=1 $Q replay five.json")
            .find("\n  Five writes of one client, one by one, so that a long\r\n"
                  "  sentence is filled.\r\n") != std::string::npos);
}

// ---- pipes

TEST_CASE("manners: a closed pipe ends it as it ends other programs") {
  Folder folder;
  const auto code_of = [&folder](const std::string& command) {
    folder.run("{ $Q " + command + "; echo $? >code; } | true");
    CHECK(folder.err == "");
    return std::stoi(folder.text_of("code"));
  };
  CHECK(code_of("replay many.json --trace") == 128 + SIGPIPE);
  CHECK(code_of("replay many.json --trace --json") == 128 + SIGPIPE);
  // What was found goes first.
  CHECK(code_of("replay many.json --trace --mistake ok_before_quorum --go-on") == 1);
}

// ---- files that it writes

TEST_CASE("manners: a dash stands for standard output, and the report gives way") {
  Folder folder;
  CHECK(folder.run("$Q replay five.json --picture -") == 0);
  CHECK((folder.out.starts_with("<svg") || folder.out.starts_with("<?xml")));
  CHECK(folder.said("passed: five.json, seed 1\n"));
  folder.write("reads.json", R"({"about": "x", "workload": {"writes": 9, "reads_percent": 50}})");
  CHECK(folder.run("$Q replay reads.json --history - >h && $Q check - <h") == 0);
  CHECK(folder.has("linearizable: standard input"));
  CHECK(folder.run("$Q replay five.json --history - --trace") == 0);
  CHECK(folder.out.starts_with("{"));
  CHECK(folder.said(" client-1"));
  CHECK(folder.run("$Q sweep five.json --seeds 3 --junit -") == 0);
  CHECK(folder.out.starts_with("<?xml"));
  CHECK(folder.run("$Q replay five.json --picture - --json") == 2);
  CHECK(folder.said("--json: standard output has another file already"));
  CHECK(folder.run("$Q replay five.json --picture - --history -") == 2);
  CHECK(folder.run("test -e -") == 1);
  CHECK(folder.run("$Q replay -") == 2);
  CHECK(folder.said("a scenario is read from a file"));
}

TEST_CASE("manners: a picture under the name of another format is refused with the reason") {
  Folder folder;
  CHECK(folder.run("$Q replay five.json --picture out.PNG") == 2);
  CHECK(folder.err ==
        "quorate: --picture: out.PNG: a picture is written as SVG, which browsers "
        "show; name it out.svg\n");
  CHECK(folder.run("test -e out.PNG") == 1);
  CHECK(folder.run("$Q replay five.json --picture out.svg && $Q replay five.json --picture out") ==
        0);
}

TEST_CASE("manners: a file that can't be written whole leaves what was there and nothing else") {
  Folder folder;
  REQUIRE(folder.run("$Q replay five.json --history seen.jsonl") == 0);
  const std::string before = folder.text_of("seen.jsonl");
  CHECK(folder.run("ulimit -f 8; trap '' XFSZ; $Q replay many.json --history seen.jsonl") == 2);
  CHECK(folder.said("seen.jsonl could not be written whole: File too large"));
  CHECK(folder.text_of("seen.jsonl") == before);
  CHECK(folder.run("ls") == 0);
  CHECK(folder.out == "err\nfive.json\nmany.json\nout\nseen.jsonl\n");
}

TEST_CASE("manners: a file that is written anew keeps its rights, and a link stays one") {
  Folder folder;
  CHECK(folder.run("touch seen.jsonl; chmod 600 seen.jsonl; ln -s seen.jsonl link; "
                   "$Q replay five.json --history link >report; test -L link && stat -c %a "
                   "seen.jsonl") == 0);
  CHECK(folder.out == "600\n");
  CHECK(folder.text_of("seen.jsonl").starts_with("{"));
}

// ---- files as people save them

TEST_CASE("manners: a byte order mark and the line ends of Windows change nothing") {
  Folder folder;
  const std::string scenario =
      "{\"about\": \"x\",\r\n \"workload\": {\"writes\": 9, \"reads_percent\": 50}}\r\n";
  folder.write("plain.json", scenario);
  folder.write("marked.json", "\xEF\xBB\xBF" + scenario);
  CHECK(folder.run("$Q replay plain.json --history plain.jsonl >all && grep digest all") == 0);
  const std::string digest = folder.out;
  CHECK(folder.run("$Q replay marked.json >all && grep digest all") == 0);
  CHECK(folder.out == digest);
  CHECK(folder.run("{ printf '\\357\\273\\277'; sed 's/$/\\r/' plain.jsonl; } >marked.jsonl; "
                   "$Q check marked.jsonl") == 0);
}

TEST_CASE("manners: a file in UTF-16 is refused with that cause") {
  Folder folder;
  folder.write("wide.json", utf16("{\"about\": \"x\"}\r\n"));
  for (const std::string command :
       {"replay wide.json", "replay calm wide.json", "replay wide.json calm", "check wide.json",
        "node --config wide.json --id leader"}) {
    CHECK(folder.run("$Q " + command) == 2);
    CHECK_MESSAGE(folder.said("wide.json: line 1, column 1: this is UTF-16"), folder.err);
  }
}

}  // namespace manners_test
