#include "sim/program/confirm.h"

#include <sys/utsname.h>

#include <sstream>

#include "sim/fault/pinned.h"
#include "sim/program/real_run.h"
#include "sim/program/real_steps.h"
#include "sim/run/cannot_run.h"
#include "sim/run/packed_result.h"
#include "sim/run/runner.h"
#include "sim/run/runs.h"
#include "sim/run/trace.h"
#include "sim/search/failure_place.h"
#include "sim/search/shrink.h"

namespace quorate::sim::program {

namespace {

// The first tries aim in each way once. While none confirms the failure, all of the table in
// real_plan.cc are made.
constexpr unsigned kUsualTries = 3, kMostTries = 12;
constexpr Duration kTimeToShrink = milliseconds(20'000);   // of a processor
constexpr Duration kTimeForTries = milliseconds(100'000);  // no further one begins after that
constexpr Duration kTimeToRepeat = milliseconds(50'000);   // likewise, after a confirmation
constexpr Duration kLongestTry = milliseconds(180'000);    // beyond twice the simulated time

struct Simulated {
  RunResult result;
  RecordedRun recorded;
};
void members(auto& each, Simulated& of) { each(of.result, of.recorded); }

Simulated simulate(const ProgramKind& kind, const Scenario& scenario) {
  const auto job = [&](std::uint64_t) {
    RunRecorder recorder;
    Runner runner(kind, kind.make_cluster(&recorder));
    RunResult result = runner.run(scenario, scenario.seed, {.records_events = true});
    return packed(Simulated{std::move(result), std::move(recorder.recorded)});
  };
  Simulated run{without_verdict("the simulated run has not ended"), {}};
  const auto take = [&run](JobResult&& done) {
    if (!done.death) run = unpacked<Simulated>(done.answer);
    return false;
  };
  run_in_workers(1, job, take, worker_settings(kind, {}));
  if (!run.result.cannot_run.empty()) throw CannotRun(run.result.cannot_run);
  return run;
}

Scenario small_scenario(const ProgramKind& kind, const Scenario& scenario, std::uint64_t seed,
                        const ConfirmOptions& options) {
  if (!scenario.random_faults.faults.empty()) {
    options.doing("shrinking the simulated run");
    if (const std::optional<Shrunk> shrunk =
            shrink(kind, scenario, seed,
                   {.interrupted = options.interrupted, .lasts_us = kTimeToShrink.us()}))
      return pinned(shrunk->scenario, shrunk->scenario.seed);
  }
  return pinned(scenario, seed);
}

// The group of a real crash lacks the functions, as nothing unwinds its stack.
bool repeats(const RunResult& real, const RunResult& simulated, const Scenario& scenario) {
  if (!real.violated || !simulated.violated || real.violated->check != simulated.violated->check)
    return false;
  const std::string place = failure_place(*real.violated, scenario);
  return (failure_place(*simulated.violated, scenario) + ',').starts_with(place + ',');
}

// The package that has installed the file. Empty unless conda or dpkg knows it.
std::string package_of(const std::string& file) try {
  std::error_code none;
  for (std::filesystem::path prefix = file; prefix.has_relative_path();
       prefix = prefix.parent_path())
    for (const auto& list : std::filesystem::directory_iterator(prefix / "conda-meta", none))
      if (real::text_of_file(list).find('"' + file.substr(prefix.string().size() + 1) + '"') !=
          file.npos)
        return ", of " + list.path().stem().string();
  if (file.find(".so") != file.npos) return {};  // too many to ask dpkg for each
  const std::string owner = real::run_tool({"dpkg-query", "-S", file}, "dpkg");
  return real::run_tool(
      {"dpkg-query", "-Wf, of ${Package} ${Version}", owner.substr(0, owner.find(':'))}, "dpkg");
} catch (const CannotRun&) {
  return {};
}

std::set<std::string> jars_of(const System& system) {
  std::set<std::string> jars;
  for (const System::Node& node : system.nodes)
    for (const auto* const texts : {&node.main().words, &node.main().environment})
      for (const std::string& text : *texts) {
        std::istringstream paths(text.substr(text.find('=') + 1));
        for (std::string path; std::getline(paths, path, ':');)
          if (path.starts_with('/') && path.ends_with(".jar")) jars.insert(path);
      }
  return jars;
}

}  // namespace

reports::Confirmation confirm(const ProgramKind& kind, const Scenario& given, std::uint64_t seed,
                              const ConfirmOptions& options) {
  const auto is_interrupted = [&] { return Jobs{0, options.interrupted}.is_interrupted(); };
  const Scenario scenario = small_scenario(kind, given, seed, options);
  const System system = system_of(kind.system(), scenario);
  const Simulated simulated = simulate(kind, scenario);
  const Duration limit = kLongestTry + microseconds(2 * simulated.result.ended_at.us());
  const Time begin = real::real_now();
  reports::Confirmation all{.has_failure = simulated.result.violated.has_value()};
  const auto goes_on = [&] {
    if (options.tries > 0) return all.tries < options.tries;
    const bool searches = all.has_failure && all.confirmed == 0;
    return all.tries < (searches ? kMostTries : kUsualTries) &&
           real::real_now() - begin < (searches ? kTimeForTries : kTimeToRepeat);
  };
  RealPlan plan;
  bool has_started = false, was_reached = false;
  while (goes_on() && !is_interrupted()) {
    options.doing("try " + std::to_string(all.tries + 1) + " with real processes");
    if (all.confirmed == 0)
      plan =
          plan_real_run(system, scenario, simulated.recorded, simulated.result.events, all.tries);
    const RealRun run = make_real_run(kind, plan, limit, options.interrupted);
    has_started = has_started || run.has_started;
    if (!has_started && (all.tries > 0 || options.tries == 1))
      throw CannotRun(run.result.cannot_run);
    const bool confirms = repeats(run.result, simulated.result, scenario);
    if (all.tries++ == all.undecided || confirms || (run.result.violated && all.seen.empty())) {
      all.seen = run.result.violated.value_or(Violated()).sentence;
      all.steps = steps_of(system, plan);
      all.logs = run.logs;
      all.trace.clear();
      for (const RunEvent& event : run.result.events)
        if (!event.text.empty()) all.trace.push_back(trace_line(event, scenario));
    }
    all.confirmed += confirms ? 1 : 0;
    all.failed_otherwise += run.result.violated && !confirms ? 1 : 0;
    if (run.result.is_given_up()) {
      ++all.undecided;
      all.reason = run.result.cannot_run;
      continue;
    }
    if (run.miss && all.missed.empty()) all.missed = words_of(system, *run.miss);
    was_reached =
        was_reached || confirms || (plan.aiming == Aiming::loose ? !plan.paces_clients : !run.miss);
  }
  if (was_reached) all.missed.clear();
  all.left_out = plan.left_out;
  all.fails_without_faults = all.confirmed > 0 ? std::optional(true) : std::nullopt;
  if (all.confirmed == 0 || plan.scenario.faults.empty()) return all;
  options.doing("a real run without the faults");
  RealPlan calm{.recorded = plan.recorded, .paces_clients = false, .scenario = plan.scenario};
  calm.scenario.faults.clear();
  const RunResult control = make_real_run(kind, calm, limit, options.interrupted).result;
  all.fails_without_faults = repeats(control, simulated.result, scenario);
  if (control.is_given_up()) all.fails_without_faults.reset();
  return all;
}

reports::Setting setting_of(const ProgramKind& kind, const reports::ReplayResult& run) {
  utsname host{};
  ::uname(&host);
  reports::Setting setting{{std::string("Linux ") + host.release, "quorate " QUORATE_VERSION}};
  const System& system = kind.system();
  for (const std::string& jar : jars_of(system)) setting.versions.push_back(jar + package_of(jar));
  for (const std::string& entry : run.build_ids) {
    const std::size_t gap = entry.find(' ');
    const std::string file = entry.substr(gap + 1);
    setting.versions.push_back(file + package_of(file) + ", build id " + entry.substr(0, gap));
  }
  for (Party node = 1; node <= system.nodes.size(); ++node) {
    const std::string name = system.name_of(node) + " (" + to_text(address_of(node)) + "): ";
    for (const auto& [path, text] : system.nodes[node - 1].files) setting.files[name + path] = text;
    for (const std::string& variable : system.nodes[node - 1].main().environment)
      setting.files[name + "environment"] += variable + '\n';
  }
  for (const About& check : kind.checks())
    if (!run.violations.empty() && check.name == run.violations.front().check)
      setting.expected = check.sentence;
  return setting;
}

}  // namespace quorate::sim::program
