// The failures that the user has marked as known, each identified by its check and its place (the
// name of its group).
//
// This class looks at single runs. link_failures() decides whether a known failure has become
// too frequent in a whole sweep.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/check/verdict.h"
#include "sim/harness/saved/recorded_failure.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

class KnownFailures {
 public:
  KnownFailures() = default;  // none
  // Takes the failures of `kept` that are marked as known. After run_kept() their places are up to
  // date. `values`: see KindTraits::secrets.
  explicit KnownFailures(const std::vector<reports::KeptFailure>& kept, const Secrets& values = {});

  void add(const std::string& check, const std::string& place);
  // Returns the place under which a sweep counts `failure`: the place of the known failure that
  // matches it, or else the one derived from its signature.
  std::string place_of(const Violated& failure, const Scenario& scenario) const;
  // Returns the path of the known file that has this place, or an empty string.
  std::string file_at(const std::string& check, const std::string& place) const;
  bool has(const std::string& check, const std::string& place) const;
  // Returns whether `failure` is in the group of a known signature, whatever name it has now.
  bool has_group_of(const Violated& failure, const Scenario& scenario) const;
  // Returns the run's first failure that is not known, or nothing if all are known.
  std::optional<Violated> first_new(const Violated& violated, const Scenario& scenario) const;
  // Raises the warning `unset_placeholder` for each of the run's failures that is known only by a
  // guess.
  void warn_of_guesses(const Violated& violated, const Scenario& scenario,
                       reports::Observations& to) const;

  // Returns the names of the known files, sorted, without their folder but with their `match`.
  const std::vector<std::string>& files() const { return files_; }
  // Returns the known assertions, for NodeKind::add_known_assertions(). They are sorted rarest
  // first, so that a frequent assertion does not mask the failure rate of a rare one.
  const std::vector<std::string>& assertions() const { return assertions_; }

 private:
  using Group = std::pair<std::string, std::string>;  // a check and a place
  struct Known {
    RecordedFailure record;
    std::string place;
  };

  // Returns the file with the best cover of `failure`, or null if none covers it or it has a known
  // place of its own.
  std::pair<const Known*, Cover> best_cover(const Violated& failure,
                                            const Scenario& scenario) const;

  std::map<Group, std::string> file_by_group_;
  std::vector<Known> records_;
  std::vector<std::string> files_;
  std::vector<std::string> assertions_;
};

}  // namespace quorate::sim
