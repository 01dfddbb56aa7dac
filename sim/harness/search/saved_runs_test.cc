#include "sim/harness/search/saved_runs.h"

#include <doctest/doctest.h>

#include "sim/harness/run/scripted_fixture.h"
#include "sim/harness/saved/failing_run_fixture.h"
#include "sim/harness/saved/failure_signature.h"

namespace quorate::sim::saved_runs_test {

using namespace failing_run;

void check_shift_of_two_files(bool has_signatures, const Places& places) {
  CAPTURE(has_signatures);
  ScriptedKind kind;
  FailureFiles folder;
  for (const std::string line : {"7", "8"}) {
    FailureFile& file = folder[line];
    file.check = kCheck;
    file.place = "log.c:" + line;
    file.message = file.place + " fails";
    file.scenario = "gone.json";
    file.version = "0.4.0";
    file.shrunk = write_scenario(kind.format(), kind.two_crashes);
    file.is_known = true;
  }
  for (auto& [line, file] : folder) {
    if (!has_signatures) break;
    file.signature = signature_of(failing_at({file.place}), Scenario());
    file.grouping = FailureFile::kPresentGrouping;
  }
  kind.on_start = [&places](const Start& start) { start.verdict.violate(failing_at(places)); };
  const auto kept = run_kept(
      kind, folder, {}, [](const std::string&) {}, [](const auto&) {});
  CHECK((kept.at(0).place == "log.c:17" && kept.at(1).place == "log.c:18"));
  CHECK(kept[1].fails_sweep() == (places.size() == 3));
  CHECK(kept[1].story.value().violations.at(0).sentence == places.back() + " fails");
}

TEST_CASE("known failures: files that shift together stay known, and cover nothing else") {
  for (const bool has_signatures : {false, true}) {
    check_shift_of_two_files(has_signatures, {"log.c:17", "log.c:18"});
    check_shift_of_two_files(has_signatures, {"log.c:17", "log.c:18", "a crash"});
  }
}

TEST_CASE("saved failures: a delay that a test need not tolerate shows no other failure") {
  FailureFile file;
  file.check = kCheck;
  file.place = "log.c:7";
  file.scenario = "gone.json";
  file.signature = signature_of(failing_at({file.place}), Scenario());
  file.grouping = FailureFile::kPresentGrouping;
  // Its own run passes. The similar ones have those failures.
  const auto fails_sweep = [&](const Places& places, bool is_extreme) {
    ScriptedKind kind;
    file.shrunk = write_scenario(kind.format(), kind.two_crashes);
    Violated violated = failing_at(places);
    violated.is_at_extreme_speed = is_extreme;
    kind.on_start = [&violated](const Start& start) {
      if (is_nearby_seed(start.seed)) start.verdict.violate(violated);
    };
    const auto kept = run_kept(
        kind, {{"f", file}}, {}, [](const std::string&) {}, [](const auto&) {});
    return kept.at(0).fails_sweep();
  };
  for (const bool is_known : {false, true}) {
    file.is_known = is_known;
    CHECK(fails_sweep({"a timeout", "log.c:7"}, false));
    CHECK_FALSE(fails_sweep({"a timeout", "log.c:7"}, true));
    CHECK(fails_sweep({"log.c:7", "a timeout"}, true) == !is_known);
  }
}

TEST_CASE("saved failures: a twin's failure after such a delay does not keep a fixed one failing") {
  ScriptedKind kind;
  const auto failing_check = [](const std::string& place) {
    Violated violated = failing_at({place});
    violated.finding.message = "count == 2";
    violated.is_at_extreme_speed = true;
    return violated;
  };
  FailureFiles folder;
  for (const std::string place : {"log.c:7", "log.c:8"}) {
    FailureFile& file = folder[place];
    file.check = kCheck;
    file.place = place;
    file.scenario = "gone.json";
    file.shrunk = write_scenario(kind.format(), kind.two_crashes);
    file.signature = signature_of(failing_check(place), Scenario());
    file.grouping = FailureFile::kPresentGrouping;
  }
  REQUIRE(compare(*folder["log.c:7"].signature, *folder["log.c:8"].signature) ==
          endings::Likeness::moved);
  kind.on_start = [&](const Start& start) {
    if (is_nearby_seed(start.seed)) start.verdict.violate(failing_check("log.c:8"));
  };
  const auto kept = run_kept(
      kind, folder, {}, [](const std::string&) {}, [](const auto&) {});
  CHECK(kept.at(0).outcome == reports::KeptOutcome::passes);
  CHECK(kept.at(1).outcome == reports::KeptOutcome::fails_nearby);
}

}  // namespace quorate::sim::saved_runs_test
