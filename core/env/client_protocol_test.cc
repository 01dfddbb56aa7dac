// Each test asks in words ("SET k v") and is told what became of it: "set k=v" for the node, or the
// bytes of the answer given on the spot.
#include "core/env/client_protocol.h"

#include <doctest/doctest.h>

#include <sstream>
#include <string>
#include <vector>

using namespace quorate;

namespace {

std::string ask_for(const std::vector<std::string>& words,
                    RespVersion version = RespVersion::two) {
  std::string text = "*" + std::to_string(words.size()) + "\r\n";
  for (const std::string& word : words)
    text += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  RespArguments arguments;
  REQUIRE(scan_request(as_bytes(text), arguments).status == RespStatus::whole);
  Bytes answer;
  const Command command = read_command(arguments, version, answer);
  if (command.kind == CommandKind::request) {
    CHECK(answer.empty());
    std::string value =
        command.request != OperationKind::get && command.request != OperationKind::del
            ? "=" + std::string(command.value)
            : "";
    if (command.request == OperationKind::cas)
      value =
          " " + std::string(command.from.value_or("nothing")) + ">" + std::string(command.value);
    if (!command.once.is_none())
      value += " once " + std::to_string(command.once.client.value()) + "." +
               std::to_string(command.once.sequence);
    return std::string(to_text(command.request)) + " " + std::string(command.key) + value;
  }
  if (command.kind == CommandKind::info) return "info " + std::string(as_text(answer));
  if (command.kind == CommandKind::hello) {
    CHECK(answer.empty());
    return command.version == RespVersion::three ? "hello 3" : "hello 2";
  }
  return (command.kind == CommandKind::quit ? "quit " : "") + std::string(as_text(answer));
}

std::string ask(const std::string& line, RespVersion version = RespVersion::two) {
  std::vector<std::string> words;
  std::istringstream in(line);
  for (std::string word; in >> word;) words.push_back(word);
  return ask_for(words, version);
}

std::string told(ReplyKind kind, std::uint64_t count = 0,
                 const std::vector<std::string>& addresses = {},
                 RespVersion version = RespVersion::two) {
  const Bytes values{'o', 'l', 'd', 'n', 'e', 'w'};
  Bytes to{'>'};
  write_reply({ClientId(1), 1, kind, count, 3, 3}, values, addresses, version, to);
  return std::string(as_text(to));
}

}  // namespace

TEST_CASE("client protocol: INCR, INCRBY and APPEND are writes, and an amount is an integer") {
  CHECK(ask("incr k") == "incr k=1");
  CHECK(ask("ONCE 7 3 INCRBY k -5") == "incr k=-5 once 7.3");
  CHECK(ask("APPEND k v") == "append k=v");
  CHECK(ask("INCRBY k 1.5") == "-ERR value is not an integer or out of range\r\n");
  for (const char* words : {"INCR", "INCR k 1", "INCRBY k", "APPEND k", "APPEND k a b"})
    CHECK(ask(words).starts_with("-ERR wrong number of arguments"));
}

TEST_CASE("client_protocol: reads and writes, go to the node in any case of letters") {
  CHECK(ask("SET k v") == "set k=v");
  CHECK(ask("set k v") == "set k=v");
  CHECK(ask("GeT k") == "get k");
  CHECK(ask("del k") == "del k");
}

TEST_CASE("client_protocol: keys and values of any bytes, go to the node as they are") {
  const std::string odd("\r\n\0$", 4);
  CHECK(ask_for({"SET", odd, odd}) == "set " + odd + "=" + odd);
  CHECK(ask_for({"SET", "", ""}) == "set =");
  CHECK(ask_for({"GET", ""}) == "get ");
}

TEST_CASE("client_protocol: a compare and set, goes to the node with what it expects") {
  CHECK(ask("CAS k a b") == "cas k a>b");
  CHECK(ask_for({"CAS", "k", "", "b"}) == "cas k >b");
  CHECK(ask("SETNX k b") == "cas k nothing>b");
}

