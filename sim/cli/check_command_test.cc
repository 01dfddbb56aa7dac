// quorate check, run as a person or a CI job would.
#include <doctest/doctest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "core/base/instrumented.h"
#include "sim/harness/commands/shell_fixture.h"
#include "sim/harness/linear/history_fixture.h"

namespace check_command_test {

namespace {

using namespace quorate::sim::linear;
using quorate::OperationKind;

const std::string kFine =
    R"({"process":0,"type":"invoke","f":"write","key":"k1","value":3,"time":12}
{"process":0,"type":"ok","f":"write","key":"k1","value":3,"time":15}
{"process":1,"type":"invoke","f":"read","key":"k1","value":null,"time":16}
{"process":1,"type":"ok","f":"read","key":"k1","value":3,"time":17}
)";
const std::string kStale =
    R"({"process":1,"type":"invoke","f":"read","key":"k1","value":null,"time":18}
{"process":1,"type":"ok","f":"read","key":"k1","value":null,"time":19}
)";

class Histories : public Shell {
 public:
  Histories() {
    write("fine.jsonl", kFine);
    write("stale.jsonl", kFine + kStale);
    write("truncated.jsonl", kFine.substr(0, 100));
  }
};

// The history as a file of JSON Lines.
std::string lines_of(const History& history) {
  std::string all;
  const auto value_text = [](Value value) {
    return value == kNull ? "null" : std::to_string(value);
  };
  std::uint32_t process = 0;
  std::vector<std::uint32_t> processes(history.operations.size());
  for (const Event& event : history.events) {
    const Operation& op = history.operations[event.op];
    if (!event.is_end) processes[event.op] = process++;
    nlohmann::json line;
    line["process"] = processes[event.op];
    line["type"] = !event.is_end             ? "invoke"
                   : op.fate == Fate::ok     ? "ok"
                   : op.fate == Fate::failed ? "fail"
                                             : "info";
    line["f"] = op.kind == OperationKind::get   ? "read"
                : op.kind == OperationKind::set ? "write"
                                                : "cas";
    line["key"] = op.key;
    const bool is_told = event.is_end && op.fate == Fate::ok;
    const auto value = nlohmann::json::parse(value_text(op.value));
    line["value"] = op.kind == OperationKind::set || (op.kind == OperationKind::get && is_told)
                        ? value
                        : nullptr;
    if (op.kind == OperationKind::cas)
      line["value"] = {nlohmann::json::parse(value_text(op.from)), value};
    if (op.kind == OperationKind::cas && is_told) line["swapped"] = op.swapped;
    all += line.dump() + "\n";
  }
  return all;
}

}  // namespace

TEST_CASE("check command: a linearizable history, is said so, and the exit code is 0") {
  Histories shell;
  CHECK(shell.run("$Q check fine.jsonl") == 0);
  CHECK(shell.out == "linearizable: fine.jsonl\n  operations  2\n  keys        1\n");
  CHECK(shell.run("$Q check fine.jsonl --json") == 0);
  CHECK(nlohmann::json::parse(shell.out)["linearizable"] == true);
  CHECK(shell.err == "");
}

TEST_CASE("check command: one that is not, is refused with the contradiction, and code 1") {
  Histories shell;
  CHECK(shell.run("$Q check stale.jsonl") == 1);
  CHECK(shell.out.starts_with("NOT LINEARIZABLE: stale.jsonl\n"));
  CHECK(shell.out.find("The read (lines 5-6) saw null") != std::string::npos);
  CHECK(shell.run("$Q check --json stale.jsonl") == 1);
  const nlohmann::json json = nlohmann::json::parse(shell.out);
  CHECK(json["linearizable"] == false);
  CHECK(json["contradictions"][0]["operations"].size() == 3);
  CHECK(shell.err == "");
}

TEST_CASE("check command: a history without any answer is undecided") {
  Histories shell;
  CHECK(shell.run("head -1 fine.jsonl | $Q check -") == 4);
  CHECK(shell.out.find("there is no answer to check") != std::string::npos);
  CHECK(shell.run("head -1 fine.jsonl | $Q check - --json") == 4);
  CHECK(nlohmann::json::parse(shell.out)["linearizable"].is_null());
}

