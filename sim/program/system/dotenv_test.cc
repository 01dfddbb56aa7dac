#include "sim/program/system/dotenv.h"

#include <doctest/doctest.h>

#include "sim/program/system/dotenv_secrets.h"

namespace quorate::sim::program::dotenv_test {

TextsByName variables_of(std::string_view text) { return environment_from(parse_dotenv(text)); }

TEST_CASE("dotenv: a line may have `export`, blanks, quotes and a comment") {
  CHECK(variables_of("# a=b\n export A = 1 # one\nB=\"x\\n\\\"y\" z\nC='\\n #'\n"
                     "D=it's#1\nE=\nnot a variable\nf.g=2\nexport=3\nH=1\nH=\"\"") ==
        TextsByName{{"A", "1"},
                    {"B", "x\n\"y"},
                    {"C", "\\n #"},
                    {"D", "it's#1"},
                    {"E", ""},
                    {"H", ""},
                    {"export", "3"}});
}

TEST_CASE("dotenv: a quoted value of several lines is read whole") {
  const Dotenv all = parse_dotenv("A=\"one\nB=two\n\" # end\nC='x\n\ny'\nD=4");
  CHECK(environment_from(all) == TextsByName{{"A", "one\nB=two\n"}, {"C", "x\n\ny"}, {"D", "4"}});
  CHECK(all.at("D").line == 7);
}

TEST_CASE("dotenv: a quote that is not closed takes no later line") {
  CHECK(variables_of("A=\"one\nB=\"two\"\nC='three\nD=\"four\\") ==
        TextsByName{{"A", "\"one"}, {"B", "two"}, {"C", "'three"}, {"D", "\"four\\"}});
}

TEST_CASE("dotenv: only the expanded value has the values of earlier lines") {
  const Dotenv all = parse_dotenv("H=db\nU=\"${H}:${P}/${H:-x}\"\nP=1\nS='${H}'");
  CHECK(all.at("U").value == "${H}:${P}/${H:-x}");
  CHECK(all.at("U").expanded == "db:${P}/db");
  CHECK(all.at("S").expanded == "${H}");
  CHECK(first_reference_in("a ${} $B ${C:-hush} ${D}") == "${C}");
}

TEST_CASE("dotenv: values that double with each line stay small") {
  std::string text = "A=x\n";
  for (int line = 0; line < 60; ++line) text += "A=${A}${A}\n";
  CHECK(parse_dotenv(text).at("A").expanded.size() < 1'000'000);
}

bool has_secret(const std::string& line) {
  return is_secret(line.substr(0, line.find('=')), line.substr(line.find('=') + 1));
}

TEST_CASE("dotenv: a setting is not a secret") {
  for (const std::string line : {"DEBUG=true",
                                 "PORT=8080",
                                 "HOST=localhost",
                                 "DB=db-1.eu-west-2.example.com:5432",
                                 "BIND=[::1]:80",
                                 "NODE_ENV=production",
                                 "LOG_LEVEL=INFO",
                                 "TZ=Europe/Berlin",
                                 "LIMIT=512Mi",
                                 "TIMEOUT=1500ms",
                                 "DATA=/var/lib/kv",
                                 "DATA=/tmp/tmp.Xa8Kq2/kv",
                                 "DATA=data/node1",
                                 "TLS_KEY=./certs/Node1.pem",
                                 "API=http://127.0.0.1:8001/v1?pretty=true",
                                 "PEERS=n1=http://n1:2380,n2=http://n2:2380",
                                 "KEY_PREFIX=orders",
                                 "TOKEN_TTL=3600",
                                 "SECRET_FILE=secret.txt",
                                 "PASSWORD_MAX_AGE=86400",
                                 "MAX_KEYS=10000",
                                 "AUTH_SERVICE_URL=http://auth:8080",
                                 "TOKEN_EXPIRES_IN=3600",
                                 "KEY_TIMEOUT_MS=5000",
                                 "AUTH_DB=users",
                                 "AUTH_COOKIE_DOMAIN=localhost",
                                 "TOKEN_STORE=database",
                                 "BASIC_AUTH=false",
                                 "CACHE_BYPASS=enabled",
                                 "COOKIE_NAME=session",
                                 "POSTGRES_PASSWORD=postgres",
                                 "API_KEY="})
    CHECK_MESSAGE(!has_secret(line), line);
}

TEST_CASE("dotenv: the name or the form of a value makes it a secret") {
  for (const std::string line : {"PGPASSWORD=hunter",
                                 "DB_PASS=hunter2",
                                 "API_KEY_2=madeup",
                                 "jwt.secret=madeup",
                                 "PIN=4711",
                                 "RELEASE_COOKIE=madeup",
                                 "SMTPPASS=madeup123",
                                 "ROOTPW=madeup123",
                                 "DB_PASSWORD_PRIMARY=482913",
                                 "DB_PASSWORD_RO=made.up",
                                 "ENCRYPTION_KEY_V2=madeup",
                                 "DB_PASSWORD_TEST=madeup1",
                                 "DB_PASS_PROD=482913",
                                 "SMTP_PASSWORD_OLD=2024abc",
                                 "AUTH_HEADER=hunter2",
                                 "API_KEYS=alpha1,bravo2",
                                 "ADMIN_PASSWORD_PROD=83749201",
                                 "DB=postgres://app:madeup@db/app",
                                 "DSN=https://madeup@host/1",
                                 "DB=host=db password=madeup",
                                 "API=http://host/v1?token=madeup",
                                 "LOGIN=ann:madeup",
                                 "X=9f86d081884c7d65",
                                 "X=550e8400-e29b-41d4-a716-446655440000",
                                 "X=Madeup-2027",
                                 "X=/9j4AAQ/SkZJRgABAQ",
                                 "X=correcthorsebatterystaple",
                                 "X=made up of words",
                                 "X=made!up",
                                 "HOOK=https://hooks.example.com/T024BE7LD/madeup"})
    CHECK_MESSAGE(has_secret(line), line);
}

}  // namespace quorate::sim::program::dotenv_test
