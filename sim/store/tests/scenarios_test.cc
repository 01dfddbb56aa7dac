// Do the scenarios of scenarios/ hold, and is each worth its place? Every file is read and played,
// and the table at the end says which mistakes of the core it must catch.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <iterator>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/thorough_fixture.h"
#include "sim/store/check/probes.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace scenarios_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

const std::filesystem::path kFolder = std::filesystem::path(QUORATE_SOURCE_ROOT) / "scenarios";

Scenario read(const std::string& name) {
  return read_scenario_file((kFolder / (name + ".json")).string());
}

// Without ".json", in the order of the alphabet.
const std::vector<std::string>& names() {
  static const std::vector<std::string> found = [] {
    std::vector<std::string> list;
    for (const auto& entry : std::filesystem::directory_iterator(kFolder))
      if (entry.path().extension() == ".json") list.push_back(entry.path().stem().string());
    std::sort(list.begin(), list.end());
    return list;
  }();
  return found;
}

// Nothing is expected of the general swarm but what the checks of the protocol ask for anyway.
bool is_swarm(const std::string& name) { return name.find("_swarm") != std::string::npos; }

std::string verdict(StoreRunner& runner, const Scenario& scenario, std::uint64_t seed,
                    const Rules& rules = sound_rules()) {
  const RunResult outcome = runner.run(scenario, seed, rules);
  if (!outcome.violated()) return "passed";
  return "seed " + std::to_string(seed) + ": " + outcome.violated()->check + ": " +
         outcome.violated()->sentence;
}

// ---- which mistakes must a scenario catch, whatever its other merits?

struct Catches {
  std::string_view scenario;
  std::initializer_list<std::string_view> mistakes;
};