TEST_CASE("check command: --initial takes a number or a text") {
  Histories shell;
  const std::string reads_3 = "tail -2 fine.jsonl | $Q check - --initial ";
  CHECK(shell.run(reads_3 + "3") == 0);
  CHECK(shell.run(reads_3 + "'\"3\"'") == 1);
  CHECK(shell.run(reads_3 + "empty") == 1);
  CHECK(shell.out.find("begin as \"empty\". If yours begin as 3") != std::string::npos);
  CHECK(shell.run(reads_3 + "1.5") == 2);
  CHECK(shell.err.starts_with("quorate: --initial: "));
}

TEST_CASE("check command: a minus, is standard input") {
  Histories shell;
  CHECK(shell.run("$Q check - <stale.jsonl") == 1);
  CHECK(shell.out.starts_with("NOT LINEARIZABLE: standard input\n"));
  CHECK(shell.run("$Q check - </dev/null") == 2);
  CHECK(shell.err == "quorate: standard input: there is no event in it\n");
}

TEST_CASE("check command: standard input that can't be read, is not taken for its end") {
  Histories shell;
  CHECK(shell.run("$Q check - <.") == 2);
  CHECK(shell.err == "quorate: standard input: can't be read: Is a directory\n");
  CHECK(shell.out == "");
}

TEST_CASE("check command: Ctrl-C or SIGTERM, ends it without a verdict on what it has read") {
  Histories shell;
  for (const std::string signal : {"INT", "TERM"}) {
    const int code = shell.run(
        "rm -f pipe; mkfifo pipe; { cat fine.jsonl; exec sleep 30; } >pipe & timeout --foreground "
        "--preserve-status -s " +
        signal + " 0.3 $Q check - <pipe; code=$?; kill $!; exit $code");
    CHECK(code == 128 + (signal == "INT" ? SIGINT : SIGTERM));
    CHECK(shell.out == "");
  }
}

TEST_CASE("check command: what can't be used, is refused in one line, and the exit code is 2") {
  Histories shell;
  CHECK(shell.run("$Q check") == 2);
  CHECK(shell.err.find("FILE") != std::string::npos);
  CHECK(shell.run("$Q check nowhere.jsonl") == 2);
  CHECK(shell.err == "quorate: nowhere.jsonl: there is no such file\n");
  CHECK(shell.run("$Q check .") == 2);
  CHECK(shell.err.starts_with("quorate: .: this is not the data folder of a member"));
  CHECK(shell.run("$Q check truncated.jsonl") == 2);
  CHECK(shell.err.starts_with("quorate: truncated.jsonl: line 2, column "));
  CHECK(shell.run("$Q check fine.jsonl --memory-mib 0") == 2);
  CHECK(shell.out == "");
}

TEST_CASE("check command: output that can't be written, is said, or quietly over") {
  Histories shell;
  CHECK(shell.run("$Q check fine.jsonl >/dev/full") == 2);
  CHECK(shell.err == "quorate: standard output: No space left on device\n");
  CHECK(shell.run("$Q check stale.jsonl >/dev/full") == 1);  // what it found goes before
  shell.run("$Q check stale.jsonl | true");
  CHECK(shell.err == "");
}

