#include <doctest/doctest.h>

#include <sstream>

#include "reports/formats/json_report.h"
#include "reports/text/text_report.h"

using namespace quorate::reports;

namespace scenarios_report_test {
namespace {

const ScenariosResult kTwo{"/share/scenarios",
                           {{"a", "ack_quorum", "One write.", "/share/scenarios/a.json"},
                            {"b", "replicated_log", "Two\x1b writes.", "/share/scenarios/b.json"}},
                           "quorate replay a"};

template <class Write>
std::string written(Write write) {
  std::ostringstream out;
  write(out);
  return out.str();
}

}  // namespace

TEST_CASE("reports: a list of scenarios has a sentence for each and says how to play one") {
  CHECK(written([](auto& out) { write_text(out, kTwo); }) ==
        "a\n  One write.\n\n"
        "b\n  Two? writes.\n\n"
        "2 scenarios in /share/scenarios\n"
        "Run one by its name:\n  quorate replay a\n");
}

TEST_CASE("reports: a list of scenarios in JSON is an array with their files") {
  const std::string json = written([](auto& out) { write_json(out, kTwo); });
  CHECK(json.starts_with("[\n  {\n    \"name\": \"a\",\n    \"profile\": \"ack_quorum\",\n"));
  CHECK(json.find("\"file\": \"/share/scenarios/b.json\"") != std::string::npos);
  CHECK(written([](auto& out) { write_json(out, ScenariosResult()); }) == "[]\n");
}

}  // namespace scenarios_report_test
