#include "sim/harness/explain/run_page.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <quorate/words.h>

#include "reports/page/failed_test_page.h"
#include "reports/page/request_links.h"
#include "reports/text/screen.h"
#include "reports/text/violation_text.h"
#include "sim/harness/explain/story_row.h"
#include "sim/harness/fault/plan.h"
#include "sim/harness/run/runs.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

using reports::Page;

constexpr auto kTypeNames = std::to_array<std::string_view>(
    {"fault", "violation", "note", "state", "up", "down", "lead", "store", "sync", "delivery",
     "request", "answer", "send", "receive", "loss"});
static_assert(kTypeNames.size() == static_cast<std::size_t>(RunEvent::Type::loss) + 1);

Page::Weight diagram_weight(const RunEvent& event) {
  using enum RunEvent::Type;
  using enum Page::Weight;
  switch (event.type) {
    case note:
      if (event.is_logged) return event.step == 0 ? minor : usual;
      if (event.salience == RunEvent::Salience::high) return usual;
      return event.caption.empty() || event.step == 0 ? minor : usual;
    case state: return event.caption.empty() || event.step == 0 ? minor : usual;
    case lead: return event.term == 0 || event.step == 0 ? minor : observed;
    case up: return event.step == 0 ? minor : observed;
    case store:
    case sync: return event.text.empty() ? observed : usual;
    default: return usual;
  }
}

std::string diagram_label(const RunEvent& event) {
  using enum RunEvent::Type;
  constexpr std::size_t kLongestOnArrow = 56, kLongest = 180;  // bytes
  if (event.type == up && event.step > 0) return "restarts";
  if (event.type == send)
    return reading::shown(with_short_words(split_once(event.caption).command), kLongestOnArrow);
  const bool has_caption = (event.type == note || event.type == answer) && !event.caption.empty();
  return reading::shown(with_short_words(has_caption ? event.caption : event.words()), kLongest);
}

Page::Event page_event(const RunEvent& event, std::size_t nodes) {
  const auto lane_of = [nodes](Party party) {
    return static_cast<int>(is_client(party) ? nodes + party - kFirstClient : party - 1);
  };
  return {.type = kTypeNames[static_cast<std::size_t>(event.type)],
          .at_us = event.at.us(),
          .lane = event.party == 0 ? Page::kNoLane : lane_of(event.party),
          .peer = event.peer == 0 ? Page::kNoLane : lane_of(event.peer),
          .words = event.words(),
          .label = diagram_label(event),
          .lesson = event.lesson,
          .cause = event.cause,
          .step = event.step,
          .lasts_us = event.lasts.us(),
          .affected = event.affected,
          .term = event.term,
          .request = event.request,
          .outcome = event.type != RunEvent::Type::answer ? ""
                     : event.outcome == Outcome::ok       ? "ok"
                     : event.outcome == Outcome::error    ? "refused"
                                                          : "unknown",
          .is_routine = event.is_routine,
          .is_damaged = event.is_damaged,
          .is_logged = event.is_logged,
          .is_alarming = event.is_alarming,
          .is_harm = event.salience == RunEvent::Salience::high,
          .is_detail = event.is_detail,
          .weight = diagram_weight(event),
          .before_start_us = event.before_start.us()};
}

void add_verdict(const reports::ReplayResult& result, Page& page) {
  page.has_failed = !result.violations.empty();
  page.verdict = page.has_failed ? "VIOLATED" : result.is_given_up() ? "UNDECIDED" : "passed";
  page.title = result.scenario + ", seed " + std::to_string(result.seed);
  if (!result.mistake.empty()) page.title += ", with the mistake " + result.mistake;
  page.sentence = page.about = result.about;
  page.why = result.why;
  if (page.has_failed) {
    const reports::Violation& violation = result.violations.front();
    page.sentence = reports::fitted(violation.sentence, violation.sentence.size());
    page.facts.push_back(reports::check_text(violation));
    if (!violation.clause.empty()) page.facts.push_back("expected: " + violation.clause_says);
    if (violation.stalled_at_us)
      page.facts.push_back("progress stops at " + reports::virtual_time(*violation.stalled_at_us));
    page.violated_at_us = violation.at_us;
    page.focus = violation.event;
    page.is_stall = violation.stalled_at_us.has_value();
    page.story = violation.story_events;
    page.stack = violation.stack;
    if (std::string advice = reports::symbols_advice(page.stack); !advice.empty())
      page.stack.push_back(std::move(advice));
    page.holds = violation.holds;
    page.waits = violation.waits;
    page.trail = violation.trail;
    page.followed = violation.followed;
    page.standings = violation.standings;
    page.cycle = violation.cycle;
  }
  page.facts.push_back(result.cluster);
  if (result.short_story)
    for (const std::string& condition : result.short_story->conditions)
      page.facts.push_back(condition);
  if (page.has_failed && !result.violations.front().advice.empty())
    page.facts.push_back(result.violations.front().advice);
}

