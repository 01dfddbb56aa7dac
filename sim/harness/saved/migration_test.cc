// Which failures an old file migrates to. sim/program/tests/migration_test.cc has the stored files.
#include "sim/harness/saved/migration.h"

#include <doctest/doctest.h>

#include "sim/harness/saved/kept_entries.h"
#include "sim/harness/saved/known_failures.h"

namespace quorate::sim::migration_test {

FailureFile old_file(int grouping, const std::string& place, std::optional<Signature> name = {}) {
  FailureFile file;
  file.grouping = grouping;
  file.version = "0.9.0";
  file.check = "always_alive";
  file.place = place;
  file.is_known = true;
  file.signature = std::move(name);
  if (file.signature) file.signature->check = file.check;
  reword_old_file(file);
  return file;
}

Violated failure(const Signature& signature, const std::string& sentence = "it fails") {
  Violated violated{"always_alive", "", sentence, Time()};
  violated.finding.signature = signature;
  return violated;
}

bool migrates(const FailureFile& file, const Violated& seen, bool is_similar_run = false) {
  RecordedFailure record = record_of(kept_entry("f", file), {});
  record.old_name = old_name_of(file);
  record.old_name.value().has_passed = is_similar_run;
  return record.find_in(seen, {}).has_value();
}

bool covers(const FailureFile& file, const Violated& seen) {
  return !KnownFailures({kept_entry("f", file)}).first_new(seen, {});
}

Signature crash() {
  return {.program = "kv",
          .role = "db",
          .kind = "KeyError",
          .file = "log.py",
          .functions = {"log.trim", "log.compact"}};
}

TEST_CASE("migration: a crash needs the same check, role, function, file, kind and message") {
  std::vector files{old_file(3, "kv (db): KeyError, in log.trim"),
                    old_file(4, "kv (db): KeyError, in log.trim, called by log.compact"),
                    old_file(5, "", crash()), old_file(6, "", crash())};
  Violated seen = failure(crash());
  for (const FailureFile& file : files) CHECK_MESSAGE(migrates(file, seen), file.grouping);
  Signature& other = seen.finding.signature;
  SUBCASE("check") { seen.check = "always_b"; }
  SUBCASE("role") { other.role = "api"; }
  SUBCASE("function") { other.functions = {"log.compact"}; }
  SUBCASE("no function") { other.functions = {}; }
  SUBCASE("kind") { other.kind = "OSError"; }
  SUBCASE("message") { other.message = "no key"; }
  SUBCASE("file, if the old name has one") {
    other.file = "../meson.build";
    files = {old_file(6, "", crash())};
    CHECK(compare(renamed(*old_name_of(files[0]), seen, {}), signature_of(seen, {})) ==
          Likeness::related);
    return;
  }
  for (const FailureFile& file : files) CHECK_FALSE_MESSAGE(migrates(file, seen), file.grouping);
}

TEST_CASE("migration: a failed check keeps its line, or else its words") {
  FailureFile file = old_file(3, "Sums: sum.cc:7");
  file.message = "sum.cc:7: step == 1";
  const auto at = [](const char* source, std::uint32_t line, const std::string& words) {
    return failure({.role = "Sums", .message = words, .file = source, .line = line},
                   source + (':' + std::to_string(line)) + ": " + words);
  };
  CHECK(migrates(file, at("sum.cc", 7, "step == 1")));
  CHECK(migrates(file, at("sum.cc", 9, "step == 1")));
  CHECK_FALSE(migrates(file, at("sum.cc", 9, "step == 2")));
  CHECK_FALSE(migrates(file, at("log.cc", 7, "step == 1")));
}

TEST_CASE("migration: a name that was a sentence needs that sentence") {
  const auto check_says = [](const char* sentence) {
    return Violated{"always_alive", "S12", sentence, Time()};
  };
  const std::string then = "* leads generation * twice";
  for (const FailureFile& file : {old_file(1, then), old_file(5, then, {{.message = then}})}) {
    CHECK(match_to_keep(old_name_of(file).value(), {}) == "leads.*term.*twice");
    CHECK(match_to_keep(old_name_of(file).value(), {.message = then}).empty());
    CHECK(migrates(file, check_says("node-1 leads term 2 twice")));
    CHECK_FALSE(migrates(file, check_says("node-1 has two votes")));
  }
}

TEST_CASE("migration: a lost write needs a loss, and keeps its cause") {
  const auto stale_read = [](const char* cause) {
    Violated violated{"always_alive", "S15", "a stale read: at 1 ms", Time()};
    violated.anomaly = "a stale read";
    violated.cause_of_loss = cause;
    return violated;
  };
  for (const FailureFile& file :
       {old_file(2, "a lost write"), old_file(4, "a lost write (not synced)")}) {
    CHECK(migrates(file, stale_read("not synced")));
    CHECK_FALSE(migrates(file, stale_read("")));
  }
  CHECK_FALSE(migrates(old_file(4, "a lost write (not synced)"), stale_read("truncated")));
  CHECK_FALSE(migrates(old_file(4, "a value that nobody wrote"), stale_read("not synced")));
  CHECK_FALSE(migrates(old_file(4, "a lost write"), stale_read("not synced")));
}

TEST_CASE("migration: a stale read becomes a lost write only if the disks alone have shown that") {
  Violated lost{"always_alive", "S15", "a lost write: at 1 ms", Time()};
  lost.anomaly = "a lost write";
  lost.cause_of_loss = "not synced";
  const FailureFile file = old_file(7, "a stale read", {{.kind = "a stale read"}});
  CHECK(migrates(file, lost));
  CHECK_FALSE(covers(file, lost));
  lost.is_loss = true;
  CHECK_FALSE(migrates(file, lost));
}

TEST_CASE("migration: an outage without stuck threads does not become a deadlock") {
  const Signature outage{.kind = "an outage"};
  Signature deadlock = outage;
  deadlock.waiting = {"recover"};
  CHECK(migrates(old_file(5, "", outage), failure(outage)));
  CHECK_FALSE(migrates(old_file(5, "", outage), failure(deadlock)));
}

TEST_CASE("migration: only a panic that was raised again loses its first functions") {
  for (const std::string words : {"panic: no [recovered]", "panic: no"}) {
    FailureFile file = old_file(
        6, "", {{.kind = "panic", .file = "a.go", .functions = {"f", "g"}, .wording = words}});
    const Violated seen = failure({.kind = "panic", .file = "a.go", .functions = {"g"}}, words);
    CHECK(migrates(file, seen) == words.ends_with(']'));
    file.version = "1.0.0";
    CHECK_FALSE(migrates(file, seen));
  }
}

TEST_CASE("migration: a name of many bugs becomes that of the file's own run, and of no other") {
  const std::string index = "Assertion '__n < this->size()' failed.";
  Signature old{.message = index, .file = "stl_vector.h", .line = 1272};
  Violated seen = failure({.message = index, .file = "a.cc", .functions = {"f", "g"}});
  SUBCASE("a library's line") {}
  SUBCASE("a library's templates") {
    old = {.message = "* T& optional<T>::operator*(): " + index, .functions = {"f"}};
  }
  SUBCASE("a library's templates in a stripped program") {
    old = {.message = "* T& optional<T>::operator*(): " + index, .functions = {"a+0x2945"}};
    seen = failure({.message = index, .file = "optional", .line = 1251});
    seen.finding.source = {"/usr/include/c++/16/optional", 1251};
  }
  SUBCASE("a library's line without a message") {
    old.message.clear();
    seen = failure({.message = "no", .file = old.file, .line = old.line});
    seen.finding.source = {"/usr/include/c++/16/bits/stl_vector.h", old.line};
  }
  SUBCASE("a contract") {
    old = {.kind = "Aborted",
           .functions = {"f"},
           .wording = "Aborted: terminate called without an active exception"};
    seen = failure({.message = "contract violation: a <= b", .file = "a.cc", .line = 3});
    seen.finding.frames = {{"f"}};
  }
  SUBCASE("a lost rename") {
    old = {.kind = "a stale read", .cause_of_loss = "still in a file"};
    seen = failure({.kind = "a lost write"});
    seen.cause_of_loss = "its directory was not synced";
    CHECK_FALSE(
        migrates(old_file(8, "", {{.kind = "a lost write", .cause_of_loss = "not synced"}}), seen));
  }
  const FailureFile file = old_file(8, "", old);
  CHECK(migrates(file, seen));
  CHECK_FALSE(migrates(file, seen, /*is_similar_run=*/true));
  CHECK_FALSE(covers(file, seen));
}

TEST_CASE("migration: until its own run fails, a file covers only its own name") {
  const FailureFile file = old_file(2, "KeyError");
  CHECK(migrates(file, failure(crash())));
  CHECK_FALSE(covers(file, failure(crash())));
  CHECK(covers(file, failure({.kind = "KeyError"})));
}

TEST_CASE("migration: the words before a program's last output are today's") {
  const std::string then = "kv ends; it has said: no lock";
  const FailureFile file = old_file(6, then, {{.message = then, .wording = then}});
  CHECK(covers(file, failure({}, "kv ends; last output: no lock")));
}

}  // namespace quorate::sim::migration_test
