// Replicas under test as the subject of a sweep. Runs are played in processes that may die of them.
#pragma once

#include <quorate/test.h>

#include <string>
#include <utility>

#include "sim/sweep/subject.h"

namespace quorate::sim {

class SweptReplicas final : public Subject {
 public:
  // `testing` must outlive it. `called_as` begins the commands that are printed.
  SweptReplicas(const Testing& testing, std::string called_as)
      : testing_(testing), called_as_(std::move(called_as)) {}

  std::string program() const override;
  Scenario read(const std::string& name) const override;
  Scenario parse(std::string_view text, const std::string& name) const override;
  std::string path_of(const Scenario& scenario) const override;
  std::vector<std::string> probes_of(const std::vector<Scenario>& scenarios) const override;
  Covered play(const std::vector<Scenario>& scenarios, const std::vector<PlannedRun>& runs,
               int jobs, const TakeRun& take) override;
  reports::ReplayResult replay(const Scenario& scenario, std::uint64_t seed) const override;
  std::string shrunk(const Scenario& scenario, std::uint64_t seed) const override;

 private:
  const Testing& testing_;
  std::string called_as_;
};

}  // namespace quorate::sim
