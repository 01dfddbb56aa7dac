// Which few of many alike states a story tells.
#include "sim/harness/explain/storyteller.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::sim;

TEST_CASE("story: it has the number that falls, the disputed one, and both sides of a crash") {
  const Scenario scenario;
  Storyteller teller(scenario, {"always_applied_alike", "", "command 300 differs", Time(2000)});
  std::uint64_t number = 0;
  const auto add = [&](RunEvent::Type type, const std::string& text) {
    RunEvent event{.type = type, .at = Time(static_cast<std::int64_t>(++number)), .party = 1};
    event.text = text;
    event.number = event.step = number;
    teller.add(event);
  };
  for (int commit = 1; commit <= 900; ++commit) {
    if (commit == 500) add(RunEvent::Type::up, "");
    add(RunEvent::Type::state,
        (commit == 100 ? "term 6, commit " : "term 7, commit ") + std::to_string(commit));
  }
  reports::Violation violation;
  teller.tell(violation);
  std::string story;
  for (const std::string& line : violation.last_lines) story += line + '\n';
  CAPTURE(story);
  for (const std::string commit : {"99", "100", "300", "499", "500", "900"})
    CHECK(story.find("commit " + commit + '\n') != std::string::npos);
  CHECK(story.find("commit 200\n") == std::string::npos);
}

TEST_CASE("short story: many faults leave room for what the last crash has made a node forget") {
  using enum RunEvent::Type;
  Scenario scenario;
  scenario.offers.has_files = true;
  Storyteller teller(scenario, {"always_one_leader", "", "two nodes lead", Time(2000)});
  std::uint32_t number = 0;
  const auto add = [&](RunEvent::Type type, const std::string& text) {
    RunEvent event{type, Time(++number), type == fault ? 0U : 1U, 1, text};
    event.number = event.fault = number;
    event.step = type == down ? number - 1 : number;
    event.cause = type == down ? number - 1 : 0;
    teller.add(event);
  };
  add(state, "has voted");
  add(fault, "leader loses power");
  add(down, "");
  add(up, "");
  add(state, "has no vote");
  for (char link = 'a'; link <= 'z'; ++link) add(fault, std::string("cuts ") + link);
  add(note, "writes v.......... to /var/lib/some/deep/folder/wal/log");
  reports::Violation told;
  teller.tell(told);
  std::string story;
  for (const reports::ShortStory::Row& row : teller.tell_briefly({})) story += row.what + "; ";
  CAPTURE(story);
  CHECK(story.starts_with("has voted; loses power; has no vote; cuts "));
  CHECK(story.ends_with("writes v... to deep/folder/wal/log; "));
}

TEST_CASE("story: it has a program's last request and line before its crash, and not its banner") {
  using enum RunEvent::Type;
  const Scenario scenario;
  Storyteller teller(scenario, {"always_alive", "", "it has exited", Time(2000)});
  std::uint64_t number = 0;
  const auto add = [&](RunEvent::Type type, const std::string& text) {
    RunEvent event{type, Time(static_cast<std::int64_t>(++number)), 1, kFirstClient, text};
    event.number = event.step = number;
    event.is_logged = type == note;
    teller.add(event);
  };
  add(send, "sends hello");
  for (int i = 0; i < 200; ++i) {
    add(receive, "receives compact " + std::to_string(i));
    add(note, "compacting " + std::to_string(i));
  }
  add(down, "");
  add(up, "");
  for (std::size_t i = 0; i < 60; ++i)
    add(note, (i < 57 ? "banner " : "recovers ") + std::string(i, 'x'));
  reports::Violation told;
  teller.tell(told);
  std::string story;
  for (const std::string& line : told.last_lines) story += line + '\n';
  CAPTURE(story);
  for (const char* part : {"receives compact 199", "compacting 199", "recovers"})
    CHECK(story.find(part) != std::string::npos);
  CHECK(story.find("banner") == std::string::npos);
}

