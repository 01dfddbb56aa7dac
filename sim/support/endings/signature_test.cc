#include "sim/support/endings/signature.h"

#include <doctest/doctest.h>

namespace quorate::sim::endings::signature_test {

using enum Likeness;
using Names = std::vector<std::string>;

Likeness both_ways(const Signature& one, const Signature& other) {
  CHECK(compare(one, other) == compare(other, one));
  return compare(one, other);
}

Signature crash(std::string file, Names functions) {
  return {.check = "always_alive",
          .program = "kv",
          .role = "db",
          .kind = "Segmentation fault",
          .file = std::move(file),
          .functions = std::move(functions)};
}

Signature failed_check(std::uint32_t line, const std::string& message) {
  return {.role = "Sums", .file = "sum.cc", .line = line, .wording = wording_of(message)};
}

Signature hang(Names waiting, bool waits_for_lock) {
  return {.kind = "deadlock", .waiting = std::move(waiting), .waits_for_lock = waits_for_lock};
}

TEST_CASE("signature: a crash is its kind, its file, its function and that function's caller") {
  const Signature trim = crash("src/log.c", {"trim", "compact", "main"});
  CHECK(place_text(trim) == "kv (db): src/log.c: Segmentation fault, in trim, called by compact");
  CHECK(both_ways(trim, crash("src/log.c", {"trim", "compact", "serve"})) == identical);
  CHECK(both_ways(trim, crash("src/log.c", {"merge", "compact", "main"})) == related);
  CHECK(both_ways(trim, crash("src/log.c", {"trim", "recover", "serve"})) == related);
  CHECK(both_ways(trim, crash("src/index.c", {"trim", "compact", "main"})) == related);
  Signature other = trim;
  SUBCASE("another signal") { other.kind = "Aborted"; }
  SUBCASE("another role") { other.role = "api"; }
  CHECK(both_ways(trim, other) == related);
  other.check = "always_b";
  CHECK(both_ways(trim, other) == different);
}

TEST_CASE("signature: a crash moves with the compiler's flags, and without its source") {
  const Signature trim = crash("src/log.cc", {"Log::trim", "compact", "main"});
  CHECK(both_ways(trim, crash("src/log.cc", {"Log::trim", "main"})) == moved);
  CHECK(both_ways(trim, crash("src/log.cc", {"trim", "compact"})) == moved);
  CHECK(both_ways(trim, crash("log.cc", trim.functions)) == moved);
  CHECK(both_ways(trim, crash("", trim.functions)) == moved);
  CHECK(both_ways(trim, crash("src/log.cc", {"Index::trim", "compact"})) == related);
  CHECK(both_ways(trim, crash("src/wal_log.cc", trim.functions)) == related);
}

TEST_CASE("signature: a line moves only with its message") {
  const Signature seventh = failed_check(7, "/a/sum.cc:7: step == 1 fails for 0x7ffe10");
  CHECK(both_ways(seventh, failed_check(9, "/b/sum.cc:9: step == 1 fails for 0x7fa")) == moved);
  CHECK(both_ways(seventh, failed_check(9, "/a/sum.cc:9: step == 2 fails for 0x7fa")) == related);
  CHECK(both_ways(seventh, failed_check(7, "/a/sum.cc:7: step == 2 fails for 0x7fa")) == same);
  CHECK(both_ways(seventh, failed_check(7, "/a/sum.cc:7: the sum is empty")) == reworded);
  CHECK(both_ways(failed_check(7, "sim: sum.cc:7: void add(): Assertion `n' failed."),
                  failed_check(9, "unit: sum.cc:9: void add(): Assertion `n' failed.")) == moved);
}

Likeness saved_and_seen(const char* saved, const char* seen, const Secrets& values = {}) {
  return compare({.message = saved}, {.message = seen}, &values);
}

TEST_CASE("signature: a placeholder without a value matches any words, as a guess") {
  CHECK(saved_and_seen("$PGUSER is locked", "postgres is locked") == guessed);
  CHECK(saved_and_seen("[$APP] is locked", "[Order Service] is locked") == guessed);
  CHECK(saved_and_seen("[$APP] is locked", "[Order * is locked") == guessed);
  CHECK(saved_and_seen("[$APP] is locked", "Order Service] is locked") == related);
  CHECK(saved_and_seen("$APP is locked", "is locked") == related);
  CHECK(saved_and_seen("$PGUSER is locked", "postgres is gone") == related);
  CHECK(saved_and_seen("no user [$PGUSER]", "no user []") == related);
  CHECK(saved_and_seen("$TEXT", "postgres is gone") == guessed);
  CHECK(both_ways({.message = "$PGUSER is locked"}, {.message = "ann is locked"}) == related);
}

TEST_CASE("signature: such a word may be a number, a folder, or a part of a word") {
  CHECK(saved_and_seen("bind {secret:IP} {secret:PORT} fails", "bind * fails") == guessed);
  CHECK(saved_and_seen("bind {secret:IP} twice fails", "bind * fails") == related);
  CHECK(saved_and_seen("no '{secret:DATA}/wal/log'", "no 'log'") == guessed);
  CHECK(saved_and_seen("no '{secret:DATA}/wal/log'", "no 'catalog'") == related);
  CHECK(saved_and_seen("{secret:USER}:{secret:PW}", "ann:{secret:PW}") == guessed);
}

TEST_CASE("signature: a placeholder with a value matches only that value") {
  Secrets values;
  values.add_variable("APP", "customers");
  values.add_variable("USER", "ann");  // too short to be hidden
  values.add("URL", "pg://db:5432");
  values.add_ordinary("PORT", "5432");
  CHECK(saved_and_seen("no table $APP", "no table invoices", values) == related);
  CHECK(saved_and_seen("no user $USER", "no user ann", values) == moved);
  CHECK(saved_and_seen("no user $USER", "no user bob", values) == related);
  CHECK(saved_and_seen("no port {secret:PORT}", "no port *", values) == moved);
  CHECK(saved_and_seen("cannot open {secret:URL}", "cannot open *", values) == related);
  // A plain word is compared with the unhidden message.
  CHECK(saved_and_seen("no table customers", "no table $APP", values) == moved);
  CHECK(saved_and_seen("no table invoices", "no table $APP", values) == related);
  CHECK(saved_and_seen("cannot open *", "cannot open {secret:URL}", values) == moved);
}

TEST_CASE("signature: further threads that get stuck do not make another hang") {
  CHECK(both_ways(hang({"get", "put"}, true), hang({"put", "tick"}, true)) == identical);
  CHECK(both_ways(hang({"get", "put"}, true), hang({"vote"}, true)) == related);
  CHECK(both_ways(hang({"main", "orders"}, false), hang({"orders"}, false)) == identical);
  CHECK(both_ways(hang({"main", "orders"}, false), hang({"main", "refunds"}, false)) == related);
  CHECK(both_ways(hang({"put"}, true), hang({"put"}, false)) == related);
  CHECK(both_ways(hang({"put"}, false), hang({}, false)) == related);
  CHECK(place_text(hang({"get", "put"}, true)) == "deadlock, waiting for a lock in get");
}

}  // namespace quorate::sim::endings::signature_test
