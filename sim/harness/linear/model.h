// Checks a history of users' own operations for linearizability.
//
// judge.h checks registers. For any other object, a Model says what the object may answer to one
// request after another. A history is linearizable if the model allows some order of its operations
// in which A precedes B whenever A ended before B began.
//
//   struct Counter : Model {                        // "incr" answers with the new value
//     std::string begin() const override { return "0"; }
//     bool allows(std::string& state, const std::string&, const std::string* answer) const override
//     {
//       state = std::to_string(std::stoi(state) + 1);
//       return answer == nullptr || *answer == state;
//     }
//   };
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/linear/history.h"
#include "sim/harness/linear/search.h"

namespace quorate::sim::linear {

class Model {
 public:
  virtual ~Model() = default;
  // Returns the object that `request` concerns. Objects are checked separately, which is much
  // faster. So an answer must depend only on the requests to its own object.
  virtual std::string object(const std::string& request) const;
  // Returns the initial state of an object. A state is any string, and must be complete: equal
  // states must allow the same answers to all future requests.
  virtual std::string begin() const { return {}; }
  // Returns whether `request` may get `answer` in `state`, and if so, updates `state`. A null
  // `answer` means that the request takes effect, but its answer is unknown.
  virtual bool allows(std::string& state, const std::string& request,
                      const std::string* answer) const = 0;
  // Returns whether `request` could still get `answer` after other requests have changed `state`.
  // True is always safe. False, where that is certain (a counter never goes down, a log never loses
  // its beginning), prunes a wrong order at once. This helps with long histories in which many
  // requests were never answered.
  virtual bool may_answer_later(const std::string& state, const std::string& request,
                                const std::string& answer) const;
};

struct ModelOperation {
  std::uint32_t client = 0;  // the number that reports show
  std::string request;
  std::optional<std::string> answer;  // none: the request may take effect at any time, or never
  bool has_failed = false;            // the request certainly had no effect
  std::int64_t from_us = 0;           // only for reports; the check uses the order of the events
};

// A history, recorded event by event. Each operation begins once, and ends at most once.
struct ModelHistory {
  std::vector<ModelOperation> operations;  // in the order in which they began
  std::vector<Event> events;
  // An optional hint: the requests in the order in which they were seen to take effect. The search
  // tries this order first. A wrong hint can't cause a wrong verdict.
  std::vector<std::string> carried_out;

  OpId begin(std::uint32_t client, std::string request, std::int64_t at_us = 0);
  void end(OpId op, std::string answer);
  void end_failed(OpId op);
};

struct ModelLimits {
  // The budget of calls of Model::allows() for a verdict. A call with a long state counts more.
  std::uint64_t tries = 300'000;
  std::uint64_t bytes = std::uint64_t{1} << 28;  // the memory for configurations and states
  std::uint64_t shrink_tries = 300'000;          // the budget for minimizing a contradiction
};

struct ModelVerdict {
  Outcome outcome = Outcome::linearizable;  // undecided: a limit was reached, and nothing is known
  // If the history is not linearizable: operations that contradict each other whatever the others
  // did, in the order in which they began.
  std::vector<OpId> contradiction;
  bool is_minimal = true;   // no operation of `contradiction` can be left out
  std::string why;          // the contradiction in words
  std::uint64_t tries = 0;  // the tries used; not set if there is a contradiction
};

// Checks `history`. No limit measures time, so the verdict is the same on every machine.
ModelVerdict judge(const Model& model, const ModelHistory& history, const ModelLimits& limits = {});

}  // namespace quorate::sim::linear
