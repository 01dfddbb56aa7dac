#include "sim/program/system/dotenv.h"

#include <doctest/doctest.h>

#include "sim/program/system/compose_forms_fixture.h"
#include "sim/program/system/dotenv_secrets.h"

namespace quorate::sim::program::dotenv_test {

std::optional<std::string> shell(const std::string& name) {
  return name == "SHELLS" || name == "BOTH" ? std::optional<std::string>("shell") : std::nullopt;
}
Dotenv as_foreman(std::string_view text) {
  return parse_dotenv(text, DotenvDialect::foreman, shell);
}
Dotenv as_compose(std::string_view text) {
  return parse_dotenv(text, DotenvDialect::compose, shell);
}

TEST_CASE("dotenv: a line may have `export`, blanks, quotes and a comment") {
  const Dotenv file = as_foreman(
      "# a=b\n export A = 1 # one\nB=\"x\\n\\\"y\" z\nC='\\n #'\n"
      "D=it's#1\nE=\nf.g=2\nexport=3\nH=1\nH=\"\"");
  CHECK(file.unreadable.empty());
  CHECK(file.environment() == TextsByName{{"A", "1"},
                                          {"B", "x\n\"y"},
                                          {"C", "\\n #"},
                                          {"D", "it's#1"},
                                          {"E", ""},
                                          {"H", ""},
                                          {"export", "3"}});
}

TEST_CASE("dotenv: a line may have a colon, only a name, or a comment after a tab") {
  const Dotenv file =
      as_foreman("A: b=c\nSHELLS\nUNSET\nB=safe\t# careful\nC=$A ${A}\n\nnot a variable\n");
  CHECK(file.environment() ==
        TextsByName{{"A", "b=c"}, {"SHELLS", "shell"}, {"B", "safe"}, {"C", "$A ${A}"}});
  CHECK(file.unreadable == std::map<std::size_t, std::string>{{7, "not a variable"}});
}

TEST_CASE("dotenv: a quoted value of several lines is read whole") {
  const Dotenv all = as_foreman("A=\"one\nB=two\n\" # end\nC='x\n\ny'\nD=4");
  CHECK(all.environment() == TextsByName{{"A", "one\nB=two\n"}, {"C", "x\n\ny"}, {"D", "4"}});
  CHECK(all.find("D")->line == 7);
}

TEST_CASE("dotenv: a quote that is not closed makes its line unreadable, and no later one") {
  const Dotenv file = as_foreman("A=\"one\nB=\"two\"\nC='three\nD=\"four\\");
  CHECK(file.unreadable ==
        std::map<std::size_t, std::string>{{1, "A=\"one"}, {3, "C='three"}, {4, "D=\"four\\"}});
  CHECK(file.environment() ==
        TextsByName{{"A", "\"one"}, {"B", "two"}, {"C", "'three"}, {"D", "\"four\\"}});
}

TEST_CASE("dotenv: each form has the value that Compose gives it") {
  const Dotenv file = as_compose(kDotenvOfForms);
  CHECK(file.unreadable.empty());
  for (const auto& [written, value] : kComposeForms) {
    const Interpolated result = interpolated(written, lookup_with(shell, file));
    CHECK(result.value == value);
    CHECK_FALSE(result.is_refused);
  }
  for (const std::string line : kRefusedLines)
    CHECK_MESSAGE(as_compose(line).unreadable.size() == 1, line);
}

TEST_CASE("dotenv: values that double with each line, or nest without end, are refused") {
  std::string doubling = "A=x\n", nested = "A=";
  for (int line = 0; line < 60; ++line) doubling += "A=${A}${A}\n";
  for (int depth = 0; depth < 1000; ++depth) nested += "${B:-";
  CHECK_FALSE(as_compose(doubling).unreadable.empty());
  CHECK_FALSE(as_compose(nested + std::string(1000, '}')).unreadable.empty());
}

bool has_secret(const std::string& line) {
  return is_hidden_value(line.substr(0, line.find('=')), line.substr(line.find('=') + 1));
}

TEST_CASE("dotenv: each long value is hidden, except the loopback address") {
  for (const std::string line :
       {"TOKEN_GITHUB=wonderland", "NODE_ENV=development", "A=12345678", "DATA=/var/lib/kv"})
    CHECK_MESSAGE(has_secret(line), line);
  for (const std::string line : {"HOST=localhost", "HOST=127.0.0.1"})
    CHECK_MESSAGE(!has_secret(line), line);
}

TEST_CASE("dotenv: a short value is hidden if its name or its form suggests a password") {
  for (const std::string line :
       {"PGPASSWORD=hunter", "DB_PASS_MAIN=hunter", "API_KEY_2=madeup", "jwt.secret=madeup",
        "PIN=4711", "RELEASE_COOKIE=madeup", "ROOTPW=madeup1", "DB_PASSWORD_PRIMARY=482913",
        "DB_PASSWORD_RO=made.up", "ENCRYPTION_KEY_V2=123456", "AUTH_HEADER=hunter2",
        "API_KEYS=alpha1", "LOGIN=ann:ab", "X=9f86d08", "X=Made-27", "X=made up", "X=made!up",
        "X=pw=made"})
    CHECK_MESSAGE(has_secret(line), line);
  for (const std::string line :
       {"DEBUG=true", "PORT=8080", "DB=db:5432", "BIND=0.0.0.0", "LOG_LEVEL=INFO", "LIMIT=512Mi",
        "TIMEOUT=1500ms", "DATA=./data", "NAME=node1", "SYNC=always", "TOKEN_TTL=3600",
        "MAX_KEYS=10000", "SHIPPING=fast", "BASIC_AUTH=false", "DB_PASSWORD=root", "API_KEY="})
    CHECK_MESSAGE(!has_secret(line), line);
}

}  // namespace quorate::sim::program::dotenv_test
