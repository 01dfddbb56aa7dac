#include "sim/store/store_kind.h"

#include <algorithm>
#include <filesystem>

#include "reports/model/liveness.h"
#include "reports/model/sweep_result.h"
#include "sim/harness/run/runner.h"
#include "sim/store/built_in_scenarios.h"
#include "sim/store/check/store_checker.h"
#include "sim/store/early_faults.h"
#include "sim/store/general_swarm.h"
#include "sim/store/short_timeouts.h"
#include "sim/store/store_cluster.h"
#include "sim/store/store_format.h"
#include "sim/store/store_runner.h"
#include "sim/support/system/installation.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

// The lesson's; then the book's, and a swarm of each profile.
constexpr std::string_view kFirstScenarios[] = {"five_records",
                                                "slow_ack_500ms",
                                                "four_followers_one_down",
                                                "four_followers_two_down",
                                                "rejoin_after_five_missed_records",
                                                "crc_failure_reship",
                                                "ack_just_after_the_deadline",
                                                "leader_fetches_unsynced_tail",
                                                "book_saturn_leads_with_b1",
                                                "book_jupiter_adopts_b1",
                                                "general_swarm",
                                                "elected_swarm"};

// The mistakes of the lesson and the book, which sim/docs/lesson.md shows.
constexpr std::string_view kFirstMistakes[] = {"ok_before_quorum",
                                               "quorum_is_one",
                                               "quorum_is_all",
                                               "quorum_of_connected",
                                               "forgets_missed_records",
                                               "counts_crc_failure",
                                               "ignores_crc_failure",
                                               "restarts_timeout",
                                               "votes_for_older_log",
                                               "adopts_nothing",
                                               "votes_twice",
                                               "leader_applies_at_once"};

// Unless the result could not be read again.
ScenarioChange back_to_default(auto StoreKeys::*key) {
  return [key](Scenario& scenario) {
    const auto before = std::exchange(store_keys(scenario).*key, StoreKeys().*key);
    if (!shorter_than_a_heartbeat(scenario).empty()) store_keys(scenario).*key = before;
  };
}

namespace fs = std::filesystem;

void forget_when_it_stands(Scenario& scenario, std::int64_t node) {
  std::vector<std::int64_t>& times = store_keys(scenario).stands_after_ms;
  if (node <= std::ssize(times)) times.erase(times.begin() + node - 1);
}

std::string shown_by(const Mistake& mistake) {
  std::vector<Scenario> library;
  for (const auto& [name, text] : built_in_scenarios())
    library.push_back(read_scenario_text(text, std::string(name)));
  return command_that_shows(mistake, library).value_or("");
}

}  // namespace

StoreKind::StoreKind(const Rules& rules, std::string mistake)
    : NodeKind("quorate",
               {.code = KindTraits::Code::trusted,
                .clauses = store_clauses(),
                .counted_probes = probe_names(),
                .profiles = {to_text(Profile::ack_quorum), to_text(Profile::replicated_log)},
                .remove_node = forget_when_it_stands,
                .first_scenarios = kFirstScenarios,
                .mistake = std::move(mistake)}),
      rules_(&rules),
      reports_assertions_(&rules == &sound_rules()) {}

StoreKind StoreKind::edited(const Rules& rules) {
  StoreKind kind(rules);
  kind.reports_assertions_ = true;
  return kind;
}

std::string StoreKind::subject(std::span<const Scenario> scenarios) const {
  std::vector<std::string> profiles;
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log})
    if (std::ranges::contains(scenarios, profile, profile_of))
      profiles.emplace_back(to_text(profile));
  return "the built-in store (" + join(profiles, " and ") + ')';
}

std::unique_ptr<Cluster> StoreKind::make_cluster() const {
  return std::make_unique<StoreCluster>(*this);
}

std::string StoreKind::describe(const Scenario& scenario, std::uint32_t nodes) const {
  const StoreKeys& keys = store_keys(scenario);
  if (scenario.elects)
    return reports::counted(nodes, "node") + ", election by " +
           std::string(to_text(keys.election)) + "; " + reports::quorum_of(nodes, nodes / 2);
  const int acks = acks_needed(keys.quorum, static_cast<int>(nodes) - 1);
  return "1 leader, " + reports::counted(nodes - 1, "follower") + "; " +
         reports::quorum_of(nodes, static_cast<std::uint64_t>(acks));
}

