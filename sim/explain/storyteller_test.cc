// Which few of many alike states a story tells.
#include "sim/explain/storyteller.h"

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
