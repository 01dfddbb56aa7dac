#include "sim/harness/search/saved_runs.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/harness/explain/replay.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/harness/saved/kept_entries.h"
#include "sim/harness/saved/links.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/failure_story.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shrink_failures.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/scenario_error.h"

namespace quorate::sim {

namespace {

using reports::KeptOutcome;

// The files that have just begun to pass share the time of --for, divided by the first number.
// Those that were fixed before pile up over the years, and share less.
constexpr std::size_t kPartForUnfixed = 6, kPartForFixed = 12;
constexpr std::size_t kPartForShrinks = 2;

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
  void find_relatives(const std::vector<KeptRuns>& folder) {
    for (const KeptRuns& other : folder) {
      if (&other == this) {
        place_in_group_ = group_.size();
        continue;
      }
      if (record().is_twin_of(other.record())) twins_.push_back(&other.kept_);
      if (!file_.is_known && are_one_group(kept_, other.kept_)) group_.push_back(&other.kept_);
    }
  }

  // Makes the file's own run, however late it is.
  void replay() {
    if (!can_run()) return;
    doing_("running " + kept_.file);
    for (const reports::KeptFailure* const twin : twins_)
      sought_.record.places_of_twins.push_back(twin->place);
    run(sought_.shrunk ? *sought_.shrunk : *sought_.original);
    has_failing_shrunk_ = own_ && sought_.shrunk;
  }

  bool shares_time_with(const KeptRuns& other) const {
    return can_run() && !has_failing_shrunk_ && !is_group_failing() &&
           file_.is_mended == other.file_.is_mended;
  }

  // Its place is settled after replay() if this is 0, and may still move if it is 1.
  int turn() const { return own_ ? 0 : others_.empty() ? 1 : 2; }

