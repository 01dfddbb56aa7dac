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

Page::Event page_event(const RunEvent& event, std::size_t nodes) {
  constexpr std::size_t kLongestLabel = 40;  // bytes
  const auto lane_of = [nodes](Party party) {
    return static_cast<int>(is_client(party) ? nodes + party - kFirstClient : party - 1);
  };
  const bool is_send = event.type == RunEvent::Type::send;
  return {.type = kTypeNames[static_cast<std::size_t>(event.type)],
          .at_us = event.at.us(),
          .lane = event.party == 0 ? Page::kNoLane : lane_of(event.party),
          .peer = event.peer == 0 ? Page::kNoLane : lane_of(event.peer),
          .words = event.words(),
          .label = is_send ? reading::shown(event.caption, kLongestLabel) : "",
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
          .is_damaged = event.is_damaged};
}

void add_verdict(const reports::ReplayResult& result, Page& page) {
  page.has_failed = !result.violations.empty();
  page.verdict = page.has_failed ? "VIOLATED" : result.is_given_up() ? "UNDECIDED" : "passed";
  page.title = result.scenario + ", seed " + std::to_string(result.seed);
  page.sentence = result.about;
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
    page.cycle = violation.cycle;
  }
  page.facts.push_back(result.cluster);
  if (!result.mistake.empty()) page.facts.push_back("with the mistake " + result.mistake);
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
  options.on_event = [&](const RunEvent& event) {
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
  run_one(kind, scenario, result.seed, options);
  return page;
}

}  // namespace quorate::sim
