// The story of a violation: the few events of its run that a person should read first.
//
// The Storyteller knows no protocol. Every story has the events that the violation names, and the
// faults with their harm (story_faults.h). The other events are sorted into a few lists, from which
// rows are taken in a fixed order ("disputed" means named by the violation):
//
//   1. what a restart has made a node forget, and trouble that no fault has caused;
//   2. closed connections; the tries of disputed writes that may have taken effect; other requests;
//      the step at which the check has failed, or for a stall the last messages between nodes;
//   3. changes of leader, and the trail of the disputed value;
//   4. the nodes' own words: errors, rare lines, and lines that repeat.
//
// Each round takes a few rows from every list, so that no list crowds out the later ones. The other
// tries of disputed requests get the room that is left after that. The screen, the picture, the
// page and the full report all show a prefix of this one ranking.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/result.h"
#include "sim/harness/check/verdict.h"
#include "sim/harness/explain/connections.h"
#include "sim/harness/explain/distinct_lines.h"
#include "sim/harness/explain/node_standings.h"
#include "sim/harness/explain/request_tries.h"
#include "sim/harness/explain/story_faults.h"
#include "sim/harness/explain/value_sightings.h"

namespace quorate::sim {

class Storyteller {
 public:
  // `followed` is an application's id to track, from NodeKind::followed_in(), or empty. The
  // scenario must outlive this object.
  Storyteller(const Scenario& scenario, Violated violated, const std::string& followed = {});

  // Takes each event of the run, which needs RunOptions::explains_messages and, to follow a value
  // through messages, records_bytes. Memory does not grow with the run.
  void add(const RunEvent& event);
  // Fills in the story of the full report, and returns the rows and nodes of the short one.
  reports::ShortStory tell(const FailureDetails& details, reports::Violation& violation) const;

 private:
  using Row = EventRow;
  using Rows = EventRows;
  // What happened to a client during its latest attempt at a request.
  struct Try {
    Party node = 0;  // the node that has answered, or else was asked
    std::optional<RunEvent> remark = {};
  };

  struct Node {
    RunEvent state;                        // its last description of itself
    std::optional<RunEvent> last_message;  // the last message that it has received
    std::string last_trouble;
    std::uint64_t starts = 0;
    std::uint64_t end_of_banner = 0;  // its last event before its first send, and before any fault
    bool has_restarted = false;       // since `state`
    bool has_sent = false, prints_crash = false;
  };

  void add_of_client(RunEvent& event);
  void add_trouble(const RunEvent& event);
  void add_of_node(const RunEvent& event);
  void add_if_named(const RunEvent& event);
  void add_sighting(const RunEvent& event);
  const RunEvent* recent(std::uint64_t number) const;
  Rows steps_up_to(const RunEvent& last) const;

  bool is_named(const RunEvent& event) const;
  std::uint64_t turning_point() const;
  Rows nearest_first(Rows rows) const;
  Rows about_lagging_nodes(Rows rows) const;
  Rows named_events() const;
  Rows essential_rows(const FailureDetails& details) const;
  Rows requests() const;
  Rows trail(const std::vector<reports::Clue>& on_disks) const;
  bool is_long_after_faults(const RunEvent& event) const;
  bool may_matter(const DistinctLines::Line& line) const;
  Row row_of(const DistinctLines::Line& line) const;
  template <class Predicate>
  Rows printed(Predicate is_wanted) const;
  Rows ranked(Rows taken, const std::vector<reports::Clue>& on_disks, int rounds) const;
  const RunEvent& last_line() const;
  void set_focus(const Rows& story, reports::Violation& violation) const;

  const Scenario& scenario_;
  Violated violated_;
  bool follows_id_, is_crash_, is_stall_, names_lagging_nodes_, is_over_ = false;
  ValueSightings value_;
  NodeStandings standings_;
  Connections connections_;
  RequestTries disputed_tries_{scenario_, violated_};
  DistinctLines lines_{scenario_};
  std::deque<RunEvent> recent_;
  StoryFaults faults_;
  Rows troubles_, disputed_, steps_of_answer_, leads_, sightings_;
  std::map<std::uint32_t, RunEvent> unanswered_;  // the last try of each open disputed request
  std::map<std::size_t, Row> named_;              // by index into Violated::events
  std::map<Party, Try> tries_;
  std::map<Party, Node> nodes_;
  std::map<Party, Row> refusals_;  // each node's latest failed request since `last_write_`
  std::optional<Row> last_write_;  // the last successful write
  // The writes that may have taken effect just before and just after the last fault.
  std::optional<Row> write_before_fault_, write_after_fault_, latest_write_;
  std::uint64_t first_fault_ = UINT64_MAX, last_fault_ = 0;  // events of the plan's faults
  Time faults_end_at_;
  std::uint64_t wrong_reply_ = 0;  // the event that has sent the last disputed answer
};

}  // namespace quorate::sim
