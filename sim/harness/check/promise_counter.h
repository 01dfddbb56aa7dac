// Counts the answers of one run that are evidence for its promises.
#pragma once

#include <utility>
#include <vector>

#include "reports/model/promise_evidence.h"
#include "sim/harness/check/events.h"
#include "sim/harness/check/write_kinds.h"
#include "sim/harness/workload/catalogue.h"

namespace quorate::sim {

class PromiseCounter {
 public:
  // `named` are the promises that the user has made. The workload's own promises are always
  // counted.
  PromiseCounter(const Evidence& evidence, workload::Promises named);

  // Adds evidence for reads and for each of these kinds, named as in "linearizable (cas)".
  void tell_apart(const std::vector<WriteKind>& others);
  // Call it after the workload has seen the same answer.
  void on(const event::RequestEnded& ended);
  // Adds the counts to `to`. `is_decided` is false if the workload's checker has given up.
  void add_to(reports::EvidenceByPromise& to, bool is_decided) const;

 private:
  struct Kind {
    OperationKind op;
    const char* noun;
    bool was_asked = false;
    std::vector<Time> successes = {};
  };

  void add_service(reports::EvidenceByPromise& to, const std::string& name, const char* unit,
                   const std::string& noun, const std::vector<Time>& successes) const;
  void add_kinds(reports::EvidenceByPromise& to, bool is_decided) const;

  const Evidence& evidence_;
  workload::Promises named_;
  // Each answer is stored as the start time of its request.
  std::vector<std::pair<workload::Promise, std::vector<Time>>> by_promise_;
  std::vector<Time> of_any_promise_;
  std::vector<Time> writes_;  // the writes that are not among `kinds_`
  std::vector<Kind> kinds_;
};

}  // namespace quorate::sim