const Catches kCatches[] = {
    {"ack_at_the_deadline", {"acks_before_sync", "counts_shipped_as_held"}},
    {"ack_just_after_the_deadline",
     {"times_out_late", "restarts_timeout", "ok_at_deadline", "failed_at_deadline"}},
    {"acknowledged_and_then_damaged",
     {"keeps_acks_of_lost_records", "mark_lags_behind", "removes_only_copy"}},
    {"first_start_of_five_followers", {"leader_awaits_a_quorum"}},
    {"leader_damaged_after_a_restart", {"trusts_promised_generation"}},
    {"killed_with_an_unsynced_record", {"trusts_page_cache"}},
    {"acks_damaged_for_seconds", {"counts_shipped_as_held", "forgets_missed_records"}},
    {"crc_failure_of_an_ack", {"reads_on_after_damaged_head"}},
    {"crc_failure_reship", {"ignores_crc_failure", "counts_crc_failure", "skips_crc"}},
    {"cut_before_the_sync_is_done", {"applies_repeated"}},
    {"question_withheld", {"counts_shipped_as_held", "ok_before_quorum"}},
    {"ship_before_a_refused_one", {"forgets_missed_records", "resumes_where_it_stopped"}},
    {"damage_beyond_the_budget", {"takes_damage_for_the_end"}},
    {"damaged_record_on_a_follower", {"takes_damage_for_the_end"}},
    {"damaged_record_on_the_leader", {"takes_damage_for_the_end"}},
    {"last_record_damaged_on_the_leader", {"takes_lost_tail_for_torn"}},
    {"leader_loses_its_tail_unnoticed", {"leads_without_asking"}},
    {"leader_with_an_empty_disk", {"empty_leader_serves"}},
    {"each_disk_is_replaced",
     {"ready_while_empty", "fragment_passes_for_whole", "copies_before_its_mark",
      "forgets_its_fragment"}},
    {"del_after_a_timed_out_write", {"forgets_after_timeout", "ok_at_deadline"}},
    {"disk_full_on_a_follower", {"counts_shipped_as_held"}},
    {"disk_full_on_the_leader", {"applies_before_quorum"}},
    {"duplicate_foreign_stale_acks",
     {"counts_stale_generation", "counts_foreign_ack", "counts_never_shipped",
      "counts_what_hello_says"}},
    {"failed_read_stops_a_node", {"takes_unreadable_for_empty"}},
    {"failed_sync_stops_a_node", {"retries_failed_sync"}},
    {"five_records",
     {"ok_before_quorum", "quorum_is_one", "applies_before_quorum", "acks_before_sync",
      "drops_unsent_bytes"}},
    {"follower_away_over_two_generations", {"keeps_conflicting", "resumes_by_lsn_only"}},
    {"follower_crash_between_append_and_ack", {"acks_before_sync", "resumes_where_it_stopped"}},
    {"four_followers_one_down", {"quorum_is_all", "quorum_rounds_up_half"}},
    {"four_followers_two_down",
     {"quorum_is_half", "quorum_of_connected", "waits_for_ever", "forgets_after_timeout"}},
    {"frame_head_damaged", {"reads_on_after_damaged_head"}},
    {"generation_lost_before_it_is_durable", {"speaks_before_generation_is_durable"}},
    {"failed_write_stops_a_node", {"ignores_failed_write"}},
    {"strangers_come_by", {"trusts_any_cluster"}},
    {"clients_hang_up", {"answers_the_next_client"}},
    {"half_closed_clients", {"closes_at_half_close", "drops_what_comes_with_the_end"}},
    {"overloaded_leader", {"timed_out_writes_keep_their_places"}},
    {"sizes_at_their_limits", {"frame_limit_is_value_limit"}},
    {"held_record", {"quorum_is_half", "ok_before_quorum"}},
    {"leader_crash_between_append_and_ship", {"forgets_missed_records"}},
    {"leader_fetches_unsynced_tail", {"ok_before_quorum", "leader_copy_not_durable"}},
    {"leader_loses_unsynced_tail",
     {"keeps_older_tail", "keeps_generation", "keeps_state_after_cut", "acks_unverified"}},
    {"leader_restarts_alone", {"serves_at_once"}},
    {"one_way_partition", {"ok_at_deadline", "failed_at_deadline", "forgets_after_timeout"}},
    {"pause_over_the_deadline", {"restarts_timeout", "waits_for_ever", "ok_at_deadline"}},
    {"rejoin_after_five_missed_records", {"forgets_missed_records", "resumes_where_it_stopped"}},
    {"slow_ack_500ms", {"quorum_is_one", "quorum_rounds_up_half"}},
    {"power_cut_loses_pages", {"takes_lost_page_for_damage"}},
    {"torn_tail_at_restart", {"keeps_torn_tail"}},
    {"two_competing_writes", {"sync_covers_later"}},
    {"two_down_majority_of_all", {"quorum_is_all", "quorum_is_one"}},
    {"wake_ups_do_not_extend_the_deadline",
     {"restarts_timeout", "waits_for_ever", "times_out_late"}},
    {"restore_source_goes_away", {"takes_damage_for_the_end"}},
    {"restore_not_from_the_longest_log", {"keeps_conflicting"}},
    {"restore_over_notes_between_records", {"keeps_state_after_cut"}},
    {"damaged_note_of_a_cut", {"keeps_state_after_cut"}},
    {"disk_full_while_mending", {"acks_before_sync"}},
    {"disk_full_undoes_a_cut", {"acks_unverified", "keeps_state_after_cut"}},
    {"ship_of_old_and_refused_records", {"counts_shipped_as_held"}},
    {"window_of_a_slow_follower", {"drops_unsent_bytes"}},
    {"leader_away_for_half_a_minute", {"quorum_is_one"}},
    {"pipelined_writes", {"times_out_those_behind", "times_out_late"}},
    {"pipelined_reads_and_writes", {"waits_from_its_turn", "reads_ahead_of_writes"}},
    {"pipeline_into_a_full_disk", {"answers_when_ready", "drops_requests_behind"}},
    {"pipeline_cut_by_a_crash", {"reads_ahead_of_writes", "answers_when_ready"}},
    {"leaders_messages_are_lost", {"ok_before_quorum"}},
    {"pipeline_given_up", {"reads_ahead_of_writes", "answers_when_ready"}},
    {"first_record_lost_by_the_leader", {"keeps_older_tail"}},
    {"witness_leaves_during_a_restore", {"takes_damage_for_the_end"}},
    {"answer_and_full_disk_in_one_turn", {"ok_before_quorum"}},
    {"full_disk_beside_a_full_window", {"quorum_is_one"}},
    {"new_disk_meets_a_refused_write", {"announces_refused_record"}},
    {"write_while_the_leader_overtakes", {"writes_while_overtaking"}},
    {"recovered_write_stays_once_read", {"serves_without_noop"}},
};

