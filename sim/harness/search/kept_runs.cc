#include "sim/harness/search/kept_runs.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/harness/check/eventually_serves.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/failure_signature.h"
#include "sim/harness/search/failure_story.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shrink.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

// A mended failure stays as a regression test, which has to be quick.
constexpr std::uint64_t kRunsNearMended = 96;

// The part of one of so many failures.
std::optional<std::int64_t> share_us(const SweepOptions& options, std::size_t failures) {
  const std::optional<std::int64_t> all_us = follow_up_us(options);
  if (!all_us) return {};
  return *all_us / static_cast<std::int64_t>(failures);
}

// The system, or one of its roles, is now tested without a fault of this scenario.
bool has_left_out_fault(const ScenarioFormat& format, const reading::JsonValue& scenario) {
  const auto member = [](const reading::JsonValue& of, const char* key) {
    return of.object() != nullptr ? reading::find(*of.object(), key) : nullptr;
  };
  const reading::JsonValue* const faults = member(scenario, "faults");
  if (faults == nullptr || faults->list() == nullptr) return false;
  std::vector<Offers> all{format.offers()};
  for (const Role& role : format.roles()) all.push_back(role.offers);
  return std::ranges::any_of(*faults->list(), [&](const reading::JsonValue& fault) {
    const reading::JsonValue* const word = member(fault, "fault");
    if (word == nullptr || word->text() == nullptr) return false;
    const auto row = std::ranges::find(kFaultRows, *word->text(), &FaultRow::word);
    return row != kFaultRows.end() && std::ranges::any_of(all, [&](const Offers& offers) {
             return offers.without.contains(row->kind);
           });
  });
}

std::optional<Shrunk> shrunk_run(const NodeKind& kind, const Scenario& failing,
                                 const std::string& check, const Jobs& jobs,
                                 std::optional<std::int64_t> lasts_us, const Doing& doing) {
  // A copy of a wrong expectation would go on failing after the scenario has been corrected.
  if (reports::is_expectation(check) || jobs.is_interrupted()) return {};
  const auto tell = [&](const std::string& is, std::uint64_t /*runs*/) {
    doing("shrinking a failure of " + check + ": " + is + " left");
  };
  return shrink(kind, failing, failing.seed,
                {.interrupted = jobs.interrupted,
                 .progress = tell,
                 .lasts_us = lasts_us,
                 .jobs = jobs.count,
                 .keeps_group = true});
}

// The sought failure, as a shrunk run shows it.
Violated failure_in(const Shrunk& shrunk, const SoughtFailure& sought) {
  return sought.record.find_in(shrunk.violated, shrunk.scenario).value_or(shrunk.violated);
}

// One kept file in one sweep.
class KeptRuns {
 public:
  // All must outlive it. It fills in `kept`.
  KeptRuns(const NodeKind& kind, const FailureFile& file, reports::KeptFailure& kept,
           const SweepOptions& options, const Doing& doing)
      : kind_(kind),
        file_(file),
        kept_(kept),
        options_(options),
        doing_(doing),
        sought_(sought_by(kind, kept.file, file)) {}

  // Call it before any file is replayed, since that changes its record.
  void find_twins(const std::vector<KeptRuns>& folder) {
    for (const KeptRuns& other : folder)
      if (&other != this && record().is_twin_of(other.record())) twins_.push_back(&other.kept_);
  }

  // Makes the file's own runs, until one shows its failure.
  void replay(std::size_t files) {
    if (!can_run()) return;
    doing_("running " + kept_.file);
    sought_.search_us = share_us(options_, files);
    for (const reports::KeptFailure* const twin : twins_)
      sought_.record.places_of_twins.push_back(twin->place);
    run(sought_.shrunk);
    has_failing_shrunk_ = own_.has_value();
    if (!own_) run(sought_.original);
  }

  // Its place is settled after replay() if this is 0, and may still move if it is 1.
  int turn() const { return own_ ? 0 : others_.empty() ? 1 : 2; }