TEST_CASE("client_protocol: a write behind ONCE, goes to the node with its session") {
  CHECK(ask("ONCE 7 1 SET k v") == "set k=v once 7.1");
  CHECK(ask("once 9223372036854775807 9223372036854775807 del k") ==
        "del k once 9223372036854775807.9223372036854775807");
  CHECK(ask("ONCE 7 2 CAS k a b") == "cas k a>b once 7.2");
  CHECK(ask("ONCE 7 3 SETNX k b") == "cas k nothing>b once 7.3");
  CHECK(ask("ONCE 7 3 SET k b nx") == "cas k nothing>b once 7.3");
}

TEST_CASE("client_protocol: an ONCE without sound numbers or a write, is refused") {
  const std::string numbers =
      "-ERR ONCE takes a client and a sequence, both 1 to 9223372036854775807\r\n";
  for (const char* line :
       {"ONCE 0 1 SET k v", "ONCE 1 0 SET k v", "ONCE x 1 SET k v", "ONCE 1 1x SET k v",
        "ONCE -1 1 SET k v", "ONCE 1 +1 SET k v", "ONCE 01 1 SET k v",
        "ONCE 9223372036854775808 1 SET k v", "ONCE 1 18446744073709551617 SET k v"})
    CHECK(ask(line) == numbers);
  const std::string before =
      "-ERR ONCE goes before SET, SETNX, CAS, DEL, INCR, INCRBY and APPEND\r\n";
  for (const char* line : {"ONCE 1 1 GET k", "ONCE 1 1 PING", "ONCE 1 1 ONCE 1 2 SET k v"})
    CHECK(ask(line) == before);
  CHECK(ask("ONCE 1 1") == "-ERR wrong number of arguments for 'once' command\r\n");
  CHECK(ask("ONCE 1 1 SET k") == "-ERR wrong number of arguments for 'set' command\r\n");
}

TEST_CASE("client_protocol: the wrong number of arguments, is an error that names the command") {
  CHECK(ask("SET") == "-ERR wrong number of arguments for 'set' command\r\n");
  CHECK(ask("SET k") == "-ERR wrong number of arguments for 'set' command\r\n");
  CHECK(ask("GET") == "-ERR wrong number of arguments for 'get' command\r\n");
  CHECK(ask("GET a b") == "-ERR wrong number of arguments for 'get' command\r\n");
  CHECK(ask("DEL") == "-ERR wrong number of arguments for 'del' command\r\n");
  CHECK(ask("CAS k a") == "-ERR wrong number of arguments for 'cas' command\r\n");
  CHECK(ask("SETNX k") == "-ERR wrong number of arguments for 'setnx' command\r\n");
  CHECK(ask("PING a b") == "-ERR wrong number of arguments for 'ping' command\r\n");
  CHECK(ask("ECHO") == "-ERR wrong number of arguments for 'echo' command\r\n");
}

TEST_CASE("client_protocol: what Redis can and this can't, is refused and never half done") {
  for (const char* words : {"SET k v EX 10", "SET k v XX", "SET k v NX PX 100"})
    CHECK(ask(words) == "-ERR SET takes no other option than NX\r\n");
  CHECK(ask("DEL a b") == "-ERR DEL takes one key at a time\r\n");
  CHECK(ask("SPOP k") == "-ERR unknown command 'SPOP'\r\n");
  CHECK(ask("CLIENT KILL x") == "-ERR CLIENT takes SETNAME and SETINFO only\r\n");
  CHECK(ask("CLIENT") == "-ERR wrong number of arguments for 'client' command\r\n");
  CHECK(ask("CLIENT SETNAME") == "-ERR wrong number of arguments for 'client' command\r\n");
}

