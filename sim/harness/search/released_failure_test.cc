#include "sim/harness/search/released_failure.h"

#include <doctest/doctest.h>

#include "reports/model/result.h"
#include "sim/harness/search/recorded_failure.h"

namespace quorate::sim::released_failure_test {

using enum ReleasedFailure::Naming;

struct Named {
  std::string anomaly;  // as release 0.6.0 named the failure
  std::string sentence;
};

// The place that the record takes in a run with these failures. Empty: none is its own.
std::string taken(const ReleasedFailure& record, const std::vector<Named>& failures,
                  const std::string& clause = "", const std::vector<std::string>& twins = {}) {
  std::vector<FurtherFailure> all;
  for (const Named& one : failures) {
    const std::optional<reports::SourceLine> source = reports::source_line_in(one.anomaly);
    const std::size_t colon = one.anomaly.find(": ");
    Signature signature{.kind = one.anomaly};
    if (colon != std::string::npos)
      signature = {.role = one.anomaly.substr(0, colon), .kind = one.anomaly.substr(colon + 2)};
    if (source) signature = {.role = signature.role, .file = source->file, .line = source->line};
    all.push_back({one.sentence, {}, {.signature = signature}});
  }
  Violated run{record.check, clause, all.front().sentence, Time()};
  run.finding = all.front().finding;
  if (run.finding.signature.role.empty()) run.anomaly = failures.front().anomaly;
  run.also.assign(all.begin() + 1, all.end());
  const RecordedFailure recorded{
      .check = record.check, .released = record, .places_of_twins = twins};
  const std::optional<Violated> own = recorded.find_in(run, Scenario());
  return own ? place_text(signature_of(*own, Scenario())) : "";
}

Named failed_at(const std::string& line, const std::string& message) {
  return {"Sums: " + line, line + ": " + message};
}

ReleasedFailure sum_is_wrong() {
  return {reports::kTestCheck, "Sums: sum.cc:7", "sum.cc:7: step == 1 fails for 0x7ffe10"};
}

TEST_CASE("released failure: it follows its message to another line of the same file") {
  const ReleasedFailure record = sum_is_wrong();
  const std::string same = "step == 1 fails for 0x7ffa28";
  CHECK(taken(record, {failed_at("sum.cc:107", same)}) == "Sums: sum.cc:107");
  CHECK(taken(record, {failed_at("sum.cc:7", "other"), failed_at("sum.cc:9", same)}) ==
        "Sums: sum.cc:9");
  CHECK(taken(record, {failed_at("sum.cc:2", same), failed_at("sum.cc:8", same)}) ==
        "Sums: sum.cc:8");
  CHECK(taken(record, {failed_at("sum.cc:7", "with other values")}) == "Sums: sum.cc:7");
}

TEST_CASE("released failure: it follows a disagreement that was named by its sentence") {
  const std::string lacks = "a node lacks a value that another has",
                    late = "the nodes agree too late";
  const auto released = [](const char* check, const char* place) {
    return ReleasedFailure{.check = check, .place = place, .former_place = place};
  };
  const ReleasedFailure of_reads =
      released("eventually_replicas_agree",
               "* answers * with nothing and * with * even * ms after the last fault");
  CHECK(taken(of_reads, {{lacks, ""}}) == lacks);
  CHECK(taken(of_reads, {{late, ""}}) == late);
  CHECK(taken(released("always_agrees_at_end", "the nodes still disagree * ms after the faults"),
              {{late, ""}}) == late);
  CHECK(taken({of_reads.check, late}, {{lacks, ""}}).empty());
}

TEST_CASE("released failure: it follows a function of Rust whose name had escapes") {
  const ReleasedFailure record{
      .check = reports::kTestCheck,
      .place =
          "Aborted, in kv::Log$LT$T$GT$::trim, called by kv::main::_$u7b$$u7b$closure$u7d$$u7d$",
      .naming = shorter_names};
  const std::string same = "Aborted, in kv::Log<T>::trim, called by kv::main::{{closure}}";
  CHECK(taken(record, {{same, same}}) == same);
  const std::string other = "Aborted, in kv::Log<T>::merge, called by kv::main::{{closure}}";
  CHECK(taken(record, {{other, other}}).empty());
}

TEST_CASE("released failure: it takes no other message, file, test or ending") {
  ReleasedFailure record = sum_is_wrong();
  const std::string same = "step == 1 fails for 0x7ffe10";
  for (const auto naming : {last, shorter_names}) {
    record.naming = naming;
    CHECK(taken(record, {failed_at("sum.cc:8", "step == 2 fails for 0x7ffe10")}).empty());
    CHECK(taken(record, {failed_at("product.cc:7", same)}).empty());
    CHECK(taken(record, {{"Products: sum.cc:7", "sum.cc:7: " + same}}).empty());
    CHECK(taken(record, {{"Sums: Segmentation fault", "Segmentation fault at sum.cc:7"}}).empty());
  }
}

TEST_CASE("released failure: it does not shift onto a line that its twin has") {
  ReleasedFailure record = sum_is_wrong(), twin = record;
  twin.place = "Sums: sum.cc:9";
  twin.message = "sum.cc:9: step == 1 fails for 0x1";
  REQUIRE(record.is_twin_of(twin));
  CHECK(taken(record, {{twin.place, twin.message}}, "", {twin.place}).empty());
}

TEST_CASE("released failure: an older name is recognised in a longer one, and only there") {
  ReleasedFailure crash{"always_alive", "Segmentation fault, in trim", {}, shorter_names};
  const std::string sentence = "db-1 has ended: Segmentation fault";
  const Named renamed{"db, kv: Segmentation fault, in trim", sentence};
  CHECK(taken(crash, {renamed}) == renamed.anomaly);
  CHECK(taken(crash, {{"db, kv: Segmentation fault, in trim_all", sentence}}).empty());
  CHECK(taken(crash, {{"db, kv: Aborted, in trim", "db-1 has ended: Aborted"}}).empty());
  crash.naming = last;
  CHECK(taken(crash, {renamed}).empty());

  const ReleasedFailure exit{"always_alive", "exit code 1: no room for * keys", {}, shorter_names};
  CHECK(!taken(exit, {{"db: exit code 1", "exit code 1: no room for 7 keys"}}).empty());
  CHECK(taken(exit, {{"db: exit code 1", "exit code 1: bad config"}}).empty());
  CHECK(taken(exit, {{"db: exit code 12", "exit code 12: no room for 1 keys"}}).empty());
  const ReleasedFailure dated{"always_alive", "kv ends: * Jan * # Bad file", {}, shorter_names};
  CHECK(!taken(dated, {{"kv (db): exit code 1: * # Bad file", "it has said: # Bad file"}}).empty());

  const ReleasedFailure lost{"always_linearizable", "a lost write", {}, shorter_names};
  CHECK(!taken(lost, {{"a lost write (not synced)", ""}}, "S1").empty());
  CHECK(taken(lost, {{"a stale read", "it is not a lost write"}}, "S1").empty());
}

TEST_CASE("released failure: a place of 0.3.0 needs the same line or the same sentence") {
  ReleasedFailure record{"always_alive", "log.c:7", "log.c:7: it fails", sentences};
  CHECK(taken(record, {{"new name", "log.c:9: it fails"}}) == "new name");
  CHECK(taken(record, {{"new name", "log.c:9: it is too long"}}).empty());
  record.check = reports::kAssertionCheck;
  CHECK(taken(record, {{"new name", "log.c:7: it fails"}}) == "new name");
  CHECK(taken(record, {{"new name", "log.c:9: it fails"}}).empty());
}

}  // namespace quorate::sim::released_failure_test