  // A known failure in its run must not keep a fixed one failing, nor a known one hide a new one.
  void conclude(const KnownFailures& known) {
    if (!own_ && !new_failure(known) && can_run() && !kept_.is_given_up) search_near(known);
    if (own_ && !file_.is_known)
      kept_.covered_by =
          known.file_at(kept_.check, known.place_of(own_->failure, own_->run.scenario));
    const std::optional<Shown> other =
        own_ && !kept_.is_accepted() ? std::nullopt : new_failure(known);
    if (!own_ && !other) return;
    kept_.is_played = true;
    kept_.is_given_up = false;
    kept_.reason.clear();
    kept_.shows_another = other.has_value();
    if (other) {
      kept_.other_place = place_text(signature_of(other->failure, other->run.scenario));
      tell(*other);
    } else if (!shrink_own()) {
      tell(*own_);
    }
  }

 private:
  struct Shown {
    FailingRun run;
    Violated failure;  // one of that run
  };

  const RecordedFailure& record() const { return sought_.record; }
  bool can_run() const {
    return (sought_.shrunk || sought_.original) && !options_.jobs.is_interrupted();
  }

  void run(const std::optional<Scenario>& scenario) {
    const auto order = [&](std::size_t) { return RunOrder{*scenario, scenario->seed}; };
    run_all(kind_, scenario ? 1 : 0, order, options_.jobs, [&](std::size_t, const RunResult& run) {
      if (run.violated()) add({*scenario, run});
      kept_.is_given_up = kept_.is_given_up || run.is_given_up();
      if (run.is_given_up()) kept_.reason = run.cannot_run();
      return false;
    });
  }

  // Gives the file the place and the fields that its failure has now.
  void follow(const Violated& failure, const Scenario& scenario) {
    Signature signature = signature_of(failure, scenario);
    const std::string place = place_text(signature);
    // A known file keeps its wording, so that a sweep can tell if another message replaces it.
    if (file_.is_known && kept_.signature && signature.line == 0) {
      if (is_same_group(compare(*record().signature, signature))) return;
      signature.wording = kept_.signature->wording;
    }
    if (!kept_.signature && file_.is_known) {
      // The new group may unite several old ones, and so have a higher rate.
      const std::string old_place = released_place(failure, scenario);
      if (old_place != kept_.place && kept_.former_place == kept_.place &&
          record().released.has_formerly_covered(failure, scenario))
        kept_.rates.clear();
      if (signature.line == 0 && old_place == kept_.place && old_place != place)
        kept_.released_place = old_place;
    }
    kept_.place = place;
    kept_.role = signature.role;
    kept_.functions = signature.functions;
    if (kept_.functions.empty() || kept_.former_place == place) kept_.former_place.clear();
    sought_.record.signature = kept_.signature = std::move(signature);
    sought_.record.released = record_of(kept_).released;
  }

  void add(FailingRun run) {
    const Violated violated = *run.result.violated();
    if (const std::optional<Violated> own = record().find_in(violated, run.scenario)) {
      if (!record().match) follow(*own, run.scenario);
      kept_.message = own->sentence;
      if (!violated.also.empty()) others_.push_back(run);
      own_ = {std::move(run), *own};
    } else if (sought_.is_as_shrunk(kind_, violated)) {
      own_ = {std::move(run), violated};
    } else {
      others_.push_back(std::move(run));
    }
  }

  std::optional<Shown> new_failure(KnownFailures known) const {
    known.add(kept_.check, kept_.place);  // which the search may just have moved
    for (const FailingRun& run : others_)
      if (std::optional<Violated> one = known.first_new(*run.result.violated(), run.scenario))
        return Shown{run, std::move(*one)};
    return {};
  }

