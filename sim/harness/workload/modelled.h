// A workload of the library's user (quorate/workload.h): its history must be linearizable by the
// user's sequential model.
#pragma once

#include <quorate/workload.h>

#include <vector>

#include "sim/harness/linear/model.h"
#include "sim/harness/workload/workload.h"

namespace quorate::sim::workload {

class Modelled final : public Workload, private linear::Model {
 public:
  // `users` must outlive this object.
  explicit Modelled(const quorate::Workload& users) : users_(users) {}

  void prepare(const Choice& choice, const Demand& demand) override;
  void ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) override;

  void clear() override {
    history_ = {};
    ends_.clear();
  }
  void began(const Request& request) override;
  void ended(const Request& request, const Answer& answer, Time at) override;
  void carried_out(std::uint64_t index, std::string_view command) override;
  Finding finding(bool is_whole) const override;

 private:
  std::string object(const std::string& request) const override { return users_.object(request); }
  std::string begin() const override { return users_.begins(); }
  bool allows(std::string& state, const std::string& request,
              const std::string* answer) const override {
    return users_.allows(state, request, answer);
  }
  bool may_answer_later(const std::string& state, const std::string& request,
                        const std::string& answer) const override {
    return users_.may_answer_later(state, request, answer);
  }

  const quorate::Workload& users_;
  std::vector<std::uint64_t> draws_;  // by client
  linear::ModelHistory history_;
  std::vector<Time> ends_;  // by request
};

}  // namespace quorate::sim::workload
