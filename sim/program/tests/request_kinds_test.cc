// Each kind of request must succeed, and must succeed again after the faults.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace request_kinds_test {

constexpr const char* kRegisters = R"("cas": true, "deletes": true)";
constexpr const char* kLog = R"("workload": "log")";
constexpr const char* kTransactions = R"("workload": "transactions")";

// The clock steps forward when the clients are done, so only their last requests come after it.
class Refusing : public Programs {
 public:
  Refusing() { compile("refuser", "tests/refuser.c"); }

  int sweep(const std::string& keys, const std::string& arguments, int writes = 60) {
    write("system.json", R"({"nodes": 1, "client": "resp://{address}:7000", "run": "./refuser )" +
                             arguments + "\", " + keys + '}');
    const std::string mix = R"(, "keys": 2, "reads_percent": 30, "cas_percent": 30,
                               "deletes_percent": 20)";
    write("s.json", R"({"about": "A test.", "recover_within_ms": 3000, "faults": [
        {"at_ms": 2000, "fault": "clock_step", "node": "node-1", "by_us": 50000000}],
        "workload": {"clients": 2, "writes": )" +
                        std::to_string(writes) + (keys == kRegisters ? mix : "") + "}}");
    return run("$Q sweep s.json --system system.json --jobs 1 --seeds 2 --json");
  }
  nlohmann::json result() const { return nlohmann::json::parse(out); }
  nlohmann::json evidence(const std::string& name) const {
    const nlohmann::json all = result().at("evidence");
    const auto one = std::find_if(all.begin(), all.end(),
                                  [&](auto& entry) { return entry.at("promise") == name; });
    REQUIRE_MESSAGE(one != all.end(), name);
    return *one;
  }
};

TEST_CASE_FIXTURE(Refusing, "kinds of request: one that stops working is a violation") {
  struct Row {
    std::string keys, kind, sentence, group = "requests do not succeed after the last fault";
  };
  for (const Row& row :
       std::vector<Row>{{kRegisters, "GET", "no read"},
                        {kRegisters, "SET", "no write"},
                        {kRegisters, "CAS", "no cas", "no cas succeeds after the last fault"},
                        {kRegisters, "DEL", "no delete", "no delete succeeds after the last fault"},
                        {kLog, "poll", "no read"},
                        {kLog, "send", "no write"},
                        {kTransactions, "reader", "no read"},
                        {kTransactions, "writer", "no write"}}) {
    CAPTURE(row.kind);
    REQUIRE_MESSAGE(sweep(row.keys, row.kind + " 40") == 1, out, err);
    const nlohmann::json failures = result().at("failures");
    REQUIRE(failures.size() == 1);
    CHECK(failures[0].at("check") == "eventually_serves");
    CHECK(failures[0].at("place") == row.group);
    CHECK(says(row.sentence + " succeeds for 3000 ms after the last fault"));
  }
}

TEST_CASE_FIXTURE(Refusing, "kinds of request: a sound system has evidence for each") {
  for (const char* keys : {kLog, kTransactions, kRegisters}) {
    REQUIRE_MESSAGE(sweep(keys, "nothing 0") == 0, out, err);
    CHECK(evidence("eventually_serves (read)").at("judged") > 0);
  }
  for (const std::string kind : {" (read)", " (cas)", " (delete)"})
    for (const std::string promise : {"linearizable", "eventually_serves"})
      CHECK(evidence(promise + kind).at("after_fault") > 0);
}

TEST_CASE_FIXTURE(Refusing, "kinds of request: one that never succeeds leaves no pass") {
  for (const auto& [kind, noun] : {std::pair{"CAS", "cas"}, {"DEL", "delete"}}) {
    CHECK_MESSAGE(sweep(kRegisters, kind + std::string(" 0"), 20) == 4, out, err);
    CHECK(evidence("linearizable").at("judged") > 0);
    CHECK(says("no " + std::string(noun) + " has succeeded"));
  }
}

TEST_CASE_FIXTURE(Programs, "kinds of request: a length is used only if a `cas` takes it, too" *
                                Needs{"python3"}) {
  write("node.py", R"(
import socketserver
values = {}
class Client(socketserver.StreamRequestHandler):
    def handle(self):
        while head := self.rfile.readline():
            verb, key, *rest = [self.rfile.readline() and self.rfile.readline().strip()
                                for _ in range(int(head[1:]))]
            if sum(map(len, rest)) > 100000: reply = b"-READONLY too long"
            elif verb == b"GET": reply = b"+" + values[key] if key in values else b"$-1"
            elif verb == b"CAS" and values.get(key) != rest[0]: reply = b":0"
            else: values[key], reply = rest[-1], b":1" if verb == b"CAS" else b"+OK"
            self.wfile.write(reply + b"\r\n")
socketserver.ThreadingTCPServer(("", 7000), Client).serve_forever())");
  write("s.json", R"({"about": "A test.", "workload": {"keys": 1, "writes": 20, "cas_percent": 50,
      "reads_percent": 30}, "variations": [{"name": "large_values", "chance_percent": 100,
      "workload": {"value_bytes": 70000}}]})");
  write("system.json", R"({"nodes": 1, "client": "resp://{address}:7000", "cas": true,
      "run": "python3 ./node.py", "without": "crash", "warm_up_ms": 500})");
  CHECK_MESSAGE(run("$Q sweep s.json --system system.json --seeds 1") == 0, out, err);
  CHECK(says("values of up to 20,000 bytes"));
}

TEST_CASE_FIXTURE(Programs, "kinds of request: the summary names an answer of the wrong type") {
  has_details = true;
  make_server("", "");
  CHECK(run("$Q sweep calm --system system.json --seeds 1") == 4);
  CHECK(says("GET is answered with a simple string, but the client needs a bulk string or nil"));
}

TEST_CASE_FIXTURE(Programs,
                  "kinds of request: a simple string is a value only if one was written") {
  write("s.json", R"({"network": {"split_percent": 0}, "workload": {"clients": 1, "keys": 1,
      "writes": 9, "reads_percent": 50}})");
  const auto trace = [this](const std::string& value) {
    make_server(R"(char kept[99] = "", reply[199];)",
                R"(if (sscanf(in, "*3 $3 SET $2 k0 $%*d %s", kept) != 1)
      sprintf(answer = reply, *kept ? "+%s\r\n" : "$-1\r\n", )" +
                    value + ')');
    return run("$Q replay s.json system.json --trace");
  };
  CHECK((trace("kept") == 0 && says("GET k0: gets c1.")));
  CHECK((trace(R"("NOT LEADER")") == 1 && says("no read succeeds")));
  CHECK(says("GET is answered with a simple string"));
}

}  // namespace request_kinds_test
