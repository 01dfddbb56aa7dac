#include "reports/formats/junit_report.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "reports/formats/xml.h"
#include "reports/model/summary.h"
#include "reports/text/failure_text.h"
#include "reports/text/tests_text.h"
#include "reports/text/violation_text.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

using xml::attribute;
using xml::escaped;

namespace {

std::string seconds_text(double seconds) { return fixed(std::max(seconds, 0.0), 3); }

// The lines of an element's text, each escaped and with its line feed kept as it is.
std::string text_lines(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    out += escaped(text.substr(0, end));
    if (end < text.size()) out += '\n';
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

std::string property(std::string_view name, std::string_view value) {
  return "      <property" + attribute("name", name) + attribute("value", value) + "/>\n";
}

std::string properties_of(const SweepResult& sweep) {
  std::string never_reached;
  for (const Probe& probe : all_probes(sweep.probes, sweep.observations))
    if (probe.count == 0) never_reached += (never_reached.empty() ? "" : " ") + probe.name;

  std::string out = "    <properties>\n";
  out +=
      property("seeds", std::to_string(sweep.first_seed) + ".." + std::to_string(sweep.last_seed));
  if (!sweep.subject.empty()) out += property("subject", sweep.subject);
  if (!sweep.version.empty()) out += property("version", sweep.version);
  if (!sweep.commit.empty()) out += property("commit", sweep.commit);
  if (!sweep.mistake.empty()) out += property("mistake", sweep.mistake);
  out += property("jobs", std::to_string(sweep.jobs));
  out += property("runs", std::to_string(sweep.runs));
  out += property("violations", std::to_string(sweep.violations));
  if (sweep.not_judged > 0) out += property("not_judged", std::to_string(sweep.not_judged));
  for (const Waiver& waiver : waivers_of(sweep)) out += property("not_checked", waiver.sentence());
  out += property("digest", hex16(sweep.digest));
  if (sweep.interrupted) out += property("interrupted", "true");
  if (sweep.stopped_early) out += property("stopped_early", "true");
  if (!never_reached.empty()) out += property("probes_never_reached", never_reached);
  return out + "    </properties>\n";
}

struct TestCase {
  std::string name;
  std::string group = "sweep";
  std::string file = {};
  double seconds = 0;
  std::string outcome = {};  // the element: failure, error or skipped; empty: it passed
  std::string type = {};
  std::string message = {};
  std::string details = {};
  std::string output = {};

  void fail_with(const ReplayResult& story) {
    outcome = "failure";
    if (story.violations.empty()) return;
    type = story.violations.front().check;
    message = story.violations.front().sentence;
    details += violation_text(story);
  }
};

std::string xml_of(const TestCase& test, const std::string& program, JunitDialect dialect) {
  const bool has_file = dialect == JunitDialect::common && !test.file.empty();
  std::string out = "    <testcase" + attribute("name", test.name) +
                    attribute("classname", program + '.' + test.group) +
                    (has_file ? attribute("file", test.file) : "") +
                    attribute("time", seconds_text(test.seconds)) + ">\n";
  if (!test.outcome.empty()) {
    out += "      <" + test.outcome + attribute("message", test.message);
    if (!test.type.empty()) out += attribute("type", test.type);
    out += test.details.empty() ? "/>\n"
                                : ">" + text_lines(test.details) + "</" + test.outcome + ">\n";
  }
  if (!test.output.empty())
    out += "      <system-out>" + text_lines(test.output) + "</system-out>\n";
  return out + "    </testcase>\n";
}

// Many reporters show one <failure> of a case only, so that one has all of them.
std::string failures_in(const Summary& summary, std::size_t scenario,
                        const std::optional<ReplayResult>& told) {
  std::string text;
  for (const Failure& failure : new_failures_of(summary)) {
    for (const BrokenSeeds& broken : failure.broken) {
      if (broken.scenario != scenario) continue;
      text += '\n' + failure.check + ", " + counted(broken.runs, "run") + ": " + failure.place +
              '\n' + wrapped("seeds " + seeds_text(broken), 2, kTextColumns);
      const bool has_story = failure.first && &broken == &failure.broken.front();
      if (has_story && !(told && told->seed == failure.first->seed))
        text += '\n' + violation_text(*failure.first);
    }
  }
  return text;
}

// For a test that has failed only together with the others.
void add_failures_among_others(const SweepResult& sweep, const Summary& summary, TestCase& test) {
  for (const Failure& failure : new_failures_of(summary)) {
    if (failure.test != test.name) continue;
    test.details += failed_test_text(failure, sweep);
    if (test.outcome == "failure") continue;  // the first has given the case its message
    test.outcome = "failure";
    test.type = failure.check;
    test.message = failure.message.empty() ? failure.place : failure.message;
  }
}

TestCase scenario_case(const SweepResult& sweep, const Summary& summary, std::size_t index) {
  const SweptScenario& scenario = sweep.scenarios[index];
  TestCase test{.name = scenario.file, .file = scenario.path, .seconds = scenario.seconds};
  if (scenario.runs == 0) {
    const RunTogether& together = scenario.together;
    if (together.state == RunTogether::State::passed) {
      test.output = "it ran only together with the other tests";
    } else {
      test.outcome = "skipped";
      test.message = sweep.interrupted ? "not run: the sweep was interrupted" : "not run";
    }
    if (together.state == RunTogether::State::skipped)
      test.message = together.skip_reason.empty() ? "skipped" : together.skip_reason;
    add_failures_among_others(sweep, summary, test);
    return test;
  }
  test.output =
      scenario.about + (scenario.about.empty() ? "" : "\n") + counted(scenario.runs, "run") +
      (sweep.subject.empty() ? "" : " of " + sweep.subject) + ", digest " + hex16(scenario.digest);
  for (const FaultNotice& notice : scenario.notices) test.output += '\n' + notice.sentence();
  if (scenario.given_up.runs > 0) {
    test.outcome = "skipped";
    test.message = "seed " + std::to_string(scenario.given_up.seed) + " was given up";
  }
  if (scenario.skipped == scenario.runs) {
    test.outcome = "skipped";
    test.message = scenario.skip_reason.empty() ? "skipped" : scenario.skip_reason;
  }
  const std::uint64_t known = known_runs(sweep, index);
  if (known > 0) test.output += "\nknown failures in " + counted(known, "run");
  for (const FailureSummary& one : summary.failures)
    if (one.is_tolerated && one.failure->broken.front().scenario == index)
      test.output += '\n' + failed_test_text(*one.failure, sweep);
  if (scenario.violations == known) {
    add_failures_among_others(sweep, summary, test);
    return test;
  }
  test.outcome = "failure";
  test.type = "violation";
  test.message =
      grouped(scenario.violations - known) + " of " + counted(scenario.runs, "run") + " violated";
  test.details = test.message + '\n';
  const std::optional<ReplayResult> lowest = known == 0 ? scenario.first : std::nullopt;
  if (lowest) {
    test.details =
        "Seed " + std::to_string(lowest->seed) + ", the lowest of them: " + test.details + '\n';
    test.fail_with(*lowest);
  }
  test.details += failures_in(summary, index, lowest);
  return test;
}

TestCase kept_case(const SweepResult& sweep, const KeptFailure& kept) {
  TestCase test{.name = kept.file, .group = "kept", .file = kept.file};
  test.output = name_of(kept.state).words;
  const std::string nearby = nearby_text(kept);
  const auto finder = std::ranges::find(sweep.kept, kept.file, &KeptFailure::saved_as);
  if (!nearby.empty()) test.output += ": " + nearby;
  if (kept.is_accepted()) {
    test.outcome = "skipped";
    test.message = kept.place + ": " + known_text(kept, sweep);
  } else if (kept.story) {
    test.fail_with(*kept.story);
  } else if (finder != sweep.kept.end() && finder->story) {
    test.fail_with(*finder->story);
  } else if (const Failure* failure = failure_of(kept, sweep); failure && kept.is_failing()) {
    test.fail_with(failure->first.value_or(ReplayResult()));
  } else if (kept.state == KeptState::not_run) {
    test.outcome = "skipped";
    test.message = nearby.empty() ? "not run" : "not run: " + nearby;
  } else if (kept.state == KeptState::changed) {
    test.outcome = "skipped";
    test.message = nearby;
  }
  return test;
}

TestCase drill_case(const SweepResult& sweep, const Drill& drill) {
  TestCase test{.name = event_of(drill), .group = "drills"};
  test.output = outcome_of(drill) + '\n' + drill.repro;
  if (drill.outcome == Drill::Outcome::noticed) return test;
  test.message = outcome_of(drill);
  test.outcome = "skipped";
  if (drill.is_missed() && sweep.needs_drills) test.outcome = "failure";
  if (drill.is_missed() && drill.is_needed) test.outcome = "error";
  return test;
}

TestCase objection_case(const SweepResult& sweep, const Objection& objection) {
  using enum SweepVerdict;
  const SweepVerdict verdict = objection.verdict;
  const bool is_open = verdict == incomplete || verdict == interrupted || verdict == undecided;
  TestCase test{.name = objection.requirement,
                .outcome = is_open ? "error" : "failure",
                .message = objection.text};
  if (objection.requirement == kAllRunsEnd)
    for (const std::string& run : given_up_runs(sweep)) test.details += run + '\n';
  return test;
}

// `nth` counts the warnings of this name from 1, since reporters merge cases with equal names.
TestCase warning_case(const Warning& warning, int nth) {
  const bool has_both = !warning.advice.empty() && !warning.command.empty();
  return {.name = std::string(to_text(warning.name)) + (nth == 1 ? "" : ' ' + std::to_string(nth)),
          .group = "warnings",
          .outcome = warning.fails_sweep() ? "failure" : "skipped",
          .message = warning.text,
          .output = warning.advice + (has_both ? "\n" : "") + warning.command};
}

std::vector<TestCase> cases_of(const SweepResult& sweep) {
  const Summary summary = summarize(sweep);
  std::vector<TestCase> tests;
  for (std::size_t i = 0; i < sweep.scenarios.size(); ++i)
    tests.push_back(scenario_case(sweep, summary, i));
  for (const KeptFailure& kept : sweep.kept) tests.push_back(kept_case(sweep, kept));
  for (const Drill& drill : sweep.drills) tests.push_back(drill_case(sweep, drill));
  for (const Objection& one : summary.objections)
    if (!one.is_itemized) tests.push_back(objection_case(sweep, one));
  std::map<WarningName, int> counts;
  for (const Warning& one : summary.warnings)
    tests.push_back(warning_case(one, ++counts[one.name]));
  return tests;
}

}  // namespace

void write_junit(std::ostream& out, const SweepResult& sweep, JunitDialect dialect) {
  const std::vector<TestCase> tests = cases_of(sweep);
  const auto count = [&tests](std::string_view outcome) {
    return std::to_string(std::count_if(
        tests.begin(), tests.end(), [&](const TestCase& test) { return test.outcome == outcome; }));
  };
  const std::string program = sweep.program.empty() ? "quorate" : sweep.program;
  std::string cases;
  for (const TestCase& test : tests) cases += xml_of(test, program, dialect);
  const std::string counts =
      attribute("name", program + " sweep") + attribute("tests", std::to_string(tests.size())) +
      attribute("failures", count("failure")) + attribute("errors", count("error")) +
      attribute("time", seconds_text(sweep.seconds));
  const std::string text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites" + counts +
                           ">\n  <testsuite" + counts + attribute("skipped", count("skipped")) +
                           ">\n" + properties_of(sweep) + cases + "  </testsuite>\n</testsuites>\n";
  put(out, text);
}

}  // namespace quorate::reports
