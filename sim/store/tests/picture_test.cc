#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <string>

#include "reports/page/diagram_layout.h"
#include "reports/page/run_diagram.h"
#include "sim/harness/explain/run_page.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/store/general_swarm.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace picture_test {

using namespace quorate;
using namespace quorate::sim;
using doctest::Contains;
using reports::Diagram;

namespace {

Scenario one_write() {
  Scenario scenario;
  scenario.file = "one_write.json";
  scenario.about = "One write.";
  scenario.network = {{{1000, 1000}, Distribution::uniform}, 0, 0, 0};
  scenario.workload.operations = {{50, 1, OperationKind::set, "a", "1"}};
  return scenario;
}

reports::Page page_for(const Scenario& scenario, const StoreKind& kind = StoreKind(),
                       std::uint64_t seed = 1, bool goes_on = false) {
  return page_of(kind, scenario, replay(kind, scenario, seed, {.goes_on = goes_on}), goes_on);
}

// Returns "leader: appended LSN=1" for a note, "client-1 > leader: SET a 1" for an arrow.
std::string lines_of(const Diagram& diagram) {
  std::string text;
  for (const Diagram::Item& item : diagram.items) {
    if (item.shape == Diagram::Shape::departure) continue;
    if (item.shape == Diagram::Shape::note) text += diagram.lanes[item.lane].name + ": ";
    if (item.shape == Diagram::Shape::arrow)
      text += diagram.lanes[item.lane].name + " > " + diagram.lanes[item.to].name + ": ";
    for (const Diagram::Line& line : item.lines)
      text += line.text + (&line == &item.lines.back() ? "\n" : "; ");
  }
  return text;
}

doctest::String drawn(const Scenario& scenario) {
  return lines_of(diagram_of(page_for(scenario))).c_str();
}

// Returns, for each lane, the events that the diagram shows there from top to bottom.
std::map<std::size_t, std::vector<std::uint64_t>> events_by_lane(const reports::Page& page) {
  std::map<std::uint64_t, std::uint64_t> arrivals;  // by send
  for (std::size_t i = 0; i < page.events.size(); ++i)
    if (page.events[i].type == "receive") arrivals[page.events[i].cause] = page.first + i;
  std::map<std::size_t, std::vector<std::uint64_t>> lanes;
  for (const Diagram::Item& item : diagram_of(page).items) {
    if (item.shape == Diagram::Shape::band || item.shape == Diagram::Shape::pause) continue;
    for (const Diagram::Line& line : item.lines)  // a node's last messages precede its fault
      if (!item.departure && page.events[line.event - page.first].type != "fault")
        lanes[item.lane].push_back(line.event);
    if (item.shape == Diagram::Shape::arrow && item.fate == Diagram::Fate::arrived)
      lanes[item.to].push_back(arrivals.at(item.lines.front().event));
  }
  return lanes;
}

}  // namespace

TEST_CASE("picture: a write begins with its request and ends with its answer") {
  CHECK(drawn(one_write()) == R"(client-1 > leader: SET a 1
leader: appended LSN=1
leader > follower-1: LSN=1 [a=1]
leader > follower-2: LSN=1 [a=1]
leader: durable up to LSN=1
follower-1: appended LSN=1; durable up to LSN=1; applied LSN=1
follower-2: appended LSN=1; durable up to LSN=1; applied LSN=1
follower-2 > leader: ack LSN=1
leader: 1 ack for LSN=1
follower-1 > leader: ack LSN=1
leader: quorum reached for LSN=1 (2/2 acks); applied LSN=1; answered the write of LSN=1
leader > client-1: OK
)");
}

TEST_CASE("picture: a violation that is found late ends the picture at its own time") {
  const StoreKind kind = store_with("follower_reads_behind");
  for (const bool goes_on : {false, true}) {
    const reports::Page page = page_for(swarm_for(Profile::replicated_log), kind, 40, goes_on);
    const Diagram diagram = diagram_of(page);
    CHECK(std::ranges::is_sorted(diagram.items, {}, &Diagram::Item::at_us));
    CHECK((diagram.items.back().at_us == page.violated_at_us) == !goes_on);
  }
}

