// What each kind of client sends, and makes of an answer. The tests play the servers' part.
#include <doctest/doctest.h>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/program/clients/body_signs.h"
#include "sim/program/clients/transport.h"
#include "sim/program/machines/machines_fixture.h"
#include "sim/program/system/error_in_json.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::transports_test {

constexpr OperationKind kWrite = OperationKind::set, kRead = OperationKind::get;
constexpr const char* kResp = R"("resp://{address}:6379")";

// One request to node 1.
struct Dialogue {
  Dialogue(const std::string& client, OperationKind op)
      : machines(R"({"run": "true", "client": )" + client + '}'),
        request{.op = op, .key = "k", .value = "v", .node = NodeId(1)} {
    transport->ask(request);
    transport->reply();
  }

  ScriptedMachines::Peer& peer() { return machines.peers.back(); }

  // "ok VALUE", "no", "fail", "unknown"; or "waits for SERVER".
  std::string after(const std::string& bytes) {
    peer().answer += bytes;
    std::optional<Reply> reply = transport->reply();
    if (!reply) reply = transport->reply();  // in the turn that a redirect has asked for
    if (!reply) return "waits for " + to_text(peer().server);
    if (reply->kind == Reply::Kind::ok) return reply->text ? "ok " + *reply->text : "ok";
    if (reply->kind == Reply::Kind::no) return "no";
    return reply->kind == Reply::Kind::fail ? "fail" : "unknown";
  }

  ScriptedMachines machines;
  Request request;
  std::unique_ptr<ClientTransport> transport = make_transport(machines, kFirstClient);
};

std::string http(const std::string& keys = "", const std::string& host = "{address}") {
  return R"({"write": "PUT http://)" + host + R"(/{key} {value}", "read": "POST http://)" + host +
         R"(/get {key}")" + (keys.empty() ? "" : ", ") + keys + '}';
}