  void search_near(const KnownFailures& known) {
    const Jobs& jobs = options_.jobs;
    sought_.known = known;
    const std::uint64_t runs = reports::is_expectation(file_.check) ? 0
                               : file_.is_mended                    ? kRunsNearMended
                                                                    : kNearbyRuns;
    NearbySearch search = search_nearby(kind_, sought_, runs, jobs, doing_);
    kept_.is_played = search.found || !jobs.is_interrupted();
    if (kept_.is_played) kept_.nearby_runs = search.runs;
    const auto rate = kept_.rates.find(rate_name(file_, file_.scenario));
    kept_.is_cut_short =
        search.is_cut_short &&
        (rate == kept_.rates.end() || is_rare(rate->second.failed, rate->second.runs, search.runs));
    if (search.found) add(std::move(*search.found));
  }

  // True if the file gets a new shrunk run, whose story is then told.
  bool shrink_own() {
    // Before 0.2.0 an interrupted sweep wrote as `shrunk` whatever it had by then.
    if (!own_ || (has_failing_shrunk_ && !file_.version.empty())) return false;
    const Jobs& jobs = options_.jobs;
    std::optional<Shrunk> shrunk =
        shrunk_run(kind_, own_->run.scenario, file_.check, jobs, sought_.search_us, doing_);
    if (!shrunk || (has_failing_shrunk_ && shrunk->is == shrunk->was)) return false;
    sought_.shrunk = shrunk->scenario;
    const bool is_seldom = is_rare(kind_, sought_, jobs, doing_);
    if (jobs.is_interrupted()) return false;  // a file that is half shrunk would stay so

    const Violated failure = failure_in(*shrunk, sought_);
    Scenario& scenario = shrunk->scenario;
    kept_.shrunk = write_scenario(kind_.format(), scenario);
    kept_.is_rare = is_seldom;
    if (!kept_.message.empty()) kept_.message = failure.sentence;
    if (kept_.signature && !record().match) follow(failure, scenario);
    scenario.file = kept_.file;
    kept_.story =
        story_about(kind_, scenario, failure, file_.is_known,
                    story_of(kind_, scenario, scenario.seed, shrunk->violated, options_.history));
    return true;
  }

  void tell(const Shown& shown) {
    const Scenario& scenario = shown.run.scenario;
    reports::ReplayResult& story = kept_.story.emplace(
        story_about(kind_, scenario, shown.failure, kept_.is_accepted(),
                    story_of(kind_, scenario, scenario.seed, shown.run.result, options_.history)));
    if (shown.run.is_in_file) return;
    story.repro = story.shrink = "";
    if (story.short_story) story.short_story->replay.clear();
  }

  const NodeKind& kind_;
  const FailureFile& file_;
  reports::KeptFailure& kept_;
  const SweepOptions& options_;
  const Doing& doing_;
  SoughtFailure sought_;
  std::vector<const reports::KeptFailure*> twins_;
  std::optional<Shown> own_;        // the file's failure
  std::vector<FailingRun> others_;  // the runs that have any other failure
  bool has_failing_shrunk_ = false;
};

}  // namespace

SoughtFailure sought_by(const NodeKind& kind, const std::string& path, const FailureFile& file) {
  SoughtFailure sought{record_of(kept_entry(path, file)), {}, {}};
  ReleasedFailure& released = sought.record.released;
  released.message = file.message;
  released.naming = naming_of(kind, file);
  if (!kind.covers(file.scenario)) return sought;
  try {
    if (!file.shrunk.empty())
      kind.fit(sought.shrunk.emplace(read_scenario(kind.format(), file.shrunk, path)));
  } catch (const ScenarioError&) {
    if (has_left_out_fault(kind.format(), reading::parse_json(file.shrunk, path))) return sought;
    throw;
  }
  if (sought.shrunk && file.message.empty()) released.message = sentence_of(*sought.shrunk);
  try {
    sought.original = with_seed(find_scenario(kind, file.scenario), file.seed);
  } catch (const ScenarioError&) {
    sought.original.reset();  // renamed or removed since then
  }
  for (std::optional<Scenario>* const run : {&sought.shrunk, &sought.original})
    if (*run) *run = with_hardware_of(file, **run);
  return sought;
}

std::optional<std::int64_t> follow_up_us(const SweepOptions& options) {
  if (!options.plan.lasts_us) return {};
  return std::max<std::int64_t>(*options.plan.lasts_us / 2, 1'000'000);
}