TEST_CASE("picture: each lane has its notes, sends and arrivals in their true order") {
  for (std::uint64_t seed = 0; seed < 6; ++seed)
    for (const Scenario& scenario :
         {general_swarm(), elected_swarm(ElectionRule::most_up_to_date)}) {
      CAPTURE(seed);
      const auto lanes = events_by_lane(page_for(scenario, StoreKind(), seed));
      REQUIRE(lanes.size() >= 2);
      for (const auto& lane : lanes) REQUIRE(std::ranges::is_sorted(lane.second));
    }
}

TEST_CASE("picture: a record that changes on its way, is shown damaged") {
  Scenario scenario = one_write();
  FaultEntry corrupt;
  corrupt.fault = FaultKind::corrupt;
  corrupt.at_ms = 40;
  corrupt.node = "leader";
  corrupt.peer = "follower-1";
  scenario.faults = {corrupt};
  CHECK(drawn(scenario) == Contains("FAULT: a byte of the next record from leader"));
  CHECK(drawn(scenario) == Contains("leader > follower-1: LSN=1 (corrupted)\n"));
  CHECK(drawn(scenario) == Contains("follower-1 > leader: LSN=1 arrived corrupted\n"));
}

TEST_CASE("picture: a story shows what a node has counted, and what has not arrived yet") {
  reports::Page page = page_for(one_write());
  const auto counted = std::ranges::find_if(page.events, [](const reports::Page::Event& event) {
    return event.words.starts_with("counted ack LSN=1");
  });
  REQUIRE(counted != page.events.end());
  counted->weight = reports::Page::Weight::minor;
  counted->label = "counts it";
  page.short_story = {page.first + static_cast<std::uint64_t>(counted - page.events.begin())};
  page.drawn_until_us = counted->at_us;
  page.tells_story = true;
  const doctest::String lines = lines_of(diagram_of(page)).c_str();
  CHECK(lines == doctest::Contains("counts it"));
  CHECK(lines == doctest::Contains("ack LSN=1 (in flight)"));
}

TEST_CASE("picture: what is under way when a connection is cut, is shown lost") {
  Scenario scenario = one_write();
  FaultEntry cut;
  cut.fault = FaultKind::cut;
  cut.after = After{"leader", Moment::ship, 1};
  cut.node = "leader";
  cut.peer = "follower-1";
  scenario.faults = {cut};
  CHECK(drawn(scenario) == Contains("leader > follower-1: LSN=1 [a=1] (lost)\n"));
}

TEST_CASE("picture: a fault is drawn after the turn that it followed, and after its messages") {
  Scenario scenario = one_write();
  FaultEntry crash;
  crash.fault = FaultKind::crash;
  crash.after = After{"leader", Moment::reply, 1};
  crash.node = "leader";
  scenario.faults = {crash};
  CHECK(drawn(scenario) ==
        Contains("write of LSN=1\nleader > client-1: OK\nleader: FAULT: leader loses power"));
}

