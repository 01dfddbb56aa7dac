// The order in which a story takes its rows, and its line for each node.
#include "sim/harness/explain/storyteller.h"

#include <doctest/doctest.h>

#include "sim/support/text/strings.h"

namespace quorate::sim::storyteller_test {

using enum RunEvent::Type;
using Salience = RunEvent::Salience;

// A run of three programs, in which each event has its own millisecond.
struct Run {
  Run() {
    scenario.elects = scenario.offers.has_files = true;
    for (const Party node : {1U, 2U, 3U}) add(up, node);
  }

  RunEvent& add(RunEvent::Type type, Party party, const std::string& text = {}) {
    const std::uint64_t number = events.size() + 1;
    return events.emplace_back(RunEvent{.type = type,
                                        .at = Time(1000 * std::ssize(events)),
                                        .party = party,
                                        .text = text,
                                        .number = number,
                                        .step = number});
  }
  // Adds an event that the one before it causes at once.
  RunEvent& then(RunEvent::Type type, Party party, const std::string& text = {}) {
    const RunEvent& cause = events.back();
    RunEvent& event = add(type, party, text);
    std::tie(event.at, event.step, event.cause) = std::tie(cause.at, cause.step, cause.number);
    return event;
  }
  RunEvent& hit(Party node, const std::string& words) {
    RunEvent& event = add(fault, 0, words);
    std::tie(event.fault, event.affected) = std::tuple(planned++, bit(NodeId(node)));
    last_fault = &event;
    return event;
  }
  // Adds what the last fault destroys at once.
  RunEvent& harm(Party node, const std::string& words) {
    RunEvent& event = then(note, node, words);
    std::tie(event.salience, event.cause) = std::tuple(Salience::high, last_fault->number);
    return event;
  }
  RunEvent& print(Party node, const std::string& line) {
    RunEvent& event = add(note, node, line);
    event.is_logged = true;
    event.detail = line;
    return event;
  }
  void carry(Party from, Party to, const std::string& bytes, RunEvent::Type end = receive) {
    add(send, from).peer = to;
    events.back().bytes = bytes;
    then(end, to, "gets " + bytes).peer = from;
  }
  void ask(Party node, const std::string& words, const std::string& written = {}) {
    ++requests;
    for (const RunEvent::Type type : {request, answer}) {
      RunEvent& event = add(type, kFirstClient, words);
      std::tie(event.request, event.value, event.is_write) =
          std::tuple(requests, written, !written.empty());
      if (type == request) carry(kFirstClient, node, words);
    }
  }

  // Returns the rows of the short story.
  std::string tell() {
    violated.at = events.back().at;
    Storyteller teller(scenario, violated);
    for (const RunEvent& event : events) teller.add(event);
    full = {};
    story = teller.tell(details, full);
    std::vector<std::string> rows;
    for (const reports::ShortStory::Row& row : story.rows) rows.push_back(row.what);
    return join(rows, "; ");
  }

