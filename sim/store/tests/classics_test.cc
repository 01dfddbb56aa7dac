// Do the classics of elected leaders tell their stories? Each is played with its own seed, and with
// the mistake from which it has its name it must end at the check that is named here.
#include <doctest/doctest.h>

#include <filesystem>
#include <set>
#include <string>
#include <string_view>

#include "sim/store/check/probes.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace classics_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

const std::filesystem::path kFolder = std::filesystem::path(QUORATE_SOURCE_ROOT) / "scenarios";

Scenario read(const std::string& name) {
  return read_scenario_file((kFolder / (name + ".json")).string());
}

struct Caught {
  std::string_view scenario;
  std::string_view mistake;
  std::string_view by;
};

constexpr std::string_view kComplete = "always_leader_is_complete";
constexpr std::string_view kOneVote = "always_one_vote";
constexpr std::string_view kBacked = "always_mark_is_backed";
constexpr std::string_view kAckIsTrue = "always_ack_is_durable";
constexpr std::string_view kLogsAgree = "always_logs_agree";
constexpr std::string_view kLinear = "always_linearizable";
constexpr std::string_view kSnapshot = "always_snapshot_is_true";
constexpr std::string_view kConverges = "eventually_converges";
constexpr std::string_view kCommits = "eventually_majority_commits";
constexpr std::string_view kUnderWay = "always_work_is_under_way";

