#include "sim/program/program_kind.h"

#include <algorithm>
#include <deque>

#include "core/base/bad_input.h"
#include "reports/result.h"
#include "reports/words.h"
#include "sim/program/cpu/processor.h"
#include "sim/program/program_cluster.h"
#include "sim/run/cannot_run.h"
#include "sim/run/runs.h"
#include "sim/run/supervisor.h"
#include "sim/run/trace.h"
#include "sim/run/wall_clock.h"
#include "sim/scenario/scenario_format.h"
#include "sim/scenario/scenario_json.h"

namespace quorate::sim::program {

namespace {

class ProgramFormat final : public ScenarioFormat {
 public:
  explicit ProgramFormat(const System& system)
      : ScenarioFormat(kNamedFiles | kWallClock | kActions | kWatchedDisks, true, {}),
        nodes_(std::ssize(system.nodes)) {
    offers_.without = system.without;
    offers_.has_unnamed_crashes = false;
    if (system.nodes.empty()) return;
    for (const auto& [name, commands] : system.nodes.front().actions)
      offers_.actions.push_back(name);
  }

  std::int64_t fixed_nodes() const override { return nodes_; }
  Offers offers() const override { return offers_; }
  void check(const Scenario& scenario, const reading::Place& whole) const override {
    Scenario varied = scenario;
    bool is_changed = scenario.cluster.nodes != Range{nodes_, nodes_};
    for (const Variation& variation : scenario.variations) {
      variation.apply(varied);
      is_changed = is_changed || varied.cluster.nodes != scenario.cluster.nodes;
    }
    if (is_changed)
      whole.key("cluster").key("nodes").complain("the system has " + std::to_string(nodes_) +
                                                 ", and its commands depend on that; leave it out");
  }

 private:
  std::int64_t nodes_;
  Offers offers_;
};

}  // namespace

ProgramKind::ProgramKind(std::string program)
    : NodeKind(std::move(program)), format_(std::make_unique<ProgramFormat>(system_)) {}
ProgramKind::~ProgramKind() = default;

void ProgramKind::load(System system, ProgramOptions options) {
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  system_ = std::move(system);
  options_ = std::move(options);
  options_.loaded_at_ns = date_ns();
  for (const std::string& warning : std::exchange(system_.warnings, {})) options_.warn(warning);
  format_ = std::make_unique<ProgramFormat>(system_);
  scenarios_ = swarms_for(system_);
}

void ProgramKind::try_out() const {
  constexpr std::size_t kLines = 16;
  const Scenario calm = read_scenario(format(), scenarios_.front().text, scenarios_.front().name);
  std::deque<std::string> last;
  bool is_confirmed = false;
  const auto keep = [&](const RunEvent& event) {
    is_confirmed = is_confirmed || (event.type == RunEvent::Type::answer && event.is_write &&
                                    event.outcome == Outcome::ok);
    if (!event.text.empty()) last.push_back(trace_line(event, calm));
    if (last.size() > kLines) last.pop_front();
  };
  const RunResult run = run_one(*this, calm, calm.seed, {.records_events = true, .on_event = keep});
  if (is_confirmed || Supervisor::calls_off()) return;
  if (!run.cannot_run.empty())
    throw CannotRun(run.cannot_run + " (" + calm.file + ", seed " + std::to_string(calm.seed) +
                    ')');
  std::string message = "even without faults no write is confirmed" +
                        (run.violated ? ": " + run.violated->sentence : "") + '\n';
  for (const std::string& line : last) message += '\n' + line;
  if (!system_.client.words.empty())
    message += "\n\nA client must flush its standard output after each answer.";
  for (const std::string& hint : system_.hints) message += "\n\n" + hint;
  message +=
      "\n\nThe whole run:\n  " + command_for(*this, "replay", calm.file, calm.seed) + " --trace";
  std::vector<std::string> missing;
  for (const auto& [probe, count] : run.coverage.reached)
    if (probe.starts_with(reports::kMissingCall))
      missing.push_back(probe.substr(reports::kMissingCall.size()));
  if (!missing.empty())
    throw CannotRun(message + '\n' +
                    reports::listed("The simulator lacks what the programs asked for", missing));
  throw BadInput(message);
}

std::unique_ptr<Cluster> ProgramKind::make_cluster() const {
  return std::make_unique<ProgramCluster>(options_, [this]() -> Testbed& {
    if (!testbed_)
      testbed_ = std::make_unique<Testbed>(
          system_, Mechanics{options_.patches_calls, options_.shares_process});
    return *testbed_;
  });
}

std::string ProgramKind::remark_on(const Scenario& scenario, std::uint64_t seed) const {
  if (!system_.has_strict_disk(scenario.disk.is_strict)) return {};
  ProgramKind on_ext4(program());
  on_ext4.load(system_, options_);
  on_ext4.system_.fsync_keeps_name = true;
  on_ext4.options_.files_to.clear();
  const RunResult run = run_one(on_ext4, scenario, seed, {.checks_repeats = false});
  if (!run.cannot_run.empty()) return "; the same run has no verdict on ext4";
  return run.violated ? "; the same run fails on ext4, too"
                      : "; this needs the strict disk: the same run passes on ext4";
}

std::vector<NamedScenario> ProgramKind::scenarios() const {
  std::vector<NamedScenario> all;
  for (const Swarm& swarm : scenarios_)
    all.push_back({swarm.name, swarm.text, {}, swarm.is_default});
  return all;
}

std::span<const About> ProgramKind::checks() const {
  static const std::vector<About> kChecks = [] {
    std::vector<About> all{kKeepsWrites, kAnswersInTime};
    for (const About& check : black_box_checks())
      for (const std::string_view name :
           {"always_linearizable", "always_alive", "always_repeats", "eventually_serves"})
        if (check.name == name) all.push_back(check);
    return all;
  }();
  return kChecks;
}

}  // namespace quorate::sim::program