// Returns null if the page does not have that event.
Page::Event* event_in(Page& page, std::uint64_t number) {
  const bool is_there = number >= page.first && number - page.first < page.events.size();
  return is_there ? &page.events[number - page.first] : nullptr;
}

// A fault that moves on to other nodes no longer affects those of its previous event.
void end_effect(Page::Event* previous, Time at) {
  if (previous != nullptr && previous->affected != 0)
    previous->lasts_us = std::min(previous->lasts_us, at.us() - previous->at_us);
}

// Adds what only the whole run, or the explanation of its failure, shows about single events.
void annotate(const reports::ReplayResult& result, Page& page) {
  for (Page::Event& event : page.events)
    if (const Page::Event* cause = event_in(page, event.cause);
        cause != nullptr && event.type == "store")
      event.is_harm = cause->type == "fault";
  for (const reports::Clue& hold : page.holds)
    if (Page::Event* event = event_in(page, hold.event)) event->is_needed_hold = true;
  if (!result.short_story) return;
  // A row also says how often its line repeats, and what a write has done to the missing value.
  for (const reports::ShortStory::Row& row : result.short_story->rows) {
    page.short_story.push_back(row.event);
    Page::Event* const event = event_in(page, row.event);
    if (event != nullptr && (event->type == "note" || event->type == "store") && !event->is_harm &&
        !row.who.empty() && row.what != with_short_words(event->words))
      event->label = row.what;
  }
}

// `survived`: the number of violations after which the run has gone on.
void add_ending(const RunResult& run, std::size_t survived, TimeWindow window, Page& page) {
  if (!run.violated()) return;
  for (const std::uint32_t request : run.violated()->requests) page.disputed.insert(request + 1);
  if (const Time deadline = run.violated()->deadline;
      deadline < run.violated()->at && window.has(deadline))
    page.deadline_us = deadline.us();
  if (survived > run.further_violations().size()) return;
  const Violated& last = survived == 0 ? *run.violated() : run.further_violations().back();
  if (window.has(last.at))
    page.ending = {with_short_words(last.sentence) + " (" + last.check + ')', 0, last.at.us()};
}

}  // namespace

Page page_of(const NodeKind& kind, const Scenario& scenario, const reports::ReplayResult& result,
             bool goes_on, TimeWindow window) {
  constexpr std::uint64_t kAfterFocus = Page::kMostEvents / 10;
  if (reports::is_failed_test(result)) return reports::page_of_failed_test(result);
  Page page;
  add_verdict(result, page);
  reports::ShellCommand command = command_for(kind, "replay", scenario.file, result.seed);
  if (goes_on) command.words.emplace_back("--go-on");
  page.command = command.with({"--trace"}).line();
  // The page appends an event's number. Under gdb a test has more events, so other numbers.
  if (command.after_dashes.empty()) page.debugger = command.with({"--gdb", "--event"}).line() + ' ';
  Plan plan;
  draw_plan(scenario, result.seed, plan);
  page.nodes = plan.world.nodes;
  for (Party n = 1; n <= page.nodes; ++n) page.lanes.push_back(name_of(n, scenario));
  for (Party n = 0; n < plan.clients; ++n)
    page.lanes.push_back(name_of(kFirstClient + n, scenario));

  RunOptions options{.goes_on = goes_on, .records_events = true, .explains_messages = true};
  std::size_t survived = 0;
  std::map<std::uint32_t, std::uint64_t> last_events;  // by fault
  options.on_event = [&](const RunEvent& event) {
    if (event.type == RunEvent::Type::violation) ++survived;
    if (event.type == RunEvent::Type::fault)
      end_effect(event_in(page, std::exchange(last_events[event.fault], event.number)), event.at);
    while (event.party >= kFirstClient + plan.clients)  // one of the cluster's own
      page.lanes.push_back(name_of(kFirstClient + plan.clients++, scenario));
    const bool is_full = page.events.size() == Page::kMostEvents;
    page.is_cut_short = page.is_cut_short || event.at > window.to ||
                        (is_full && event.number > page.focus + kAfterFocus);
    if (page.is_cut_short || (page.events.empty() && event.at < window.from)) return;
    if (is_full) page.events.pop_front();
    page.events.push_back(page_event(event, page.nodes));
    page.first = event.number + 1 - page.events.size();
  };
  const RunResult run = run_one(kind, scenario, result.seed, options);
  add_ending(run, survived, window, page);
  annotate(result, page);
  reports::link_requests(page);
  if (!goes_on) page.drawn_until_us = page.violated_at_us;
  const bool is_whole = window.from == Time() && window.to == Time::never();
  page.tells_story = page.has_failed && is_whole && !goes_on;
  page.is_outlined = is_whole;
  return page;
}

}  // namespace quorate::sim