TEST_CASE("picture: a fault shades its node's lane for as long as it lasts") {
  Scenario scenario = one_write();
  scenario.workload.operations.push_back({200, 1, OperationKind::set, "b", "2"});
  FaultEntry pause;
  pause.fault = FaultKind::pause;
  pause.at_ms = 40;
  pause.for_ms = 30;
  pause.node = "follower-2";
  scenario.faults = {pause};
  Diagram diagram = diagram_of(page_for(scenario));
  std::erase_if(diagram.spans, [](auto span) { return span.state != Diagram::State::affected; });
  REQUIRE(diagram.spans.size() == 1);
  const Diagram::Span shade = diagram.spans.front();
  CHECK(diagram.lanes[shade.lane].name == "follower-2");
  CHECK(diagram.items[shade.first].at_us == 40'000);
  CHECK(diagram.items[shade.last].at_us < 70'000);
  CHECK(diagram.items.at(shade.last + 1).at_us == 70'000);
}

TEST_CASE("picture: it ends with the violation") {
  const Diagram diagram = diagram_of(page_for(one_write(), store_with("ok_before_quorum")));
  CHECK(diagram.title == "one_write.json, seed 1, with the mistake ok_before_quorum");
  CHECK(diagram.items.back().tone == Diagram::Tone::wrong);
  CHECK(lines_of(diagram).ends_with("(always_ok_is_on_quorum)\n"));
}

TEST_CASE("picture: idle time and its heartbeats take one row") {
  Scenario scenario = one_write();
  scenario.workload.operations.push_back({5000, 1, OperationKind::set, "b", "2"});
  CHECK(drawn(scenario) == Contains(": OK\n4,945 ms later\nclient-1 > leader: SET b 2\n"));
}

TEST_CASE("picture: the story of a long run fits a screen, and marks the wrong answer") {
  const reports::Page page =
      page_for(swarm_for(Profile::replicated_log), store_with("follower_reads_behind"), 40);
  const Diagram story = diagram_of(page);
  CHECK(story.items.size() <= 36);
  CHECK(lines_of(story).find("WRONG ANSWER: ") != std::string::npos);
  CHECK(std::ranges::count(story.items, Diagram::Tone::evidence, &Diagram::Item::tone) > 0);
  CHECK(story.left_out > detailed_diagram_of(page).left_out);
}

TEST_CASE("picture: of several replies that arrive together, the right one is marked as wrong") {
  Diagram diagram = diagram_of(
      page_for(swarm_for(Profile::replicated_log), store_with("follower_reads_behind"), 40));
  std::erase_if(diagram.items, [](const auto& item) { return item.tone != Diagram::Tone::wrong; });
  REQUIRE(diagram.items.size() == 3);  // the reply, the answer and the violation
  CHECK(diagram.items[1].lines[0].text.ends_with(" returns " + diagram.items[0].lines[0].text));
}

TEST_CASE("picture: each run of the lesson and the book fits a slide, and shows its point") {
  struct Run {
    const char *scenario, *point, *mistake = nullptr;
    bool goes_on = false;
    std::uint64_t seed = 1;
  };
  const Run runs[] = {
      {"five_records", "quorum reached for LSN=1 (2/2 acks)"},
      {"five_records", "VIOLATED", "ok_before_quorum"},
      {"leader_fetches_unsynced_tail", "> leader: LSN=2 [city=Thun]"},
      {"leader_fetches_unsynced_tail", "no longer has LSN=2", "ok_before_quorum", true},
      {"slow_ack_500ms", "ack LSN=1 (took 500 ms)"},
      {"four_followers_one_down", "(3/3 acks)"},
      {"four_followers_one_down", "VIOLATED", "quorum_is_all"},
      {"four_followers_two_down", "quorum reached for LSN=3"},
      {"four_followers_two_down", "VIOLATED", "quorum_of_connected"},
      {"rejoin_after_five_missed_records", "LSN=2..6 [missed-1=1, ..., DEL missed-1]"},
      {"crc_failure_reship", "LSN=3 arrived corrupted"},
      {"wake_ups_do_not_extend_the_deadline", "no quorum for LSN=1 in time"},
      {"ack_just_after_the_deadline", "DEADLINE", "restarts_timeout"},
      {"book_saturn_leads_with_b1", "does not vote for Jupiter"},
      {"book_saturn_leads_with_b1", "Neptune > Saturn: LSN=2 [B=B1]", "votes_for_older_log"},
      {"book_jupiter_adopts_b1", "Saturn > Jupiter: LSN=2 [B=B1]"},
      {"two_candidates_of_one_generation", "node-3: is elected", "votes_twice", true, 8}};
  for (const Run& run : runs) {
    CAPTURE(std::string(run.scenario));
    const StoreKind kind = run.mistake != nullptr ? store_with(run.mistake) : StoreKind();
    const Diagram diagram =
        diagram_of(page_for(find_scenario(kind, run.scenario), kind, run.seed, run.goes_on));
    CHECK(layout_of(diagram).fits(reports::DiagramLayout::kSlideWidth));
    CHECK(doctest::String(lines_of(diagram).c_str()) == Contains(run.point));
  }
}

TEST_CASE("picture: it begins at the first request, also with elections or a failure") {
  const reports::Page page = page_for(find_scenario(StoreKind(), "book_jupiter_adopts_b1"));
  for (const Diagram& diagram : {diagram_of(page), detailed_diagram_of(page)})
    CHECK(lines_of(diagram).starts_with("client-1 > Neptune: SET B B1\n"));
  const Diagram story = diagram_of(page_for(one_write(), store_with("ok_before_quorum")));
  CHECK(lines_of(story).starts_with("client-1 > leader: SET a 1\n"));
}

TEST_CASE("picture: it omits the handshake for which the first request has to wait") {
  for (std::uint64_t seed = 0; seed < 6; ++seed) {
    CAPTURE(seed);
    Scenario scenario = one_write();
    scenario.workload.operations = {{0, 1, OperationKind::set, "a", "1"}};
    const reports::Page page = page_for(scenario, store_with("ok_before_quorum"), seed);
    for (const Diagram& diagram : {diagram_of(page), detailed_diagram_of(page)})
      CHECK_MESSAGE(lines_of(diagram).starts_with("client-1 > leader: SET a 1\n"),
                    lines_of(diagram));
  }
}

TEST_CASE("picture: an outline has a box for each answer, also for one whose reply it draws") {
  const doctest::String lines = drawn(find_scenario(StoreKind(), "slow_ack_500ms"));
  CHECK(lines == Contains("leader > client-1: OK\nclient-1: SET record-1 one returns OK\n"));
  CHECK(lines == Contains("client-1: SET record-2 two returns OK\n"));
}

TEST_CASE("picture: Jupiter is elected, gets B1, and only then serves the next write") {
  const reports::Page page = page_for(find_scenario(StoreKind(), "book_jupiter_adopts_b1"));
  const std::string lines = lines_of(diagram_of(page));
  CAPTURE(lines);
  std::size_t at = 0;
  for (const std::string step :
       {"Jupiter: is elected", "Saturn > Jupiter: LSN=2 [B=B1]", "Jupiter: serves clients",
        "client-2 > Jupiter: SET C C1", "SET C C1 returns OK", "GET B returns B1"}) {
    at = lines.find(step, at);
    REQUIRE_MESSAGE(at != std::string::npos, step);
  }
}

TEST_CASE("picture: a late answer comes with the records that were shipped, and its deadline") {
  const Scenario scenario = read_scenario_text(
      R"({"about": "Acks trickle in.",
          "cluster": {"followers": 4, "write_timeout_ms": 100, "peer_silence_ms": 2000},
          "workload": {"operations": [{"at_ms": 20, "key": "k", "value": "v"}]},
          "faults": [
            {"fault": "delay", "at_ms": 10, "node": "follower-1", "for_ms": 1000, "by_ms": 80},
            {"fault": "delay", "at_ms": 10, "node": "follower-2", "for_ms": 1000, "by_ms": 160},
            {"fault": "delay", "at_ms": 10, "node": "follower-3", "for_ms": 1000, "by_ms": 240},
            {"fault": "crash", "at_ms": 10, "node": "follower-4"}]})",
      "trickling.json");
  const reports::Page page = page_for(scenario, store_with("restarts_timeout"));
  const Diagram diagram = diagram_of(page);
  const std::string lines = lines_of(diagram);
  CAPTURE(lines);
  for (const std::string follower : {"follower-1", "follower-2", "follower-3"})
    CHECK(lines.find("leader > " + follower + ": LSN=1 [k=v]") != std::string::npos);
  CHECK(lines.find("LSN=0") == std::string::npos);
  CHECK(lines.find("(took 80 ms)") < lines.find("DEADLINE"));
  CHECK(lines.find("DEADLINE") < lines.find("(took 160 ms)"));
  CHECK(page.sentence.ends_with("its deadline was " + ms_text(page.deadline_us.value())));
  CHECK(layout_of(diagram).fits(reports::DiagramLayout::kSlideWidth));
}

}  // namespace picture_test
