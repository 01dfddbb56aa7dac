// The tries of the requests that a violation is about, and what the nodes have done with each.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/check/verdict.h"
#include "sim/harness/explain/story_row.h"

namespace quorate::sim {

// The requests are those that the violation lists. If it lists none, they are those that end at its
// moment. A request that has succeeded at its first try has no rows, since its answer says it all.
class RequestTries {
 public:
  // The scenario must outlive this object.
  RequestTries(const Scenario& scenario, const Violated& violated)
      : scenario_(scenario), listed_(violated.requests), violated_at_(violated.at) {}

  // Takes each event of the run, also after the violation: a refusal may come after its harm.
  void add(const RunEvent& event);

  // Returns the tries of writes that may have taken effect, with their records and replies. A write
  // that has taken effect twice comes first, and then one that has failed.
  EventRows with_effect() const;
  // Returns the other tries, the latest first. A series with the same end shares one row.
  EventRows without_effect() const;

 private:
  struct Try {
    RunEvent sent;
    std::uint64_t first = 0, last = 0;  // the numbers of the tries in its series, from 1
    std::optional<RunEvent> logged = {}, reply = {};

    std::string name() const;  // "try 2"
  };
  struct Course {
    RunEvent began;
    std::vector<Try> tries = {};
    std::vector<RunEvent> effects = {};  // one for each record that has changed the state
    std::optional<RunEvent> skipped = {};
    std::optional<Outcome> outcome = {};
    bool has_later_try = false;  // after the violation

    bool is_plain() const;
    bool may_have_effect(const Try& attempt) const;
  };

  void add_request(const RunEvent& event);
  static void add_stage(Course& course, const RunEvent& event);
  std::vector<const Course*> disputed() const;
  EventRow row_of_send(const Course& course, const Try& attempt) const;

  const Scenario& scenario_;
  std::vector<std::uint32_t> listed_;
  Time violated_at_;
  std::map<std::uint32_t, Course> courses_;  // by RunEvent::request
};

}  // namespace quorate::sim
