// The story of a violation: the few events of its run that a person should read first.
//
// It knows no protocol. An event counts for more if it is a fault or a change of role, belongs to a
// request that contradicts others, has caused the last turn, is rare in this run, shares a rare
// word with the violation's sentence, or is close to the moment at which things went wrong. A state
// counts for more if one of its numbers falls, or reaches one that the sentence has. So does what a
// program did just before a crash, and its start-up banner is left out. Repeated lines are folded
// into one. The Storyteller's memory does not grow with the run.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/model/result.h"
#include "sim/harness/check/verdict.h"
#include "sim/harness/run/run_event.h"
#include "sim/harness/run/sought_text.h"
#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/per_node.h"

namespace quorate::sim {

class Storyteller {
 public:
  static constexpr std::size_t kMostLines = 30;  // for events and up to seven standings together

  // The scenario must outlive this object. Messages and lines that have the text `followed` count
  // for most; that requires RunOptions::records_bytes.
  Storyteller(const Scenario& scenario, Violated violated, std::string followed = {});

  // Requires the events of the violation's run, with RunOptions::explains_messages.
  void add(const RunEvent& event);
  // Fills in the story, the standings, and the event at which the story opens: `cause`, unless
  // that is 0.
  void tell(reports::Violation& violation, std::uint64_t cause = 0);
  // Returns the rows of the short story, with the steps of a lost value's `trail`. They leave room
  // for `waits`. Call it once, after tell().
  std::vector<reports::ShortStory::Row> tell_briefly(const std::vector<reports::Clue>& trail,
                                                     const std::vector<reports::Clue>& waits = {});

 private:
  // An event that may be told, and those that only repeat it.
  struct Line {
    RunEvent event;
    std::string shape;  // its words without their numbers
    std::int64_t weight = 0;
    std::uint64_t times = 1;
    Time last_at;
    std::string fallen = {};  // the name of a number that falls in this state or in the next
    bool has_followed_text = false;
    bool is_implied = false;  // another line implies this one, so a short story omits it
    Party asked = 0;          // for a disputed answer: the node that was asked
  };
  // A fault with a grave effect at the same instant, such as a power loss that has taken data.
  struct Harm {
    Line* fault = nullptr;
    Line* effect = nullptr;
  };
  struct Standing {
    bool is_known = false;
    bool is_up = false;
    std::uint64_t term = 0;
    std::string state;
    std::string last_note;
    std::uint64_t changed_in = 0;            // the event of that state
    std::optional<RunEvent> described = {};  // the last state, also from before a restart
    bool is_starting = true;                 // the node has not sent anything since its start
    // The last lines that it has logged while starting.
    std::vector<std::uint64_t> start_lines = {};
  };

  std::int64_t weight_of(const RunEvent& event) const;
  void compare_states(const RunEvent& event);
  void drop_banner(const RunEvent& event);
  void boost_last_words_of_client(const RunEvent& answer);
  void boost_last_acts(Party node);
  void keep_standing(const RunEvent& event);
  void offer(const RunEvent& event, std::int64_t weight);
  Line& line_of(const RunEvent& event);
  void forget_old_lines();
  std::string with_end_of_last_send(const RunEvent& send);
  void follow_text(const RunEvent& event);
  void follow_request(const RunEvent& event);
  const RunEvent* recent(std::uint64_t number) const;
  void boost_causes(const RunEvent& last, std::int64_t weight);
  void boost_turn(const RunEvent& of, std::int64_t weight);
  std::uint64_t last_progress() const;
  void weigh_words();
  void weigh_nearness(std::uint64_t focus);
  std::vector<const Line*> choose(std::size_t count, std::int64_t least_weight = INT64_MIN) const;
  bool is_implied(const RunEvent& event) const;
  void boost_suspects();
  void boost_last_crash();
  std::vector<Harm> immediate_harms();
  void boost_first_harm();
  void boost_last_harm(Party node);
  void follow_restart(const RunEvent& event);
  void insist_on(const RunEvent& event);
  std::set<Party> named_nodes() const;
  void boost_last_messages();
  void boost_deliveries_like(const RunEvent& last);
  void play_down_bystanders();
  void merge_leads_into_states();
  void drop_light_faults();
  void drop_printed_stack();
  void add_trail(const std::vector<reports::Clue>& trail);
  std::vector<std::string> standings() const;

  const Scenario& scenario_;
  Violated violated_;
  SoughtText followed_;
  std::map<std::pair<Party, Party>, std::string> ends_of_sends_;
  bool has_met_followed_ = false;
  std::uint64_t last_seen_in_ = 0;  // the last message between nodes, or log line, with `followed_`
  bool is_over_ = false;
  std::deque<RunEvent> recent_;
  std::map<std::uint64_t, Line> lines_;          // by event number
  std::map<std::string, std::uint64_t> firsts_;  // by words: the line that repeats are folded into
  std::map<std::uint32_t, RunEvent> tries_;    // the last try of each open request in the violation
  std::set<std::uint32_t> injected_;           // the faults seen so far, by index in the plan
  std::set<std::uint64_t> disputed_;           // the numbers in the violation's sentence
  std::map<std::string, std::int64_t> falls_;  // how often each named number has fallen
  PerNode<Standing> standings_;
  std::uint64_t last_write_ = 0;          // the answer event of the last successful write
  std::vector<std::uint64_t> last_acts_;  // the node's last events before the latest crash
  std::uint64_t last_crash_ = 0;
  RunEvent last_down_;
  std::map<Party, RunEvent> exits_;     // the exits of nodes that are down without a fault
  std::vector<RunEvent> last_restart_;  // such an exit, and the start after it
  std::uint64_t last_start_ = 0;
  std::uint64_t last_involved_ = 0;
};

}  // namespace quorate::sim
