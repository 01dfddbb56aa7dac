#include "sim/support/text/secrets.h"

#include <doctest/doctest.h>

namespace quorate::sim::secrets_test {

TEST_CASE("secrets: a value is hidden also if it is quoted, shortened, or one line of several") {
  Secrets secrets;
  secrets.add("PW", "it's mine");
  secrets.add("KEY", "first-line\r\nsecond-line\r\n");
  secrets.add("PIN", "123");
  CHECK(secrets.hidden_in(R"(x='it'\''s mine';)") == "x='{secret:PW}';");
  CHECK(secrets.hidden_in("second-line, first-l...") == "{secret:KEY}, {secret:KEY}...");
  CHECK(secrets.hidden_in("the first 123") == "the first 123");
  CHECK(secrets.hidden_as_whole("123") == "{secret:PIN}");
  CHECK(secrets.revealed_in("a {secret:PW} {secret:NO}") == "a it's mine {secret:NO}");
}

TEST_CASE("secrets: each piece that a test framework leaves of a value is hidden") {
  Secrets secrets;
  secrets.add_variable("T", "madeup.0123456789-token");
  CHECK(secrets.hidden_in("'madeup.012[53 chars]ice'") == "'$T[53 chars]ice'");
  CHECK(secrets.hidden_in("'madeup...789-token'") == "'$T...$T'");
  CHECK(secrets.hidden_in("'m[7 chars]12345[5 chars]token'") == "'m[7 chars]$T[5 chars]$T'");
  CHECK(secrets.hidden_in("madeup[0] token ...1234 ") == "madeup[0] token ...1234 ");
}

TEST_CASE("secrets: hiding twice changes nothing, even if a placeholder has the value") {
  Secrets secrets;
  secrets.add("PW", "secret");
  CHECK(secrets.hidden_in(secrets.hidden_in("a secret")) == "a {secret:PW}");
}

TEST_CASE("secrets: the parts of a split or damaged value are hidden") {
  Secrets secrets;
  secrets.add("PW", "madeup-password");
  CHECK(secrets.hidden_in_fragment("AUTH madeup-") == "AUTH {secret:PW}");
  CHECK(secrets.hidden_in_fragment("madeup#password") == "{secret:PW}#{secret:PW}");
  CHECK(secrets.hidden_in_fragment("a word") == "a word");
}

TEST_CASE("secrets: a part of a found value is hidden only where a message may have been cut") {
  Secrets secrets;
  secrets.add_found("DB", "orders_production");
  CHECK(secrets.hidden_in_fragment("SET orders:1 production 2") == "SET orders:1 production 2");
  CHECK(secrets.hidden_in_fragment("USE orders_p") == "USE {secret:DB}");
  CHECK(secrets.hidden_in_fragment("sends: roduction; PING") == "sends: {secret:DB}; PING");
  CHECK(secrets.hidden_in_fragment("a orders#production b", /*is_damaged=*/true) ==
        "a {secret:DB}#{secret:DB} b");
}

TEST_CASE("secrets: a public name stays, unless it is the secret or only its beginning") {
  Secrets secrets;
  secrets.add_found("APP", "inventory");
  CHECK(secrets.hidden_in("inventory.rs:4: no inventory", {"inventory.rs", "inventory", "in"}) ==
        "inventory.rs:4: no {secret:APP}");
}

TEST_CASE("secrets: the password of each URL in a variable is hidden alone") {
  Secrets secrets;
  secrets.add_variable("PEERS", "redis://:first@a,redis://:second@b");
  CHECK(secrets.hidden_in("first second") == "{secret:PEERS.password} {secret:PEERS.password}");
}

TEST_CASE("secrets: the password of a URL is also hidden alone") {
  Secrets secrets;
  secrets.add("DB", "postgres://app:made@up@db:5432/shop");
  secrets.add("WEB", "http://host:8080/user@home");
  CHECK(secrets.hidden_in("app made@up 8080") == "app {secret:DB.password} 8080");
  secrets.add("CACHE", "redis://:made%23up%@cache");
  CHECK(secrets.hidden_in("made#up%") == "{secret:CACHE.password}");
}

TEST_CASE("secrets: a URL's host and a well-known password are not hidden by themselves") {
  Secrets secrets;
  secrets.add("DB", "postgres://postgres:postgres@localhost/shop");
  CHECK(secrets.hidden_in_fragment("postgres at localhost") == "postgres at localhost");
  CHECK(secrets.hidden_in("postgres://postgres:postgres@localhost/shop") == "{secret:DB}");
}

TEST_CASE("secrets: the placeholder of an ordinary value is only read") {
  Secrets secrets;
  secrets.add_ordinary("MODE", "leader");
  CHECK(secrets.hidden_in("one leader") == "one leader");
  CHECK(secrets.revealed_in("one {secret:MODE}") == "one leader");
}

}  // namespace quorate::sim::secrets_test
