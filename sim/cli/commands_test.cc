// What does the program itself do? The executable, run as a person, a shell or a CI job would.
#include <doctest/doctest.h>

#include <pty.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>

#include "core/base/instrumented.h"
#include "sim/harness/commands/shell_fixture.h"

namespace commands_test {
namespace {

namespace fs = std::filesystem;

// With some scenarios.
class Scenarios : public Shell {
 public:
  Scenarios() {
    write("five.json", R"({"about": "Five writes."})");
    write("six.json", R"({"about": "It wants six.", "expect": {"ok": 6}})");
    write("truncated.json", R"({"about": "Half of it)");
    write("misspelt.json", R"({"about": "A key is wrong.", "expcet": {}})");
    fs::create_directory(path() / "folder");
  }
  // Runs it, and expects nothing but a line of errors that has these words.
  bool refuses(const std::string& command, const std::string& words) {
    const int code = run(command);
    INFO(command, "\n", code, "\n", out, "\n", err);
    CHECK(code == 2);
    CHECK(out == "");
    CHECK(err.starts_with("quorate: "));
    CHECK(err.find(words) != std::string::npos);
    return code == 2 && out.empty() && err.find(words) != std::string::npos;
  }
  // Its output as the one JSON value that it must be.
  nlohmann::json json(const std::string& command, int code = 0) {
    CHECK(run(command) == code);
    CHECK(err == "");
    CHECK(out.ends_with("\n"));
    const nlohmann::json value = nlohmann::json::parse(out, nullptr, false);
    REQUIRE_MESSAGE(!value.is_discarded(), out);
    return value;
  }
  bool has(const std::string& name) const { return fs::exists(path() / name); }
};

// What such a command writes to its standard error when that is a terminal.
std::string on_a_terminal(const fs::path& folder, const std::string& command) {
  int master = -1, slave = -1;
  winsize size{};
  size.ws_row = 24;
  size.ws_col = 60;
  REQUIRE(openpty(&master, &slave, nullptr, nullptr, &size) == 0);
  const pid_t child = fork();
  if (child == 0) {
    dup2(slave, STDERR_FILENO);
    close(master);
    close(slave);
    const std::string line =
        "cd '" + folder.string() + "' && '" QUORATE_BINARY "' " + command + " >out";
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
  CHECK((WIFEXITED(status) && WEXITSTATUS(status) == 0));
  return shown;
}

// A line that signals the command once it and its workers have had 0.3 s of processor time.
std::string signalled(const std::string& signal, const std::string& command) {
  return "env --default-signal " + command + R"( &
      while kill -0 $! && cat /proc/[0-9]*/stat 2>/dev/null | awk -v it=$! '
        $1 == it || $4 == it { ticks += $14 + $15 + $16 + $17 } END { exit ticks >= 30 }'
      do sleep 0.02; done; kill -)" +
         signal + " $!; wait $!";
}

}  // namespace

// ---- exit codes

TEST_CASE("commands: all is well, and the exit code is 0") {
  Scenarios shell;
  CHECK(shell.run("$Q replay five.json") == 0);
  CHECK(shell.out.starts_with("passed: five.json, seed 1\n"));
  CHECK(shell.run("$Q sweep five.json --seeds 20") == 0);
  CHECK(shell.run("$Q mistakes") == 0);
  CHECK(shell.out.find("ok_before_quorum") != std::string::npos);
  CHECK(shell.err == "");
}

TEST_CASE(
    "commands: an option that there is not, is told before what is missing, and what was meant") {
  Scenarios shell;
  const std::string help = "\nSee '" QUORATE_BINARY " sweep --help'.\n";
  CHECK(shell.run("$Q sweep") == 2);
  CHECK(shell.err == "quorate: sweep: FILE is required" + help);
  CHECK(shell.run("$Q sweep --foo") == 2);
  CHECK(shell.err ==
        "quorate: sweep: there is no option \"--foo\"; did you mean \"--for\"?" + help);
  CHECK(shell.run("$Q sweep five.json --seed=3") == 2);
  CHECK(shell.err ==
        "quorate: sweep: there is no option \"--seed\"; did you mean \"--seeds\"?" + help);
  CHECK(shell.run("$Q sweep five.json --jobs 0") == 2);
  CHECK(shell.err.starts_with("quorate: sweep: --jobs: Value 0 not in range "));
  CHECK(shell.run("$Q --zzz") == 2);
  CHECK(shell.err == "quorate: there is no option \"--zzz\"\nSee '" QUORATE_BINARY " --help'.\n");
}

TEST_CASE("commands: several scenarios for one run get a short error that points to sweep") {
  Scenarios shell;
  for (const std::string more : {"six.json", "six.json misspelt.json truncated.json"}) {
    CHECK(shell.run("$Q replay five.json " + more) == 2);
    CHECK(shell.err.find("use `sweep`") != std::string::npos);
    CHECK(shell.err.find("truncated.json") == std::string::npos);
  }
}

TEST_CASE("commands: the help and `manual` say where the manual is") {
  Shell shell;
  for (const std::string arguments : {"--help", "manual"}) {
    CHECK(shell.run("$Q " + arguments) == 0);
    CHECK(shell.out.find("sim/docs/README.md") != std::string::npos);
  }
}

TEST_CASE("commands: something is violated, and the exit code is 1") {
  Scenarios shell;
  CHECK(shell.run("$Q replay six.json") == 1);
  CHECK(shell.run("$Q replay five.json --mistake ok_before_quorum") == 1);
  CHECK(shell.run("$Q sweep five.json six.json --seeds 20") == 1);
  CHECK(shell.run("$Q sweep five.json --seeds 20 --mistake ok_before_quorum") == 1);
  CHECK(shell.run("$Q mistakes --find --only counts_foreign_ack --max-seeds 1") == 1);
  CHECK(shell.err == "");
}

TEST_CASE("commands: the help of each fits into 80 columns, and names what its options take") {
  Shell shell;
  REQUIRE(
      shell.run("PATH=${Q%/*}:$PATH; for command in $(quorate manual man | "
                "sed -n 's/^.SS quorate \\([a-z]*\\) .*/\\1/p'); do quorate $command --help-all; "
                "done >help") == 0);
  CHECK(shell.run("grep -e '--junit FILE' help && grep -e '--for DURATION' help") == 0);
  CHECK_MESSAGE(shell.run("grep -e '.\\{81\\}' -e ' TEXT' -e 'e+[0-9]' help") == 1, shell.out);
}

TEST_CASE(
    "commands: help, is on standard output, with all that can be typed, and the exit code is 0") {
  Scenarios shell;
  CHECK(shell.run("$Q --help") == 0);
  for (const std::string command : {"replay", "sweep", "shrink", "explore", "mistakes", "bench",
                                    "node", "demo", "stress", "check"})
    CHECK(shell.out.find("\n  " + command + ' ') != std::string::npos);
  CHECK(shell.run("$Q replay --help") == 0);
  for (const std::string flag : {"FILE", "--seed", "--mistake", "--trace", "--json"})
    CHECK_MESSAGE(shell.out.find(flag) != std::string::npos, flag);
  CHECK(shell.run("$Q sweep --help") == 0);
  for (const std::string flag :
       {"--seeds", "--for", "--jobs", "--mistake", "--keep-going", "--json", "--junit"})
    CHECK_MESSAGE(shell.out.find(flag) != std::string::npos, flag);
  CHECK(shell.run("$Q mistakes --help") == 0);
  for (const std::string flag : {"--find", "--only", "--json"})
    CHECK(shell.out.find(flag) != std::string::npos);
  CHECK(shell.run("$Q node --help") == 0);
  for (const std::string flag : {"--config", "--id", "--facts", "Exit codes"})
    CHECK(shell.out.find(flag) != std::string::npos);
  CHECK(shell.out.find("--facts-fd") == std::string::npos);  // between parent and child alone
  CHECK(shell.run("$Q demo --help") == 0);
  for (const std::string flag : {"--writes", "--followers", "--delay-ack", "--kill", "--quorum",
                                 "--corrupt", "--rejoin", "--json"})
    CHECK_MESSAGE(shell.out.find(flag) != std::string::npos, flag);
  CHECK(shell.run("$Q bench --help") == 0);
  CHECK(shell.out.find("--json") != std::string::npos);
  CHECK(shell.err == "");
  CHECK(shell.run("$Q --version") == 0);
  CHECK(shell.out.find('.') != std::string::npos);
}

TEST_CASE("commands: each short help has examples, explains their options, and counts the rest") {
  Shell shell;
  REQUIRE(
      shell.run("$Q --help-all >all && sed -n 's/^Usage: .* \\([a-z]*\\) .OPTIONS.*/\\1/p' all") ==
      0);
  std::istringstream commands(shell.out);
  const auto options_in = [&](const std::string& help) {
    REQUIRE(shell.run("$Q " + help + " >help && grep '^  --' help | grep -v help-all | wc -l") ==
            0);
    return std::stoi(shell.out);
  };
  int count = 0;
  for (std::string command; commands >> command; ++count) {
    CAPTURE(command);
    const int all = options_in(command + " --help-all"), everyday = options_in(command + " --help");
    const std::string help = shell.text_of("help");
    CHECK(everyday <= 12);
    CHECK((help.find("show " + std::to_string(all - everyday) + " more option") != help.npos) ==
          (all > everyday));
    const std::size_t begin = help.find("\nExamples:\n");
    REQUIRE(begin != help.npos);
    std::istringstream words(help.substr(begin, help.find("\n\n", begin) - begin));
    for (std::string word; words >> word;)
      if (word.starts_with("--") && word != "--")
        CHECK_MESSAGE(help.find("\n  " + word + ' ') != help.npos, word);
  }
  CHECK(count == 18);
}

// ---- what can't be used

TEST_CASE("commands: without a command, quorate prints its help") {
  Shell shell;
  REQUIRE(shell.run("$Q --help") == 0);
  const std::string help = shell.out;
  CHECK(shell.run("$Q") == 2);
  CHECK(shell.out == help);
}

TEST_CASE("commands: what nobody can mean, is refused with its name, and the exit code is 2") {
  Scenarios shell;
  shell.refuses("$Q replay", "FILE");
  shell.refuses("$Q sweep", "FILE");
  shell.refuses("$Q replay five.json --sede 3", "--sede");
  shell.refuses("$Q replay five.json --seed", "--seed");
  shell.refuses("$Q replay five.json --seed x", "x");
  shell.refuses("$Q replay five.json six.json", "six.json");
  shell.refuses("$Q sweep five.json --jobs 0", "--jobs");
  shell.refuses("$Q sweep five.json --jobs many", "many");
  shell.refuses("$Q sweep five.json --seeds 5..1", "5..1");
  shell.refuses("$Q sweep five.json --seeds x", "\"x\"");
  shell.refuses("$Q sweep five.json --seeds 99999999999999999999", "99999999999999999999");
  shell.refuses("$Q sweep five.json --for 3", "--for: \"3\"");
  shell.refuses("$Q sweep five.json --for 3s --seeds 7", "--for");
  shell.refuses("$Q mistakes --only ok_before_quorum", "--find");
  shell.refuses("$Q mistakes --find --max-seeds 0", "--max-seeds");
  shell.refuses("$Q bench --fast", "--fast");
}

TEST_CASE("commands: an empty word, is refused, and no option that was left out") {
  Scenarios shell;
  for (const std::string option : {"--seed", "--mistake", "--history", "--picture"})
    shell.refuses("$Q replay five.json " + option + " \"$UNSET\"", option + ": ");
  for (const std::string option : {"--seeds", "--for", "--mistake", "--junit", "--history"})
    shell.refuses("$Q sweep five.json " + option + " \"$UNSET\"", option + ": ");
  shell.refuses("$Q replay ''", "FILE: ");
}

TEST_CASE("commands: a command that there is not, is refused with its name") {
  Scenarios shell;
  CHECK(shell.run("$Q swep five.json") == 2);
  CHECK(shell.err.find("swep") != std::string::npos);
}

// Each worker takes some of the 16 file descriptors.
TEST_CASE("commands: more jobs than the machine allows are done by fewer workers" *
          doctest::skip(quorate::kInstrumented)) {
  Scenarios shell;
  const std::string limits = "ulimit -n 16 && ";
  const nlohmann::json sweep = shell.json(limits + "$Q sweep five.json --jobs 9 --json");
  CHECK((sweep["runs"] == 1000 && sweep["jobs"] > 1 && sweep["jobs"] < 9));
  CHECK(shell.run(limits + "$Q explore five.json --jobs 9") == 0);
  CHECK(shell.run(limits + "$Q mistakes --find --only quorum_is_half --jobs 9") == 0);
}

// CLI11 2.1 reads numbers by strtoull, which lets signs, octal numbers and overflows pass in
// silence.
TEST_CASE("commands: a seed that is no number of 64 bits, is refused") {
  Scenarios shell;
  for (const std::string seed : {"-1", "18446744073709551616", "99999999999999999999", "0x10"})
    CHECK_MESSAGE(shell.run(std::string("$Q replay five.json --seed ") + seed) == 2, seed);
}

TEST_CASE("commands: a seed of 64 bits, is played as it was typed") {
  Scenarios shell;
  CHECK(shell.run("$Q replay five.json --seed 18446744073709551615") == 0);
  CHECK(shell.out.find("seed 18446744073709551615") != std::string::npos);
}

TEST_CASE(
    "commands: a mistake that is misspelt, is refused with what was meant, before any file is "
    "read") {
  Scenarios shell;
  shell.refuses("$Q replay nowhere.json --mistake ok_befor_quorum", "ok_before_quorum");
  shell.refuses("$Q sweep five.json --mistake ok_befor_quorum", "ok_before_quorum");
  shell.refuses("$Q mistakes --find --only ok_befor_quorum", "ok_before_quorum");
}

TEST_CASE(
    "commands: a file that can't be used, is refused with its name and place, and nothing is run") {
  Scenarios shell;
  for (const std::string command :
       {"$Q replay ", "$Q sweep --seeds 1 five.json ", "$Q sweep --json --seeds 1 ",
        "$Q mistakes --find --scenario "}) {
    shell.refuses(command + "nowhere.json", "nowhere.json: there is no such file");
    shell.refuses(command + "folder", command.starts_with("$Q sweep")
                                          ? "folder: this folder has no scenario files"
                                          : "folder: this is a directory");
    shell.refuses(command + "truncated.json", "truncated.json");
    shell.refuses(command + "misspelt.json", "expect");
    shell.refuses(command + "/dev/null", "/dev/null");
  }
}

TEST_CASE("commands: an error, is one line on standard error") {
  Scenarios shell;
  shell.run("$Q sweep five.json misspelt.json");
  CHECK(std::count(shell.err.begin(), shell.err.end(), '\n') == 1);
}

// ---- --json

TEST_CASE("commands: replay as JSON, is one object and nothing else") {
  Scenarios shell;
  const nlohmann::json run = shell.json("$Q replay five.json --seed 3 --trace --json");
  CHECK((run["seed"] == 3 && run["violations"].empty() && run["answers"]["ok"] == 5));
  CHECK(run["trace"].size() > 20);
  CHECK(run["digest"].get<std::string>().size() == 16);
  const nlohmann::json broken =
      shell.json("$Q replay five.json --mistake ok_before_quorum --json", 1);
  CHECK(broken["violations"][0]["check"] == "always_ok_is_on_quorum");
  CHECK(broken["violations"][0]["clause"] == "S1");
}

TEST_CASE("commands: sweep as JSON, is one object, with no progress beside it") {
  Scenarios shell;
  const nlohmann::json sweep = shell.json("$Q sweep five.json --seeds 3000 --json");
  CHECK((sweep["runs"] == 3000 && sweep["violations"] == 0 && sweep["interrupted"] == false));
  const nlohmann::json broken =
      shell.json("$Q sweep five.json six.json --seeds 5 --keep-going --json", 1);
  CHECK((broken["violations"] == 5 && broken["scenarios"][1]["first"]["seed"] == 0));
}

TEST_CASE("commands: sweeps with one job and with many, have the same digest") {
  Scenarios shell;
  const auto digest = [&](const char* jobs) {
    return shell.json(std::string("$Q sweep five.json --seeds 7..300 --json --jobs ") +
                      jobs)["digest"];
  };
  const nlohmann::json one = digest("1");
  CHECK((digest("2") == one && digest("16") == one));
}

TEST_CASE(
    "commands: mistakes as JSON, are one array, with what was found when that was asked for") {
  Scenarios shell;
  const nlohmann::json list = shell.json("$Q mistakes --json");
  REQUIRE((list.is_array() && list.size() >= 20));
  CHECK((list[0]["name"].is_string() && list[0]["source"].is_string()));
  const nlohmann::json found = shell.json("$Q mistakes --find --only ok_before_quorum --json");
  REQUIRE(found.size() == 1);
  CHECK((found[0]["found_after_seeds"] == 1 && found[0]["check"] == "always_ok_is_on_quorum"));
  CHECK((found[0]["median_seeds"] == 1 && found[0]["seeds_by_start"].size() == 1));
}

TEST_CASE("commands: checks lists each check with its clause and the nodes it applies to") {
  Shell shell;
  CHECK(shell.run("$Q checks") == 0);
  CHECK(shell.out.find("always_has_majority (diagnostic, S17, only replicated_log)\n  a ") !=
        std::string::npos);
  CHECK(shell.out.find("your own are checked for these:\n\nalways_alive\n") != std::string::npos);
}

TEST_CASE("commands: mistakes from several starts, a median that is too far ends with 1") {
  Scenarios shell;
  const std::string find =
      "$Q mistakes --find --only restarts_timeout --starts 5 --scenario general_swarm";
  const nlohmann::json found = shell.json(find + " --json");
  CHECK((found[0]["seeds_by_start"].size() == 5 && found[0]["median_seeds"] > 1));
  const std::string median = std::to_string(found[0]["median_seeds"].get<std::uint64_t>());
  CHECK(shell.run(find + " --max-seeds " + median) == 0);
  CHECK(shell.out.find("not from each of the 5 starting seeds: restarts_timeout (") !=
        std::string::npos);
  CHECK(shell.run(find + " --max-seeds 1") == 1);
  CHECK(shell.run(find + " --markdown") == 0);
  CHECK(shell.out.find("| `restarts_timeout` | " + median + " | `") != std::string::npos);
}

TEST_CASE("commands: the command that a violation names, shows it again") {
  Scenarios shell;
  const nlohmann::json broken = shell.json("$Q sweep six.json --seeds 5..9 --json", 1);
  const std::string repro = broken["scenarios"][0]["first"]["repro"];
  REQUIRE(repro == "quorate replay six.json --seed 5 --trace");
  CHECK(shell.run("$Q" + repro.substr(7)) == 1);
  CHECK(shell.out.find("the scenario expects 6, but it was 5") != std::string::npos);
}

TEST_CASE("commands: shrink, writes a scenario that breaks the same and says what is left") {
  Scenarios shell;
  CHECK(shell.run("$Q shrink six.json --mistake ok_before_quorum >smaller.json") == 0);
  CHECK(shell.err.starts_with("always_ok_is_on_quorum: "));
  CHECK(shell.err.find("after   1 follower, 1 client, 1 write, 0 faults") != std::string::npos);
  CHECK(shell.run("$Q replay smaller.json --mistake ok_before_quorum") == 1);
  CHECK(shell.run("$Q replay smaller.json") == 0);
  CHECK(shell.run("$Q shrink smaller.json") == 2);
  CHECK(shell.err ==
        "quorate: smaller.json: with seed 1 no check is violated, so there is nothing to shrink\n");
  CHECK(shell.run("$Q shrink six.json --mistake ok_before_quorum >/dev/full") == 2);
}

TEST_CASE("commands: explore, writes down what breaks, and says how far it has looked") {
  Scenarios shell;
  CHECK(shell.run("$Q explore five.json") == 0);
  CHECK(shell.out == "");
  CHECK(shell.err.starts_with("no check is violated by 1 fault at any of "));
  CHECK(shell.run("$Q explore --faults 2 --only cut five.json") == 0);
  CHECK(shell.err.starts_with("no check is violated by up to 2 faults at any of "));
  CHECK(shell.run("$Q explore five.json --faults 0") == 0);
  CHECK(shell.err.ends_with(" moments: 1 run\n"));
  CHECK(shell.run("$Q explore five.json --mistake skips_crc >found.json") == 1);
  CHECK(shell.err.starts_with("always_logs_agree: "));
  CHECK(shell.err.find("needs  1 fault, found in ") != std::string::npos);
  CHECK(shell.run("$Q replay found.json --mistake skips_crc") == 1);
  CHECK(shell.run("$Q replay found.json") == 0);
  CHECK(shell.run("$Q explore five.json --only cut,crsh") == 2);
  CHECK(shell.err.starts_with(
      "quorate: --only: there is no fault \"crsh\"; did you mean \"crash\"? (faults: delay, "));
  CHECK(shell.run("$Q explore five.json --mistake skips_crc >/dev/full") == 1);
}

// ---- where the output goes

TEST_CASE("commands: a pipe that is closed early, is no crash") {
  Scenarios shell;
  shell.run("$Q replay five.json --trace | head -1");
  CHECK(shell.out == "      0.000 ms  leader: starts with an empty log\n");
  CHECK(shell.err == "");
  shell.run("{ $Q replay five.json --trace --json; echo $? >code; } | true");
  CHECK(shell.err == "");
  const int code = std::stoi(shell.text_of("code"));  // it may have been written in time
  CHECK((code == 0 || code == 128 + SIGPIPE));
}

TEST_CASE("commands: a full disk, is said, and the exit code is 2 where nothing was found") {
  Scenarios shell;
  for (const std::string command :
       {"$Q replay five.json", "$Q sweep five.json --seeds 5 --json", "$Q mistakes"}) {
    CHECK(shell.run(std::string(command) + " >/dev/full") == 2);
    CHECK_MESSAGE(shell.err.find("No space left") != std::string::npos, command, shell.err);
  }
  for (const std::string command :
       {"$Q sweep six.json --seeds 5", "$Q sweep six.json --seeds 5 --junit /dev/full",
        "$Q replay six.json", "$Q replay six.json --history /dev/full",
        "$Q mistakes --find --only counts_foreign_ack --max-seeds 1"})
    CHECK_MESSAGE(shell.run(std::string(command) + " >/dev/full") == 1, command);
}

TEST_CASE("commands: help on a full disk, is said too") {
  Scenarios shell;
  for (const std::string option : {"--help", "--version", "sweep --help"}) {
    CHECK(shell.run("$Q " + option + " >/dev/full") == 2);
    CHECK(shell.err == "quorate: standard output: No space left on device\n");
    CHECK(shell.run("$Q " + option) == 0);
    CHECK((!shell.out.empty() && shell.err.empty()));
  }
}

TEST_CASE("commands: a terminal, is shown how far a sweep is, and that line is gone at the end") {
  const Scenarios shell;
  const std::string time = quorate::kInstrumented ? "5s" : "400ms";
  const std::string shown = on_a_terminal(shell.path(), "sweep five.json --for " + time);
  CHECK(shown.find("runs") != std::string::npos);
  CHECK(shown.find("seeds/s") != std::string::npos);
  CHECK(shown.ends_with("\r\x1b[K"));
  for (std::size_t at = 0; at < shown.size();) {  // no line is wider than the terminal
    const std::size_t end = std::min(shown.find('\r', at), shown.size());
    CHECK(end - at < 60 + 3);
    at = end + 1;
  }
}

TEST_CASE("commands: Ctrl-C, ends a sweep with its verdict so far") {
  Scenarios shell;
  shell.has_details = true;
  const std::string endless = "$Q sweep five.json --seeds 100000000";
  CHECK(shell.run(signalled("INT", endless + " --json")) == 130);
  const nlohmann::json sweep = nlohmann::json::parse(shell.out, nullptr, false);
  REQUIRE_FALSE(sweep.is_discarded());
  CHECK((sweep["interrupted"] == true && sweep["runs"] > 0 && sweep["violations"] == 0));
  CHECK(shell.run(signalled("TERM", endless)) == 130);
  CHECK(shell.out.find("interrupted") != std::string::npos);
}

TEST_CASE("commands: Ctrl-C, ends a search for mistakes with an array of those searched for") {
  Scenarios shell;
  const std::string search =
      "$Q mistakes --find --scenario five.json --max-seeds 1000000000 --jobs 1";
  const std::size_t all = shell.json("$Q mistakes --json").size();
  // None that was searched for was missed.
  CHECK(shell.run(signalled("INT", search + " --json")) == 130);
  const nlohmann::json found = nlohmann::json::parse(shell.out, nullptr, false);
  REQUIRE((found.is_array() && found.size() < all));
  for (const nlohmann::json& mistake : found) CHECK(mistake["found_after_seeds"].is_number());
  // Of those that a leader for good can make, as five.json has one.
  CHECK(shell.err.starts_with("quorate: interrupted: " + std::to_string(found.size()) + " of "));
  CHECK(shell.err.ends_with(" mistakes searched for\n"));
  CHECK(shell.run(signalled("INT", search)) == 130);
  CHECK(shell.out.find(", then interrupted with ") != std::string::npos);
}

TEST_CASE("commands: signals that were ignored at the start, as nohup does, stay so") {
  Scenarios shell;
  const std::string ignore = "trap '' HUP INT TERM; ";
  const std::string signals = "B=$!; sleep 0.2; kill -INT $B; kill -TERM $B; kill -HUP $B; wait $B";
  CHECK(shell.run(ignore + "$Q sweep five.json --for 400ms --json & " + signals) == 0);
  CHECK(nlohmann::json::parse(shell.out)["interrupted"] == false);
  CHECK(shell.run(ignore + "$Q demo --followers 4 --kill 2 --writes 1 & " + signals) == 0);
}

TEST_CASE("commands: a sweep for a time, ends when it is over") {
  Scenarios shell;
  const auto began = std::chrono::steady_clock::now();
  const nlohmann::json sweep = shell.json("$Q sweep five.json --for 300ms --json");
  const auto took = std::chrono::steady_clock::now() - began;
  CHECK((sweep["runs"] > 0 && sweep["interrupted"] == false));
  CHECK((took > std::chrono::milliseconds(300) && took < std::chrono::minutes(2)));
}

// ---- --junit

TEST_CASE("commands: JUnit, is written beside the verdict, one case a scenario file") {
  Scenarios shell;
  CHECK(shell.run("$Q sweep five.json six.json --seeds 5 --keep-going --junit report.xml") == 1);
  const std::string xml = shell.text_of("report.xml");
  CHECK(xml.starts_with("<?xml"));
  CHECK(xml.find("tests=\"2\"") != std::string::npos);
  CHECK(xml.find("failures=\"1\"") != std::string::npos);
  CHECK(xml.find("quorate replay six.json --seed 0 --trace") != std::string::npos);
  CHECK_FALSE(shell.out.empty());
}

TEST_CASE("commands: a place where JUnit can't be written, is refused before the sweep") {
  Scenarios shell;
  shell.refuses("$Q sweep five.json --for 10m --junit folder/none/report.xml",
                "folder/none/report.xml");
  shell.refuses("$Q sweep five.json --for 10m --junit folder", "folder");
}

TEST_CASE("commands: a bad file, leaves an earlier JUnit report as it was") {
  Scenarios shell;
  shell.write("report.xml", "before");
  shell.refuses("$Q sweep five.json misspelt.json --junit report.xml", "misspelt.json");
  shell.refuses("$Q sweep five.json --mistake none --junit report.xml", "none");
  shell.refuses("$Q sweep five.json --seeds 5..1 --junit report.xml", "5..1");
  CHECK(shell.text_of("report.xml") == "before");
}

TEST_CASE("commands: a file that is read, is not written over by what was asked for") {
  Scenarios shell;
  const std::string before = shell.text_of("five.json");
  shell.refuses("$Q sweep misspelt.json five.json --junit ./five.json", "misspelt.json");
  shell.refuses("$Q sweep five.json --junit ./five.json", "--junit: ./five.json is named twice");
  shell.refuses("ln five.json six.jsonl; $Q replay five.json --history six.jsonl",
                "is named twice");
  CHECK(shell.text_of("five.json") == before);
}

TEST_CASE("commands: a file that was to be written, keeps what it holds when that is refused") {
  Scenarios shell;
  REQUIRE(shell.run("$Q replay five.json --seed 77 --history seen.jsonl") == 0);
  const std::string before = shell.text_of("seen.jsonl");
  shell.refuses("$Q replay five.json --history seen.jsonl --picture seen.jsonl", "is named twice");
  shell.refuses("$Q replay five.json --history seen.jsonl --picture no/x.svg", "can't write no/x");
  shell.refuses("$Q sweep five.json --junit seen.jsonl --history five.json", "five.json");
  CHECK(shell.text_of("seen.jsonl") == before);
}

TEST_CASE("commands: a mistake of elected leaders, is not looked for where there are none") {
  Scenarios shell;
  const std::string words =
      "votes_twice is a mistake of the profile replicated_log, and five.json is not of it";
  shell.refuses("$Q mistakes --find --only votes_twice --scenario five.json", "--only: " + words);
  shell.refuses("$Q replay five.json --mistake votes_twice", "--mistake: " + words);
  shell.refuses("$Q sweep five.json --mistake votes_twice", "--mistake: " + words);
  shell.refuses("$Q sweep five.json ./five.json --mistake votes_twice",
                "no scenario here is of it");
}

TEST_CASE("commands: no room for real processes, is no bug of ours") {
  Scenarios shell;
  for (const std::string command : {"replay --real five.json", "bench --real", "stress"})
    shell.refuses("TMPDIR=/nowhere $Q " + command, "a folder for temporary files in /nowhere: ");
}

TEST_CASE("commands: JUnit that can't be written to its end, is said, and the exit code is 2") {
  Scenarios shell;
  CHECK(shell.run("$Q sweep five.json --seeds 5 --junit /dev/full") == 2);
  CHECK(shell.err.find("/dev/full could not be written whole") != std::string::npos);
}

// ---- bench --real

TEST_CASE("commands: bench --real, measures each case beside its floor, and leaves nothing") {
  Scenarios shell;
  const nlohmann::json bench =
      shell.json("$Q bench --real --json --seconds 0.1 --rounds 1 --clients 1,8 --folder .");
  CHECK((bench["rounds"] == 1 && bench["followers"] == 2 && bench["value_bytes"] == 100));
  CHECK((bench["interrupted"] == false && bench["folder"] == shell.path().string() + "/"));
  REQUIRE(bench["cases"].size() == 4);
  for (std::size_t i = 0; i < 4; ++i) {
    const nlohmann::json& one = bench["cases"][i];
    CHECK((one["clients"] == (i % 2 == 0 ? 1 : 8) && one["synced"] == (i >= 2)));
    CHECK(one["share_of_floor"] > 0);
    for (const char* who : {"ours", "floor"}) {
      CHECK((one[who]["commits"] > 0 && one[who]["commits_per_second"] > 0));
      CHECK((one[who]["p50_us"] > 0 && one[who]["p99_us"] >= one[who]["p50_us"]));
    }
  }
  CHECK(shell.run("ls -d quorate_bench_*") != 0);
}

TEST_CASE("commands: bench --real as text, is a table with a line a case") {
  Scenarios shell;
  CHECK(shell.run("$Q bench --real --seconds 0.05 --rounds 1 --clients 1") == 0);
  CHECK(shell.out.find("1 client, unsynced") != std::string::npos);
  CHECK(shell.out.find("1 client, synced") != std::string::npos);
}

// Prints a line for each process of quorate that was started in this folder.
constexpr const char* kLeft =
    "left() { for p in /proc/[0-9]*; do [ \"$(readlink $p/cwd)\" = \"$PWD\" ] && "
    "[ \"$(readlink $p/exe)\" = \"$Q\" ] && echo $p; done; } 2>/dev/null; ";

TEST_CASE("commands: bench --real and Ctrl-C, ends with what it has and leaves nothing") {
  Scenarios shell;
  for (const std::string signal : {"INT", "TERM", "HUP"}) {
    const std::string kill = "kill -" + signal + " -$B";  // all of them
    // A shell has SIGINT ignored in what it runs in the background.
    CHECK(shell.run("rm -f ls.txt; env --default-signal setsid $Q bench --real --json --seconds "
                    "600 --folder . & B=$!; until ls -d quorate_bench_*/* >ls.txt 2>&1; do :; "
                    "done; " +
                    kill + "; " + kill + "; wait $B") == 130);
    const nlohmann::json bench = nlohmann::json::parse(shell.out, nullptr, false);
    REQUIRE_FALSE(bench.is_discarded());
    CHECK((bench["interrupted"] == true && bench["cases"].empty()));
    CHECK(shell.run("ls -d quorate_bench_*") != 0);
    shell.run(std::string(kLeft) + "left");
    CHECK(shell.out == "");
  }
}

TEST_CASE("commands: bench --real killed, takes its processes with it") {
  Scenarios shell;
  CHECK(shell.run(std::string(kLeft) + "$Q bench --real --seconds 600 --folder . & B=$!; "
                                       "until [ $(left | wc -l) -ge 4 ]; do :; done; kill -9 $B; "
                                       "while [ -n \"$(left)\" ]; do :; done") == 0);
}

TEST_CASE("commands: options of bench --real that make no sense, are refused") {
  Scenarios shell;
  shell.refuses("$Q bench --real --clients 0", "--clients");
  shell.refuses("$Q bench --real --seconds 0", "--seconds");
  for (const std::string none : {"nan", "inf", "-nan"})
    shell.refuses("$Q bench --real --seconds=" + none, "--seconds");
  shell.refuses("$Q bench --seconds 1", "--real");
  shell.refuses("$Q bench --real --folder nowhere", "nowhere");
}

}  // namespace commands_test
