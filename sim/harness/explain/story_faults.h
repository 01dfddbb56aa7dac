// The faults that a story shows, and what they have destroyed.
//
// A run with few faults shows them all. Otherwise the faults that have touched the disputed value
// come first. The others get one mark each if they hit a node that the headline names, were in
// force at one of its events, and had a lasting effect: a crash, a loss, or a membership change. Of
// those with as many marks, the one nearest to such an event wins. Repetitions come last.
//
// What quorate's operator does by itself, such as a final restart, counts as a fault.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "reports/model/clue.h"
#include "sim/harness/explain/story_row.h"

namespace quorate::sim {

class StoryFaults {
 public:
  // What a violation is about.
  struct Headline {
    NodeSet nodes = 0;
    std::vector<Time> times;           // of its events
    Time at;                           // when the check has failed
    std::vector<reports::Clue> trail;  // of the disputed value on the disks
  };

  // Takes each event of the run. Returns true if it is a fault, or harm that one may have done.
  bool add(const RunEvent& event, bool is_caused_by_fault);
  // Returns the faults to show and then their harm, each with the most telling first.
  EventRows rows(const Headline& headline) const;
  // Returns the number of faults. One fault may have several events.
  std::uint64_t count() const { return injected_.size() + interventions_; }

 private:
  struct Fault {
    RunEvent event;
    Time until;
    bool is_lasting = false;
  };
  struct Harm {
    RunEvent event;
    std::uint64_t fault = 0;  // the event of the fault that did it at once; 0: it came later
    std::size_t nth = 0;      // among the harms of its node at that instant
  };

  void add_fault(const RunEvent& event);
  bool add_harm(const RunEvent& event, bool is_caused_by_fault);
  // Returns the fault that has hit the event's node at that very instant, or null.
  Fault* fault_at(const RunEvent& event);
  EventRows chosen_faults(const Headline& headline) const;

  std::deque<Fault> faults_;
  std::deque<Harm> harms_;
  std::set<std::uint32_t> injected_;  // by index into the plan
  std::uint32_t interventions_ = 0;
  NodeSet ever_hit_ = 0;
  std::map<Party, std::uint64_t> downed_by_;  // for each node that is down: its fault's event
  std::map<Party, std::string> last_harm_;
};

}  // namespace quorate::sim
