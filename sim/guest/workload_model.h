// A user's workload as the model by which sim/linear judges a history.
#pragma once

#include <quorate/workload.h>

#include <string>

#include "sim/linear/model.h"

namespace quorate::sim {

class WorkloadModel final : public linear::Model {
 public:
  // The workload must outlive it.
  explicit WorkloadModel(const Workload& workload) : workload_(workload) {}

  std::string object(const std::string& request) const override {
    return workload_.object(request);
  }
  std::string begin() const override { return workload_.begins(); }
  bool allows(std::string& state, const std::string& request,
              const std::string* answer) const override {
    return workload_.allows(state, request, answer);
  }
  bool may_answer_later(const std::string& state, const std::string& request,
                        const std::string& answer) const override {
    return workload_.may_answer_later(state, request, answer);
  }

 private:
  const Workload& workload_;
};

}  // namespace quorate::sim
