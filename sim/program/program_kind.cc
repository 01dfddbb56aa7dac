#include "sim/program/program_kind.h"

#include "reports/model/warning.h"
#include "sim/harness/check/always_applied_alike.h"
#include "sim/harness/check/always_one_leader.h"
#include "sim/harness/check/eventually_serves.h"
#include "sim/harness/fault/site_faults.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/workload/history.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"
#include "sim/linux/kernel/installed_files.h"
#include "sim/program/cluster/guessed_bodies.h"
#include "sim/program/preflight/idle_nodes.h"
#include "sim/program/preflight/trial_run.h"
#include "sim/program/simulated_cluster.h"
#include "sim/program/system/drill_scenarios.h"
#include "sim/program/system/program_format.h"
#include "sim/program/system/scaled_swarms.h"
#include "sim/program/system/weaker_promises.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/packing.h"

namespace quorate::sim::program {

namespace {

constexpr std::string_view kWhyProgramsMayDiffer =
    "Or a program executes CPUID or RDRAND in code that it generates, or that has neither symbols "
    "nor unwind tables: there the real CPU answers";

constexpr const char* kLongValues = "long_values";  // the swarm

bool draws_large_values(const Scenario& scenario) {
  return scenario.cluster.warm_up == kWarmUpWithData ||
         std::ranges::any_of(scenario.variations, [](const Variation& variation) {
           if (variation.name == "large_values" || variation.name == "longest_values") return true;
           Scenario alone;
           variation.apply(alone);
           return alone.cluster.warm_up == kWarmUpWithData;
         });
}

bool needs_facts_on_nodes(const Scenario& scenario) {
  return extras_of(scenario).checks_each_node && scenario.file != kServingTrial;
}

bool may_aim_at_guessed_leader(const System& system, const Scenario& scenario) {
  return system.has_client() &&
         !system.settings_of(first_of(system.asked_role().nodes)).announces_lead() &&
         !(scenario.faults.empty() && scenario.random_faults.faults.empty() &&
           scenario.random_faults.episode == Episode::none && scenario.variations.empty());
}

std::string in_ms_or_s(std::int64_t ms) {
  return ms < 10'000 ? reports::grouped(ms) + " ms" : reports::grouped(ms / 1000) + " s";
}

}  // namespace

ProgramKind::ProgramKind(std::string program)
    : NodeKind(std::move(program),
               {.code = KindTraits::Code::loaded, .why_runs_may_differ = kWhyProgramsMayDiffer}),
      format_(std::make_unique<ProgramFormat>(system_, options_.warn)) {}
ProgramKind::~ProgramKind() = default;

void ProgramKind::load(System system, ProgramOptions options) {
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  system_ = std::move(system);
  options_ = std::move(options);
  if (!options_.file.empty()) mutable_traits().source = reports::SourceLine{options_.file, 1};
  mutable_traits().any_majority_suffices = system_.survives_minority || system_.may_lose_nodes();
  mutable_traits().secrets = system_.all_secrets.values;
  installed_files_ = InstalledFile::share();
  for (const std::string& warning : std::exchange(system_.warnings, {})) options_.warn(warning);
  format_ = std::make_unique<ProgramFormat>(system_, options_.warn);
  scenarios_ = scaled_swarms(system_, *format_);
  checks_ = checks_with(workload::entry_named(system_.workload));
  std::erase_if(checks_, [](const About& check) {
    const reading::Words of_replicas{"always_one_leader", "always_applied_alike",
                                     "always_understood", "always_invariant", "eventually_agrees"};
    return std::ranges::contains(of_replicas, check.name);
  });
  checks_.insert(checks_.end(),
                 {kAnswersInTime, FinalReads::kEveryNode, FinalReads::kAgree, FinalReads::kInTime});
  if (!system_.has_client())
    std::erase_if(checks_, [](const About& check) {
      return !std::ranges::contains(reading::Words{"always_alive", "always_repeats"}, check.name);
    });
  if (system_.has_test()) checks_.insert(checks_.end(), {kTestPasses, EventuallyServes::kAbout});
  if (system_.finally) checks_.push_back(kFinallyPasses);
  if (system_.has_agree()) checks_.push_back(kAgreesAtEnd);
  if (system_.has_log_lines(LogKind::leads)) checks_.push_back(AlwaysOneLeader::kAbout);
  if (system_.has_log_lines(LogKind::applied))
    checks_.insert(checks_.end(), {AlwaysAppliedAlike::kAbout, kCatchesUp});
  checks_.insert(checks_.end(), {kEventuallyUp, kAssertionsHold});
  if (std::optional<Swarm> longer = long_calm(system_, scenarios_.front()))
    scenarios_.push_back(std::move(*longer));
  if (std::optional<Swarm> trial = serving_trial(system_, scenarios_.front()))
    scenarios_.push_back(std::move(*trial));
  plan_drills();
}

void ProgramKind::plan_drills() {
  const std::map<std::string, std::string> own_checks{{kTestPasses.name, "`test`"},
                                                      {kFinallyPasses.name, "`finally`"},
                                                      {kAgreesAtEnd.name, "`agree`"},
                                                      {kEventuallyUp.name, kEventuallyUp.name}};
  std::vector<std::string> passing;
  if (system_.has_client()) passing.emplace_back("the client's requests still succeed");
  if (system_.has_test() || system_.finally)
    passing.emplace_back(!system_.finally      ? "`test` still exits with 0"
                         : !system_.has_test() ? "`finally` still exits with 0"
                                               : "`test` and `finally` still exit with 0");
  if (system_.has_agree()) passing.emplace_back("the nodes still `agree`");
  std::string unnoticed;
  for (const std::string& clause : passing)
    unnoticed += (unnoticed.empty() ? "" : ", and ") + clause;
  drills_.clear();
  for (auto& [scenario, report, full_wait] : drill_scenarios(system_, scenarios_.front())) {
    report.detail = unnoticed;
    drills_.push_back({scenario.name, report, own_checks, full_wait ? full_wait->name : ""});
    if (report.kind == DrillKind::cut_off && !report.role.empty())
      drills_.back().warnings_if_unnoticed =
          warnings_if_unobserved(*std::ranges::find(system_.roles, report.role, &Role::name));
    scenarios_.push_back(std::move(scenario));
    if (full_wait) scenarios_.push_back(std::move(*full_wait));
  }
}

// For a role on which no request and no test depends.
reports::Observations ProgramKind::warnings_if_unobserved(const Role& role) const {
  const System::Node& node = system_.nodes[first_of(role.nodes).value() - 1];
  reports::Observations warnings;
  if (!node.ready && !node.agree && !(role.is_asked && system_.has_client()) &&
      !system_.role_settings.at(role.name).is_once)
    warn(warnings, reports::WarningName::unobserved_role,
         "nothing checks that " + role.name + " works after a fault; give it a `ready` command");
  return warnings;
}

const ScenarioFormat& ProgramKind::format() const { return *format_; }

Scenario ProgramKind::calm() const {
  Scenario scenario = read_scenario(format(), scenarios_.front().text, scenarios_.front().name);
  scenario.offers.harmless_signs = find_harmless_signs();
  return scenario;
}

std::vector<Scenario> ProgramKind::with_each_choice(const Scenario& scenario) const {
  std::vector<Scenario> all;
  for (const TextsByName& chosen : combinations_of(system_.choices)) {
    // With a seed that draws it, so that the scenario's name and seed replay the run.
    Scenario& one = all.emplace_back(scenario);
    while (chosen_in(system_.choices, one, one.seed + one.salt) != chosen) ++one.seed;
    extras_of(one).chosen = chosen;
  }
  return all;
}

// ---- preparation

Prepared ProgramKind::prepare(const std::vector<Scenario>& scenarios) const {
  const Scenario without_faults = calm();
  Prepared prepared{.drills = drills_, .allowed_warnings = system_.allowed_warnings};
  for (const Scenario& scenario : with_each_choice(without_faults))
    make_trial_run(*this, system_, scenario, prepared);
  if (std::ranges::any_of(scenarios, needs_facts_on_nodes))
    if (const auto seed = find_serving_nodes().failing_seed; seed && !prepared.failed_trial)
      prepared.failed_trial = {kServingTrial, *seed};
  for (const Role& role : system_.roles)
    if (system_.roles.size() > 1 &&
        !system_.role_settings.at(role.name).drills.contains(DrillKind::cut_off))
      prepared.warnings.merge(warnings_if_unobserved(role));
  if (std::ranges::none_of(scenarios, aims_at_sites) &&
      std::ranges::none_of(scenarios, draws_large_values) &&
      !std::ranges::contains(scenarios, without_faults.file, &Scenario::file))
    return prepared;
  const auto add_failure = [&](const std::string& scenario, Trials trials) {
    const std::optional<ValueSizes::Failure>& failure = find_value_sizes(trials).failure;
    if (failure && failure->is_violation && !prepared.failed_trial)
      prepared.failed_trial = {scenario, failure->seed};
  };
  add_failure(without_faults.file, Trials::quick);
  if (std::ranges::any_of(scenarios, [this](const Scenario& one) {
        return draws_large_values(one) && asks_for_costly_values(one);
      }))
    add_failure(kLongValues, Trials::all);
  if (const auto& limit = find_value_sizes().limit) prepared.late = {kLongValues, limit->late_work};
  prepared.tours = plan_tours();
  return prepared;
}

TourPlan ProgramKind::plan_tours() const {
  const Swarm& swarm = *std::ranges::find(scenarios_, "each_restart", &Swarm::name);
  Scenario scenario = read_scenario(format(), swarm.text, swarm.name);
  fit(scenario);
  return sim::plan_tours(scenario, combinations_of(system_.choices).size());
}

std::vector<std::string> ProgramKind::learn(const Tours& tours) const {
  sites_ = tours.sites();
  if (tours.is_complete() && tours.have_verdicts()) cache_of_sites().store(packed(*sites_));
  const NodeSet exposed = exposed_to(system_.roles, FaultKind::kill_process);
  for (const Site& site : *sites_)
    if (site.suits(FaultKind::kill_process) && (site.nodes & exposed) != 0)
      return {"lost_processes"};
  return {};
}

PreflightCache ProgramKind::cache(const std::string& question) const {
  return {system_, options_.id, question + packed(known_assertions())};
}

PreflightCache ProgramKind::cache_of_sites() const {
  return cache("sites, with values up to " + std::to_string(find_value_sizes().longest_cheap()));
}

const std::vector<Site>& ProgramKind::find_sites() const {
  if (sites_) return *sites_;
  if (const std::optional<std::string> stored = cache_of_sites().load())
    return sites_.emplace(unpacked<std::vector<Site>>(*stored));
  const TourPlan plan = plan_tours();
  Tours tours(plan);
  const auto order = [&tours](std::size_t nth) { return tours.order(nth, /*is_reported=*/false); };
  try {
    run_all(*this, plan.seeds.size(), order, {}, [&tours](std::size_t, const RunResult& run) {
      tours.add(run);
      return !tours.is_complete();
    });
  } catch (const CannotRun&) {
    return sites_.emplace();  // the next run says why
  }
  learn(tours);
  return *sites_;
}

const ValueSizes& ProgramKind::find_value_sizes(Trials trials) const {
  if (trials == Trials::all)
    if (const ValueSizes& quick = find_value_sizes(); !quick.limit || !quick.limit->has_untried)
      return quick;
  if (value_sizes_.contains(trials)) return value_sizes_.at(trials);
  ValueSizes all{INT64_MAX};
  if (!system_.has_registers() || !system_.has_client()) return value_sizes_[trials] = all;
  const PreflightCache entry = cache(trials == Trials::all ? "all value sizes" : "value sizes");
  if (const std::optional<std::string> stored = entry.load())
    return value_sizes_[trials] = unpacked<ValueSizes>(*stored);
  for (const Scenario& scenario : with_each_choice(calm()))
    all.add(try_value_sizes(*this, system_, scenario, trials));
  if (all.have_verdicts) entry.store(packed(all));
  return value_sizes_[trials] = all;
}

bool ProgramKind::asks_for_costly_values(const Scenario& scenario) const {
  const std::int64_t bytes = scenario.workload.value_bytes.max;
  return scenario.file == kLongValues ||
         (bytes > ValueSizes::kFirstTrialBytes && bytes > find_value_sizes().longest_cheap());
}

void ProgramKind::fit_values(Scenario& scenario) const {
  if (scenario.file == scenarios_.front().name)
    if (const std::optional<ValueSizes::Failure>& failure = find_value_sizes().failure)
      set_trial_values(system_, failure->bytes, scenario);
  // A saved failure comes fitted, and under another name.
  if (!draws_large_values(scenario) || scenario.offers.most_value_bytes != INT64_MAX) return;
  const ValueSizes& quick = find_value_sizes();
  scenario.offers.most_value_bytes = quick.longest_cheap();
  if (!asks_for_costly_values(scenario)) return;
  const ValueSizes& all = find_value_sizes(Trials::all);
  scenario.offers.most_value_bytes = all.longest;
  if (scenario.file != kLongValues || !quick.limit || !quick.limit->has_untried) return;
  // One run with a large state could outlast the sweep.
  std::erase_if(scenario.variations,
                [](const Variation& one) { return one.name == "longest_values"; });
  if (!all.failure || !all.failure->is_violation) return;
  scenario = calm();
  scenario.seed = all.failure->seed;
  scenario.file = kLongValues;
  set_trial_values(system_, all.failure->bytes, scenario);
}

NodeSet ProgramKind::find_applying_nodes() const try {
  if (applying_nodes_) return *applying_nodes_;
  const PreflightCache entry = cache("applying nodes");
  if (const std::optional<std::string> stored = entry.load())
    return applying_nodes_.emplace(unpacked<NodeSet>(*stored));
  NodeSet nodes = first_nodes(kMaxNodes);
  for (const Scenario& scenario : with_each_choice(calm())) {
    const RunResult run = run_one(*this, scenario, scenario.seed, {.checks_repeats = false});
    if (run.is_given_up()) return applying_nodes_.emplace();
    nodes &= run.coverage.applying_nodes;
  }
  entry.store(packed(nodes));
  return applying_nodes_.emplace(nodes);
} catch (const CannotRun&) {
  return applying_nodes_.emplace();  // the next run says why
}

// The trial has enough requests to read back new and overwritten values of each node.
const std::vector<std::uint64_t>& ProgramKind::find_harmless_signs() const try {
  constexpr std::int64_t kClients = 4, kKeys = 4, kLeastWrites = 16, kWritesPerNode = 8,
                         kReadsPercent = 75;
  if (harmless_signs_) return *harmless_signs_;
  std::vector<std::uint64_t>& signs = harmless_signs_.emplace();
  if (!system_.speaks_http() || !system_.http_client().statuses.confirmed_body.empty())
    return signs;
  const PreflightCache entry = cache("harmless signs");
  if (const std::optional<std::string> stored = entry.load())
    return signs = unpacked<std::vector<std::uint64_t>>(*stored);
  std::set<std::uint64_t> found;
  bool have_verdicts = true;
  for (Scenario trial : with_each_choice(calm())) {
    trial.file = kAnswersTrial;
    const std::int64_t clients = std::min<std::int64_t>(kClients, system_.max_clients);
    trial.workload.clients = {clients, clients};
    if (system_.has_registers() && system_.is_linearizable) {  // or else the final reads find all
      trial.workload.keys = {kKeys, kKeys};
      trial.workload.reads_percent = kReadsPercent;
    }
    for (std::int64_t nodes = system_.sizes.min; nodes <= system_.sizes.max; ++nodes) {
      if (system_.sizes.min < system_.sizes.max) trial.cluster.nodes = {nodes, nodes};
      const std::int64_t wanted = std::max(kLeastWrites, kWritesPerNode * nodes);
      const std::int64_t writes = std::min(wanted, system_.max_writes);
      trial.workload.writes = {writes, writes};
      for (std::int64_t made = 0; made < wanted; made += writes, ++trial.seed) {
        const RunResult run = run_one(*this, trial, trial.seed,
                                      {.checks_repeats = false, .finds_cause_of_loss = false});
        have_verdicts = have_verdicts && !run.is_given_up();
        found.insert_range(run.coverage.harmless_signs);
      }
    }
  }
  signs.assign_range(found);
  if (have_verdicts) entry.store(packed(signs));
  return signs;
} catch (const CannotRun&) {
  return harmless_signs_.emplace();  // the next run says why
}

const ServingTrials& ProgramKind::find_serving_nodes() const {
  if (serving_trials_) return *serving_trials_;
  const auto swarm = std::ranges::find(scenarios_, kServingTrial, &Swarm::name);
  if (swarm == scenarios_.end()) return serving_trials_.emplace();
  const PreflightCache entry = cache("serving nodes");
  if (const std::optional<std::string> stored = entry.load())
    return serving_trials_.emplace(unpacked<ServingTrials>(*stored));
  Scenario trial = read_scenario(format(), swarm->text, swarm->name);
  fit(trial);
  serving_trials_ = make_serving_trials(*this, system_, trial);
  if (serving_trials_->have_verdicts) entry.store(packed(*serving_trials_));
  return *serving_trials_;
}

void ProgramKind::fit(Scenario& scenario) const {
  fit_values(scenario);
  scenario.offers.harmless_signs = find_harmless_signs();
  if (system_.recover_within_ms > 0) scenario.recover_within_ms = system_.recover_within_ms;
  if (aims_at_sites(scenario)) {
    scenario.offers.sites = find_sites();
    if (!tours_) tours_ = std::make_shared<std::vector<Tour>>(tours_of(plan_tours()));
    scenario.offers.tours = tours_;
  }
  if (needs_facts_on_nodes(scenario) || may_aim_at_guessed_leader(system_, scenario))
    scenario.offers.serving_nodes = find_serving_nodes().by_cluster;
  if (needs_facts_on_nodes(scenario) && system_.has_client() &&
      system_.has_log_lines(LogKind::applied))
    scenario.offers.applying_nodes = find_applying_nodes();
}

// ---- runs

void ProgramKind::pin(Scenario& scenario) const {
  extras_of(scenario).chosen = chosen_in(system_.choices, scenario, scenario.seed + scenario.salt);
  if (system_.starts_early) scenario.cluster.warm_up = warm_up_for(scenario, scenario.seed);
}

std::vector<ScenarioChange> ProgramKind::simplifications() const {
  std::vector<ScenarioChange> changes;
  for (const auto& first : system_.chosen)
    changes.emplace_back(
        [first](Scenario& of) { extras_of(of).chosen[first.first] = first.second; });
  if (system_.starts_early) changes.emplace_back([](Scenario& of) { of.cluster.warm_up = 0; });
  if (system_.may_skip_warm_up())
    changes.emplace_back([](Scenario& of) { extras_of(of).first_start = false; });
  for (const auto key :
       {&NetworkSpec::lost_percent, &NetworkSpec::late_percent, &NetworkSpec::twice_percent})
    changes.emplace_back([key](Scenario& of) { of.network.*key = 0; });
  return changes;
}

std::unique_ptr<Cluster> ProgramKind::make_cluster() const { return make_cluster(nullptr); }

std::unique_ptr<Cluster> ProgramKind::make_cluster(RunRecorder* run_recorder) const {
  return std::make_unique<SimulatedCluster>(
      system_, options_,
      [this](const RunContext& run) -> WarmUps& {
        const WorldSettings& world = run.plan->world;
        const TextsByName chosen = chosen_in(system_.choices, *run.scenario, world.seed);
        const bool has_distinct_pids = run.scenario->cluster.has_distinct_pids;
        const bool is_cold = extras_of(*run.scenario).first_start && system_.may_skip_warm_up();
        const std::vector<std::uint64_t>& signs = run.scenario->offers.harmless_signs;
        auto& warm_ups =
            warm_ups_[{world.nodes, world.spares, chosen, has_distinct_pids, is_cold, signs}];
        if (warm_ups) return *warm_ups;
        const System sized = system_.resized(world.nodes - world.spares, world.spares, chosen)
                                 .with_harmless_signs(signs);
        auto& launcher = launchers_[{world.nodes, world.spares, chosen}];
        if (!launcher) launcher = std::make_unique<Launcher>();
        warm_ups = std::make_unique<WarmUps>(
            is_cold ? sized.at_first_start() : sized, *launcher,
            Mechanics{options_.patches_calls, options_.shares_process}, has_distinct_pids);
        return *warm_ups;
      },
      run_recorder);
}

bool ProgramKind::allows_events(std::uint64_t count) const {
  if (std::cmp_less_equal(count, system_.max_calls)) return true;
  throw CannotRun("the run has more than " + reports::grouped(count - 1) +
                  " events, which is its limit (max_calls)");
}

std::string ProgramKind::remedy_for(const Scenario& scenario, const Violated& violated) const {
  const bool is_amid_data = violated.at == Time() && !violated.remedy.empty();
  if (!violated.remedy.empty() && !is_amid_data) return violated.remedy;
  // A high limit is mostly that of a line or a request, whose other parts vary in length.
  constexpr std::int64_t kBytesPerSpareByte = 256;
  const std::int64_t longest =
      is_amid_data ? FirstData::kLongestValue : scenario.workload.value_bytes.max;
  if (longest > FirstData::kShortestValue)
    if (const auto& failure =
            find_value_sizes(asks_for_costly_values(scenario) ? Trials::all : Trials::quick)
                .failure;
        failure && longest > failure->working)
      return "values of " + reports::counted(failure->working, "byte") +
             R"( still work; if the system and its client are not meant for longer ones, set )"
             R"("max_value_bytes": )" +
             std::to_string(failure->working - failure->working / kBytesPerSpareByte);
  // After a crash or a disk fault the value may be lost, which a weaker promise could hide.
  const bool may_be_lag = violated.anomaly == workload::kStaleRead && !violated.is_loss &&
                          !violated.follows_crash_or_disk_fault && system_.is_linearizable &&
                          system_.nodes.size() > 1;
  return may_be_lag ? kIfReadsMayBeStale : violated.remedy;
}

std::string ProgramKind::advice_on(const Scenario& scenario, std::uint64_t /*seed*/,
                                   const Violated& violated) const {
  std::string remedy = remedy_for(scenario, violated);
  // Beside a lost write, the limit would look like its cause.
  if (!violated.is_overdue() || violated.is_loss || violated.check == kAnswersInTime.name)
    return remedy;
  // No limit would do for stuck threads, nor for replicas that still differ after the overtime.
  const endings::Signature& signature = violated.finding.signature;
  if (!signature.waiting.empty() || signature.kind == kDisagreement ||
      (violated.check == FinalReads::kAgree.name && violated.anomaly != Overtime::kLateAgreement))
    return remedy;
  return "the limit is " + in_ms_or_s(scenario.recover_within_ms) +
         "; a slower system needs a higher `recover_within_ms` in its file" +
         (remedy.empty() ? "" : "; " + remedy);
}

std::string ProgramKind::remark_on(const Scenario& scenario, std::uint64_t seed,
                                   const Violated& violated) const {
  std::string remark;
  if (violated.is_loss && violated.waited > Duration())
    remark = "; quorate has waited " + in_ms_or_s(violated.waited.us() / 1000) + " for it";
  if (!system_.choices.empty())
    remark +=
        "; with " + words_of_choice(chosen_in(system_.choices, scenario, seed + scenario.salt));
  if (system_.may_skip_warm_up() && extras_of(pinned(*this, scenario, seed)).first_start)
    remark += R"(; this run skips the warm-up, which "without": "first_start" prevents)";
  return remark + remark_on_cache(scenario, seed) + remark_on_disk(scenario, seed);
}

std::string ProgramKind::remark_on_cache(const Scenario& scenario, std::uint64_t seed) const {
  Scenario rebooted = pinned(*this, scenario, seed);
  if (std::ranges::none_of(rebooted.faults, &FaultEntry::keeps_cache)) return {};
  for (FaultEntry& fault : rebooted.faults) fault.keeps_cache = false;
  const RunResult run = run_one(*this, rebooted, seed, {.checks_repeats = false});
  if (run.violated() || !run.cannot_run().empty()) return {};
  return "; this needs a restart without a reboot after a failed sync, "
         R"(which "without": "kept_cache" disables)";
}

std::string ProgramKind::remark_on_disk(const Scenario& scenario, std::uint64_t seed) const {
  if (!system_.has_strict_disk(scenario.disk.is_strict)) return {};
  ProgramKind on_ext4(program());
  on_ext4.load(system_, options_);
  on_ext4.system_.fsync_keeps_name = true;
  const RunResult run = run_one(on_ext4, scenario, seed, {.checks_repeats = false});
  if (!run.cannot_run().empty()) return "; the same run has no verdict on ext4";
  return run.violated() ? "; the same run fails on ext4, too"
                        : "; this needs the strict disk: the same run passes on ext4";
}

std::string ProgramKind::followed_in(const std::string& sentence) const {
  return LinePattern(system_.follow).match_in(sentence);
}

std::vector<NamedScenario> ProgramKind::scenarios() const { return named_scenarios(scenarios_); }

}  // namespace quorate::sim::program
