#include "sim/suite/frameworks/adapter_events.h"

#include "sim/support/json/json_text.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Empty if the line is cut short.
std::map<std::string, std::string> texts_of_event(const std::string& line) try {
  std::map<std::string, std::string> texts;
  const reading::JsonValue event = reading::parse_json(line, "event");
  if (event.object() == nullptr) return texts;
  for (const reading::JsonMember& member : *event.object())
    if (member.value.text() != nullptr) texts[member.key] = *member.value.text();
  return texts;
} catch (const ScenarioError&) {
  return {};
}

}  // namespace

AdapterEvents::AdapterEvents(const Outputs& outputs) {
  using enum TestResult::State;
  static const std::map<std::string, TestResult::State> kStates{
      {"running", running}, {"passed", passed}, {"failed", failed}, {"skipped", skipped}};
  for (const std::string& line : split_lines(outputs.file(kFile))) {
    std::map<std::string, std::string> texts = texts_of_event(line);
    const std::string &event = texts["event"], &test = texts["test"];
    if (event == "listed")
      listed.push_back({test, reading::json_line(reading::JsonList{listed.size(), test})});
    if (kStates.contains(event))
      results[test] = {test, kStates.at(event), texts["reason"], texts["waited"] == "yes",
                       texts["selector"]};
    results.is_complete = results.is_complete || event == "done";
  }
}

}  // namespace quorate::sim::program
