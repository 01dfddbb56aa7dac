#include "reports/formats/sarif_report.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <vector>

#include "reports/model/summary.h"
#include "reports/text/differences_text.h"
#include "reports/text/failure_text.h"
#include "reports/text/violation_text.h"
#include "sim/support/endings/source_line.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/hex.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {
namespace {

using sim::reading::JsonList;
using Json = sim::reading::JsonObject;

std::string uri_of(const std::string& path) {
  std::string uri = path.starts_with('/') ? "file://" : "";
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || std::string_view("/-._~").contains(c))
      uri += c;
    else
      uri += '%' + in_hex(byte, 2, HexCase::upper);
  }
  return uri;
}

// In a message, brackets would make a link and braces a placeholder.
Json sarif_message(const std::string& text) {
  std::string plain;
  for (const char c : text) {
    if (c == '[' || c == ']') plain += '\\';
    if (c == '{' || c == '}') plain += c;
    plain += c;
  }
  return {{"text", plain}};
}

Json sarif_location(const SourceLine& source) {
  const Json region{
      {"startLine", source.line}, {"startColumn", 1}, {"endLine", source.line}, {"endColumn", 1}};
  return {{"physicalLocation",
           Json{{"artifactLocation", Json{{"uri", uri_of(source.file)}}}, {"region", region}}}};
}

class SarifRun {
 public:
  SarifRun(const SweepResult& sweep, const FindInRepository& find) : sweep_(sweep), find_(find) {
    for (const FailureSummary& one : summary_.failures) {
      const KeptFailure* const kept = one.kept;
      if (one.failure == nullptr) {
        add(one, kept->place, kept->file, "Saved in " + kept->file);
        continue;
      }
      const BrokenSeeds& first = one.failure->broken.front();
      const SweptScenario& scenario = sweep.scenarios[first.scenario];
      const std::string known =
          kept != nullptr && kept->is_known ? ". It is " + known_text(*kept, sweep) : "";
      add(one, one.failure->place,
          scenario.path.empty() && kept != nullptr ? kept->file : scenario.path,
          counted(runs_of(*one.failure), "run") + " failed this way. Seeds of " + scenario.file +
              ": " + seeds_text(first, 10) + known);
    }
  }

  Json json() const {
    JsonList rules;
    for (const auto& [check, about] : rules_) rules.emplace_back(rule(check, about));
    Json driver{{"name", "quorate"}, {"rules", rules}};
    if (!sweep_.version.empty())
      for (const char* key : {"version", "semanticVersion"})
        driver.push_back({key, sweep_.version});
    return {{"tool", Json{{"driver", driver}}},
            {"invocations", JsonList{invocation()}},
            {"results", results_}};
  }

 private:
  Json rule(const std::string& check, const std::string& about) const {
    const std::string program = sweep_.program.empty() ? "quorate" : printable(sweep_.program);
    return {{"id", check},
            {"shortDescription", sarif_message(about)},
            {"fullDescription", sarif_message("A simulated run violated the check " + check +
                                              (about == check ? "." : " (" + about + ")."))},
            {"help", sarif_message("Each result has the command that repeats its run. `" + program +
                                   " shrink` reduces the run to a minimal scenario, and `" +
                                   program + " checks` describes the checks.")},
            {"defaultConfiguration", Json{{"level", "error"}}}};
  }

  std::optional<SourceLine> locate(const std::string& check, const Violation* violation,
                                   const std::string& scenario) const {
    std::vector<SourceLine> candidates;
    if (violation != nullptr) {
      if (violation->finding.source) candidates.push_back(*violation->finding.source);
      for (const sim::endings::Frame& frame : violation->finding.frames)
        if (frame.source) candidates.push_back(*frame.source);
    }
    if (sweep_.source && !is_expectation(check)) candidates.push_back(*sweep_.source);
    if (!scenario.empty()) candidates.push_back({scenario, 1});
    for (const SourceLine& candidate : candidates)
      if (const std::optional<std::string> file = find_ ? find_(candidate.file) : std::nullopt)
        return SourceLine{*file, candidate.line};
    if (candidates.empty()) return {};
    return candidates.front();
  }

  void add(const FailureSummary& failure, const std::string& place, const std::string& file,
           const std::string& runs) {
    const std::string& check = failure.check;
    const bool is_known = failure.is_known;
    const ReplayResult* const story = failure.run;
    const Violation* const violation =
        story == nullptr || story->violations.empty() ? nullptr : &story->violations.front();
    const bool has_clause = violation != nullptr && !violation->clause_says.empty();
    rules_.emplace(check, has_clause ? violation->clause + ": " + violation->clause_says : check);
    std::string text = printable(violation != nullptr ? violation->sentence : place);
    text += (text.ends_with('.') ? "\n" : ".\n") + printable(runs);
    if (violation != nullptr && !violation->tier.empty())
      text += "\nCheck: " + printable(check_text(*violation));
    if (violation != nullptr && !violation->cycle.empty())
      text += "\nThe cycle:\n" + cycle_text(violation->cycle);
    if (story != nullptr) text += differences_text(story->differences, may_need_faults(*story));
    if (story != nullptr && story->real) text += '\n' + headline_of(*story->real);
    if (story != nullptr && !story->repro.empty())
      text += "\nTo see it again: " + printable(story->repro);

    JsonList locations;
    if (const std::optional<SourceLine> source = locate(check, violation, file))
      locations.emplace_back(sarif_location(*source));
    Json result{
        {"ruleId", check},
        {"level", is_known ? "note" : "error"},
        {"message", sarif_message(text)},
        {"locations", locations},
        // Under the one name that GitHub reads.
        {"partialFingerprints", Json{{"primaryLocationLineHash", failure_id(check, place)}}}};
    // SARIF wants this key in all results or in none.
    if (std::ranges::any_of(sweep_.kept, &KeptFailure::is_known))
      result.push_back(
          {"suppressions", JsonList(is_known ? 1 : 0,
                                    Json{{"kind", "external"},
                                         {"status", "accepted"},
                                         {"justification", "It is marked as a known failure."}})});
    results_.emplace_back(std::move(result));
  }

  Json invocation() const {
    JsonList notes;
    const auto note = [](const char* level, const std::string& text) {
      return Json{{"level", level}, {"message", sarif_message(text)}};
    };
    for (const Objection& objection : summary_.objections)
      notes.emplace_back(note("error", printable(objection.text)));
    for (const std::string& run : given_up_runs(sweep_)) notes.emplace_back(note("note", run));
    for (const Warning& warning : summary_.warnings) {
      Json named = note(warning.fails_sweep() ? "error" : "warning", printable(warning.text));
      named.push_back({"descriptor", Json{{"id", to_text(warning.name)}}});
      notes.emplace_back(std::move(named));
    }
    return {{"executionSuccessful", summary_.objections.empty()},
            {"toolExecutionNotifications", notes}};
  }

  const SweepResult& sweep_;
  const FindInRepository& find_;
  const Summary summary_ = summarize(sweep_);
  std::map<std::string, std::string> rules_;
  JsonList results_;
};

}  // namespace

void write_sarif(std::ostream& out, const SweepResult& sweep, const FindInRepository& find) {
  const Json log{{"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
                 {"version", "2.1.0"},
                 {"runs", JsonList{SarifRun(sweep, find).json()}}};
  put(out, json_in(sim::reading::JsonLayout::expanded, log) + '\n');
}

}  // namespace quorate::reports
