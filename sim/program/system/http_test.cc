// The HTTP requests of a system file.
#include "sim/program/system/http.h"

#include <doctest/doctest.h>

#include "sim/program/system/system.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program::http_test {

System system_with(const std::string& keys) {
  return read_system(reading::parse_json(R"({"run": "true", )" + keys + '}', "s"), "s", ".");
}

HttpRequest write_of(const std::string& line) {
  const System system = system_with(R"("client": {"read": "GET http://node-1/{key}", "write": )" +
                                    reading::json_line(line) + '}');
  CHECK(system.warnings.empty());
  return system.nodes[1].http_write;
}

TEST_CASE("http: key and value are encoded as their place needs it") {
  CHECK(write_of("POST http://{address}:81?k={key}&v={value}").bytes("a/b", "c d") ==
        "POST /?k=a%2Fb&v=c%20d HTTP/1.1\r\nHost: 127.0.1.2:81\r\nConnection: close\r\n"
        "Content-Length: 0\r\n\r\n");
  for (const auto& [body, sent] :
       {std::pair{"{value}", "text/plain\r\nContent-Length: 3\r\n\r\n\"&."},
        {"v={value}", "x-www-form-urlencoded\r\nContent-Length: 9\r\n\r\nv=%22%26."},
        {R"({"data": "{value}"})", "json\r\nContent-Length: 16\r\n\r\n{\"data\": \"\\\"&.\"}"}})
    CHECK(write_of("PUT http://node-1/{key} " + std::string(body))
              .bytes("k", "\"&.")
              .ends_with(sent));
}

TEST_CASE("http: a location may be relative, and names only simulated servers") {
  for (const auto& [location, place] : {std::pair{"/x?y#z", "127.0.1.1:81/x?y"},
                                        {"x", "127.0.1.1:81/a/x"},
                                        {"?x=a:b", "127.0.1.1:81/a/b?x=a:b"},
                                        {"../x/./y?../z", "127.0.1.1:81/x/y?../z"},
                                        {"../../..", "127.0.1.1:81/"},
                                        {".", "127.0.1.1:81/a/"},
                                        {"..x//y", "127.0.1.1:81/a/..x//y"},
                                        {"//node-3/x", "127.0.1.3:80/x"},
                                        {"http://localhost:82", "127.0.0.1:82/"},
                                        {"https://node-2/x", ""},
                                        {"http://leader.invalid/x", ""},
                                        {"http://node-2:99999/x", ""},
                                        {"", ""}}) {
    HttpRequest request = write_of("PUT http://node-1:81/a/b?c=/{key} {value}");
    const bool goes = request.go_to(location);
    CHECK((goes ? to_text(request.server) + request.target : "") == place);
  }
}

TEST_CASE("http: a bad key of the client is refused with its place") {
  const std::string read = R"({"read": "GET http://node-1/{key}")";
  const std::string both = read + R"(, "write": "PUT http://node-1/{key} {value}")";
  for (const auto& [client, complaint] :
       {std::pair{read + '}', "/client/write: must be given"},
        {read + R"(, "wirte": ""})", R"(did you mean "write"?)"},
        {read + R"(, "write": 1})", "/client/write: must be a text"},
        {read + R"(, "write": "http://node-1/{key} {value}"})", "/client/write: write METHOD"},
        {read + R"(, "write": "PUT https://node-1/{key} {value}"})", "have no TLS"},
        {read + R"(, "write": "HTTPS://node-1/{key} {value}"})", "Your own client"},
        {R"("https://{address}:443")", "/client: the built-in clients have no TLS"},
        {R"("rediss://{address}:6379")", "have no TLS"},
        {read + R"(, "write": "PUT http://db/{key} {value}"})", "write METHOD"},
        {read + R"(, "write": "PUT http://node-1/ {value}"})", "{key} is missing"},
        {read + R"(, "write": "PUT http://node-1/{key} {vaule}"})", "must have {value}"},
        {both + R"(, "value": "a.b"})", "/client/value: this must be a path"},
        {both + R"(}, "cas": true)", "/cas: this needs a client program"},
        {both + R"(}, "actions": {"a": {"request": "B"}})", "needs a resp:// client"},
        {R"("http://{address}:80")", R"({"write": "PUT URL {value}")"}}) {
    const std::string keys = R"("client": )" + client, words = complaint;
    CHECK_THROWS_WITH(system_with(keys), doctest::Contains(words.c_str()));
  }
}

TEST_CASE("http: a redirect may name any host that a program could resolve") {
  const auto resolved = [](const char* host) {
    return endpoint_of(host, "127.0.1.1 kv1 db\n127.0.1.2 kv2 db\n", address_of(2), 80)
        .value_or(Endpoint())
        .ip;
  };
  CHECK(resolved("kv1") == address_of(1));
  CHECK(resolved("db") == address_of(2));
  CHECK(resolved("0.0.0.0:81") == address_of(2));
  CHECK(resolved("kv") == Ip::any);
}

}  // namespace quorate::sim::program::http_test
