#include "sim/program/clients/http_response.h"

#include <doctest/doctest.h>

namespace quorate::sim::program::http_response_test {

TEST_CASE("http: a response is whole with its last byte, however it is framed and cut") {
  const std::string chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: Chunked\r\n\r\n";
  for (const std::string& text : std::vector<std::string>{
           "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
           "HTTP/1.0 200\ncontent-LENGTH:5 \n\nhello",
           "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
           chunked + "2;x=y\r\nhe\r\n03\r\nllo\r\n0\r\n\r\n",
           chunked + "5\r\nhello\r\n0\r\nSum: 1\r\n\r\n"})
    for (const std::size_t step : {1U, 7U, 999U}) {
      INFO(text);
      HttpResponse response;
      for (std::size_t size = 0; size < text.size(); size += step)
        CHECK(!response.read(text.substr(0, size), true));
      CHECK(response.read(text, false));
      CHECK(response.status == 200);
      CHECK(response.body == "hello");
    }
  CHECK(!HttpResponse().read(chunked + "hello\r\n\r\n", true));
  CHECK(!HttpResponse().read("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\nhello", true));
}

TEST_CASE("http: a body without a length ends with its connection, if there can be one") {
  HttpResponse response, other;
  CHECK(!response.read("HTTP/1.0 200 OK\r\n\r\nhello", false));
  CHECK(response.read("HTTP/1.0 200 OK\r\n\r\nhello", true));
  CHECK(response.body == "hello");
  CHECK(HttpResponse().read("HTTP/1.1 204 No Content\r\n\r\n", false));
  CHECK(other.read("-ERR 200\r\n", false));
  CHECK(other.status == 0);
}

}  // namespace quorate::sim::program::http_response_test
