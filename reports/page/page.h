// A run or a history as a page: one HTML file that needs no network.
//
// This file has the page's data and its writer. The markup, style and scripts are in reports/page,
// where run.js reads the data. Strings travel as JSON or as escaped SVG, and are never interpreted
// as markup.
#pragma once

#include <cstdint>
#include <deque>
#include <iosfwd>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "reports/model/clue.h"
#include "reports/model/cycle.h"
#include "reports/model/why_result.h"

namespace quorate::reports {

struct Page {
  static constexpr std::size_t kMostEvents = 300'000;
  static constexpr int kNoLane = -1;

  // How readily a diagram draws an event.
  enum class Weight : std::uint8_t {
    minor,     // drawn only if it helps to explain the failure
    observed,  // drawn unless the node has a note of its own with the same Event::step
    usual,
  };
  // Whether the failure needs a fault.
  enum class Need : std::uint8_t { unknown, needed, replaceable, unneeded };

  struct Event {
    std::string_view type;  // a literal: the name of a RunEvent::Type
    std::int64_t at_us = 0;
    int lane = kNoLane;
    int peer = kNoLane;
    std::string words = {};
    std::string label = {};  // the words in a diagram; for a send, the message alone
    std::string lesson = {};
    std::uint64_t cause = 0;
    std::uint64_t step = 0;
    std::int64_t lasts_us = 0;
    std::uint32_t affected = 0;  // the lanes that a fault affects, as bits
    std::uint64_t term = 0;
    std::uint64_t request = 0;
    std::string_view outcome = {};  // for an answer, a literal: "ok", "refused" or "unknown"
    bool is_routine = false;
    bool is_damaged = false;
    bool is_logged = false;  // this and `is_alarming` are as in RunEvent
    bool is_alarming = false;
    bool is_harm = false;  // the event reports the damage that a fault has done
    bool is_needed_hold = false;
    bool is_detail = false;  // as in RunEvent
    Weight weight = Weight::usual;
    std::int64_t before_start_us = 0;  // for a line of the warm-up: how long before time 0
  };

  std::string verdict;  // "passed", "VIOLATED"
  bool has_failed = false;
  std::string title;
  std::string about;               // the scenario's `about`
  std::string sentence;            // what was violated, or else what the scenario is about
  std::vector<std::string> facts;  // "always_one_leader", "3 nodes"
  std::string command;             // the command that repeats the run
  std::string debugger;  // a command that takes an event's number as its last word, or empty

  std::vector<std::string> lanes;  // the nodes, then the clients
  std::size_t nodes = 0;
  bool has_clock = true;    // false: times only give the order
  std::uint64_t first = 1;  // the number of the first event
  std::deque<Event> events;
  bool is_cut_short = false;  // the run has later events

  std::optional<std::int64_t> violated_at_us;
  std::uint64_t focus = 0;  // the event at which the page opens, or 0
  bool is_stall = false;    // `focus` is the last progress before a stall, not a faulty event
  std::vector<std::uint64_t> story;
  std::vector<std::string> stack;
  std::vector<Clue> holds, waits, trail;
  std::string followed;  // as in Violation
  std::optional<Why> why;
  Cycle cycle;  // each step links to the events whose `request` is its `operation` + 1
  std::vector<std::string> standings;  // the state of each node at the violation

  // For the diagrams.
  bool tells_story = false;  // the first diagram has only the steps that explain the failure
  bool is_outlined = false;  // otherwise: it is an outline of the whole run, if that fits a slide
  std::vector<std::uint64_t> short_story;  // the numbers of the short story's events
  std::set<std::uint64_t> disputed;        // the requests that contradict each other
  // Where the diagrams end. A check may detect a violation long after it happened.
  std::optional<std::int64_t> drawn_until_us;
  std::optional<std::int64_t> deadline_us;  // that the answer to a disputed request has missed
  std::optional<Clue> ending;  // the violation that has ended the run, and so has no event

  // Returns what `why` has found about the fault with this event number.
  Need need_of(std::uint64_t fault) const;
};

void write_html(std::ostream& out, const Page& page);

}  // namespace quorate::reports