TEST_CASE("story: of many crashes it has the first one after a disputed answer") {
  using enum RunEvent::Type;
  const Scenario scenario;
  Violated lost{"always_linearizable", "", "a write is lost", Time(2000)};
  lost.requests = {0, 1};
  Storyteller teller(scenario, lost);
  std::uint64_t number = 0;
  const auto add = [&](RunEvent::Type type, std::uint32_t request = 0) {
    RunEvent event{type, Time(static_cast<std::int64_t>(++number)), 1, 1, "happens"};
    event.number = event.step = event.fault = static_cast<std::uint32_t>(number);
    event.cause = type == down ? number - 1 : 0;
    event.request = request;
    teller.add(event);
  };
  add(answer, 1);
  for (int crash = 0; crash < 60; ++crash)
    for (const RunEvent::Type type : {fault, down, up}) add(type);
  add(answer, 2);
  reports::Violation told;
  teller.tell(told);
  CHECK(std::ranges::count(told.story_events, 2U) == 1);
}

namespace storyteller_test {

using enum RunEvent::Type;

// Events at the same time are one turn.
std::string told_briefly(const char* check, const char* sentence, std::vector<RunEvent> events) {
  Scenario scenario;
  scenario.offers.has_files = true;
  Storyteller teller(scenario, {check, "", sentence, events.back().at});
  std::uint64_t number = 0;
  for (RunEvent& event : events) {
    event.number = ++number;
    event.step = static_cast<std::uint64_t>(event.at.us());
    teller.add(event);
  }
  reports::Violation told;
  teller.tell(told);
  std::string story;
  for (const reports::ShortStory::Row& row : teller.tell_briefly({})) story += row.what + "; ";
  return story;
}

TEST_CASE("short story: it has the last exit and restart, however long ago") {
  std::vector<RunEvent> events{{note, Time(1), 1, 0, "exits"},
                               {down, Time(1), 1},
                               {note, Time(2), 1, 0, "starts"},
                               {up, Time(2), 1}};
  for (int i = 3; i < 3000; ++i)
    events.push_back({note, Time(i), 1, 0, "try " + std::to_string(i)});
  CHECK(told_briefly("always_alive", "it has crashed", events).starts_with("exits; starts; "));
}

TEST_CASE("short story: of many faults it has the one that has taken data") {
  std::vector<RunEvent> events;
  for (std::uint32_t i = 1; i < 60; ++i) {
    events.push_back({fault, Time(i), 0, 0, "outage " + std::to_string(i)});
    events.back().fault = i;
    if (i != 7) continue;
    events.push_back({note, Time(i), 1, 0, "loses changes"});
    events.back().salience = RunEvent::Salience::high;
  }
  CHECK(told_briefly("always_finally_passes", "visits are lost", events)
            .starts_with("outage 7; loses changes; "));
  events.push_back({down, Time(60), 1, 0, "exits"});
  CHECK(told_briefly("always_alive", "it refuses its file", events).starts_with("outage 7; "));
}

TEST_CASE("short story: it has the last harm that a node has met before it crashes") {
  std::vector<RunEvent> events{{note, Time(1), 1, 0, "fails to sync"}};
  events.back().salience = RunEvent::Salience::high;
  for (std::size_t i = 1; i < 20; ++i) {
    events.push_back({note, Time(2), 2, 0, "meets " + std::string(i, 'x')});
    events.back().salience = RunEvent::Salience::high;
  }
  events.push_back({down, Time(3), 1, 0, "exits"});
  CHECK(told_briefly("always_alive", "it has crashed", events).starts_with("fails to sync; "));
}

TEST_CASE("short story: it has the reply at which a check fails") {
  CHECK(told_briefly("always_on_quorum", "too early",
                     {{note, Time(1), 1, 0, "gives up"},
                      {send, Time(1), 1, kFirstClient, "sends OK"}}) == "gives up; sends OK; ");
}

TEST_CASE("short story: it has each vote of the named nodes, no bystander, and no row twice") {
  CHECK(told_briefly("always_one_leader", "follower-1 and follower-2 lead",
                     {{state, Time(1), 5, 0, "idle"},
                      {delivery, Time(2), 2, 1, "from a: vote"},
                      {delivery, Time(3), 3, 4, "from b: vote"},
                      {delivery, Time(4), 3, 4, "from b: vote", "", false, /*is_routine=*/true},
                      {state, Time(4), 3, 0, "leads, log empty"},
                      {.type = lead, .at = Time(4), .party = 3, .text = "leads", .term = 1}}) ==
        "from a: vote; from b: vote; from b: vote; leads, log empty; ");
}

}  // namespace storyteller_test