constexpr std::uint64_t kSeedsForAMistake = 200;

std::optional<std::uint64_t> first_seed_that_catches(const Scenario& scenario, const Rules& rules) {
  StoreRunner runner;
  for (std::uint64_t seed = 0; seed < kSeedsForAMistake; ++seed)
    if (runner.run(scenario, seed, rules).violated()) return seed;
  return {};
}

}  // namespace

TEST_CASE("scenarios: what comes up in a run is a probe of its profile") {
  StoreRunner runner;
  for (const std::string& name : names()) {
    const Scenario scenario = read(name);
    for (std::uint64_t seed = 0; seed < (is_swarm(name) ? 20 : 1); ++seed) {
      runner.run(scenario, scenario.seed + seed, sound_rules());
      for (std::size_t i = 0; i < kProbes; ++i) {
        const auto probe = static_cast<ProbeId>(i);
        CHECK_MESSAGE((runner.probes().count(probe) == 0 || is_of(probe, profile_of(scenario))),
                      name, " reaches ", probe_name(probe));
      }
    }
  }
}

TEST_CASE("scenarios: each file, says what it shows and what must come out") {
  CHECK(names().size() >= 28);
  for (const std::string& name : names()) {
    CAPTURE(name);
    const Scenario scenario = read(name);
    CHECK(scenario.about.size() > 40);
    CHECK(scenario.about.ends_with('.'));
    CHECK_FALSE(scenario.expect.digest.has_value());  // it would change with the code
    CHECK((scenario.expect == ExpectSpec()) == is_swarm(name));
  }
}

TEST_CASE("scenarios: each file, holds with its own seed and with the first 20") {
  StoreRunner runner;
  for (const std::string& name : names()) {
    CAPTURE(name);
    const Scenario scenario = read(name);
    CHECK(verdict(runner, scenario, scenario.seed) == "passed");
    for (std::uint64_t seed = 0; seed < some_of(20u); ++seed)
      CHECK(verdict(runner, scenario, seed) == "passed");
  }
}

TEST_CASE("scenarios: those that the manual recommends exist") {
  std::ifstream file(QUORATE_SOURCE_ROOT "/sim/docs/store/testing.md");
  const std::string page{std::istreambuf_iterator<char>(file), {}};
  const std::size_t begin = page.find("\n- The quorum");
  std::istringstream list(page.substr(begin, page.find("\n\n", begin) - begin));
  const auto known = names();
  for (std::string text, name; std::getline(list, text, '`') && std::getline(list, name, '`');)
    CHECK_MESSAGE(std::ranges::count(known, name) == 1, name);
}

TEST_CASE("scenarios: each kind of fault, is in some scenario besides the swarm") {
  std::set<FaultKind> seen;
  for (const std::string& name : names())
    for (const FaultEntry& entry : read(name).faults) seen.insert(entry.fault);
  for (const FaultRow& row : kFaultRows)
    CHECK(seen.contains(row.kind) ==
          has_all(features_of(store_format()) | kElectedLeader, row.features));
}

TEST_CASE("scenarios: the mistakes that a scenario is there for, are caught by it") {
  std::set<std::string_view> caught;
  std::set<std::string> told;
  for (const Catches& row : kCatches) {
    CAPTURE(row.scenario);
    const Scenario scenario = read(std::string(row.scenario));
    told.insert(std::string(row.scenario));
    for (const std::string_view name : row.mistakes) {
      CAPTURE(name);
      const Mistake* mistake = find_mistake(name);
      REQUIRE(mistake != nullptr);
      CHECK(first_seed_that_catches(scenario, *mistake->rules).has_value());
      caught.insert(name);
    }
  }
  for (const std::string& name : names()) {
    CAPTURE(name);
    if (read(name).elects) continue;  // classics_test has those
    CHECK(told.contains(name) != is_swarm(name));
  }
  // And of a leader for good, none is left to the swarm alone: each has a scenario that tells its
  // story.
  for (const Mistake& mistake : mistakes()) {
    if (mistake.profile != Profile::ack_quorum) continue;
    CAPTURE(mistake.name);
    CHECK(caught.contains(mistake.name));
  }
}

}  // namespace scenarios_test