  Scenario scenario;
  Violated violated{"eventually_serves", "", "", {}};
  FailureDetails details;
  std::deque<RunEvent> events;
  std::uint32_t requests = 0, planned = 0;
  const RunEvent* last_fault = nullptr;
  reports::Violation full;
  reports::ShortStory story;
};

TEST_CASE_FIXTURE(Run, "story: a program's words qualify, but no banner and no bookkeeping") {
  print(1, "welcome");
  print(2, "a thread has died").is_alarming = true;
  CHECK(tell() == "a thread has died");
  add(fault, 0, "cut");
  print(1, "welcome");
  add(note, 1, "connection 32773 is made").salience = Salience::low;
  print(2, "resuming at record 11");
  for (int i = 0; i < 5'000; ++i) print(2, "rejected append at 9");
  for (int i = 0; i < 9; ++i) print(3, "election " + std::to_string(i));
  CHECK(tell() ==
        "cut; resuming at record 11; rejected append at 9 (5,000 times); "
        "election 8 (9 such lines)");
  CHECK(story.nodes[1].last_line == R"("rejected append at 9" (5,000 times))");
}

TEST_CASE_FIXTURE(Run,
                  "story: a repeated line that comes with the wrong reply is shown there, once") {
  ask(1, "SET", "c1.0");
  add(fault, 0, "cut");
  for (const char* line : {"GET 404", "no peer", "no peer"}) print(2, line);
  add(request, kFirstClient, "GET").request = 2;
  const std::uint64_t turn = print(2, "GET 404").step;
  then(send, 2).peer = kFirstClient;
  add(receive, kFirstClient).cause = turn + 1;
  then(answer, kFirstClient, "gets nothing").request = 2;
  violated = {"always_linearizable", "", "", {}, {0, 1}};
  CHECK(contains_any(tell(), {"cut; no peer (2 times); GET 404; gets nothing"}));
}

TEST_CASE_FIXTURE(Run, "story: many faults leave room for each later kind of row") {
  ask(1, "SET", "c1.0");
  carry(2, 3, "vote");
  add(lead, 2, "leads in term 2").term = 2;
  print(2, "cannot read").is_alarming = true;
  for (int i = 0; i < 60; ++i) {
    hit(i == 30 ? 2 : 3, "outage " + std::to_string(i));
    if (i == 30) harm(2, "loses changes");
  }
  ask(2, "GET");
  violated = {"always_linearizable", "", "", {}, {0, 1}};
  const std::string rows = tell();
  CAPTURE(rows);
  CHECK(rows.starts_with("SET (asked node-1); leads in term 2; cannot read; outage 0; "));
  CHECK(contains_any(rows, {"outage 30; loses changes"}));
  CHECK(rows.ends_with("outage 59; GET (asked node-2)"));
  for (const reports::ShortStory::Row& row : story.rows)
    CHECK(std::ranges::count(full.story_events, row.event) == 1);
}

TEST_CASE_FIXTURE(Run, "story: every view has all of a few faults, with what each destroyed") {
  hit(2, "a full disk");
  add(note, 2, "finds it full").salience = Salience::high;
  hit(2, "power loss");
  harm(2, "loses a rename");
  for (int nth = 1; nth <= 5; ++nth) {
    hit(1, "power loss " + std::to_string(nth));
    for (const char* what : {"loses bytes", "loses a name"}) harm(1, what);
  }
  RunEvent& restart = add(note, 3, "is stopped by an operator");
  std::tie(restart.affected, restart.salience) = std::tuple(bit(NodeId(3)), Salience::high);
  const std::string rows = tell();
  CAPTURE(rows);
  CHECK(rows.starts_with("a full disk; finds it full; power loss; loses a rename; power loss 1; "));
  std::set<std::uint64_t> faults;
  for (const reports::ShortStory::Row& row : story.rows) {
    CHECK(row.rank < story.named_rows);
    if (row.is_fault) faults.insert(row.fault);
  }
  CHECK((faults.size() == 8 && story.faults == 8));
}

TEST_CASE_FIXTURE(Run, "story: of many faults, it has the one that has touched the value") {
  ask(1, "SET", "c1.0");
  for (int nth = 0; nth < 40; ++nth) {
    hit(nth == 20 ? 3 : 1, "power loss " + std::to_string(nth));
    const RunEvent& loss = harm(nth == 20 ? 3 : 1, "loses bytes");
    if (nth == 20) details.trail = {{"the value is gone", loss.number, loss.at.us(), {}, 3}};
  }
  ask(1, "GET");
  violated = {"always_linearizable", "", "", {}, {0, 1}};
  CHECK(contains_any(tell(), {"power loss 20; the value is gone"}));
}

TEST_CASE_FIXTURE(Run, "story: the nodes that a check names come first, whatever they are called") {
  scenario.cluster.names = {"Jupiter", "Saturn", "Neptune"};
  add(fault, 0, "cut");
  print(3, "skips a record");
  for (char letter = 'a'; letter <= 'z'; ++letter) print(1, std::string("topic ") + letter);
  CHECK_FALSE(contains_any(tell(), {"skips"}));
  violated.nodes = bit(NodeId(3));
  CHECK(contains_any(tell(), {"skips"}));
}

TEST_CASE_FIXTURE(Run, "story: it has what a crash has made a node forget") {
  add(state, 1, "term 4");
  add(fault, 0, "power loss");
  then(down, 1);
  add(up, 1);
  for (int term = 3; term < 100; ++term) add(state, 1, "term " + std::to_string(term));
  CHECK(tell().starts_with("term 4; power loss; term 3 (after its restart)"));
}

TEST_CASE_FIXTURE(Run, "story: trouble without a fault is shown only for the node that lags") {
  add(note, 1, "loses a name").salience = Salience::high;
  add(note, 3, "finds its disk full").salience = Salience::high;
  add(note, 3).is_status = true;
  events.back().value = "had a disk error";
  add(up, 3);
  violated.nodes = bit(NodeId(3));
  CHECK(tell() == "finds its disk full");
  CHECK(story.nodes.back().status == "had a disk error");
}

TEST_CASE_FIXTURE(Run,
                  "story: nodes that disagree have the writes near the fault, and no routine") {
  for (const char* value : {"c1.0", "c1.1"}) ask(1, std::string("SET ") + value, value);
  add(fault, 0, "cut");
  print(3, "resyncs");
  for (const char* value : {"c1.2", "c1.3"}) ask(1, std::string("SET ") + value, value);
  print(3, "the log is 20 s old").at = Time() + milliseconds(20'000);
  violated.check = "always_agrees_at_end";
  violated.waited = milliseconds(30'000);
  violated.nodes = bit(NodeId(3));
  CHECK(tell() == "SET c1.1 (asked node-1); cut; resyncs; SET c1.2 (asked node-1)");
}

TEST_CASE_FIXTURE(Run, "story: the path of a file loses its folders, but not that of a request") {
  const std::string path = "/tasks/70b9fcde-abcd-4e1a-bdef-ecafbd27a0ce";
  add(fault, 0, "cut");
  print(1, "\"GET " + path + " HTTP/1.1\" opens /var/lib" + path);
  CHECK(tell() == "cut; \"GET " + path + " HTTP/1.1\" opens " + without_folder(path));
}

TEST_CASE_FIXTURE(Run, "story: a crash has its last message and line, but not its stack") {
  carry(kFirstClient, 1, "COMPACT");
  for (const char* line : {"compacting", "panic: no segment", "main.compact()"}) print(1, line);
  violated.check = "always_alive";
  violated.finding.message = "panic: no segment";
  violated.nodes = bit(NodeId(1));
  CHECK(tell() == "gets COMPACT; compacting");
}

TEST_CASE_FIXTURE(Run, "story: a node's line says only what was seen of the value and the lead") {
  violated.missed_value = "c1.7";
  ask(1, "SET c1.7", "c1.7");
  carry(1, 3, "encoded");
  add(lead, 2, "leads in term 2").term = 2;
  add(lead, 3, "counts as the leader now, by a guess");
  add(down, 1);
  const auto lines = [this] {
    tell();
    std::string text;
    for (const reports::ShortStory::Node& node : story.nodes)
      text += node.state + '/' + node.value + ';';
    return text;
  };
  CHECK(lines() == "down/;leads in term 2/;up/;");
  carry(1, 2, "ship c1.7", loss);
  for (const char* part : {"ship c", "1.7"}) carry(1, 3, part);
  CHECK(lines() ==
        "down/received c1.7;leads in term 2/c1.7 not seen in its traffic;up/received c1.7;");
  carry(1, 2, "c1.70");  // another value, or this one before a byte of binary data
  details.have_value = bit(NodeId(3));
  details.had_value = bit(NodeId(1)) | bit(NodeId(3));
  CHECK(lines() ==
        "down/had c1.7 on disk;leads in term 2/c1.7 not seen on its disk;up/has c1.7 on disk;");
}

TEST_CASE_FIXTURE(Run, "story: a stall has the faults around its start, and those that last") {
  for (int nth = 1; nth <= 9; ++nth) hit(1, "early pause " + std::to_string(nth));
  ask(1, "SET", "c1.0");
  for (int nth = 1; nth <= 9; ++nth) hit(2, "remove node-2").changes_members = true;
  for (int nth = 1; nth <= 30; ++nth) hit(1, "late pause " + std::to_string(nth));
  hit(3, "lost for good");
  then(down, 3);
  hit(1, "still cut off").lasts = milliseconds(9000);
  hit(1, "last pause");
  add(note, 1);
  const std::string rows = tell();
  CAPTURE(rows);
  CHECK(contains_any(rows, {"early pause 9; SET (asked node-1), the last write to succeed; "
                            "remove node-2; lost for good; still cut off"}));
  CHECK(rows.ends_with("still cut off"));
}

TEST_CASE_FIXTURE(Run, "story: a refused write has its record, and its refusals in one row") {
  using Stage = RunEvent::Stage;
  const auto attempt = [this] {
    RunEvent& event = add(request, kFirstClient, "SET");
    std::tie(event.request, event.is_write) = std::tuple(1, true);
  };
  const auto stage = [](RunEvent& event, Stage reached) {
    std::tie(event.stage, event.staged_request) = std::tuple(reached, 1);
    event.outcome = Outcome::error;
  };
  attempt();  // it begins
  for (int nth = 1; nth <= 40; ++nth) {
    attempt();
    if (nth == 39) stage(add(note, 1, "appends"), Stage::logged);
    stage(add(receive, kFirstClient, "NO"), Stage::reply);
  }
  add(answer, kFirstClient, "gives up").request = 1;
  events.back().outcome = Outcome::error;
  const std::string all =
      "NO (the last of tries 1 to 38); SET (try 39); appends (the write of client-1); NO (try 39); "
      "gives up";
  violated = {"always_linearizable", "", "", {}, {0}};
  CHECK(tell() == all);
  CHECK(std::ranges::max(story.rows, {}, &reports::ShortStory::Row::rank).what.ends_with("38)"));
  violated.requests.clear();  // then it is about the request that has just ended
  CHECK(contains_any(tell(), {"NO (try 39)"}));
  add(note, 2, "goes on");
  CHECK_FALSE(contains_any(tell(), {"try"}));
}

TEST_CASE_FIXTURE(Run, "story: a stall has the connection that stays closed, and its dials") {
  using Change = RunEvent::LinkChange;
  const auto change = [this](Party node, Party peer, Change to, const std::string& text) {
    RunEvent& event = add(note, node, text);
    std::tie(event.link_change, event.link_peer, event.salience) =
        std::tuple(to, peer, Salience::low);
  };
  change(1, 2, Change::connected, "connects");
  carry(2, 1, "hello");
  CHECK(tell() == "gets hello (then only heartbeats)");
  change(1, 2, Change::closed, "closes");
  change(2, 1, Change::closed, "notices");
  CHECK(tell() == "gets hello; closes; no dial follows");
  for (int i = 0; i < 2; ++i) change(2, 1, Change::dialed, "dials");
  CHECK(tell() == "gets hello; closes; 2 dials follow");
  SUBCASE("it is open again") {
    change(1, 2, Change::connected, "connects");
    change(2, 1, Change::connected, "connects");
  }
  SUBCASE("a node is down") { add(down, 2); }
  CHECK(tell().empty());
}

}  // namespace quorate::sim::storyteller_test