reports::KeptFailure kept_entry(const std::string& path, const FailureFile& file) {
  const std::string match = file.effective_match(), role = role_in(file);
  return {.file = path,
          .check = file.check,
          .place = match.empty() ? file.place
                                 : role + (role.empty() ? "" : ": ") + "match /" + match + '/',
          .commit = file.commit,
          .was_mended = file.is_mended,
          .version = file.version,
          .is_rare = file.is_rare,
          .is_known = file.is_known,
          .known_reason = file.reason,
          .rates = rates_in(file),
          .match = match,
          .role = role,
          .former_place =
              file.grouping < FailureFile::kGroupingByFunctions ? file.place : file.former_place,
          .functions = file.functions,
          .listed_messages = file.listed_messages,
          .signature = file.signature,
          .released_place = file.released_place};
}

std::vector<reports::KeptFailure> kept_entries(const FailureFiles& folder) {
  std::vector<reports::KeptFailure> kept;
  for (const auto& [path, file] : folder) kept.push_back(kept_entry(path, file));
  return kept;
}

std::vector<reports::KeptFailure> run_kept(
    const NodeKind& kind, const FailureFiles& folder, const SweepOptions& options,
    const Doing& doing,
    const std::function<void(const std::vector<reports::KeptFailure>&)>& on_failure) {
  std::vector<reports::KeptFailure> kept = kept_entries(folder);
  std::vector<KeptRuns> files;
  for (reports::KeptFailure& one : kept)
    files.emplace_back(kind, folder.at(one.file), one, options, doing);
  for (KeptRuns& file : files) file.find_twins(files);
  for (KeptRuns& file : files) file.replay(files.size());

  // Whether a run has a new failure depends on the places of all files, so these are settled first.
  std::multimap<int, std::size_t> by_turn;
  for (std::size_t i = 0; i < files.size(); ++i) by_turn.emplace(files[i].turn(), i);
  KnownFailures known(kept);
  for (const auto& [turn, i] : by_turn) {
    const std::string place = kept[i].place;
    files[i].conclude(known);
    if (kept[i].place != place) known = KnownFailures(kept);
    if (kept[i].fails_sweep()) on_failure(kept);
  }
  return kept;
}

void shrink_failures(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                     reports::SweepResult& result, const SweepOptions& options,
                     const Doing& doing) {
  std::map<reports::QuickestRun, std::optional<Shrunk>> by_run;  // which may have several failures
  for (reports::Failure& failure : result.failures) {
    const reports::KeptFailure* const kept = kept_of(failure, result);
    if (!failure.first || !failure.shrunk.empty() || (kept != nullptr && kept->story)) continue;
    if (is_tolerated(failure)) continue;
    const Scenario original =
        with_seed(scenarios[failure.quickest.scenario], failure.quickest.seed);
    const auto [entry, is_new] = by_run.try_emplace(failure.quickest);
    std::optional<Shrunk>& shrunk = entry->second;
    const std::optional<std::int64_t> lasts_us = share_us(options, result.failures.size());
    if (is_new) shrunk = shrunk_run(kind, original, failure.check, options.jobs, lasts_us, doing);
    if (!shrunk) continue;
    SoughtFailure sought{{failure.check, failure.signature, {failure.check, failure.place}},
                         shrunk->scenario,
                         original};
    sought.search_us = lasts_us;
    const bool is_seldom = is_rare(kind, sought, options.jobs, doing);
    if (options.jobs.is_interrupted()) return;  // a file that is half shrunk would stay so
    failure.shrunk = write_scenario(kind.format(), shrunk->scenario);
    failure.shrunk_digest = shrunk->digest;
    const Violated own = failure_in(*shrunk, sought);
    failure.message = own.sentence;
    if (failure.signature) failure.signature->wording = signature_of(own, shrunk->scenario).wording;
    failure.is_rare = is_seldom;
    if (options.checkpoint) options.checkpoint(result);
  }
}

}  // namespace quorate::sim
