// Compares the answers to a scenario's `operations` with their `expect` and `returns`.
#pragma once

#include <optional>
#include <span>

#include "sim/harness/check/verdict.h"
#include "sim/harness/workload/request.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

class ExpectedAnswers final : public ClientListener {
 public:
  // `world` and `operations` must outlive this object.
  ExpectedAnswers(const World& world, std::span<const Operation> operations)
      : world_(world), operations_(operations) {}

  void ended(const Request& request, const Answer& answer) override;
  // Reports the first wrong answer, if any. Called only at the end of the run, so that a violated
  // guarantee, which is more informative, takes precedence.
  void report(Verdict& verdict) const;

 private:
  const World& world_;
  std::span<const Operation> operations_;
  std::optional<Violated> mismatch_;
};

}  // namespace quorate::sim