std::string response(int status, const std::string& body = "", const std::string& location = "") {
  return "HTTP/1.1 " + std::to_string(status) + "\r\nLocation: " + location +
         "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

TEST_CASE("http: what each status means for a write and for a read") {
  struct Row {
    int status;
    std::string location, keys, write, read;
  };
  const std::string same = "waits for 127.0.1.1:80", other = "waits for 127.0.1.2:80";
  for (const Row& row :
       std::vector<Row>{{200, "", "", "ok", "ok x"},
                        {202, "", "", "unknown", "unknown"},
                        {202, "", R"("confirmed": [202])", "ok", "ok x"},
                        {404, "", "", "unknown", "ok"},
                        {404, "", R"("missing": [500])", "unknown", "unknown"},
                        {500, "", R"("missing": [404, 500])", "unknown", "ok"},
                        {503, "", "", "unknown", "unknown"},
                        {503, "", R"("refused": [503])", "fail", "fail"},
                        {301, "/k/", "", same, same},
                        {308, "/k/", "", same, same},
                        {307, "//node-2/k", "", other, other},
                        {307, "https://node-2/k", "", "unknown", "unknown"},
                        {302, "//node-2/k", R"("confirmed": [302])", other, other},
                        {302, "/k", "", "unknown", same},
                        {302, "//node-1/done", R"("confirmed": [302])", "ok", same},
                        {303, "//node-2/k", "", "unknown", other},
                        {303, "/k", R"("confirmed": [303])", "ok", same}}) {
    const std::string answer = response(row.status, "x\n", row.location);
    INFO(answer, row.keys);
    CHECK(Dialogue(http(row.keys), kWrite).after(answer) == row.write);
    CHECK(Dialogue(http(row.keys), kRead).after(answer) == row.read);
  }
  CHECK(
      Dialogue(http("", "localhost:8{id}"), kWrite).after(response(302, "", "//localhost:82/k")) ==
      "waits for 127.0.0.1:82");
}

TEST_CASE("http: JSON without the value is no value, unless it reports an error") {
  for (const auto& [body, meaning] : {std::pair{R"({"a": ["x"]})", "ok x"},
                                      {"{}", "ok"},
                                      {R"({"a": null})", "ok"},
                                      {R"({"a": [], "error": null})", "ok"},
                                      {R"({"Error": "no leader"})", "unknown"},
                                      {"<html>", "unknown"}})
    CHECK(Dialogue(http(R"("value": "/a/0")"), kRead).after(response(200, body)) == meaning);
  CHECK(Dialogue(http(), kRead).after(response(200, "{}\n")) == "ok");
}

TEST_CASE("http: an error with the status 200 is an unknown outcome, also for scripts") {
  for (const auto& [error, counts] : {std::pair{R"("no leader")", true},
                                      {"true", true},
                                      {"-1", true},
                                      {R"(["a"])", true},
                                      {R"({"code": 1})", true},
                                      {"null", false},
                                      {"false", false},
                                      {"0", false},
                                      {R"("")", false},
                                      {"[ ]", false},
                                      {"{}", false}}) {
    const std::string body = std::string(R"({"value": "", "errors": )") + error + '}';
    CAPTURE(body);
    for (const std::string& client : {http(), http(R"("value": "/value")")})
      for (const auto request : {kWrite, kRead})
        CHECK((Dialogue(client, request).after(response(200, body)) == "unknown") == counts);
    CHECK(LinePattern(kErrorInJson).is_in(body) == counts);
    CHECK(Dialogue(http(R"("confirmed_body": "value")"), kWrite).after(response(200, body)) ==
          "ok");
  }
}

TEST_CASE("http: an error counts at any depth, but a denial only in the outermost object") {
  struct Row {
    std::string body, write, read;
  };
  for (const Row& row : std::vector<Row>{
           {R"({"ok": true, "replicas": [{"error": "down"}]})", "unknown", "unknown"},
           {R"({"ok": true, "data": {"value": 1}, "replicas": [{"error": "down"}]})", "unknown",
            "ok 1"},
           {R"({"Status": "OK", "replicas": [{"ok": false, "err": 1}]})", "unknown", "unknown"},
           {R"({"ok": true, "replicas": [{"ok": false, "error": ""}, {"err": 0}]})", "unknown",
            "ok"},
           {R"({"ok": true, "replicas": [{"failed": false, "error": ""}, {"err": 0}]})", "ok",
            "ok"},
           {R"({"ok": true, "error": "not the leader"})", "unknown", "unknown"},
           {R"({"ok": true, "data": {"error": "not the leader"}})", "unknown", "unknown"},
           {R"({"replicas": [{"ok": true}, {"error": "down"}]})", "unknown", "unknown"},
           {R"({"results": [{"error": "not the leader"}]})", "unknown", "unknown"},
           {R"({"status": "ok", "results": [{"error": "busy"}]})", "unknown", "unknown"},
           {R"({"success": false, "message": "no such key"})", "unknown", "ok"},
           {R"({"status": "failed"})", "unknown", "ok"}}) {
    CAPTURE(row.body);
    const std::string client = http(R"("value": "/data/value")");
    CHECK(Dialogue(client, kWrite).after(response(200, row.body)) == row.write);
    CHECK(Dialogue(client, kRead).after(response(200, row.body)) == row.read);
  }
  const std::string client = http(R"("value": "/v", "missing": [200], "missing_body": "no key")");
  for (const auto& [body, meaning] : {std::pair{R"({"ok": false, "why": "no key"})", "ok"},
                                      {R"({"ok": false, "why": "no leader"})", "unknown"}})
    CHECK(Dialogue(client, kRead).after(response(200, body)) == meaning);
}

TEST_CASE("http: a proposed confirmed_body confirms no refusal of the outermost object") {
  for (const std::string claim : {"", R"("ok": true, )"}) {
    const std::string nested = R"({"id": 1, )" + claim + R"("peers": [{"error": "down"}]})";
    const std::string proposals = signs_in(nested, "k1", "c1.1", {}).ambiguity;
    for (const bool confirms : {false, true}) {
      const std::string quoted = confirms ? between(proposals, "succeeded:\n\"confirmed_body\":")
                                          : between(proposals, R"("confirmed_body":)");
      const LinePattern pattern(*reading::parse_json(quoted, "a proposal").text());
      CAPTURE(quoted);
      CHECK(pattern.is_in(nested) == confirms);
      CHECK(pattern.is_in('{' + claim + R"("error": null, "peers": [{"error": ""}]})"));
      CHECK_FALSE(pattern.is_in(R"({"id": 5, )" + claim + R"("Error": {"code": 7}})"));
      CHECK(pattern.is_in(R"({"ok": false, "peers": [{"ok": true}]})") == claim.empty());
    }
  }
}

WriteSigns signs_of(const std::string& body, const std::vector<std::uint64_t>& harmless = {}) {
  return signs_in(body, "k1", "c1.1", harmless);
}

TEST_CASE("http: a sign of refusal is harmless only with the same path and value") {
  const std::string usual = R"({"cached": false, "errcode": 1, "SET": [true, false], "id": 7})";
  const std::vector<std::uint64_t> harmless = signs_of(usual).ambiguous;
  CHECK(harmless.size() == 3);
  for (const std::string body : {R"({"id": 8, "errcode": 1, "cached": false})", "OK", "[true]",
                                 R"({"via": "transferred after a failover", "failures": 0})"})
    CHECK_MESSAGE(signs_of(body, harmless).ambiguous.empty(), body);
  for (const std::string body :
       {R"({"errcode": 2})", R"({"a": {"cached": false}})", R"({"SET": [false, false]})",
        R"({"cached": false, "why": "Not the leader"})", "ERR no space", "false"})
    CHECK_MESSAGE(signs_of(body, harmless).ambiguous.size() == 1, body);
  const std::string value = "c2.9" + std::string(100'000, '.');
  CHECK(signs_in("k2 is " + value + ", no errors", "k2", value, {}).ambiguous ==
        signs_of("k1 is c1.1, no errors").ambiguous);
}

TEST_CASE("http: a random id that contains err is not an error message") {
  const auto may_be_id = [](const std::string& id) {
    return signs_of(R"({"id": ")" + id + "\"}").may_be_ids;
  };
  for (const char* id : {"01JH7Z3K9MJEVT5ERR2FC8DFHQ", "V1StGXR8_err-myTa9kQz", "qX/Fail+wJk="})
    CHECK_MESSAGE(may_be_id(id), id);
  for (const char* words : {"failed", "ERR_IO", "WriteError", "write-failed", "error 17", "IOError",
                            "ERR503", "write_failed_e28", "replicationfailed", "java.io.IOError"})
    CHECK_FALSE_MESSAGE(may_be_id(words), words);
  CHECK_FALSE(signs_of(R"({"id": "7ERR2F", "stored": false, "next": "7ERR2G"})").may_be_ids);
}

TEST_CASE("http: the first proposed confirmed_body rejects the sign, but not a harmless one") {
  for (const auto& [refusal, success] :
       {std::pair{R"({"SET": [false, false]})", R"({"SET": [true, false]})"},
        {R"({"SET": [1, "failed"]})", R"({"SET": [1, "OK"]})"},
        {R"({"new": false, "errcode": 7})", R"({"new": false, "errcode": 0})"},
        {R"({"k1": false})", R"({"k2": true})"},
        {"not the leader", "stored"}}) {
    const std::string proposals = signs_of(refusal, signs_of(success).ambiguous).ambiguity;
    CAPTURE(proposals);
    const LinePattern pattern(
        *reading::parse_json(between(proposals, R"("confirmed_body":)"), "a proposal").text());
    CHECK_FALSE(pattern.is_in(refusal));
    CHECK(pattern.is_in(success));
  }
}

TEST_CASE("http: headers replace the usual ones, and stay when 303 turns a read into GET") {
  Dialogue read(http(R"("headers": {"Token": "{id}-{key}", "host": "db"})"), kRead);
  const std::string head = " HTTP/1.1\r\nToken: 1-k\r\nhost: db\r\nConnection: close\r\n";
  CHECK(read.peer().got.starts_with("POST /get" + head));
  read.after(response(303, "", "/k"));
  CHECK(read.peer().got == "GET /k" + head + "\r\n");
}

TEST_CASE("clients: a broken connection is a certain failure only if nothing was sent") {
  for (const std::string& client : {http(), std::string(kResp)}) {
    Dialogue write(client, kWrite);
    write.peer().state = Channel::State::broken;
    CHECK(write.after("") == "unknown");
    write.transport->ask(write.request);
    write.peer().state = Channel::State::broken;
    CHECK(write.after("") == "fail");
  }
}

TEST_CASE("resp: MOVED and ASK are followed, and the answer to ASKING is not the request's") {
  Dialogue write(kResp, kWrite);
  const std::string request = write.peer().got;
  CHECK(!write.transport->was_redirected());
  CHECK(write.after("-MOVED 7 127.0.1.2:6379\r\n") == "waits for 127.0.1.2:6379");
  CHECK(write.transport->was_redirected());
  CHECK(write.peer().got == request);
  CHECK(write.after("-ASK 7 :6380\r\n") == "waits for 127.0.1.2:6380");
  CHECK(write.peer().got == "*1\r\n$6\r\nASKING\r\n" + request);
  CHECK(write.after("+OK\r\n") == "waits for 127.0.1.2:6380");
  CHECK(write.after("+OK\r\n") == "ok");
  for (const char* nowhere : {"-MOVED\r\n", "-ASK 7 ?:6379\r\n"})
    CHECK(Dialogue(kResp, kWrite).after(nowhere) == "fail");
}

TEST_CASE("clients: a redirect may name a host of the user's /etc/hosts") {
  const std::string hosts = R"(, "files": {"/etc/hosts": "{address:2} second"})";
  CHECK(Dialogue(http() + hosts, kWrite).after(response(307, "", "//second/k")) ==
        "waits for 127.0.1.2:80");
  CHECK(Dialogue(kResp + hosts, kWrite).after("-MOVED 7 second:6379\r\n") ==
        "waits for 127.0.1.2:6379");
}

TEST_CASE("clients: a circle of redirects ends") {
  Dialogue web(http(), kWrite), resp(kResp, kWrite);
  for (int n = 0; n <= kMostRedirects; ++n) {
    CHECK((web.after(response(308, "", "/k")) == "unknown") == (n == kMostRedirects));
    CHECK((resp.after("-MOVED 7 node-1:6379\r\n") == "fail") == (n == kMostRedirects));
  }
}

TEST_CASE("clients: an endless answer meets a limit") {
  const auto end_of = [](const std::string& client, const std::string& head,
                         const std::string& piece) -> std::string {
    Dialogue read(client, kRead);
    try {
      read.after(head);
      for (int n = 0; n < 10'000; ++n) {
        read.peer().answer += piece;
        if (const auto reply = read.transport->reply()) return reply->text.value_or("");
      }
    } catch (const CannotRun& limit) {
      return limit.what();
    }
    return "no end";
  };
  CHECK(end_of(http(), "HTTP/1.1 200 OK\r\n", std::string(9999, 'x')).ends_with("limit of 4 MiB"));
  CHECK(end_of(kResp, "*60000\r\n", ":1\r\n").starts_with("GET is answered with an array"));
}

TEST_CASE("resp: an answer of the wrong type is named, with the type that is needed") {
  const auto words = [](OperationKind op, const std::string& answer) {
    Dialogue dialogue(kResp, op);
    dialogue.peer().answer = answer;
    const Reply reply = dialogue.transport->reply().value();
    CHECK((reply.kind == Reply::Kind::unknown && reply.is_misfit));
    return reply.text.value();
  };
  CHECK(words(kRead, "+v\r\n") ==
        "GET is answered with a simple string, but the client needs a bulk string or nil");
  CHECK(words(kWrite, ":1\r\n") == "SET is answered with an integer, but the client needs +OK");
}

TEST_CASE("resp: only a positive number says that a CAS has swapped") {
  CHECK(Dialogue(kResp, OperationKind::cas).after(":1\r\n") == "ok");
  CHECK(Dialogue(kResp, OperationKind::cas).after(":0\r\n") == "no");
  CHECK(Dialogue(kResp, OperationKind::cas).after(":-1\r\n") == "no");
}

TEST_CASE(
    "own client: the first words of Antithesis's SDK are no answer, and other words a fault") {
  Dialogue read(R"("true")", kRead);
  CHECK(read.peer().got == "read k\n");
  CHECK(read.after("Output goes to " + std::string(kAssertionsFile) + "\n\nok x\n") == "ok x");
  for (const char* line : {"hello\n", "\n"})
    CHECK_THROWS_AS(Dialogue(R"("true")", kRead).after(line), FaultyClient);
}

TEST_CASE("http: an error counts at any depth") {
  CHECK(Dialogue(http(), kWrite).after(response(200, R"({"results": [{"error": "full"}]})")) ==
        "unknown");
}

TEST_CASE("clients: a program is kept for each node, unless it needs the machine or is in doubt") {
  Dialogue read(R"("cat {node}")", kRead);
  const auto starts_after_round = [&read] {
    for (const NodeId node : {NodeId(2), NodeId(1)})
      read.transport->ask({.key = "k", .node = node});
    return read.machines.peers.size();
  };
  CHECK(starts_after_round() == 3);
  read.machines.keeps_clients = true;
  CHECK(starts_after_round() == 4);
  CHECK(starts_after_round() == 4);
  read.transport->doubt();
  CHECK(starts_after_round() == 5);
  CHECK_FALSE(read.machines.peers[3].was_closed);
  read.machines.time = Time() + milliseconds(600'000);
  read.transport->end_idle_programs();
  CHECK(read.machines.peers[3].was_closed);
  CHECK_FALSE(read.peer().was_closed);
}

}  // namespace quorate::sim::program::transports_test
