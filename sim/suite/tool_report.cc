#include "sim/suite/tool_report.h"

#include <algorithm>

#include "sim/suite/frameworks/xml_elements.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

constexpr const char* kCtestReport = "ctest.xml";
constexpr const char* kMesonLogBase = "meson";  // Meson adds the name of the setup, and .json

struct ReportedTest {
  bool has_run = true;
  bool has_failed = false;
  std::string output = {};
};

std::vector<ReportedTest> tests_in_ctest_report(std::string_view xml) {
  std::vector<ReportedTest> tests;
  for (const XmlElement& element : xml_elements(xml)) {
    if (element.name == "testcase")
      tests.push_back({element["status"] != "disabled", element["status"] == "fail"});
    if (tests.empty()) continue;
    // A test that CTest can't start is "skipped" here, but fails the command.
    if (element.name == "skipped" && !element["message"].starts_with("SKIP_"))
      tests.back() = {.has_run = false, .has_failed = true};
    if (element.name == "system-out") tests.back().output = element.text;
  }
  return tests;
}

std::vector<ReportedTest> tests_in_meson_report(std::string_view lines) try {
  std::vector<ReportedTest> tests;
  for (const std::string& line : split_lines(lines)) {
    const reading::JsonValue test = reading::parse_json(line, "Meson's log", line.size());
    tests.push_back(
        {.has_failed = !starts_with_any(text_member(&test, "result"), {"OK", "SKIP", "EXPECTED"}),
         .output = text_member(&test, "stdout") + text_member(&test, "stderr")});
  }
  return tests;
} catch (const ScenarioError&) {  // Meson has ended in the middle of a line
  return {};
}

}  // namespace

Arguments ctest_report_options() {
  return {"-j", "1", "--output-junit", exchange_path(kCtestReport)};
}

Arguments meson_report_options() {
  return {"--num-processes=1", "--logbase", exchange_path(kMesonLogBase)};
}

std::optional<ToolFailure> failure_in_tool_report(const Outputs& outputs) {
  std::vector<ReportedTest> tests = tests_in_ctest_report(outputs.file(kCtestReport));
  for (const auto& [name, text] : outputs.files)
    if (name.starts_with(kMesonLogBase) && name.ends_with(".json"))
      tests = tests_in_meson_report(text);
  const auto failed = std::ranges::find_if(tests, &ReportedTest::has_failed);
  if (failed == tests.end()) return {};
  if (!failed->has_run) return ToolFailure{failed->output, {}};
  const auto later = std::ranges::count_if(failed + 1, tests.end(), &ReportedTest::has_run);
  return ToolFailure{failed->output, static_cast<std::size_t>(later)};
}

}  // namespace quorate::sim::program