TEST_CASE(
    "client_protocol: a key or value at its limit, goes through, and one byte more is "
    "refused") {
  const std::string key(65'535, 'k');
  const std::string value(1 << 20, 'v');
  CHECK(ask_for({"SET", key, value}).size() == 5 + key.size() + value.size());
  CHECK(ask_for({"SET", key + "k", "v"}) == "-ERR a key has at most 65535 bytes\r\n");
  CHECK(ask_for({"GET", key + "k"}) == "-ERR a key has at most 65535 bytes\r\n");
  CHECK(ask_for({"DEL", key + "k"}) == "-ERR a key has at most 65535 bytes\r\n");
  const std::string half(((1 << 20) - 5) / 2, 'v');
  CHECK(ask_for({"CAS", "k", half, half}).starts_with("cas k "));
  CHECK(ask_for({"CAS", "k", half, half + "vv"}) ==
        "-ERR the two values of a CAS have at most 1048571 bytes together\r\n");
  CHECK(ask_for({"SET", "k", value + "v"}) == "-ERR a value has at most 1048576 bytes\r\n");
}

TEST_CASE("client_protocol: small talk, is answered on the spot") {
  CHECK(ask("PING") == "+PONG\r\n");
  CHECK(ask("ping hello") == "$5\r\nhello\r\n");
  CHECK(ask("ECHO hello") == "$5\r\nhello\r\n");
  CHECK(ask("QUIT") == "quit +OK\r\n");
}

TEST_CASE("client_protocol: what client libraries begin with, is answered as they need it") {
  CHECK(ask("COMMAND") == "*0\r\n");
  CHECK(ask("CLIENT SETNAME me") == "+OK\r\n");
  CHECK(ask("client setinfo LIB-NAME x") == "+OK\r\n");
  CHECK(ask("INFO replication") == "info ");
}

TEST_CASE("client_protocol: HELLO chooses the version, and without one it stays") {
  CHECK(ask("HELLO 3") == "hello 3");
  CHECK(ask("hello 2") == "hello 2");
  CHECK(ask("HELLO 3 SETNAME me") == "hello 3");
  CHECK(ask("HELLO") == "hello 2");
  CHECK(ask("HELLO", RespVersion::three) == "hello 3");
}

TEST_CASE("client_protocol: a HELLO that asks for what there is not, is refused") {
  CHECK(ask("HELLO 4").starts_with("-NOPROTO "));
  CHECK(ask("HELLO 03").starts_with("-NOPROTO "));
  CHECK(ask("HELLO 3 AUTH default secret").starts_with("-ERR this node has no passwords"));
  CHECK(ask("AUTH secret").starts_with("-ERR this node has no passwords"));
  CHECK(ask("HELLO 3 SETNAME").starts_with("-ERR HELLO takes "));
  CHECK(ask("HELLO 3 SETNAME me AUTH").starts_with("-ERR this node has no passwords"));
}

TEST_CASE("client_protocol: a missing value is a null of the version that the client speaks") {
  CHECK(told(ReplyKind::nil, 0, {}, RespVersion::three) == ">_\r\n");
  CHECK(told(ReplyKind::nil) == ">$-1\r\n");
  CHECK(told(ReplyKind::value, 0, {}, RespVersion::three) == ">$3\r\nnew\r\n");
}

TEST_CASE("client_protocol: what only HTTP begins with, ends the connection without a word") {
  CHECK(ask("POST / HTTP/1.1") == "quit ");
  CHECK(ask("Host: 127.0.0.1:7001") == "quit ");
  CHECK(ask("host:") == "quit ");
  CHECK(ask("GET / HTTP/1.1") == "-ERR wrong number of arguments for 'get' command\r\n");
  CHECK(ask("Hosts: x") == "-ERR unknown command 'Hosts:'\r\n");
}

TEST_CASE("client_protocol: COMMAND DOCS describes one command, or all that a node knows") {
  CHECK(ask("COMMAND DOCS del") ==
        "*2\r\n$3\r\ndel\r\n*6\r\n$7\r\nsummary\r\n$14\r\nDeletes a key.\r\n"
        "$5\r\ngroup\r\n$7\r\ngeneric\r\n$9\r\narguments\r\n*1\r\n"
        "*6\r\n$4\r\nname\r\n$3\r\nkey\r\n$4\r\ntype\r\n$3\r\nkey\r\n"
        "$12\r\ndisplay_text\r\n$3\r\nkey\r\n");
  CHECK(ask("command docs QUIT", RespVersion::three) ==
        "%1\r\n$4\r\nquit\r\n%2\r\n$7\r\nsummary\r\n$20\r\nEnds the connection.\r\n"
        "$5\r\ngroup\r\n$10\r\nconnection\r\n");
  CHECK(ask("COMMAND DOCS SPOP") == "*0\r\n");

  const std::string all = ask("COMMAND DOCS");
  RespReply reply;
  CHECK(scan_reply(as_bytes(all), reply).consumed == all.size());
  CHECK(ask("COMMAND COUNT") == ":" + std::to_string(reply.count / 2) + "\r\n");
}

TEST_CASE("client_protocol: each command that COMMAND DOCS names, is known") {
  const std::string all = ask("COMMAND DOCS");
  int names = 0;
  for (const char* name : {"get", "set", "setnx", "cas", "del", "incr", "incrby", "append", "once",
                           "ping", "echo", "hello", "quit", "client", "info", "command"}) {
    CHECK_MESSAGE(all.find("\r\n" + std::string(name) + "\r\n") != std::string::npos, name);
    CHECK_MESSAGE(ask(name).find("unknown command") == std::string::npos, name);
    ++names;
  }
  CHECK(ask("COMMAND COUNT") == ":" + std::to_string(names) + "\r\n");
}

TEST_CASE("client_protocol: who asks a follower, is told where the leader is") {
  CHECK(told(ReplyKind::not_leader, 1) == ">-NOTLEADER node 1 leads; nothing was done\r\n");
  CHECK(told(ReplyKind::not_leader, 1, {"[::1]:7001"}) ==
        ">-NOTLEADER node 1 leads, at [::1]:7001; nothing was done\r\n");
  CHECK(told(ReplyKind::not_leader, 3, {"a:1", "b:2", "c:3"}) ==
        ">-NOTLEADER node 3 leads, at c:3; nothing was done\r\n");
  CHECK(told(ReplyKind::not_leader, 4, {"a:1", "b:2", "c:3"}) ==
        ">-NOTLEADER node 4 leads; nothing was done\r\n");
  CHECK(told(ReplyKind::not_leader, 0, {"a:1"}) ==
        ">-NOTLEADER no leader is known; nothing was done\r\n");
}

TEST_CASE("client_protocol: an unknown name of any length and bytes, is one line of an error") {
  const std::string text = ask_for({std::string(1000, 'x')});
  CHECK(text == "-ERR unknown command '" + std::string(64, 'x') + "'\r\n");
  const std::string odd = ask_for({"a\r\n+OK\r\n"});
  CHECK(odd.find("\r\n") == odd.size() - 2);
  CHECK(ask_for({""}) == "-ERR unknown command ''\r\n");
}

TEST_CASE("client_protocol: each reply, has its form in RESP2 behind what was there") {
  CHECK(told(ReplyKind::ok) == ">+OK\r\n");
  CHECK(told(ReplyKind::count, 1) == ">:1\r\n");
  CHECK(told(ReplyKind::value) == ">$3\r\nnew\r\n");
  CHECK(told(ReplyKind::nil) == ">$-1\r\n");
}

TEST_CASE("client_protocol: a timeout, says that the fate is unknown and not that it failed") {
  CHECK(told(ReplyKind::timeout).starts_with(">-TIMEOUT "));
  CHECK(told(ReplyKind::timeout).find("unknown") != std::string::npos);
}

TEST_CASE("client_protocol: who retries too late, is told so and that nothing was done now") {
  CHECK(told(ReplyKind::old_sequence).starts_with(">-OLDSEQUENCE "));
  CHECK(told(ReplyKind::old_sequence).find("nothing was done now") != std::string::npos);
  CHECK(told(ReplyKind::no_session, 12).starts_with(">-NOSESSION "));
  CHECK(told(ReplyKind::no_session, 12).find("nothing was done now") != std::string::npos);
  CHECK(told(ReplyKind::no_session, 12).ends_with("numbered above 12\r\n"));
}

TEST_CASE("client_protocol: each refusal, has a code of its own and says that nothing was done") {
  for (const auto& [kind, code] :
       {std::pair{ReplyKind::loading, "LOADING "}, std::pair{ReplyKind::not_leader, "NOTLEADER "},
        std::pair{ReplyKind::busy, "TRYAGAIN "}, std::pair{ReplyKind::damaged, "TRYAGAIN "},
        std::pair{ReplyKind::disk_full, "DISKFULL "}}) {
    CHECK(told(kind).starts_with(">-" + std::string(code)));
    CHECK(told(kind).find("nothing was done") != std::string::npos);
  }
}