TEST_CASE("check command: what its memory does not suffice for, is undecided, with code 4") {
  Histories shell;
  Shape shape;
  shape.processes = 20;
  shape.operations = 4'000;
  shape.values = 50;
  shape.reads_percent = 30;
  shape.unknown_percent = shape.failed_percent = 2;
  History history = DrawnHistory(0, shape).draw();
  // A value is written once and swapped away twice: only a search through all before it shows that.
  history.end_ok(history.begin({.kind = OperationKind::set, .value = 51}));
  const Operation swap{.kind = OperationKind::cas, .value = 1, .from = 51};
  for (const OpId op : {history.begin(swap), history.begin(swap)}) history.end_ok_cas(op, true);
  shell.write("hard.jsonl", lines_of(history));
  CHECK(shell.run("$Q check hard.jsonl --memory-mib 1") == 4);
  CHECK(shell.out.find("key 0: undecided, 1 MiB were not enough") != std::string::npos);
  CHECK(shell.run("$Q check hard.jsonl --memory-mib 1 --json") == 4);
  CHECK(nlohmann::json::parse(shell.out)["linearizable"].is_null());
  if (quorate::kInstrumented) {
    MESSAGE("skipped: sanitizers take memory of their own");
    return;
  }
  // 24 MiB for the search, 6 for the history and the rest.
  CHECK(shell.run("ulimit -d 30720; $Q check hard.jsonl --memory-mib 24") == 4);
}

TEST_CASE("check command: a hard key reports progress, and does not hold up the verdict") {
  Histories shell;
  std::string appends;  // of which a search would try all 2^20 subsets
  for (const std::string type : {"invoke", "ok"})
    for (int process = 0; process < 20; ++process)
      appends += std::to_string(process) + " :" + type + " :append [:hard \"" +
                 std::to_string(process) + "\"]\n";
  shell.write("history.txt", appends + "0 :invoke :get [:hard nil]\n0 :ok :get [:hard \"x\"]\n" +
                                 "0 :invoke :get [:easy nil]\n0 :ok :get [:easy 1]\n");
  CHECK(shell.run("gzip history.txt && $Q check history.txt.gz") == 1);
  CHECK(shell.err == "quorate: 0 of 2 keys checked; key \"hard\" needs more than 250,336 steps\n");
  CHECK(shell.out.find("1 other key was stopped") != std::string::npos);
  CHECK(shell.run("$Q check history.txt.gz --json") == 1);
  CHECK(nlohmann::json::parse(shell.out)["undecided"][0] == "hard");
}

TEST_CASE("check command: 10,000 operations of 20 clients on 10 keys, are judged" *
          doctest::skip(quorate::kInstrumented)) {
  Histories shell;
  Shape shape;
  shape.processes = 20;
  shape.keys = 10;
  shape.operations = 10'000;
  shape.values = 0;
  shape.unknown_percent = 2;
  History history = DrawnHistory(3, shape).draw();
  shell.write("long.jsonl", lines_of(history));
  CHECK(shell.run("$Q check long.jsonl") == 0);
  CHECK(shell.out.find("operations  10,000") != std::string::npos);
}

TEST_CASE("check command: transactions have the same exit codes, and take promises") {
  Histories shell;
  const std::string append = "0 :invoke :txn [[:append 1 7]]\n";
  shell.write("open.txt", append);
  shell.write("lists.txt", append + "0 :ok :txn [[:append 1 7]]\n" +
                               "1 :invoke :txn [[:r 1 nil]]\n1 :ok :txn [[:r 1 []]]\n");
  CHECK(shell.run("gzip -c lists.txt | $Q check -") == 0);
  CHECK(shell.out.find("promise     serializable") != std::string::npos);
  CHECK(shell.run("$Q check --promise strict_serializable lists.txt --json --page p.html") == 1);
  CHECK(nlohmann::json::parse(shell.out)["lines"] == std::vector{1, 3});
  CHECK(shell.text_of("p.html").find("ended before") != std::string::npos);
  CHECK(shell.run("$Q check open.txt") == 4);
  CHECK(shell.run("$Q check lists.txt --promise linearizable") == 2);
  CHECK(shell.run("$Q check lists.txt --initial 0") == 2);
}

TEST_CASE("check command: help, tells the format and the exit codes") {
  Histories shell;
  CHECK(shell.run("$Q check --help") == 0);
  for (const std::string word : {"FILE", "--json", "--memory-mib", "invoke", "swapped",
                                 "histories.md", "4 undecided"})
    CHECK_MESSAGE(shell.out.find(word) != std::string::npos, word);
}

}  // namespace check_command_test
