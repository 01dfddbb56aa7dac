#include "sim/harness/explain/run_page.h"

#include <algorithm>
#include <array>

#include "reports/text/violation_text.h"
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
      if (event.is_logged || event.salience == RunEvent::Salience::high) return usual;
      return event.caption.empty() || event.step == 0 ? minor : usual;
    case state: return event.caption.empty() || event.step == 0 ? minor : usual;
    case lead: return event.term == 0 || event.step == 0 ? minor : observed;
    case up: return event.step == 0 ? minor : observed;
    case store:
    case sync: return observed;
    default: return usual;
  }
}

Page::Event page_event(const RunEvent& event, std::size_t nodes) {
  constexpr std::size_t kLongestLabel = 200;  // bytes
  const auto lane_of = [nodes](Party party) {
    return static_cast<int>(is_client(party) ? nodes + party - kFirstClient : party - 1);
  };
  const bool has_label = event.type == RunEvent::Type::send || event.type == RunEvent::Type::note;
  return {.type = kTypeNames[static_cast<std::size_t>(event.type)],
          .at_us = event.at.us(),
          .lane = event.party == 0 ? Page::kNoLane : lane_of(event.party),
          .peer = event.peer == 0 ? Page::kNoLane : lane_of(event.peer),
          .words = event.words(),
          .label = has_label ? reading::shown(event.caption, kLongestLabel) : "",
          .lesson = event.lesson,
          .cause = event.cause,
          .step = event.step,
          .lasts_us = event.lasts.us(),
          .term = event.term,
          .request = event.request,
          .outcome = event.type != RunEvent::Type::answer ? ""
                     : event.outcome == Outcome::ok       ? "ok"
                     : event.outcome == Outcome::error    ? "refused"
                                                          : "unknown",
          .is_routine = event.is_routine,
          .is_damaged = event.is_damaged,
          .is_harm = event.salience == RunEvent::Salience::high,
          .weight = diagram_weight(event)};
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
    page.sentence = violation.sentence;
    page.facts.push_back(reports::check_text(violation));
    if (!violation.clause.empty())
      page.facts.push_back(violation.clause + ": " + violation.clause_says);
    if (violation.stalled_at_us)
      page.facts.push_back("progress stops at " + reports::virtual_time(*violation.stalled_at_us));
    page.violated_at_us = violation.at_us;
    page.focus = violation.event;
    page.story = violation.story_events;
    page.stack = violation.stack;
    page.holds = violation.holds;
    page.waits = violation.waits;
    page.trail = violation.trail;
    page.followed = violation.followed;
    page.standings = violation.standings;
    page.cycle = violation.cycle;
  }
  page.facts.push_back(result.cluster);
}

// A cluster with a fixed leader gets ready in the same way each time.
void play_down_start(Page& page) {
  const auto first = std::ranges::find_if(page.events, [](const Page::Event& event) {
    return event.type == "request" || event.type == "fault";
  });
  if (first == page.events.end() || page.first > 1) return;
  for (auto event = page.events.begin(); event != first; ++event)
    event->weight = Page::Weight::minor;
}

// `survived`: the number of violations after which the run has gone on.
void add_ending(const RunResult& run, std::size_t survived, TimeWindow window, Page& page) {
  if (!run.violated()) return;
  for (const std::uint32_t request : run.violated()->requests) page.disputed.insert(request + 1);
  if (survived > run.further_violations().size()) return;
  const Violated& last = survived == 0 ? *run.violated() : run.further_violations().back();
  if (window.has(last.at)) page.ending = {last.sentence + " (" + last.check + ')', 0, last.at.us()};
}

}  // namespace

Page page_of(const NodeKind& kind, const Scenario& scenario, const reports::ReplayResult& result,
             bool goes_on, TimeWindow window) {
  constexpr std::uint64_t kAfterFocus = Page::kMostEvents / 10;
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
  std::uint64_t last_fault = 0;
  options.on_event = [&](const RunEvent& event) {
    if (event.type == RunEvent::Type::violation) ++survived;
    while (event.party >= kFirstClient + plan.clients)  // one of the cluster's own
      page.lanes.push_back(name_of(kFirstClient + plan.clients++, scenario));
    const bool is_full = page.events.size() == Page::kMostEvents;
    page.is_cut_short = page.is_cut_short || event.at > window.to ||
                        (is_full && event.number > page.focus + kAfterFocus);
    if (page.is_cut_short || (page.events.empty() && event.at < window.from)) return;
    if (is_full) page.events.pop_front();
    page.events.push_back(page_event(event, page.nodes));
    if (event.type == RunEvent::Type::fault) last_fault = event.number;
    if (event.type == RunEvent::Type::store && last_fault != 0 && event.cause == last_fault)
      page.events.back().is_harm = true;
    page.first = event.number + 1 - page.events.size();
  };
  const RunResult run = run_one(kind, scenario, result.seed, options);
  add_ending(run, survived, window, page);
  if (!scenario.elects) play_down_start(page);
  if (!goes_on) page.drawn_until_us = page.violated_at_us;
  const bool is_whole = window.from == Time() && window.to == Time::never();
  page.tells_story = page.has_failed && is_whole && !goes_on;
  return page;
}

}  // namespace quorate::sim