const ScenarioFormat& StoreKind::format() const { return store_format(); }
// In alphabetical order. An executable without their folder has its own copies.
std::vector<NamedScenario> StoreKind::scenarios() const {
  std::vector<NamedScenario> all;
  std::error_code none;
  for (const fs::directory_entry& entry : fs::directory_iterator(scenario_folder(), none))
    if (entry.path().extension() == ".json")
      all.push_back({.name = entry.path().stem().string(), .file = entry.path().string()});
  if (all.empty())
    for (const auto& [name, text] : built_in_scenarios()) all.push_back({std::string(name), text});
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

void StoreKind::pin(Scenario& scenario) const {
  const std::uint32_t nodes = topology_of(scenario).most_nodes(scenario.cluster);
  sim::pin(draw_store_settings(scenario, nodes, scenario.seed), scenario);
}

std::vector<ScenarioChange> StoreKind::simplifications() const {
  return {back_to_default(&StoreKeys::first_lsn),
          back_to_default(&StoreKeys::snapshot_bytes),
          back_to_default(&StoreKeys::log_kept_bytes),
          back_to_default(&StoreKeys::step_bytes),
          back_to_default(&StoreKeys::max_sessions),
          back_to_default(&StoreKeys::max_waits),
          back_to_default(&StoreKeys::eager_percent),
          back_to_default(&StoreKeys::gathers_percent),
          back_to_default(&StoreKeys::election_timeout_ms),
          back_to_default(&StoreKeys::peer_silence_ms),
          back_to_default(&StoreKeys::ship_bytes),
          back_to_default(&StoreKeys::hides_damage),
          [](Scenario& of) { of.cluster.write_timeout_ms = ClusterSpec().write_timeout_ms; },
          back_to_default(&StoreKeys::heartbeat_ms),
          [](Scenario& of) {
            if (of.workload.operations.empty())
              of.workload.value_bytes = WorkloadSpec().value_bytes;
          }};
}

std::span<const About> StoreKind::checks() const { return store_checks(); }

std::string StoreKind::advice_on(const Scenario& scenario, std::uint64_t seed,
                                 const Violated& violated) const {
  const bool is_outage = reports::is_liveness_check(violated.check);
  if (!is_outage && !reports::is_expectation(violated.check)) return {};
  if (!is_outage)
    if (std::string early = advice_on_early_faults(*this, scenario, seed); !early.empty())
      return early;
  Plan plan;
  const std::string advice = advice_on_timeouts(
      draw_plan(scenario, seed, plan), is_outage ? Delays::permanent : Delays::with_faults);
  if (advice.empty()) {
    if (is_outage) return {};
    StoreRunner runner;
    runner.run(scenario, seed, *rules_);
    return runner.cluster().unfinished_start();
  }
  // The timeouts are not to blame if the sound store gets along with them.
  const RunResult sound = Runner(StoreKind()).run(scenario, seed);
  const bool has_suffered = is_outage || has_overdue_request(scenario, sound.answers);
  return sound.has_failed() && has_suffered ? advice : "";
}

std::vector<std::string> StoreKind::probes_of(const std::vector<Scenario>& scenarios) const {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < kProbes; ++i) {
    const auto probe = static_cast<ProbeId>(i);
    const auto has_it = [probe](const Scenario& one) { return is_of(probe, profile_of(one)); };
    if (std::ranges::any_of(scenarios, has_it)) names.emplace_back(probe_name(probe));
  }
  return names;
}

std::vector<KnownMistake> StoreKind::known_mistakes() const {
  std::vector<KnownMistake> known;
  for (const Mistake& mistake : mistakes())
    known.push_back({std::string(mistake.name), std::string(mistake.about),
                     std::string(mistake.source), std::string(mistake.rule),
                     std::string(to_text(mistake.profile)),
                     mistake.profile == Profile::replicated_log,
                     [&mistake] {
                       return mistake.scenario.empty() ? swarm_for(mistake.profile)
                                                       : built_in_without_expect(mistake.scenario);
                     },
                     [&mistake] { return shown_by(mistake); }});
  std::ranges::stable_sort(known, {}, [](const KnownMistake& one) {
    return std::ranges::find(kFirstMistakes, one.name);
  });
  return known;
}

std::unique_ptr<NodeKind> StoreKind::with_mistake(const std::string& name) const {
  return std::make_unique<StoreKind>(*find_mistake(name));
}

const NodeKind* StoreKind::without_mistake() const {
  static const StoreKind sound;
  return rules_ == &sound_rules() ? nullptr : &sound;
}

std::optional<std::string> command_that_shows(const Mistake& mistake,
                                              std::span<const Scenario> scenarios) {
  constexpr std::uint64_t kMostSeeds = 5'000;
  const StoreKind kind(mistake);
  Runner runner(kind);
  const Scenario* shortest = nullptr;
  std::uint64_t fewest_steps = Runner::kMostHappenings;
  for (const Scenario& scenario : scenarios) {
    if (profile_of(scenario) != mistake.profile) continue;
    const RunResult outcome = runner.run(scenario, scenario.seed);
    if (!outcome.violated() || outcome.happenings >= fewest_steps) continue;
    shortest = &scenario;
    fewest_steps = outcome.happenings;
  }
  const auto command = [&kind](const Scenario& scenario, std::uint64_t seed) {
    return command_for(kind, "replay", scenario.file, seed).with({"--trace"}).line();
  };
  if (shortest != nullptr) return command(*shortest, shortest->seed);
  const Scenario swarm = swarm_for(mistake.profile);
  for (std::uint64_t seed = 0; seed < kMostSeeds; ++seed)
    if (runner.run(swarm, seed).violated()) return command(swarm, seed);
  return {};
}

}  // namespace quorate::sim
