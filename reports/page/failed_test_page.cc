#include "reports/page/failed_test_page.h"

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/add_once.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// Adds a note, and its lane if that is new. Successive notes of a lane have the same time.
Page::Event& add_test_note(Page& page, const std::string& name, std::string words) {
  add_once(page.lanes, name);
  const auto lane = static_cast<int>(std::ranges::find(page.lanes, name) - page.lanes.begin());
  const std::int64_t at =
      page.events.empty() ? 1
                          : page.events.back().at_us + (page.events.back().lane != lane ? 1 : 0);
  page.events.push_back({.type = "note", .at_us = at, .lane = lane, .words = std::move(words)});
  return page.events.back();
}

void add_test_hold(Page& page, const NeededHold& hold) {
  std::string words = "is held for " + rough_time(hold.for_us);
  if (!hold.place.empty()) words += " at " + hold.place;
  if (!hold.function.empty()) words += " in `" + hold.function + '`';
  if (!hold.moment.empty()) words += ", " + hold.moment;
  add_test_note(page, hold.thread, std::move(words)).is_needed_hold = true;
  for (const std::string& deeds : hold.meanwhile)
    add_test_note(page, "other threads", "meanwhile " + deeds);
}

}  // namespace

bool is_failed_test(const ReplayResult& run) {
  return !run.violations.empty() && run.violations.front().check == kTestCheck;
}

Page page_of_failed_test(const ReplayResult& run) {
  constexpr std::size_t kMostOutputLines = 20;
  const Violation& violation = run.violations.front();
  Page page;
  page.verdict = "FAILED";
  page.has_failed = true;
  page.has_clock = false;
  page.title = run.scenario + ", seed " + std::to_string(run.seed);
  page.sentence = violation.sentence;
  page.ending = {violation.sentence};
  page.command = run.repro;
  page.stack = violation.stack;
  page.holds = violation.holds;
  page.waits = violation.waits;
  page.facts.push_back(violation.check);
  if (!violation.needed_speed.empty()) page.facts.push_back(violation.needed_speed + " causes it");
  for (const NeededHold& hold : violation.needed_holds) add_test_hold(page, hold);
  if (violation.needed_holds.empty())
    for (const Clue& hold : violation.holds)
      add_test_note(page, "threads", hold.words).is_harm = true;
  page.why = run.why;
  if (page.why) {  // its events are not this page's
    for (Chance& chance : page.why->chances) chance.event = 0;
    for (FaultNeed& fault : page.why->faults) fault.event = 0;
  }
  const std::span output(violation.last_lines);
  for (const std::string& line : output.last(std::min(output.size(), kMostOutputLines)))
    add_test_note(page, "last output", line);
  page.nodes = page.lanes.size();
  return page;
}

}  // namespace quorate::reports
