// quorate's own nodes as the subject of a sweep.
#pragma once

#include <string>

#include "core/protocol/rules.h"
#include "sim/search/runner_pool.h"
#include "sim/sweep/subject.h"

namespace quorate::cli {

class OwnNodes final : public sim::Subject {
 public:
  // `mistake` names what is wrong in `rules`. `with_history`: stories carry what the clients saw.
  OwnNodes(const Rules& rules, std::string mistake, bool with_history);

  std::string program() const override { return "quorate"; }
  std::string mistake() const override { return mistake_; }
  sim::Scenario read(const std::string& name) const override;
  sim::Scenario parse(std::string_view text, const std::string& name) const override;
  std::string path_of(const sim::Scenario& scenario) const override;
  std::vector<std::string> probes_of(const std::vector<sim::Scenario>& scenarios) const override;
  Covered play(const std::vector<sim::Scenario>& scenarios,
               const std::vector<sim::PlannedRun>& runs, int jobs,
               const sim::TakeRun& take) override;
  reports::ReplayResult replay(const sim::Scenario& scenario, std::uint64_t seed) const override;
  std::string shrunk(const sim::Scenario& scenario, std::uint64_t seed) const override;

 private:
  const Rules& rules_;
  std::string mistake_;
  bool with_history_;
  sim::RunnerPool pool_;
};

}  // namespace quorate::cli
