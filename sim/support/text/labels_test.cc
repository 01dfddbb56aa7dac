// The labels of messages and log lines.
#include "sim/support/text/labels.h"

#include <doctest/doctest.h>

using namespace quorate::reports;
using namespace std::string_literals;

TEST_CASE("labels: JSON begins with what names it, wherever that stands, and however it is cut") {
  CHECK(message_label(R"({"from": 1, "term": 7, "type": "append", "to": [2, 3]})") ==
        "append from=1 term=7 to=2 3");
  CHECK(message_label(R"({"Vote":{"n":3,"why":"a \"b\""}})") == R"(Vote: n=3 why=a \"b\")");
  CHECK(message_label("\0\0\0\x20{\"op\":\"ack\",\"key\":\"k"s) == "ack key=k");
  const std::string whole = R"({"a": {"b": ["c\\", 1.5e3, null]}, "type": "x"})";
  for (std::size_t size = 0; size <= whole.size(); ++size)
    CHECK(message_label(whole.substr(0, size)).size() <= size);
}

TEST_CASE("labels: HTTP has its first line and its body") {
  CHECK(message_label("PUT /k1 HTTP/1.1\r\nHost: a\r\n\r\nc1.1") == "PUT /k1: c1.1");
  CHECK(message_label("GET /k1 HTTP/1.1\r\nHost: a\r\n\r\n") == "GET /k1");
  CHECK(message_label("HTTP/1.0 200 OK\r\nA: b\r\n\r\n{\"v\": 1}\n") == "200 OK: v=1");
}

TEST_CASE("labels: the arguments of AUTH are omitted") {
  CHECK(message_label(
            "*3\r\n$4\r\nAUTH\r\n$3\r\nann\r\n$2\r\npw\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n") ==
        "AUTH; GET k");
  CHECK(message_label("*5\r\n$5\r\nhello\r\n$1\r\n3\r\n$4\r\nauth\r\n$1\r\na\r\n$2\r\npw\r\n") ==
        "hello 3 auth");
  CHECK(message_label("PING\r\nAUTH ann pw\r\nGET auth x\r\n") == "PING\r\nAUTH\r\nGET auth x");
  CHECK(message_label("*3\r\n$3\r\nSET\r\n$4\r\nauth\r\n$1\r\nv\r\n") == "SET auth v");
}

TEST_CASE("labels: RESP has its words, and other text stays") {
  CHECK(message_label("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n*1\r\n$4\r\nPING\r\n") ==
        "SET k v; PING");
  CHECK(message_label("$-1\r\n") == "nil");
  CHECK(message_label("-ERR no\r\n") == "-ERR no");
  CHECK(message_label("vote 3 for 1\n") == "vote 3 for 1");
}

TEST_CASE("labels: binary data has only its size") {
  CHECK(message_label("\x01\x02"
                      "c1.17\x03x"s +
                      std::string(30, '\0')) == "39 bytes");
  CHECK(message_label("\x05\0\0\0"s) == "4 bytes");
}

TEST_CASE("labels: a log line of JSON begins with its level and message") {
  CHECK(
      log_label(R"({"level":"warn","ts":"2026","caller":"a.go:1","id":"f3","msg":"slow disk"})") ==
      "warn slow disk id=f3");
  CHECK(without_colours("[\033[1;32mINF\033[0m] up \033[") == "[INF] up \033[");
  CHECK(log_label("plain {\"a\": 1}") == "plain {\"a\": 1}");
}