  // A known failure in its run must not keep a fixed one failing, nor a known one hide a new one.
  // `files` share the time.
  void conclude(const KnownFailures& known, std::size_t files) {
    if (!own_ && !new_failure(known) && can_run() && kept_.outcome != KeptOutcome::no_verdict) {
      if (!is_group_failing())
        search_near(known, files);
      else if (!is_skipped_)
        kept_.outcome = KeptOutcome::passes;
    }
    if (own_) known.warn_of_guesses(own_->failure, own_->run.scenario, kept_.caveats);
    for (const FailingRun& run : others_)
      known.warn_of_guesses(*run.result.violated(), run.scenario, kept_.caveats);
    if (own_ && !file_.is_known)
      kept_.covered_by =
          known.file_at(kept_.check, known.place_of(own_->failure, own_->run.scenario));
    const std::optional<Shown> other =
        own_ && !kept_.is_accepted() ? std::nullopt : new_failure(known);
    if (!own_ && !other) {
      if (sought_.lacks_fault) kept_.outcome = KeptOutcome::not_run;
      return;
    }
    if (kept_.outcome != KeptOutcome::fails_nearby) kept_.outcome = KeptOutcome::fails;
    kept_.reason.clear();
    kept_.shows_another = other.has_value();
    if (other) {
      kept_.other_signature = signature_of(other->failure, other->run.scenario);
      kept_.other_place = place_text(*kept_.other_signature);
      tell(*other);
    } else if (!shrink_own(options_.deadline.share(files * kPartForShrinks))) {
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

  // Only the files' own runs count, since all shards agree about those.
  bool is_group_failing() const {
    return std::ranges::any_of(group_, [](const reports::KeptFailure* other) {
      return other->outcome == KeptOutcome::fails && other->fails_sweep() && !other->shows_another;
    });
  }

  void run(const Scenario& scenario) {
    const auto order = [&](std::size_t) { return RunOrder{scenario, scenario.seed}; };
    run_all(kind_, 1, order, options_.jobs, [&](std::size_t, const RunResult& run) {
      if (run.violated()) add({scenario, run, sought_.shrunk.has_value()});
      if (run.is_given_up()) {
        kept_.outcome = KeptOutcome::no_verdict;
        kept_.reason = run.cannot_run();
      } else if (const std::optional<std::string> why = sought_.skip_reason_in(run); why && !own_) {
        is_skipped_ = true;
        kept_.reason = "its test is skipped" + (why->empty() ? "" : ": " + *why);
      }
      return false;
    });
  }

  // Gives the file the signature that its failure has now. With a `match`, it needs one only once.
  void follow(const Violated& failure, const Scenario& scenario) {
    RecordedFailure& record = sought_.record;
    const Likeness likeness = record.likeness_of(failure, scenario);
    if (record.match && (!record.old_name || likeness > Likeness::moved)) return;
    if (file_.is_known && likeness == Likeness::guessed) return;  // it may be another bug
    if (record.old_name) kept_.migrated_from = record.values.hidden_in(file_.place);
    Signature signature = signature_of(failure, scenario);
    if (record.old_name && file_.is_known && !record.match) keep_narrow(signature);
    if (record.old_name && record.signature)
      record.signature->wording = renamed(*record.old_name, failure, scenario).wording;
    record.old_name.reset();
    // A known file keeps its wording, so that a sweep can tell if another message replaces it.
    if (file_.is_known && record.signature && signature.line == 0) {
      if (is_same_group(compare(*record.signature, signature))) return;
      signature.wording = record.values.hidden_in(record.signature->wording);
    }
    record.signature = kept_.signature = signature;
    if (record.match) return;
    kept_.place = place_text(signature);
    kept_.role = signature.role;
  }

  // A known file must accept no more after its migration than before.
  void keep_narrow(const Signature& today) {
    RecordedFailure& record = sought_.record;
    kept_.match = match_to_keep(record.old_name.value(), today);
    if (kept_.match.empty()) return;
    record.match.emplace(kept_.match, kept_.role, record.values);
    kept_.place = place_of_match(kept_.match, kept_.role);
  }

  void add(FailingRun run) {
    const Violated violated = *run.result.violated();
    if (const std::optional<Violated> own = record().find_in(violated, run.scenario)) {
      follow(*own, run.scenario);
      kept_.message = own->sentence;
      if (!violated.also.empty()) others_.push_back(run);
      own_ = {std::move(run), *own};
    } else {
      others_.push_back(std::move(run));
    }
  }

  std::optional<Shown> new_failure(KnownFailures known) const {
    known.add(kept_.check, kept_.place);  // which the search may just have moved
    for (const FailingRun& run : others_) {
      // Only the sweep's own seeds are diagnosed, and so tell a bug from a delay that is too long.
      if (run.result.violated()->is_at_extreme_speed) continue;
      if (std::optional<Violated> one = known.first_new(*run.result.violated(), run.scenario))
        return Shown{run, std::move(*one)};
    }
    return {};
  }

  void search_near(const KnownFailures& known, std::size_t files) {
    sought_.known = known;
    if (sought_.record.old_name) sought_.record.old_name->has_passed = true;
    // All shards must learn where a known failure has moved, to count it under the same place.
    const Shard shard = file_.is_known ? Shard() : options_.plan.shard;
    // The files of a group have much the same scenarios, so each needs other seeds.
    const std::uint64_t variant =
        reports::fingerprint_of(options_.commit) + options_.plan.first_seed + place_in_group_;
    NearbyOptions how{.deadline = options_.deadline.share(
                          files * (file_.is_mended ? kPartForFixed : kPartForUnfixed)),
                      .shard = shard,
                      .variant = file_.is_known ? 0 : variant,
                      .divisor = file_.is_mended ? 2 * files : 1,
                      .earlier_runs = file_.similar_runs};
    NearbySearch search = search_nearby(kind_, sought_, options_.jobs, doing_, how);
    if (search.found && !search.found->is_shrunk && !file_.is_known) {  // for a shorter story
      how.shard = {};
      how.is_only_of_shrunk = true;
      const auto smaller = search_nearby(kind_, sought_, options_.jobs, doing_, how).found;
      if (smaller && record().find_in(*smaller->result.violated(), smaller->scenario))
        search.found = smaller;
    }
    if (!search.found && (options_.jobs.is_interrupted() || (is_skipped_ && search.runs == 0)))
      return;
    kept_.reason.clear();  // A test may be skipped in some runs only.
    kept_.outcome = search.found ? KeptOutcome::fails_nearby : KeptOutcome::passes;
    kept_.nearby_runs = search.runs;
    kept_.fresh_runs = search.fresh_runs;
    kept_.is_cut_short = search.is_cut_short;
    kept_.missing_parts = search.found ? 0 : shard.count - 1;
    if (search.found) add(std::move(*search.found));
  }

  // True if the file gets the shrunk form of its own run, whose story is then told.
  bool shrink_own(const Deadline& deadline) {
    if (kept_.outcome == KeptOutcome::fails_nearby || has_failing_shrunk_) return false;
    const Scenario& failing = own_->run.scenario;
    std::optional<Shrunk> shrunk =
        FailureShrinker{kind_, options_, doing_}.shrink_run(failing, file_.check, deadline);
    if (!shrunk) return false;
    Scenario& scenario = shrunk->scenario;
    const Violated failure =
        record().find_in(shrunk->violated, scenario).value_or(shrunk->violated);
    kept_.shrunk = write_scenario(kind_.format(), scenario);
    if (!own_->run.is_shrunk)
      kept_.unshrunk = write_scenario(kind_.format(), pinned(kind_, failing, failing.seed));
    if (!kept_.message.empty()) kept_.message = failure.sentence;
    follow(failure, scenario);
    scenario.file = kept_.file;
    kept_.story =
        story_about(kind_, scenario, failure, file_.is_known,
                    story_of(kind_, scenario, scenario.seed, shrunk->run, options_.history));
    if (std::optional<reports::ShortStory>& story = kept_.story->short_story) {
      describe_shrink(kind_, *shrunk, *story);
      story->scenario = scenario.file;
      story->seed = scenario.seed;
    }
    return true;
  }

  void tell(const Shown& shown) {
    const Scenario& scenario = shown.run.scenario;
    reports::ReplayResult& story = kept_.story.emplace(
        story_about(kind_, scenario, shown.failure, kept_.is_accepted(),
                    story_of(kind_, scenario, scenario.seed, shown.run.result, options_.history)));
    if (kept_.outcome != KeptOutcome::fails_nearby) return;
    kept_.shrunk = write_scenario(kind_.format(), pinned(kind_, scenario, scenario.seed));
    const std::uint64_t own_seed = (sought_.shrunk ? sought_.shrunk : sought_.original)->seed;
    set_commands(kind_, kept_.file, is_nearby_seed(scenario.seed) ? scenario.seed : own_seed,
                 story);
  }

  const NodeKind& kind_;
  const FailureFile& file_;
  reports::KeptFailure& kept_;
  const SweepOptions& options_;
  const Doing& doing_;
  SoughtFailure sought_;
  std::vector<const reports::KeptFailure*> twins_;
  std::vector<const reports::KeptFailure*> group_;  // the other files of its group
  std::size_t place_in_group_ = 0;                  // how many of those come before it
  std::optional<Shown> own_;                        // the file's failure
  std::vector<FailingRun> others_;                  // the runs that have any other failure
  bool has_failing_shrunk_ = false;
  bool is_skipped_ = false;  // its own run has skipped its test
};

}  // namespace

SoughtFailure sought_by(const NodeKind& kind, const std::string& path, const FailureFile& file) {
  SoughtFailure sought{record_of(kept_entry(path, file), kind.traits().secrets), {}, {}};
  sought.record.old_name = old_name_of(file);
  if (sought.record.old_name) sought.record.old_name->signature = sought.record.signature;
  if (!kind.covers(file.scenario)) return sought;
  if (file.check == reports::kTestCheck && file.role != file.scenario) {
    const std::vector<NamedScenario> all = kind.scenarios();
    const auto together = std::ranges::find(all, file.scenario, &NamedScenario::name);
    sought.test_from_end = static_cast<std::size_t>(
        together - std::ranges::find(all.begin(), together, file.role, &NamedScenario::name));
  }
  // The smallest of the file's runs shows what the failure needs.
  const auto read = [&](const std::string& text, std::optional<Scenario>& run) {
    const bool is_smallest = !sought.shrunk;
    run = read_scenario(kind.format(), text, path);
    if (is_smallest) sought.lacks_fault = kind.format().ignores_fault_of(*run);
    kind.fit(*run);
  };
  try {
    if (!file.shrunk.empty()) read(file.shrunk, sought.shrunk);
  } catch (const ScenarioError&) {
    if (has_left_out_fault(kind.format(), reading::parse_json(file.shrunk, path))) return sought;
    throw;
  }
  try {
    sought.original = with_seed(find_scenario(kind, file.scenario), file.seed);
  } catch (const ScenarioError&) {
    sought.original.reset();  // renamed or removed since then
  }
  try {
    if (!file.unshrunk.empty()) read(file.unshrunk, sought.unshrunk);
  } catch (const ScenarioError&) {
    sought.unshrunk.reset();  // the nodes no longer have one of its many faults
    if (!sought.shrunk)
      sought.lacks_fault =
          has_left_out_fault(kind.format(), reading::parse_json(file.unshrunk, path));
  }
  return sought;
}

std::vector<reports::KeptFailure> run_kept(
    const NodeKind& kind, const FailureFiles& folder, const SweepOptions& options,
    const Doing& doing,
    const std::function<void(const std::vector<reports::KeptFailure>&)>& on_failure) {
  std::vector<reports::KeptFailure> kept = kept_entries(folder);
  std::vector<KeptRuns> files;
  for (reports::KeptFailure& one : kept)
    files.emplace_back(kind, folder.at(one.file), one, options, doing);
  for (KeptRuns& file : files) file.find_relatives(files);
  for (KeptRuns& file : files) file.replay();

  // Whether a run has a new failure depends on the places of all files, so these are settled first.
  std::multimap<int, std::size_t> by_turn;
  for (std::size_t i = 0; i < files.size(); ++i) by_turn.emplace(files[i].turn(), i);
  const Secrets& values = kind.traits().secrets;
  KnownFailures known(kept, values);
  for (const auto& [turn, i] : by_turn) {
    const std::string place = kept[i].place;
    const auto rivals = std::ranges::count_if(
        files, [&own = files[i]](const KeptRuns& one) { return one.shares_time_with(own); });
    files[i].conclude(known, std::max(static_cast<std::size_t>(rivals), std::size_t{1}));
    if (kept[i].place != place) known = KnownFailures(kept, values);
    if (kept[i].fails_sweep()) on_failure(kept);
  }
  return kept;
}

}  // namespace quorate::sim