const Caught kCaught[] = {
    {"adopts_a_log_that_begins_with_a_snapshot", "adopts_nothing", kComplete},
    {"asks_alone_who_never_returns", "quorum_is_all", "eventually_writes_succeed"},
    {"asks_a_lone_damaged_node_again", "follower_takes_damage_for_the_end", kComplete},
    {"book_jupiter_adopts_b1", "adopts_nothing", kComplete},
    {"book_saturn_leads_with_b1", "votes_for_older_log", kComplete},
    {"book_saturn_leads_with_b1", "compares_generation_only", kComplete},
    {"client_of_a_follower", "relays_missing_key_as_refusal", "always_refusal_has_cause"},
    {"client_of_a_follower", "relays_empty_value_as_missing", "always_answers_in_order"},
    {"incr_retried_after_a_failover", "remembers_only_success", kLinear},
    {"counters_and_appends", "increment_wraps", kConverges},
    {"same_value_twice", "skips_repeated_value", "always_ok_is_committed"},
    {"record_inside_a_value", "follower_takes_damage_for_the_end", kConverges},
    {"damage_on_a_full_disk", "votes_before_durable", kOneVote},
    {"deposed_leader_that_reads", "reads_unconfirmed", kLinear},
    {"etcd_single_node_early_answer", "counts_own_unsynced_copy", kBacked},
    {"failover_amid_a_write", "answers_before_majority", "always_ok_is_committed"},
    {"failover_amid_a_write", "follower_keeps_its_own", kLogsAgree},
    {"kip_101_same_offset_another_message", "follower_keeps_its_own", kLogsAgree},
    {"kip_101_the_follower_keeps_what_it_acknowledged", "cuts_to_its_mark_at_start",
     "always_committed_stays"},
    {"kip_279_fast_double_failover", "follower_acks_its_own_tail", kAckIsTrue},
    {"kip_279_fast_double_failover", "follower_skips_prev", kLogsAgree},
    {"longer_log_of_an_older_generation", "compares_lsn_only", kComplete},
    {"longer_log_of_an_older_generation", "compares_lsn_first", kComplete},
    {"longer_log_of_an_older_generation", "refuses_only_if_both_are_older", kComplete},
    {"mark_beyond_what_is_verified", "believes_whole_mark", kBacked},
    {"messages_of_two_generations_ago", "believes_older_generation", "always_hears_sound_peers"},
    {"mysql_semi_sync_phantom_read", "leader_applies_at_once", kBacked},
    {"no_room_for_the_adopted_log", "adopts_nothing", kComplete},
    {"partition_isolates_the_leader", "leads_alone", "always_has_majority"},
    {"partition_with_a_bridge", "stands_unasked", "always_asks_first"},
    {"pipelined_retry_over_a_failover", "repeats_take_effect", kConverges},
    {"postgres_cancelled_wait", "answers_timeout_with_ok", "always_ok_is_committed"},
    {"raft_figure_8", "commits_older_by_count", kBacked},
    {"read_before_the_leaders_own_entry", "serves_before_own_entry", kLinear},
    {"redis_wait_and_failover", "votes_for_older_log", kComplete},
    {"redis_wait_and_failover", "refuses_only_if_both_are_older", kComplete},
    {"retry_after_a_snapshot", "repeats_take_effect", kConverges},
    {"retry_after_a_snapshot", "snapshot_forgets_sessions", kSnapshot},
    {"dropped_session_asks_again", "begins_dropped_sessions_anew", kSnapshot},
    {"room_for_records_not_for_a_snapshot", "drops_log_before_snapshot_is_durable", kSnapshot},
    {"snapshot_catches_up", "ships_what_is_left", kConverges},
    {"snapshot_catches_up", "snapshot_reaches_to_the_end", kSnapshot},
    {"snapshot_resumed_after_a_cut", "acks_snapshot_before_sync", kAckIsTrue},
    {"snapshot_torn_while_installed", "acks_snapshot_before_sync", kAckIsTrue},
    {"snapshot_torn_while_installed", "drops_log_before_snapshot_is_durable", kSnapshot},
    {"torn_tail_behind_a_lost_snapshot", "drops_log_before_snapshot_is_durable", kSnapshot},
    {"two_against_three", "leads_alone", "always_has_majority"},
    {"two_candidates_of_one_generation", "votes_twice", kOneVote},
    {"vote_asked_for_again", "votes_before_durable", kOneVote},
    {"vote_forgotten_over_a_restart", "votes_before_durable", kOneVote},
    {"vote_of_a_node_that_has_lost_its_log", "votes_while_restoring", "always_vote_is_earned"},
    {"vote_of_a_node_that_has_lost_its_log", "follower_takes_damage_for_the_end", kComplete},
    {"last_record_damaged_on_a_voter", "votes_with_lost_tail", kComplete},
    {"voter_loses_its_tail_unnoticed", "votes_without_doubt", kComplete},
    {"voter_loses_its_tail_unnoticed", "counts_doubtful_vote", kComplete},
    {"voter_with_an_empty_disk", "empty_node_votes", kComplete},
    {"folder_of_another_cluster", "trusts_foreign_log", "always_refuses_foreign_log"},
    {"empty_disk_meets_a_deposed_leader", "backs_leader_with_lost_tail", "always_committed_stays"},
    {"new_disk_is_full_at_a_hello", "forgets_refused_generation", kComplete},
    {"vote_hidden_by_damage", "votes_twice", kOneVote},
    {"vote_owed_on_a_full_disk", "votes_before_durable", kOneVote},
    {"vote_request_that_leaves_late", "elected_by_half", "always_asks_first"},
    {"vote_over_an_own_snapshot", "votes_twice", kOneVote},
    {"vote_over_an_installed_snapshot", "votes_twice", kOneVote},
    {"votes_beyond_hidden_damage", "votes_while_restoring", "always_vote_is_earned"},
    {"votes_while_records_come_back", "takes_damage_for_the_end", kComplete},
    {"crashes_again_before_it_vouches", "votes_while_restoring", "always_vote_is_earned"},
    {"killed_before_its_first_sync", "acks_before_sync", kAckIsTrue},
    {"adopted_log_never_comes", "elected_by_half", "always_one_leader"},
    {"mark_learned_with_a_refused_cut", "keeps_conflicting", kAckIsTrue},
    {"answer_for_an_earlier_life", "votes_before_durable", kOneVote},
    {"requests_pile_up_at_a_partition", "acks_before_sync", kAckIsTrue},
    {"delete_asked_again_after_a_snapshot", "snapshot_forgets_sessions", kSnapshot},
    {"no_room_to_install_a_snapshot", "acks_before_sync", kAckIsTrue},
    {"state_after_a_refused_snapshot", "acks_before_sync", kAckIsTrue},
    {"ships_dropped_for_a_snapshot", "drops_unsent_bytes", "always_hears_sound_peers"},
    {"first_entry_shown_again", "acks_before_sync", kAckIsTrue},
    {"heartbeats_amid_ships", "acks_before_sync", kAckIsTrue},
    {"long_tail_of_a_deposed_leader", "follower_keeps_its_own", kLogsAgree},
    {"leader_with_a_hung_disk", "commit_waits_for_own_disk", "always_quorum_answers"},
    {"hung_leader_behind_a_bridge", "follows_stalled_leader", kCommits},
    {"full_leader_behind_a_bridge", "follows_stalled_leader", kCommits},
    {"full_leader_behind_a_bridge", "full_leader_stays", kCommits},
    {"write_after_a_reconnect", "ships_late_after_reconnect", kUnderWay},
    {"write_under_way_at_a_cut", "ships_late_after_reconnect", kUnderWay},
    {"read_under_way_at_a_cut", "confirms_late_after_reconnect", kUnderWay},
    {"election_on_slow_disks", "ignores_slow_sync", kConverges},
    {"election_on_slow_disks", "remembers_slow_sync", kConverges},
    {"fast_candidate_of_slow_voters", "drops_late_votes", "expect_answers"},
    {"healed_node_is_needed", "healed_node_never_votes", kConverges},
    {"partition_with_a_bridge", "backs_rival_of_live_leader", "always_keeps_sound_leader"},
    {"leader_with_a_full_disk", "votes_before_durable", kOneVote},
    {"power_cut_loses_pages_elected", "takes_lost_page_for_damage", "always_recovery_is_honest"},
    {"adopts_a_long_log", "adopts_nothing", kComplete},
    {"read_in_front_of_an_own_write", "reads_ahead_of_writes", "always_answers_in_order"},
    {"ack_and_vote_in_one_turn", "votes_before_durable", kOneVote},
    {"snapshot_over_a_longer_tail", "install_keeps_own_generation", "always_hears_sound_peers"},
    {"snapshot_over_a_longer_tail", "refuses_snapshot_within_its_log", "eventually_converges"},
    {"leader_gone_right_after_a_snapshot", "acks_snapshot_before_sync", kAckIsTrue},
    {"answer_for_an_earlier_life", "answers_an_earlier_life", "always_ok_is_committed"},
    {"killed_before_its_first_sync", "trusts_page_cache", "always_ack_is_durable"},
    {"late_confirmation", "counts_late_confirmation", "always_linearizable"},
    {"full_disk_under_a_longer_tail", "resumes_beyond_its_log", "invariant"},
    {"snapshot_catches_up", "leader_alone_compacts", "always_gives_back"},
    {"snapshot_catches_up", "install_forgets_vote", "always_memory_matches_disk"},
    {"late_confirmation", "reads_unconfirmed", kLinear},
    {"read_behind_a_round", "reads_unconfirmed", kLinear},
    {"all_machines_lose_power", "acks_before_sync", kAckIsTrue},
    {"each_leader_is_cut_off", "acks_unverified", kAckIsTrue},
    {"clean_stop_leaves_no_doubt", "mark_omits_vote", "always_sync_is_recorded"},
    {"snapshot_catches_up", "mark_omits_snapshot", "always_sync_is_recorded"},
    {"member_misses_the_first_start", "first_start_times_out", "always_doubts_lost_tail"},
    {"led_again", "believes_older_generation", "always_hears_sound_peers"},
};

}  // namespace

TEST_CASE("classics: each with its mistake, ends at the check that is there for it") {
  StoreRunner runner;
  for (const Caught& row : kCaught) {
    CAPTURE(row.scenario);
    CAPTURE(row.mistake);
    const Mistake* mistake = find_mistake(row.mistake);
    REQUIRE(mistake != nullptr);
    const Scenario scenario = read(std::string(row.scenario));
    const RunResult outcome = runner.run(scenario, scenario.seed, *mistake->rules);
    CHECK((outcome.has_failed() ? outcome.violated()->check : "") == row.by);
  }
}

TEST_CASE("classics: each scenario of elected leaders but the swarms, is in the table") {
  std::set<std::string_view> told;
  for (const Caught& row : kCaught) told.insert(row.scenario);
  for (const auto& entry : std::filesystem::directory_iterator(kFolder)) {
    if (entry.path().extension() != ".json") continue;
    const std::string name = entry.path().stem().string();
    if (name.find("_swarm") != std::string::npos) continue;
    CAPTURE(name);
    CHECK(told.contains(name) == read(name).elects);
  }
}

}  // namespace classics_test
